/**
 * As in Maelstrom, a kind of operation that never succeeds makes the run invalid: the client is known to
 * work. If the attempts are too few to blame the node, the verdict stays unknown.
 */
import { stats } from '../../checkers/stats.ts';
import { type Anomaly, type Checker, type History, isRejection, TRAITS } from '../../src/index.ts';
import { finalSilence } from './silence.ts';

/** A correct node rejects many a cas. */
const FAILURES_MIN = { rejected: 20, other: 3 } as const;
const OPS_SHOWN = 3;

/** With `isLossy`, timeouts are no sign that the nodes have stopped. */
export function strictStats({ isLossy }: { readonly isLossy: boolean }): Checker {
  const plain = stats();
  return {
    name: plain.name,
    anomalyTraits: { 'never-succeeded': TRAITS.error, unavailable: TRAITS.outage },
    check(history, context) {
      const result = plain.check(history, context);
      const anomalies = result.valid === true ? [] : history.fs.flatMap((f) => neverSucceeded(history, f));
      if (anomalies.length > 0) return { ...result, valid: false, anomalies };
      return result.valid !== true || isLossy ? result : { ...result, ...finalSilence(history, context) };
    },
  };
}

function neverSucceeded(history: History, f: string): Anomaly[] {
  const failures: { readonly index: number; readonly error: string | undefined }[] = [];
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.fAt(i) !== f || history.typeAt(i) === 'invoke') continue;
    if (history.typeAt(i) === 'ok') return [];
    const error = history.errorAt(i);
    if (error !== 'run-ended') failures.push({ index: history.pairOf(i), error });
  }
  const others = failures.filter(({ error }) => f !== 'cas' || !isRejection(error));
  const evidence = others.length >= FAILURES_MIN.other ? others : failures;
  if (evidence !== others && failures.length < FAILURES_MIN.rejected) return [];
  const message = `${f} succeeded in none of ${failures.length} operations: ${evidence[0]!.error ?? 'no result'}`;
  return [{ type: 'never-succeeded', message, ops: evidence.slice(0, OPS_SHOWN).map(({ index }) => index) }];
}
