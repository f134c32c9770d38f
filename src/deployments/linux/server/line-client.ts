/**
 * A client that is a separate program, in any language. It reads one JSON object per line on standard input,
 * first its node and then the operations, and replies to each with one line on standard output. See
 * docs/reference/line-protocol.md.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { AsyncClient } from '../../../core/client.ts';
import type { Completion, CompletionType, Invocation } from '../../../core/history/op.ts';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { CommandLine, ServerNode } from '../../../target/server-target.ts';

const TYPES: readonly CompletionType[] = ['ok', 'fail', 'info'];

interface Waiting {
  readonly resolve: (completion: Completion) => void;
  readonly reject: (error: Error) => void;
}

export interface LineClientOptions {
  readonly command: CommandLine;
  readonly node: ServerNode;
  /** Receives each line of its standard error. */
  readonly onLog: (text: string) => void;
}

export class LineClient implements AsyncClient {
  /** Resolves when it has replied to the first line. */
  readonly ready: Promise<unknown>;
  readonly #child: ChildProcess;
  readonly #name: string;
  #waiting: Waiting | null = null;
  #end: Error | null = null;

  constructor({ command, node, onLog }: LineClientOptions) {
    const [program, ...args] = command;
    this.#name = command.join(' ');
    // It exits when its standard input is closed, which the kernel does however we exit.
    this.#child = spawn(program!, args, { stdio: ['pipe', 'pipe', 'pipe'] });
    const { stdin, stdout, stderr } = this.#child;
    const answers = new LineSplitter((line) => this.#onLine(line));
    const log = new LineSplitter(onLog);
    stdout!.setEncoding('utf8').on('data', (text: string) => answers.push(text));
    stderr!.setEncoding('utf8').on('data', (text: string) => log.push(text));
    stdin!.on('error', () => {});
    this.#child.once('error', (error) => this.#ended(error.message));
    this.#child.once('close', (code, signal) => this.#ended(signal ?? `exit code ${code}`));
    this.ready = this.#ask(node);
    // The caller that takes this client from the pool sees the error.
    this.ready.catch(() => {});
  }

  invoke({ f, key, value }: Invocation): Promise<Completion> {
    return this.#ask({ f, key: key ?? null, value: value ?? null });
  }

  close(): void {
    this.#child.stdin!.end();
    this.#child.kill('SIGKILL');
  }

  #ask(what: object): Promise<Completion> {
    return new Promise((resolve, reject) => {
      if (this.#end !== null) {
        reject(this.#end);
        return;
      }
      this.#waiting = { resolve, reject };
      this.#child.stdin!.write(`${JSON.stringify(what)}\n`);
    });
  }

  #onLine(line: string): void {
    const waiting = this.#waiting;
    this.#waiting = null;
    try {
      const { type, value, error, message } = JSON.parse(line) as Completion;
      if (!TYPES.includes(type)) throw new Error('no type');
      waiting?.resolve({
        type,
        ...(value === undefined ? {} : { value }),
        ...(error === undefined ? {} : { error }),
        ...(message === undefined ? {} : { message }),
      });
    } catch {
      const message = `expected {"type": "ok", "fail" or "info", …} on one line, not ${line.slice(0, 200)}`;
      waiting?.reject(new Error(`the client "${this.#name}" sent an invalid reply: ${message}`));
    }
  }

  #ended(how: string): void {
    this.#end ??= new Error(`the client "${this.#name}" has ended (${how})`);
    this.#waiting?.reject(this.#end);
    this.#waiting = null;
  }
}
