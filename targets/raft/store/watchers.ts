/**
 * Long-polling watches. A watch completes at the end of the first turn that has a matching change, or on
 * timeout with the revision to resume from. Any node can serve watches, because what it has applied is a
 * prefix of the committed log.
 */
import { type Env, Reader, type Timer, Writer } from '../../../src/index.ts';
import { WATCH_MS } from '../messages.ts';
import { changesFrom } from './requests.ts';
import type { Store } from './store.ts';

/** Null if this node has no leader and may be far behind. The client should try another node. */
export type WatchCallback = (response: Uint8Array | null) => void;

interface Watch {
  /** Starts at the first revision not yet scanned. */
  query: Uint8Array;
  readonly done: WatchCallback;
  timer: Timer | null;
}

/** The node that serves the watches. */
export interface WatchHost {
  hasLeader(): boolean;
  /** The store holds only a part of a snapshot, and perhaps of its latest revision. */
  isLoading(): boolean;
}

export class Watchers {
  protected readonly store: Store;
  readonly #env: Pick<Env<never>, 'after'>;
  readonly #host: WatchHost;
  readonly #waiting = new Set<Watch>();
  /** The value of `feed.end` when the watches were last polled. */
  #end = 0;

  constructor(store: Store, env: Pick<Env<never>, 'after'>, host: WatchHost) {
    this.store = store;
    this.#env = env;
    this.#host = host;
  }

  get count(): number {
    return this.#waiting.size;
  }

  /** `query` is a `changes` query; see `requests.ts`. */
  add(query: Uint8Array, done: WatchCallback): void {
    const watch: Watch = { query, done, timer: null };
    this.#waiting.add(watch);
    if (this.#poll(watch) !== null) watch.timer = this.#env.after(WATCH_MS, () => this.#onTimeout(watch));
  }

  onTurnEnd(): void {
    const end = this.#host.isLoading() ? 0 : this.store.feed.end;
    if (end === this.#end) return;
    this.#end = end;
    for (const watch of this.#waiting) this.#poll(watch);
  }

  /**
   * Completes the watch and returns null if there are events or an error. Otherwise returns the empty
   * response.
   */
  #poll(watch: Watch): Uint8Array | null {
    if (this.#host.isLoading()) return noProgress(watch.query);
    const response = this.responseTo(watch.query);
    const reader = new Reader(response);
    const isError = reader.u8() !== 0;
    const next = reader.varint();
    // One flag byte follows the revision; anything after it is events.
    if (isError || reader.remaining > 1) {
      this.#complete(watch, response);
      return null;
    }
    watch.query = changesFrom(watch.query, next);
    return response;
  }

  protected responseTo(query: Uint8Array): Uint8Array {
    return this.store.query(query);
  }

  #onTimeout(watch: Watch): void {
    const progress = this.#poll(watch);
    if (progress !== null) this.#complete(watch, this.#host.hasLeader() ? progress : null);
  }

  #complete(watch: Watch, response: Uint8Array | null): void {
    watch.timer?.cancel();
    this.#waiting.delete(watch);
    watch.done(response);
  }
}

/** A response without events that resumes where the query starts. */
function noProgress(query: Uint8Array): Uint8Array {
  return new Writer(16).u8(0).varint(new Reader(query, 1).varint()).bool(true).bytesCopy();
}
