/** Runs one command line on a machine: a Node program, or a script and the programs that it starts. */

import type fs from 'node:fs';
import { withAdvice } from '../../core/errors.ts';
import { shellStatus } from '../../sim/kernel/signals.ts';
import type { Process } from '../../sim/process.ts';
import type { ProgramExit } from '../program-runtime.ts';
import type { Job } from './launch/job.ts';
import { jobOf, NoProgramError } from './launch/launch.ts';
import {
  isRunner,
  LaunchError,
  type NodeCommand,
  parseNodeCommand,
  UnsupportedError,
} from './launch/node-command.ts';
import type { NodeProgram } from './program.ts';
import type { CommandSpec, Lineage, ProgramSpec } from './program-host.ts';
import type { NodeRuntime } from './runtime.ts';
import { StandardInput } from './standard-input.ts';

const SHELL: NodeCommand = { script: '[shell]', args: [], execArgv: [], preload: [] };

export class CommandRun {
  readonly input: StandardInput | undefined;
  readonly #runtime: NodeRuntime;
  readonly #spec: CommandSpec;
  readonly #lineage: Lineage;
  /** The Node program itself, or else the one that stands for the shell. */
  readonly #first: NodeProgram;
  #current: NodeProgram | undefined;
  #lastExit: ProgramExit | undefined;

  constructor(runtime: NodeRuntime, process: Process, words: readonly string[], spec: CommandSpec) {
    this.#runtime = runtime;
    this.input = spec.hasInput === true ? new StandardInput(runtime, process) : undefined;
    this.#lineage = spec.lineage ?? { input: this.input };
    this.#spec = { ...spec, lineage: this.#lineage };
    const command = directCommand(words);
    const onExit = (exit: ProgramExit) => spec.onExit(this.#explained(exit));
    this.#first = runtime.start(process, {
      ...this.#spec,
      command: command ?? SHELL,
      isEmbedded: command === undefined,
      onExit,
    });
    if (command === undefined) this.#first.later(0, () => this.#advance(this.#jobOf(words), 0));
    else this.input?.readBy(this.#first.pid);
  }

  /** The process that signals go to. */
  get pid(): number {
    return (this.#current ?? this.#first).pid;
  }

  signal(signal: string): void {
    const program = this.#current ?? this.#first;
    program.later(0, () => program.task.signal(signal));
  }

  /** What the service's script exports. Of several programs, the service is the one that listens. */
  get exports(): unknown {
    const { isEmbedded, command } = this.#first.spec;
    if (isEmbedded !== true && !command.script.includes('node_modules/.bin/')) return this.#first.exports;
    return this.#runtime.programOf(this.#lineage.serverPid ?? 0)?.exports;
  }

  #jobOf(words: readonly string[]): Job {
    const { environment, cwd, projects = [], onStdout, onStderr } = this.#spec;
    const shell = this.#first;
    const tree = shell.kernel.files;
    const disk = { ...shell.builtin<typeof fs>('fs'), expose: (path: string) => tree.expose(path) };
    for (const each of projects) tree.expose(each);
    const ifAlive = (write: (text: string) => void) => (text: string) => shell.isAlive && write(text);
    const output = { onStdout: ifAlive(onStdout), onStderr: ifAlive(onStderr) };
    const hostname = shell.process.machine.id;
    return jobOf(words, { environment, cwd, projects, disk, hostname, depth: 0, ...output });
  }

  #advance(job: Job, status: number): void {
    const shell = this.#first;
    let step: ReturnType<Job['next']>;
    try {
      step = job.next(status);
    } catch (error) {
      if (!(error instanceof LaunchError)) throw error;
      const { id } = shell.process.machine;
      if (error instanceof NoProgramError) throw shell.reject(`node ${id} cannot start: ${error.message}`);
      if (error instanceof UnsupportedError) throw shell.rejectAtLimit(error.message);
      throw withAdvice(shell.reject(`node ${id} cannot be simulated: ${error.message}`), 'use --on local');
    }
    if (!shell.isAlive) return;
    if (step.done === true) shell.exit(step.value);
    else if ('sleepMs' in step.value) shell.later(step.value.sleepMs * 1e6, () => this.#advance(job, 0));
    else {
      const onExit: ProgramSpec['onExit'] = (exit) => {
        [this.#current, this.#lastExit] = [undefined, this.#explained(exit)];
        shell.enter(() => this.#advance(job, shellStatus(exit)));
      };
      const inherited = {
        lineage: this.#lineage,
        isServer: this.#spec.isServer === true,
        whyNoFallback: this.#spec.whyNoFallback,
      };
      this.#current = this.#runtime.start(shell.process, { ...step.value, ...inherited, onExit });
    }
  }

  /** A script or a wrapper passes on only the status of a program that has failed, which hides the cause. */
  #explained(exit: ProgramExit): ProgramExit {
    const lineage = this.#lineage;
    const last = this.#current === undefined ? this.#lastExit : undefined;
    if (last?.signal != null && shellStatus(last) === exit.code) return last;
    if ('error' in exit) lineage.crash = exit;
    else if (exit.code !== lineage.crash?.code) lineage.crash = undefined;
    return lineage.crash ?? exit;
  }
}

/** Undefined unless the command is `node` with valid options. */
function directCommand(words: readonly string[]): NodeCommand | undefined {
  try {
    return isRunner(words[0] ?? '') ? parseNodeCommand(words) : undefined;
  } catch {
    // The job reports it.
    return undefined;
  }
}
