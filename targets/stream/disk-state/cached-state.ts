/**
 * The keyed state of one stage, as a cache over the local stores. Operators are synchronous, so a key must be
 * resident before its operator runs (`stage-inbox.ts`). The stores hold only committed state, so a changed
 * key is pinned until its checkpoint commits, or until it is spilled.
 */
import { assert } from '../../../src/index.ts';
import { type KeyChange, type Keys, NO_TIMERS, type StoredKey } from '../runtime/keyed-state.ts';
import type { OutputHint } from '../runtime/output-buffer.ts';
import { together } from '../runtime/together.ts';
import type { DueTimer, TimerQueue } from './timer-queue.ts';

export interface CachedStateOptions {
  /** The operator's schema version. */
  readonly version: number;
  readonly timers: TimerQueue;
  bytesMax(): number;
  /** The committed state, migrated: null if there is none, and undefined if it takes a read. */
  peek(key: string): StoredKey | null | undefined;
  read(key: string, done: (stored: StoredKey | null) => void): void;
  /** A checkpoint creates (1) or deletes (-1) the key. */
  onCountChange(key: string, change: number): void;
}

/** An absent key has one too, without state or timers. */
interface Entry extends OutputHint {
  readonly key: string;
  state: unknown;
  timers: readonly number[];
  /** The estimated size of the key, state and timers, as of the first change in a checkpoint or its end. */
  bytes: number;
  hasChanged: boolean;
  /** The last checkpoint that has written it. */
  writtenIn: number;
  isPinned: boolean;
  /** It exists as of the last write. */
  isStored: boolean;
  /** Since the clock hand last passed it. */
  isUsed: boolean;
}

/** An entry and its map slot. */
const ENTRY_BYTES = 160;

/** The number of keys that are read from disk together. */
const LOAD_KEYS_MAX = 128;

/** Room for the events that are in flight when the sources pause, so that they rarely need a spill. */
const OVERDRAFT_BYTES_MAX = 16 << 20;
/** A few large, hot keys must not be spilled after each of their events. */
const SPILL_KEYS_MIN = 8;

export class CachedState implements Keys {
  readonly #options: CachedStateOptions;
  readonly #timers: TimerQueue;
  readonly #entries = new Map<string, Entry>();
  #changed: Entry[] = [];
  #uncommitted: { readonly checkpoint: number; readonly entries: readonly Entry[] }[] = [];
  #bytes = 0;
  #pinnedBytes = 0;
  /** The clock hand, and the entries left in its lap: it must not chase new entries forever. */
  #hand = this.#entries.values();
  #lapLeft = 0;
  #latest: Entry | undefined;

  constructor(options: CachedStateOptions) {
    this.#options = options;
    this.#timers = options.timers;
  }

  // ---- residency --------------------------------------------------------------------------------

  isResident(key: string): boolean {
    return this.#find(key) !== undefined;
  }

  #find(key: string): Entry | undefined {
    if (this.#latest?.key === key) return this.#latest;
    const entry = this.#entries.get(key);
    if (entry !== undefined) entry.isUsed = true;
    this.#latest = entry;
    return entry;
  }

  /** Makes the key resident if that takes no read. */
  tryLoad(key: string): boolean {
    if (this.isResident(key)) return true;
    const stored = this.#options.peek(key);
    if (stored !== undefined) this.#insert(key, stored);
    return stored !== undefined;
  }

  /** Makes the keys resident. Until it calls back, nothing else may load, evict or change a key. */
  load(keys: Iterable<string>, done: () => void): void {
    const missing = new Set<string>();
    for (const key of keys) {
      if (!missing.has(key) && !this.tryLoad(key)) missing.add(key);
      if (missing.size === LOAD_KEYS_MAX) break;
    }
    const load = (key: string) => (loaded: () => void) =>
      this.#options.read(key, (stored) => {
        this.#insert(key, stored);
        loaded();
      });
    together([...missing].map(load), done);
  }

  #insert(key: string, stored: StoredKey | null): void {
    const entry: Entry = {
      key,
      state: stored?.state,
      timers: stored?.timers ?? NO_TIMERS,
      bytes: 0,
      hasChanged: false,
      writtenIn: 0,
      isPinned: false,
      isStored: stored !== null,
      isUsed: false,
      outputAt: 0,
    };
    assert(!this.#entries.has(key), 'a key is loaded once');
    this.#entries.set(key, entry);
    this.#latest = entry;
    this.#bytes += ENTRY_BYTES;
    this.#measure(entry);
  }

  /** Evicts what exceeds the budget. It leaves an eighth for unpinned keys, or each search would be a lap. */
  trim(): void {
    this.#timers.trim();
    const bytesMax = this.#options.bytesMax();
    while (this.#bytes > bytesMax && this.#bytes - this.#pinnedBytes > bytesMax / 8) {
      const entry = this.#advanceHand();
      if (entry.isUsed || entry.isPinned) entry.isUsed = false;
      else {
        this.#entries.delete(entry.key);
        this.#bytes -= ENTRY_BYTES + entry.bytes;
        this.#latest = undefined;
      }
    }
  }

  #advanceHand(): Entry {
    if (this.#lapLeft === 0) {
      this.#hand = this.#entries.values();
      this.#lapLeft = this.#entries.size;
    }
    this.#lapLeft--;
    return this.#hand.next().value!;
  }

  get needsCommit(): boolean {
    return this.#pinnedBytes > this.#options.bytesMax();
  }

  /** The sources must pause until a commit or a compaction makes room. */
  get isFull(): boolean {
    return this.needsCommit || this.#timers.store.isFull;
  }

  /** The stage itself must pause, because one watermark or its queue can change any number of keys. */
  get isOverfull(): boolean {
    if (this.#changed.length < SPILL_KEYS_MIN) return false;
    const bytesMax = this.#options.bytesMax();
    return this.#pinnedBytes > bytesMax + Math.min(bytesMax, OVERDRAFT_BYTES_MAX);
  }

  // ---- accounting -------------------------------------------------------------------------------

  /** A pinned entry counts twice, because its checkpoint holds an encoded copy. */
  #measure(entry: Entry): void {
    const bytes = heapBytes(entry.key) + heapBytes(entry.state) + 16 * entry.timers.length;
    const change = bytes - entry.bytes;
    entry.bytes = bytes;
    this.#bytes += entry.isPinned ? 2 * change : change;
    if (entry.isPinned) this.#pinnedBytes += 2 * change;
  }

  #setPinned(entry: Entry, isPinned: boolean): void {
    if (entry.isPinned === isPinned) return;
    const sign = isPinned ? 1 : -1;
    entry.isPinned = isPinned;
    this.#bytes += sign * entry.bytes;
    this.#pinnedBytes += sign * (ENTRY_BYTES + 2 * entry.bytes);
  }

  // ---- Keys -------------------------------------------------------------------------------------

  #resident(key: string): Entry {
    const entry = this.#find(key);
    assert(entry !== undefined, 'a key is loaded before its operator runs');
    return entry;
  }

  get(key: string): unknown {
    return this.#resident(key).state;
  }

  set(key: string, state: unknown): void {
    const entry = this.#resident(key);
    entry.state = state;
    this.#markDirty(entry);
  }

  outputHintOf(key: string): OutputHint | undefined {
    return this.#find(key);
  }

  #markDirty(entry: Entry): void {
    if (entry.hasChanged) return;
    entry.hasChanged = true;
    this.#changed.push(entry);
    this.#setPinned(entry, true);
    this.#measure(entry);
  }

  addTimer(key: string, timeMs: number): void {
    const entry = this.#resident(key);
    if (entry.timers.includes(timeMs)) return;
    entry.timers = [...entry.timers, timeMs];
    this.#markDirty(entry);
    this.#timers.add(timeMs, key);
  }

  /** Stops at the first due timer that takes a read, or once it is overfull. */
  fire(watermarkMs: number, onTimer: (key: string, timeMs: number) => void): void {
    while (!this.isOverfull) {
      const due = this.#timers.take(watermarkMs);
      if (due === undefined) return;
      const { key, timeMs } = due;
      if (!this.tryLoad(key)) {
        this.#timers.add(timeMs, key);
        return;
      }
      const entry = this.#resident(key);
      if (!entry.timers.includes(timeMs)) continue;
      entry.timers = entry.timers.filter((each) => each !== timeMs);
      this.#markDirty(entry);
      onTimer(key, timeMs);
    }
  }

  hasDueTimers(watermarkMs: number): boolean {
    return this.#timers.hasDue(watermarkMs);
  }

  /** Loads the next due timers and their keys. */
  loadDue(watermarkMs: number, done: () => void): void {
    this.#timers.load(() => {
      const next: DueTimer[] = [];
      while (next.length < LOAD_KEYS_MAX) {
        const due = this.#timers.take(watermarkMs);
        if (due === undefined) break;
        next.push(due);
      }
      for (const { timeMs, key } of next) this.#timers.add(timeMs, key);
      const keys = next.map(({ key }) => key);
      this.load(keys, done);
    });
  }

  // ---- checkpoints ------------------------------------------------------------------------------

  get changedCount(): number {
    return this.#changed.length;
  }

  *takeChanges(checkpoint: number): Generator<KeyChange> {
    const entries = this.#changed;
    this.#changed = [];
    this.#uncommitted.push({ checkpoint, entries });
    for (const entry of entries) {
      const stored = this.#storedOf(entry);
      if (entry.isStored !== (stored !== null))
        this.#options.onCountChange(entry.key, entry.isStored ? -1 : 1);
      entry.isStored = stored !== null;
      entry.hasChanged = false;
      entry.writtenIn = checkpoint;
      this.#measure(entry);
      yield { key: entry.key, stored };
    }
  }

  #storedOf({ state, timers }: Entry): StoredKey | null {
    return state === undefined && timers.length === 0
      ? null
      : { version: this.#options.version, state, timers };
  }

  /** Call once the stores have the changes up to this checkpoint. */
  onCommitted(checkpoint: number): void {
    while (this.#uncommitted[0] !== undefined && this.#uncommitted[0].checkpoint <= checkpoint)
      for (const entry of this.#uncommitted.shift()!.entries)
        if (!entry.hasChanged && entry.writtenIn <= checkpoint) this.#setPinned(entry, false);
  }

  /** The resident keys that exist. */
  *resident(): Generator<KeyChange> {
    for (const entry of this.#entries.values()) {
      const stored = this.#storedOf(entry);
      if (stored !== null) yield { key: entry.key, stored };
    }
  }
}

/** Estimates what a JSON value takes on V8's heap, with its slot. A character counts as one byte. */
function heapBytes(value: unknown): number {
  if (typeof value === 'string') return 24 + value.length;
  if (typeof value !== 'object' || value === null) return 16;
  let bytes = 32;
  if (Array.isArray(value)) for (const item of value) bytes += heapBytes(item);
  else for (const name in value) bytes += heapBytes(value[name as keyof object]);
  return bytes;
}
