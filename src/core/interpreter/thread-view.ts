/**
 * The context that generators see. One `RunState` is updated in place, and views are masks over it, so
 * narrowing a context with `only` costs one cached lookup and no copy. A view is valid for one poll;
 * generators must not retain it.
 */
import type { ClusterView, Context, ThreadId } from '../context.ts';
import { type Fork, hash3, hashString, KeyedRandom, seedBits } from '../random.ts';
import { ThreadSet } from '../thread-set.ts';

export interface RunStateOptions {
  readonly concurrency: number;
  readonly seed: number;
  readonly forks?: readonly Fork[] | undefined;
  readonly cluster: { readonly view: ClusterView };
}

/** The current state of a run: the clock, the free threads and the processes. */
export class RunState {
  readonly concurrency: number;
  readonly cluster: { readonly view: ClusterView };
  readonly free: ThreadSet;
  random: KeyedRandom;
  /** Process of each client thread. */
  readonly processes: number[];
  timeNs = 0;
  /** Operations invoked so far: the bucket that all draws are keyed by. */
  opCount = 0;
  readonly #threadKey: number;
  /** Those that have not been reached yet. */
  readonly #forks: Fork[];

  constructor(options: RunStateOptions) {
    this.concurrency = options.concurrency;
    this.cluster = options.cluster;
    this.free = ThreadSet.of(options.concurrency, () => true);
    this.random = new KeyedRandom(options.seed, 'generator');
    this.#forks = [...(options.forks ?? [])];
    this.processes = Array.from({ length: options.concurrency }, (_, thread) => thread);
    this.#threadKey = hash3(seedBits(options.seed), hashString('thread'), 0);
  }

  /** Starts a poll at `timeNs`, and resets the draws. */
  begin(timeNs: number): void {
    this.timeNs = timeNs;
    while (this.#forks.length > 0 && this.#forks[0]!.atNs <= timeNs)
      this.random = new KeyedRandom(this.#forks.shift()!.seed, 'generator');
    this.random.at(this.opCount);
  }

  /**
   * A uniform choice below `count` that uses no draw, and is the same at every poll between two operations.
   */
  choice(count: number): number {
    return Math.floor(((hash3(this.#threadKey, this.opCount | 0, 0) >>> 0) / 0x1_0000_0000) * count);
  }
}

type Keep = (thread: ThreadId) => boolean;

/** Bounds the cache, in case a generator makes a new `keep` at each poll. */
const CACHED_VIEWS_MAX = 4096;

export class ThreadView implements Context {
  readonly threadCount: number;
  readonly #state: RunState;
  readonly #mask: ThreadSet;
  readonly #views = new Map<Keep, ThreadView>();
  /** The last two lookups, which usually alternate between the clients and the nemesis. */
  #latestKeep: Keep | undefined;
  #latestView: ThreadView | undefined;
  #earlierKeep: Keep | undefined;
  #earlierView: ThreadView | undefined;
  #threads: readonly ThreadId[] | undefined;

  constructor(state: RunState, mask: ThreadSet = ThreadSet.of(state.concurrency, () => true)) {
    this.#state = state;
    this.#mask = mask;
    this.threadCount = mask.countCommon(mask);
  }

  get timeNs(): number {
    return this.#state.timeNs;
  }

  get concurrency(): number {
    return this.#state.concurrency;
  }

  get cluster(): ClusterView {
    return this.#state.cluster.view;
  }

  get random(): KeyedRandom {
    return this.#state.random;
  }

  get freeCount(): number {
    return this.#mask.countCommon(this.#state.free);
  }

  someFree(): ThreadId | undefined {
    const count = this.freeCount;
    if (count === 0) return undefined;
    const n = count === 1 ? 0 : this.#state.choice(count);
    return this.#mask.nthCommon(this.#state.free, n);
  }

  isFree(thread: ThreadId): boolean {
    return this.#mask.has(thread) && this.#state.free.has(thread);
  }

  threads(): readonly ThreadId[] {
    this.#threads ??= this.#mask.toArray();
    return this.#threads;
  }

  processOf(thread: ThreadId): number {
    return this.#state.processes[thread] ?? thread;
  }

  only(keep: Keep): Context {
    if (keep === this.#latestKeep) return this.#latestView!;
    if (keep === this.#earlierKeep) return this.#earlierView!;
    const view = this.#views.get(keep) ?? this.#narrowed(keep);
    this.#earlierKeep = this.#latestKeep;
    this.#earlierView = this.#latestView;
    this.#latestKeep = keep;
    this.#latestView = view;
    return view;
  }

  #narrowed(keep: Keep): ThreadView {
    const mask = ThreadSet.of(this.concurrency, (thread) => this.#mask.has(thread) && keep(thread));
    const view = new ThreadView(this.#state, mask);
    if (this.#views.size === CACHED_VIEWS_MAX) this.#views.clear();
    this.#views.set(keep, view);
    return view;
  }
}
