/**
 * Computes the verdict of a recorded run. It runs the checkers, adds the failures that the cluster itself
 * observed (node exits, a livelock), and never calls a run valid in which nothing succeeded or a nemesis
 * had no effect.
 */
import { invalidBySeverity, withServingNodes } from '../core/anomalies.ts';
import type { Checker } from '../core/checker.ts';
import type { LogLine, NodeExit } from '../core/cluster.ts';
import { messageOf } from '../core/errors.ts';
import { type FaultRecord, faultsOf } from '../core/faults.ts';
import type { History } from '../core/history.ts';
import type { Nemesis } from '../core/nemesis.ts';
import { unexcused } from '../core/node-exits.ts';
import type { Counts } from '../core/run-result.ts';
import { type CheckResult, mergeVerdicts, type Verdict } from '../core/verdict.ts';

/** Search steps before a checker gives up with "unknown". */
export const STEPS_MAX = 20_000_000;
/** An external server that has no success for this long before the end was not tested to the end. */
const SILENCE_NS = 3e9;
/** The reason for the unknown verdict of an interrupted run. */
export const INTERRUPTED = 'the run was interrupted before its end';

export interface Evidence {
  readonly history: History;
  readonly nemeses: readonly Nemesis[];
  readonly exits: readonly NodeExit[];
  /** The result of the target's state invariants, if they were checked. */
  readonly invariants?: CheckResult | undefined;
  /** The triggers that the user named, and that injected no fault. */
  readonly idleTriggers?: readonly string[];
  /** The node logs, if they were retained. */
  readonly logs?: readonly LogLine[];
  /** Set if the system made no progress in virtual time. */
  readonly livelock?: string;
  /** Set if the system did not start, with the reason. */
  readonly notReady?: string;
  /** The latest client errors and node log lines, reported if nothing succeeded. */
  readonly lastWords?: readonly string[];
  /** The nodes are external servers, for which an exit need not violate any guarantee. */
  readonly isExternal?: boolean;
  /** Set if the user ended the run early. */
  readonly interrupted?: boolean;
}

export interface Analysis {
  readonly valid: Verdict;
  /** The verdict when nemeses without an effect are disregarded. */
  readonly validIgnoringIdle: Verdict;
  /** The nemeses without a proven effect. */
  readonly idleNemeses: readonly string[];
  /** Named triggers that injected no fault. `validIgnoringIdle` disregards them too. */
  readonly idleTriggers?: readonly string[];
  readonly reasons: readonly string[];
  readonly results: readonly CheckResult[];
  readonly faults: readonly FaultRecord[];
  readonly counts: Counts;
}

export function analyze(evidence: Evidence, checkers: readonly Checker[]): Analysis {
  const { history, nemeses, logs, idleTriggers = [] } = evidence;
  // A system that never started cannot be checked.
  if (evidence.notReady !== undefined) return notTested(history, [evidence.notReady]);
  const counts = countOutcomes(history);
  // An external server that never responds may be broken, or its client may be.
  if (evidence.isExternal && counts.ok === 0) return notTested(history, unknownReasons(evidence, counts));
  const faults = faultsOf(history, nemeses);
  const context = { faults, stepsMax: STEPS_MAX, ...(logs === undefined ? {} : { logs }) };
  const results = [
    ...checkers.map((checker) =>
      checkSafely(checker, () => withServingNodes(checker.check(history, context), history)),
    ),
    ...nodeExits(unexcused(evidence.exits, faults, nemeses), evidence.isExternal ? 'unknown' : false),
    ...livelock(evidence.livelock),
    ...(evidence.invariants === undefined ? [] : [evidence.invariants]),
  ];
  const uncertain = unknownReasons(evidence, counts);
  const idle = idleAmong(nemeses, faults);
  const unknown = (reasons: readonly unknown[]): Verdict => (reasons.length === 0 ? true : 'unknown');
  const validIgnoringIdle = mergeVerdicts([...results.map((each) => each.valid), unknown(uncertain)]);
  return {
    valid: mergeVerdicts([validIgnoringIdle, unknown(idle), unknown(idleTriggers)]),
    validIgnoringIdle,
    idleNemeses: idle.map(({ name }) => name),
    ...(idleTriggers.length > 0 && { idleTriggers }),
    reasons: [
      ...reasonsOf(results),
      ...uncertain,
      ...idle.map(({ reason }) => reason),
      ...idleTriggers.map((name) => `the trigger "${name}" injected no fault`),
    ],
    results,
    faults,
    counts,
  };
}

function notTested(history: History, reasons: readonly string[]): Analysis {
  return {
    valid: 'unknown',
    validIgnoringIdle: 'unknown',
    idleNemeses: [],
    reasons,
    results: [],
    faults: [],
    counts: countOutcomes(history),
  };
}

/** A checker that throws yields "unknown", with the error as the reason. */
export function checkSafely(checker: Checker, check: () => CheckResult): CheckResult {
  try {
    return check();
  } catch (error) {
    const summary = `the checker itself failed: ${messageOf(error)}`;
    return { checker: checker.name, valid: 'unknown', summary, anomalies: [] };
  }
}

function reasonsOf(results: readonly CheckResult[]): string[] {
  const wrong = invalidBySeverity(results);
  const unknown = results.filter((each) => each.valid === 'unknown');
  return [
    ...wrong.map((each) => `${each.checker}: ${each.anomalies[0]?.message ?? each.summary}`),
    ...unknown.map((each) => `${each.checker}: ${each.summary}`),
  ];
}

export function countOutcomes(history: History): Counts {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) && history.typeAt(i) === 'invoke') counts[history.outcomeOf(i)]++;
  }
  return counts;
}

function unknownReasons(evidence: Evidence, counts: Counts): string[] {
  const { interrupted = false, lastWords = [], isExternal = false } = evidence;
  const silence = isExternal && !interrupted ? silenceAtEnd(evidence.history) : undefined;
  return [
    ...(counts.ok === 0 ? ['no operation succeeded, so nothing was tested', ...lastWords] : []),
    ...(counts.ok === 0 || silence === undefined ? [] : [silence, ...lastWords]),
    ...(interrupted ? [INTERRUPTED] : []),
  ];
}

/** A message if the last success came long before the last invocation. */
function silenceAtEnd(history: History): string | undefined {
  let [lastOkNs, lastInvokedNs] = [0, 0];
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i)) continue;
    if (history.typeAt(i) === 'ok') lastOkNs = history.timeNsAt(i);
    if (history.typeAt(i) === 'invoke') lastInvokedNs = history.timeNsAt(i);
  }
  if (lastInvokedNs - lastOkNs < SILENCE_NS) return undefined;
  return `nothing has succeeded since ${(lastOkNs / 1e9).toFixed(1)} s, and the end was not tested`;
}

/** The nemeses without a proven effect, each with its reason for the unknown verdict. */
function idleAmong(
  nemeses: readonly Nemesis[],
  faults: readonly FaultRecord[],
): { readonly name: string; readonly reason: string }[] {
  return nemeses.flatMap(({ name }) => {
    const own = faults.filter((fault) => fault.nemesis === name);
    if (own.some((fault) => fault.effectCount > 0)) return [];
    const what =
      own.length === 0 ? 'injected no fault' : 'injected faults, but none is proven to have taken effect';
    return [{ name, reason: `the nemesis "${name}" ${what}, so the system was not tested under it` }];
  });
}

function nodeExits(exits: readonly NodeExit[], valid: Verdict): CheckResult[] {
  if (exits.length === 0) return [];
  const anomalies = exits.map((exit) => ({
    type: 'node-exit',
    atNs: exit.timeNs,
    message: `node ${exit.node} exited unexpectedly at ${(exit.timeNs / 1e9).toFixed(3)} s: ${exit.reason}`,
    ops: [],
    detail: { node: exit.node, atMs: exit.timeNs / 1e6 },
  }));
  const summary = `${exits.length} unexpected node ${exits.length === 1 ? 'exit' : 'exits'}`;
  if (valid === false) return [{ checker: 'node-exits', valid, summary, anomalies }];
  return [{ checker: 'node-exits', valid, summary: `${summary}: ${anomalies[0]!.message}`, anomalies: [] }];
}

function livelock(message: string | undefined): CheckResult[] {
  if (message === undefined) return [];
  return [
    {
      checker: 'livelock',
      valid: false,
      summary: message,
      anomalies: [{ type: 'livelock', message, ops: [] }],
    },
  ];
}
