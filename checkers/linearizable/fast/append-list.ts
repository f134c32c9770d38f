/**
 * Linearizability of an append-only list with unique values and whole-list reads. The longest read fixes the
 * order of the values it contains, and every other read must be a prefix of it. This ranks all calls: the
 * appends in that order, each read after the last value it contains, and unobserved appends last. The history
 * is linearizable iff no call is invoked after a higher-ranked call has returned. (This is the version order
 * of Elle's list-append, Kingsbury and Alvaro, VLDB 2021, for one list.) Linear in the total size of the
 * reads.
 *
 * An indeterminate append took effect if a read observed it; otherwise it is dropped.
 */
import { isMandatory } from '../calls.ts';
import { ValueCodes } from '../value-codes.ts';
import { ABSENT, type Decision, illegal, LEGAL } from './decision.ts';
import { isIdle, type Timeline } from './timeline.ts';

interface Read {
  readonly position: number;
  readonly shows: readonly unknown[];
}

interface ListCalls {
  readonly codes: ValueCodes;
  /** Position of the append of each value, by code. */
  readonly append: number[];
  readonly reads: readonly Read[];
}

export function checkAppendList(timeline: Timeline): Decision | undefined {
  const { init } = timeline.semantics.model;
  const isEmpty = Array.isArray(init) && init.length === 0;
  const list = isEmpty ? listCallsOf(timeline) : undefined;
  if (list === undefined) return undefined;
  const checker = new ListChecker(timeline, list);
  return checker.misread() ?? checker.differing() ?? checker.outOfOrder() ?? LEGAL;
}

/** Undefined if a call is neither an append nor a read, or a value was appended twice. */
function listCallsOf(timeline: Timeline): ListCalls | undefined {
  const { semantics, calls } = timeline;
  const codes = new ValueCodes();
  const append: number[] = [];
  const reads: Read[] = [];
  for (let position = 0; position < calls.length; position++) {
    if (isIdle(timeline, position)) continue;
    const role = semantics.roleOf(calls[position]!.cls);
    if (role?.does === 'read') reads.push({ position, shows: role.values });
    else if (role?.does !== 'insert') return undefined;
    // A new value gets the next code, so a lower code means a repeated value.
    else if (codes.code(role.value) < append.length) return undefined;
    else append.push(position);
  }
  return { codes, append, reads };
}

class ListChecker {
  readonly #timeline: Timeline;
  readonly #list: ListCalls;
  readonly #longest: Read | undefined;
  /** Codes of the values in the longest read. */
  readonly #order: readonly number[];

  constructor(timeline: Timeline, list: ListCalls) {
    this.#timeline = timeline;
    this.#list = list;
    this.#longest = list.reads.reduce<Read | undefined>(
      (longest, read) => (longest && longest.shows.length >= read.shows.length ? longest : read),
      undefined,
    );
    this.#order = this.#longest?.shows.map((value) => list.codes.code(value)) ?? [];
  }

  /** Detects a value in the longest read that was never appended or is duplicated. */
  misread(): Decision | undefined {
    const { append } = this.#list;
    const isKnown = this.#order.every((code) => code < append.length);
    if (isKnown && new Set(this.#order).size === this.#order.length) return undefined;
    return illegal([...this.#withAppends(this.#longest!)]);
  }

  /** Detects a read that is not a prefix of the longest read. */
  differing(): Decision | undefined {
    const scope = new Set<number>();
    for (const read of this.#list.reads) {
      const { cls } = this.#timeline.calls[read.position]!;
      if (scope.has(cls)) continue;
      scope.add(cls);
      const isBeginning = read.shows.every((value, i) => this.#list.codes.code(value) === this.#order[i]);
      if (!isBeginning) return illegal([...this.#withAppends(read), ...this.#withAppends(this.#longest!)]);
    }
    return undefined;
  }

  #withAppends({ position, shows }: Read): number[] {
    const { codes, append } = this.#list;
    return [position, ...shows.map((value) => append[codes.code(value)] ?? ABSENT)];
  }

  outOfOrder(): Decision | undefined {
    const { begins, returns } = this.#timeline;
    const rank = this.#ranks();
    // The latest-invoked call of each rank, then of each prefix of ranks.
    const last = new Int32Array(2 * this.#order.length + 2).fill(ABSENT);
    const later = (a: number, b: number) =>
      a === ABSENT || (b !== ABSENT && begins[b]! > begins[a]!) ? b : a;
    rank.forEach((at, position) => {
      if (at !== ABSENT) last[at] = later(last[at]!, position);
    });
    for (let at = 1; at < last.length; at++) last[at] = later(last[at]!, last[at - 1]!);
    for (let position = 0; position < rank.length; position++) {
      const at = rank[position]!;
      const before = at > 0 ? last[at - 1]! : ABSENT;
      if (before !== ABSENT && begins[before]! > returns[position]!) return this.#reversed(position, before);
    }
    return undefined;
  }

  /** A call's rank is twice the number of values before it, plus one for an append. `ABSENT` if dropped. */
  #ranks(): Int32Array {
    const { append, reads } = this.#list;
    const { calls } = this.#timeline;
    const rank = new Int32Array(calls.length).fill(ABSENT);
    for (const position of append)
      if (isMandatory(calls[position]!)) rank[position] = 2 * this.#order.length + 1;
    this.#order.forEach((code, i) => {
      rank[append[code]!] = 2 * i + 1;
    });
    for (const { position, shows } of reads) rank[position] = 2 * shows.length;
    return rank;
  }

  /** `early` returned before `late` was invoked, but is ranked after it. */
  #reversed(early: number, late: number): Decision {
    const { reads } = this.#list;
    const own = reads.filter(({ position }) => position === early || position === late);
    // For two appends, the proof is the shortest read that contains at least the lower-ranked one.
    const proof = own.length > 0 ? own : [this.#shortestShowing(late, early)];
    return illegal([early, late, ...proof.flatMap((read) => this.#withAppends(read))]);
  }

  #shortestShowing(first: number, second: number): Read {
    const { append, reads } = this.#list;
    const place = (position: number) => this.#order.findIndex((code) => append[code] === position);
    const length = 1 + Math.max(place(first), place(second));
    return reads.reduce(
      (best, read) => (read.shows.length >= length && read.shows.length < best.shows.length ? read : best),
      this.#longest!,
    );
  }
}
