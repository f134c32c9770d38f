/** Where and when several lost adds were acknowledged, which often shows the node that lost them. */
import { type FaultRecord, type History, NS_PER_MS, recipientOf } from '../../../src/index.ts';
import { timesOf } from '../describe-op.ts';

/** Undefined for a single add, which the witness itself describes. */
export function extentOfLoss(
  history: History,
  adds: readonly number[],
  faults: readonly FaultRecord[],
): string | undefined {
  if (adds.length < 2) return undefined;
  const ends = adds.map((add) => history.pairOf(add)).sort((a, b) => a - b);
  const [first, last] = [ends[0]!, ends.at(-1)!];
  const at = timesOf(history, [first, last]);
  const [node, ...others] = new Set(adds.map((add) => recipientOf(history, add)));
  const where = node === undefined || others.length > 0 ? '' : ` on ${node}`;
  const period = `from ${at(first)} to ${at(last)}`;
  const endsMs = ends.map((end) => history.timeNsAt(end) / NS_PER_MS);
  return `The read lacks ${adds.length} elements, all added${where} ${period}${outsideFaults(endsMs, faults)}.`;
}

/** The clauses that count the times before the first fault, and the later ones outside all faults. */
function outsideFaults(timesMs: readonly number[], faults: readonly FaultRecord[]): string {
  if (faults.length === 0) return '';
  const calm = timesMs.filter((ms) =>
    faults.every(({ atMs, untilMs }) => ms < atMs || ms > (untilMs ?? Infinity)),
  );
  const earlyCount = calm.filter((ms) => faults.every(({ atMs }) => ms < atMs)).length;
  const clause = (count: number, when: string): string =>
    count === 0 ? '' : `, ${count === timesMs.length ? 'each' : count} of them ${when}`;
  return (
    clause(earlyCount, 'before the first fault') +
    clause(calm.length - earlyCount, 'after a fault was healed')
  );
}
