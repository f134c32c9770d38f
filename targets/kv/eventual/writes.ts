/**
 * Taking writes. An owner of the key gives the write its number, and answers when enough owners have it on
 * their disks. Too few of them by now is no failure: the write is there, and stays. It is one only where the
 * node knows before it begins that it would not find enough.
 */
import { RecentWrites } from '../../shared/recent-writes.ts';
import { advanced, covers, latestIn, NOTHING_SEEN } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import { PATIENCE_MS } from '../settings.ts';
import type { Asker } from './core.ts';
import { changed, type KeyState, UNWRITTEN } from './key-state.ts';
import { isEnough } from './quorum.ts';
import type { RingState } from './ring.ts';
import { Streams } from './streams.ts';
import { type WaitingWrite, WriteQueue } from './write-queue.ts';

/** So long a node remembers which requests it has had. */
const BEATS_REMEMBERED = 50;

export abstract class Writes extends Streams {
  /** By partition and number of copies. */
  readonly #queues = new Map<number, WriteQueue>();
  readonly #recent = new RecentWrites();
  #beats = 0;

  protected override onBeat(): void {
    super.onBeat();
    if (++this.#beats % BEATS_REMEMBERED === 0) this.#recent.age();
  }

  protected onWrite(asker: Asker, request: Request): void {
    if (!this.#recent.isNew(asker.client, request.id)) return;
    const { key, copies } = request;
    const partition = this.store.partitionOf(key);
    const substitutes = this.substitutesOf(partition);
    const isHeard = (node: number) => this.isHeard(node);
    if (!isEnough(this.ring.groupsOf(partition), copies, isHeard, substitutes.length)) {
      this.refuse(asker, request, 'unavailable');
      return;
    }
    const seq = this.write(request);
    const { position } = this.journal;
    if (copies === 1) this.answer(asker, request, this.#onlyWrite(seq), position);
    else
      this.#queueFor(partition, copies).push({
        asker,
        request,
        seq,
        position,
        sinceMs: this.env.monotonic(),
        substitutes,
      });
  }

  /** Gives the write its number, one that is higher than all that it may replace or follow. */
  protected write({ f, key, context, value, session }: Request): number {
    const after = session ?? NOTHING_SEEN;
    const seq = Math.max(this.latest, latestIn(context), latestIn(after)) + 1;
    this.latest = seq;
    const change = {
      node: this.number,
      seq,
      context,
      value: f === 'remove' ? null : value,
      after,
    };
    const replacesAll = covers(context, this.store.seenOf(key));
    this.publish(key, changed(replacesAll ? UNWRITTEN : this.store.stateOf(key), change), seq);
    return seq;
  }

  /** What the client is told: nothing of what others have written. */
  #onlyWrite(seq: number): KeyState {
    return { seen: advanced(NOTHING_SEEN, this.number, seq), siblings: [] };
  }

  #queueFor(partition: number, copies: number): WriteQueue {
    const { length: all } = this.env.nodes;
    const place = partition * (all + 1) + Math.min(copies, all);
    let queue = this.#queues.get(place);
    if (queue === undefined) {
      queue = new WriteQueue(this.ring.groupsOf(partition), copies);
      this.#queues.set(place, queue);
    }
    return queue;
  }

  /** Whoever has a write may be no owner any more: nobody knows whether it got where it had to. */
  protected override changeRing(state: RingState, position: number): void {
    super.changeRing(state, position);
    for (const queue of this.#queues.values()) {
      for (let write = queue.first; write !== undefined; write = queue.first) this.#giveUp(queue, write);
    }
    this.#queues.clear();
  }

  override endTurn(): void {
    for (const queue of this.#queues.values()) if (!queue.isEmpty) this.#settle(queue);
    super.endTurn();
  }

  /** Answers those that enough owners have, and those that wait for too long. */
  #settle(queue: WriteQueue): void {
    const lateMs = this.env.monotonic() - PATIENCE_MS;
    for (let write = queue.first; write !== undefined; write = queue.first) {
      if (this.isWritten(queue, write)) {
        this.answer(write.asker, write.request, this.#onlyWrite(write.seq));
        queue.shift();
      } else if (write.sinceMs > lateMs) return;
      else this.#giveUp(queue, write);
    }
  }

  /** Whether enough owners have the write on their disks. */
  protected isWritten({ groups, copies }: WriteQueue, write: WaitingWrite): boolean {
    const { seq, position, substitutes } = write;
    const isOwn = position <= this.journal.durable;
    const has = (node: number) => (node === this.me ? isOwn : this.streams[node]!.has(seq));
    const brought = substitutes.filter((node) => this.streams[node]!.hasBrought(seq)).length;
    return isEnough(groups, copies, has, brought);
  }

  #giveUp(queue: WriteQueue, { asker, request }: WaitingWrite): void {
    this.refuse(asker, request, 'unknown');
    queue.shift();
  }
}
