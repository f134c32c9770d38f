/**
 * Minimizes a key's calls to a small contradictory set. The search names the return that cannot be
 * linearized: later invocations are irrelevant, and calls pending at that point become indeterminate. This
 * shortest failing prefix is then reduced while it stays illegal, by deleting reads and making mutators
 * indeterminate. For any model, both only admit more histories, so the remainder is also contradictory in the
 * whole history. A long history is first cut to an illegal window.
 */
import { type Call, isMandatory, optional } from './calls.ts';
import { search } from './engine.ts';
import { checkFast } from './fast/index.ts';
import { problemOf } from './problem.ts';
import type { Outcome } from './search-result.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';
import { refute, searchFromAny, WINDOW_SIZES, type Window } from './window.ts';

/** Parts with more calls than this are examined through windows. */
const LONG = 4096;

export interface Witness {
  /** A minimal set of contradictory calls, in invocation order. */
  readonly calls: readonly Call[];
  /** Mutators of the prefix that are indeterminate and do not resolve the contradiction. */
  readonly optional: readonly Call[];
  /** The call that cannot be linearized: the last of `calls` to complete. */
  readonly last: Call;
  /** False if the step budget ran out during minimization. */
  readonly minimal: boolean;
  /** The longest valid linearization, with the states before and after it. */
  readonly order: readonly Call[];
  readonly from: number;
  readonly state: number;
  /**
   * Set if states accumulate, and `order` passes through states that the whole history allows. A reader then
   * needs the calls of `order` to arrive at `state`, though the contradiction holds without them.
   */
  readonly isRealOrder?: boolean;
  /** History index from which the calls are contradictory in any state; defaults to the start. */
  readonly since?: number;
  /** Some of `calls`. The writes to their keys that completed before they began are not optional. */
  readonly barriers?: readonly Call[];
  /** Set for keys that range reads join: optional writes that began during a call that saw them. */
  readonly sources?: readonly Call[];
  /** Steps spent on minimization. */
  readonly steps: number;
}

export interface WitnessOptions {
  readonly semantics: Semantics;
  /** All calls of the key. */
  readonly calls: readonly Call[];
  /** The call whose return cannot be linearized. */
  readonly last: Call;
  readonly stepsMax: number;
  /** The `Semantics.work` that minimization may add; defaults to `stepsMax`. */
  readonly workMax?: number;
  /** Window sizes to try; the default depends on the number of calls. */
  readonly windowSizes?: readonly number[];
  /** Whether a fast procedure found the calls, in which case it also checks their subsets. */
  readonly fast?: boolean;
}

/** The calls that began before the last one returned. */
export function prefixOf({
  semantics,
  calls,
  last,
}: Pick<WitnessOptions, 'semantics' | 'calls' | 'last'>): Call[] {
  return calls
    .filter((call) => call.call < last.ret)
    .map((call) => (call.ret <= last.ret ? call : optional(call)))
    .filter((call) => isMandatory(call) || !semantics.isPure(call.cls));
}

export function witnessOf(options: WitnessOptions): Witness {
  const { semantics } = options;
  const { window, last, steps, realOrder } = windowOf(options);
  const stepsMax = options.stepsMax - steps;
  const workLimit = semantics.work + (options.workMax ?? options.stepsMax);
  const trials = new Trials(semantics, window, { stepsMax, workLimit, fast: options.fast ?? false });
  const culprits = trials.minimalCulprits(window.calls);
  const shrinking = new Shrinking(culprits ?? window.calls, (calls) => trials.outcome(calls));
  const removable = (pure: boolean) => (call: Call) =>
    isMandatory(call) && call.call !== last.call && semantics.isPure(call.cls) === pure;
  if (culprits === undefined) {
    shrinking.giveUp(removable(true), () => undefined);
    shrinking.giveUp(removable(false), optional);
  }
  const needed = new Set(shrinking.calls.filter(isMandatory).map(({ call }) => call));
  // Without declared effects, a state may depend on every earlier mutator. An order of the weakened calls
  // could then skip a create, and name a state that the object never had.
  const isCumulative = !options.fast && window.calls.some(({ cls }) => !semantics.hasEffect(cls));
  const isRealOrder = isCumulative && realOrder !== undefined;
  const { order, from } = isRealOrder
    ? { order: essentialOrder(semantics, realOrder, needed), from: semantics.init }
    : longestOrder({ ...window, calls: shrinking.calls }, options);
  // A call that was dropped from the order has taken effect, so it is no candidate for extending that order.
  const dropped = new Set(isRealOrder ? realOrder.map(({ call }) => call) : []);
  for (const { call } of order) dropped.delete(call);
  return {
    calls: shrinking.calls.filter(isMandatory),
    optional: shrinking.calls.filter((call) => !isMandatory(call) && !dropped.has(call.call)),
    last,
    minimal: trials.minimal,
    order,
    isRealOrder,
    from,
    state: order.reduce((state, { cls }) => semantics.step(state, cls), from),
    ...(window.since === undefined ? {} : { since: window.since }),
    steps: steps + trials.steps,
  };
}

/**
 * Drops the calls on which no later state depends, unless they are needed: those that change nothing, and
 * those before a call that leads to the same state from the initial one.
 */
function essentialOrder(semantics: Semantics, order: readonly Call[], needed: ReadonlySet<number>): Call[] {
  let essential: Call[] = [];
  let state = semantics.init;
  let hasNeeded = false;
  for (const call of order) {
    const next = semantics.step(state, call.cls);
    if (next === state && !needed.has(call.call)) continue;
    if (!hasNeeded && semantics.step(semantics.init, call.cls) === next) essential = [];
    essential.push(call);
    hasNeeded ||= needed.has(call.call);
    state = next;
  }
  return essential;
}

function longestOrder(
  { calls, states }: Window,
  { semantics, stepsMax }: WitnessOptions,
): Pick<Witness, 'order' | 'from'> {
  const problem = problemOf(semantics, calls);
  const { trace, from } = searchFromAny(problem, states, { stepsMax, trace: true });
  return { order: trace?.applied.map((i) => problem.calls[i]!) ?? [], from };
}

interface Impasse {
  readonly last: Call;
  /** A linearization of the calls as they were, up to the return of `last`, if the search has found one. */
  readonly realOrder?: readonly Call[] | undefined;
}

/** An illegal window if there is one, otherwise the whole prefix. */
function windowOf(options: WitnessOptions): Impasse & { window: Window; steps: number } {
  const { semantics, calls, stepsMax, fast = false } = options;
  const sizes = options.windowSizes ?? (calls.length > LONG && !fast ? WINDOW_SIZES : []);
  const { window, last, steps } = refute({ semantics, calls, last: options.last, stepsMax, sizes });
  if (window !== undefined && last !== undefined) {
    return { window: { ...window, calls: prefixOf({ semantics, calls: window.calls, last }) }, last, steps };
  }
  const first = firstImpossible(options);
  const blamed = skippingCall(options, first) ?? { calls, ...first };
  const whole = prefixOf({ semantics, calls: blamed.calls, last: blamed.last });
  return {
    window: { calls: whole, states: [semantics.init] },
    last: blamed.last,
    realOrder: blamed.realOrder,
    steps,
  };
}

/**
 * If increments return 1, 2, 4 and 5, the response 5 may arrive before the 4, and is then the first that
 * cannot be linearized. This function follows such totals back to the call that skipped one, and weakens the
 * calls that only continued from it. It returns undefined unless that call is impossible by itself.
 */
function skippingCall(
  { semantics, calls, stepsMax }: WitnessOptions,
  { last, realOrder }: Impasse,
): (Impasse & { readonly calls: readonly Call[] }) | undefined {
  if (semantics.model.collection?.discipline !== 'counter' || realOrder === undefined) return undefined;
  const applied = new Set(realOrder.map(({ call }) => call));
  const pending = new Set(
    calls.filter(
      (each) =>
        each.call < last.ret &&
        each.ret > last.ret &&
        isMandatory(each) &&
        !applied.has(each.call) &&
        semantics.kindOf(each.cls) === 'strict',
    ),
  );
  const predecessorOf = (call: Call): Call | undefined =>
    [...pending].find(
      ({ cls }) => semantics.step(semantics.codeOf(semantics.opOf(cls).output), call.cls) !== ILLEGAL,
    );
  let root = last;
  for (let earlier = predecessorOf(root); earlier !== undefined; earlier = predecessorOf(root)) {
    pending.delete(earlier);
    root = earlier;
  }
  if (root === last) return undefined;
  const weakened = calls.map((call) => (call.ret < last.ret || call === root ? call : optional(call)));
  const problem = problemOf(semantics, prefixOf({ semantics, calls: weakened, last: root }));
  if (search(problem, { stepsMax }).outcome !== 'illegal') return undefined;
  return { calls: weakened, last: root, realOrder };
}

/** Because of pruning, the search may name a later return than the first that cannot be linearized. */
function firstImpossible({ semantics, calls, last, stepsMax }: WitnessOptions): Impasse {
  const problem = problemOf(semantics, prefixOf({ semantics, calls, last }));
  const { outcome, furthest, trace } = search(problem, { stepsMax, trace: true });
  if (outcome !== 'illegal') return { last };
  const { call } = problem.calls[~problem.events[furthest]!]!;
  const realOrder = trace?.applied.map((i) => problem.calls[i]!);
  return { last: calls.find((each) => each.call === call)!, realOrder };
}

/** Checks weakened calls. `spent` means that the budget allows no further check. */
type Trial = (calls: readonly Call[]) => Outcome | 'spent';

/** Calls that stay illegal while they are weakened one by one. */
export class Shrinking {
  calls: readonly Call[];
  readonly #trial: Trial;
  #isSpent = false;

  constructor(calls: readonly Call[], trial: Trial) {
    this.calls = calls;
    this.#trial = trial;
  }

  /** Weakens (or deletes) as many of the chosen calls as possible, the oldest first. */
  giveUp(choose: (call: Call) => boolean, weaken: (call: Call) => Call | undefined): void {
    this.#try(this.calls.filter(choose), weaken);
  }

  /** Bisect: most calls are irrelevant and can be removed in large blocks. True if all of the block was. */
  #try(block: readonly Call[], weaken: (call: Call) => Call | undefined): boolean {
    if (block.length === 0) return true;
    if (this.#isSpent) return false;
    const weaker: Call[] = [];
    let next = 0;
    for (const call of this.calls) {
      // A block is in the order of the calls.
      const isChosen = next < block.length && call === block[next];
      if (isChosen) next++;
      const kept = isChosen ? weaken(call) : call;
      if (kept !== undefined) weaker.push(kept);
    }
    const outcome = this.#trial(weaker);
    this.#isSpent = outcome === 'spent';
    const isIllegal = outcome === 'illegal';
    if (isIllegal) this.calls = weaker;
    else this.#split(block, weaken);
    return isIllegal;
  }

  /** For a block that cannot be weakened as a whole. If its first half can, the second therefore cannot. */
  #split(block: readonly Call[], weaken: (call: Call) => Call | undefined): void {
    if (block.length < 2) return;
    const half = block.length >> 1;
    if (this.#try(block.slice(0, half), weaken)) this.#split(block.slice(half), weaken);
    else this.#try(block.slice(half), weaken);
  }
}

/** Checks weakened versions of a window, within one budget. */
class Trials {
  minimal = true;
  steps = 0;
  readonly #semantics: Semantics;
  readonly #stepsMax: number;
  readonly #workLimit: number;
  readonly #states: readonly number[];
  readonly #fast: boolean;

  constructor(
    semantics: Semantics,
    { states, since }: Window,
    { stepsMax, workLimit, fast }: Record<'stepsMax' | 'workLimit', number> & { readonly fast: boolean },
  ) {
    this.#semantics = semantics;
    this.#states = states;
    this.#stepsMax = stepsMax;
    this.#workLimit = workLimit;
    // Fast procedures support only the initial state.
    this.#fast = fast && since === undefined;
  }

  /**
   * Weakens everything except a procedure's own minimal witness in one step. Going call by call is too slow
   * if, say, a hundred thousand increments are needed to show that a total is too small.
   */
  minimalCulprits(calls: readonly Call[]): Call[] | undefined {
    const verdict = this.#fast ? checkFast(this.#semantics, calls) : undefined;
    if (!verdict?.isMinimal) return undefined;
    const culprits = new Set(verdict.culprits);
    return calls.flatMap((call, i) => {
      if (culprits.has(i)) return call;
      return this.#semantics.isPure(call.cls) ? [] : optional(call);
    });
  }

  /** Laying out the problem also costs one step per call. */
  outcome(calls: readonly Call[]): Outcome | 'spent' {
    const stepsMax = this.#stepsMax - this.steps - calls.length;
    const workLimit = this.#workLimit;
    if (stepsMax < 0 || this.#semantics.work > workLimit) {
      this.minimal = false;
      return 'spent';
    }
    this.steps += calls.length;
    const verdict = this.#fast ? checkFast(this.#semantics, calls) : undefined;
    if (verdict !== undefined) return verdict.legal ? 'legal' : 'illegal';
    const problem = problemOf(this.#semantics, calls);
    const { outcome, steps } = searchFromAny(problem, this.#states, { stepsMax, workLimit });
    this.steps += steps;
    if (outcome === 'unknown') this.minimal = false;
    return outcome;
  }
}
