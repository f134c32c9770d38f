/**
 * Stores with a feed of changes: half of the operations change something, the others watch. Each process
 * watches one key or all of them, and goes on where it was; a new one begins with the oldest change that is
 * still there, or with one that is yet to come, and a few go back to what they have seen. Old changes are
 * compacted all the time, so that whoever was held up finds that he has missed something.
 *
 * At the end some processes, through different nodes, watch everything from the beginning until they have
 * come to the last change: what one of them is not given was lost.
 */
import { watch as watchChecker } from '../checkers/watch/index.ts';
import {
  type Asked,
  asked,
  askedThen,
  type Context,
  eachProcess,
  fewerSteps,
  type Generator,
  type GeneratorEvent,
  type Invocation,
  numbersAt,
  onThreads,
  renumbered,
  timeLimit,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { nextUpdate, STATE_SHAPE, UPDATE_CONTRACTS, type Updates } from './shared/revisions.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 8;
const WATCH_RATIO = 0.5;
/** Of the watches that could go on, so many go back. */
const BACK_RATIO = 0.03;
const READ_RATIO = 0.04;
const COMPACT_RATIO = 0.05;
/** So many of the latest revisions are kept at the most. */
const KEPT_MAX = 60;
/** Revisions that are yet to come. */
const AHEAD_MAX = 3;

/** After a fault the system may take some seconds to answer, and then so many until watches get on. */
const RECOVERY_S = 10;
const CONVERGENCE_S = 5;
/** At the end, after a refusal, or where there is nothing new yet. */
const RETRY_GAP_NS = 5e8;
const NS_PER_S = 1e9;

/** What a process watches. */
interface Watcher {
  readonly process: number;
  readonly key: number | undefined;
  readonly from: number;
}

interface State extends Updates {
  /** The highest revision that anybody was told. */
  readonly latest: number;
  /** By thread. */
  readonly watchers: readonly (Watcher | undefined)[];
}

/** Operations without end. */
class Operations implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const answer = asked({ f: 'watch', value: null }, context);
    if (!Array.isArray(answer)) return answer;
    const [op] = answer;
    const { random } = context;
    const { latest } = this.#state;
    if (random.chance(WATCH_RATIO)) {
      const watcher = this.#watcher(op.thread, context);
      const { from, key } = watcher;
      const value = key === undefined ? { from } : { from, key };
      return [{ ...op, value }, this.#withWatcher(op.thread, watcher)];
    }
    if (random.chance(READ_RATIO)) return [{ ...op, f: 'read' }, this];
    if (random.chance(COMPACT_RATIO))
      return [{ ...op, f: 'compact', value: Math.max(0, latest - random.int(KEPT_MAX)) }, this];
    const { invocation, written } = nextUpdate(this.#state, random);
    return [{ ...op, ...invocation }, new Operations({ ...this.#state, written })];
  }

  #watcher(thread: number, context: Context): Watcher {
    const { latest, keyCount, watchers } = this.#state;
    const { random } = context;
    const process = context.processOf(thread);
    const known = watchers[thread];
    if (known?.process === process)
      return random.chance(BACK_RATIO) ? { ...known, from: random.int(latest + 1) } : known;
    const from = random.chance(0.5) ? 0 : latest + 1 + random.int(AHEAD_MAX);
    return { process, key: random.chance(0.5) ? random.int(keyCount) : undefined, from };
  }

  #withWatcher(thread: number, watcher: Watcher): Operations {
    const watchers = this.#state.watchers.slice();
    watchers[thread] = watcher;
    return new Operations({ ...this.#state, watchers });
  }

  update(_: Context, { op, thread }: GeneratorEvent): Generator {
    if (op.type !== 'ok') return this;
    const watcher = this.#state.watchers[thread];
    const next = op.f === 'watch' ? nextOf(op.value) : undefined;
    if (next !== undefined && watcher !== undefined)
      return this.#withWatcher(thread, { ...watcher, from: next });
    const isUpdate = op.f === 'write' || op.f === 'delete';
    if (!isUpdate || typeof op.value !== 'number' || op.value <= this.#state.latest) return this;
    return new Operations({ ...this.#state, latest: op.value });
  }
}

/** Where a watch goes on: behind what it was given, or where the changes begin that are still there. */
function nextOf(gave: unknown): number | undefined {
  const { next, compacted } = gave as { next?: number; compacted?: number };
  return next ?? compacted;
}

interface Progress {
  readonly from: number;
  /** Undefined: the last revision is not known yet. */
  readonly last?: number;
  readonly notBeforeNs: number;
  /** An operation of it is under way. */
  readonly isAsking: boolean;
}

/** Asks which revision is the last, and then watches everything up to it. */
class WatchToEnd implements Generator {
  readonly #progress: Progress;

  constructor(progress: Progress) {
    this.#progress = progress;
  }

  op(context: Context): Asked {
    const { from, last, notBeforeNs } = this.#progress;
    if (context.timeNs < notBeforeNs) return notBeforeNs;
    const invocation: Invocation =
      last === undefined ? { f: 'read', value: null } : { f: 'watch', value: { from } };
    return askedThen(invocation, context, this.#with({ isAsking: true }));
  }

  update({ timeNs }: Context, { op }: GeneratorEvent): Generator | null {
    const { last, from, isAsking } = this.#progress;
    // It also hears of what its thread did before.
    if (!isAsking || op.type === 'invoke') return this;
    const later = { isAsking: false, notBeforeNs: timeNs + RETRY_GAP_NS };
    if (op.type !== 'ok') return this.#with(later);
    if (last === undefined) return this.#with({ isAsking: false, last: revisionOf(op.value) });
    const next = nextOf(op.value) ?? from;
    if (next > last) return null;
    return this.#with(next > from ? { isAsking: false, from: next } : later);
  }

  #with(change: Partial<Progress>): WatchToEnd {
    return new WatchToEnd({ ...this.#progress, ...change });
  }
}

function revisionOf(state: unknown): number {
  return (state as { revision?: number } | null)?.revision ?? 0;
}

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

/** How long watches may take to get on after changes and faults. */
function convergenceS({ recoveryS = RECOVERY_S }: WorkloadOptions): number {
  return recoveryS + CONVERGENCE_S;
}

const watch: Workload = {
  name: 'watch',
  summary: 'a feed of changes gives each one once and in order, and resumes where it was',
  operations: [
    ...UPDATE_CONTRACTS,
    {
      f: 'watch',
      takes: '{from}, a revision, or 0 for the oldest one; with {key} only changes of that key',
      gives: '{events: [[revision, key, value], …], next}; or {compacted}',
      doc:
        'Gives the changes from that revision on, some or all, in order; the value null says that the key was ' +
        'deleted. `next` is from where to go on: everything before it was given. It may wait a little for ' +
        'something to give. Where the changes that it should begin with are gone, it gives `compacted`: the ' +
        'first revision from which on they are all still there.',
    },
    {
      f: 'read',
      takes: 'null',
      gives: STATE_SHAPE,
      doc: 'Gives all keys as they are now, with the revision of the last change.',
    },
    {
      f: 'compact',
      takes: 'a revision',
      gives: 'the same',
      doc: 'Changes up to this revision may be forgotten. The keys keep their values.',
    },
  ],
  generator: (options) =>
    new Operations({ keyCount: keyCountOf(options), written: 0, latest: 0, watchers: [] }),
  finalGenerator(options) {
    const all = eachProcess(new WatchToEnd({ from: 0, notBeforeNs: 0, isAsking: false }));
    // Threads next to each other use different nodes.
    const watchers = onThreads((thread) => thread < options.nodeCount, all);
    return timeLimit((2 * convergenceS(options) + CONVERGENCE_S) * NS_PER_S, watchers);
  },
  simplifiers: [fewerSteps('write'), renumbered(numbersAt(1))],
  checkers: (options) => [
    watchChecker({ convergenceMs: 1000 * convergenceS(options) }),
    ...usualCheckers(options),
  ],
};

export default watch;
