/** Runs unmodified Node programs in a `SimWorld`. See docs/reference/node-simulation.md. */
import type { Machine, Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import { CommandRun } from './command-run.ts';
import { Entropy } from './entropy.ts';
import { Sources } from './loader/sources.ts';
import { transform } from './loader/transform.ts';
import { NodeProgram } from './program.ts';
import type { CommandSpec, ProgramSpec } from './program-host.ts';
import { Turns } from './turns.ts';

/** Process ids are unique in the world, as they are when all nodes share a machine. */
const PIDS_PER_MACHINE = 10_000;

interface MachineState {
  readonly entropy: Entropy;
  starts: number;
}

export class NodeRuntime {
  readonly world: SimWorld;
  /** See `Launch.projects`. */
  projects: readonly string[] = [];
  /** The guard of the world's `SimTime`: programs can run only while it is armed. */
  readonly turns = new Turns();
  readonly sources = new Sources((fn) => {
    // It may load a compiler.
    this.turns.watchSharedObjects();
    return this.turns.outside(fn);
  });
  readonly #programs = new Map<number, NodeProgram>();
  readonly #machines = new Map<Machine, MachineState>();

  constructor(world: SimWorld) {
    this.world = world;
    // Starts esbuild's thread now, because its start-up callbacks must not run within a program's turn.
    transform('', 'empty.js');
  }

  /** Starts a program in the next event of `process`. It is killed when that ends. */
  start(process: Process, spec: ProgramSpec): NodeProgram {
    const { machine } = process;
    const state = this.#machines.get(machine) ?? {
      entropy: new Entropy(this.world, machine.label),
      starts: 0,
    };
    this.#machines.set(machine, state);
    const pid = (machine.index + 1) * PIDS_PER_MACHINE + (state.starts++ % PIDS_PER_MACHINE);
    const program = new NodeProgram(this, { process, pid, entropy: state.entropy }, spec);
    this.#programs.set(pid, program);
    program.onEnd(() => this.#programs.delete(pid));
    process.onEnd = () => {
      for (const each of [...this.#programs.values()]) if (each.process === process) each.end('kill');
    };
    return program;
  }

  /** As `start`, for a command line. What the simulator cannot run in it ends the run. */
  run(process: Process, words: readonly string[], spec: CommandSpec): CommandRun {
    return new CommandRun(this, process, words, spec);
  }

  programOf(pid: number): NodeProgram | undefined {
    return this.#programs.get(pid);
  }

  /** Ends all programs, so that nothing outside the world refers to them. */
  close(): void {
    for (const program of [...this.#programs.values()]) program.end('kill');
  }
}
