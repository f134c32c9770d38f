/**
 * Describes a witness: one sentence with the values, processes and times of the contradiction, and a
 * step-by-step argument that a reader can verify against the history.
 */
import type { Anomaly, History } from '../../src/index.ts';
import { onNode } from '../lib/describe-op.ts';
import type { Model, ModelOp, Wording } from '../lib/models/model.ts';
import { unreadPrimaries } from '../lib/replicas.ts';
import { clockFor, counted, fitting, howOften, listed } from '../lib/wording.ts';
import { type Call, NEVER } from './calls.ts';
import { differingElement } from './differing-element.ts';
import type { Part } from './parts.ts';
import { DEAD } from './quotient.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';
import { type Passed, type Returned, type Shape, shapeOf } from './shape.ts';
import type { Witness } from './witness.ts';

const WHATEVER = 'Earlier operations may have left any state; the witness starts at';
const RELAXED =
  'This order lets operations outside the witness take effect late, and even that does not help.';
/** Steps name at most this many calls individually. */
const CALLS_LISTED_MAX = 12;
/** A sentence names at most this many calls of one list. */
const NAMED_MAX = 3;
/** Maximum length of a list in a report. */
const LISTED_MAX = 100;

export interface ExplainInput {
  readonly history: History;
  /** The model of the whole object. */
  readonly model: Model;
  /** The checked part, with its original calls. */
  readonly part: Part;
  readonly witness: Witness;
}

export function explain(input: ExplainInput): Anomaly {
  const { witness } = input;
  const { key, semantics, calls } = input.part;
  const explainer = new Explainer(input);
  const shape = shapeOf({ semantics, calls, witness });
  const sentence = elided(explainer.sentence(shape));
  const failed = shape.kind === 'never-set' ? explainer.failedSetter(shape.needs) : undefined;
  return {
    type: 'nonlinearizable',
    message: key === undefined ? sentence : `key ${key}: ${sentence}`,
    steps: explainer.steps(shape),
    ops: listedOps(witness, shape, explainer.completedContext(shape)),
    ...(failed && { failedOps: [failed.index] }),
    ...(key === undefined ? {} : { key }),
    detail: explainer.detail(shape),
  };
}

/** The last operations of a large witness, including the one that cannot be linearized. */
function listedOps({ calls, last }: Witness, shape: Shape, context: readonly Call[]): number[] {
  // The proof holds without their results, but one of them may be the faulty operation.
  const completed = unableIn(shape).filter(({ ret }) => ret < last.ret);
  const others = new Set(
    [...context, ...completed, ...calls].map(({ call }) => call).filter((op) => op !== last.call),
  );
  return [...[...others].slice(1 - LISTED_MAX), last.call].sort((a, b) => a - b);
}

function unableIn(shape: Shape): readonly Call[] {
  return shape.kind === 'returned' ? shape.unable : [];
}

/** `a, b and 17 others` */
function abridged(items: readonly string[]): string {
  if (items.length <= NAMED_MAX) return listed(items);
  return listed([...items.slice(0, NAMED_MAX - 1), counted(items.length - NAMED_MAX + 1, 'other')]);
}

/** Leaves out the middle of each long list. Its end stays, because that is where a list grows. */
function elided(text: string): string {
  return text.replaceAll(/\[[^[\]]{40,}\]/g, (list) => {
    const items = list.split(',');
    return items.length <= 2 * NAMED_MAX ? list : [items[0], '…', ...items.slice(-NAMED_MAX)].join();
  });
}

class Explainer {
  readonly #input: ExplainInput;
  readonly #semantics: Semantics;
  readonly #witness: Witness;
  readonly #clock: (timeNs: number) => string;

  constructor(input: ExplainInput) {
    const { history, witness } = input;
    this.#input = input;
    this.#semantics = input.part.semantics;
    this.#witness = witness;
    const dated = witness.isRealOrder ? [...witness.calls, ...this.#namedOrder()] : witness.calls;
    const indices = dated.flatMap(({ call, ret }) => (ret === NEVER ? [call] : [call, ret]));
    this.#clock = clockFor(indices.map((index) => history.timeNsAt(index)));
  }

  #wording(call: Call): Wording {
    const { noun, did } = this.#semantics.model.describe(this.#semantics.opOf(call.cls));
    return { noun: elided(noun), did: elided(did) };
  }

  #who(call: Call): string {
    return `process ${this.#input.history.processAt(call.call)}`;
  }

  /** `process 3's write of 4` */
  #whose(call: Call): string {
    return `${this.#who(call)}'s ${this.#wording(call).noun}`;
  }

  #began(call: Call): string {
    return this.#clock(this.#input.history.timeNsAt(call.call));
  }

  #ended(call: Call): string {
    return this.#clock(this.#input.history.timeNsAt(call.ret));
  }

  #state(state: number): string {
    if (state === DEAD) return 'not the one that they need';
    return this.#semantics.stateText(state);
  }

  /** What the last call did, with its time. */
  #claim(): string {
    const { last } = this.#witness;
    return `${this.#who(last)} ${this.#wording(last).did}${onNode(this.#input.history, last.call)} at ${this.#ended(last)}`;
  }

  /** `process 12's read`, used with its invocation time. */
  #lastCall(): string {
    const { last } = this.#witness;
    return `${this.#who(last)}'s ${this.#semantics.opOf(last.cls).f}`;
  }

  sentence(shape: Shape): string {
    switch (shape.kind) {
      case 'never-set':
        return `${this.#claim()}, but ${this.#neverSet(shape.needs)}`;
      case 'returned':
        return fitting(...this.#returned(shape).map((reason) => `${this.#claim()}, but ${reason}`));
      case 'used-twice':
        return this.#usedTwice(shape);
      case 'passed':
        return `${this.#claim()}, but ${this.#passed(shape)}`;
      case 'contradiction':
        if (this.#isTornRead())
          return `${this.#claim()}, but these values never held together during that read`;
        return fitting(
          ...[NAMED_MAX, 2, 1].map((named) => this.#contradiction(named) + this.#soleSource()),
          this.#contradiction(1),
          this.#contradiction(0),
        );
    }
  }

  /** True if the witness needs several keys, and the last call is its only read apart from barriers. */
  #isTornRead(): boolean {
    const { calls, last, minimal, barriers } = this.#witness;
    const isSoleRead = calls.every(
      (call) => barriers?.includes(call) || this.#semantics.isPure(call.cls) === (call === last),
    );
    return this.#witness.sources !== undefined && minimal && this.#input.part.names!.size > 1 && isSoleRead;
  }

  /** Why the state cannot have been the needed one, from the fullest version to the shortest. */
  #returned({ away, back, allSetters, unable, needs }: Returned): string[] {
    const proof = away.at(-1)!;
    const where = onNode(this.#input.history, proof.call);
    // The time is the client's. The node has sent the response earlier, and `explain` gives that time.
    const ended = where ? `${where} got its response` : ' had completed';
    const done = `${this.#whose(proof)}${ended} at ${this.#ended(proof)}`;
    const gone = `${done}, before ${this.#lastCall()} began`;
    const needed = this.#state(needs);
    const brief = `${this.#whose(proof)} had completed before it began`;
    if (back.length > 0)
      return [
        `${done}, and every operation that could restore ${needed} had already taken effect`,
        gone,
        brief,
      ];
    const nouns = new Set(allSetters.map((setter) => this.#wording(setter).noun));
    const [noun] = nouns;
    const when = this.#laterSetter(needs) === undefined ? 'after it' : 'in between';
    const none = `nothing could set the state to ${needed} ${when}`;
    if (unable.length === 0)
      return [`${gone}, and ${nouns.size === 1 ? `no ${noun} came ${when}` : none}`, gone, brief];
    const unmet = unable.map(
      (call) => `${this.#whose(call)} needed ${this.#state(this.#semantics.needsOf(call.cls))}`,
    );
    return [`${done}, and ${none}: ${abridged(unmet)}`, `${done}, and ${abridged(unmet)}`, gone, brief];
  }

  /** A call that sets the state, but began only after the last call had completed. */
  #laterSetter(state: number): Call | undefined {
    return this.#input.part.calls.find(
      (call) => call.call > this.#witness.last.ret && this.#semantics.setsOf(call.cls) === state,
    );
  }

  /** Why the state was never set: the write failed, came later, or was never invoked. */
  #neverSet(needs: number): string {
    // Some models describe their state in words.
    const state = this.#state(needs).replace(/^(?!null|true|false)(?=[a-z])/, 'the state to ');
    const later = this.#laterSetter(needs);
    const failed = this.failedSetter(needs);
    if (failed !== undefined) return `nothing had set ${state}: ${failed.text}`;
    if (!later) return `no operation ever set ${state}`;
    return `nothing had set ${state} by then: ${this.#whose(later)} began only at ${this.#began(later)}`;
  }

  failedSetter(needs: number): { readonly index: number; readonly text: string } | undefined {
    const { history } = this.#input;
    const { key } = this.#input.part;
    for (let i = 0; i < this.#witness.last.ret; i++) {
      if (!history.isClient(i) || history.typeAt(i) !== 'invoke' || history.keyAt(i) !== key) continue;
      if (history.outcomeOf(i) !== 'fail') continue;
      const op: ModelOp = {
        f: history.fAt(i),
        value: history.valueAt(i),
        output: undefined,
        outcome: 'info',
      };
      const cls = this.#concerns(op) ? this.#semantics.classOf(op) : undefined;
      if (cls === undefined || this.#semantics.setsOf(cls) !== needs) continue;
      const noun = this.#semantics.model.describe(op).noun;
      const when = this.#clock(history.timeNsAt(history.pairOf(i)));
      return { index: i, text: `process ${history.processAt(i)}'s ${noun} had failed, at ${when}` };
    }
    return undefined;
  }

  /** Whether the operation belongs to this part of the object. */
  #concerns(op: ModelOp): boolean {
    const { names } = this.#input.part;
    const footprint = this.#input.model.footprint?.(op);
    if (names === undefined || footprint === undefined || !('names' in footprint)) return true;
    return footprint.names.some((name) => names.has(name));
  }

  #usedTwice({ users, setters, needs }: Extract<Shape, { kind: 'used-twice' }>): string {
    const all = abridged(users.map((user) => this.#whose(user)));
    const sources = setters.map((setter) => this.#whose(setter));
    if (needs === this.#semantics.init) sources.unshift('at the start');
    const claim = `${all} each consumed ${this.#state(needs)}, but it was set at most ${howOften(sources.length)}`;
    return fitting(`${claim}: ${abridged(sources)}`, claim);
  }

  #passed({ read, increments }: Passed): string {
    const increased = `${counted(increments.length, 'increment')} had completed`;
    const before = `before ${this.#lastCall()} began`;
    if (read === undefined) return `${increased} ${before}`;
    const seen = `${this.#whose(read)} had completed at ${this.#ended(read)}`;
    return increments.length === 0 ? `${seen}, ${before}` : `${seen}, and after it ${increased} ${before}`;
  }

  /** Names at most `named` other calls, and counts the rest. */
  #contradiction(named: number): string {
    const { calls, last } = this.#witness;
    const others = calls.filter((call) => call !== last).slice(Math.max(0, calls.length - 1 - named));
    const before = this.#witness.since === undefined ? '' : ', whatever the initial state';
    if (calls.length === 1) return `${this.#claim()}, which no order of the operations explains${before}`;
    const left = calls.length - 1 - others.length;
    const more = left > 0 ? [counted(left, 'earlier operation')] : [];
    const names = others.map((call) => this.#whose(call));
    const distinct = names.map((name, i) =>
      names.indexOf(name) === names.lastIndexOf(name) ? name : `${name} at ${this.#ended(others[i]!)}`,
    );
    return `${this.#claim()}, which is impossible in any order with ${listed([...more, ...distinct])}${before}`;
  }

  /** The end of the order, which the steps name call by call. */
  #namedOrder(): readonly Call[] {
    const { order, isRealOrder } = this.#witness;
    return isRealOrder && order.length <= CALLS_LISTED_MAX ? order : order.slice(-2 * NAMED_MAX);
  }

  /** The calls that the contradiction does not need, but from which the named state follows. */
  #context(shape: Shape): Call[] {
    const { calls, isRealOrder } = this.#witness;
    if (!isRealOrder || shape.kind !== 'contradiction') return [];
    return this.#namedOrder().filter(({ call }) => !calls.some((each) => each.call === call));
  }

  /** A witness ends with its impossible response, so a call that was then in flight is only in the steps. */
  completedContext(shape: Shape): Call[] {
    return this.#context(shape).filter(({ call }) => {
      const completion = this.#input.history.pairOf(call);
      return call < completion && completion < this.#witness.last.ret;
    });
  }

  steps(shape: Shape): string[] {
    const { calls, minimal, since } = this.#witness;
    const { history } = this.#input;
    const described = calls.slice(-CALLS_LISTED_MAX);
    const steps = [...this.#context(shape), ...described]
      .sort((a, b) => a.call - b.call)
      .map((call) => {
        const end = call.ret === NEVER ? 'may have taken effect' : `completed at ${this.#ended(call)}`;
        return `${this.#whose(call)} began at ${this.#began(call)} and ${end}.`;
      });
    if (described.length < calls.length) {
      steps.unshift(`${counted(calls.length - described.length, 'earlier operation')} had completed before.`);
    }
    if (since !== undefined) steps.unshift(`${WHATEVER} ${this.#clock(history.timeNsAt(since))}.`);
    steps.push(...this.#argument(shape), ...this.#furthest(), ...this.#leftOut(shape));
    if (!minimal) steps.push('The search ran out of steps: fewer operations may show the contradiction.');
    else if (calls.length > LISTED_MAX) {
      steps.push(`It takes all ${calls.length} operations to show that; the last ${LISTED_MAX} are listed.`);
    }
    return steps;
  }

  #argument(shape: Shape): string[] {
    if (shape.kind === 'contradiction') return this.#outsideFacts();
    if (shape.kind !== 'returned') return [];
    const { away, back, setters, unable, fromStart } = shape;
    const needed = this.#state(shape.needs);
    const first = fromStart ? 'At the start' : `Right after ${this.#whose(away[0]!)}`;
    const proof = away.at(-1)!;
    const period =
      this.#laterSetter(shape.needs) === undefined ? 'from then on' : `until ${this.#lastCall()} completed`;
    const visits = back.map((call, i) => {
      const until = away[i + (fromStart ? 0 : 1)]!;
      const replaced = until === call ? 'and consumed it' : `and ${this.#whose(until)} that it was replaced`;
      return `Then ${this.#whose(call)} shows that it was ${needed}, ${replaced}.`;
    });
    return [
      `${first} the state was not ${needed}, and ${this.#couldSet(setters)} to ${needed} ${period}.`,
      ...unable.map((call) => `${this.#whose(call)} was still pending, but nothing could set what it needs.`),
      ...visits,
      `So the state was not ${needed} at ${this.#ended(proof)}, and ${this.#lastCall()} began ${this.#beganAfter(proof)}.`,
      ...this.#seenAgain(shape),
    ];
  }

  /** What a reader needs, besides the witness's calls, to verify the contradiction. */
  #outsideFacts(): string[] {
    const { sources = [], barriers = [] } = this.#witness;
    const steps = sources
      .slice(-CALLS_LISTED_MAX)
      .map(
        (call) => `${this.#whose(call)} cannot have taken effect before it began at ${this.#began(call)}.`,
      );
    for (const call of barriers.slice(-CALLS_LISTED_MAX))
      steps.push(`${this.#whose(call)} determines the key's value, whatever had completed before it began.`);
    return steps;
  }

  /** When the last call began. A simulated client may begin a call in the instant in which another ends. */
  #beganAfter(earlier: Call): string {
    const { last } = this.#witness;
    const isImmediate = earlier.ret < last.call && this.#began(last) === this.#ended(earlier);
    return isImmediate ? 'immediately after that' : `at ${this.#began(last)}`;
  }

  #couldSet(setters: readonly Call[]): string {
    if (setters.length === 0) return 'no operation could set it';
    return `only ${abridged(setters.map((setter) => this.#whose(setter)))} could set it`;
  }

  /** Distinguishes a stale read, after which the newer value reappears, from a lost write. */
  #seenAgain(shape: Returned): string[] {
    const { fate, observation } = this.#outcomeOf(shape);
    if (fate === undefined) return [];
    const proof = shape.away.at(-1)!;
    const state = this.#state(this.#semantics.setsOf(proof.cls));
    if (observation === undefined)
      return [`No operation that began after the end of ${this.#lastCall()} saw ${state}: it looks lost.`];
    const seen = `${state} was seen later, by ${this.#whose(observation)}`;
    const { history } = this.#input;
    // A former leader keeps showing a write that its successor never gets.
    return history.nodeOf(observation.call) === history.nodeOf(this.#witness.last.call)
      ? [`${seen}, so that value was missing only temporarily.`]
      : [`${seen}, but on another node than ${this.#lastCall()}, so the nodes may still have disagreed.`];
  }

  /**
   * The outcome of the state that a call set; undefined if it cannot be determined. It is lost if later calls
   * continued from the old state, by changing it or by reading it last. Otherwise it may have been
   * overwritten, or the node that is read last may merely lag.
   */
  #outcomeOf({ away, unable }: Returned): { readonly fate?: 'lost' | 'hidden'; readonly observation?: Call } {
    // One of these may have overwritten it, without regard to the state that it needed.
    if (unable.length > 0) return {};
    const proof = away.at(-1)!;
    const { history, witness, part } = this.#input;
    const [state, old] = [this.#semantics.setsOf(proof.cls), this.#semantics.needsOf(witness.last.cls)];
    if (state === ILLEGAL) return {};
    const needsOf = (call: Call) => this.#semantics.needsOf(call.cls);
    const after = part.calls.filter(
      (call) => call.call > witness.last.ret && call.ret !== NEVER && needsOf(call) !== ILLEGAL,
    );
    const observation = after.find((call) => needsOf(call) === state);
    if (observation !== undefined)
      return this.#mayBeSetAgain(proof, observation) ? {} : { fate: 'hidden', observation };
    const isOld = (call: Call) => needsOf(call) === old;
    const last = after.at(-1);
    const wentOn = after.some((call) => isOld(call) && !this.#semantics.isPure(call.cls));
    if (wentOn) return { fate: 'lost' };
    if (last === undefined || !isOld(last)) return {};
    const mayLag =
      after.some((call) => !isOld(call) && history.nodeOf(call.call) !== history.nodeOf(last.call)) ||
      unreadPrimaries(history, last.call).has(history.nodeOf(proof.call)!);
    return mayLag ? {} : { fate: 'lost' };
  }

  /** Whether the observation may have seen the effect of another call that sets the same state as `proof`. */
  #mayBeSetAgain(proof: Call, observation: Call): boolean {
    const state = this.#semantics.setsOf(proof.cls);
    return this.#input.part.calls.some(
      ({ cls, call, ret }) =>
        this.#semantics.setsOf(cls) === state &&
        call !== proof.call &&
        call !== observation.call &&
        call < observation.ret &&
        ret > this.#witness.last.call,
    );
  }

  #furthest(): string[] {
    const { order, from, state } = this.#witness;
    const names = this.#namedOrder().map((call) => this.#whose(call));
    const earlier = order.slice(0, order.length - names.length);
    if (earlier.length > 0) {
      const reached = earlier.reduce((before, { cls }) => this.#semantics.step(before, cls), from);
      names.unshift(`${counted(earlier.length, 'earlier operation')} (leaving ${this.#state(reached)})`);
    }
    const here = this.#state(state);
    const impossible = `${this.#whose(this.#witness.last)} is not possible`;
    if (this.#witness.since !== undefined && order.length === 0) {
      return [`If the state was ${here} then, ${impossible}.`];
    }
    const start =
      order.length === 0
        ? `At the start the state is ${here}`
        : `The longest valid linearization is ${names.join(', then ')}; the state is then ${here}`;
    return [`${start}, where ${impossible}.`, ...(this.#isRelaxed() ? [RELAXED] : [])];
  }

  /** Says so if the state after the order lacks completed updates, which a reader finds in the history. */
  #leftOut(shape: Shape): string[] {
    const { order, last, since, isRealOrder } = this.#witness;
    const semantics = this.#semantics;
    const isOverwritten = order.some(({ cls }) => semantics.overwrites(cls));
    if (shape.kind !== 'contradiction' || since !== undefined || isOverwritten || isRealOrder) return [];
    const applied = new Set(order.map(({ call }) => call));
    const skipped = this.#input.part.calls.filter(
      ({ call, ret, cls }) => ret < last.call && !semantics.isPure(cls) && !applied.has(call),
    );
    if (skipped.length === 0) return [];
    return [
      `That state leaves out ${counted(skipped.length, 'earlier update')}; no order of all updates helps.`,
    ];
  }

  /** Whether the order has a call after one that began only when it had succeeded. */
  #isRelaxed(): boolean {
    const { history } = this.#input;
    let latest = -1;
    return this.#witness.order.some(({ call }) => {
      latest = Math.max(latest, call);
      return history.outcomeOf(call) === 'ok' && history.pairOf(call) < latest;
    });
  }

  /** For reports: the longest valid linearization, and why it cannot be extended. */
  detail(shape: Shape) {
    const { order, from, state, optional, minimal, last, calls, since, barriers = [] } = this.#witness;
    const applied = new Set(order.map((call) => call.call));
    const open = [...calls, ...optional].filter((call) => !applied.has(call.call));
    const next = open.slice(-CALLS_LISTED_MAX).map((call) => ({ op: call.call, why: this.#whyNot(call) }));
    let reached = from;
    const linearized = order.map((call) => {
      reached = this.#semantics.step(reached, call.cls);
      return { op: call.call, says: this.#whose(call), state: this.#state(reached) };
    });
    const fate = shape.kind === 'returned' ? this.#outcomeOf(shape).fate : undefined;
    const source = this.#source();
    const unable = unableIn(shape)
      .slice(-LISTED_MAX)
      .map(({ call }) => call);
    const context = this.completedContext(shape).map(({ call }) => call);
    const element = differingElement(this.#semantics, this.#witness, this.#input.part.calls);
    const ruledOut = shape.kind === 'returned' ? shape.unable.length + shape.setters.length : 0;
    return {
      model: this.#semantics.model.name,
      shape: shape.kind,
      /** The outcome of the value that should have been observed. */
      ...(fate === undefined ? {} : { fate }),
      last: last.call,
      /** The latest call outside the witness that sets the state that `last` needs. */
      ...(source === undefined
        ? {}
        : { source: { op: source.call, state: this.#state(this.#semantics.setsOf(source.cls)) } }),
      ...(ruledOut > 0 && { ruledOut }),
      /** Calls that would set that state in time, but cannot have found the one that they need. */
      ...(unable.length > 0 && { unable }),
      /** Operations of the witness that only show how the state came about. */
      ...(context.length > 0 && { context }),
      minimal,
      /** Number of operations in the witness; a large witness is not listed in full. */
      size: calls.length,
      /** The calls contradict each other from this index on, whatever the earlier state. */
      ...(since === undefined ? {} : { since }),
      /** Writes that completed before one of these began, on its key, cannot take effect after it. */
      ...(barriers.length > 0 && { barriers: barriers.map(({ call }) => call) }),
      /** Each with its resulting state. */
      linearized: linearized.slice(-LISTED_MAX),
      ...(this.#isRelaxed() && { note: RELAXED }),
      state: this.#state(state),
      ...(element !== undefined && { differingElement: element }),
      next,
      /** Mutators that were free to take effect at any time, or never. */
      optional: optional.slice(-LISTED_MAX).map((call) => call.call),
    };
  }

  /** The calls that may have set the state that the last one needs. */
  #setters(): Call[] {
    const { last } = this.#witness;
    const needs = this.#semantics.needsOf(last.cls);
    if (needs === ILLEGAL) return [];
    return this.#input.part.calls.filter(
      ({ call, cls }) => call < last.ret && call !== last.call && this.#semantics.setsOf(cls) === needs,
    );
  }

  #source(): Call | undefined {
    const source = this.#setters().at(-1);
    return this.#witness.calls.some(({ call }) => call === source?.call) ? undefined : source;
  }

  /** Without it, the value would seem to come from nowhere. */
  #soleSource(): string {
    const [only, ...others] = this.#witness.sources ?? [];
    if (only && others.length === 0) return `; ${this.#whose(only)} began only at ${this.#began(only)}`;
    const source = this.#source();
    if (source === undefined || this.#setters().length > 1) return '';
    return `; ${this.#whose(source)} sets ${this.#state(this.#semantics.setsOf(source.cls))}`;
  }

  #whyNot(call: Call): string {
    const { state } = this.#witness;
    const whose = this.#whose(call);
    if (this.#semantics.step(state, call.cls) !== ILLEGAL) {
      return `${whose} is possible, but whatever follows, ${this.#whose(this.#witness.last)} is not`;
    }
    const needs = this.#semantics.needsOf(call.cls);
    const needed = needs === ILLEGAL ? 'another state' : this.#state(needs);
    return `${whose} needs ${needed}, but the state is ${this.#state(state)}`;
  }
}
