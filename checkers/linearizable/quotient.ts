/**
 * Merges all states that no remaining call can distinguish into one dead state. If every call declares the
 * state that it needs or denies, a state is dead once all calls that mention it have returned. If states grow
 * (an appended string), a state is dead when it is not a prefix of any needed state, and so are its
 * extensions. A state is hopeless if the next read cannot extend it and nothing can overwrite it. A pending
 * read may already have taken effect, so its need counts when states are merged but not when they are pruned.
 * Confusing the two is unsound: it would prune [append a, read a, append b] when the read overlaps the second
 * append.
 */
import { type Call, NEVER } from './calls.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';

/** The representative of all dead states. */
export const DEAD = -2;
export const NOWHERE = -1;

export interface QuotientInput {
  readonly semantics: Semantics;
  readonly calls: readonly Call[];
  /** Event positions of each call's invocation and return; `NEVER` if it does not return. */
  readonly begins: Int32Array;
  readonly returns: Int32Array;
  readonly eventCount: number;
}

/** The transition rules of a problem. */
export interface Quotient {
  /** Like `Semantics.step`, but also defined for the dead state. */
  step(state: number, cls: number): number;
  /** The representative of the state's equivalence class once the events before `at` have passed. */
  canon(state: number, at: number): number;
  /** False if no call can ever distinguish the state from other unmentioned ones. */
  mentions(state: number): boolean;
  /** Position of a return that no order of the calls from `at` on can pass; `NOWHERE` if none is known. */
  failsAt(state: number, at: number): number;
}

export function quotientOf(input: QuotientInput): Quotient {
  const { semantics, calls } = input;
  if (calls.every(({ cls }) => semantics.hasEffect(cls))) return new ByMention(input);
  const grows =
    semantics.model.growthText !== undefined &&
    calls.every(({ cls }) => semantics.hasEffect(cls) || semantics.kindOf(cls) === 'blind');
  return grows ? new ByGrowth(input) : new Exact(semantics);
}

/** The trivial quotient: all states are distinct. */
class Exact implements Quotient {
  readonly #semantics: Semantics;

  constructor(semantics: Semantics) {
    this.#semantics = semantics;
  }

  step(state: number, cls: number): number {
    return this.#semantics.step(state, cls);
  }

  canon(state: number): number {
    return state;
  }

  mentions(): boolean {
    return true;
  }

  failsAt(): number {
    return NOWHERE;
  }
}

/** For each mentioned state, the last position that mentions it. */
function lastMentions({ semantics, calls, returns }: QuotientInput): Map<number, number> {
  const lastOfClass = new Int32Array(semantics.classCount).fill(NOWHERE);
  for (let i = 0; i < calls.length; i++) {
    const { cls } = calls[i]!;
    if (returns[i]! > lastOfClass[cls]!) lastOfClass[cls] = returns[i]!;
  }
  const last = new Map<number, number>();
  const mention = (state: number, at: number) => {
    if (state !== ILLEGAL && at > (last.get(state) ?? NOWHERE)) last.set(state, at);
  };
  for (let cls = 0; cls < lastOfClass.length; cls++) {
    mention(semantics.needsOf(cls), lastOfClass[cls]!);
    mention(semantics.deniesOf(cls), lastOfClass[cls]!);
  }
  return last;
}

class ByMention implements Quotient {
  readonly #semantics: Semantics;
  /** By state. */
  readonly #last: Int32Array;

  constructor(input: QuotientInput) {
    this.#semantics = input.semantics;
    const mentions = lastMentions(input);
    let size = 0;
    for (const state of mentions.keys()) size = Math.max(size, state + 1);
    this.#last = new Int32Array(size).fill(NOWHERE);
    for (const [state, at] of mentions) this.#last[state] = at;
  }

  step(state: number, cls: number): number {
    // The dead state is not a state number, so no call needs or denies it.
    return this.#semantics.step(state, cls);
  }

  canon(state: number, at: number): number {
    return state < 0 || state >= this.#last.length || this.#last[state]! < at ? DEAD : state;
  }

  mentions(state: number): boolean {
    return this.canon(state, 0) !== DEAD;
  }

  failsAt(): number {
    return NOWHERE;
  }
}

class ByGrowth implements Quotient {
  readonly #semantics: Semantics;
  /** All mentioned states as strings, sorted. */
  readonly #mentioned: readonly string[];
  readonly #texts = new Map<number, string>();
  /** Indexed by class, then by state. */
  readonly #steps = new Map<number, Map<number, number>>();
  /**
   * For each position, the first-returning read among those invoked from there on; `NOWHERE` if the state may
   * be overwritten before it.
   */
  readonly #nextRead: Int32Array;
  /** Indexed by call. */
  readonly #needs: Int32Array;
  readonly #returns: Int32Array;

  constructor(input: QuotientInput) {
    this.#semantics = input.semantics;
    const mentioned = [...lastMentions(input).keys()].map((state) => this.#text(state));
    this.#mentioned = mentioned.sort();
    this.#nextRead = new Int32Array(input.eventCount + 1).fill(NOWHERE);
    this.#needs = Int32Array.from(input.calls, ({ cls }) => input.semantics.needsOf(cls));
    this.#returns = input.returns;
    this.#lookAhead(input);
  }

  #text(state: number): string {
    let text = this.#texts.get(state);
    if (text === undefined) {
      text = this.#semantics.model.growthText!(this.#semantics.valueOf(state));
      this.#texts.set(state, text);
    }
    return text;
  }

  #lookAhead({ semantics, calls, begins, returns, eventCount }: QuotientInput): void {
    const beginsAt = new Int32Array(eventCount).fill(-1);
    const replacersOpen = new Int32Array(eventCount + 1);
    calls.forEach(({ cls }, i) => {
      beginsAt[begins[i]!] = i;
      if (semantics.setsOf(cls) === ILLEGAL) return;
      replacersOpen[begins[i]!]!++;
      if (returns[i] !== NEVER) replacersOpen[returns[i]!]!--;
    });
    // `replacersOpen[at]`: the number of overwriting calls pending after the event at `at`.
    for (let at = 1; at <= eventCount; at++) replacersOpen[at]! += replacersOpen[at - 1]!;
    let nextRead = -1;
    let nextReplacer = NEVER;
    for (let at = eventCount - 1; at >= 0; at--) {
      const call = beginsAt[at]!;
      if (call >= 0) {
        const { cls } = calls[call]!;
        const isRead = semantics.isPure(cls) && semantics.needsOf(cls) !== ILLEGAL && returns[call] !== NEVER;
        if (isRead && (nextRead < 0 || returns[call]! < returns[nextRead]!)) nextRead = call;
        if (semantics.setsOf(cls) !== ILLEGAL) nextReplacer = at;
      }
      if (nextRead < 0) continue;
      const open = at === 0 ? 0 : replacersOpen[at - 1]!;
      if (open === 0 && nextReplacer > returns[nextRead]!) this.#nextRead[at] = nextRead;
    }
  }

  step(state: number, cls: number): number {
    const semantics = this.#semantics;
    if (semantics.hasEffect(cls)) return semantics.step(state, cls);
    if (state === DEAD) return DEAD;
    let steps = this.#steps.get(cls);
    if (!steps) {
      steps = new Map();
      this.#steps.set(cls, steps);
    }
    let next = steps.get(state);
    if (next === undefined) {
      next = this.#grown(semantics.stepValue(state, cls));
      steps.set(state, next);
    }
    return next;
  }

  /** Dead states are not interned. */
  #grown(value: unknown): number {
    const text = this.#semantics.model.growthText!(value);
    if (!this.#isAlive(text)) return DEAD;
    const state = this.#semantics.codeOf(value);
    this.#texts.set(state, text);
    return state;
  }

  /** In sorted order, the strings with this prefix are contiguous and start at its insertion point. */
  #isAlive(text: string): boolean {
    let low = 0;
    let high = this.#mentioned.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#mentioned[middle]! < text) low = middle + 1;
      else high = middle;
    }
    return low < this.#mentioned.length && this.#mentioned[low]!.startsWith(text);
  }

  canon(state: number): number {
    return state;
  }

  mentions(): boolean {
    return true;
  }

  failsAt(state: number, at: number): number {
    const read = this.#nextRead[at]!;
    if (read === NOWHERE) return NOWHERE;
    const isLost = state === DEAD || !this.#text(this.#needs[read]!).startsWith(this.#text(state));
    return isLost ? this.#returns[read]! : NOWHERE;
  }
}
