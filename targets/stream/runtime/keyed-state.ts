/**
 * The keyed state and timers of one stage on one worker, in memory. It tracks dirty keys, so that
 * checkpoints are incremental.
 */
import type { Operator } from '../api/job.ts';
import type { OutputHint } from './output-buffer.ts';
import { Timers } from './timers.ts';

/** A key's persisted form. `version` is the schema version of the operator that wrote it. */
export interface StoredKey {
  readonly version: number;
  readonly state?: unknown;
  readonly timers: readonly number[];
}

export interface KeyChange {
  readonly key: string;
  /** Null if the key was deleted. */
  readonly stored: StoredKey | null;
}

/** Shared by all keys without timers. */
export const NO_TIMERS: readonly number[] = [];

interface Entry extends OutputHint {
  readonly key: string;
  state: unknown;
  timers: readonly number[];
  /** Dirty since the last checkpoint. */
  hasChanged: boolean;
}

/** The state has a version that the job cannot read. */
export class StateVersionError extends Error {
  override readonly name = 'StateVersionError';
}

/** The state in the operator's schema version. Throws `StateVersionError`. */
export function migrated(operator: Operator, key: string, { state, version }: StoredKey): unknown {
  const current = operator.version ?? 1;
  if (version === current || state === undefined) return state;
  if (version < current && operator.migrate !== undefined) return operator.migrate(state, version);
  throw new StateVersionError(
    `the state of "${key}" has version ${version}, but the job supports only version ${current}`,
  );
}

/** What a stage needs of a state backend. */
export interface Keys
  extends Pick<KeyedState, 'get' | 'set' | 'outputHintOf' | 'addTimer' | 'fire' | 'changedCount'> {
  /** Returns and clears the dirty keys, which this checkpoint is to write. */
  takeChanges(checkpoint: number): Iterable<KeyChange>;
}

export class KeyedState {
  readonly #operator: Operator;
  readonly #entries = new Map<string, Entry>();
  readonly #timers = new Timers();
  #changed: Entry[] = [];
  /** Caches the last lookup, including a miss, because operators access the same key repeatedly. */
  #latestKey: string | null = null;
  #latest: Entry | undefined;

  constructor(operator: Operator) {
    this.#operator = operator;
  }

  get size(): number {
    return this.#entries.size;
  }

  get changedCount(): number {
    return this.#changed.length;
  }

  get #version(): number {
    return this.#operator.version ?? 1;
  }

  restore(key: string, stored: StoredKey | null): void {
    this.#latestKey = null;
    if (stored === null) {
      this.#entries.delete(key);
      return;
    }
    const state = migrated(this.#operator, key, stored);
    this.#entries.set(key, { key, state, timers: stored.timers, hasChanged: false, outputAt: 0 });
    for (const timeMs of stored.timers) this.#timers.add(timeMs, key);
  }

  get(key: string): unknown {
    return this.#find(key)?.state;
  }

  /** For invariants: what is held for a key, bypassing the cache. */
  peek(key: string): StoredKey | undefined {
    const entry = this.#entries.get(key);
    return entry && { version: this.#version, state: entry.state, timers: entry.timers };
  }

  set(key: string, state: unknown): void {
    this.#markDirty(key).state = state;
  }

  /** Undefined for a key without state or timers. */
  outputHintOf(key: string): OutputHint | undefined {
    return this.#find(key);
  }

  #find(key: string): Entry | undefined {
    if (this.#latestKey === key) return this.#latest;
    this.#latestKey = key;
    this.#latest = this.#entries.get(key);
    return this.#latest;
  }

  /** Returns the key's entry, marked for the next checkpoint. */
  #markDirty(key: string): Entry {
    let entry = this.#find(key);
    if (entry === undefined) {
      entry = { key, state: undefined, timers: NO_TIMERS, hasChanged: false, outputAt: 0 };
      this.#entries.set(key, entry);
      this.#latest = entry;
    }
    if (!entry.hasChanged) {
      entry.hasChanged = true;
      this.#changed.push(entry);
    }
    return entry;
  }

  addTimer(key: string, timeMs: number): void {
    if (this.#find(key)?.timers.includes(timeMs)) return;
    const entry = this.#markDirty(key);
    entry.timers = [...entry.timers, timeMs];
    this.#timers.add(timeMs, key);
  }

  /** Fires the timers that are due at this watermark, earliest first. */
  fire(watermarkMs: number, onTimer: (key: string, timeMs: number) => void): void {
    while (this.#timers.nextMs <= watermarkMs) {
      const { timeMs, keys } = this.#timers.take();
      for (const key of keys) {
        const timers = this.#find(key)?.timers ?? [];
        // The timer was restored twice, or has been removed.
        if (!timers.includes(timeMs)) continue;
        const entry = this.#markDirty(key);
        entry.timers = entry.timers.filter((each) => each !== timeMs);
        onTimer(key, timeMs);
      }
    }
  }

  /** All keys, dirty or not. */
  *all(): Generator<KeyChange> {
    for (const [key, { state, timers }] of this.#entries)
      if (state !== undefined || timers.length > 0)
        yield { key, stored: { version: this.#version, state, timers } };
  }

  /** Makes the next checkpoint write every key. Needed after restoring from a savepoint. */
  markAllDirty(): void {
    for (const key of this.#entries.keys()) this.#markDirty(key);
  }

  /** Returns and clears the dirty keys. Consume the iterator fully before the next event. */
  *takeChanges(): Generator<KeyChange> {
    const changed = this.#changed;
    this.#changed = [];
    this.#latestKey = null;
    for (const entry of changed) {
      const { key, state, timers } = entry;
      entry.hasChanged = false;
      const isGone = state === undefined && timers.length === 0;
      if (isGone) this.#entries.delete(key);
      yield { key, stored: isGone ? null : { version: this.#version, state, timers } };
    }
  }
}
