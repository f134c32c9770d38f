/**
 * The verdict rule for one run. Every command applies it to the same evidence, whether the run is live or
 * stored. Valid needs positive evidence: every check passed, the run is complete, something succeeded, each
 * nemesis took effect while clients were active, a write was exposed to a fault, and the system responded
 * after the last heal.
 */

import { isFromState, isRejection, responseKind } from '../core/errors.ts';
import { type FaultRecord, lastHealMs, whyIneffective } from '../core/faults/fault-record.ts';
import { areOfSameLine, WAS_SKIPPED } from '../core/faults/fault-schedule.ts';
import { HANG } from '../core/hang-error.ts';
import { type History, NONE } from '../core/history/history.ts';
import type { RecoveryNotes } from '../core/liveness/declared-bounds.ts';
import { FAILING_NS_MAX, hasSlowStart } from '../core/liveness/excuses.ts';
import { Liveness } from '../core/liveness/liveness.ts';
import { checkAnomaliesOf, isShrunk, isSimulated, type Scenario } from '../core/scenario.ts';
import { invalidBySeverity } from '../core/verdict/anomalies.ts';
import { harmText } from '../core/verdict/changed-records.ts';
import { isUntested } from '../core/verdict/examined.ts';
import { type Reason, type Reasoned, reasoned } from '../core/verdict/reason.ts';
import type { RunEvidence } from '../core/verdict/run-evidence.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { neverSucceededCode } from './never-succeeded.ts';
import { scheduleOutcomes } from './schedule-outcomes.ts';
import { idleTriggers } from './triggered-faults.ts';
import { USER_CODE } from './user-errors.ts';

/** A fault overlaps the load if an operation was in flight during it, or this shortly before. */
const LOAD_GAP_MS = 1000;
const ERRORS_SHOWN_MAX = 3;
const WARM_UP_ADVICE = 'if it needs time to warm up, give it a `ready` function or a health check';

export interface RunRecord extends RecoveryNotes {
  readonly scenario: Scenario;
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly results: readonly CheckResult[];
  readonly evidence: RunEvidence;
}

export function verdictOfRun(run: RunRecord): Reasoned {
  const { replayDifference, changedRecords } = run.evidence;
  const noReplay: Reason[] =
    replayDifference === undefined
      ? []
      : [{ code: 'no-replay', message: `the run does not replay: ${replayDifference}` }];
  const found = [...findings(run), ...seenInCheck(run)];
  const causes = [...noReplay, ...noResponse(run), ...found, ...gaps(run)];
  if (changedRecords === undefined) return reasoned(causes);
  // A soak shows only a seed's first reason. Beside an anomaly, a warning names the records.
  const harm: Reason = { code: 'changed-records', message: harmText(changedRecords) };
  return reasoned(reasoned(causes).valid === false ? [...causes, harm] : [harm, ...causes]);
}

/** Such an anomaly is not in the history, and a wrong description can cause it, so it is not a failure. */
function seenInCheck({ scenario, results }: RunRecord): Reason[] {
  // The requests would crowd out the witness of a failure.
  const hasFailed = results.some(({ valid }) => valid === false);
  return checkAnomaliesOf(scenario).flatMap(({ type, message, exchanges }): Reason[] => [
    { code: 'seen-in-check', subject: type, message: `the check before the run saw ${type} in ${message}` },
    ...(hasFailed ? [] : exchanges).map(
      ({ request, response }): Reason => ({ code: 'diagnostic', message: `${request} → ${response}` }),
    ),
  ]);
}

/**
 * A real system that did not respond in time, before any fault, may only be overloaded or warming up. This
 * reason comes first, because a soak or a suite shows only one, and the others follow from it.
 */
function noResponse({ scenario, history, faults, results, evidence }: RunRecord): Reason[] {
  const hasOtherCause =
    endedEarly(evidence) || results.some(({ checker, valid }) => valid === false || checker === USER_CODE);
  if (isSimulated(scenario) || hasOtherCause) return [];
  const isSlowStart = results.some(hasSlowStart);
  if (faults.length > 0) {
    const message =
      'the system responded too late after a heal, but also at its first start, before any fault; ' +
      `${evidence.isExternal ? `${WARM_UP_ADVICE}, or ` : ''}raise --recovery`;
    return isSlowStart ? [{ code: 'no-response', message }] : [];
  }
  const isNeverServed = lastTimes(history).servedNs === undefined;
  if (!isSlowStart && !(isNeverServed && errorCounts(history).has('timeout'))) return [];
  const message =
    `the system ${isNeverServed ? 'never responded' : 'responded too late'}, with no fault injected; ` +
    'if the machine is busy, lower --rate and --concurrency, or raise --recovery and --op-timeout';
  return [{ code: 'no-response', message }];
}

/** How many client operations ended with each error, apart from those that the end of the run cut off. */
function errorCounts(history: History): Map<string, number> {
  const counts = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    const error = history.isClient(i) ? history.errorAt(i) : undefined;
    if (error !== undefined && error !== 'run-ended') counts.set(error, (counts.get(error) ?? 0) + 1);
  }
  return counts;
}

/** A shrunk run that ends with its faults does not ask whether the system recovers. */
function relevantResults(run: RunRecord): readonly CheckResult[] {
  if (!isShrunk(run.scenario) || (lastTimes(run.history).invokedNs ?? 0) / 1e6 >= lastHealMs(run.faults))
    return run.results;
  return run.results.filter(({ checker, valid }) => checker !== 'availability' || valid !== 'unknown');
}

/** A hang or an error in the test's own code comes first, because the rest may follow from it. */
function findings(run: RunRecord): Reason[] {
  const results = relevantResults(run);
  const first = (name: string, all: readonly CheckResult[]) =>
    all.toSorted((a, b) => Number(b.checker === name) - Number(a.checker === name));
  const unknown = results.filter(({ valid }) => valid === 'unknown');
  return [...first(HANG, invalidBySeverity(results)), ...first(USER_CODE, unknown)].map((result) =>
    findingOf(result, run),
  );
}

function findingOf(result: CheckResult, run: RunRecord): Reason {
  const { checker: subject, label = subject, valid, summary, anomalies } = result;
  if (valid !== false) {
    const code = neverSucceededCode(result, run) ?? (isUntested(result) ? 'untested' : 'inconclusive');
    return { code, subject, message: `${label}: ${summary}` };
  }
  const [anomaly] = anomalies;
  const position = subject === HANG ? (anomaly?.steps?.slice(0, 1) ?? []) : [];
  const message = `${label}: ${[anomaly?.message ?? summary, ...position].join(', ')}`;
  return { code: 'anomaly', subject, message };
}

function gaps(run: RunRecord): Reason[] {
  const { notReady, isAborted, isExternal, interrupted, incomplete, recordedReasons = [] } = run.evidence;
  if (isAborted) return [];
  if (notReady !== undefined) return [{ code: 'not-ready', message: notReady }];
  const interruption: Reason[] = interrupted
    ? [{ code: 'interrupted', message: 'the run was interrupted before its end' }]
    : [];
  const last = lastTimes(run.history);
  const known = [
    // A soak shows only a seed's first reason, and an interruption explains the others.
    ...interruption,
    ...untested(run, last, endedEarly(run.evidence)),
    ...(incomplete === undefined ? [] : [{ code: 'incomplete', message: incomplete } as const]),
    // No fault is injected before the first success.
    ...(isExternal && last.okNs === undefined ? [] : idle(run)),
  ];
  // Such a run is unknown for a reason that was not stored with a code, and that may be none of the above.
  const recorded = recordedReasons.slice(0, 1).map((reason) => `it was recorded as unknown: ${reason}`);
  return [...known, ...recorded.map((message): Reason => ({ code: 'recorded-unknown', message }))];
}

/** Times of the last client events; undefined if there is none. */
interface LastTimes {
  readonly invokedNs: number | undefined;
  readonly okNs: number | undefined;
  /** A success, or a rejection that is a real answer. */
  readonly servedNs: number | undefined;
  /** A success, or the response of an empty queue, which is all that a drained queue can give. */
  readonly workedNs: number | undefined;
}

function lastTimes(history: History): LastTimes {
  let invokedNs: number | undefined;
  let servedNs: number | undefined;
  let workedNs: number | undefined;
  let okNs: number | undefined;
  for (let i = history.length - 1; i >= 0 && (okNs === undefined || invokedNs === undefined); i--) {
    if (!history.isClient(i)) continue;
    const [type, timeNs, error] = [history.typeAt(i), history.timeNsAt(i), history.errorAt(i)];
    if (type === 'invoke') invokedNs ??= timeNs;
    if (type === 'ok') okNs ??= timeNs;
    const response = responseKind(type, error);
    if (type === 'ok' || response === 'empty') workedNs ??= timeNs;
    if (isFromState(response)) servedNs ??= timeNs;
  }
  return { invokedNs, okNs, servedNs, workedNs };
}

/** Unlike an outage, this time spans faults and ignores rejections: only a success shows the final state. */
function keptFailing({ history, faults }: RunRecord, { invokedNs, workedNs }: LastTimes): boolean {
  const dueNs = workedNs! + FAILING_NS_MAX;
  if (invokedNs! < dueNs) return false;
  const liveness = new Liveness(history, faults);
  return liveness.requests.some((each) => each.invokedNs >= dueNs && !liveness.isRedundant(each));
}

function untested(run: RunRecord, last: LastTimes, isCutShort: boolean): Reason[] {
  const diagnostics = (run.evidence.lastWords ?? []).map(
    (message): Reason => ({ code: 'diagnostic', message }),
  );
  const hasAnomaly = run.results.some(({ valid }) => valid === false);
  // A failure may need no operation, as when shrinking has removed them all from a crash.
  if (hasAnomaly && last.invokedNs === undefined && isShrunk(run.scenario)) return [];
  if (last.okNs === undefined)
    return [
      {
        code: 'nothing-succeeded',
        message: `no operation succeeded${hasAnomaly ? '' : ', so nothing was tested'}`,
      },
      ...commonErrors(run, isCutShort),
      ...diagnostics,
    ];
  if (isCutShort) return [];
  if (run.evidence.isExternal && keptFailing(run, last)) {
    const message = `nothing has succeeded since ${(last.workedNs! / 1e9).toFixed(1)} s, so the final state could not be checked`;
    return [{ code: 'not-recovered', message }, ...diagnostics];
  }
  // An anomaly decides the verdict, and often explains the outage.
  if (isShrunk(run.scenario) || hasAnomaly) return [];
  const healedMs = lastHealMs(run.faults);
  if (last.servedNs! / 1e6 >= healedMs) return unexposedWrites(run, healedMs);
  const what =
    healedMs === Infinity ? 'a fault was never healed' : 'no operation was served after the last heal';
  return [{ code: 'not-recovered', message: `${what}, so the system is not known to recover` }];
}

/** A system may serve reads of missing keys long before it accepts a write. A fault can then lose nothing. */
function unexposedWrites({ history, faults, scenario }: RunRecord, healedMs: number): Reason[] {
  if (faults.length === 0 || scenario.testsFirstStart) return [];
  let hasFailure = false;
  for (let i = 0; i < history.length && history.timeNsAt(i) / 1e6 < healedMs; i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke' || history.accessAt(i) !== 'write') continue;
    if (history.outcomeOf(i) === 'ok') return [];
    // An operation that outlasts the faults, such as a test command, has not been turned away.
    const completion = history.pairOf(i);
    hasFailure ||= completion !== NONE && history.timeNsAt(completion) / 1e6 < healedMs;
  }
  const message =
    'no write was acknowledged before the last heal, so the faults could lose nothing; ' +
    'if the system needs time to warm up, pass --load-delay, or make `ready` or `setUp` wait until it accepts writes';
  return hasFailure ? [{ code: 'no-exposed-write', message }] : [];
}

/** The errors of a run in which nothing succeeded. A client that returns an error code logs nothing. */
function commonErrors({ history, evidence }: RunRecord, isCutShort: boolean): Reason[] {
  const counts = errorCounts(history);
  if (counts.size === 0) return [];
  const common = [...counts].sort(([, a], [, b]) => b - a).slice(0, ERRORS_SHOWN_MAX);
  // The code `client-error` says nothing by itself, so its most common message follows it.
  const messages = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    const message = history.errorAt(i) === 'client-error' ? history.messageAt(i) : undefined;
    if (message !== undefined) messages.set(message, (messages.get(message) ?? 0) + 1);
  }
  const [message] = [...messages].sort(([, a], [, b]) => b - a)[0] ?? [];
  const detail = (error: string): string => (error === 'client-error' && message ? ` (${message})` : '');
  const listed = common.map(([error, count]) => `${count} × ${error}${detail(error)}`).join(', ');
  const mayBeWarmingUp = evidence.isExternal && !isCutShort && !common.some(([error]) => isRejection(error));
  const advice = mayBeWarmingUp ? `; ${WARM_UP_ADVICE}, or raise --time-limit` : '';
  return [{ code: 'diagnostic', message: `the system's most common errors: ${listed}${advice}` }];
}

function idle(run: RunRecord): Reason[] {
  const { triggers = [] } = run.scenario;
  const { nemeses = run.scenario.nemeses } = run.evidence;
  const ofNemeses = nemeses.flatMap((subject): Reason[] => {
    const what = idlenessOf(subject, run);
    if (what === undefined) return [];
    const message = `the nemesis "${subject}" ${what}, so the system was not tested under it`;
    return [{ code: 'idle-nemesis', subject, message }];
  });
  const ofTriggers = (isShrunk(run.scenario) ? [] : idleTriggers(triggers, run.history)).map(
    (subject): Reason => ({
      code: 'idle-trigger',
      subject,
      message: `the trigger "${subject}" injected no fault`,
    }),
  );
  const ofLines = missedAims(run).filter(
    (line) => !ofNemeses.some(({ subject }) => subject === line.subject),
  );
  return [...ofNemeses, ...ofTriggers, ...ofLines];
}

/** A task that fails under another fault has tested what it was meant to. */
function isInterruptedTask(task: FaultRecord, faults: readonly FaultRecord[]): boolean {
  const overlaps = ({ atMs, untilMs }: FaultRecord): boolean =>
    atMs <= (task.untilMs ?? Infinity) && task.atMs <= (untilMs ?? Infinity);
  return task.kind === 'maintenance' && faults.some((each) => each.effectCount > 0 && overlaps(each));
}

/** A scheduled fault with its own parameters must take effect itself, even if others of its nemesis have. */
function missedAims(run: RunRecord): Reason[] {
  const outcomes = scheduleOutcomes(run.scenario.schedule, run.faults);
  return outcomes.flatMap(({ entry, name }): Reason[] => {
    if (entry.texts === undefined && !('port' in entry.settings)) return [];
    // A line that repeats has one reason at most, and none if any of its repetitions took effect.
    const ofLine = outcomes.filter((each) => areOfSameLine(each.entry, entry));
    if (ofLine[0]!.entry !== entry) return [];
    const records = ofLine.flatMap((each) => each.records);
    const [record] = records;
    if (record === undefined) {
      const message = `${name} ${WAS_SKIPPED}`;
      return triedEveryEntry(run) ? [{ code: 'missed-aim', subject: entry.fault, message }] : [];
    }
    if (records.some(({ effectCount }) => effectCount > 0)) return [];
    if (isInterruptedTask(record, run.faults)) return [];
    // Shrinking makes a fault as small as the failure allows.
    if (record.isNegligible && isShrunk(run.scenario)) return [];
    const message = `${name} had no effect; ${whyIneffective(record) ?? 'check its nodes and port'}`;
    return [{ code: 'missed-aim', subject: record.nemesis, message }];
  });
}

/** Shrinking removes faults, and a run that ends early does not reach the last entries of its schedule. */
function triedEveryEntry(run: RunRecord): boolean {
  return !isShrunk(run.scenario) && !endedEarly(run.evidence);
}

function endedEarly({ interrupted, incomplete }: RunEvidence): boolean {
  return interrupted || incomplete !== undefined;
}

function idlenessOf(nemesis: string, run: RunRecord): string | undefined {
  // Shrinking may find that a preparatory fault causes the failure by itself.
  const own = run.faults.filter(
    (fault) => fault.nemesis === nemesis && (!fault.isPreparatory || isShrunk(run.scenario)),
  );
  if (own.length === 0) return 'injected no fault';
  const negligible = own.find(({ isNegligible }) => isNegligible);
  // Shrinking makes a fault as small as the failure allows.
  if (negligible !== undefined && isShrunk(run.scenario)) return undefined;
  const effective = own.filter(({ effectCount }) => effectCount > 0);
  if (effective.length === 0 && negligible !== undefined)
    return `had too small an effect (${negligible.evidence.reason})`;
  if (effective.length === 0) {
    const reasons = own.map(whyIneffective);
    const why = reasons.includes(undefined) ? '' : ` (${reasons[0]})`;
    if (run.faults.some((fault) => fault.nemesis === nemesis && fault.effectCount > 0))
      return `took effect only with the faults that prepare for the requested ones${why}`;
    return `injected faults, but none is proven to have taken effect${why}`;
  }
  if (isShrunk(run.scenario) || effective.some((fault) => overlapsLoad(fault, run))) return undefined;
  return 'injected faults only while no client was active';
}

/** A brief fault may fall between two operations of a slow load, so its longest gap is allowed for. */
function overlapsLoad({ atMs, untilMs }: FaultRecord, { history, scenario }: RunRecord): boolean {
  const fromNs = (atMs - LOAD_GAP_MS - 2000 / scenario.rate) * 1e6;
  const untilNs = (untilMs ?? Infinity) * 1e6;
  for (let i = 0; i < history.length && history.timeNsAt(i) < untilNs; i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const completion = history.pairOf(i);
    if (completion === NONE || history.timeNsAt(completion) >= fromNs) return true;
  }
  return false;
}
