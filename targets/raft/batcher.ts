/**
 * Client-side batching of independent requests. Requests issued in one turn of the event loop, or while
 * others are in flight, are sent together as one request and one log entry. This amortizes the per-request
 * cost under load. An idle client waits only for the end of the turn.
 */
import type { Env, NodeId } from '../../src/index.ts';
import { Caller, laneOf, type ResponseCallback } from './caller.ts';
import type { Message, Reply } from './messages.ts';
import { batch } from './store/requests.ts';
import { splitBatch } from './store/responses.ts';

/** Batches in flight: the next one is sent while the previous one is being synced. */
const LANES = 2;
const REQUESTS_MAX = 1024;

interface QueuedRequest {
  readonly body: Uint8Array;
  readonly done: ResponseCallback;
}

export class Batcher {
  readonly #env: Env<Message>;
  readonly #callers: readonly Caller[];
  /** Callers with no request in flight. */
  readonly #idle: Caller[];
  #commands: QueuedRequest[] = [];
  #queries: QueuedRequest[] = [];
  /** `#sendAll` is about to run, so further requests just join the queue. */
  #isSendDue = false;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#callers = Array.from({ length: LANES }, (_, lane) => new Caller(env, node, lane));
    // With one request at a time, only lane 0 is used.
    this.#idle = this.#callers.toReversed();
  }

  /** Submits a command, which is applied at most once. */
  command(body: Uint8Array, done: ResponseCallback): void {
    this.#commands.push({ body, done });
    this.#sendSoon();
  }

  /** Submits a linearizable read. */
  query(body: Uint8Array, done: ResponseCallback): void {
    this.#queries.push({ body, done });
    this.#sendSoon();
  }

  /** Sent at once, the first requests of a burst would take all lanes, and the rest wait a round trip. */
  #sendSoon(): void {
    if (this.#isSendDue || this.#idle.length === 0) return;
    this.#isSendDue = true;
    this.#env.after(0, this.#sendAll);
  }

  readonly #sendAll = (): void => {
    this.#isSendDue = false;
    while (this.#idle.length > 0) {
      const commands = this.#commands.splice(0, REQUESTS_MAX);
      const queries = this.#queries.splice(0, REQUESTS_MAX);
      // If there are commands anyway, the cheapest way to serve queries is in the same log entry.
      if (commands.length > 0) this.#send('command', [...commands, ...queries]);
      else if (queries.length > 0) this.#send('query', queries);
      else return;
    }
  };

  #send(kind: 'command' | 'query', requests: readonly QueuedRequest[]): void {
    const caller = this.#idle.pop()!;
    caller[kind](batch(requests.map(({ body }) => body)), (response) => {
      const each = response === null ? null : splitBatch(response);
      // Hold back requests issued by the callbacks, so that they form one batch.
      this.#isSendDue = true;
      for (let i = 0; i < requests.length; i++) requests[i]!.done(each === null ? null : each[i]!);
      this.#idle.push(caller);
      this.#sendAll();
    });
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#callers[laneOf(reply.session)]?.onReply(from, reply);
  }

  cancel(): void {
    this.#commands = [];
    this.#queries = [];
    for (const caller of this.#callers) caller.cancel();
  }
}
