/**
 * Reads and writes of the eventual part of `kv`, each served by one replica, over one connection per node.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import type { Message } from '../../../targets/kv/messages.ts';
import type { Reply, Request } from '../../../targets/kv/requests.ts';
import { joined, NOTHING_SEEN, type VersionVector } from '../../../targets/shared/version-vector.ts';
import { Batched } from './batched.ts';
import type { Issue } from './closed-loop.ts';
import { KEYS, keyIndexOf, keyOf, VALUE } from './put-load.ts';
import { Waiting } from './waiting.ts';

const VALUE_BYTES = new TextEncoder().encode(VALUE);
const NO_BYTES = new Uint8Array(0);

export class KvLoad {
  readonly #nodes: number;
  readonly #requests: Batched<Request>;
  readonly #waiting = new Waiting();
  readonly #keys: number;
  /** By node, the version vector of what was read and written there, which the next write replaces. */
  readonly #seen: VersionVector[];

  constructor(env: Env<Message>, keys = KEYS) {
    this.#keys = keys;
    this.#seen = env.nodes.map(() => NOTHING_SEEN);
    this.#nodes = env.nodes.length;
    const send = (node: number, items: readonly Request[]) =>
      env.send(env.nodes[node]!, { kind: 'requests', items });
    this.#requests = new Batched(this.#nodes, send);
  }

  readonly get: Issue = (number, done) => this.#ask('get', number, done);
  readonly put: Issue = (number, done) => this.#ask('put', number, done);

  #ask(f: 'get' | 'put', id: number, done: () => void): void {
    const key = keyOf(id, this.#keys);
    const node = this.#nodeOf(id);
    const context = f === 'put' ? this.#seen[node]! : NOTHING_SEEN;
    this.#waiting.add(id, done);
    this.#requests.add(node, {
      id,
      f,
      key,
      replicas: 1,
      context,
      value: f === 'put' ? VALUE_BYTES : NO_BYTES,
      session: null,
      staleMs: null,
    });
  }

  #nodeOf(id: number): number {
    return keyIndexOf(id, this.#keys) % this.#nodes;
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind === 'replies') for (const reply of message.items) this.#onReply(reply);
  }

  #onReply({ id, status, state }: Reply): void {
    if (status !== 'ok') throw new Error(`kv answered ${status}`);
    const node = this.#nodeOf(id);
    this.#seen[node] = joined(this.#seen[node]!, state.seen);
    this.#waiting.answer(id);
  }
}
