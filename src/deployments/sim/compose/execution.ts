/** Lets the control program run a command in a container, and wait for its end. */
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { NodeProgram } from '../../../runtimes/node/program.ts';
import type { ProgramExit } from '../../../runtimes/program-runtime.ts';
import { shellStatus } from '../../../sim/kernel/signals.ts';
import type { Machine, Process } from '../../../sim/process.ts';
import type { OnOutputLine } from '../../server/command-result.ts';
import type { ExecOptions, SimContainer } from './container.ts';

export interface Execution extends ExecOptions {
  readonly argv: readonly string[];
  /** Kills the command and its descendants. */
  readonly stop: AbortSignal;
  readonly onLine: OnOutputLine;
}

export type CommandHost = Pick<SimContainer, 'machine' | 'exec'>;

export class Executions {
  readonly #control: NodeProgram;
  /** For each command that is running, the function that reports it as killed. */
  readonly #running = new Map<Machine, Set<() => void>>();

  constructor(control: NodeProgram) {
    this.#control = control;
    control.world.observers.push({
      afterTurn: () => {},
      onHappening: (machine, { kind }) => {
        if (kind === 'killed' || kind === 'exited') for (const end of this.#running.get(machine) ?? []) end();
      },
    });
  }

  /** Resolves to the exit code. Null if the container is down, or if the command was killed. */
  run(
    container: CommandHost,
    { argv, stop, onLine, ...options }: Execution,
    process: Process | null = container.machine.process,
  ): Promise<number | null> {
    const control = this.#control;
    const { machine } = container;
    if (process === null || stop.aborted) return Promise.resolve(null);
    const running = this.#running.get(machine) ?? new Set();
    this.#running.set(machine, running);
    return new Promise((resolve) => {
      const stdout = new LineSplitter((line) => onLine(line, 'stdout'));
      const stderr = new LineSplitter((line) => onLine(line, 'stderr'));
      const finish = (exitCode: number | null): void => {
        if (!running.delete(onKilled)) return;
        stop.removeEventListener('abort', onStop);
        stdout.end();
        stderr.end();
        // Promises settle only in a turn of the control program.
        control.later(0, () => resolve(exitCode));
      };
      const onKilled = (): void => finish(null);
      const io = {
        onStdout: (text: string) => stdout.push(text),
        onStderr: (text: string) => stderr.push(text),
        onExit: (exit: ProgramExit) => finish(shellStatus(exit)),
      };
      const command = control.outside(() => container.exec(process, argv, io, options));
      const onStop = (): void => {
        control.outside(() => command.kill!());
        onKilled();
      };
      running.add(onKilled);
      stop.addEventListener('abort', onStop);
    });
  }
}
