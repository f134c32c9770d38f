/**
 * Checks exactly-once semantics: a submission takes effect once, however often it is retried. Each submission
 * has an id (an idempotency key, a job id or an input record id), and a ledger read at the end lists the
 * effects. An acknowledged submission has exactly one effect, a failed one has none, and an indeterminate one
 * has at most one. Repeated submissions of an id are retries.
 *
 * Each key is a separate ledger. `submit` takes an id (a string or number) or an object with `id`. `effects`
 * returns the ledger as a list of entries: an id, [id, count], or {id, count?, token?, resource?}. If entries
 * have fencing tokens, the list is in acceptance order and the tokens of a resource (by default, of an id)
 * must never decrease: a holder whose lease has expired must not act (Kleppmann, "How to do distributed
 * locking", 2016).
 *
 * Every ledger read is checked against the submissions made by then. Only the last read detects losses: it
 * must contain everything acknowledged before it.
 *
 * With the option `duplicates`, the system promises only at-least-once delivery, as most job queues do.
 */

import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  TRAITS,
  withExamined,
} from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { keyPrefix } from '../lib/describe-op.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, optional, parseOptions } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { isMalformed } from './entries.ts';
import { LedgerChecker } from './ledger-checker.ts';
import { type Ledger, ledgersOf } from './ledgers.ts';

const NAME = 'exactly-once';

const ANOMALY_TRAITS: AnomalyTable = {
  'lost-effect': TRAITS.lost,
  'duplicated-effect': TRAITS.duplicated,
  'aborted-effect': TRAITS.unexpected,
  'unexpected-effect': TRAITS.unexpected,
  'stale-effect': TRAITS.inconsistent,
};

/** Options of `exactlyOnce`. */
export interface ExactlyOnceOptions {
  /** A submission may take effect more than once. The result counts how many did. Default: false. */
  readonly duplicates?: boolean;
}

export function exactlyOnce(options: ExactlyOnceOptions = {}): Checker {
  const { duplicates = false } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost-effect'],
    ...configurable(exactlyOnce, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) => ({
      ...check(history, context, duplicates, skipped),
      ...(duplicates && { label: 'at-least-once' }),
    })),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every acknowledged submission takes effect exactly once, and failed ones never do',
  anomalies: {
    'lost-effect': 'An acknowledged submission has no effect in the final ledger.',
    'duplicated-effect': 'A submission took effect more than once; allowed with the option `duplicates`.',
    'aborted-effect': 'A submission took effect, although all attempts had failed.',
    'unexpected-effect': 'An id took effect before it was submitted.',
    'stale-effect': 'An effect was accepted with an older fencing token than one before it.',
  },
  create(options) {
    return exactlyOnce(parseOptions(NAME, options, { duplicates: optional(FLAG, false) }));
  },
  suggest(history) {
    const fs = clientFs(history);
    const isOfEffects = fs.has('submit') && [...fs].every((f) => f === 'submit' || f === 'effects');
    return isOfEffects && history.fs.includes('effects') ? {} : undefined;
  },
};
export default plugin;

function check(
  history: History,
  { realtime = true }: CheckContext,
  allowsDuplicates: boolean,
  skipped: Skipped,
): CheckResult {
  const ledgers = ledgersOf(history);
  if (typeof ledgers === 'string') return unknownResult(NAME, ledgers);
  const findings = new Findings(ANOMALY_TRAITS);
  const unknownReasons: string[] = [];
  const tally = { ledgers: ledgers.length, submitted: 0, acknowledged: 0, effects: 0, recovered: 0 };
  let duplicates = 0;
  for (const ledger of ledgers) {
    const checker = new LedgerChecker({ history, ledger, findings, realtime, allowsDuplicates });
    const inputError = checker.checkReads();
    if (inputError !== undefined) return unknownResult(NAME, inputError);
    tally.submitted += ledger.ids.size;
    tally.acknowledged += checker.acknowledged;
    tally.effects += checker.effects;
    tally.recovered += checker.recovered;
    duplicates += checker.duplicates;
    const last = ledger.reads.at(-1);
    // The final read was malformed, and may have shown the effects that this one lacks.
    if (last !== undefined && skipped.follows(last)) continue;
    const unknownReason = unknownReasonOf(ledger, checker.checkLosses(), realtime);
    if (unknownReason !== undefined) unknownReasons.push(unknownReason);
  }
  return conclusion({
    findings,
    unknownReasons,
    tally: { ...tally, ...(allowsDuplicates && { duplicates }) },
  });
}

/** Why losses cannot be determined. `late`: submissions acknowledged after the last read was invoked. */
function unknownReasonOf({ key, reads }: Ledger, late: number, realtime: boolean): string | undefined {
  const where = keyPrefix(key);
  if (reads.length === 0) return `${where}no read of the effects succeeded`;
  if (!realtime) return `${where}without a real-time order there is no final read of the effects`;
  if (late === 0) return undefined;
  const last = `the last read of the effects, operation ${reads.at(-1)}, began too early`;
  return `${where}${last} to determine the outcome of ${counted(late, 'submission')}`;
}

interface Conclusion {
  readonly findings: Findings;
  readonly unknownReasons: readonly string[];
  readonly tally: Readonly<
    Record<'ledgers' | 'submitted' | 'acknowledged' | 'effects' | 'recovered', number>
  > & { readonly duplicates?: number };
}

function conclusion({ findings, unknownReasons, tally }: Conclusion): CheckResult {
  const stats = { ...tally };
  const { acknowledged, submitted, recovered, ledgers, duplicates = 0 } = tally;
  const scope = `${counted(acknowledged, 'submission')} acknowledged`;
  const examined: Examined = {
    count: acknowledged,
    unit: 'submissions',
    ifNone: 'no submission was acknowledged, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const [unknownReason] = unknownReasons;
  if (unknownReason !== undefined) {
    const many = unknownReasons.length > 1;
    const more = many ? `, and so on for ${unknownReasons.length} of ${counted(ledgers, 'ledger')}` : '';
    return withExamined({ ...unknownResult(NAME, `${unknownReason}${more}`), stats }, examined);
  }
  const open = submitted - acknowledged;
  const also = open === 0 ? '' : `; of ${open} more that may have taken effect, ${recovered} did`;
  const times =
    duplicates === 0 ? ' once' : `; ${duplicates} did so again, after a client's retry or a redelivery`;
  const summary = `${scope}: each took effect${times}${also}`;
  return validResult({ checker: NAME, summary, stats, examined });
}
