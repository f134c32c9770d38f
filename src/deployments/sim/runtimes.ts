/** The runtimes that servers can use in the simulator, and the choice among them. */
import path from 'node:path';
import type { FunctionWatch } from '../../core/function-watch.ts';
import { NATIVE_RUNTIME } from '../../runtimes/native/index.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import type {
  CallWatch,
  CommandContext,
  CommandOptions,
  Launcher,
  ProgramRuntime,
  Refusal,
  RunningCommand,
} from '../../runtimes/program-runtime.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { Machine, Process } from '../../sim/process.ts';
import { fallbackObstacle } from './fallback-obstacle.ts';

const SHELL = /(^|\/)(ba|da|a)?sh$/;

/** A script that the runtime for Node can follow stays there, because that is faster and works everywhere. */
export const NATIVE: ProgramRuntime = {
  ...NATIVE_RUNTIME,
  accepts(given, context) {
    if (context.runtime === 'native') return true;
    const { words, sourced } = withScriptText(given, context.files ?? {});
    const check = { projects: [], ...context, hostname: '', hasAllFiles: false };
    return (
      NATIVE_RUNTIME.accepts([...words, ...sourced], context) &&
      NODE_RUNTIME.whyNot(words, check) !== undefined
    );
  },
};

/**
 * Neither runtime can read a script of `files` before the run, so this rewrites `sh SCRIPT` to `sh -c TEXT`.
 * `sourced` has the texts of the other shell scripts that it names.
 */
function withScriptText(
  words: readonly string[],
  files: Readonly<Record<string, string>>,
): { readonly words: readonly string[]; readonly sourced: readonly string[] } {
  const texts = new Map(Object.entries(files).map(([name, text]) => [path.posix.normalize(name), text]));
  const at = words.findIndex((word, i) => i > 0 && !/^-[^c]+$/.test(word));
  const script = at > 0 && SHELL.test(words[0]!) ? texts.get(path.posix.normalize(words[at]!)) : undefined;
  if (script === undefined) return { words, sourced: [] };
  const code = (text: string): string => text.replace(/^[ \t]*#.*/gm, '');
  const named = [...texts].filter(([name]) => name.endsWith('.sh') && script.includes(name));
  return { words: words.toSpliced(at, 0, '-c', code(script)), sourced: named.map(([, text]) => code(text)) };
}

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

  watchFunctions(watch: FunctionWatch, projects: readonly string[]): void {
    this.#launchers.get(NATIVE)?.watchFunctions?.(watch, projects);
  }

  watchCalls(watch: CallWatch): void {
    this.#launchers.get(NATIVE)?.watchCalls?.(watch);
  }

  refusalsOf(machine: Machine): readonly Refusal[] | undefined {
    return this.#launchers.get(NATIVE)?.refusalsOf?.(machine);
  }

  of<L extends Launcher>(runtime: ProgramRuntime<L>): L {
    return this.#launchers.get(runtime) as L;
  }

  run(process: Process, words: readonly string[], options: CommandOptions): RunningCommand {
    const launcher = this.of(runtimeFor(words, options, [...this.#launchers.keys()]));
    return launcher.run(process, words, { ...options, whyNoFallback: () => fallbackObstacle(options) });
  }
}
