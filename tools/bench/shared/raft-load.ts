/**
 * Reads and writes of `raft` over one connection per node: as single requests with a session each, or in
 * batches.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import { Batcher } from '../../../targets/raft/batcher.ts';
import { Caller, laneOf } from '../../../targets/raft/caller.ts';
import type { Message } from '../../../targets/raft/messages.ts';
import { reads, transaction } from '../../../targets/raft/store/requests.ts';
import type { Issue } from './closed-loop.ts';
import { keyOf, VALUE } from './put-load.ts';

function getOf(number: number): Uint8Array {
  return reads([{ f: 'get', key: keyOf(number) }]);
}

function putOf(number: number, keys?: number): Uint8Array {
  return transaction({ do: [{ f: 'put', key: keyOf(number, keys), value: VALUE }] });
}

export class RaftLoad {
  readonly #callers: Caller[];
  /** The idle sessions. */
  readonly #idle: Caller[];

  constructor(env: Env<Message>, node: NodeId, window: number) {
    this.#callers = Array.from({ length: window }, (_, lane) => new Caller(env, node, lane));
    this.#idle = [...this.#callers];
  }

  readonly get: Issue = (number, done) => {
    const caller = this.#idle.pop()!;
    caller.query(getOf(number), () => this.#end(caller, done));
  };

  readonly put: Issue = (number, done) => {
    const caller = this.#idle.pop()!;
    caller.command(putOf(number), () => this.#end(caller, done));
  };

  #end(caller: Caller, done: () => void): void {
    this.#idle.push(caller);
    done();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'reply') this.#callers[laneOf(message.session)]!.onReply(from, message);
  }
}

export class BatchedLoad {
  readonly #batcher: Batcher;
  readonly #keys: number | undefined;

  /** `keys`: the number of keys to write; by default that of `put-load.ts`. */
  constructor(env: Env<Message>, node: NodeId, keys?: number) {
    this.#batcher = new Batcher(env, node);
    this.#keys = keys;
  }

  readonly get: Issue = (number, done) => this.#batcher.query(getOf(number), done);
  readonly put: Issue = (number, done) => this.#batcher.command(putOf(number, this.#keys), done);

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'reply') this.#batcher.onReply(from, message);
  }
}
