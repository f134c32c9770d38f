/** Runs unmodified Linux programs on the simulated kernel. See docs/reference/native-simulation.md. */
import { getSystemErrorName } from 'node:util';
import type { FunctionWatch } from '../../core/function-watch.ts';
import { attempt, Errno } from '../../sim/kernel/errno.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { Machine, Process } from '../../sim/process.ts';
import { SYSTEM_DIRECTORIES } from '../host-programs.ts';
import type {
  CallWatch,
  CommandOptions,
  Environment,
  Launcher,
  Refusal,
  RunningCommand,
} from '../program-runtime.ts';
import { CALLS } from './calls/index.ts';
import { refuseExec, startInContainer } from './container-start.ts';
import { InputPipe } from './descriptions/input-pipe.ts';
import { Breakpoints } from './guest/breakpoints.ts';
import { exec } from './guest/exec.ts';
import { GuestMachine } from './guest/machine.ts';
import { unsupported } from './guest/outcome.ts';
import { GuestProcess } from './guest/process.ts';
import { SharedState } from './guest/shared-state.ts';
import { Stalls } from './guest/stalls.ts';
import { programFile } from './program-file.ts';
import { spawnTracee } from './tracer/bootstrap.ts';

/** This mask hides RDRAND and RDSEED from OpenSSL, so that it draws the same values on each host. */
const ENVIRONMENT = { OPENSSL_ia32cap: '~0x4000000000000000:~0x40000' } as const;
/** The CPU's features would change the order of Go's maps, and what its library allocates. */
const GO_SETTING = 'cpu.all=off';

export class NativeRuntime implements Launcher {
  readonly #kernel: Kernel;
  readonly #shared: SharedState;
  readonly #machines = new WeakMap<Process, GuestMachine>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.#shared = new SharedState(kernel);
  }

  get nativeFiles(): ReadonlySet<string> {
    return this.#shared.codeFiles;
  }

  watchFunctions(watch: FunctionWatch, projects: readonly string[]): void {
    this.#shared.breakpoints = new Breakpoints(watch, projects);
  }

  watchCalls(watch: CallWatch): void {
    this.#shared.stalls = new Stalls(watch);
  }

  refusalsOf(machine: Machine): readonly Refusal[] | undefined {
    return this.#shared.refusals.get(machine)?.all;
  }

  run(incarnation: Process, words: readonly string[], options: CommandOptions): RunningCommand {
    let process: GuestProcess | undefined;
    const input = options.hasInput === true ? new InputPipe(options.onInputWanted) : undefined;
    this.#kernel.world.begin(incarnation, () => {
      process = this.#start(incarnation, words, options);
      if (input === undefined || !process.task.isAlive) return;
      process.descriptors.close(0);
      process.descriptors.install(input.reader);
    });
    const signal = (name: string): void =>
      this.#kernel.world.begin(incarnation, () => {
        if (process === undefined) return;
        process.machine.isStopping = true;
        process.task.signal(name);
      });
    const kill = (): void =>
      this.#kernel.world.begin(incarnation, () => {
        process?.machine.clock.catchUp();
        process?.machine.scheduler.guarded(process, () => process?.killCommand());
      });
    return { signal, kill, input };
  }

  #start(incarnation: Process, argv: readonly string[], options: CommandOptions): GuestProcess {
    const known = this.#machines.get(incarnation);
    const machine = known ?? new GuestMachine(this.#kernel, incarnation, CALLS, this.#shared);
    this.#machines.set(incarnation, machine);
    machine.clock.catchUp();
    const container = this.#kernel.containers.filesOf(incarnation.machine);
    if (container === undefined) return this.#startOnHostFiles(machine, argv, options);
    const process = spawned(machine, options);
    process.image = { file: argv[0] ?? '', argv };
    const { PATH = '' } = options.environment;
    const command = { argv, environment: variables(options.environment), PATH, isFirst: known === undefined };
    machine.scheduler.guarded(process, () => {
      if (startInContainer(process, container, command)) machine.scheduler.add(process.firstThread);
    });
    return process;
  }

  #startOnHostFiles(machine: GuestMachine, argv: readonly string[], options: CommandOptions): GuestProcess {
    const [program = ''] = argv;
    // Otherwise it may be in the data directory.
    const file = programFile(program, options) ?? program;
    const searched = options.environment.PATH?.split(':').filter((each) => each.startsWith('/')) ?? [];
    for (const each of [file, ...searched, ...(options.projects ?? [])]) this.#kernel.files.expose(each);
    const process = spawned(machine, options);
    process.image = { file, argv };
    const PATH = [options.environment.PATH ?? [], SYSTEM_DIRECTORIES].flat().join(':');
    const environment = variables({ ...options.environment, PATH });
    machine.scheduler.guarded(process, () => {
      const [thread] = process.threads;
      const result = attempt(() => exec(thread!, { file, argv, environment }));
      if (result !== 0) {
        const code = result instanceof Errno ? result.code : getSystemErrorName(result);
        if (options.exitsOnExecError === true) return void refuseExec(process, program, code);
        options.onExecError?.(code);
        const hint = code === 'ENOEXEC' ? ': a script needs a #! line that names its interpreter' : '';
        unsupported(`it cannot be executed (${code})${hint}`);
      }
      machine.scheduler.add(thread!);
    });
    return process;
  }
}

function variables(given: Environment): string[] {
  const GODEBUG = [GO_SETTING, given.GODEBUG ?? []].flat().join(',');
  return Object.entries({ ...ENVIRONMENT, ...given, GODEBUG }).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${value}`,
  );
}

function spawned(machine: GuestMachine, options: CommandOptions): GuestProcess {
  const { host } = machine;
  host.addGuest();
  try {
    return new GuestProcess(machine, spawnTracee(host), { options });
  } catch (error) {
    host.removeGuest();
    throw error;
  }
}
