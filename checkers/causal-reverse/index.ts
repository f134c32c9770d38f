/**
 * Causal reverse: one write completes before another is invoked, yet a read sees the second without the
 * first. Strict serializability prohibits this, because the read would have to follow the second write and
 * precede the first. Serializable systems without real-time order allow it (a documented CockroachDB
 * anomaly). Corresponds to Jepsen's `causal-reverse` and, with process order only, `sequential`.
 *
 * Writes are blind inserts of unique values; a read returns the list of all values. Linear in the total size
 * of the reads; see `KeyWrites.reversalOf`.
 */

import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type Examined,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { clientFs, eachClientOp } from '../lib/client-ops.ts';
import { unknownResult, validResult } from '../lib/findings.ts';
import { type Response, skippingMalformed } from '../lib/malformed-responses.ts';
import { parseOptions } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { ReadChecker } from './read-checker.ts';

const NAME = 'causal-reverse';

export function causalReverse(): Checker {
  return {
    name: NAME,
    anomalyTraits: { 'causal-reverse': TRAITS.inconsistent, 'unwritten-value': TRAITS.inconsistent },
    curableByWaiting: [],
    check: skippingMalformed(isMalformed, check),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'no read shows a write without those that had completed before it began',
  anomalies: {
    'causal-reverse': 'A read shows a write, but not another one that had completed before that one began.',
    'unwritten-value': 'A read shows a value whose write failed or had not been invoked.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return causalReverse();
  },
  suggest(history) {
    const fs = clientFs(history);
    const named = fs.size === 2 && fs.has('write') && fs.has('read');
    return named && readsGiveLists(history) ? {} : undefined;
  },
};
export default plugin;

const LOOKED_AT_MAX = 1000;

/** True if there is a successful read, all those sampled return lists, and all writes take single values. */
function readsGiveLists(history: History): boolean {
  let reads = 0;
  const end = Math.min(history.length, LOOKED_AT_MAX);
  for (let i = 0; i < end; i++) {
    if (
      history.fAt(i) === 'write' &&
      history.typeAt(i) === 'invoke' &&
      typeof history.valueAt(i) === 'object'
    )
      return false;
    if (history.typeAt(i) !== 'ok' || history.fAt(i) !== 'read') continue;
    const read = history.valueAt(i);
    if (!Array.isArray(read) || read.some((element) => typeof element === 'object')) return false;
    reads++;
  }
  return reads > 0;
}

function check(history: History, { realtime = true }: CheckContext): CheckResult {
  const checker = new ReadChecker(history, realtime);
  let inputError: string | undefined;
  eachClientOp(history, (op) => {
    inputError ??= checker.prepare(op);
  });
  checker.begin();
  eachClientOp(history, (op) => {
    inputError ??= checker.check(op);
  });
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  const scope = `${counted(checker.reads, 'read')} of ${counted(checker.writes, 'write')}`;
  const { findings } = checker;
  const stats = { reads: checker.reads, writes: checker.writes, shown: checker.shown };
  const examined: Examined = {
    count: checker.reads,
    unit: 'reads',
    ifNone: 'no read succeeded, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const summary = `${scope}: none shows a write without those before it`;
  return validResult({ checker: NAME, summary, stats, examined });
}

function isMalformed({ f, value }: Response): boolean {
  return f === 'read' && !Array.isArray(value);
}
