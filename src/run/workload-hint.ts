/** Says where to find a workload that a target lacks, or a checker that was mistaken for a workload. */
import type { Catalog } from '../catalog.ts';
import type { WorkloadOptions } from '../core/workload.ts';

/** These options serve only to ask a workload for its checkers. */
const ANY_LOAD: WorkloadOptions = { concurrency: 10, nodeCount: 5, opsPerKey: 100, keyCount: 0 };
const WORKLOADS_MAX = 3;

/**
 * Returns a clause to append to the error message, or an empty string. `served` has the workloads of the
 * user's target, which are preferred.
 */
export async function workloadHint(
  name: string,
  served: readonly string[],
  catalog: Catalog,
): Promise<string> {
  if (catalog.names('workload').includes(name)) {
    const targets = await targetsWith(name, catalog);
    return targets === '' ? '' : `; the workload "${name}" runs on ${targets}`;
  }
  if (!catalog.names('checker').includes(name)) return '';
  const workloads = (await catalog.all('workload'))
    .filter((workload) => workload.checkers(ANY_LOAD).some((checker) => checker.name === name))
    .map((workload) => workload.name);
  const start = `; "${name}" is a checker, which runs with`;
  const own = workloads.find((workload) => served.includes(workload));
  if (own !== undefined) return `${start} --workload ${own}`;
  const choices: string[] = [];
  for (const workload of workloads.slice(0, WORKLOADS_MAX)) {
    const targets = await targetsWith(workload, catalog);
    choices.push(`--workload ${workload}${targets && ` (on ${targets})`}`);
  }
  return `${start} ${choices.join(' or ') || `--also-check ${name}`}`;
}

async function targetsWith(workload: string, catalog: Catalog): Promise<string> {
  const targets = await catalog.all('target');
  return targets
    .filter(({ clients }) => workload in clients)
    .map(({ name }) => name)
    .join(', ');
}
