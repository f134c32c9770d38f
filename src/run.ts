/**
 * One run: assemble the parts, start the cluster, drive clients and nemeses, heal, stop, check. It is the
 * same for simulated and real deployments, and for a replayed plan.
 */

import { bundleWhole } from './catalog/module.ts';
import { Catalog } from './catalog.ts';
import type { EnvironmentMask } from './clients/environment-mask.ts';
import { mayBeAssertionLine } from './core/assertion.ts';
import type { Cluster, LogLine } from './core/cluster.ts';
import type { FileCoverage } from './core/code-coverage.ts';
import { FaultlineError } from './core/errors.ts';
import { type FaultRecord, faultsOf } from './core/faults/faults.ts';
import type { HostLookup, NativeInput } from './core/fingerprint.ts';
import type { FunctionWatch } from './core/function-watch.ts';
import type { GeneratorLike } from './core/generator.ts';
import { HangError, TOO_SLOW } from './core/hang-error.ts';
import { declaredAccesses } from './core/history/access.ts';
import { History, type NewOp } from './core/history/history.ts';
import { Interpreter } from './core/interpreter.ts';
import type { MessageEvent } from './core/message-event.ts';
import type { NodeEvent } from './core/node-event.ts';
import { unexcused } from './core/node-exits.ts';
import { NodeFailure } from './core/node-failure.ts';
import { type NodeOutage, OutageLog } from './core/outage.ts';
import type { Plan, PlannedLoad } from './core/plan.ts';
import type { ProgramAction } from './core/program-action.ts';
import type { RunSeries } from './core/run-series.ts';
import {
  isShrunk,
  loadMsOf,
  type RecoveryPeriod,
  type Scenario,
  withFirstRecovery,
} from './core/scenario.ts';
import type { SentMessage } from './core/sent-message.ts';
import { scenarioSettings } from './core/setting.ts';
import type { StateInvariants } from './core/state-invariant.ts';
import { TEST_COMMANDS } from './core/test-command.ts';
import type { Turn } from './core/turn.ts';
import { withLikelyCause } from './core/verdict/leading-anomaly.ts';
import type { Reasoned } from './core/verdict/reason.ts';
import type { RunEvidence } from './core/verdict/run-evidence.ts';
import type { Counts } from './core/verdict/run-result.ts';
import type { CheckResult } from './core/verdict/verdict.ts';
import { noteInput } from './input-files.ts';
import { Activity } from './run/adaptive/activity.ts';
import { countOutcomes, isCheckable, runCheckers } from './run/analysis.ts';
import { assemble, type Parts } from './run/assemble.ts';
import { assertionResults, withClientAssertions } from './run/assertions.ts';
import { unknownIfBlocked } from './run/blocked-connections.ts';
import { usedCapabilities } from './run/capabilities.ts';
import { checkersOf } from './run/checkers.ts';
import {
  type CheckRequest,
  ownClusterReply,
  rejectOldData,
  resourceFindings,
  unlearnedReason,
  withClientCheck,
} from './run/client-check.ts';
import {
  exitResults,
  healthResult,
  nounOf,
  protocolResult,
  standstillResult,
} from './run/cluster-results.ts';
import { healthAfterEarlyExits, testedFromNs } from './run/early-exits.ts';
import { elasticPlan } from './run/elastic-plan.ts';
import { FittedRate } from './run/fitted-rate.ts';
import { freeCheckResults } from './run/free-checks.ts';
import {
  type LearningReports,
  type LearningRequest,
  scenarioWithResources,
} from './run/learned-resources.ts';
import { maskOf } from './run/mask.ts';
import { withMissedRoles } from './run/missed-roles.ts';
import { withNativeFallback } from './run/native-fallback.ts';
import { waitsMsOf } from './run/operation-waits.ts';
import { OverloadDetector } from './run/overload.ts';
import { observedRecoveryNotes } from './run/recovery-bounds.ts';
import { RecoveryExtension, type RunSoFar } from './run/recovery-extension.ts';
import { RecoveryPeriods } from './run/recovery-periods.ts';
import { ineffectiveFaults } from './run/resolve/cluster-size.ts';
import { type LiveRun, plannedSchedule, scheduleOf } from './run/schedule.ts';
import { ShortRecovery } from './run/short-recovery.ts';
import { unknownIfStarved } from './run/starvation.ts';
import { UserErrors } from './run/user-errors.ts';
import { UserFileBackup } from './run/user-file-backup.ts';
import { UserFileGuard } from './run/user-file-guard.ts';
import { type RunRecord, verdictOfRun } from './run/verdict.ts';
import {
  describedClientOf,
  FIND_DOCUMENT,
  type LearningOptions,
  type ResourceFindings,
} from './target/described-client.ts';
import { traitsOf } from './target/kinds.ts';
import type { LearnedResources } from './target/resource-description.ts';

/** Records a run as it happens. */
export interface Recorder {
  readonly dir: string;
  op(op: NewOp & { index: number }): void;
  log(line: LogLine): void;
  message?(event: MessageEvent): void;
  /** The run starts again with this scenario, so what has been recorded is void. */
  restart?(scenario: Scenario): void;
}

export interface RunRequest extends LearningReports {
  readonly scenario: Scenario;
  readonly catalog?: Catalog;
  /** Operations to perform, in place of the generators. */
  readonly plan?: Plan;
  /**
   * For a simulated plan in real time. An `elastic` plan waits for the slower system. A plan of `faults` has
   * no client operations, and repeats until the time limit in place of the nemeses' generators.
   */
  readonly planUse?: 'elastic' | 'faults';
  /** With a plan that has only faults. */
  readonly load?: PlannedLoad;
  /** For a replay: the gaps in the evidence of the run whose plan it follows. */
  readonly inherited?: Partial<RunEvidence>;
  readonly recorder?: Recorder;
  /** Set if only this checker's result matters, which may save the wait for liveness invariants. */
  readonly soughtChecker?: string;
  /** The periods to which the run may extend its recovery while it fails, the shortest first. */
  readonly longerRecoveries?: readonly RecoveryPeriod[];
  /** Called at each such extension, with the run so far and the checks that it has failed. */
  onExtend?(soFar: RunOutcome): void;
  /** With `longerRecoveries`: the run skips its final reads if it has a final anomaly before them. */
  readonly endsAtFailure?: boolean | undefined;
  /** Retain each trace entry, to compare two runs. */
  readonly recordTrace?: boolean;
  /** Set if further real runs follow this one. */
  readonly series?: RunSeries | undefined;
  /** Ends the run early; it is still healed and checked. */
  readonly signal?: AbortSignal;
  /** Reports slow steps before the workload starts. */
  onPhase?(doing: string): void;
  /** Reports how the run departs from what the user wrote. */
  onNote?(text: string): void;
  /** Receives the scenario with its resources, if it has any, before the nodes start. */
  onResources?(scenario: Scenario): Promise<void>;
  /** Called for each message between nodes; simulated runs only. */
  readonly onSend?: (sent: SentMessage) => void;
  /** Called before each turn, and with null after it; simulated runs only. */
  readonly onTurn?: (turn: Turn | null) => void;
  /** Replaces the target's state invariants, if it has any; simulated runs only. */
  readonly wrapInvariants?: (invariants: StateInvariants<unknown>) => StateInvariants<unknown>;
  /** Called for starts, crashes and syncs; simulated runs only. */
  readonly onNodeEvent?: (event: NodeEvent) => void;
  /** Called for what programs do through the simulated kernel. It slows the run down. */
  readonly onAction?: (action: ProgramAction) => void;
  /** Records the functions of native programs that run; simulated runs only. */
  readonly watch?: FunctionWatch | undefined;
  /** A command may run on a node (see `Inspection.commands`); simulated runs only. */
  readonly needsCommands?: boolean | undefined;
  /** Real servers: when to retain `Cluster.traffic`. `always` intercepts links even if no fault does. */
  readonly recordsTraffic?: 'always' | 'if-intercepted';
  /** The run starts again with this scenario, because a program needs the native runtime. */
  onRestart?(scenario: Scenario): void;
  /** Called once, before the nodes are ready. */
  onCluster?(cluster: Cluster): void;
  /** Called once when the workload starts. */
  onBegin?(progress: Progress): void;
}

/** A live view of a run. */
export interface Progress {
  nowNs(): number;
  /** See `Cluster.isStarting`. */
  isStarting?(): boolean;
  /** See `Cluster.isSaturated`. */
  isSaturated?(): boolean;
  /** See `Cluster.awaitedNodes`. */
  awaitedNodes?(): readonly string[];
  /** The nemeses that have got make-up faults after the time limit so far. */
  readonly extendedFor?: ReadonlySet<string>;
  /** The client operation that the history ends with, if that is still in flight. */
  pending?(): { readonly f: string; readonly timeNs: number } | undefined;
  counts(): Counts;
  activeFaults(): readonly FaultRecord[];
}

export interface RunOutcome extends RunRecord, Reasoned {
  readonly counts: Counts;
  readonly trace: Cluster['trace'];
  /** Only for a run with a recorder. */
  readonly outages?: readonly NodeOutage[];
  readonly code?: readonly FileCoverage[];
  readonly nodeFacts?: ReturnType<NonNullable<Cluster['nodeFacts']>> | undefined;
  readonly fileCalls?: Cluster['fileCalls'];
  /** The nemeses that declare `awaitsRequests`. */
  readonly awaitingNemeses?: readonly string[];
  /** See `Cluster.nativeFiles` and `Cluster.inputDigests`; omitted if there are none. */
  readonly nativeFiles?: readonly NativeInput[];
  /** See `Cluster.hostLookups`; only with `nativeFiles`. */
  readonly hostLookups?: readonly HostLookup[];
  readonly durationMs: number;
  /** The watchdog ended it because virtual time crawled. `evidence.incomplete` has the details. */
  readonly isTooSlow?: true;
  /** When the load ended, if `--short-recovery` has cut the recovery period short. */
  readonly shortRecoveryEndNs?: number;
}

export async function run(request: RunRequest): Promise<RunOutcome> {
  const { catalog = new Catalog() } = request;
  const parts = await assemble(request.scenario, catalog);
  for (const note of ineffectiveFaults(request.scenario, parts.nemeses, parts.capabilities))
    request.onNote?.(note);
  const mask = maskOf(parts.target.plugin, parts.workload.name);
  const check = checkRequest(request, catalog, mask);
  const checked = async (): Promise<RunOutcome> => {
    const scenario = await scenarioWithResources(check, parts);
    const isSame = scenario === request.scenario;
    const complete = isSame ? parts : await assemble(scenario, catalog);
    if (scenario.resources !== undefined) await request.onResources?.(scenario);
    const attempt = (tried: Scenario): Promise<RunOutcome> => {
      if (tried !== scenario) {
        request.recorder?.restart?.(tried);
        request.onRestart?.(tried);
      }
      const userErrors = new UserErrors(parts.hasUserCode);
      return userErrors.watch(() =>
        runAssembled({ ...request, catalog, scenario: tried }, complete, userErrors, mask),
      );
    };
    return withClientCheck(check, complete, () => withNativeFallback({ ...check, scenario }, parts, attempt));
  };
  const outcome = await withBackup(check, parts, checked).catch((thrown) => {
    throw mask.error(thrown);
  });
  const userFileCopies = UserFileBackup.of(parts, catalog)?.copyDirectory;
  if (userFileCopies === undefined) return outcome;
  return { ...outcome, evidence: { ...outcome.evidence, userFileCopies } };
}

/**
 * Only checks the resources of a scenario, and returns those that fit and the misfits of the others. Throws
 * a `FaultlineError` if the system does not start or exits. Undefined if the check is interrupted.
 */
export function checkResources(
  request: RunRequest,
  learning: LearningOptions = {},
): Promise<ResourceFindings | undefined> {
  return withoutRun(request, async (check, parts) => {
    await describedClientOf(parts.target.plugin, parts.workload.name)?.checkRequirements(parts.deployment);
    return resourceFindings({ ...check, learning }, parts);
  });
}

/** Like `checkResources`, but only requests the system's OpenAPI document. Null if it has none. */
export function requestApiDocument(request: RunRequest): Promise<string | null | undefined> {
  return withoutRun(request, (check, parts) => ownClusterReply<string | null>(check, parts, FIND_DOCUMENT));
}

/** Returns the scenario with the resources that a run of it would use. The catalog retains the check. */
export function learnedScenario(request: RunRequest): Promise<Scenario> {
  return withoutRun(request, scenarioWithResources);
}

async function withoutRun<T>(
  request: RunRequest,
  work: (check: LearningRequest, parts: Parts) => Promise<T>,
): Promise<T> {
  const { catalog = new Catalog() } = request;
  const parts = await assemble(request.scenario, catalog);
  const mask = maskOf(parts.target.plugin, parts.workload.name);
  const check = checkRequest(request, catalog, mask);
  return withBackup(check, parts, () => work(check, parts)).catch((thrown) => {
    throw mask.error(thrown);
  });
}

function withBackup<T>(request: CheckRequest, parts: Parts, work: () => Promise<T>): Promise<T> {
  return UserFileBackup.of(parts, request.catalog)?.during(work, (text) => request.onNote?.(text)) ?? work();
}

function checkRequest(request: RunRequest, catalog: Catalog, mask: EnvironmentMask): LearningRequest {
  const onPhase = (doing: string): void => request.onPhase?.(`checking the client: ${doing}`);
  const start: CheckRequest['start'] = (scenario, calm, userErrors) =>
    startCluster(
      { scenario, onPhase, series: request.series, ...(request.signal && { signal: request.signal }) },
      calm,
      () => {},
      userErrors,
      (text) => request.onNote?.(`checking the client: ${mask.text(text)}`),
    );
  return { ...request, catalog, start };
}

/** A shrunk plan may have a nemesis only for a leftover heal, and then does not claim to test it. */
function testedNemeses(nemeses: Parts['nemeses'], { scenario, plan }: RunRequest): Parts['nemeses'] {
  if (plan === undefined || !isShrunk(scenario)) return nemeses;
  const used = new Set(plan.ops.map(({ f }) => f));
  return nemeses.filter(
    ({ faults }) => faults.some(({ begin }) => used.has(begin)) || !faults.some(({ end }) => used.has(end)),
  );
}

async function runAssembled(
  request: RunRequest,
  parts: Parts,
  userErrors: UserErrors,
  mask: EnvironmentMask,
): Promise<RunOutcome> {
  const history = new History();
  history.accesses = declaredAccesses(parts.workload.operations);
  history.notation = parts.workload.notation;
  const readsLogs = parts.checkers.some((checker) => checker.readsLogs);
  const logs: LogLine[] = [];
  let logLines = 0;
  const { scenario: given, plan, catalog = new Catalog(), longerRecoveries = [] } = request;
  const activity =
    given.pace !== undefined && plan === undefined
      ? new Activity(history, given.clientNodes ?? parts.nodes, given.concurrency)
      : undefined;
  const hasRecovery = given.recoveryS > 0 && parts.nemeses.length > 0 && !parts.workload.recoversWithoutLoad;
  const mayExtend = hasRecovery && longerRecoveries.length > 0;
  const extension = mayExtend && (await RecoveryExtension.create(given, longerRecoveries, catalog));
  const onLog = (line: LogLine): void => {
    logLines++;
    activity?.onLog(line);
    if (readsLogs || mayBeAssertionLine(line.text)) logs.push(line);
    request.recorder?.log({ ...line, text: mask.text(line.text) });
  };
  const outages = new OutageLog();
  const onNodeEvent = (event: NodeEvent): void => {
    outages.add(event);
    request.onNodeEvent?.(event);
  };
  const onNote = (text: string): void => request.onNote?.(mask.text(text));
  const watched = { ...request, onNote, ...(request.recorder !== undefined && { onNodeEvent }) };
  const fileGuard = UserFileGuard.forExistingTests(parts, catalog);
  const cluster = await startCluster(watched, parts, onLog, userErrors);
  request.onCluster?.(cluster);
  const eventCount = parts.deployment.deterministic ? () => cluster.trace?.length ?? 0 : undefined;
  const shortRecovery = given.shortRecovery && new ShortRecovery(withFirstRecovery(given), eventCount);
  const periods = new RecoveryPeriods(given, (hasFinalReads) => {
    if (!extension) return undefined;
    const decide = (): RecoveryPeriod | undefined => nextPeriod(stage, extension, logs, hasFinalReads);
    return cluster.time.unguarded ? cluster.time.unguarded(decide) : decide();
  });
  const overload = new OverloadDetector({
    nemeses: parts.nemeses,
    opTimeoutNs: given.opTimeoutS * 1e9,
    isRecoveryExtended: () => periods.isExtended,
  });
  const fittedRate =
    given.fitsRate && plan === undefined
      ? new FittedRate(given.rate, () => cluster.isSaturated === true, overload)
      : undefined;
  let hasFailedEarly: boolean | undefined;
  const skipsFinalReads = (): boolean => {
    if (!extension || !request.endsAtFailure) return false;
    hasFailedEarly ??= hasFinalAnomaly(stage, extension, logs);
    return hasFailedEarly;
  };
  const stage: Stage = {
    request,
    parts,
    cluster,
    history,
    activity,
    shortRecovery,
    fittedRate,
    periods,
    skipsFinalReads,
    userErrors,
    mask,
    fileGuard,
  };
  // Checking may take a while, and does not need the cluster.
  const { durationMs, observed, ...end } = await execute(stage, onLog).finally(() => cluster.close());
  const mayCover = extension && !parts.deployment.deterministic && !request.signal?.aborted;
  const scenario = mayCover ? withCoveringPeriod(stage, extension, logs) : periods.scenario;
  const lastWords = cluster.lastWords?.() ?? [];
  const { starved = [], egress, undecodedLinks = [] } = cluster;
  const evidence: RunEvidence = {
    historyLines: history.length,
    logLines: logs.length === 0 ? 0 : logLines,
    isExternal: traitsOf(parts.target.plugin).isExternal,
    nemeses: testedNemeses(parts.nemeses, request).map(({ name }) => name),
    accesses: history.accesses,
    ...(history.notation !== undefined && { notation: history.notation }),
    ...(hasFailedEarly && { incomplete: NO_FINAL_READS }),
    ...end,
    ...(request.signal?.aborted && { interrupted: true }),
    ...(cluster.heldUp !== undefined && { heldUp: cluster.heldUp }),
    ...(starved.length > 0 && { starved }),
    ...(fittedRate?.lowered !== undefined && { fittedRate: fittedRate.lowered }),
    ...(egress !== undefined && { egress }),
    ...(undecodedLinks.length > 0 && { undecodedLinks }),
    ...(lastWords.length > 0 && { lastWords }),
    ...request.inherited,
  };
  const faults = faultsOf(history, parts.nemeses);
  const counts = countOutcomes(history);
  const input = { scenario, history, faults, logs, evidence };
  const results: CheckResult[] = [];
  if (isCheckable(evidence, counts)) {
    const listed = scenario === given ? parts.checkers : await checkersOf(scenario, catalog);
    const checkers = [...listed, ...(cluster.checkers ?? [])];
    results.push(...runCheckers(checkers, { ...input, logs: readsLogs ? logs : undefined }));
    results.push(...(await freeCheckResults({ scenario, evidence, results }, input, catalog)));
  }
  // A server that exits before it is ready may only be misconfigured.
  if ((end.notReady === undefined || !evidence.isExternal) && !end.isAborted) {
    results.push(...nodeResults(stage, faults));
    results.push(...[cluster.diskReach?.()].filter((each) => each !== undefined));
  }
  results.push(...(scenario.schedule === undefined ? withMissedRoles(observed, faults, parts) : observed));
  results.push(...(await assertionResults(results, input, catalog)), ...(await userErrors.results()));
  const isInvalid = results.some(({ valid }) => valid === false);
  const caveat = isInvalid ? cluster.simulatorGaps?.() : cluster.unsyncedData?.();
  if (caveat !== undefined) results.push(caveat);
  const weighed = results
    .map((result) => unknownIfBlocked(result, history, egress))
    .map((result) => unknownIfStarved(result, history, starved));
  const findings = mask.messages({ results: withLikelyCause(weighed, history), evidence });
  const record = { scenario, history, faults, ...findings };
  const code = cluster.codeCoverage?.() ?? [];
  const hostLookups = cluster.hostLookups?.() ?? [];
  for (const { path, isRead } of hostLookups) if (isRead) noteInput(path);
  const nativeFiles = [...(cluster.nativeFiles?.() ?? []), ...(cluster.inputDigests ?? [])];
  const ran = {
    counts,
    trace: cluster.trace,
    code,
    nodeFacts: cluster.nodeFacts?.(),
    fileCalls: cluster.fileCalls,
    awaitingNemeses: parts.nemeses.filter(({ awaitsRequests }) => awaitsRequests).map(({ name }) => name),
    durationMs,
    ...(request.recorder && { outages: mask.messages(outages.before(durationMs)) }),
    ...(nativeFiles.length > 0 && { nativeFiles, hostLookups }),
    ...(end.incomplete !== undefined && { isTooSlow: true as const }),
    ...shortRecoveryEnd(stage),
  };
  return { ...record, ...verdictOfRun(record), ...mask.messages(observedRecoveryNotes(record)), ...ran };
}

function shortRecoveryEnd({ shortRecovery, periods }: Stage): Pick<RunOutcome, 'shortRecoveryEndNs'> {
  const endNs = shortRecovery?.endedAtNs;
  return endNs === undefined || periods.isExtended ? {} : { shortRecoveryEndNs: endNs };
}

/** Undefined if the checkers have nothing to check. */
function runSoFar(stage: Stage, logs: readonly LogLine[]): RunSoFar | undefined {
  const { parts, cluster, history, periods } = stage;
  const { isExternal } = traitsOf(parts.target.plugin);
  const evidence = { historyLines: history.length, logLines: logs.length, isExternal };
  if (!isCheckable(evidence, countOutcomes(history))) return undefined;
  const faults = faultsOf(history, parts.nemeses);
  return {
    scenario: periods.scenario,
    history,
    faults,
    evidence,
    durationMs: cluster.time.nowNs() / 1e6,
    ...shortRecoveryEnd(stage),
    logs,
    results: nodeResults(stage, faults),
  };
}

const NO_FINAL_READS = 'the run skipped its final reads, because it had already failed';

function hasFinalAnomaly(stage: Stage, extension: RecoveryExtension, logs: readonly LogLine[]): boolean {
  const soFar = runSoFar(stage, logs);
  if (soFar === undefined) return false;
  return extension.hasFinalAnomaly({ ...soFar, evidence: { ...soFar.evidence, incomplete: NO_FINAL_READS } });
}

/** The scenario by which a real run is checked. */
function withCoveringPeriod(stage: Stage, extension: RecoveryExtension, logs: readonly LogLine[]): Scenario {
  const { scenario } = stage.periods;
  const soFar = runSoFar(stage, logs);
  const recoveryS = soFar && extension.coveringPeriod(soFar)?.recoveryS;
  if (recoveryS === undefined) return scenario;
  stage.request.onNote?.(
    `the system was unavailable for over ${scenario.recoveryS} s, but recovered within ${recoveryS} s`,
  );
  return { ...scenario, recoveryS };
}

/** Checks the run so far, and returns the longer recovery period that it gets, if any. */
function nextPeriod(
  stage: Stage,
  extension: RecoveryExtension,
  logs: readonly LogLine[],
  hasFinalReads: boolean,
): RecoveryPeriod | undefined {
  const { request, cluster, history, mask } = stage;
  const soFar = runSoFar(stage, logs);
  const decision = soFar && extension.decide(soFar, hasFinalReads);
  if (soFar === undefined || decision === undefined) return undefined;
  const { logs: _logs, ...unlogged } = soFar;
  const record = { ...unlogged, ...mask.messages({ results: decision.failed }) };
  const outcome = { ...record, ...verdictOfRun(record), counts: countOutcomes(history), trace: undefined };
  if (cluster.time.afterEvent) cluster.time.afterEvent(() => request.onExtend?.(outcome));
  else request.onExtend?.(outcome);
  return decision.period;
}

/** The exits of nodes, and the result of their state invariants. */
function nodeResults(stage: Stage, faults: readonly FaultRecord[]): CheckResult[] {
  const { cluster, parts } = stage;
  const exits = unexcused(cluster.exits, faults, parts.nemeses);
  const results = [
    ...exitResults(exits, testStartNs(stage), nounOf(parts.target.plugin)),
    cluster.invariants,
  ];
  return results.filter((each) => each !== undefined);
}

interface Execution extends Pick<RunEvidence, 'notReady' | 'isAborted' | 'incomplete'> {
  readonly durationMs: number;
  /** The failure that ended the run early, or the health of the nodes at its end. */
  readonly observed: readonly CheckResult[];
}

async function execute(stage: Stage, onLog: Recorder['log']): Promise<Execution> {
  const { cluster, parts } = stage;
  const asClient = <T>(fn: () => T): T =>
    traitsOf(parts.target.plugin).isExternal ? withClientAssertions(cluster.time, onLog, fn) : fn();
  try {
    const notReady =
      (await asClient(() => getReady(stage))) ??
      (await asClient(() => unlearnedReason(cluster, stage.request, parts)));
    if (notReady !== undefined) return { notReady, durationMs: cluster.time.nowNs() / 1e6, observed: [] };
    await asClient(() => rejectOldData(cluster, stage.request, parts));
    const abort = await asClient(() => drive(stage));
    const durationMs = cluster.time.nowNs() / 1e6;
    return { durationMs, observed: abort === undefined ? await afterLoad(stage) : [standstillResult(abort)] };
  } catch (error) {
    if (error instanceof FaultlineError && error.code === TOO_SLOW)
      return { incomplete: error.message, durationMs: cluster.time.nowNs() / 1e6, observed: [] };
    if (error instanceof FaultlineError && error.code === 'interrupted' && stage.request.signal?.aborted)
      return { durationMs: cluster.time.nowNs() / 1e6, observed: [] };
    if (!(error instanceof NodeFailure)) throw error;
    return {
      isAborted: true,
      durationMs: (error.anomaly.atNs ?? 0) / 1e6,
      observed: [protocolResult(error, testStartNs(stage))],
    };
  }
}

/**
 * Resolves to the reason if an external server or a real node does not start. The verdict is then unknown,
 * unless an `Env` node has crashed, which its exit makes invalid. Any other failure to start is an error.
 */
async function getReady({ cluster, parts, fileGuard }: Stage): Promise<string | undefined> {
  const { target, deployment } = parts;
  try {
    await cluster.ready(
      () => fileGuard?.check('start'),
      () => fileGuard?.check('tests'),
    );
    return undefined;
  } catch (error) {
    if (error instanceof FaultlineError && error.code === 'start-timeout' && !deployment.deterministic)
      return `${error.message}; if the machine is busy, raise --start-timeout`;
    if (error instanceof FaultlineError && error.code === 'node-died' && !deployment.deterministic)
      return error.message;
    const isItsDoing =
      error instanceof FaultlineError &&
      ['node-died', 'start-timeout', 'nondeterminism'].includes(error.code);
    if (traitsOf(target.plugin).isExternal && isItsDoing) return error.message;
    throw error;
  }
}

async function startCluster(
  request: RunRequest,
  parts: Parts,
  onLog: Recorder['log'],
  userErrors: UserErrors,
  onWarning = (text: string): void => request.onNote?.(text),
): Promise<Cluster> {
  const { scenario, recorder } = request;
  const recordsTraffic =
    request.recordsTraffic !== undefined &&
    !parts.deployment.deterministic &&
    traitsOf(parts.target.plugin).isExternal;
  const needs = new Set(usedCapabilities(parts));
  // A recording needs the same privileges and packet rules as a proxy outage.
  if (recordsTraffic && request.recordsTraffic === 'always' && parts.capabilities.includes('net.proxy'))
    needs.add('net.proxy');
  return parts.deployment.start({
    target: parts.target.plugin,
    targetPath: parts.target.file,
    bundle: bundleWhole,
    ...(parts.bug === null ? {} : { bug: parts.bug.plugin, bugPath: parts.bug.file }),
    settings: scenarioSettings(parts.target.plugin.settings, scenario.settings),
    workload: parts.workload.name,
    nodes: parts.nodes,
    ...(scenario.hosts === undefined ? {} : { hosts: scenario.hosts }),
    ...(scenario.kubernetes && { kubernetes: scenario.kubernetes }),
    concurrency: scenario.concurrency,
    keyCount: scenario.keyCount,
    resources: scenario.resources as LearnedResources | undefined,
    opTimeoutMs: scenario.opTimeoutS * 1000,
    effectsWaitS: scenario.effectsWaitS,
    startTimeoutS: scenario.startTimeoutS,
    testsFirstStart: scenario.testsFirstStart,
    nativeNodes: scenario.nativeFallbacks?.flatMap(({ nodes }) => nodes),
    seed: scenario.seed,
    forks: scenario.forks,
    whatIf: scenario.whatIf,
    // A plan already contains the faults that the triggers injected.
    ...(scenario.triggers !== undefined &&
      request.plan === undefined && {
        triggers: {
          patterns: scenario.triggers,
          intervalMs: scenario.nemesisIntervalS * 1000,
          eligibleNodes: parts.eligibleNodes,
        },
      }),
    onSend: request.onSend,
    onTurn: request.onTurn,
    invariants: scenario.invariants,
    wrapInvariants: request.wrapInvariants,
    onNodeEvent: request.onNodeEvent,
    onAction: request.onAction,
    watch: request.watch,
    needsCommands: request.needsCommands,
    needs: [...needs],
    recordsTraffic,
    installation: scenario.nemesisOptions?.['upgrade.installation']?.toString(),
    hasSelectedNodes: parts.eligibleNodes !== null,
    selectedNodes: parts.eligibleNodes ?? undefined,
    loadMs: loadMsOf(withFirstRecovery(scenario)),
    recordTrace: request.recordTrace ?? false,
    series: request.series,
    runDir: recorder?.dir ?? '',
    onLog,
    onUserError: (thrown) => userErrors.recordUncaught(thrown),
    onMessage: recorder?.message?.bind(recorder),
    signal: request.signal,
    onPhase: (doing) => request.onPhase?.(doing),
    onNote: (text) => request.onNote?.(text),
    onWarning,
  });
}

interface Stage {
  readonly request: RunRequest;
  readonly parts: Parts;
  readonly cluster: Cluster;
  readonly history: History;
  readonly activity: Activity | undefined;
  readonly shortRecovery: ShortRecovery | undefined;
  readonly fittedRate: FittedRate | undefined;
  readonly periods: RecoveryPeriods;
  readonly skipsFinalReads: () => boolean;
  readonly userErrors: UserErrors;
  readonly mask: EnvironmentMask;
  readonly fileGuard: UserFileGuard | undefined;
}

function runGenerator(
  { scenario, plan, planUse, load }: RunRequest,
  parts: Parts,
  live: LiveRun,
): GeneratorLike {
  if (plan === undefined || planUse === 'faults') return scheduleOf(scenario, parts, live, plan);
  return planUse === 'elastic' ? elasticPlan(plan, parts.nemeses) : plannedSchedule(plan, load, parts);
}

/** Runs load and faults to their end, then heals. Returns the livelock or hang that ended them early. */
async function drive({
  request,
  parts,
  cluster,
  history,
  activity,
  shortRecovery,
  fittedRate,
  periods,
  skipsFinalReads,
  userErrors,
  mask,
}: Stage): Promise<FaultlineError | undefined> {
  const { scenario, recorder } = request;
  const { triggers } = cluster;
  const counts = { ok: 0, fail: 0, info: 0 };
  const extendedFor = new Set<string>();
  const interpreter = new Interpreter({
    generator: runGenerator(request, parts, {
      history,
      triggers,
      activity,
      extendedFor,
      shortRecovery,
      fittedRate,
      periods,
      skipsFinalReads,
    }),
    concurrency: scenario.concurrency,
    cluster,
    nemeses: parts.nemeses,
    eligibleNodes: parts.eligibleNodes,
    seed: scenario.seed,
    forks: scenario.forks,
    opTimeoutMs: scenario.opTimeoutS * 1000,
    waitsMs: waitsMsOf(parts.target.plugin, parts.workload.name),
    record(op) {
      if (op.exchanges !== undefined) Object.assign(op, { exchanges: mask.excerpts(op.exchanges) });
      // An error may quote the server's response.
      if (op.message !== undefined) Object.assign(op, { message: mask.excerpts(op.message) });
      // A fault that fails may quote the log of a node, and a test command that fails has its output.
      const mayQuote = op.process === 'nemesis' || parts.workload.name === TEST_COMMANDS;
      const shown = mayQuote && op.type !== 'invoke' ? mask.messages(op) : op;
      const index = history.append(shown);
      if (op.process !== 'nemesis' && op.type !== 'invoke') counts[op.type]++;
      fittedRate?.observe(op);
      cluster.observe?.(op);
      op.index = index;
      recorder?.op(shown === op ? op : { ...shown, index });
      return index;
    },
  });
  if (triggers !== undefined) triggers.onFire = () => interpreter.poll();
  if (activity !== undefined) activity.onEvent = () => interpreter.poll();
  request.onBegin?.({
    nowNs: () => cluster.time.nowNs(),
    isStarting: () => cluster.isStarting?.() ?? false,
    isSaturated: () => cluster.isSaturated ?? false,
    awaitedNodes: () => cluster.awaitedNodes?.() ?? [],
    extendedFor,
    pending() {
      const last = history.length - 1;
      const isPending = last >= 0 && history.isClient(last) && history.typeAt(last) === 'invoke';
      return isPending ? { f: history.fAt(last), timeNs: history.timeNsAt(last) } : undefined;
    },
    counts: () => counts,
    activeFaults: () => faultsOf(history, parts.nemeses).filter((fault) => fault.untilMs === null),
  });
  const stop = () => interpreter.stop();
  request.signal?.addEventListener('abort', stop);
  try {
    if (request.signal?.aborted) stop();
    interpreter.start();
    await cluster.time.runUntil(() => interpreter.finished);
    return undefined;
  } catch (error) {
    if (isStandstill(error)) return error;
    if (error instanceof NodeFailure) stop();
    else if (userErrors.accept(error)) return undefined;
    throw error;
  } finally {
    request.signal?.removeEventListener('abort', stop);
    await cluster.heal();
  }
}

/** Lets the system settle, and probes its nodes. Neither adds anything to the history. */
async function afterLoad(stage: Stage): Promise<CheckResult[]> {
  const { request, parts, cluster, userErrors } = stage;
  const isDecided = parts.checkers.some(
    ({ name, readsLogs }) => name === request.soughtChecker && !readsLogs,
  );
  if (isDecided || request.signal?.aborted) return [];
  const endNs = cluster.time.nowNs();
  try {
    // After a violation, settling would show only the consequences.
    if (cluster.invariants?.valid === true) await cluster.settle?.();
    const nodes = await cluster.health?.();
    if (nodes === undefined) return [];
    const health = healthAfterEarlyExits(nodes, cluster.exits, testStartNs(stage));
    // The heal of the last fault has already waited for the nodes.
    const lastFault = faultsOf(stage.history, parts.nemeses).at(-1);
    const span = { fromNs: lastFault ? lastFault.atMs * 1e6 : endNs, untilNs: cluster.time.nowNs() };
    const result = healthResult(health, endNs, nounOf(parts.target.plugin), span);
    return result.valid === true && !traitsOf(parts.target.plugin).isExternal ? [] : [result];
  } catch (error) {
    if (isStandstill(error)) return [standstillResult(error)];
    if (userErrors.accept(error)) return [];
    throw error;
  }
}

function testStartNs({ history, request, parts }: Stage): number {
  return testedFromNs(history, request.scenario, parts.target.plugin.kind);
}

function isStandstill(error: unknown): error is FaultlineError {
  return error instanceof HangError || (error instanceof FaultlineError && error.code === 'livelock');
}
