/**
 * Reconstructs the single change history that all operations must agree on, from their observations: the
 * revision returned to a write, the events of a watch, and each key's last revision in a state. Observing one
 * change of a write reveals the revision of all its changes.
 */
import type { History, Key } from '../../../src/index.ts';
import type { Findings } from '../findings.ts';
import { Explainer } from './explain.ts';
import type { Change, Completed, Operations, Update } from './operations.ts';
import { Updates } from './updates.ts';

/** A change that definitely took effect. */
export interface Known {
  readonly change: Change;
  readonly update: Update;
  /** The first operation that observed it. */
  readonly by: Completed;
}

interface ObservedChange {
  readonly by: Completed;
  readonly changes: readonly Change[];
}

export class KnownChanges {
  readonly findings: Findings;
  readonly explain: Explainer;
  readonly updates = new Updates();
  readonly #byUpdate = new Map<Update, Known>();
  readonly #byKey = new Map<Key, Map<number, Known>>();
  /** In revision order, both overall and per key. */
  #all: readonly Known[] = [];
  readonly #ofKey = new Map<Key, readonly Known[]>();

  constructor(history: History, findings: Findings) {
    this.findings = findings;
    this.explain = new Explainer(history);
  }

  /** Ingests all observations; call once. Returns an error message if they cannot be checked. */
  learn({ updates, states, watches }: Operations): string | undefined {
    for (const update of updates) {
      const repeated = this.updates.add(update);
      if (repeated !== undefined)
        return `operation ${update.index} writes ${JSON.stringify(repeated)}, which was written before`;
    }
    const observed: ObservedChange[] = updates
      .filter(({ revision }) => revision !== undefined)
      .map(acknowledged);
    for (const by of states) observed.push({ by, changes: by.items });
    for (const by of watches) observed.push({ by, changes: by.events });
    observed.sort((a, b) => a.by.completion - b.by.completion);
    for (const { by, changes } of observed) for (const change of changes) this.#learn(change, by);
    this.#sort();
    return undefined;
  }

  #learn(change: Change, by: Completed): void {
    const [revision, , value] = change;
    const update = this.updates.madeBy(change, by);
    if (update === undefined) {
      this.findings.add('phantom-change', () => this.explain.phantom(change, by));
      return;
    }
    const known = value === null ? undefined : this.#byUpdate.get(update);
    if (known === undefined)
      for (const pair of update.pairs) this.#add({ change: [revision, ...pair], update, by });
    else if (known.change[0] !== revision) this.#reportSplit(known, change, by);
  }

  #add(known: Known): void {
    const { change, update, by } = known;
    const [revision, key, value] = change;
    const ofKey = this.#byKey.get(key) ?? new Map<number, Known>();
    const other = ofKey.get(revision);
    if (other === undefined) {
      this.#byKey.set(key, ofKey.set(revision, known));
      if (value !== null || update.revision !== undefined) this.#byUpdate.set(update, known);
    } else if (value !== null || other.change[2] !== null) this.#reportSplit(other, change, by);
  }

  #reportSplit(known: Known, change: Change, by: Completed): void {
    this.findings.add('split-history', () => this.explain.split(known, change, by));
  }

  #sort(): void {
    const byRevision = (a: Known, b: Known) => a.change[0] - b.change[0];
    for (const [key, known] of this.#byKey) this.#ofKey.set(key, [...known.values()].sort(byRevision));
    this.#all = [...this.#ofKey.values()].flat().sort(byRevision);
  }

  // ---- looking up -------------------------------------------------------------------------------

  get size(): number {
    return this.#all.length;
  }

  get keys(): Iterable<Key> {
    return this.#byKey.keys();
  }

  /** One change per update whose revision is known. Some deletes cannot be attributed to an update. */
  get ofUpdates(): Iterable<Known> {
    return this.#byUpdate.values();
  }

  /** The known change to this key at this revision, regardless of the given value. */
  find([revision, key]: Change): Known | undefined {
    return this.#byKey.get(key)?.get(revision);
  }

  /** Changes with revisions in [`from`, `next`), for one key or, if it is omitted, all keys. */
  *between(from: number, next: number, key?: Key): Iterable<Known> {
    const list = this.#listOf(key);
    for (let at = firstFrom(list, from); at < list.length && list[at]!.change[0] < next; at++)
      yield list[at]!;
  }

  /** The key's last change as of this revision. */
  lastOf(key: Key, revision: number): Known | undefined {
    const list = this.#listOf(key);
    return list[firstFrom(list, revision + 1) - 1];
  }

  #listOf(key: Key | undefined): readonly Known[] {
    return key === undefined ? this.#all : (this.#ofKey.get(key) ?? []);
  }
}

/** Index of the first change at or after this revision. */
function firstFrom(list: readonly Known[], revision: number): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (list[middle]!.change[0] < revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

function acknowledged({ index, completion, revision, pairs }: Update): ObservedChange {
  return { by: { index, completion }, changes: pairs.map(([key, value]): Change => [revision!, key, value]) };
}
