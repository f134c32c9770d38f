/** Each run has its own network and containers. This file finds what concurrent runs would still share. */
import { release, totalmem } from 'node:os';
import { isDataFile } from '../../core/compose-files.ts';
import type { Scenario } from '../../core/scenario.ts';
import { isServer, type LoadedTarget } from '../../target/kinds.ts';
import type { OverlapObstacle } from '../deployment.ts';
import { connectEngine } from './engine.ts';

export async function overlapObstacle(
  target: LoadedTarget,
  scenario: Scenario,
  isBundled: boolean,
): Promise<OverlapObstacle | undefined> {
  return clientObstacle(target, scenario, isBundled) ?? unwatchedEngine();
}

/** The clients run outside the containers. Those of a target that ships with faultline share no variable. */
export function clientObstacle(
  target: LoadedTarget,
  scenario: Scenario,
  isBundled: boolean,
): OverlapObstacle | undefined {
  if (!isBundled && !isDataFile(scenario.target))
    return { reason: "the runs would share the variables of the target's module", isCertain: false };
  if (isServer(target) && Object.values(target.clients).some((client) => typeof client !== 'function'))
    return { reason: 'the client programs would share the files of this machine', isCertain: false };
  return undefined;
}

/** Set if the engine runs on another machine, or in a virtual one. */
export async function unwatchedEngine(): Promise<OverlapObstacle | undefined> {
  const { KernelVersion, MemTotal } = await (await connectEngine()).info();
  if (KernelVersion === release() && MemTotal === totalmem()) return undefined;
  return { reason: "faultline cannot watch the CPU and memory of the engine's machine", isCertain: false };
}
