/**
 * Runs the `prepare` commands of a native server in a world of their own, with a fixed seed, so that all runs
 * can start from the same disk. `initdb` costs more than most runs.
 */
import type { HostLookup } from '../../core/fingerprint.ts';
import type { NodeId } from '../../core/node.ts';
import { seedDataDirectory } from '../../runtimes/data-directory.ts';
import type { CommandContext, Launcher } from '../../runtimes/program-runtime.ts';
import { type DiskImage, imageOf } from '../../sim/kernel/fs/disk-image.ts';
import type { LowerLayer } from '../../sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../sim/kernel/kernel.ts';
import { SimWorld } from '../../sim/world.ts';
import { logOutput } from './program-output.ts';

const SEED = 0;
const DURATION_NS_MAX = 120e9;
/** In the record of a file operation, only a path outside the data directory starts with a slash. */
const OUTSIDE = / \/(?!dev\/)/;

/** All that the result depends on, apart from real files. */
export interface Preparation {
  readonly node: NodeId;
  readonly nodes: readonly NodeId[];
  readonly commands: readonly (readonly string[])[];
  readonly context: CommandContext;
}

export interface PreparedDisk {
  readonly image: DiskImage;
  readonly lines: readonly string[];
  readonly nativeFiles: readonly string[];
  readonly hostLookups: readonly HostLookup[];
}

export interface Workshop {
  readonly disk: LowerLayer;
  launcherOf(kernel: Kernel): Launcher;
  onProgress(): void;
}

/** Null if a command fails, sends to another node, or changes a file outside the data directory. */
export function prepareAlone(preparation: Preparation, workshop: Workshop): PreparedDisk | null {
  const { node, nodes, commands, context } = preparation;
  const world = new SimWorld({ seed: SEED, nodes });
  const kernel = new Kernel(world, workshop.disk);
  const [launcher, machine] = [workshop.launcherOf(kernel), world.machine(node)];
  const lines: string[] = [];
  const state = { isAlone: true, doneCount: 0 };
  world.observers.push({
    afterTurn: () => workshop.onProgress(),
    onPacket: () => (state.isAlone = false),
    onHappening: (_, what) => (state.isAlone &&= !(what.kind === 'file' && OUTSIDE.test(what.text))),
  });
  machine.storage!.isJournaled = true;
  seedDataDirectory(machine, context.files, context.cwd);
  const process = world.spawn(machine);
  const runNext = (): void =>
    void launcher.run(process, commands[state.doneCount]!, {
      ...context,
      ...logOutput((text) => lines.push(text)),
      onExit({ code }) {
        if (code !== 0) state.isAlone = false;
        else if (++state.doneCount < commands.length) runNext();
      },
    });
  try {
    runNext();
    while (
      state.isAlone &&
      state.doneCount < commands.length &&
      world.nowNs < DURATION_NS_MAX &&
      world.step()
    );
  } finally {
    kernel.close();
  }
  const isDone = state.isAlone && state.doneCount === commands.length;
  const nativeFiles = [...(launcher.nativeFiles ?? [])];
  if (!isDone) return null;
  const image = imageOf(kernel.files, machine.storage!.root);
  return { image, lines, nativeFiles, hostLookups: kernel.hostInputs.lookups };
}
