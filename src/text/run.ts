/**
 * The console output of a run: the verdict, its reasons, the injected faults, and finally the next command to
 * run. It is short on purpose; the report has the rest.
 */

import { crashIdentity } from '../core/crash.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import { type FailoverNotes, failoverText } from '../core/failover/summary.ts';
import { EXCHANGES_PER_OP_MAX } from '../core/history/exchanges.ts';
import { isShrunk, isSimulated, type Scenario } from '../core/scenario.ts';
import { anomalyCount, invalidBySeverity } from '../core/verdict/anomalies.ts';
import { exitConsequences, type FinalExit } from '../core/verdict/exit-consequences.ts';
import { failingRoundText } from '../core/verdict/failing-round.ts';
import { type DelayTotals, delayText, delayTotals } from '../core/verdict/fault-delay.ts';
import { datedText, invariantParts } from '../core/verdict/invariant-message.ts';
import { inReadingOrder, invalidInReadingOrder, mayBeWaiting } from '../core/verdict/leading-anomaly.ts';
import { isFinding } from '../core/verdict/reason.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import type { Anomaly, CheckResult, Verdict } from '../core/verdict/verdict.ts';
import { clipped } from '../core/wording.ts';
import { probesOf } from '../views/probes.ts';
import { openRivalryOf } from '../views/run-warnings.ts';
import type { RecordedRun } from '../views/seed.ts';
import { testedName } from '../views/tested-name.ts';
import { assertionLines } from './assertions.ts';
import { faultSummaries } from './faults.ts';
import { displayPath, duration, grouped, labelled, moment, plural, speed } from './format.ts';
import { mismatchLines } from './mismatch.ts';
import type { Painter } from './painter.ts';
import { qualifiedVerdict, warningLines } from './warnings.ts';

const ANOMALIES_MAX = 3;
const SERVED_MAX = 4;
/** All the exchanges of one operation fit, because the first one may be the one that matters. */
const EXCHANGES_MAX = EXCHANGES_PER_OP_MAX;
const EXCHANGE_COLUMNS_MAX = 140;
const STEPS_MAX = 16;
const MARKS = { true: '✓', false: '✗', unknown: '?' } as const;

/** Announces a run before it starts. */
export function announcement(scenario: Scenario, position?: { number: number; count: number }): string {
  const { target, workload, bug, nodes, concurrency, rate, nemeses, on } = scenario;
  const planted = bug === null ? '' : ` with bug ${bug}`;
  const faults = nemeses.length === 0 ? 'no faults' : `faults ${nemeses.join(', ')}`;
  const limit = scenario.fitsRate ? 'up to ' : '';
  const load = `${plural(nodes, 'node')}, ${plural(concurrency, 'client')}, ${limit}${grouped(rate)} ops/s`;
  const run = position === undefined ? '' : `, run ${position.number} of ${position.count}`;
  const subject = `${testedName({ target, workload })}${planted} on ${on}`;
  return `${subject}: ${load}, ${faults}, ${seedName(scenario)}${run}`;
}

/** A soak lists a branch under the seed of its last part. The forks of a shrunk run are no such seeds. */
function seedName(scenario: Scenario): string {
  const { seed, forks = [] } = scenario;
  const last = isShrunk(scenario) ? undefined : forks.at(-1);
  return last === undefined ? `seed ${seed}` : `seed ${last.seed} (a branch of seed ${seed})`;
}

export function runLines(run: RecordedRun, paint: Painter): string[] {
  return [...findingLines(run.result, paint), ...nextStepLines(run)];
}

/** The verdict, the witnesses, and the run's statistics. A brief failure has one witness and its faults. */
export function findingLines(result: RunResult, paint: Painter, isVerbose = true): string[] {
  if (result.valid === false && !isVerbose)
    return [
      headline(result, paint),
      ...failureLines(result.results, paint),
      ...warningLines(result, paint),
      ...reasonLines(result, paint),
      ...failingRoundLines(result),
      ...faultLines(result),
    ];
  return [
    headline(result, paint),
    ...warningLines(result, paint),
    ...checkLines(result.results, paint),
    ...reasonLines(result, paint),
    ...failingRoundLines(result),
    ...activityLines(result),
  ];
}

/** Follows commands that run the scenario again. Manifests may hold Secrets, so a run does not store them. */
export function pipeLines({ hasPipedManifests }: Scenario): string[] {
  if (hasPipedManifests !== true) return [];
  return [labelled('input', 'pipe the same manifests in again, as in "helm template CHART | npx …"')];
}

/** One line: the verdict and its subject. */
export function headline(result: RunResult, paint: Painter): string {
  const { scenario } = result;
  const bug = scenario.bug === null ? '' : ` with bug ${scenario.bug}`;
  const what = `${testedName(scenario)}${bug} on ${scenario.on}, ${seedName(scenario)}`;
  return `${paint.verdict(qualifiedVerdict(result.valid, [result]), result.valid)}  ${what}`;
}

/** A line for each checker, followed by its witnesses. What clients saw comes first. */
export function checkLines(results: readonly CheckResult[], paint: Painter, isBrief = false): string[] {
  const cause = results.flatMap(({ anomalies }) => anomalies).find(({ isLikelyCause }) => isLikelyCause);
  const consequences = exitConsequences(results);
  const markOf = (each: CheckResult): string =>
    isOverruled(each, results) || toleratesMostlyErrors(each) ? '-' : mark(each.valid, paint);
  const listed = isBrief ? results.filter((each) => !isPlainPass(each, results)) : results;
  return [...new Set([...invalidInReadingOrder(results), ...listed])].flatMap((each, i) => [
    `  ${markOf(each)} ${each.label ?? each.checker}: ${each.summary}`,
    ...witnessLines(each, consequences, paint, isBrief ? (i === 0 ? 'one' : 'none') : 'full'),
    ...(i === 0 && cause !== undefined ? [`      likely cause: ${cause.message}`] : []),
    ...assertionLines(each.assertions ?? []),
  ]);
}

function failureLines(results: readonly CheckResult[], paint: Painter): string[] {
  const passed = results.filter((each) => isPlainPass(each, results)).length;
  const others = passed === 0 ? '' : `${plural(passed, 'other check')} passed; `;
  return [...checkLines(results, paint, true), `  ${others}the report and --verbose have the details`];
}

/** The check has passed, and has nothing to say about a failure beside it. */
function isPlainPass(result: CheckResult, results: readonly CheckResult[]): boolean {
  const isRelevant = result.stats?.qualifiesFailure === true || isOverruled(result, results);
  return result.valid === true && !isRelevant && !toleratesMostlyErrors(result);
}

/** A restart policy excuses each single exit, but a tick would contradict the failure of a crash loop. */
function isOverruled({ checker, valid, stats }: CheckResult, results: readonly CheckResult[]): boolean {
  if (checker !== 'node-exits' || valid !== true) return false;
  const restarted = Object.keys(stats?.restarts ?? {});
  return invalidBySeverity(results).some(({ anomalies }) =>
    anomalies.some(({ detail }) => restarted.includes((detail as { node?: string } | undefined)?.node ?? '')),
  );
}

/** Errors with a known code do not fail a check, but a tick would suggest that the system was working. */
function toleratesMostlyErrors({ valid, stats }: CheckResult): boolean {
  return valid === true && stats?.hasMostlyErrors === true;
}

export function mark(valid: Verdict, paint: Painter): string {
  return paint.verdict(MARKS[String(valid) as keyof typeof MARKS], valid);
}

/** What a check shows of its first witness: its steps and its requests, one of the two, or neither. */
type WitnessDetail = 'full' | 'one' | 'none';

/** The first witness step by step, and the messages of a few more. A consequence needs no steps. */
function witnessLines(
  check: CheckResult,
  consequences: ReadonlyMap<Anomaly, readonly FinalExit[]>,
  paint: Painter,
  detail: WitnessDetail,
): string[] {
  const ranked = inReadingOrder(check.anomalies);
  // One witness of each kind comes before a second of any. Different crashes and assertions share a type.
  const kinds = ranked.map(({ type, crash, assertion }) =>
    JSON.stringify([type, crash && crashIdentity(crash), assertion]),
  );
  const firsts = ranked.filter((_, i) => kinds.indexOf(kinds[i]!) === i);
  const anomalies = [...new Set([...firsts, ...ranked])];
  const shownCount = Math.min(
    anomalies.length,
    Math.max(detail === 'full' ? ANOMALIES_MAX : 1, firsts.length),
  );
  const lines = anomalies.slice(0, shownCount).flatMap((anomaly, i) => {
    const parts = invariantParts(anomaly);
    const text = parts === undefined ? anomaly.message : `violated ${datedText(parts)}`;
    const line = `      ${paint.in(anomaly.type, 'red')}: ${text}`;
    const exits = consequences.get(anomaly)?.map(({ node, atNs }) => `${node} at ${moment(atNs)}`);
    if (exits !== undefined)
      return [line, `        likely a consequence of the exit of ${exits.join(' and ')}`];
    const sides = i === 0 && detail !== 'none' ? mismatchLines(anomaly, paint, '        ') : [];
    const head = [line, ...sides, ...(mayBeWaiting(anomaly) ? waitingLines(consequences) : [])];
    if (i > 0 || detail === 'none') return head;
    const [steps, requests] = [stepLines(anomaly), exchangeLines(anomaly)];
    if (detail === 'full') return [...head, ...steps, ...requests, ...servedLines(anomaly)];
    const [witness, served] = [steps.length > 0 ? steps : requests, servedLines(anomaly)];
    // The operations of one node add nothing to a witness that lists them already.
    return [...head, ...witness, ...(served.length > 1 || witness.length === 0 ? served : [])];
  });
  const counts = [...new Set(anomalies.map(({ type }) => type))].map((type) => anomalyCount(check, type));
  // A lower bound stands for anomalies that its one witness already covers.
  const total = counts.some(({ isLowerBound }) => isLowerBound)
    ? anomalies.length
    : counts.reduce((sum, { count }) => sum + count, 0);
  const left = total - shownCount;
  return left > 0 ? [...lines, `      … and ${grouped(left)} more`] : lines;
}

function waitingLines(consequences: ReadonlyMap<Anomaly, readonly FinalExit[]>): string[] {
  const exits = new Set([...consequences.values()].flat());
  if (exits.size === 0) return [];
  const named = [...exits].map(({ node, atNs }) => `${node} exited at ${moment(atNs)}`).join(', ');
  const verb = exits.size === 1 ? 'was' : 'they were';
  return [`        the work may only be waiting: ${named} and ${verb} still down at the end`];
}

/** The last requests of the witness, each with its response. Equal polls in a row are shown once. */
function exchangeLines({ exchanges = [] }: Anomaly): string[] {
  const brief = (text: string): string => clipped(text, EXCHANGE_COLUMNS_MAX);
  const texts = exchanges.map(({ op, request, response }) => JSON.stringify([op, request, response]));
  const starts = [...texts.keys()].filter((i) => texts[i] !== texts[i - 1]).slice(-EXCHANGES_MAX);
  const lines = starts.flatMap((start, i) => {
    const { op, process, request, response } = exchanges[start]!;
    const count = (starts[i + 1] ?? exchanges.length) - start;
    return [
      `        process ${process}, op ${op}: ${brief(request)}${count > 1 ? ` (${count} times)` : ''}`,
      `          → ${brief(response)}`,
    ];
  });
  const left = starts[0] ?? 0;
  return left > 0 ? [`        … ${plural(left, 'earlier request')}`, ...lines] : lines;
}

/** One line for each node, with the operations of the witness that it served. */
function servedLines({ servedBy = [] }: Anomaly): string[] {
  return [...new Set(servedBy.map(({ node }) => node))].map((node) => {
    const ops = servedBy.filter((each) => each.node === node);
    const named = ops.slice(-SERVED_MAX).map(({ op, process, f }) => `process ${process}'s ${f} (op ${op})`);
    return `        node ${node}: ${ops.length > SERVED_MAX ? '…, ' : ''}${named.join(', ')}`;
  });
}

function stepLines({ steps: given, edges = [], rulesOut = [] }: Anomaly): string[] {
  const steps = [
    ...(given ?? edges.map((edge) => edge.why)),
    ...(rulesOut.length === 0 ? [] : [`That rules out these consistency models: ${rulesOut.join(', ')}.`]),
  ];
  const lines = steps.slice(0, STEPS_MAX).flatMap((step, i) => {
    // The bar keeps a program's output from passing for faultline's.
    const [sentence, ...block] = String(step).split('\n');
    return [`        ${i + 1}. ${sentence}`, ...block.map((line) => `           │ ${line}`.trimEnd())];
  });
  const left = steps.length - STEPS_MAX;
  return left > 0 ? [...lines, `        … and ${grouped(left)} more steps`] : lines;
}

/** Reasons that belong to no checker but to the run itself. */
export function reasonLines(
  result: Pick<RunResult, 'results' | 'reasons' | 'causes'>,
  paint: Painter,
): string[] {
  // A history file has no causes, and reasons of its own only if no checker ran.
  const reasons =
    result.causes?.filter((cause) => !isFinding(cause)).map(({ message }) => message) ??
    (result.results.length === 0 ? result.reasons : []);
  return reasons.map((reason) => `  ${mark('unknown', paint)} ${reason}`);
}

export function delayLines(totals: DelayTotals): string[] {
  const text = delayText(totals);
  return text === undefined ? [] : [labelled('pace', text)];
}

function fittedLoadLines({ evidence, scenario }: RunResult): string[] {
  if (evidence?.fittedRate === undefined) return [];
  const rates = `from ${grouped(scenario.rate)} to about ${grouped(evidence.fittedRate)} ops/s`;
  return [labelled('load', `lowered ${rates}, because this machine was saturated`)];
}

/** The run's statistics: operations, faults with their evidence, and time. */
export function activityLines(result: RunResult): string[] {
  const probes = probesOf(result);
  const { ok, fail, info } = probes ?? result.counts;
  const { durationMs, wallMs, scenario } = result;
  const total = ok + fail + info;
  const perSecond = total / Math.max(durationMs / 1000, 0.001);
  const rate = perSecond < 1 ? Number(perSecond.toPrecision(1)) : grouped(perSecond);
  const counts = `ok ${grouped(ok)}, fail ${grouped(fail)}, info ${grouped(info)}`;
  const time = isSimulated(scenario)
    ? `${duration(durationMs)} simulated in ${duration(wallMs)} (${speed({ ownMs: durationMs, wallMs })})`
    : `${duration(durationMs)} on ${scenario.on}`;
  return [
    probes ? labelled('probes', counts) : labelled('operations', `${counts}; ${rate} ops/s`),
    ...fittedLoadLines(result),
    ...faultLines(result),
    ...delayLines(delayTotals(result.evidence?.faultDelays)),
    ...failoverLines(result),
    labelled('time', time),
  ];
}

export function failingRoundLines({
  valid,
  scenario,
  failingRound,
}: Pick<RunResult, 'valid' | 'scenario' | 'failingRound'>): string[] {
  if (valid !== false || failingRound === undefined) return [];
  return [labelled('round', failingRoundText(scenario, failingRound))];
}

export function failoverLines({ failoverSummary }: FailoverNotes): string[] {
  return failoverSummary === undefined ? [] : [labelled('leader', failoverText(failoverSummary))];
}

function faultLines({ valid, scenario, faults }: RunResult): string[] {
  const lines = faultSummaries(faults).map(({ nemesis, text }) => labelled(nemesis, text));
  const isUntried = valid === true && scenario.nemeses.length === 0 && !isShrunk(scenario);
  const none = isUntried ? 'none; to inject some, add --nemesis, or use soak in place of test' : 'none';
  return lines.length === 0 ? [labelled('faults', none)] : lines;
}

/**
 * The end of a run's output. A failure ends with one command and the report. The command that reproduces it
 * needs no stored file, because a CI log may be all that is left. `name` is how a command refers to the run.
 */
export function nextStepLines(
  { dir, result, report, replayed, conclusion }: RecordedRun,
  name = displayPath(dir),
): string[] {
  const replay = replayed?.same
    ? `same trace hash ${result.traceHash}`
    : `NOT the same: ${replayed?.difference ?? 'the first run differs from the later ones'}`;
  // Only a simulated run is sure to fail in the same way again.
  const longerRun = isSimulated(result.scenario) ? openRivalryOf(result)?.command : undefined;
  const next = longerRun ?? `npx --no-install faultline explain ${quoted(name)}`;
  return [
    ...(conclusion ? [labelled('cause', conclusion.join(' '))] : []),
    ...(replayed === null ? [] : [labelled('replayed', replay)]),
    labelled('reproduce', result.reproduce),
    ...(result.valid === false ? ['', labelled('next', next)] : []),
    ...pipeLines(result.scenario),
    labelled(report === null ? 'run' : 'report', quoted(displayPath(report ?? dir))),
  ];
}
