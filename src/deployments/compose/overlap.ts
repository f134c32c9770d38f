/** Each run is a Compose project of its own. This file finds what concurrent runs would still share. */
import type { Scenario } from '../../core/scenario.ts';
import { TEST_COMMANDS } from '../../core/test-command.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import type { OverlapObstacle } from '../deployment.ts';
import { unwatchedEngine } from '../docker/overlap.ts';
import { listIn } from './isolation/sharing.ts';
import type { ComposeModel } from './model.ts';
import { composeTarget } from './stack.ts';

export async function overlapObstacle(
  target: LoadedTarget,
  { settings }: Scenario,
): Promise<OverlapObstacle | undefined> {
  const { model, clients } = composeTarget(target).stack;
  const hasClients = Object.keys(target.clients).some((name) => name !== TEST_COMMANDS);
  const exclusive = exclusiveResource(model, hasClients);
  if (exclusive !== undefined) return { reason: exclusive, isCertain: true };
  const [shared] = listIn(settings.share?.value);
  if (shared !== undefined) return { reason: `the runs would share ${shared}`, isCertain: true };
  if (clients.hasModule)
    return { reason: "the runs would share the variables of the target's module", isCertain: false };
  return unwatchedEngine();
}

/** Describes what only one project of an engine can have. Ports are published only for clients. */
function exclusiveResource(
  { services = {}, networks = {} }: ComposeModel,
  hasClients: boolean,
): string | undefined {
  for (const [name, { ports = [] }] of Object.entries(services)) {
    const fixed = ports.find(({ published = 0 }) => Number(published) !== 0);
    if (hasClients && fixed !== undefined) return `service "${name}" publishes the port ${fixed.published}`;
  }
  const name = Object.keys(networks).find((key) => networks[key]?.ipam?.config?.some(({ subnet }) => subnet));
  return name && `network "${name}" has a fixed subnet`;
}
