/**
 * Connects one incarnation of a user's program to the network: it writes messages to the program's standard
 * input, sends what the program prints, and performs the `init` handshake. It works the same for a real
 * process and a simulated one.
 */

import type { NodeId } from '../../core/node.ts';
import { clipped } from '../../core/wording.ts';
import type { Env, NodeProgram } from '../../env/env.ts';
import { type JsonObject, parseTyped } from '../../target/maelstrom/json.ts';
import { isClient, Message, SETUP } from '../../target/maelstrom/message.ts';
import { LineBuffer } from './line-buffer.ts';
import { replyProblem } from './reply-shape.ts';
import { SERVICES } from './services.ts';
import { topologyOf } from './topology.ts';

const CLIENT_NAME = /^c\d+$/;
/** The timeout is counted in ticks, so that the time for which a node is paused does not count. */
const TICK_MS = 100;
export const MESSAGE_CHARS_MAX = 16 * 1024 * 1024;
/** A node floods if it prints this many lines within the window, and a thousand times what it received. */
export const FLOOD_LINES = 100_000;
const FLOOD_RATIO = 1000;
const FLOOD_WINDOW_MS = 10_000;
const EXCERPT_CHARS = 200;
/** The default limit of Go's `bufio.Scanner`, with which Maelstrom's Go library reads its input. */
const GO_LINE_BYTES_MAX = 64 * 1024;

export interface ExitStatus {
  /** Null if a signal ended the program. */
  readonly code: number | null;
  readonly signal: string | null;
}

export interface ProgramEvents {
  onStdout(text: string): void;
  /** The program ended by itself. */
  onExit(exit: ExitStatus): void;
}

export type ViolationType = 'node-exit' | 'malformed-message' | 'unknown-address' | 'no-init' | 'flood';

/** What a deployment provides besides the `Env`. */
export interface ProgramHost {
  readonly workload: string;
  /** Starts the program, and returns a function that writes to its standard input. */
  launch(events: ProgramEvents): (text: string) => void;
  /** The handshake is complete. */
  onReady(): void;
  /**
   * Ends the run. `what` continues a sentence that starts with the node's name. `isSilent`: the node has
   * printed nothing wrong, and may only be slow. `exit` is set for `node-exit`.
   */
  onViolation(type: ViolationType, what: string, isSilent: boolean, exit?: ExitStatus): void;
}

export interface BridgeEnv extends Env<Message> {
  readonly host: ProgramHost;
}

export class NodeBridge implements NodeProgram<Message> {
  readonly #env: BridgeEnv;
  readonly #servers: ReadonlySet<NodeId>;
  readonly #stdout = new LineBuffer((line) => this.#onLine(line));
  /** The requests of the handshake that have no reply yet. The first is in flight. */
  readonly #handshake: JsonObject[];
  /** Client requests wait for the handshake. */
  readonly #held: Message[] = [];
  #write: (text: string) => void = () => {};
  #window = { startMs: 0, printed: 0, received: 0 };
  #longestInputChars = 0;
  #hasFailed = false;

  constructor(env: BridgeEnv) {
    const { id, nodes, settings, host } = env;
    this.#env = env;
    this.#servers = new Set([...nodes, ...Object.keys(SERVICES)]);
    this.#handshake = [{ type: 'init', node_id: id, node_ids: nodes, msg_id: 1 }];
    if (host.workload === 'broadcast')
      this.#handshake.push({
        type: 'topology',
        topology: topologyOf(String(settings.topology), nodes),
        msg_id: SETUP.lastMsgId,
      });
  }

  onStart(): void {
    this.#write = this.#env.host.launch({
      onStdout: (text) => this.#onStdout(text),
      onExit: (exit) => {
        const how = exit.signal === null ? `with code ${exit.code}` : `on ${exit.signal}`;
        this.#fail('node-exit', `exited ${how}${this.#longLineHint()}`, false, exit);
      },
    });
    this.#continueHandshake();
  }

  onMessage(_: NodeId, message: Message): void {
    this.#window.received++;
    const { line } = message;
    this.#longestInputChars = Math.max(this.#longestInputChars, line.length);
    if (this.#handshake.length > 0 && isClient(message.src)) this.#held.push(message);
    else this.#write(line);
  }

  #longLineHint(): string {
    if (this.#longestInputChars <= GO_LINE_BYTES_MAX) return '';
    const limit = `Maelstrom's Go library stops at one above ${GO_LINE_BYTES_MAX} bytes`;
    return `; it was sent a message of ${this.#longestInputChars} characters, and ${limit}`;
  }

  #continueHandshake(): void {
    const [request] = this.#handshake;
    if (request === undefined) {
      this.#env.host.onReady();
      for (const message of this.#held.splice(0)) this.#write(message.line);
      return;
    }
    this.#awaitReply(request, Math.ceil((1000 * Number(this.#env.settings['init-timeout'])) / TICK_MS));
    this.#write(Message.of(SETUP.client, this.#env.id, request).line);
  }

  #awaitReply(request: JsonObject, ticks: number): void {
    if (this.#handshake[0] !== request) return;
    if (ticks > 0) {
      this.#env.after(TICK_MS, () => this.#awaitReply(request, ticks - 1));
      return;
    }
    const { partial } = this.#stdout;
    const hint =
      partial === ''
        ? `it must print ${request.type}_ok with in_reply_to, and flush standard output`
        : `its last output has no newline: ${excerpt(partial)}`;
    const timeoutS = this.#env.settings['init-timeout'];
    this.#fail('no-init', `did not reply to ${request.type} within ${timeoutS} s; ${hint}`, partial === '');
  }

  #onStdout(text: string): void {
    if (this.#hasFailed) return;
    this.#stdout.push(text);
    const { partial } = this.#stdout;
    if (partial.length > MESSAGE_CHARS_MAX)
      this.#fail(
        'flood',
        `printed more than ${MESSAGE_CHARS_MAX} characters without a newline: ${excerpt(partial)}`,
      );
  }

  #onLine(line: string): void {
    if (this.#hasFailed || this.#floods(line)) return;
    const message = Message.parse(line);
    if (typeof message === 'string') {
      const hint = 'standard output is for messages only, one per line; log to standard error';
      this.#fail('malformed-message', `printed a line that ${message}: ${excerpt(line)}; ${hint}`);
    } else if (!this.#exists(message.dest)) this.#failAddress('to', message.dest, line);
    else if (!this.#exists(message.src)) this.#failAddress('from', message.src, line);
    else if (this.#isHandshakeReply(message)) this.#onHandshakeReply(message);
    else this.#env.send(message.dest, message);
  }

  #isHandshakeReply(message: Message): boolean {
    const [request] = this.#handshake;
    if (request === undefined || message.dest !== SETUP.client) return false;
    return (message.body.in_reply_to ?? request.msg_id) === request.msg_id;
  }

  #onHandshakeReply({ bodyText }: Message): void {
    const request = this.#handshake[0]!;
    const body = parseTyped(bodyText) as JsonObject;
    // Maelstrom validates all fields of `topology_ok`, but not those of `init_ok`.
    const isWellFormed =
      request.type === 'init' ? body.type === 'init_ok' : replyProblem(body, 'topology_ok', {}) === undefined;
    if (isWellFormed && body.in_reply_to === request.msg_id) {
      this.#handshake.shift();
      this.#continueHandshake();
      return;
    }
    const expected = `{"type":"${request.type}_ok","in_reply_to":${request.msg_id}}`;
    this.#fail('no-init', `replied to ${request.type} with ${excerpt(bodyText)} instead of ${expected}`);
  }

  #floods(line: string): boolean {
    const nowMs = this.#env.monotonic();
    if (nowMs - this.#window.startMs > FLOOD_WINDOW_MS)
      this.#window = { startMs: nowMs, printed: 0, received: 0 };
    const printed = ++this.#window.printed;
    const { received } = this.#window;
    if (printed < FLOOD_LINES || printed < FLOOD_RATIO * received) return false;
    const counts = `${printed} lines within ${FLOOD_WINDOW_MS / 1000} s, for ${received} received`;
    this.#fail('flood', `flooded standard output with ${counts}; the last one: ${excerpt(line)}`);
    return true;
  }

  #exists(address: NodeId): boolean {
    return this.#servers.has(address) || CLIENT_NAME.test(address);
  }

  #failAddress(direction: 'to' | 'from', address: string, line: string): void {
    const { nodes } = this.#env;
    const known = nodes.length > 5 ? `${nodes[0]} to ${nodes.at(-1)}` : nodes.join(', ');
    const services = Object.keys(SERVICES).join(', ');
    this.#fail(
      'unknown-address',
      `sent a message ${direction} the unknown address ${excerpt(JSON.stringify(address))}: ${excerpt(line)}; ` +
        `the nodes are ${known}, and the services ${services}`,
    );
  }

  #fail(type: ViolationType, what: string, isSilent = false, exit?: ExitStatus): void {
    if (!this.#hasFailed) this.#env.host.onViolation(type, what, isSilent, exit);
    this.#hasFailed = true;
  }
}

function excerpt(text: string): string {
  return clipped(text, EXCERPT_CHARS);
}
