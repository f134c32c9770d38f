/**
 * Reference implementation: finds anomalies from their definitions by comparing each operation with all
 * others. Slow, but simple enough to trust.
 */
import type { History, Key } from '../../../../src/index.ts';
import {
  type Change,
  type Completed,
  type Operations,
  operationsOf,
  type State,
  type Update,
  type Watch,
} from '../operations.ts';

/** A change that an operation observed, or that must have accompanied an observed one. */
interface Fact {
  readonly revision: number;
  readonly key: Key;
  readonly value: unknown;
  readonly update: Update;
  readonly by: Completed;
}

/** `lost-event 12` for each type and operation; only `split-history` if nothing else can be determined. */
export function wrongOperations(history: History, convergenceNs: number): Set<string> {
  const definition = new Definition(history, convergenceNs);
  return definition.isSplit() ? new Set(['split-history']) : definition.wrong();
}

class Definition {
  readonly #history: History;
  readonly #convergenceNs: number;
  readonly #operations: Operations;
  readonly #facts: Fact[] = [];
  readonly #wrong = new Set<string>();

  constructor(history: History, convergenceNs: number) {
    this.#history = history;
    this.#convergenceNs = convergenceNs;
    this.#operations = operationsOf(history) as Operations;
    const { updates, states, watches } = this.#operations;
    for (const update of updates) {
      const { revision } = update;
      if (revision !== undefined)
        this.#show(
          update,
          update.pairs.map((pair): Change => [revision, ...pair]),
        );
    }
    for (const state of states) this.#show(state, state.items);
    for (const watch of watches) this.#show(watch, watch.events);
  }

  #flag(type: string, { index }: { readonly index: number }, isWrong: boolean): void {
    if (isWrong) this.#wrong.add(`${type} ${index}`);
  }

  #show(by: Completed, changes: readonly Change[]): void {
    for (const change of changes) {
      const update = this.#madeBy(change, by);
      this.#flag('phantom-change', by, update === undefined);
      for (const [key, value] of update?.pairs ?? [])
        this.#facts.push({ revision: change[0], key, value, update: update!, by });
    }
  }

  #madeBy([revision, key, value]: Change, by: Completed): Update | undefined {
    const candidates = this.#operations.updates.filter(
      ({ index, pairs }) =>
        index < by.completion && pairs.some((pair) => pair[0] === key && pair[1] === value),
    );
    const isKnown = (update: Update) => value !== null || update.revision === revision;
    return candidates.find(isKnown) ?? candidates.find((update) => update.revision === undefined);
  }

  isSplit(): boolean {
    const contradict = (a: Fact, b: Fact) =>
      (a.key === b.key && a.revision === b.revision && a.value !== b.value) ||
      (a.value !== null && a.value === b.value && a.revision !== b.revision);
    return this.#facts.some((a) => this.#facts.some((b) => contradict(a, b)));
  }

  wrong(): Set<string> {
    const { watches, rejected, states } = this.#operations;
    for (const watch of watches) this.#checkWatch(watch);
    for (const watch of rejected) this.#flag('false-compaction', watch, watch.compacted <= watch.from);
    this.#checkOrder();
    for (const state of states) this.#checkState(state);
    return this.#wrong;
  }

  // ---- watches ----------------------------------------------------------------------------------

  #checkWatch(watch: Watch): void {
    const { from, key, next, events } = watch;
    const isKnown = (event: Change) => this.#facts.some((fact) => isOf(fact, event));
    const isRepeated = (event: Change, i: number) =>
      isKnown(event) && events.slice(0, i).some((other) => other[0] === event[0] && other[1] === event[1]);
    this.#flag('duplicate-event', watch, events.some(isRepeated));
    const distinct = events.filter((event, i) => !isRepeated(event, i));
    const isRequested = (event: Change) => event[0] >= from && (key === undefined || event[1] === key);
    this.#flag('unasked-event', watch, !distinct.every(isRequested));
    const isInOrder = distinct.filter(isRequested).every((event, i, all) => {
      const before = all.slice(0, i).filter(([revision]) => revision < next);
      return event[0] < next && before.every(([revision]) => revision <= event[0]);
    });
    this.#flag('unordered-events', watch, !isInOrder || next < from);

    const wanted = this.#facts.filter((fact) => isRequested([fact.revision, fact.key, fact.value]));
    const isGiven = (fact: Fact) => events.some((event) => isOf(fact, event));
    const isLost = wanted.some((fact) => fact.revision < next && !isGiven(fact));
    this.#flag('lost-event', watch, isLost);
    const soonest = Math.min(...wanted.map(({ revision }) => revision));
    const isOld = ({ revision, by }: Fact) => revision === soonest && this.#isLongBefore(by, watch);
    this.#flag('stalled-watch', watch, next <= from && wanted.some(isOld));
  }

  #isLongBefore(by: Completed, { index }: Watch): boolean {
    return this.#history.timeNsAt(by.completion) + this.#convergenceNs <= this.#history.timeNsAt(index);
  }

  // ---- time -------------------------------------------------------------------------------------

  /** The highest revision observed before this event; -1 if there is none. */
  #seenBefore(index: number): number {
    const { updates, states, watches, rejected } = this.#operations;
    const seen = [
      ...updates.map(({ completion, revision = -1 }) => ({ completion, revision })),
      ...states,
      ...watches.map(({ completion, from, next }) => ({ completion, revision: next > from ? next - 1 : -1 })),
      ...rejected.map(({ completion, compacted }) => ({ completion, revision: compacted - 1 })),
    ];
    return Math.max(-1, ...seen.map(({ completion, revision }) => (completion < index ? revision : -1)));
  }

  #checkOrder(): void {
    for (const { update, revision, value } of this.#facts) {
      const isCertain = value !== null || update.revision !== undefined;
      this.#flag('revision-order', update, isCertain && this.#seenBefore(update.index) >= revision);
    }
  }

  // ---- states -----------------------------------------------------------------------------------

  #checkState(state: State): void {
    this.#flag('stale-state', state, this.#seenBefore(state.index) > state.revision);
    const keys = state.items.map((item) => item[1]);
    const isWrong =
      new Set(keys).size < keys.length || this.#facts.some(({ key }) => this.#isWrong(key, state));
    this.#flag('wrong-state', state, isWrong);
  }

  #isWrong(key: Key, state: State): boolean {
    const observed = state.items.findLast((item) => item[1] === key);
    const [last] = this.#facts
      .filter((fact) => fact.key === key && fact.revision <= state.revision)
      .sort((a, b) => b.revision - a.revision);
    if (observed === undefined)
      return last !== undefined && last.value !== null && !this.#mayLack(key, state);
    if (observed[0] > state.revision) return this.#facts.some((fact) => isOf(fact, observed));
    return last !== undefined && last.revision !== observed[0];
  }

  #mayLack(key: Key, state: State): boolean {
    const isDelete = ({ pairs }: Update) => pairs.some((pair) => pair[0] === key && pair[1] === null);
    return this.#operations.updates.some(
      (update) => update.index < state.completion && update.revision === undefined && isDelete(update),
    );
  }
}

/** Whether the fact is about this key at this revision. */
function isOf(fact: Fact, [revision, key]: Change): boolean {
  return fact.revision === revision && fact.key === key;
}
