/**
 * One incarnation of an external server: its programs, their descendants, and the daemons they spawned. It
 * has started when its port is open, and has ended as soon as any of its programs exits.
 */

import type { ChildProcess } from 'node:child_process';
import { connect } from 'node:net';
import type { Crash } from '../../../core/crash.ts';
import type { Address } from '../../../env/real/dialler.ts';
import {
  CLEAN_EXIT_HINT,
  exitCodeText,
  exitReason,
  lastLogLines,
  retainLine,
  serverCrash,
} from '../../server/exit-reason.ts';
import { StartError } from '../../server/start-error.ts';
import { AssertionFiles, assertionEnvironment } from '../assertion-files.ts';
import { markedPids } from '../cleanup/resources.ts';
import type { Incarnation, IncarnationEvents, ProcessExit } from '../incarnation.ts';
import { killOrphansOf, type ProcessRef, refOf } from '../proc.ts';
import { isTreeRunning, isTreeStopped, signalTree } from '../process-tree.ts';
import { commandExitProblem } from './command-check.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { type LoggedProgram, spawnLogged } from './logged-program.ts';
import { withoutFenceEcho } from './package-fence.ts';
import { environmentOf, NO_PORT, type ServerSpec, workingDirectoryOf } from './spec.ts';
import { serverWrapper } from './wrapper.ts';

const POLL_MS = 20;

export class ServerProcess implements Incarnation {
  readonly ref: ProcessRef;
  readonly listening: Promise<number>;
  readonly exited: Promise<ProcessExit>;
  readonly #spec: ServerSpec;
  readonly #children: readonly ChildProcess[];
  readonly #lastLines: readonly string[];
  #isGone = false;

  private constructor(
    spec: ServerSpec,
    programs: readonly LoggedProgram[],
    lastLines: readonly string[],
    events: IncarnationEvents,
    assertions: AssertionFiles,
  ) {
    this.#spec = spec;
    this.#children = programs.map(({ child }) => child);
    this.#lastLines = lastLines;
    const { pid } = this.#children[0]!;
    this.ref = refOf(pid!) ?? { pid: pid!, startTicks: '' };
    this.exited = this.#end(programs).finally(() => assertions.close());
    void this.exited.then((exit) => {
      this.#isGone = true;
      events.onExit(exit);
    });
    this.listening = this.#listens();
    // If no caller awaits this, `onExit` still reports the exit.
    this.listening.catch(() => {});
  }

  static spawn(spec: ServerSpec, events: IncarnationEvents, wrapper: readonly string[]): ServerProcess {
    const { run, beside = [] } = spec.command;
    const inherited = inheritedEnvironment(spec);
    const environment = environmentOf(spec);
    // Outside the data directory, which disk faults may hit.
    const output = spec.assertionDirectory ?? `${spec.dataDirectory}.assertions`;
    const assertions = new AssertionFiles(output, (line) => events.onLog(line), spec.user);
    const lastLines: string[] = [];
    const onLine = (line: string): void => {
      if (line.trim() === '') return;
      retainLine(lastLines, line);
      events.onLog(line);
    };
    const programs = [run, ...beside].map((argv, i) => {
      const options = {
        cwd: workingDirectoryOf(spec).cwd,
        env: { ...inherited, ...assertionEnvironment(output, `program-${i}.jsonl`), ...environment },
        // Its own process group: Ctrl-C must reach only the control process, which stops the nodes.
        detached: true,
      };
      const words = [...wrapper, ...serverWrapper(spec), ...argv];
      return spawnLogged(words, options, { onStdout: onLine, onStderr: onLine });
    });
    const children = programs.map(({ child }) => child);
    if (children.some(({ pid }) => pid === undefined)) {
      signalTree(pidsOf(children), 'SIGKILL');
      assertions.close();
      throw new StartError('node-died', spec.id, `cannot be started: ${run[0]} was not found`);
    }
    return new ServerProcess(spec, programs, lastLines, events, assertions);
  }

  get lastWords(): string {
    return lastLogLines(withoutFenceEcho(this.#lastLines));
  }

  exitReason(status: string): string {
    return exitReason(status, this.#lastLines);
  }

  crash(exit: ProcessExit): Crash {
    return serverCrash(exit, this.#lastLines);
  }

  signal(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    signalTree(this.#roots(), signal);
  }

  requestStop(signal: NodeJS.Signals): void {
    this.#children[0]!.kill(signal);
  }

  isStopped(): boolean {
    return isTreeStopped(this.#roots());
  }

  isRunning(): boolean {
    return isTreeRunning(this.#roots());
  }

  /** The control process reads a server's clock, through the target's `readClock`. */
  async clocks(): Promise<null> {
    return null;
  }

  /** A daemon has been re-parented, so only the marker in its environment ties it to this node. */
  #roots(): number[] {
    return [...new Set([...pidsOf(this.#children), ...markedPids(this.#spec.marker)])];
  }

  /** When one program exits, kills the others. Resolves to the exit status of the first. */
  async #end(programs: readonly LoggedProgram[]): Promise<ProcessExit> {
    const ends = programs.map(({ ended }) => ended);
    const first = await Promise.race(ends);
    this.signal('SIGKILL');
    await Promise.all(ends);
    for (const { pid } of this.#children) killOrphansOf(pid!);
    return first;
  }

  async #listens(): Promise<number> {
    const { id, listen } = this.#spec;
    while (listen.port !== NO_PORT && !(await isOpen(listen))) {
      if (this.#isGone) {
        const { code, signal } = await this.exited;
        const status = signal ?? exitCodeText(code);
        const hint = code === 0 ? CLEAN_EXIT_HINT : '';
        const predicate = `exited before it opened port ${listen.port} (${status}); ${this.lastWords}${hint}`;
        const problem = commandExitProblem(this.#spec, this.#spec.command.run, code, this.#lastLines);
        throw new StartError('node-died', id, predicate).explain(problem);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return listen.port;
  }
}

function pidsOf(children: readonly ChildProcess[]): number[] {
  return children.flatMap(({ pid, exitCode, signalCode }) =>
    pid === undefined || exitCode !== null || signalCode !== null ? [] : [pid],
  );
}

/** Whether the address accepts TCP connections. */
export function isOpen({ host, port }: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (isAccepted: boolean) => {
      socket.destroy();
      resolve(isAccepted);
    };
    socket.once('connect', () => end(true)).once('error', () => end(false));
    socket.setTimeout(1000, () => end(false));
  });
}
