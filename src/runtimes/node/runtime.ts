/** Runs unmodified Node programs on the simulated kernel. See docs/reference/node-simulation.md. */

import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { Launcher } from '../program-runtime.ts';
import { CallStacks } from './call-stacks.ts';
import { CommandRun } from './command-run.ts';
import { CoverageLog } from './loader/coverage-log.ts';
import { Sources } from './loader/sources.ts';
import { transform } from './loader/transform.ts';
import { NodeProgram } from './program.ts';
import type { CommandSpec, ProgramSpec } from './program-host.ts';
import { Turns } from './turns.ts';

export class NodeRuntime implements Launcher {
  readonly kernel: Kernel;
  readonly world: SimWorld;
  /** The guard of the world's `SimTime`: programs can run only while it is armed. */
  readonly turns = new Turns();
  readonly coverage = new CoverageLog(() => this.world.nowNs);
  readonly sources = new Sources((fn) => {
    // It may load a compiler.
    this.turns.watchSharedObjects();
    return this.turns.outside(fn);
  });

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.world = kernel.world;
    if (this.world.actions !== null) {
      const stacks = new CallStacks(
        (fn) => this.turns.outside(fn),
        this.world.actions.operations,
        () => this.turns.current,
      );
      this.turns.callStacks = stacks;
      this.world.actions.stackSources.push(() =>
        this.turns.current === null ? undefined : stacks.current(),
      );
    }
    // Starts esbuild's thread now, because its start-up callbacks must not run within a program's turn.
    transform('', 'empty.js');
  }

  /** Starts a program in the next event of `process`. It is killed when that ends. */
  start(process: Process, spec: ProgramSpec): NodeProgram {
    return new NodeProgram(this, process, spec);
  }

  /** As `start`, for a command line. What the simulator cannot run in it ends the run. */
  run(process: Process, words: readonly string[], spec: CommandSpec): CommandRun {
    return new CommandRun(this, process, words, spec);
  }

  programOf(pid: number): NodeProgram | undefined {
    const program = this.kernel.task(pid)?.program;
    return program instanceof NodeProgram ? program : undefined;
  }
}
