/**
 * What differs for a search on a real deployment. The deployment lacks some faults, and its costs are the
 * reverse of the simulator's: operations are cheap, whereas waiting and starting the nodes are expensive.
 */
import type { Catalog } from '../../catalog.ts';
import type { Capability } from '../../core/cluster.ts';
import { sampledCapabilities } from '../../run/capabilities.ts';
import { defaultDeploymentOf, type ScenarioInput } from '../../run/resolve.ts';
import { scaledLoad } from './failover-time.ts';
import type { Load, Recipe } from './recipe.ts';

export interface RealDeployment {
  /** The faults that a soak may inject into this target without being asked to. */
  readonly capabilities: readonly Capability[];
}

/** The assumed time for the start, the recovery and the checks, until a recipe's seeds have been timed. */
export const OVERHEAD_S = 15;
/** A shorter seed would be mostly overhead, and might end before a killed node has restarted. */
export const TIME_LIMIT_S_MIN = 10;
/** A round has no overhead to outweigh. It lasts this long, or for this many nemesis intervals. */
const ROUND = { timeLimitS: 6, intervals: 4 } as const;
/** No invariant sees the state of a real node, so it takes more operations to expose a bug. */
const RAISED_RATE = { factor: 5, max: 200 } as const;
/** A condensed load lasts this long, or for this many nemesis intervals if its faults are long. */
const CONDENSED = { timeLimitS: 12, intervals: 5 } as const;
/** On a busy machine, a shorter timeout would make a slow system look unavailable. */
export const REAL_OP_TIMEOUT_S_MIN = 3;

/** Undefined in the simulator. */
export async function realDeployment(
  input: ScenarioInput,
  catalog: Catalog,
): Promise<RealDeployment | undefined> {
  const { plugin: target } = await catalog.target(input.target);
  const { plugin: deployment } = await catalog.find('deployment', input.on ?? defaultDeploymentOf(target));
  if (deployment.deterministic) return undefined;
  return { capabilities: sampledCapabilities({ target, deployment, workload: input.workload }) };
}

/** What the recipe needs and the deployment lacks. The user's nemeses replace those of the recipe. */
export function unmetNeeds({ needs = [] }: Recipe, input: ScenarioInput, real: RealDeployment): string[] {
  return needs.filter(
    (need) => need === 'simulator' || (input.nemeses === undefined && !real.capabilities.includes(need)),
  );
}

/** The wall time of the recipe's first seed. An exact load ends long before its time limit. */
export function expectedSeedS({ loads: [first], hasExactLoad }: Recipe): number {
  return OVERHEAD_S + (hasExactLoad ? 0 : Math.max(first?.timeLimitS ?? 0, TIME_LIMIT_S_MIN));
}

/** The time limit of a round that has this load when it is a seed of its own. */
export function realRoundS(recipe: Recipe, { timeLimitS, nemesisIntervalS = 0 }: Load): number {
  if (!canShorten(recipe)) return timeLimitS;
  return Math.min(timeLimitS, Math.max(ROUND.timeLimitS, Math.ceil(ROUND.intervals * nemesisIntervalS)));
}

export function expectedRoundS(recipe: Recipe, failoverS: number): number {
  const [first = { rate: 1, timeLimitS: TIME_LIMIT_S_MIN }] = recipe.loads;
  const load = recipe.requires === 'replicas' ? scaledLoad(first, failoverS) : first;
  return realRoundS(recipe, { ...load, timeLimitS: Math.max(load.timeLimitS, TIME_LIMIT_S_MIN) });
}

/** Whether the recipe still tests what it is meant for with a lower time limit. */
export function canShorten({ decides }: Recipe): boolean {
  return !decides.includes('load') && (decides.includes('timing') || decides.includes('steps'));
}

/** The rates of the recipes for servers are low on purpose, so that some clients stay free during a delay. */
export function realTimeLoad(load: Load, isServer: boolean): Load {
  const raised = isServer ? 0 : Math.min(RAISED_RATE.factor * load.rate, RAISED_RATE.max);
  return {
    ...load,
    rate: Math.max(load.rate, raised),
    timeLimitS: Math.max(load.timeLimitS, TIME_LIMIT_S_MIN),
  };
}

/**
 * Packs the operations of a load into less time. Many bugs of a program on `Env` need a certain setting or
 * nemesis, and each seed draws those only once, so more and denser seeds find more in the same minutes.
 */
export function condensedLoad(load: Load): Load {
  const lengthS = Math.max(CONDENSED.timeLimitS, CONDENSED.intervals * (load.nemesisIntervalS ?? 0));
  if (load.timeLimitS <= lengthS) return load;
  return { ...load, rate: Math.round((load.rate * load.timeLimitS) / lengthS), timeLimitS: lengthS };
}
