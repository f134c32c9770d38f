/** `--start-timeout` is accepted where it has no effect, so that one config file serves all deployments. */
import { isSimulated } from '../core/scenario.ts';
import { defaultDeploymentOf, hasStartTimeout, type ScenarioInput } from '../run/resolve.ts';
import type { Context } from './context.ts';

export async function noteUnusedStartTimeout(
  input: ScenarioInput,
  { catalog, observer }: Context,
): Promise<void> {
  if (input.startTimeoutS === undefined) return;
  const { plugin: target } = await catalog.target(input.target);
  if (hasStartTimeout(target, isSimulated({ on: input.on ?? defaultDeploymentOf(target) }))) return;
  const reason =
    target.kind === 'maelstrom'
      ? 'init-timeout limits the start of a node'
      : `the nodes of ${target.name} start at once`;
  observer.note(`faultline: --start-timeout has no effect in the simulator, where ${reason}`);
}
