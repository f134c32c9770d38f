/**
 * An in-memory store with revisions, a change feed, backups and optional bugs. Every operation takes effect
 * at once.
 */
import type { Completion, Invocation } from '../../src/index.ts';

export type RevisionBug =
  | 'drops-events'
  | 'repeats-events'
  | 'hides-compaction'
  | 'tears-backups'
  | 'backs-up-late'
  | 'restores-nothing';

type Change = readonly [revision: number, key: number, value: number | null];
type Items = ReadonlyMap<number, Change>;

interface State {
  readonly revision: number;
  readonly items: Items;
}

/** The bug triggers once in this many watches or backups. */
const LIE_EVERY = 7;
/** The most events in one response. */
const EVENTS_MAX = 40;
/** More than the number of operations in flight. */
const PAST_MAX = 12;

export class RevisionStore {
  readonly #bug: RevisionBug | undefined;
  readonly #backups = new Map<number, State>();
  #changes: Change[] = [];
  #state: State = { revision: 0, items: new Map() };
  /** The latest states, oldest first. */
  #past: readonly State[] = [];
  #compacted = 0;
  #turn = 0;

  constructor(bug?: RevisionBug) {
    this.#bug = bug;
  }

  respond({ f, value }: Invocation, process: number): Completion {
    switch (f) {
      case 'write':
        return { type: 'ok', value: this.#change(value as [number, number][]) };
      case 'delete':
        return { type: 'ok', value: this.#delete(value as number) };
      case 'watch':
        return { type: 'ok', value: this.#watch(value as { from: number; key?: number }) };
      case 'read':
        return { type: 'ok', value: snapshotOf(this.#state) };
      case 'compact':
        this.#compacted = Math.max(this.#compacted, value as number);
        return { type: 'ok' };
      case 'backup':
        return { type: 'ok', value: this.#backUp(process) };
      default:
        return this.#restore(process);
    }
  }

  /** Acknowledges the operation, and then returns to the previous revision. */
  respondAndRollBack(op: Invocation, process: number): Completion {
    const [state, changeCount] = [this.#state, this.#changes.length];
    const completion = this.respond(op, process);
    this.#state = state;
    this.#changes.length = changeCount;
    return completion;
  }

  #change(pairs: readonly (readonly [number, number | null])[]): number {
    this.#past = [...this.#past, this.#state].slice(-PAST_MAX);
    const revision = this.#state.revision + 1;
    const items = new Map(this.#state.items);
    for (const [key, value] of pairs) {
      const change: Change = [revision, key, value];
      this.#changes.push(change);
      if (value === null) items.delete(key);
      else items.set(key, change);
    }
    this.#state = { revision, items };
    return revision;
  }

  #delete(key: number): number | null {
    return this.#state.items.has(key) ? this.#change([[key, null]]) : null;
  }

  #watch({ from, key }: { readonly from: number; readonly key?: number }): unknown {
    const isGone = from <= this.#compacted && this.#compacted > 0;
    if (isGone && this.#bug !== 'hides-compaction') return { compacted: this.#compacted + 1 };
    const first = Math.max(from, this.#compacted + 1);
    const all = this.#changes.filter(([revision, of]) => revision >= first && (key ?? of) === of);
    const last = all[EVENTS_MAX]?.[0];
    const events = all.filter(([revision]) => last === undefined || revision < last);
    const next = last ?? Math.max(from, this.#state.revision + 1);
    if (this.#lies('drops-events')) return { events: events.slice(1), next };
    if (this.#lies('repeats-events')) return { events: [...events.slice(0, 1), ...events], next };
    return { events, next };
  }

  /** A torn backup contains only the end of a change. */
  #backUp(process: number): unknown {
    const old = this.#past[0] ?? this.#state;
    let state = this.#lies('backs-up-late') ? old : this.#state;
    if (this.#lies('tears-backups')) {
      const half = [...old.items].filter(([key]) => key % 2 === 0);
      const rest = [...state.items].filter(([key]) => key % 2 === 1);
      state = { revision: state.revision, items: new Map([...half, ...rest]) };
    }
    this.#backups.set(process, state);
    return snapshotOf(state);
  }

  #restore(process: number): Completion {
    const backup = this.#backups.get(process);
    if (backup === undefined) return { type: 'fail', error: 'precondition-failed' };
    if (this.#bug !== 'restores-nothing') this.#state = backup;
    return { type: 'ok', value: snapshotOf(this.#state) };
  }

  #lies(bug: RevisionBug): boolean {
    return this.#bug === bug && ++this.#turn % LIE_EVERY === 0;
  }
}

function snapshotOf({ revision, items }: State): unknown {
  return { revision, items: [...items.values()] };
}
