/**
 * The simulator runs one thread at a time, and switches threads mostly at system calls, so it rarely finds a
 * race on memory alone. A burst of real requests often shows such a race within seconds.
 */
import type { Catalog } from '../catalog.ts';
import { BURST } from '../core/burst.ts';
import { BadInputError } from '../core/errors.ts';
import type { Scenario } from '../core/scenario.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { checkDeployment } from '../run/capabilities.ts';
import { reproduceCommand } from '../run/reproduce.ts';
import { resolveScenario, type ScenarioInput } from '../run/resolve.ts';
import type { SeedResult } from '../views/seed.ts';

/** A race on memory alone is rare, so this burst has as many operations as the system serves in this time. */
const TIME_LIMIT_S = 2;

/**
 * Whether clients called a native program with several threads. The threads of a database behind it are not
 * the user's, and neither are those of Node.
 */
export function servedWithThreads({ scenario, coverage }: SeedResult): boolean {
  const { clientNodes, nativeFallbacks = [], workload } = scenario;
  const runsNode = (id: string): boolean => nativeFallbacks.some(({ nodes }) => nodes.includes(id));
  const threaded = (coverage?.nodeFacts ?? []).filter(({ id, hasThreads }) => hasThreads && !runsNode(id));
  return workload !== TEST_COMMANDS && threaded.some(({ id }) => clientNodes?.includes(id) ?? true);
}

/** Undefined if no seed `servedWithThreads`, or if `local` cannot run the target. */
export async function localBurstCommand(
  { target, bug = null, settings = {} }: ScenarioInput,
  threaded: readonly Scenario[],
  catalog: Catalog,
): Promise<string | undefined> {
  if (threaded.length === 0) return undefined;
  const { workload, nodes } = threaded[0]!;
  const loadDelayS = threaded.reduce((longestS, each) => Math.max(longestS, each.loadDelayS ?? 0), 0);
  const { plugin: deployment } = await catalog.find('deployment', 'local');
  const { rate, concurrency } = BURST;
  const load = { rate, concurrency, timeLimitS: TIME_LIMIT_S, ...(loadDelayS > 0 && { loadDelayS }) };
  try {
    checkDeployment({ target: (await catalog.target(target)).plugin, deployment, workload });
    const input = { target, bug, settings, workload, nodes, ...load, on: deployment.name, seed: 0 };
    return reproduceCommand(await resolveScenario({ ...input, nemeses: [] }, catalog));
  } catch (thrown) {
    if (thrown instanceof BadInputError) return undefined;
    throw thrown;
  }
}
