/**
 * Projects the calls of keys that are joined only by reads (see `Model.joinedByReads`) onto single keys. A
 * linearization of the part is also one of any subset of its keys, so a subset that has none refutes the
 * part. The converse is false, because a range read must take effect at the same instant on all its keys.
 */
import type { Call } from '../calls.ts';
import { eventsOf } from '../events.ts';
import { coveredPositions } from '../footprint.ts';
import type { Part } from '../parts.ts';
import { type Quotient, quotientOf } from '../quotient.ts';
import { ILLEGAL, Semantics } from '../semantics.ts';

/** What an operation does to one key. */
export interface KeyClass {
  /** The key's position in `Projection.names`. */
  readonly key: number;
  /** The operation's class in the semantics of that key. */
  readonly cls: number;
}

export class Projection {
  readonly part: Part;
  /** The keys, sorted. */
  readonly names: readonly string[];
  /** Indexed by key. */
  readonly semantics: readonly Semantics[];
  /** Indexed by the operation's class in the part. A mutator has exactly one entry. */
  readonly classes: readonly (readonly KeyClass[])[];
  readonly #growth = new Map<number, Quotient>();
  #singleKeyParts: readonly Part[] | undefined;

  constructor(part: Part) {
    const whole = part.semantics;
    this.part = part;
    this.names = [...part.names!].sort();
    this.semantics = this.names.map((name) => new Semantics(whole.model.part!([name])));
    this.classes = Array.from({ length: whole.classCount }, (_, cls) => {
      const op = whole.opOf(cls);
      const keys = coveredPositions(this.names, whole.model.footprint!(op));
      return keys.map((key) => ({ key, cls: this.semantics[key]!.addClass(op) }));
    });
  }

  /** One part per key, in which a range read is a read of that key. */
  singleKeyParts(): readonly Part[] {
    this.#singleKeyParts ??= this.#split();
    return this.#singleKeyParts;
  }

  /**
   * The transitions of a key with appends. They are costly, so all searches share them: a string that no call
   * of the part can observe is also dead for every subset of the calls.
   */
  growth(key: number): Quotient {
    if (!this.#growth.has(key)) {
      const { semantics, calls } = this.singleKeyParts()[key]!;
      const { events, begins, returns } = eventsOf(calls);
      this.#growth.set(key, quotientOf({ semantics, calls, begins, returns, eventCount: events.length }));
    }
    return this.#growth.get(key)!;
  }

  #split(): Part[] {
    const calls = this.names.map((): Call[] => []);
    for (const { call, ret, cls } of this.part.calls)
      for (const each of this.classes[cls]!) calls[each.key]!.push({ call, ret, cls: each.cls });
    return this.names.map((name, key) => ({
      key: this.part.key,
      semantics: this.semantics[key]!,
      calls: calls[key]!,
      names: new Set([name]),
    }));
  }

  /** By key, the value that its barrier needs. */
  startValues(barriers: readonly Call[]): Map<number, number> {
    const values = new Map<number, number>();
    for (const barrier of barriers) {
      const { key, cls } = this.classes[barrier.cls]![0]!;
      const needs = this.semantics[key]!.needsOf(cls);
      if (needs !== ILLEGAL) values.set(key, needs);
    }
    return values;
  }

  touches(call: Call, keys: ReadonlySet<number>): boolean {
    return this.classes[call.cls]!.some(({ key }) => keys.has(key));
  }
}
