/**
 * Checks a client description: a few operations, one at a time and without faults. They get a cluster of
 * their own, so the real run starts with the same data and trace as it would without them. That costs a boot,
 * so the run goes first where it can, and the check follows only if the run has left a doubt.
 */

import { type Catalog, isPath } from '../catalog.ts';
import {
  type Comparison,
  type Renewal,
  type WatchRequest,
  withoutRenewed,
} from '../clients/resources/watch/comparison.ts';
import type { Cluster } from '../core/cluster.ts';
import { BadInputError, FaultlineError } from '../core/errors.ts';
import { isLeading } from '../core/faults/victims.ts';
import type { Completion } from '../core/history/op.ts';
import { NodeFailure } from '../core/node-failure.ts';
import type { Plan } from '../core/plan.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  CHECK_CLIENT,
  ClientSetUpError,
  describedClientOf,
  FIND_DATA,
  type LearningOptions,
  type Misfit,
  misfitMessage,
  type ResourceFindings,
  WATCH_RECORDS,
} from '../target/described-client.ts';
import { clientNodesOf } from '../target/server-target.ts';
import type { Parts } from './assemble.ts';
import { PassRecord } from './checked-clients.ts';
import { ClientEvidence, type RunWatch } from './client-evidence.ts';
import { maskOf } from './mask.ts';
import { withNativeFallback } from './native-fallback.ts';
import { UserErrors } from './user-errors.ts';
import { UserFileBackup, UserFileChanged } from './user-file-backup.ts';
import { UserFileGuard } from './user-file-guard.ts';

export interface CheckRequest {
  readonly scenario: Scenario;
  readonly catalog: Catalog;
  readonly plan?: Plan | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly learning?: LearningOptions;
  readonly watch?: WatchRequest;
  onPhase?(doing: string): void;
  onNote?(text: string): void;
  /** Starts a cluster that nothing records. */
  start(scenario: Scenario, parts: Parts, userErrors: UserErrors, signal?: AbortSignal): Promise<Cluster>;
}

export interface CheckedRun<Outcome> {
  make(watch?: RunWatch): Promise<Outcome>;
  /** Removes what `make` has recorded. */
  discard(): void;
}

/** What a command knows about one description. */
interface CheckState {
  readonly record: PassRecord;
  readonly hasPassed: boolean;
  readonly evidence: ClientEvidence | undefined;
  /** Set when the check starts. A command makes it at most once. */
  finding?: Promise<Finding>;
}

/** Undefined if the system does not start, or ends: the real run then says so, and keeps the logs. */
type Finding = Misfit | null | undefined;

/** A mistake that only a checker notices is reported after the run or its first round, in real time. */
const UNCHECKED_REAL_S_MAX = 60;

const ADVICE =
  'If your description is right, the system fails without faults; "check: false" beside the protocol lets the run show how. ' +
  'If the system was still starting, for example before its replicas had caught up, make "ready" or "setUp" wait for that.';

/**
 * Makes the run, and throws `BadInputError` if the description does not fit. A description that has
 * passed before is checked only after a run that is not valid, because the system may have changed since.
 */
export async function withClientCheck<Outcome extends { readonly valid: Verdict }>(
  request: CheckRequest,
  parts: Parts,
  run: CheckedRun<Outcome>,
): Promise<Outcome> {
  const { scenario, catalog, plan, signal } = request;
  const { target, workload, deployment } = parts;
  const described = describedClientOf(target.plugin, workload.name);
  if (described === undefined) return run.make();
  await described.checkRequirements(deployment);
  // Resources were checked when they were learned, and their workload ignores old data.
  if (described.resources !== undefined) return run.make();
  // A run that repeats or varies another has the description of that one.
  const isRepeated = (plan ?? scenario.file ?? scenario.whatIf) !== undefined;
  if (isRepeated || !isPath(scenario.target)) return run.make();
  const key = JSON.stringify([scenario.target, workload.name, deployment.name]);
  const outcome = await (described.description.check === false
    ? run.make()
    : checkedRun(request, parts, key, run));
  // Each simulated start has the same data, so another cluster shows what this run began with.
  if (outcome.valid === false && deployment.deterministic && !signal?.aborted)
    await catalog.once(`data ${key}`, async () =>
      throwIfMisfit(parts, await misfitIn(request, parts, FIND_DATA)),
    );
  return outcome;
}

/**
 * Throws `BadInputError` if real nodes that are ready have data. A simulated run is not asked, because the
 * reads would change its trace.
 */
export async function rejectOldData(
  cluster: Cluster,
  request: Pick<CheckRequest, 'scenario' | 'signal'>,
  parts: Parts,
): Promise<void> {
  if (parts.deployment.deterministic || !describedClientOf(parts.target.plugin, parts.workload.name)) return;
  throwIfMisfit(parts, await ask(cluster, request, parts, FIND_DATA));
}

/** Checks the resources on a cluster of their own. Throws `SystemFailure`; undefined if interrupted. */
export async function resourceFindings(
  request: CheckRequest,
  parts: Parts,
): Promise<ResourceFindings | undefined> {
  const value = await ownClusterReply<Partial<Misfit & ResourceFindings>>(request, parts, CHECK_CLIENT);
  if (value === undefined) return undefined;
  if (value.sideEffect !== undefined) {
    // The check stops at its first side effect. If that was harmless, the check starts again.
    const comparison = value.sideEffect as Comparison;
    const known = request.learning?.renewed ?? [];
    const renewed = [...known, ...(await renewalOnOwnCluster(request, parts, comparison)).renewed];
    if (withoutRenewed(comparison.harmed, renewed).length === 0)
      return resourceFindings({ ...request, learning: { ...request.learning, renewed } }, parts);
  }
  // The copy has no object of a simulated machine, and equals what a stored scenario will hold.
  const copy = JSON.parse(JSON.stringify(value)) as typeof value;
  const { learned = {}, notes = [], anomalies = [], misfits, ...misfit } = copy;
  return { learned, notes, anomalies, misfits: misfits ?? ('problem' in misfit ? [misfit as Misfit] : []) };
}

export function askWatch<T>(
  cluster: Cluster,
  request: Pick<CheckRequest, 'scenario' | 'signal'>,
  parts: Parts,
  watch: WatchRequest,
): Promise<T | undefined> {
  return ask<T>(cluster, { ...request, watch }, parts, WATCH_RECORDS);
}

/** Starts the system again to see whether changed records are back. If it cannot tell, none is. */
export async function renewalOnOwnCluster(
  request: CheckRequest,
  parts: Parts,
  comparison: Comparison,
): Promise<Renewal> {
  // Without learned resources, the set-up creates no parent.
  const { resources: _resources, ...scenario } = request.scenario;
  request.onPhase?.('checking whether changed records outlive the nodes');
  const probe = { ...request, scenario, watch: { step: 'renewal', comparison } } as const;
  const renewal = await ownClusterReply<Renewal>(probe, parts, WATCH_RECORDS).catch((error: unknown) => {
    if (!(error instanceof FaultlineError)) throw error;
  });
  return renewal ?? { renewed: [], lasting: [] };
}

/**
 * Returns why a run whose resources could not be learned has no load. It repeats the check on the run's own
 * cluster, so that the logs show an exit that the requests of the check cause.
 */
export async function unlearnedReason(
  cluster: Cluster,
  request: Pick<CheckRequest, 'scenario' | 'signal' | 'catalog'>,
  parts: Parts,
): Promise<string | undefined> {
  const described = describedClientOf(parts.target.plugin, parts.workload.name);
  if (described?.resources === undefined || request.scenario.resources !== undefined) return undefined;
  const misfit = await ask(cluster, request, parts, CHECK_CLIENT);
  if (misfit?.mayHaveOverwritten) throwIfMisfit(parts, misfit);
  const failure = (await checkFailures(request.catalog)).get(request.scenario.target);
  const cause =
    exitDuringCheck(cluster) ??
    `the check of the client did not finish on its own cluster${failure === undefined ? '' : `: ${failure}`}`;
  return `the resources could not be learned: ${cause}`;
}

function exitDuringCheck({ exits }: Cluster): string | undefined {
  const exit = exits.find(({ isRestarted }) => !isRestarted);
  return exit && `node ${exit.node} exited during the check of the client: ${exit.reason}`;
}

/** The cluster of a check did not start, or one of its nodes exited. */
class SystemFailure extends FaultlineError {}

/** By target, the error of the last check if its cluster failed. That cluster leaves no logs. */
export function checkFailures(catalog: Catalog): Promise<Map<string, string>> {
  return catalog.once('failures of checks', async () => new Map());
}

export async function unlessSystemFails<T>(
  { scenario, catalog }: CheckRequest,
  check: () => Promise<T>,
): Promise<T | undefined> {
  const failures = await checkFailures(catalog);
  failures.delete(scenario.target);
  return check().catch((error: unknown) => {
    if (!(error instanceof SystemFailure)) throw error;
    failures.set(scenario.target, error.message);
    return undefined;
  });
}

async function checkedRun<Outcome extends { readonly valid: Verdict }>(
  request: CheckRequest,
  parts: Parts,
  key: string,
  run: CheckedRun<Outcome>,
): Promise<Outcome> {
  const { scenario, catalog, signal } = request;
  const { target, workload, deployment } = parts;
  const described = describedClientOf(target.plugin, workload.name)!;
  const state = await catalog.once(`check ${key}`, async (): Promise<CheckState> => {
    const inputs = [described.description, workload.name, deployment.name, scenario.settings];
    const record = new PassRecord(target.file, inputs);
    return { record, hasPassed: record.exists, evidence: ClientEvidence.of(workload.name) };
  });
  if (!state.hasPassed) {
    const first = mayRunFirst(request, parts, state) && (await runBeforeCheck(request, parts, state, run));
    if (first) return first;
    throwIfMisfit(parts, await checkOnce(request, parts, state));
    request.onPhase?.('starting the nodes');
  }
  const outcome = await run.make();
  if (outcome.valid === true || signal?.aborted) return outcome;
  const misfit = await checkOnce(request, parts, state).catch((error: unknown) => {
    // The run itself may have created the file.
    if (error instanceof UserFileChanged) return undefined;
    throw error;
  });
  // Data that the run itself has left says nothing against its verdict.
  if (!misfit?.isOldData) throwIfMisfit(parts, misfit);
  return outcome;
}

function mayRunFirst({ scenario, catalog }: CheckRequest, parts: Parts, state: CheckState): boolean {
  if (state.evidence === undefined || state.finding !== undefined) return false;
  // Only the check stops at the first request that changes one of the user's files.
  if (UserFileBackup.of(parts, catalog) !== undefined) return false;
  const { timeLimitS } = scenario.rounds?.[0] ?? scenario;
  return parts.deployment.deterministic === true || timeLimitS <= UNCHECKED_REAL_S_MAX;
}

/** Undefined if the run has made way for the check, and must start again. */
async function runBeforeCheck<Outcome extends { readonly valid: Verdict }>(
  request: CheckRequest,
  parts: Parts,
  state: CheckState,
  run: CheckedRun<Outcome>,
): Promise<Outcome | undefined> {
  const watch = state.evidence!.watch();
  const outcome = await run.make(watch);
  if (outcome.valid === true && state.evidence!.isComplete && !watch.signal.aborted) return outcome;
  if (outcome.valid === 'unknown' && request.signal?.aborted) return outcome;
  // A verdict rests on the description, so an interruption cannot skip the check.
  const signal = outcome.valid === 'unknown' ? request.signal : undefined;
  try {
    throwIfMisfit(parts, await checkOnce({ ...request, signal }, parts, state));
  } catch (error) {
    if (error instanceof BadInputError && error.code === 'client-misfit') run.discard();
    throw error;
  }
  // Only a simulated failure is sure to recur.
  const isFinal = request.signal?.aborted || (outcome.valid === false && !parts.deployment.deterministic);
  if (!watch.signal.aborted || isFinal) return outcome;
  run.discard();
  return undefined;
}

function checkOnce(request: CheckRequest, parts: Parts, state: CheckState): Promise<Finding> {
  state.finding ??= checkClient(request, parts, state.record);
  return state.finding;
}

async function checkClient(request: CheckRequest, parts: Parts, record: PassRecord): Promise<Finding> {
  request.onPhase?.('checking the client');
  record.remove();
  const misfit = await misfitIn(request, parts, CHECK_CLIENT);
  if (misfit === null) record.write();
  const failure = (await checkFailures(request.catalog)).get(request.scenario.target);
  if (failure !== undefined)
    request.onNote?.(`the client is not checked, because its own cluster failed: ${failure}`);
  // The check does not read a key before it writes to it, because a cache could keep that result.
  return (misfit?.showsData && (await misfitIn(request, parts, FIND_DATA))) || misfit;
}

export function throwIfMisfit({ target, workload }: Parts, misfit: Finding): void {
  if (!misfit) return;
  const message = misfitMessage(workload.name, misfit);
  // Resources are learned by the check, so most of their descriptions cannot run without it.
  const canSkipCheck = !misfit.isOldData && !describedClientOf(target.plugin, workload.name)?.resources;
  throw new BadInputError('client-misfit', canSkipCheck ? `${message}\n${ADVICE}` : message);
}

function misfitIn(request: CheckRequest, parts: Parts, f: string): Promise<Finding> {
  return unlessSystemFails(request, () => ownClusterReply<Misfit | null>(request, parts, f));
}

/** Invokes a function of the described client on a cluster of its own. */
export function ownClusterReply<T>(request: CheckRequest, parts: Parts, f: string): Promise<T | undefined> {
  return withNativeFallback(request, parts, (scenario) => {
    const userErrors = new UserErrors(parts.hasUserCode);
    return userErrors.watch(() => askOwnCluster<T>({ ...request, scenario }, parts, userErrors, f));
  });
}

async function ask<T = Misfit | null>(
  cluster: Cluster,
  { scenario, signal, learning, watch }: Pick<CheckRequest, 'scenario' | 'signal' | 'learning' | 'watch'>,
  parts: Parts,
  f: string,
  guard?: UserFileGuard,
): Promise<T | undefined> {
  if (signal?.aborted) return undefined;
  const nodes = clientNodesOf(parts.target.plugin, scenario.nodes);
  const leader = cluster.view.nodes.find((node) => isLeading(node) && nodes.includes(node.id));
  const client = cluster.client(0, leader?.id ?? nodes[0]!);
  let completion: Completion | undefined;
  // A report of progress reads the real clock, so it waits until the simulator has paused.
  const unreported: string[] = [];
  const onResource = (name: string): void => void unreported.push(name);
  client.invoke(
    {
      f,
      value: {
        ...learning,
        watch,
        isSimulated: parts.deployment.deterministic,
        onResource,
        beforeCall: () => guard?.check('client'),
      },
    },
    (done) => {
      completion = done;
    },
  );
  // After a load, the nodes that are left can still show the records.
  const earlierExits = watch?.step === 'compare' ? cluster.exits.length : 0;
  const isCutShort = (): boolean =>
    signal?.aborted === true || cluster.exits.slice(earlierExits).some(({ isRestarted }) => !isRestarted);
  const isOver = (): boolean => completion !== undefined || isCutShort();
  do {
    await cluster.time.runUntil(() => isOver() || unreported.length > 0);
    for (const name of unreported.splice(0)) learning?.onResource?.(name);
  } while (!isOver());
  client.close();
  if (signal?.aborted) return undefined;
  guard?.check('client');
  if (completion?.type === 'info') throw new Error(`the check of the client failed: ${completion.message}`);
  return isCutShort() ? undefined : (completion!.value as T);
}

async function askOwnCluster<T>(
  request: CheckRequest,
  parts: Parts,
  userErrors: UserErrors,
  f: string,
): Promise<T | undefined> {
  const { scenario, start, signal } = request;
  const { triggers: _triggers, forks: _forks, whatIf: _whatIf, ...rest } = scenario;
  const calm = { ...rest, nemeses: [], concurrency: 1, seed: 0, invariants: false } as const;
  const guard = UserFileGuard.create(parts, request.catalog);
  const cluster = await start(calm, { ...parts, nemeses: [], eligibleNodes: null }, userErrors, signal);
  try {
    if (f === CHECK_CLIENT) request.onPhase?.('checking the client: waiting for the nodes to start');
    await cluster.ready(() => guard?.begin());
    // Released targets of the other workloads may have a `setUp` that rewrites a file on purpose.
    if (describedClientOf(parts.target.plugin, parts.workload.name)?.resources) guard?.check('set-up');
    else guard?.acceptChanges();
    if (f === CHECK_CLIENT) request.onPhase?.('checking the client: trying requests');
    const reply = await ask<T>(cluster, request, parts, f, guard);
    const exit = exitDuringCheck(cluster);
    if (exit !== undefined) throw new FaultlineError('node-died', exit);
    return reply;
  } catch (error) {
    const isOfSystem = error instanceof NodeFailure || error instanceof FaultlineError;
    if (!isOfSystem || error instanceof BadInputError) throw error;
    if (request.signal?.aborted) return undefined;
    if (![error, error.cause].some((each) => each instanceof ClientSetUpError))
      throw new SystemFailure(
        'node-died',
        maskOf(parts.target.plugin, parts.workload.name).text(error.message),
        error,
      );
    const advice = 'if the system has started, the address or a step of the description is the likely cause';
    throw new BadInputError('client-misfit', `${error.message}; ${advice}`, error);
  } finally {
    await cluster.close();
  }
}
