/** Decides how many real seeds of a soak or a suite may be in flight at once, and which must run alone. */
import type { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Scenario } from '../../core/scenario.ts';
import { assemble, type Parts } from '../../run/assemble.ts';
import type { Context } from '../context.ts';
import type { OverlapLimit } from './overlapping-seeds.ts';
import { type SeedSpec, scenarioOf } from './seed.ts';

/** Seeds start one after the other, so even with some long ones, more are seldom in flight. */
const DEFAULT_SEEDS_MAX = 8;
const ALONE: OverlapLimit = { seedsMax: 1 };

/** For a soak. `jobs` is the user's choice. Throws `BadInputError` if that many runs would collide. */
export async function overlapLimit(
  first: Scenario,
  jobs: number | undefined,
  { catalog, observer }: Context,
): Promise<OverlapLimit> {
  if (jobs !== undefined && jobs <= 1) return ALONE;
  const parts = await assemble(first, catalog);
  const obstacle = await deploymentObstacle(first, parts, catalog);
  if (jobs !== undefined) {
    if (!obstacle?.isCertain) return { seedsMax: jobs };
    throw new BadInputError('bad-option', `--jobs must be 1 on ${first.on}: ${obstacle.reason}`);
  }
  if (parts.deployment.overlapObstacle === undefined) return ALONE;
  const reason = obstacle?.reason ?? scenarioRisk(first, parts, catalog);
  if (reason === undefined) {
    // Later seeds may have other workloads, and so other checkers.
    const runsAlone = (spec: SeedSpec): Promise<boolean> =>
      holdsFor(spec, catalog, (_, { checkers }) => checkers.some(({ measuresSpeed }) => measuresSpeed));
    return { seedsMax: DEFAULT_SEEDS_MAX, isTentative: !parts.deployment.hasClosedNetwork, runsAlone };
  }
  const advice = obstacle?.isCertain ? '' : '; --jobs N overlaps them anyway';
  observer.note(`faultline: the seeds run one at a time, because ${reason}${advice}`);
  return ALONE;
}

/**
 * For a suite whose real seeds run on the deployments `names`. Its targets differ, so the connections of one
 * seed show nothing about the next, and only a closed network rules out a shared service.
 */
export async function suiteOverlapLimit(
  names: readonly string[],
  jobs: number | undefined,
  catalog: Catalog,
): Promise<OverlapLimit> {
  const deployments = await Promise.all(names.map((name) => catalog.find('deployment', name)));
  if (!deployments.some(({ plugin }) => plugin.hasClosedNetwork && plugin.overlapObstacle)) return ALONE;
  const hasObstacle = async (scenario: Scenario, parts: Parts): Promise<boolean> =>
    !parts.deployment.hasClosedNetwork ||
    scenarioRisk(scenario, parts, catalog) !== undefined ||
    (await deploymentObstacle(scenario, parts, catalog)) !== undefined;
  return { seedsMax: jobs ?? DEFAULT_SEEDS_MAX, runsAlone: (spec) => holdsFor(spec, catalog, hasObstacle) };
}

/** True for a seed that cannot be assembled. Its run reports the error. */
async function holdsFor(
  spec: SeedSpec,
  catalog: Catalog,
  holds: (scenario: Scenario, parts: Parts) => boolean | Promise<boolean>,
): Promise<boolean> {
  try {
    const scenario = await scenarioOf(spec, catalog);
    return await holds(scenario, await assemble(scenario, catalog));
  } catch {
    return true;
  }
}

async function deploymentObstacle(
  scenario: Scenario,
  { deployment, target }: Parts,
  catalog: Catalog,
): Promise<{ readonly reason: string; readonly isCertain: boolean } | undefined> {
  if (deployment.overlapObstacle === undefined)
    return { reason: 'concurrent real runs disturb each other', isCertain: true };
  const isBundled = [...catalog.names('target'), ...catalog.names('server')].includes(scenario.target);
  return deployment.overlapObstacle(target.plugin, scenario, isBundled);
}

function scenarioRisk(scenario: Scenario, { checkers }: Parts, catalog: Catalog): string | undefined {
  const { recoverWithinS, failoverBounds, extraCheckers = [], workload, isWorkloadInTarget } = scenario;
  if (recoverWithinS !== undefined || failoverBounds !== undefined)
    return 'other seeds could make a run miss a declared bound';
  if (extraCheckers.length > 0) return 'an added checker may measure time';
  const timing = checkers.find(({ measuresSpeed }) => measuresSpeed);
  if (timing !== undefined) return `the checker "${timing.name}" measures the speed of the system`;
  if (!isWorkloadInTarget && !catalog.names('workload').includes(workload))
    return "the runs would share the variables of the workload's module";
  return undefined;
}
