/**
 * Sits between a stage's gate and its operator, and holds inputs back, in order, until the state that they
 * need is in memory and there is room to change it. It reads ahead, so that one wait serves many events.
 */
import type { StreamEvent } from '../api/job.ts';
import type { GateOwner } from '../runtime/gate.ts';
import type { Item } from '../runtime/item.ts';
import type { StagePart } from '../runtime/stage-part.ts';
import type { CachedState } from './cached-state.ts';

export interface StageInboxOwner extends Omit<GateOwner, 'onBarrier'> {
  /** Later inputs wait until `resume` is called. */
  onBarrier(checkpoint: number, resume: () => void): void;
  /** The changed keys must leave memory. The checkpoint's barrier is queued, so its transaction is open. */
  onOverfull(checkpoint: number, resume: () => void): void;
}

const READ_AHEAD_ITEMS = 1024;

export class StageInbox implements GateOwner {
  /** Counts the reads that have brought a waiting barrier closer. */
  progress = 0;
  readonly #part: StagePart;
  readonly #keys: CachedState;
  readonly #owner: StageInboxOwner;
  #items: Item[] = [];
  #next = 0;
  /** The checkpoints of the queued barriers. */
  readonly #barriers: number[] = [];
  /** At first, for the state to be restored. */
  #isWaiting = true;
  /** It waits for a commit, or for a barrier that allows a spill. */
  #needsRoom = false;
  #isDraining = false;
  /** The next item is a watermark that has fired only some of its timers. */
  #isFiring = false;
  #isStopped = false;

  constructor(part: StagePart, keys: CachedState, owner: StageInboxOwner) {
    this.#part = part;
    this.#keys = keys;
    this.#owner = owner;
  }

  get length(): number {
    return this.#items.length - this.#next;
  }

  onEvent(event: StreamEvent): void {
    const isNext = !this.#isWaiting && this.#items.length === 0 && !this.#keys.isOverfull;
    if (isNext && (this.#keys.isResident(event.key) || this.#tryLoad(event.key))) this.#owner.onEvent(event);
    else this.#enqueue({ kind: 'event', event });
  }

  #tryLoad(key: string): boolean {
    this.#keys.trim();
    return this.#keys.tryLoad(key);
  }

  onWatermark(timeMs: number): void {
    this.#enqueue({ kind: 'watermark', timeMs });
  }

  onBarrier(checkpoint: number): void {
    this.#barriers.push(checkpoint);
    this.#enqueue({ kind: 'barrier', checkpoint });
    this.retry();
  }

  /** Call after a commit. */
  retry(): void {
    if (!this.#needsRoom) return;
    this.#needsRoom = false;
    this.resume();
  }

  #enqueue(item: Item): void {
    if (this.#isStopped) return;
    this.#items.push(item);
    this.#drain();
  }

  readonly resume = (): void => {
    if (this.#isStopped) return;
    if (this.#barriers.length > 0) this.progress++;
    this.#isWaiting = false;
    this.#drain();
  };

  #drain(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    while (!this.#isWaiting && this.#next < this.#items.length)
      if (this.#process(this.#items[this.#next]!)) this.#next++;
    if (2 * this.#next >= this.#items.length) {
      this.#items = this.#items.slice(this.#next);
      this.#next = 0;
    }
    this.#isDraining = false;
  }

  /** Returns false if the item is to be tried again after a wait. */
  #process(item: Item): boolean {
    if (item.kind === 'barrier') {
      this.#barriers.shift();
      this.#isWaiting = true;
      this.#owner.onBarrier(item.checkpoint, this.resume);
      return true;
    }
    if (this.#keys.isOverfull) {
      this.#makeRoom();
      return false;
    }
    if (item.kind === 'watermark') return this.#fire(item.timeMs);
    if (this.#keys.tryLoad(item.event.key)) {
      this.#owner.onEvent(item.event);
      return true;
    }
    this.#trimAndWait();
    this.#keys.load(this.#keysAhead(), this.resume);
    return false;
  }

  #makeRoom(): void {
    const [checkpoint] = this.#barriers;
    this.#trimAndWait();
    if (checkpoint === undefined) this.#needsRoom = true;
    else this.#owner.onOverfull(checkpoint, this.resume);
  }

  #fire(timeMs: number): boolean {
    if (this.#isFiring || timeMs > this.#part.watermarkMs) {
      this.#part.watermarkMs = timeMs;
      this.#part.fireTimers();
      this.#isFiring = this.#keys.hasDueTimers(timeMs);
    }
    if (this.#isFiring) {
      this.#trimAndWait();
      this.#keys.loadDue(timeMs, this.resume);
      return false;
    }
    this.#owner.onWatermark(timeMs);
    return true;
  }

  #trimAndWait(): void {
    this.#keys.trim();
    this.#isWaiting = true;
  }

  *#keysAhead(): Generator<string> {
    const end = Math.min(this.#items.length, this.#next + READ_AHEAD_ITEMS);
    for (let i = this.#next; i < end; i++) {
      const item = this.#items[i]!;
      if (item.kind === 'event') yield item.event.key;
    }
  }

  endTurn(): void {
    if (!this.#isWaiting) this.#keys.trim();
  }

  stop(): void {
    this.#isStopped = true;
    this.#isWaiting = true;
  }
}
