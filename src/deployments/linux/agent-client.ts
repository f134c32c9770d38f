/** The control process's connection to an agent: sends calls, receives events, and renews the lease. */

import type { Crash } from '../../core/crash.ts';
import { FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import { LineSplitter } from '../../env/real/host-protocol.ts';
import { StartError } from '../server/start-error.ts';
import type { AgentStreams } from './machine.ts';
import type { Contact } from './network/protocol.ts';
import {
  type AgentCalls,
  type Answer,
  type Argument,
  type FromAgent,
  formatLine,
  LEASE_RENEWAL_MS,
  type ToAgent,
} from './protocol.ts';

/** The timeout of a call, in addition to the time that the caller expects it to take. */
const ANSWER_MS_MAX = 60_000;
const LAST_LINES = 5;

export interface AgentEvents {
  onLog(text: string): void;
  onRole?(role: string): void;
  /** A sidecar holds a new connection until it gets the call `decideEgress`. */
  onContact?(contact: Contact): void;
  onGone?(): void;
  onBroke?(reason: string, crash: Crash): void;
  /** The agent exited unexpectedly, so its node can no longer be controlled. */
  onLost(error: FaultlineError): void;
}

interface Open {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: FaultlineError) => void;
}

export class AgentClient<Calls = AgentCalls> {
  readonly #node: NodeId;
  readonly #streams: AgentStreams;
  readonly #events: AgentEvents;
  readonly #open = new Map<number, Open>();
  readonly #errorLines: string[] = [];
  readonly #renewal: NodeJS.Timeout;
  #calls = 0;
  #isClosing = false;
  #lost: FaultlineError | null = null;

  constructor(node: NodeId, streams: AgentStreams, events: AgentEvents) {
    this.#node = node;
    this.#streams = streams;
    this.#events = events;
    streams.input.on('error', () => {});
    const lines = new LineSplitter((line) => this.#onLine(line));
    const errorLines = new LineSplitter((line) => this.#onErrorLine(line));
    streams.output.setEncoding('utf8').on('data', (text: string) => lines.push(text));
    streams.errors.setEncoding('utf8').on('data', (text: string) => errorLines.push(text));
    this.#renewal = setInterval(() => this.#send({ renew: true }), LEASE_RENEWAL_MS).unref();
    void streams.ended.then((how) => this.#onEnded(how));
  }

  /** Rejects with a `FaultlineError` if the call fails or times out, or the agent is gone. */
  async call<N extends keyof Calls & string>(
    call: N,
    argument: Argument<N, Calls>,
    expectedMs = 0,
  ): Promise<Answer<N, Calls>> {
    const timeoutMs = ANSWER_MS_MAX + expectedMs;
    if (this.#lost !== null) throw this.#lost;
    const id = this.#calls++;
    const late = setTimeout(() => {
      const errorText = `the agent of ${this.#node} did not answer "${call}" within ${timeoutMs / 1000} s`;
      this.#open.get(id)?.reject(new FaultlineError('agent-silent', errorText));
    }, timeoutMs);
    try {
      return await new Promise((resolve, reject) => {
        this.#open.set(id, { resolve: (answer) => resolve(answer as Answer<N, Calls>), reject });
        this.#send({ id, call, argument });
      });
    } finally {
      clearTimeout(late);
      this.#open.delete(id);
    }
  }

  /** Makes the agent stop its node, heal all faults and exit. Resolves when it has exited. */
  async close(): Promise<void> {
    this.#isClosing = true;
    clearInterval(this.#renewal);
    this.#streams.input.end();
    await this.#streams.ended;
  }

  #send(message: ToAgent): void {
    if (this.#streams.input.writable) this.#streams.input.write(formatLine(message));
  }

  #onLine(line: string): void {
    let message: FromAgent;
    try {
      message = JSON.parse(line) as FromAgent;
    } catch {
      this.#onErrorLine(line);
      return;
    }
    if ('log' in message) this.#events.onLog(message.log);
    else if ('role' in message) this.#events.onRole?.(message.role);
    else if ('contact' in message) this.#events.onContact?.(message.contact);
    else if ('gone' in message) this.#events.onGone?.();
    else if ('broke' in message) this.#events.onBroke?.(message.broke, message.crash);
    else if ('answer' in message) this.#open.get(message.id)?.resolve(message.answer);
    else if (message.predicate !== undefined)
      this.#open
        .get(message.id)
        ?.reject(new StartError(message.code, this.#node, message.predicate).advise(message.toInstall));
    else this.#open.get(message.id)?.reject(new FaultlineError(message.code, message.errorText));
  }

  #onErrorLine(line: string): void {
    this.#errorLines.push(line);
    if (this.#errorLines.length > LAST_LINES) this.#errorLines.shift();
  }

  #onEnded(how: string): void {
    clearInterval(this.#renewal);
    this.#lost = this.#lostError(how);
    for (const { reject } of this.#open.values()) reject(this.#lost);
    if (!this.#isClosing) this.#events.onLost(this.#lost);
  }

  #lostError(how: string): FaultlineError {
    const last = this.#errorLines.findLast((line) => /\w/.test(line));
    const said = last === undefined ? '' : `; last error output: ${last}`;
    return new FaultlineError('agent-lost', `the agent of ${this.#node} is gone (${how})${said}`);
  }
}
