/** Says why a program that the Node runtime rejects cannot move to the native runtime, and what to do. */
import { tracerObstacle } from '../../runtimes/native/tracer/addon.ts';
import type { CommandContext } from '../../runtimes/program-runtime.ts';
import type { ServerCommand } from '../../target/server-target.ts';

/** Undefined if the command leaves the choice to the simulator. */
export function requestedRuntime({
  runtime,
  nativeFallback,
}: Pick<ServerCommand, 'runtime' | 'nativeFallback'>): CommandContext['runtime'] {
  return runtime ?? (nativeFallback === false ? 'node' : undefined);
}

export function fallbackObstacle({ runtime }: Pick<CommandContext, 'runtime'>): string | undefined {
  if (runtime === 'node')
    return 'the target sets "nativeFallback: false"; without that, the simulator runs the real node binary';
  const obstacle = tracerObstacle();
  if (obstacle === undefined) return undefined;
  const { reason, toInstall } = obstacle;
  const remedy = toInstall === undefined ? 'run faultline on such a machine' : `install ${toInstall}`;
  return `the simulator would have to run it as a native program, but ${reason}. To simulate it, ${remedy}`;
}
