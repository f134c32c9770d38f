/**
 * One incarnation of a program on `Env`, as an OS process. Its standard output carries control reports mixed
 * with its log. It exits when its standard input is closed.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { type Crash, errorFields, statusFields, withNestedError } from '../../core/crash.ts';
import { FaultlineError } from '../../core/errors.ts';
import { parseLogEvent } from '../../core/log-event.ts';
import { framesOf } from '../../core/stack.ts';
import { HEAP_FLAGS } from '../../env/real/heap.ts';
import {
  type HostClocks,
  type HostReport,
  type HostSpec,
  LineSplitter,
  parseReport,
} from '../../env/real/host-protocol.ts';
import { serverCrash } from '../server/exit-reason.ts';
import type { Incarnation, IncarnationEvents, ProcessExit } from './incarnation.ts';
import { HOST_PATH } from './paths.ts';
import { afterPipesDrain } from './pipe-drain.ts';
import { isStopped, type ProcessRef, refOf, stateOf } from './proc.ts';

const LAST_LINES = 20;
const LAST_WORDS_MAX = 500;

export class NodeProcess implements Incarnation {
  readonly ref: ProcessRef;
  /** Resolves to the port once the program has started. Rejects if the process exits first. */
  readonly listening: Promise<number>;
  readonly exited: Promise<ProcessExit>;
  readonly #child: ChildProcess;
  readonly #node: string;
  readonly #events: IncarnationEvents;
  readonly #lastLines: string[] = [];
  #failure: FaultlineError | null = null;
  #onListening: (port: number) => void = () => {};
  /** Pending clock requests, in order. */
  readonly #clockRequests: ((clocks: HostClocks | null) => void)[] = [];

  private constructor(node: string, child: ChildProcess, events: IncarnationEvents) {
    this.#node = node;
    this.#child = child;
    this.#events = events;
    this.ref = refOf(child.pid!) ?? { pid: child.pid!, startTicks: '' };
    this.#readLines();
    this.exited = new Promise((resolve) => {
      child.once('exit', () => afterPipesDrain(() => this.#closePipes()).unref());
      child.once('close', (code, signal) => resolve({ code, signal }));
    });
    void this.exited.then(events.onExit);
    this.listening = new Promise((resolve, reject) => {
      this.#onListening = resolve;
      void this.exited.then((exit) => reject(this.#startError(exit)));
    });
    // If no caller awaits this, `onExit` still reports the exit.
    this.listening.catch(() => {});
  }

  /**
   * `wrapper` is an argv prefix that sets something up and then executes the node's program. It may be empty.
   */
  static spawn(spec: HostSpec, events: IncarnationEvents, wrapper: readonly string[]): NodeProcess {
    const { entryPoint = HOST_PATH } = spec;
    const [program, ...args] = [
      ...wrapper,
      process.execPath,
      ...HEAP_FLAGS,
      entryPoint,
      JSON.stringify(spec),
    ];
    const child = spawn(program!, args, {
      cwd: spec.dataDirectory,
      // Its own process group: Ctrl-C must reach only the control process, which stops the nodes.
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    if (child.pid === undefined) {
      // The error is emitted asynchronously, and would be uncaught without a listener.
      child.once('error', (error) => events.onLog(`cannot be started: ${error.message}`));
      throw new FaultlineError('cannot-spawn', `the system refused to start a process for node ${spec.id}`);
    }
    return new NodeProcess(spec.id, child, events);
  }

  /** The most relevant line of its log, for error messages. */
  get lastWords(): string {
    const crashed = this.#crashedEvent;
    if (crashed !== undefined) return `it crashed: ${crashed.error}`;
    // If the program failed to load, Node prints the error, then its stack and its version.
    const line = this.#lastLines.find((each) => /^\w*Error\b/.test(each)) ?? this.#lastLines.at(-1);
    return line === undefined ? 'it logged nothing' : `last log line: ${line.slice(0, LAST_WORDS_MAX)}`;
  }

  exitReason(status: string): string {
    const crashed = this.#crashedEvent;
    return crashed === undefined ? `${status}; ${this.lastWords}` : `${crashed.error} (${status})`;
  }

  crash(exit: ProcessExit): Crash {
    const crashed = this.#crashedEvent;
    if (crashed === undefined) return serverCrash(exit, this.#lastLines);
    const message = String(crashed.error);
    const own = errorFields(crashed.errorClass as string | undefined, message, framesOf(crashed));
    const fields = withNestedError(own, crashed.nestedError as string | undefined);
    return { source: 'handler', ...fields, ...statusFields(exit), output: [message] };
  }

  /** The fields of the event that the host logs when the program throws. */
  get #crashedEvent(): Readonly<Record<string, unknown>> | undefined {
    return this.#lastLines.map(parseLogEvent).findLast((event) => event?.name === 'crashed')?.fields;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  requestStop(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  isStopped(): boolean {
    return isStopped(this.ref.pid);
  }

  isRunning(): boolean {
    return stateOf(this.ref.pid) !== 'T';
  }

  /** Its clocks as it reads them, or null if it exits before it replies. */
  clocks(): Promise<HostClocks | null> {
    return new Promise((resolve) => {
      this.#clockRequests.push(resolve);
      void this.exited.then(() => resolve(null));
      this.#child.stdin!.write('clocks\n');
    });
  }

  #readLines(): void {
    const log = new LineSplitter((line) => this.#onLog(line));
    const out = new LineSplitter((line) => {
      const report = parseReport(line);
      if (report === null) this.#onLog(line);
      else this.#onReport(report);
    });
    this.#child.stdin!.on('error', () => {});
    this.#child.stdout!.setEncoding('utf8').on('data', (text: string) => out.push(text));
    this.#child.stderr!.setEncoding('utf8').on('data', (text: string) => log.push(text));
    this.#child.stdout!.on('close', () => out.end());
    this.#child.stderr!.on('close', () => log.end());
  }

  #onLog(line: string): void {
    this.#lastLines.push(line);
    if (this.#lastLines.length > LAST_LINES) this.#lastLines.shift();
    this.#events.onLog(line);
  }

  #onReport(report: HostReport): void {
    if (report.control === 'listening') this.#onListening(report.port);
    else if (report.control === 'status') this.#events.onRole(report.role);
    else if (report.control === 'clocks') this.#clockRequests.shift()?.(report);
    else this.#failure = new FaultlineError(report.code, `node ${this.#node}: ${report.errorText}`);
  }

  #startError({ code, signal }: ProcessExit): FaultlineError {
    if (this.#failure !== null) return this.#failure;
    const how = signal === null ? `exit code ${code}` : signal;
    const errorText = `node ${this.#node} ended while it was starting (${how}); ${this.lastWords}`;
    return new FaultlineError('node-died', errorText);
  }

  #closePipes(): void {
    for (const pipe of [this.#child.stdin, this.#child.stdout, this.#child.stderr]) pipe?.destroy();
  }
}
