/**
 * Checks that operations get a response in a fault-free run. Every other checker treats a timeout as
 * indeterminate, so a system that drops every second request would pass them all. They also accept any
 * refusal. Runs with faults are not checked; `availability` covers recovery from those.
 */
import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type History,
  NONE,
} from '../src/index.ts';
import { eachClientOp } from './shared/client-ops.ts';
import { Findings, unknownResult } from './shared/findings.ts';
import { onlyOptions } from './shared/options.ts';

const NAME = 'answered';
/** The first operations may wait for an election, and a few may block on each other. */
const SILENT_MIN = 5;
const SILENT_RATIO_MAX = 0.25;
/** Errors that say nothing about the data, unlike a failed precondition. */
const REFUSALS: readonly (string | undefined)[] = ['unavailable', 'malformed-request'];
const REFUSED_MIN = 20;

export function answered(): Checker {
  return { name: NAME, needsFaultFreeRuns: true, check };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'in a run without faults, few operations time out, and no function is always refused',
  anomalies: {
    unanswered: 'More than a quarter of the operations of one function timed out without any fault.',
    refused: 'Every operation of one function failed as unavailable or malformed without any fault.',
  },
  create(options) {
    onlyOptions(NAME, options, []);
    return answered();
  },
};
export default plugin;

function check(history: History, { faults }: CheckContext): CheckResult {
  const passed = (summary: string): CheckResult => ({
    checker: NAME,
    valid: true,
    summary,
    anomalies: [],
    stats: {},
  });
  let succeeded = 0;
  const byF = new Map<string, { requested: number; readonly silent: number[]; readonly refused: number[] }>();
  eachClientOp(history, ({ index, completion, outcome }) => {
    if (outcome === 'ok') succeeded++;
    const own = byF.get(history.fAt(index)) ?? { requested: 0, silent: [], refused: [] };
    byF.set(history.fAt(index), own);
    own.requested++;
    if (completion !== NONE && history.errorAt(completion) === 'timeout') own.silent.push(index);
    if (outcome === 'fail' && REFUSALS.includes(history.errorAt(completion))) own.refused.push(index);
  });
  if (succeeded === 0) return unknownResult(NAME, 'no operation succeeded');
  if (faults.length > 0) return passed('timeouts are expected under faults');
  const findings = new Findings();
  for (const [f, { requested, silent, refused }] of byF) {
    if (requested >= REFUSED_MIN && refused.length === requested) {
      const message = `without any fault, ${f} was refused in all ${requested} operations`;
      findings.add('refused', () => ({ message, ops: refused.slice(0, SILENT_MIN) }));
    }
    if (silent.length < SILENT_MIN || silent.length <= SILENT_RATIO_MAX * requested) continue;
    const message = `without any fault, ${f} timed out in ${silent.length} of ${requested} operations`;
    findings.add('unanswered', () => ({ message, ops: silent.slice(0, SILENT_MIN) }));
  }
  if (findings.count === 0) return passed('few or no operations timed out');
  return findings.result({ checker: NAME, scope: 'a run without faults', stats: {} });
}
