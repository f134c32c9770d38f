/**
 * A read load for `cache`, as a client library in a busy server generates it: the reads of one event-loop
 * turn are batched into one message per cache.
 */
import { type Env, type NodeId, Reader, Writer } from '../../../src/index.ts';
import type { Message } from '../../../targets/cache/messages.ts';
import { F, STATUS } from '../../../targets/cache/requests.ts';
import { Ring } from '../../../targets/cache/ring/ring.ts';
import { rolesOf } from '../../../targets/cache/settings.ts';
import type { Issue } from './closed-loop.ts';

/** Keys per write batch. */
const BATCH = 500;
/** The maximum number of reads in flight. */
const IDS = 1 << 16;

export class CacheLoad {
  readonly #env: Env<Message>;
  readonly #keys: readonly string[];
  /** All keys, encoded in advance as for the other systems. They have a fixed length. */
  readonly #written: DataView;
  readonly #keyBytes: number;
  /** By key: the cache to which it belongs. */
  readonly #caches: Uint8Array;
  readonly #order: Uint32Array;
  readonly #writers: readonly Writer[];
  readonly #reader = new Reader(new Uint8Array(0));
  readonly #waiting = new Array<((status: number) => void) | null>(IDS).fill(null);
  #isReady = false;
  #ring: number;
  #isSending = false;
  #lastId = 0;
  #sent = 0;
  /** The number of caches over which reads of the last key should be spread, according to its owner. */
  replicas = 1;

  /** `order`: keys by their numbers, as they are to be read. */
  constructor(env: Env<Message>, keys: readonly string[], order: Uint32Array) {
    this.#env = env;
    this.#keys = keys;
    const written = new Writer();
    for (const key of keys) written.string(key);
    this.#written = new DataView(written.buffer.buffer);
    this.#keyBytes = written.length / keys.length;
    this.#order = order;
    const ring = new Ring(rolesOf(env).caches, env.nodes);
    this.#ring = ring.digest;
    this.#caches = Uint8Array.from(keys, (key) => ring.nodesFor(key)[0]!);
    this.#writers = env.nodes.map(() => new Writer(1 << 16).clear());
  }

  readonly get: Issue = (number, done) => {
    const key = this.#order[number % this.#order.length]!;
    this.#request(F.get, key, done).varint(0);
  };

  /** Waits until each cache responds, then writes every key once. */
  async fill(value: Uint8Array): Promise<void> {
    for (const cache of new Set(this.#caches)) {
      const ask = () =>
        new Promise((done) => this.#request(F.get, this.#caches.indexOf(cache), done).varint(0));
      while ((await ask()) !== STATUS.ok);
    }
    this.#isReady = true;
    for (let from = 0; from < this.#keys.length; from += BATCH) {
      const keys = Array.from({ length: Math.min(BATCH, this.#keys.length - from) }, (_, i) => from + i);
      await Promise.all(
        keys.map((key) => new Promise<void>((done) => this.#request(F.put, key, () => done()).bytes(value))),
      );
    }
  }

  #request(f: number, key: number, done: (status: number) => void): Writer {
    const id = ++this.#lastId % IDS;
    this.#waiting[id] = done;
    if (!this.#isSending) {
      this.#isSending = true;
      queueMicrotask(this.#send);
    }
    const at = key * this.#keyBytes;
    return this.#writers[this.#caches[key]!]!.u8(f)
      .varint(id)
      .rawWords(this.#written, at, at + this.#keyBytes);
  }

  readonly #send = (): void => {
    this.#isSending = false;
    for (const [node, writer] of this.#writers.entries()) {
      if (writer.length === 0) continue;
      this.#env.send(this.#env.nodes[node]!, {
        kind: 'requests',
        incarnation: 1,
        number: ++this.#sent,
        ring: this.#ring,
        body: writer.bytesView(),
      });
      writer.clear();
    }
  };

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind !== 'replies') return;
    const from = this.#reader.reset(message.body);
    while (from.remaining > 0) {
      const id = from.varint();
      const status = from.u8();
      if (status !== STATUS.ok && this.#isReady) throw new Error(`the cache answered with status ${status}`);
      this.replicas = from.u8();
      if (from.bool()) from.skipBytes();
      const done = this.#waiting[id]!;
      // Otherwise every garbage collection would copy the callbacks of completed reads.
      this.#waiting[id] = null;
      done(status);
    }
  }
}
