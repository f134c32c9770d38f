/**
 * Decides whether the calls of one part are linearizable, by just-in-time linearization (Lowe, "Testing for
 * linearizability", 2017) as a depth-first search. Events are processed in order. A choice arises only when
 * a call returns before it is linearized: the search picks a sequence of pending calls that ends with it.
 * These reductions keep the search small:
 * - legal pure calls (reads) are linearized eagerly, because waiting cannot help;
 * - a blind call (a write) that is pending while another call overwrites the state may have taken effect
 *   just before it, unobserved, so it is free to return either without a further effect or with one;
 * - of equivalent pending calls, the one that returns first is linearized first;
 * - indeterminate calls are never forced, equivalent ones are used in invocation order, and none is used
 *   if it changes nothing or is overwritten unobserved;
 * - indistinguishable states are merged, and hopeless ones are pruned (see `quotient.ts`);
 * - failed configurations are memoized and rule out those that they dominate (see `memo.ts`).
 */
import { Memo } from './memo.ts';
import { NO_SLOT, type Problem } from './problem.ts';
import { DEAD } from './quotient.ts';
import type { Outcome, SearchOptions, SearchResult, Trace } from './search-result.ts';
import { ILLEGAL } from './semantics.ts';

const MEMO_MAX = 1 << 26;

export function search(problem: Problem, options: SearchOptions): SearchResult {
  return new Search(problem, options).run();
}

/** Frame layout; the words of the configuration follow. */
const AT = 0;
const STATE = 1;
const APPLIED = 2;
const FIRST = 3;
const NEXT = 4;
const FLAGS = 5;
const WORDS = 6;
/** All of the frame's candidates are listed, not only the forced call. */
const LISTED = 1;
/** The last applied call was indeterminate, and its effect has not been observed yet. */
const UNSEEN = 2;

const NO_CANDIDATE = -0x8000_0000;
/** The returning call is hidden: it took effect earlier and was overwritten. */
const PASS = NO_CANDIDATE + 1;

class Search {
  readonly #problem: Problem;
  readonly #options: SearchOptions;
  readonly #memo: Memo;
  /**
   * The configuration: next event, state, linearized calls, calls used per group, and pending calls by slot.
   */
  at = 0;
  state: number;
  readonly words: Int32Array;
  readonly used: Int32Array;
  readonly usedGroups: number[] = [];
  readonly #inSlot: Int32Array;
  /** A bit for each slot whose call in `#inSlot` is pending. */
  readonly #occupied: Int32Array;
  readonly #started: Int32Array;
  /** Calls in linearization order; `~call` marks one that was hidden earlier. */
  readonly #applied: number[] = [];
  #unseen = false;
  /** Lower slots belong to mutators, the rest to pure calls. */
  readonly #mutatorBits: number;
  readonly #strictBits: number;
  /** Offset from a blind call's bit to its "free" bit. */
  readonly #toFree: number;
  /** One frame per choice point in a flat array; the candidates of all frames share one list. */
  #frames: Int32Array;
  #top: number;
  readonly #stride: number;
  readonly #candidates: number[] = [];
  #steps = 0;
  #furthest = -1;
  /** The calls applied at the deepest point; they stay listed until the search backtracks. */
  #reached = 0;
  #trace: Trace | undefined;

  constructor(problem: Problem, options: SearchOptions) {
    const { strictWords, blindWords, pureWords, freeWords } = problem;
    this.#problem = problem;
    this.#options = options;
    this.state = options.init ?? problem.semantics.init;
    this.#memo = new Memo(problem);
    this.#strictBits = 32 * strictWords;
    this.#mutatorBits = 32 * (strictWords + blindWords);
    this.#toFree = freeWords === 0 ? 0 : 32 * (blindWords + pureWords);
    const slotWords = strictWords + blindWords + pureWords;
    this.words = new Int32Array(slotWords + freeWords);
    this.used = new Int32Array(problem.groups.length);
    this.#started = new Int32Array(problem.groups.length);
    this.#inSlot = new Int32Array(32 * slotWords);
    this.#occupied = new Int32Array(slotWords);
    this.#stride = WORDS + this.words.length;
    this.#frames = new Int32Array(64 * this.#stride);
    this.#top = -this.#stride;
  }

  run(): SearchResult {
    const { stepsMax, workLimit = Infinity, memoMax = MEMO_MAX } = this.#options;
    const { quotient, semantics } = this.#problem;
    for (;;) {
      const done = this.#advance();
      this.#note();
      if (done) return this.#result('legal');
      if (this.#options.trace && this.at === this.#problem.events.length - 1) return this.#result('illegal');
      if (this.#steps + this.#memo.scanned > stepsMax) return this.#result('unknown', 'steps');
      if (semantics.work > workLimit) return this.#result('unknown', 'steps');
      if (this.#memo.size > memoMax) return this.#result('unknown', 'memory');
      this.state = quotient.canon(this.state, this.at);
      if (!this.#isDeadEnd() && !this.#memo.covers(this)) this.#open();
      if (!this.#choose()) return this.#result('illegal');
    }
  }

  /** A pruned order fails at the return of the read that it cannot explain, and counts as reaching it. */
  #isDeadEnd(): boolean {
    if (this.#options.trace) return false;
    const failsAt = this.#problem.quotient.failsAt(this.state, this.at);
    if (failsAt > this.#furthest) this.#furthest = failsAt;
    return failsAt >= 0;
  }

  #result(outcome: Outcome, spent?: 'steps' | 'memory'): SearchResult {
    this.#keepTrace();
    const steps = this.#steps + this.#memo.scanned;
    const trace = this.#trace;
    return { outcome, steps, furthest: this.#furthest, ...(spent && { spent }), ...(trace && { trace }) };
  }

  #note(): void {
    if (this.at <= this.#furthest) return;
    this.#furthest = this.at;
    this.#reached = this.#applied.length;
    this.#trace = undefined;
  }

  #keepTrace(): void {
    if (this.#options.trace) this.#trace ??= { applied: this.#order() };
  }

  /** The linearization, with each hidden call just before the call that overwrites it. */
  #order(): number[] {
    const { semantics, cls } = this.#problem;
    const order: number[] = [];
    let hiding = 0;
    for (const call of this.#applied.slice(0, this.#reached)) {
      if (call < 0) {
        order.splice(hiding++, 0, ~call);
        continue;
      }
      if (semantics.overwrites(cls[call]!)) hiding = order.length;
      order.push(call);
    }
    return order;
  }

  /** Advances to the next return of a call that is not yet linearized; true if there is none. */
  #advance(): boolean {
    const { events, slot, group } = this.#problem;
    for (; this.at < events.length; this.at++) {
      const event = events[this.at]!;
      const call = event < 0 ? ~event : event;
      const bit = slot[call]!;
      if (bit === NO_SLOT) {
        this.#started[group[call]!]!++;
      } else if (event >= 0) {
        this.#inSlot[bit] = call;
        this.#occupied[bit >> 5]! ^= 1 << bit;
        if (bit >= this.#mutatorBits) this.#absorb(bit);
      } else {
        if (!this.#isSet(bit)) return false;
        this.#clear(bit);
        this.#occupied[bit >> 5]! ^= 1 << bit;
      }
    }
    return true;
  }

  #isSet(bit: number): boolean {
    return ((this.words[bit >> 5]! >>> (bit & 31)) & 1) === 1;
  }

  #isFree(bit: number): boolean {
    return (
      this.#toFree > 0 &&
      bit >= this.#strictBits &&
      bit < this.#mutatorBits &&
      this.#isSet(bit + this.#toFree)
    );
  }

  #clear(bit: number): void {
    this.words[bit >> 5]! &= ~(1 << bit);
    if (this.#toFree === 0 || bit < this.#strictBits || bit >= this.#mutatorBits) return;
    const free = bit + this.#toFree;
    this.words[free >> 5]! &= ~(1 << free);
  }

  /** Linearizes the pure call in this slot if it is legal. */
  #absorb(bit: number): void {
    const { quotient, cls } = this.#problem;
    const call = this.#inSlot[bit]!;
    if (quotient.step(this.state, cls[call]!) === ILLEGAL) return;
    this.words[bit >> 5]! |= 1 << bit;
    this.#applied.push(call);
    this.#unseen = false;
  }

  /** Opens a choice point for the return at `at`. */
  #open(): void {
    this.#top += this.#stride;
    if (this.#top === this.#frames.length) this.#grow();
    const frames = this.#frames;
    const top = this.#top;
    frames[top + AT] = this.at;
    frames[top + STATE] = this.state;
    frames[top + APPLIED] = this.#applied.length;
    frames[top + FIRST] = this.#candidates.length;
    frames[top + NEXT] = this.#candidates.length;
    frames[top + FLAGS] = this.#unseen ? UNSEEN : 0;
    for (let i = 0; i < this.words.length; i++) frames[top + WORDS + i] = this.words[i]!;
    const forced = ~this.#problem.events[this.at]!;
    const next = this.#nextOfForced(forced);
    const mayPass = this.#isFree(this.#problem.slot[forced]!);
    // Try the visible order first if a later call could still observe the effect.
    if (mayPass && (next === ILLEGAL || next === DEAD)) this.#candidates.push(PASS);
    if (next !== ILLEGAL && !(mayPass && next === this.state)) this.#candidates.push(forced);
    if (mayPass && next !== ILLEGAL && next !== DEAD) this.#candidates.push(PASS);
  }

  /** The state after the returning call; illegal for pure calls, which would already have been linearized. */
  #nextOfForced(call: number): number {
    const { cls, slot } = this.#problem;
    return slot[call]! < this.#mutatorBits ? this.#next(cls[call]!) : ILLEGAL;
  }

  #grow(): void {
    const bigger = new Int32Array(2 * this.#frames.length);
    bigger.set(this.#frames);
    this.#frames = bigger;
  }

  /** Applies the next candidate of the innermost frame that has one; false when the search is exhausted. */
  #choose(): boolean {
    while (this.#top >= 0) {
      this.#rewind();
      const candidate = this.#nextCandidate();
      if (candidate !== NO_CANDIDATE) {
        this.#apply(candidate);
        return true;
      }
      this.#memo.add(this);
      this.#candidates.length = this.#frames[this.#top + FIRST]!;
      this.#top -= this.#stride;
    }
    return false;
  }

  /** Restores the configuration of the innermost frame. */
  #rewind(): void {
    const frames = this.#frames;
    const top = this.#top;
    if (frames[top + APPLIED]! < this.#reached) this.#keepTrace();
    this.#takeBackEvents(frames[top + AT]!);
    this.state = frames[top + STATE]!;
    for (let i = 0; i < this.words.length; i++) this.words[i] = frames[top + WORDS + i]!;
    while (this.#applied.length > frames[top + APPLIED]!) {
      const call = this.#applied.pop()!;
      const group = call < 0 ? -1 : this.#problem.group[call]!;
      if (group >= 0 && --this.used[group]! === 0) this.usedGroups.pop();
    }
  }

  #takeBackEvents(to: number): void {
    const { events, slot, group } = this.#problem;
    while (this.at > to) {
      const event = events[--this.at]!;
      const call = event < 0 ? ~event : event;
      const bit = slot[call]!;
      if (bit === NO_SLOT) this.#started[group[call]!]!--;
      else {
        this.#inSlot[bit] = call;
        this.#occupied[bit >> 5]! ^= 1 << bit;
      }
    }
  }

  #nextCandidate(): number {
    const frames = this.#frames;
    const top = this.#top;
    if (frames[top + NEXT] === this.#candidates.length) {
      if ((frames[top + FLAGS]! & LISTED) !== 0) return NO_CANDIDATE;
      frames[top + FLAGS]! |= LISTED;
      this.#list();
    }
    return this.#candidates[frames[top + NEXT]!++] ?? NO_CANDIDATE;
  }

  /** The state after a call of this class; also illegal if it would overwrite an unobserved effect. */
  #next(cls: number): number {
    this.#steps++;
    const { semantics, quotient } = this.#problem;
    if (semantics.overwrites(cls) && (this.#frames[this.#top + FLAGS]! & UNSEEN) !== 0) return ILLEGAL;
    const next = quotient.step(this.state, cls);
    return next === ILLEGAL ? ILLEGAL : quotient.canon(next, this.at);
  }

  /**
   * Lists all candidates except the forced call: first those that enable it, then by deadline. Indeterminate
   * calls are encoded as `~group` and come last in each category.
   */
  #list(): void {
    const { quotient, cls, events, groups } = this.#problem;
    const forced = ~events[this.at]!;
    const helps = (state: number) => quotient.step(state, cls[forced]!) !== ILLEGAL;
    const later: number[] = [];
    const seen: number[] = [];
    for (const call of this.#pending()) {
      // Symmetry: of two equivalent pending calls, the one that returns first goes first.
      const meaning = 2 * cls[call]! + (this.#isFree(this.#problem.slot[call]!) ? 1 : 0);
      if (seen.includes(meaning)) continue;
      seen.push(meaning);
      const next = call === forced ? ILLEGAL : this.#next(cls[call]!);
      if (next !== ILLEGAL) (helps(next) ? this.#candidates : later).push(call);
    }
    let deadBy = false;
    for (let group = 0; group < groups.length; group++) {
      if (this.used[group]! >= this.#started[group]!) continue;
      const groupClass = cls[groups[group]![0]!]!;
      const next = this.#next(groupClass);
      if (next === ILLEGAL || next === this.state) continue;
      // All transitions into the dead state are equivalent if they are all blind writes.
      if (next === DEAD && this.#problem.semantics.overwrites(groupClass)) {
        if (deadBy) continue;
        deadBy = true;
      }
      (helps(next) ? this.#candidates : later).push(~group);
    }
    for (const candidate of later) this.#candidates.push(candidate);
  }

  /** Pending mutators that are not yet linearized, by deadline. */
  #pending(): number[] {
    const { returns } = this.#problem;
    const pending: number[] = [];
    for (let word = 0; 32 * word < this.#mutatorBits; word++) {
      for (let rest = this.#waiting(word); rest !== 0; rest &= rest - 1) {
        const call = this.#inSlot[32 * word + lowestBit(rest)]!;
        // The list is short, so insertion is much faster than a sort with a comparator.
        let at = pending.length;
        for (; at > 0 && returns[pending[at - 1]!]! > returns[call]!; at--) pending[at] = pending[at - 1]!;
        pending[at] = call;
      }
    }
    return pending;
  }

  /** The bits of the pending calls that are not yet linearized. */
  #waiting(word: number): number {
    return this.#occupied[word]! & ~this.words[word]!;
  }

  #apply(candidate: number): void {
    const { semantics, quotient, cls, slot } = this.#problem;
    if (candidate === PASS) {
      this.#pass();
      return;
    }
    const call = candidate < 0 ? this.#use(~candidate) : candidate;
    const bit = slot[call]!;
    if (candidate >= 0) {
      this.#clear(bit);
      this.words[bit >> 5]! |= 1 << bit;
    }
    const next = quotient.canon(quotient.step(this.state, cls[call]!), this.at);
    this.#applied.push(call);
    if (this.#toFree > 0 && semantics.overwrites(cls[call]!)) this.#hideOthers();
    this.#unseen = candidate < 0;
    if (next === this.state) return;
    this.state = next;
    for (let word = this.#mutatorBits >> 5; word < this.#occupied.length; word++)
      for (let rest = this.#waiting(word); rest !== 0; rest &= rest - 1)
        this.#absorb(32 * word + lowestBit(rest));
  }

  #pass(): void {
    const call = ~this.#problem.events[this.at]!;
    const bit = this.#problem.slot[call]!;
    this.words[bit >> 5]! |= 1 << bit;
    this.#applied.push(~call);
    this.#unseen = (this.#frames[this.#top + FLAGS]! & UNSEEN) !== 0;
  }

  /** Pending blind calls may have taken effect, unobserved, just before this one. */
  #hideOthers(): void {
    for (let word = this.#strictBits >> 5; 32 * word < this.#mutatorBits; word++)
      this.words[word + (this.#toFree >> 5)]! |= this.#waiting(word);
  }

  /** Takes the first unused call of a group. */
  #use(group: number): number {
    const call = this.#problem.groups[group]![this.used[group]!]!;
    if (this.used[group]!++ === 0) this.usedGroups.push(group);
    return call;
  }
}

function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}
