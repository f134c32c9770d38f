/**
 * A client that is a separate program, in any language. It reads one JSON object per line on standard input,
 * first its node and then the operations, and replies to each with one line on standard output. See
 * docs/reference/line-protocol.md.
 */
import type { AsyncClient } from '../../../core/client.ts';
import type { Completion, CompletionType, Invocation } from '../../../core/history/op.ts';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { CommandLine, ServerNode } from '../../../target/server-target.ts';
import { exitReason, retainLine } from '../../server/exit-reason.ts';
import type { ClientLauncher, ClientProcess } from './client-process.ts';

const TYPES: readonly CompletionType[] = ['ok', 'fail', 'info'];

interface Waiting {
  readonly resolve: (completion: Completion) => void;
  readonly reject: (error: Error) => void;
}

export interface LineClientOptions {
  readonly command: CommandLine;
  readonly launch: ClientLauncher;
  readonly node: ServerNode;
  /** Receives each line of its standard error. */
  readonly onLog: (text: string) => void;
  /** It has replied to an operation. */
  readonly onReply: () => void;
}

export class LineClient implements AsyncClient {
  /** Resolves when it has replied to the first line. */
  readonly ready: Promise<unknown>;
  readonly #child: ClientProcess;
  readonly #name: string;
  readonly #onReply: () => void;
  readonly #lastLines: string[] = [];
  #waiting: Waiting | null = null;
  #end: Error | null = null;

  constructor({ command, launch, node, onLog, onReply }: LineClientOptions) {
    this.#onReply = onReply;
    this.#name = command.join(' ');
    const answers = new LineSplitter((line) => this.#onLine(line));
    const log = new LineSplitter((line) => {
      retainLine(this.#lastLines, line);
      onLog(line);
    });
    this.#child = launch({
      onStdout: (text) => answers.push(text),
      onStderr: (text) => log.push(text),
      onEnd: (how) => this.#ended(how),
    });
    this.ready = this.#ask(node);
    // The caller that takes this client from the pool sees the error.
    this.ready.catch(() => {});
  }

  /** Undefined if the client program is simulated, or has ended. */
  get pid(): number | undefined {
    return this.#end === null ? this.#child.pid : undefined;
  }

  invoke({ f, key, value }: Invocation): Promise<Completion> {
    const reply = this.#ask({ f, key: key ?? null, value: value ?? null });
    // The caller sees the error.
    reply.then(this.#onReply, () => {});
    return reply;
  }

  close(): void {
    this.#child.kill();
  }

  #ask(what: object): Promise<Completion> {
    return new Promise((resolve, reject) => {
      if (this.#end !== null) {
        reject(this.#end);
        return;
      }
      this.#waiting = { resolve, reject };
      this.#child.write(`${JSON.stringify(what)}\n`);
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
    const why = this.#lastLines.length === 0 ? ` (${how})` : `: ${exitReason(how, this.#lastLines)}`;
    this.#end ??= new Error(`the client "${this.#name}" has ended${why}`);
    this.#waiting?.reject(this.#end);
    this.#waiting = null;
  }
}
