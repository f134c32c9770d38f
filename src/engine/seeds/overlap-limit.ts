/** Decides how many seeds of a real soak may be in flight at once. */
import { BadInputError } from '../../core/errors.ts';
import type { Scenario } from '../../core/scenario.ts';
import { assemble } from '../../run/assemble.ts';
import type { Context } from '../context.ts';

/** Seeds start one after the other, so even with some long ones, more are seldom in flight. */
const DEFAULT_SEEDS_MAX = 8;

/** `jobs` is the user's choice. Throws `BadInputError` if that many runs would collide. */
export async function overlapLimit(
  first: Scenario,
  jobs: number | undefined,
  { catalog, observer }: Context,
): Promise<number> {
  if (jobs !== undefined && jobs <= 1) return 1;
  const { deployment, target } = await assemble(first, catalog);
  const obstacle = deployment.overlapObstacle
    ? await deployment.overlapObstacle(target.plugin, first)
    : { reason: 'concurrent real runs disturb each other', isCertain: true };
  if (jobs !== undefined) {
    if (!obstacle?.isCertain) return jobs;
    throw new BadInputError('bad-option', `--jobs must be 1 on ${first.on}: ${obstacle.reason}`);
  }
  if (deployment.overlapObstacle === undefined) return 1;
  const reason = obstacle?.reason ?? scenarioRisk(first, catalog.names('workload'));
  if (reason === undefined) return DEFAULT_SEEDS_MAX;
  const advice = obstacle?.isCertain ? '' : '; --jobs N overlaps them anyway';
  observer.note(`faultline: the seeds run one at a time, because ${reason}${advice}`);
  return 1;
}

function scenarioRisk(scenario: Scenario, bundledWorkloads: readonly string[]): string | undefined {
  const { recoverWithinS, failoverBounds, extraCheckers = [], workload, isWorkloadInTarget } = scenario;
  if (recoverWithinS !== undefined || failoverBounds !== undefined)
    return 'other seeds could make a run miss a declared bound';
  if (extraCheckers.length > 0) return 'an added checker may measure time';
  if (!isWorkloadInTarget && !bundledWorkloads.includes(workload))
    return "the runs would share the variables of the workload's module";
  return undefined;
}
