/** Says why a program that the Node runtime rejects cannot move to the native runtime, and what to do. */
import { tracerObstacle } from '../../runtimes/native/tracer/addon.ts';
import type { CommandContext } from '../../runtimes/program-runtime.ts';

export function fallbackObstacle({ runtime }: Pick<CommandContext, 'runtime'>): string | undefined {
  if (runtime === 'node')
    return 'the target sets "runtime: node"; without that setting, the simulator runs the real node binary';
  const obstacle = tracerObstacle();
  if (obstacle === undefined) return undefined;
  const { reason, toInstall } = obstacle;
  const remedy = toInstall === undefined ? 'run faultline on such a machine' : `install ${toInstall}`;
  return `the simulator would have to run it as a native program, but ${reason}. To simulate it, ${remedy}`;
}
