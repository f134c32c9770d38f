/**
 * Swarm testing: what the user did not fix is sampled per seed (which faults, how often, aimed at which
 * nodes, under what load), because one fixed mix explores the same corner again and again.
 */

import type { Catalog } from '../../catalog.ts';
import type { Capability } from '../../core/cluster.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { ROLE_SELECTORS } from '../../core/faults/victims.ts';
import { KeyedRandom, type Random } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import { TEST_COMMANDS } from '../../core/test-command.ts';
import { isLeaderUnknown } from '../../run/blind-selectors.ts';
import { nemesisNames } from '../../run/resolve/resolve-faults.ts';
import { defaultDeploymentOf, resolveScenario, type ScenarioInput } from '../../run/resolve.ts';
import { isProject, type LoadedTarget, traitsOf } from '../../target/kinds.ts';

/** Default seconds of load with faults in each seed. */
export const SOAK_TIME_LIMIT_S = 20;
/** In place of a workload: each seed samples one that the target serves. */
export const ALL = 'all';

/** Chooses the nemeses of one seed from those that are possible, of which there is at least one. */
export type NemesisChoice = (possible: readonly Nemesis[], random: Random) => readonly Nemesis[];

function some<T>(items: readonly T[], random: Random, most = items.length): T[] {
  return random.shuffle(items).slice(0, 1 + random.int(most));
}

/** The scenario of one seed: what was given stays, the rest is sampled. */
export async function swarm(
  input: ScenarioInput,
  seed: number,
  catalog: Catalog,
  choose: NemesisChoice = some,
): Promise<Scenario> {
  const random = new KeyedRandom(seed, 'swarm').at(0);
  const { plugin: target } = await catalog.target(input.target);
  const nodeCount = target.nodeCount;
  const hasRoles = isProject(target) || (target.kind === 'server' && target.roles !== undefined);
  const served = Object.keys(target.clients);
  const workload =
    input.workload === ALL ? new KeyedRandom(seed, 'workload').at(0).pick(served) : input.workload;
  const slowestOpS = target.kind === 'env' ? (target.slowestOpS?.[workload ?? served[0]!] ?? 0) : 0;
  const sampled: ScenarioInput = {
    target: input.target,
    // In a small cluster every node counts: some chains of faults are only likely there.
    nodes: random.chance(0.3) && !hasRoles ? Math.min(3, nodeCount) : nodeCount,
    timeLimitS: SOAK_TIME_LIMIT_S,
    nemesisIntervalS: random.pick([0.25, 0.4, 0.7, 1.2, 2, 3]),
    rate: random.pick([10, 30, 100, 200, 400]),
    ...(input.rate === undefined && { fitsRate: true }),
    concurrency: random.pick(['1n', '2n', '3n']),
    opTimeoutS: Math.max(random.pick([1, 3, 5]), slowestOpS),
    ...(areFaultsDrawn(input) && { nemeses: openNemeses(target, input.nodes ?? nodeCount) }),
    // The reads of a Maelstrom node return everything ever added, so its load stays low.
    ...(target.kind === 'maelstrom' && { rate: random.pick([5, 20, 50]) }),
  };
  // The rate and the timeout of test commands, which are whole processes, keep their defaults.
  const { rate: _rate, opTimeoutS: _timeout, ...unpaced } = sampled;
  const runsCommands = (workload ?? served[0]) === TEST_COMMANDS;
  const scenario = await resolveScenario(
    {
      ...(runsCommands ? unpaced : sampled),
      ...input,
      ...(workload === undefined ? {} : { workload }),
      seed,
    },
    catalog,
  );
  return narrowed(scenario, input, { random, catalog, choose });
}

/**
 * Maelstrom's nodes rarely have durable state, and assume that no message is duplicated, so other faults must
 * be requested.
 */
function openNemeses({ kind }: LoadedTarget, nodes: number): string[] {
  return kind !== 'maelstrom' ? ['all'] : nodes === 1 ? ['pause'] : ['partition', 'pause'];
}

/** The nemeses that the user has named, or else those from which the swarm samples. */
export async function swarmNemeses(input: ScenarioInput, catalog: Catalog): Promise<Nemesis[]> {
  const { plugin: target } = await catalog.target(input.target);
  const { plugin: deployment } = await catalog.find('deployment', input.on ?? defaultDeploymentOf(target));
  const nodes = input.hosts?.names.length ?? input.nodes ?? target.nodeCount;
  const workload = input.workload !== undefined && input.workload !== ALL && { workload: input.workload };
  const nemeses = await nemesisNames(
    { nemeses: input.nemeses ?? openNemeses(target, nodes) },
    { catalog, target, deployment, nodes, ...workload },
  );
  if (input.nemeses === undefined) return worthSampling({ target: input.target, nemeses, nodes }, catalog);
  return Promise.all(nemeses.map(async (name) => (await catalog.find('nemesis', name)).plugin));
}

/** The user left the faults open, so they are sampled from those that the deployment supports. */
export function areFaultsDrawn({ nemeses, schedule }: ScenarioInput): boolean {
  return nemeses === undefined && schedule === undefined;
}

/**
 * A random subset of the faults, if the user left them open. Most seeds aim at one or two kinds of victims
 * only: a bug that needs the same rare fault several times is seldom reached if all kinds take turns.
 */
async function narrowed(
  scenario: Scenario,
  input: ScenarioInput,
  { random, catalog, choose }: { random: Random; catalog: Catalog; choose: NemesisChoice },
): Promise<Scenario> {
  if (scenario.schedule !== undefined) return scenario;
  const possible = input.nemeses === undefined ? await worthSampling(scenario, catalog) : null;
  if (possible?.length === 0)
    throw new BadInputError(
      'no-capability',
      `the deployment "${scenario.on}" has no fault to sample for ${scenario.target}; choose another, or give --nemesis none`,
    );
  const chosen = possible === null ? null : choose(possible, random);
  const nemeses = chosen?.map(({ name }) => name).sort() ?? scenario.nemeses;
  if (input.nemesisTargets !== undefined || random.chance(0.3)) return { ...scenario, nemeses };
  const plugins = await Promise.all(nemeses.map((name) => catalog.find('nemesis', name)));
  const { plugin: tested } = await catalog.target(scenario.target);
  const isBlind = (target: string): boolean => isLeaderUnknown(tested) && ROLE_SELECTORS.includes(target);
  const victims = plugins.flatMap(({ plugin }) => {
    const { targets, optInTargets = [], targetNodesMin = {} } = plugin;
    const candidates = Object.keys(targets).filter(
      (target) => !optInTargets.includes(target) && scenario.nodes >= (targetNodesMin[target] ?? 0),
    );
    return some(candidates, random, 2).map((target) =>
      isBlind(target) && 'one' in targets ? 'one' : target,
    );
  });
  return { ...scenario, nemeses, nemesisTargets: [...new Set(victims)].sort() };
}

/**
 * A single node has no member to remove. An external server promises nothing about bit
 * rot unless the user says so, by naming the nemesis.
 */
async function worthSampling(
  { target, nemeses, nodes }: Pick<Scenario, 'target' | 'nemeses' | 'nodes'>,
  catalog: Catalog,
): Promise<Nemesis[]> {
  const { optInFaults } = traitsOf((await catalog.target(target)).plugin);
  const isPointless = (need: Capability) =>
    (nodes === 1 && need === 'membership') || optInFaults.includes(need);
  const found = await Promise.all(nemeses.map((name) => catalog.find('nemesis', name)));
  return found.map(({ plugin }) => plugin).filter(({ needs }) => !needs.some(isPointless));
}
