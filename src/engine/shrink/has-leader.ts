/** Whether `leader` selects a particular node of a target. If none is reported, it selects a random one. */
import { bundleWhole } from '../../catalog/module.ts';
import type { Catalog } from '../../catalog.ts';
import { isLeading } from '../../core/faults/victims.ts';
import type { Scenario } from '../../core/scenario.ts';
import { scenarioSettings } from '../../core/setting.ts';
import { isServer } from '../../target/kinds.ts';
import { layoutOf, reportsLeader } from '../../target/server-target.ts';

/** Virtual time for an election. */
const ELECTION_NS = 20e9;

export async function hasLeader(scenario: Scenario, catalog: Catalog): Promise<boolean> {
  const { plugin: target, file } = await catalog.target(scenario.target);
  if (isServer(target)) return reportsLeader(target);
  if (target.kind !== 'env') return false;
  // Only a running program has a role, so the simulator runs it, without load and faults.
  const cluster = await (await catalog.find('deployment', 'sim')).plugin.start({
    target,
    targetPath: file,
    bundle: bundleWhole,
    settings: scenarioSettings(target.settings, scenario.settings),
    workload: (await catalog.workload(scenario)).name,
    nodes: layoutOf(target, scenario.nodes).map(({ id }) => id),
    concurrency: scenario.concurrency,
    seed: scenario.seed,
    invariants: false,
    needs: [],
    runDir: '',
    onLog: () => {},
  });
  const leads = (): boolean => cluster.view.nodes.some(isLeading);
  try {
    await cluster.ready();
    let isOver = false;
    cluster.time.wakeAt(ELECTION_NS, () => {
      isOver = true;
    });
    await cluster.time.runUntil(() => isOver || leads());
    return leads();
  } catch {
    // The failure is still shrunk, with the names of its nodes.
    return false;
  } finally {
    await cluster.close();
  }
}
