/**
 * Checks the reads of one key. What a read must see grows over time: a change counts once it was acknowledged
 * or observed long enough ago for all replicas to have it. Values that such changes supersede are *dead* from
 * then on; values that they wrote and that nothing superseded are *alive* and must be returned. A read may
 * omit a live value only if another change, already invoked, superseded it.
 */

import { Facts, type Settling } from '../lib/facts.ts';
import type { Findings } from '../lib/findings.ts';
import type { Change, KeyChanges } from './changes.ts';
import type { Explainer } from './explain.ts';

/** History indices of a successful read. */
export interface Read {
  readonly index: number;
  readonly completion: number;
  readonly values: readonly unknown[];
}

/** A known fact, and the operation that proves it. */
interface Fact {
  readonly change: Change;
  /** True if the change took effect; false if its value was superseded. */
  readonly isPresent: boolean;
  readonly by: number;
}

export class ReadChecker {
  readonly #changes: KeyChanges;
  readonly #findings: Findings;
  readonly #explainer: Explainer;
  readonly #facts: Facts<Fact>;
  readonly #known = new Set<Change>();
  /** Maps each change to the operation that proves its status. */
  readonly #dead = new Map<Change, number>();
  readonly #alive = new Map<Change, number>();
  /** By in-flight read: values alive at its invocation that it omits, and that were therefore superseded. */
  readonly #replaced = new Map<number, Change[]>();
  /** Number of reads invoked after something had settled. */
  settledReads = 0;

  constructor(changes: KeyChanges, settling: Settling, report: { findings: Findings; explainer: Explainer }) {
    this.#changes = changes;
    this.#facts = new Facts(settling);
    this.#findings = report.findings;
    this.#explainer = report.explainer;
  }

  /** Records that the change was acknowledged. */
  acknowledged(index: number, timeNs: number): void {
    this.#learn(this.#changes.changes.get(index)!, index, timeNs);
  }

  /**
   * Records a completed read: the values it returned exist, and required values it omitted are superseded.
   */
  completed({ index, values }: Read, timeNs: number): void {
    for (const change of this.#writersOf(values)) this.#learn(change, index, timeNs);
    for (const change of this.#replaced.get(index)!) {
      this.#facts.add(timeNs, { change, isPresent: false, by: index });
    }
    this.#replaced.delete(index);
  }

  #learn(change: Change, by: number, timeNs: number): void {
    if (this.#known.has(change)) return;
    this.#known.add(change);
    this.#facts.add(timeNs, { change, isPresent: true, by });
  }

  #settle({ change, isPresent, by }: Fact): void {
    if (!isPresent) this.#kill(change, by);
    else {
      for (const each of change.over) this.#kill(each, by);
      if (change.value !== undefined && !this.#dead.has(change)) this.#alive.set(change, by);
    }
  }

  /** Marks the change as superseded, along with everything that it superseded. */
  #kill(change: Change, by: number): void {
    const open = [change];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      if (this.#dead.has(next)) continue;
      this.#dead.set(next, by);
      this.#alive.delete(next);
      open.push(...next.over);
    }
  }

  /** Call at the read's invocation, with its eventual result. */
  check(read: Read, timeNs: number): void {
    if (this.#facts.settle(timeNs, (fact) => this.#settle(fact)) > 0) this.settledReads++;
    this.#checkPresent(read);
    const observed = this.#writersOf(read.values);
    const oldestIndex = [...observed].reduce((oldest, { index }) => Math.min(oldest, index), Infinity);
    for (const change of observed) this.#checkBeside(read, change, observed, oldestIndex);
    const replaced: Change[] = [];
    for (const [change, by] of this.#alive) {
      if (observed.has(change)) continue;
      if (this.#isReplaced(change, read, observed)) replaced.push(change);
      else this.#findings.add('lost-update', () => this.#explainer.lost(read, change, by));
    }
    this.#replaced.set(read.index, replaced);
  }

  #checkPresent(read: Read): void {
    const codes = read.values.map((value) => this.#changes.codes.code(value));
    codes.forEach((code, i) => {
      const writer = this.#changes.writers.get(code);
      const value = read.values[i];
      if (writer === undefined || writer.hasFailed || writer.index > read.completion) {
        this.#findings.add('unwritten-value', () => this.#explainer.unwritten(read, value, writer));
      } else if (codes.indexOf(code) < i) {
        this.#findings.add('duplicated', () => this.#explainer.duplicated(read, writer));
      } else if (this.#dead.has(writer)) {
        const by = this.#dead.get(writer)!;
        this.#findings.add('resurrected', () => this.#explainer.resurrected(read, writer, by));
      }
    });
  }

  /**
   * No sibling may be a value that this change superseded. Dead values have already been reported. A change
   * supersedes only earlier writes, so the search ends at `oldestIndex`, the write of the oldest sibling.
   */
  #checkBeside(read: Read, change: Change, observed: ReadonlySet<Change>, oldestIndex: number): void {
    const visited = new Set<Change>();
    const open = [...change.over];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      if (next.index < oldestIndex || visited.has(next) || this.#dead.has(next)) continue;
      visited.add(next);
      const replaced = next;
      if (observed.has(replaced))
        this.#findings.add('false-sibling', () => this.#explainer.beside(read, replaced, change));
      open.push(...next.over);
    }
  }

  /**
   * Whether changes already invoked can have superseded it, in a chain ending in a remove or a returned
   * value.
   */
  #isReplaced(change: Change, read: Read, observed: ReadonlySet<Change>): boolean {
    const visited = new Set<Change>();
    const open = [...change.replacedBy];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      if (visited.has(next) || next.index > read.completion) continue;
      visited.add(next);
      if (next.value === undefined || observed.has(next)) return true;
      open.push(...next.replacedBy);
    }
    return false;
  }

  #writersOf(values: readonly unknown[]): Set<Change> {
    const { codes, writers } = this.#changes;
    return new Set(values.flatMap((value) => writers.get(codes.code(value)) ?? []));
  }
}
