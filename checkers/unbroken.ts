/**
 * Checks systems that promise to stay available under certain faults: an operation that overlaps no other
 * fault must succeed. The system gets a grace period at startup and after each other fault ends. If the
 * history has no fault records, all operations are checked.
 */

import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  isUnsent,
  NONE,
  TRAITS,
} from '../src/index.ts';
import { type ClientOp, eachClientOp } from './lib/client-ops.ts';
import { describeOp } from './lib/describe-op.ts';
import { overlapsFault, spanOf } from './lib/fault-overlap.ts';
import { Findings, validResult } from './lib/findings.ts';
import { inWords } from './lib/mismatch.ts';
import { NAMES, optional, POSITIVE, parseOptions } from './lib/options.ts';
import { counted, listed } from './lib/wording.ts';

const NAME = 'unbroken';
const GRACE_MS = 3000;

/** Options of `unbroken`. */
export interface UnbrokenOptions {
  /** Names of the nemeses that the system must tolerate. Default: none. */
  readonly faults?: readonly string[];
  /** Grace period at startup and after any other fault. */
  readonly graceMs?: number;
}

export function unbroken(options: UnbrokenOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: { interrupted: TRAITS.unserved },
    curableByWaiting: ['interrupted'],
    ...configurable(unbroken, options),
    check: (history, context) => check(history, context, options),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every operation succeeds while only tolerated faults are active',
  anomalies: {
    interrupted: 'An operation did not succeed although only tolerated faults were active.',
  },
  measuresDurations: () => true,
  create(options) {
    const { faults = [], graceMs } = parseOptions(NAME, options, {
      faults: optional(NAMES),
      graceMs: optional(POSITIVE, GRACE_MS),
    });
    return unbroken({ faults, graceMs });
  },
};
export default plugin;

function check(history: History, { faults }: CheckContext, options: UnbrokenOptions): CheckResult {
  const { faults: tolerated = [], graceMs = GRACE_MS } = options;
  const others = faults.filter(({ nemesis }) => !tolerated.includes(nemesis));
  const findings = new Findings();
  const stats = { judged: 0, excused: 0 };
  eachClientOp(history, (op) => {
    // The client chose not to send such an operation, or sent too many.
    if (op.completion >= 0 && isUnsent(history.errorAt(op.completion))) return;
    const span = spanOf(history, op);
    if (span.fromMs < graceMs || others.some((fault) => overlapsFault(fault, span, graceMs))) stats.excused++;
    else {
      stats.judged++;
      if (op.outcome !== 'ok') findings.add('interrupted', () => explain(history, { ...op }, tolerated));
    }
  });
  const scope = counted(stats.judged, 'operation');
  const examined: Examined = {
    count: stats.judged,
    unit: 'operations',
    ifNone:
      `no operation ran more than ${graceMs} ms (graceMs) after the start and after every fault ` +
      'that is not tolerated, so there is nothing to check',
    isSituational: true,
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const summary = `${scope} met no faults ${beside(tolerated)}, and all succeeded`;
  return validResult({ checker: NAME, summary, stats, examined });
}

function beside(tolerated: readonly string[]): string {
  return tolerated.length === 0 ? 'at all' : `other than ${listed(tolerated)}`;
}

function explain(history: History, op: ClientOp, tolerated: readonly string[]) {
  const error = op.completion === NONE ? undefined : history.errorAt(op.completion);
  const how = op.outcome === 'fail' ? 'failed' : 'got no response';
  return {
    message:
      `${describeOp(history, op.index)} ${how}${error === undefined ? '' : ` (${error})`}, ` +
      `although it overlapped no faults ${beside(tolerated)}`,
    mismatch: inWords(
      `the outcome of ${describeOp(history, op.index)}`,
      'success',
      `it ${how}${error === undefined ? '' : ` (${error})`}`,
    ),
    ops: [op.index],
  };
}
