/**
 * The cache client. It routes each request by the ring and fails over to the next cache. A rejected request
 * had no effect and is retried. A write that times out is not retried, because it might then be applied
 * twice.
 */
import { assert, type Env, type NodeId, Reader, type Timer, Writer } from '../../src/index.ts';
import type { Message } from './messages.ts';
import { F, isRead, type Reply, type Request, readReply, STATUS, writeRequest } from './requests.ts';
import { Ring } from './ring/ring.ts';
import { rolesOf, settingsOf } from './settings.ts';

/** Timeouts. A write may have to wait for leases to expire. */
const READ_MS = 600;
const WRITE_MS = 4500;
/** Upper bound of a client's random incarnation number. */
const INCARNATIONS = 0x4000_0000;
/** Delay after a rejection. */
const BACKOFF_MS = 50;
/** How long a key is treated as hot after a cache reports it. */
const HOT_MS = 3000;
/** Passes over all caches before the request fails. */
const ROUNDS = 4;

export type NewRequest = Omit<Request, 'id'>;

export interface RoutedReply extends Reply {
  /** The cache that replied. */
  readonly from: NodeId;
}

/** The reply, `rejected` (no effect), or `timeout` (a timeout, with unknown effect). */
export type Outcome = RoutedReply | 'rejected' | 'timeout';

const NO_BYTES = new Uint8Array(0);

/** A read, which is linearizable unless `staleMs` is given. */
export function getOf(key: string, staleMs = 0): NewRequest {
  return { f: F.get, key, staleMs, isBehind: false, value: NO_BYTES, expected: NO_BYTES };
}

/** A put, a delete or a compare-and-set. */
export type Write =
  | { readonly f: typeof F.put; readonly value: Uint8Array }
  | { readonly f: typeof F.remove }
  | { readonly f: typeof F.compareAndSet; readonly value: Uint8Array; readonly expected: Uint8Array };

export function changeOf(key: string, write: Write, isBehind = false): NewRequest {
  return { ...getOf(key), ...write, isBehind };
}

interface PendingCall {
  readonly request: NewRequest;
  readonly done: (outcome: Outcome) => void;
  /** The id of the latest attempt. */
  id: number;
  attempts: number;
}

export class CacheClient {
  readonly #env: Env<Message>;
  readonly #caches: readonly number[];
  readonly #writer = new Writer(128);
  /** Hot keys, whose reads are spread over several caches. */
  readonly #hot = new Map<string, { readonly replicas: number; readonly untilMs: number }>();
  #ring: Ring;
  readonly #incarnation: number;
  /** Starts at a random value, so that a reply to an earlier client with this name matches nothing. */
  #lastId: number;
  #call: PendingCall | null = null;
  #timer: Timer | null = null;

  constructor(env: Env<Message>) {
    this.#env = env;
    this.#caches = rolesOf(env).caches;
    this.#incarnation = env.random.int(INCARNATIONS);
    this.#lastId = env.random.int(INCARNATIONS);
    this.#ring = new Ring(this.#caches, env.nodes);
  }

  /** Only one request may be in flight. */
  send(request: NewRequest, done: (outcome: Outcome) => void): void {
    this.#call = { request, done, id: 0, attempts: 0 };
    this.#attempt();
  }

  readonly #attempt = (): void => {
    const call = this.#call!;
    const { request } = call;
    const nodes = this.#nodesFor(request);
    assert(nodes.length === this.#caches.length, 'a request can fail over to every cache');
    if (call.attempts >= ROUNDS * nodes.length) {
      this.#end('rejected');
      return;
    }
    const node = nodes[call.attempts++ % nodes.length]!;
    if (isRead(request.f)) this.#wait(READ_MS, this.#attempt);
    else this.#wait(WRITE_MS, () => this.#end('timeout'));
    call.id = ++this.#lastId;
    writeRequest({ ...request, id: call.id }, this.#writer.clear());
    const body = this.#writer.bytesView();
    const frame = { incarnation: this.#incarnation, number: call.id, ring: this.#ring.digest, body };
    this.#env.send(this.#env.nodes[node]!, { kind: 'requests', ...frame });
  };

  /**
   * Ring members first, then other caches, which may have returned. A hot read starts at a random replica.
   */
  #nodesFor({ f, key }: NewRequest): number[] {
    const nodes = this.#ring.nodesFor(key);
    const replicas = isRead(f) ? this.#replicasOf(key) : 1;
    const first = nodes.splice(replicas > 1 ? this.#env.random.int(Math.min(replicas, nodes.length)) : 0, 1);
    return [
      ...first,
      ...nodes,
      ...this.#caches.filter((cache) => !nodes.includes(cache) && cache !== first[0]),
    ];
  }

  #replicasOf(key: string): number {
    const { replicas } = settingsOf(this.#env);
    const hot = this.#hot.get(key);
    if (hot === undefined) return replicas;
    if (this.#env.monotonic() < hot.untilMs) return Math.max(replicas, hot.replicas);
    this.#hot.delete(key);
    return replicas;
  }

  onMessage(node: NodeId, message: Message): void {
    if (message.kind === 'members') this.#ring = new Ring(message.alive, this.#env.nodes);
    if (message.kind !== 'replies') return;
    const from = new Reader(message.body);
    while (from.remaining > 0) this.#onReply({ ...readReply(from), from: node });
  }

  #onReply(reply: RoutedReply): void {
    if (this.#call === null || reply.id !== this.#call.id) return;
    if (reply.replicas > 1) {
      const untilMs = this.#env.monotonic() + HOT_MS;
      this.#hot.set(this.#call.request.key, { replicas: reply.replicas, untilMs });
    }
    if (reply.status === STATUS.rejected) this.#wait(BACKOFF_MS, this.#attempt);
    else this.#end(reply);
  }

  #wait(ms: number, then: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#env.after(ms, then);
  }

  #end(outcome: Outcome): void {
    const { done, request, attempts } = this.#call!;
    assert(
      outcome !== 'rejected' || attempts === ROUNDS * this.#caches.length,
      'a request fails after all its rounds',
    );
    assert(outcome !== 'timeout' || !isRead(request.f), 'a read that times out is retried');
    assert(typeof outcome === 'string' || outcome.status !== STATUS.rejected, 'a rejection is retried');
    this.close();
    assert(this.#call === null, 'a request ends once');
    done(outcome);
  }

  close(): void {
    this.#call = null;
    this.#timer?.cancel();
  }
}
