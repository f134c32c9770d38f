/** Finds out which runtimes of the simulator work on this host, by running a trivial program on each. */
import { messageOf } from '../../core/errors.ts';
import { programFile } from '../../runtimes/native/program-file.ts';
import { whyNoAddon } from '../../runtimes/native/tracer/addon.ts';
import { REFUSAL_ADVICE } from '../../runtimes/native/tracer/host.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import { REAL_DISK } from '../../runtimes/real-disk.ts';
import { Kernel } from '../../sim/kernel/kernel.ts';
import { SimWorld } from '../../sim/world.ts';
import type { ServerCommand } from '../../target/server-target.ts';
import { Launchers, loadRuntimes } from './runtimes.ts';
import { ENVIRONMENT, SimServer } from './server.ts';
import { SimTime } from './time.ts';

const NODE = 'n1';
const REMEDY =
  'use Linux 5.9 or later with kernel.yama.ptrace_scope at most 1, ' +
  'and start a container with --security-opt seccomp=unconfined';

export function whyNoNodeRuntime(): Promise<string | undefined> {
  return whyNotRun({ run: ['node', 'empty.cjs'], files: { 'empty.cjs': '' } });
}

export async function whyNoNativeRuntime(): Promise<string | undefined> {
  const missing = whyNoAddon();
  if (missing !== undefined) return missing;
  const program = programFile('true', { environment: ENVIRONMENT, cwd: '/' });
  if (program === undefined)
    return 'install coreutils: the runtime is tried with the program "true", which is missing';
  return (await whyNotRun({ run: [program], runtime: 'native' }))?.replace(REFUSAL_ADVICE, REMEDY);
}

async function whyNotRun(command: ServerCommand): Promise<string | undefined> {
  const world = new SimWorld({ seed: 0, nodes: [NODE] });
  const kernel = new Kernel(world, REAL_DISK);
  let hasSucceeded = false;
  const onExit = (_: string, isFailure: boolean): void => {
    hasSucceeded = !isFailure;
  };
  try {
    const launcher = new Launchers(kernel, await loadRuntimes());
    new SimServer({ world, launcher, projects: [] }, NODE, () => command, { onLog() {}, onExit }).boot();
    await new SimTime(world, launcher.of(NODE_RUNTIME).turns).runUntil(() => world.exits.length > 0);
    return hasSucceeded ? undefined : `"${command.run.join(' ')}" failed in it: ${world.exits[0]!.reason}`;
  } catch (error) {
    return messageOf(error);
  } finally {
    kernel.close();
  }
}
