/**
 * Turns the user's input into a complete scenario: looks up names, fills in defaults, and validates every
 * number. Each error names its option.
 */

import { Catalog, type Found, isPath } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import type { Hosts } from '../core/hosts.ts';
import {
  BACKLOG_MAX,
  OP_LIMIT_RANGE,
  SCENARIO_RANGES as RANGES,
  type Range,
  RECOVERY_BOUND_RANGE,
  START_TIMEOUT_RANGE,
} from '../core/limits.ts';
import { isNodeProgram } from '../core/maelstrom-command.ts';
import { nearest, unknownName } from '../core/nearest.ts';
import { nodeIds, type Scenario, SIMULATOR } from '../core/scenario.ts';
import type { ScenarioRound } from '../core/scenario-rounds.ts';
import { secondsOf } from '../core/schema.ts';
import type { Settings } from '../core/setting.ts';
import { settingValues } from '../core/setting.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import type { Deployment } from '../deployments/deployment.ts';
import { parseHostNames } from '../deployments/ssh/host-name.ts';
import { declaredTests } from '../target/declared-tests.ts';
import { describedClientOf } from '../target/described-client.ts';
import { isProject, isServer, type LoadedTarget, traitsOf } from '../target/kinds.ts';
import { resolveSettings } from '../target/resolve-settings.ts';
import { clientNodesOf, layoutOf } from '../target/server-target.ts';
import { checkDeployment, type TargetDeployment } from './capabilities.ts';
import { FITTED_RATE_MIN } from './fitted-rate.ts';
import { resolveEarlierRecoveries } from './resolve/earlier-recoveries.ts';
import { resolveFailoverBounds } from './resolve/resolve-bounds.ts';
import { resolveFaults } from './resolve/resolve-faults.ts';
import { resolveKeyOptions } from './resolve/resolve-key-options.ts';
import { resolveRounds } from './resolve/resolve-rounds.ts';
import { resolveSearch } from './resolve/resolve-search.ts';
import { workloadHint } from './workload-hint.ts';

/** A scenario as given: only the target is required. */
export type ScenarioInput = Partial<
  Omit<Scenario, 'concurrency' | 'settings' | 'failoverBounds' | 'rounds'>
> & {
  readonly target: string;
  /** A number of threads, or `3n` for three per node. */
  readonly concurrency?: number | string;
  /** Fixed values, which override the seed's draw. */
  readonly settings?: Settings;
  /** Each round needs its faults and its `timeLimitS`. */
  readonly rounds?: readonly Partial<ScenarioRound>[];
};

export const DEFAULTS = {
  on: SIMULATOR,
  timeLimitS: 60,
  recoveryS: 10,
  opTimeoutS: 5,
  nemesisIntervalS: 5,
  opsPerKey: 150,
  keyCount: 0,
} as const;

/** Where a target runs without `--on`. */
export function defaultDeploymentOf(target: LoadedTarget): string {
  // Not every host can simulate a native program.
  if (target.kind === 'maelstrom' && !isNodeProgram(target.maelstrom)) return 'local';
  return traitsOf(target).defaultDeployment;
}

/** Whether `--start-timeout` applies. The simulator waits only for servers to start. */
export function hasStartTimeout(target: LoadedTarget, isSimulated: boolean): boolean {
  return !isSimulated || isServer(target);
}

interface Load {
  readonly threadsPerNode: number;
  readonly rate: number;
  /** Operations may run for the whole load, and this many seconds longer. */
  readonly overtimeS?: number;
}

function defaultLoadOf({ target, deployment }: TargetDeployment, workload: string): Load {
  if (declaredTests(target, workload)) return { threadsPerNode: 1, rate: 2, overtimeS: 60 };
  // A test command is a process, and may be a whole test suite.
  if (isProject(target) && workload === TEST_COMMANDS) return { threadsPerNode: 2, rate: 5, overtimeS: 60 };
  const {
    threadsPerNode = deployment.defaultThreadsPerNode,
    rate = deployment.defaultRate,
    simulatedRate = rate,
  } = traitsOf(target).defaultLoad;
  const rateMax = target.kind === 'env' ? target.defaultRateMax?.[workload] : undefined;
  return {
    threadsPerNode,
    rate: Math.min(deployment.deterministic ? simulatedRate : rate, rateMax ?? Infinity),
  };
}

/** Enough for the liveness checks. An operation of a native program costs many simulated system calls. */
const NATIVE_RECOVERY_RATE = 25;

function runsHostPrograms(target: LoadedTarget): boolean {
  if (isProject(target)) return true;
  return target.kind === 'server' && (target.install?.programs ?? []).length > 0;
}

/** The number of nemeses above which each one fires less often. */
const NEMESES_AT_ONCE = 5;

/** The default interval of each nemesis. It grows with their number, or the system would never be healthy. */
export function defaultIntervalS(nemeses: readonly string[]): number {
  return Math.round(DEFAULTS.nemesisIntervalS * Math.max(1, nemeses.length / NEMESES_AT_ONCE));
}

/** Only requests after its deadline can miss a bound, and a client may first have to wait for a timeout. */
export function defaultRecoveryS(recoverWithinS = 0): number {
  return Math.max(DEFAULTS.recoveryS, recoverWithinS + DEFAULTS.opTimeoutS);
}

function reject(option: string, must: string, given: unknown): never {
  throw new BadInputError('bad-option', `--${option} must be ${must}, not ${JSON.stringify(given)}`);
}

function checked(option: string, given: number, { min, max, isInteger }: Range): number {
  const fits =
    Number.isFinite(given) && given >= min && given <= max && (!isInteger || Number.isInteger(given));
  if (!fits) reject(option, `a ${isInteger ? 'whole ' : ''}number from ${min} to ${max}`, given);
  return given;
}

/** Parses a thread count: `10`, or `3n` for three per node. */
export function parseConcurrency(given: number | string, nodes: number): number {
  const match = /^(\d+)(n?)$/.exec(String(given));
  if (match === null) reject('concurrency', 'a number such as 10, or one per node such as 3n', given);
  const threads = Number(match[1]) * (match[2] === 'n' ? nodes : 1);
  return checked('concurrency', threads, RANGES.concurrency);
}

type WorkloadChoice = Pick<Scenario, 'target' | 'workload' | 'isWorkloadInTarget'>;

/**
 * The default is the workload of the target's first client. The target's own workloads shadow bundled ones.
 */
async function chooseWorkload(
  input: ScenarioInput,
  target: LoadedTarget,
  catalog: Catalog,
): Promise<WorkloadChoice> {
  const served = Object.keys(target.clients);
  const workload =
    input.workload ?? served[0] ?? reject('workload', 'given: the target has no client', undefined);
  const name = isPath(workload) ? (await catalog.find('workload', workload)).plugin.name : workload;
  if (!served.includes(name))
    throw new BadInputError(
      'unknown-name',
      unknownName(`workload of ${target.name}`, name, served) + (await workloadHint(name, served, catalog)),
    );
  const choice = { target: input.target, workload };
  if (isPath(workload)) return choice;
  if (target.workloads?.some((own) => own.name === name)) return { ...choice, isWorkloadInTarget: true };
  if (catalog.names('workload').includes(name)) return choice;
  const near = nearest(name, catalog.names('workload'));
  throw new BadInputError(
    'unknown-name',
    `${target.name} has a client for the unknown workload "${name}"${near ? ` (did you mean "${near}"?)` : ''}; ` +
      'list your own workload under "workloads" in the target, or give its file with --workload',
  );
}

/** The complete scenario. Throws `BadInputError`. */
export async function resolveScenario(input: ScenarioInput, catalog = new Catalog()): Promise<Scenario> {
  if (input.rounds !== undefined) {
    const { rounds: _rounds, nemeses: _nemeses, timeLimitS: _limit, ...shared } = input;
    return resolveRounds(input, (options) => resolveScenario({ ...shared, ...options }, catalog));
  }
  const target = await catalog.target(input.target);
  const defaultOn = defaultDeploymentOf(target.plugin);
  const { plugin: deployment } = await catalog.find('deployment', input.on ?? defaultOn);
  checkDeployment({ target: target.plugin, deployment });
  checkHosts(input.hosts, deployment);
  if (input.kubernetes !== undefined && deployment.takesContext !== true)
    throw new BadInputError(
      'bad-option',
      `the deployment "${deployment.name}" takes no context; use --on kubernetes`,
    );
  const nodes = checked(
    'nodes',
    input.hosts?.names.length ?? input.nodes ?? target.plugin.nodeCount,
    RANGES.nodes,
  );
  const naming = nodeNaming(target.plugin, nodes, input.settings);
  const timeLimitS = checked('time-limit', input.timeLimitS ?? DEFAULTS.timeLimitS, RANGES.timeLimitS);
  await checkBug(input.bug, target, catalog);
  const workload = await chooseWorkload(input, target.plugin, catalog);
  const workloadPlugin = await catalog.workload(workload);
  const faults = await resolveFaults(input, {
    catalog,
    target: target.plugin,
    deployment,
    workload: workload.workload,
    nodes,
    settings: input.settings,
    timeLimitS,
  });
  // The recovery from faults needs load until its end.
  if (input.opLimit !== undefined && faults.nemeses.length > 0)
    throw new BadInputError('bad-option', '--op-limit works only in a run without faults (--nemesis none)');
  const seed = checked('seed', input.seed ?? 0, RANGES.seed);
  const isSimulated = deployment.deterministic === true;
  const earlier = input.earlierRecoveries ?? [];
  if (earlier.length > 0 && !isSimulated)
    throw new BadInputError(
      'bad-option',
      `--earlier-recovery works only in the simulator, not with --on ${deployment.name}`,
    );
  const settings = resolveSettings(target.plugin, {
    given: input.settings ?? {},
    seed,
    isSimulated,
    workload: workloadPlugin.name,
  });
  if (target.plugin.kind === 'maelstrom')
    target.plugin.checkSettings(settingValues(settings), workload.workload);
  const nemesisIntervalS = input.nemesisIntervalS ?? defaultIntervalS(faults.nemeses);
  const declared = input.recoverWithinS ?? target.plugin.recoverWithinS;
  const recoverWithinS =
    declared === undefined ? undefined : checked('recover-within', secondsOf(declared), RECOVERY_BOUND_RANGE);
  const failoverBounds = resolveFailoverBounds(target.plugin);
  const recoveryS = checked(
    'recovery',
    input.recoveryS ?? defaultRecoveryS(recoverWithinS),
    RANGES.recoveryS,
  );
  const defaults = defaultLoadOf({ target: target.plugin, deployment }, workload.workload);
  const rate = checked('rate', input.rate ?? defaults.rate, RANGES.rate);
  const fitsRate = !isSimulated && rate > FITTED_RATE_MIN && (input.fitsRate ?? input.rate === undefined);
  const hasLongRecovery = faults.nemeses.length > 0 && recoveryS >= DEFAULTS.recoveryS;
  const isCostly = isSimulated && runsHostPrograms(target.plugin) && rate > NATIVE_RECOVERY_RATE;
  const recoveryRate = input.recoveryRate ?? (hasLongRecovery && isCostly ? NATIVE_RECOVERY_RATE : undefined);
  const opTimeoutS =
    defaults.overtimeS === undefined
      ? DEFAULTS.opTimeoutS
      : Math.min(timeLimitS + recoveryS + defaults.overtimeS, RANGES.opTimeoutS.max);
  const startTimeoutS =
    input.startTimeoutS === undefined
      ? undefined
      : checked('start-timeout', input.startTimeoutS, START_TIMEOUT_RANGE);
  const described = describedClientOf(target.plugin, workloadPlugin.name);
  if (described?.hasOneKey && (input.keyCount ?? 0) > 1)
    reject('key-count', '1, because the requests of the client have no {key}', input.keyCount);
  const checkerOptions = described?.isAtLeastOnce
    ? { duplicates: true, ...input.checkerOptions }
    : input.checkerOptions;
  return {
    ...workload,
    ...(input.extraCheckers === undefined ? {} : { extraCheckers: input.extraCheckers }),
    ...(checkerOptions === undefined ? {} : { checkerOptions }),
    ...(input.invariants === false && { invariants: false }),
    ...faults,
    ...(await resolveSearch(input, { catalog, deployment, target: target.plugin, faults })),
    nemesisTargets: input.nemesisTargets ?? [],
    nemesisIntervalS: checked('nemesis-interval', nemesisIntervalS, RANGES.nemesisIntervalS),
    on: deployment.name,
    ...(isSimulated && defaultOn !== deployment.name && { isRealByDefault: true }),
    ...(target.plugin.kind === 'manifests' && target.plugin.isPiped && { hasPipedManifests: true }),
    bug: input.bug ?? null,
    settings,
    nodes,
    ...naming,
    ...(input.hosts === undefined ? {} : { hosts: input.hosts }),
    ...(input.kubernetes && { kubernetes: input.kubernetes }),
    concurrency: parseConcurrency(
      input.concurrency ?? `${defaults.threadsPerNode}n`,
      naming.clientNodes?.length ?? nodes,
    ),
    rate,
    ...(fitsRate && { fitsRate }),
    ...(recoveryRate !== undefined && { recoveryRate: checked('recovery-rate', recoveryRate, RANGES.rate) }),
    timeLimitS,
    ...(input.opLimit !== undefined && { opLimit: checked('op-limit', input.opLimit, OP_LIMIT_RANGE) }),
    recoveryS,
    ...resolveEarlierRecoveries(earlier, { recoveryS, nemeses: faults.nemeses }, workloadPlugin),
    ...(recoverWithinS !== undefined && { recoverWithinS }),
    ...(failoverBounds.length > 0 && { failoverBounds }),
    ...(input.shortRecovery === true && { shortRecovery: true }),
    ...(input.loadDelayS !== undefined && {
      loadDelayS: checked('load-delay', input.loadDelayS, RANGES.recoveryS),
    }),
    opTimeoutS: checked('op-timeout', input.opTimeoutS ?? opTimeoutS, RANGES.opTimeoutS),
    ...(startTimeoutS !== undefined && hasStartTimeout(target.plugin, isSimulated) && { startTimeoutS }),
    ...(isServer(target.plugin) && { testsFirstStart: input.testsFirstStart ?? false }),
    opsPerKey: checked('ops-per-key', input.opsPerKey ?? DEFAULTS.opsPerKey, RANGES.opsPerKey),
    keyCount: described?.hasOneKey
      ? 1
      : checked('key-count', input.keyCount ?? DEFAULTS.keyCount, RANGES.keyCount),
    ...(input.smallCounters === true && { smallCounters: true }),
    ...(input.backlog !== undefined && {
      backlog: checked('backlog', input.backlog, { min: 1, max: BACKLOG_MAX, isInteger: true }),
    }),
    ...(input.resources && input.learning && { resources: input.resources, learning: input.learning }),
    ...resolveKeyOptions(input, workloadPlugin),
    consistencyModels: await consistencyModels(input.consistencyModels ?? [], workload, catalog),
    seed,
  };
}

/** The scenario's fields for a target that names its nodes. Such a target also fixes their number. */
function nodeNaming(
  target: LoadedTarget,
  count: number,
  settings?: Settings,
): Pick<Scenario, 'nodeNames' | 'clientNodes'> {
  const nodeNames = layoutOf(target, count, settings).map(({ id }) => id);
  if (nodeNames.length !== count)
    reject('nodes', `${nodeNames.length}, because the target defines ${nodeNames.join(', ')}`, count);
  const clientNodes = clientNodesOf(target, count);
  return {
    ...(nodeNames.join() === nodeIds(count).join() ? {} : { nodeNames }),
    ...(clientNodes.length === count ? {} : { clientNodes }),
  };
}

function checkHosts(hosts: Hosts | undefined, { name, takesHosts }: Deployment): void {
  if (hosts === undefined) return;
  if (takesHosts !== true)
    throw new BadInputError('bad-option', `the deployment "${name}" takes no hosts; use --on ssh`);
  parseHostNames(hosts.names);
  if (hosts.jumpHost !== undefined) parseHostNames([hosts.jumpHost]);
}

/** Consistency models apply only to transactions, and would otherwise be ignored silently. */
async function consistencyModels(
  given: readonly string[],
  choice: WorkloadChoice,
  catalog: Catalog,
): Promise<readonly string[]> {
  if (given.length === 0 || (await catalog.workload(choice)).transactional) return given;
  const message = `the workload "${choice.workload}" has no checker that takes --consistency-models`;
  throw new BadInputError('bad-option', message);
}

async function checkBug(
  name: string | null | undefined,
  target: Found<LoadedTarget>,
  catalog: Catalog,
): Promise<void> {
  if (name === null || name === undefined) return;
  if (!traitsOf(target.plugin).takesBugs)
    throw new BadInputError(
      'bad-option',
      `--bug replaces a program written against Env, and ${target.plugin.name} has none; use --set for a variant`,
    );
  await catalog.findBug(target, name);
}
