/** Draws planted bugs by a salted hash, among those whose declarations put them within Docker's reach. */
import { createHash } from 'node:crypto';
import type { Catalog } from '../../../src/catalog.ts';
import docker from '../../../src/deployments/docker.ts';
import { capabilitiesOf } from '../../../src/run/capabilities.ts';
import type { Bug } from '../../../src/target/target.ts';

const BUGS_PER_SYSTEM = 3;
/**
 * State invariants run only in the simulator. The bugs that `testimony` catches are in the harness that
 * `lab` simulates inside its nodes, and so test no fault of Docker.
 */
const SIMULATOR_CHECKERS: readonly string[] = ['invariants', 'testimony'];

export interface DrawnBug {
  readonly system: string;
  readonly bug: string;
  /** The checker that the bug declares. */
  readonly caughtBy: string;
}

/** A bug that declares nemeses needs at least one that Docker has. Triggers need the simulator. */
export function isReachable(
  { caughtBy, soak = {} }: Pick<Bug, 'caughtBy' | 'soak'>,
  possibleNemeses: readonly string[],
): boolean {
  if (SIMULATOR_CHECKERS.includes(caughtBy) || soak.trigger !== undefined) return false;
  const declared = soak.nemesis?.toString().split(',');
  return declared?.some((name) => possibleNemeses.includes(name)) ?? true;
}

export async function drawnBugs(salt: string, catalog: Catalog): Promise<DrawnBug[]> {
  const nemeses = await catalog.all('nemesis');
  const drawn: DrawnBug[] = [];
  for (const system of catalog.names('target')) {
    const target = await catalog.target(system);
    const capabilities = capabilitiesOf({ target: target.plugin, deployment: docker });
    const possible = nemeses
      .filter(({ needs }) => needs.every((need) => capabilities.includes(need)))
      .map(({ name }) => name);
    const reachable: DrawnBug[] = [];
    for (const bug of catalog.bugNames(target)) {
      const { plugin } = await catalog.findBug(target, bug);
      if (isReachable(plugin, possible)) reachable.push({ system, bug, caughtBy: plugin.caughtBy });
    }
    const rank = ({ bug }: DrawnBug): string =>
      createHash('sha256').update(`${salt} ${system} ${bug}`).digest('hex');
    reachable.sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
    drawn.push(...reachable.slice(0, BUGS_PER_SYSTEM));
  }
  return drawn;
}
