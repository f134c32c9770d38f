/**
 * Write coordination. An owner of the key assigns the sequence number, and replies once the write is durable
 * on W replicas. If that times out, the outcome is `unknown`, because the write is not rolled back. A write
 * fails definitely only if too few replicas are reachable before it starts.
 */
import { assert } from '../../../src/index.ts';
import { RecentWrites } from '../../shared/recent-writes.ts';
import { advanced, covers, latestIn, NOTHING_SEEN } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import { REQUEST_TIMEOUT_MS } from '../settings.ts';
import type { ReplicaCore, Requester } from './core.ts';
import { applyWrite, type KeyState, UNWRITTEN } from './key-state.ts';
import { isQuorum } from './quorum.ts';
import type { Streams } from './streams.ts';
import { type WaitingWrite, WriteQueue } from './write-queue.ts';

/** Request ids are retained for deduplication for at least this many ticks. */
const DEDUP_TICKS = 50;

export class Writes {
  readonly #core: ReplicaCore;
  readonly #streams: Streams;
  /** One queue per partition and W. */
  readonly #queues = new Map<number, WriteQueue>();
  readonly #recent = new RecentWrites();
  #ticks = 0;

  constructor(core: ReplicaCore, streams: Streams) {
    this.#core = core;
    this.#streams = streams;
  }

  /** The number of queues in which a write waits for its quorum. */
  get waitingCount(): number {
    return [...this.#queues.values()].filter(({ isEmpty }) => !isEmpty).length;
  }

  onTick(): void {
    if (++this.#ticks % DEDUP_TICKS === 0) this.#recent.rotate();
  }

  onWrite(requester: Requester, request: Request): void {
    if (!this.#recent.isNew(requester.client, request.id)) return;
    const { key, replicas } = request;
    const partition = this.#core.store.partitionOf(key);
    const fallbacks = this.#streams.fallbacksOf(partition);
    const isAlive = (node: number) => this.#core.isAlive(node);
    if (!isQuorum(this.#core.ring.groupsOf(partition), replicas, isAlive, fallbacks.length)) {
      this.#core.fail(requester, request, 'unavailable');
      return;
    }
    const seq = this.write(request);
    const { position } = this.#core.journal;
    if (replicas === 1) this.#core.respond(requester, request, this.#dotOnly(seq), position);
    else
      this.#queueFor(partition, replicas).push({
        requester,
        request,
        seq,
        position,
        startedMs: this.#core.env.monotonic(),
        fallbacks,
      });
  }

  /** Applies the write, with a sequence number above every write that it replaces or depends on. */
  protected write({ f, key, context, value, session }: Request): number {
    assert(this.#core.replicaId >= 0, 'only a member of the ring can coordinate a write');
    const dependencies = session ?? NOTHING_SEEN;
    const seq = Math.max(this.#core.latestSeq, latestIn(context), latestIn(dependencies)) + 1;
    this.#core.latestSeq = seq;
    const change = {
      node: this.#core.replicaId,
      seq,
      context,
      value: f === 'remove' ? null : value,
      dependencies,
    };
    const replacesAll = covers(context, this.#core.store.seenOf(key));
    this.#streams.publish(
      key,
      applyWrite(replacesAll ? UNWRITTEN : this.#core.store.stateOf(key), change),
      seq,
    );
    return seq;
  }

  /** The state returned to the client: only the write's own dot. */
  #dotOnly(seq: number): KeyState {
    return { seen: advanced(NOTHING_SEEN, this.#core.replicaId, seq), siblings: [] };
  }

  #queueFor(partition: number, replicas: number): WriteQueue {
    const { length: all } = this.#core.env.nodes;
    const queueKey = partition * (all + 1) + Math.min(replicas, all);
    let queue = this.#queues.get(queueKey);
    if (queue === undefined) {
      queue = new WriteQueue(this.#core.ring.groupsOf(partition), replicas);
      this.#queues.set(queueKey, queue);
    }
    return queue;
  }

  /** Acknowledgements may be from nodes that are no longer owners, so pending writes end as `unknown`. */
  onRingChanged(): void {
    for (const queue of this.#queues.values()) {
      for (let write = queue.first; write !== undefined; write = queue.first)
        this.#failAsUnknown(queue, write);
    }
    this.#queues.clear();
  }

  flush(): void {
    for (const queue of this.#queues.values()) if (!queue.isEmpty) this.#completeReady(queue);
  }

  /** Replies to the writes that have reached their quorum or timed out. */
  #completeReady(queue: WriteQueue): void {
    const cutoffMs = this.#core.env.monotonic() - REQUEST_TIMEOUT_MS;
    for (let write = queue.first; write !== undefined; write = queue.first) {
      if (this.#isWritten(queue, write)) {
        this.#core.respond(write.requester, write.request, this.#dotOnly(write.seq));
        queue.shift();
      } else if (write.startedMs > cutoffMs) return;
      else this.#failAsUnknown(queue, write);
    }
  }

  /** True if the write is durable on a quorum. */
  #isWritten({ groups, replicas }: WriteQueue, write: WaitingWrite): boolean {
    const { seq, position, fallbacks } = write;
    const isOwn = position <= this.#core.journal.durable;
    const has = (node: number) => (node === this.#core.self ? isOwn : this.#streams.outbound[node]!.has(seq));
    const delivered = fallbacks.filter((node) => this.#streams.outbound[node]!.hasDelivered(seq)).length;
    return isQuorum(groups, replicas, has, delivered);
  }

  #failAsUnknown(queue: WriteQueue, { requester, request }: WaitingWrite): void {
    this.#core.fail(requester, request, 'unknown');
    queue.shift();
  }
}
