/** The runtimes that servers can use in the simulator, and the choice among them. */
import { NATIVE_RUNTIME } from '../../runtimes/native/index.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import type {
  CommandContext,
  CommandOptions,
  Launcher,
  ProgramRuntime,
  RunningCommand,
} from '../../runtimes/program-runtime.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { Process } from '../../sim/process.ts';

/** A script that the runtime for Node can follow stays there, because that is faster and works everywhere. */
export const NATIVE: ProgramRuntime = {
  ...NATIVE_RUNTIME,
  accepts: (words, context) =>
    context.runtime === 'native' ||
    (NATIVE_RUNTIME.accepts(words, context) &&
      NODE_RUNTIME.whyNot(words, { projects: [], ...context, hostname: '', hasAllFiles: false }) !==
        undefined),
};

/** The first that accepts a command runs it. Node's accepts all, so it is the last. */
const RUNTIMES: readonly ProgramRuntime[] = [NATIVE, NODE_RUNTIME];

export type LoadedRuntimes = ReadonlyMap<ProgramRuntime, (kernel: Kernel) => Launcher>;

export function runtimeFor(
  words: readonly string[],
  context: CommandContext,
  runtimes = RUNTIMES,
): ProgramRuntime {
  return runtimes.find((each) => each.accepts(words, context))!;
}

export async function loadRuntimes(runtimes = RUNTIMES): Promise<LoadedRuntimes> {
  return new Map(await Promise.all(runtimes.map(async (each) => [each, await each.load()] as const)));
}

/** The runtimes of one world. They share its kernel, so their programs reach each other. */
export class Launchers implements Launcher {
  readonly #launchers: ReadonlyMap<ProgramRuntime, Launcher>;

  constructor(kernel: Kernel, loaded: LoadedRuntimes) {
    this.#launchers = new Map([...loaded].map(([runtime, create]) => [runtime, create(kernel)]));
  }

  get nativeFiles(): string[] {
    return [...this.#launchers.values()].flatMap(({ nativeFiles = [] }) => [...nativeFiles]);
  }

  of<L extends Launcher>(runtime: ProgramRuntime<L>): L {
    return this.#launchers.get(runtime) as L;
  }

  run(process: Process, words: readonly string[], options: CommandOptions): RunningCommand {
    return this.of(runtimeFor(words, options, [...this.#launchers.keys()])).run(process, words, options);
  }
}
