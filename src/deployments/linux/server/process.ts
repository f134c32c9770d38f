/**
 * One incarnation of an external server: its programs, their descendants, and the daemons they spawned. It
 * has started when its port is open, and has ended as soon as any of its programs exits.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { connect } from 'node:net';
import { FaultlineError } from '../../../core/errors.ts';
import type { Address } from '../../../env/real/dialler.ts';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import { EXIT_LINES, exitReason, lastLogLines } from '../../server/exit-reason.ts';
import { AssertionFiles, assertionEnvironment } from '../assertion-files.ts';
import type { Incarnation, IncarnationEvents, ProcessExit } from '../incarnation.ts';
import { afterPipesDrain } from '../pipe-drain.ts';
import { killOrphansOf, type ProcessRef, refOf } from '../proc.ts';
import { isTreeRunning, isTreeStopped, signalTree } from '../process-tree.ts';
import { markedPids } from '../resources.ts';
import { environmentOf, NO_PORT, type ServerSpec } from './spec.ts';
import { serverWrapper } from './wrapper.ts';

const POLL_MS = 20;

export class ServerProcess implements Incarnation {
  readonly ref: ProcessRef;
  readonly listening: Promise<number>;
  readonly exited: Promise<ProcessExit>;
  readonly #spec: ServerSpec;
  readonly #children: readonly ChildProcess[];
  readonly #events: IncarnationEvents;
  readonly #lastLines: string[] = [];
  #isGone = false;

  private constructor(
    spec: ServerSpec,
    children: readonly ChildProcess[],
    events: IncarnationEvents,
    assertions: AssertionFiles,
  ) {
    this.#spec = spec;
    this.#children = children;
    this.#events = events;
    const { pid } = children[0]!;
    this.ref = refOf(pid!) ?? { pid: pid!, startTicks: '' };
    for (const child of children) this.#readLines(child);
    this.exited = this.#end().finally(() => assertions.close());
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
    const environment = environmentOf(spec);
    // Outside the data directory, which disk faults may hit.
    const output = `${spec.dataDirectory}.assertions`;
    const assertions = new AssertionFiles(output, (line) => events.onLog(line), spec.user);
    const children = [run, ...beside].map((argv, i) => {
      const [program, ...args] = [...wrapper, ...serverWrapper(spec), ...argv];
      const child = spawn(program!, args, {
        cwd: spec.dataDirectory,
        env: { ...process.env, ...assertionEnvironment(output, `program-${i}.jsonl`), ...environment },
        // Its own process group: Ctrl-C must reach only the control process, which stops the nodes.
        detached: true,
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      child.once('error', (error) => events.onLog(`cannot be started: ${error.message}`));
      return child;
    });
    if (children.some(({ pid }) => pid === undefined)) {
      signalTree(pidsOf(children), 'SIGKILL');
      assertions.close();
      throw new FaultlineError('node-died', `node ${spec.id} cannot be started: ${run[0]} was not found`);
    }
    return new ServerProcess(spec, children, events, assertions);
  }

  get lastWords(): string {
    return lastLogLines(this.#lastLines);
  }

  exitReason(status: string): string {
    return exitReason(status, this.#lastLines);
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

  #readLines(child: ChildProcess): void {
    for (const stream of [child.stdout!, child.stderr!]) {
      const lines = new LineSplitter((line) => this.#onLog(line));
      stream.setEncoding('utf8').on('data', (text: string) => lines.push(text));
      stream.on('close', () => lines.end());
    }
  }

  #onLog(line: string): void {
    if (line.trim() === '') return;
    this.#lastLines.push(line);
    if (this.#lastLines.length > EXIT_LINES) this.#lastLines.shift();
    this.#events.onLog(line);
  }

  /** When one program exits, kills the others. Resolves to the exit status of the first. */
  async #end(): Promise<ProcessExit> {
    const ends = this.#children.map(endOf);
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
        const status =
          signal ?? `exit code ${code}${code === 0 ? '; a server must stay in the foreground' : ''}`;
        const message = `node ${id} exited before it opened port ${listen.port} (${status}); ${this.lastWords}`;
        throw new FaultlineError('node-died', message);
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

function endOf(child: ChildProcess): Promise<ProcessExit> {
  child.once('exit', () =>
    afterPipesDrain(() => {
      child.stdout?.destroy();
      child.stderr?.destroy();
    }).unref(),
  );
  return new Promise((resolve) => child.once('close', (code, signal) => resolve({ code, signal })));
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
