/**
 * After a silent failure, a program finds out only when its heartbeat or its timeout expires, and common
 * defaults take up to two minutes. A simulated seed with such a fault has that long to recover.
 */
import type { Catalog } from '../../catalog.ts';
import type { Capability } from '../../core/cluster.ts';
import type { Scenario } from '../../core/scenario.ts';
import { isServer } from '../../target/kinds.ts';

const SILENT: readonly Capability[] = ['net.drop', 'disk.power-failure', 'disk.crash-point'];
const RECOVERY_S = 130;
/** Keeps the long recovery about as cheap as a short one. */
const RECOVERY_RATE = 3;

/** For a scenario whose recovery period the user has left open. */
export async function allowingForSilence(scenario: Scenario, catalog: Catalog): Promise<Scenario> {
  const { plugin: target } = await catalog.target(scenario.target);
  const { plugin: deployment } = await catalog.find('deployment', scenario.on);
  // Rounds and schedules have their own fault-free periods, which must fit the bound.
  if (!isServer(target) || !deployment.deterministic || scenario.quiet || scenario.schedule) return scenario;
  const nemeses = await Promise.all(scenario.nemeses.map((name) => catalog.find('nemesis', name)));
  if (!nemeses.some(({ plugin }) => plugin.needs.some((need) => SILENT.includes(need)))) return scenario;
  const recovery = scenario.rate > RECOVERY_RATE && { recoveryRate: RECOVERY_RATE };
  return { ...scenario, recoveryS: Math.max(scenario.recoveryS, RECOVERY_S), ...recovery };
}
