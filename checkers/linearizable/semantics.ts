/**
 * A model compiled to integers: equal states share a number, and equivalent operations form a class. A step
 * of a class with a declared effect takes a few comparisons; other steps call the model once per (state,
 * class) and are memoized.
 */
import type { Model, ModelOp, OpKind, Role } from '../lib/models/model.ts';
import { PairCodes, ValueCodes } from './value-codes.ts';

/** Result of `step` for an illegal operation; also "no state" in `needsOf` and similar methods. */
export const ILLEGAL = -1;
const ANY = -1;
const ASK_MODEL = -2;
const UNKNOWN = -1;
/** The work of a call of the model on an empty state. */
const CALL_WORK = 32;

const OUTCOMES = { ok: 0, fail: 1, info: 2 } as const;

export class Semantics {
  readonly model: Model;
  /** The initial state. */
  readonly init: number;
  /** The cost of the calls of the model so far. A call costs more the larger its state is. */
  work = 0;
  /** Interned values, including states. */
  readonly #values = new ValueCodes();
  readonly #fCodes = new Map<string, number>();
  readonly #inputs = new PairCodes();
  readonly #keys = new PairCodes();
  /** Set only if the calling process matters. */
  readonly #callers: PairCodes | undefined;
  readonly #classByKey: number[] = [];
  readonly #ops: ModelOp[] = [];
  readonly #kinds: OpKind[] = [];
  readonly #needs: number[] = [];
  readonly #denies: number[] = [];
  readonly #sets: number[] = [];
  readonly #roles: (Role | null)[] = [];
  readonly #steps = new Map<number, Map<number, number>>();

  constructor(model: Model) {
    this.model = model;
    this.init = this.#values.code(model.init);
    this.#callers = model.usesProcess ? new PairCodes() : undefined;
  }

  /** The class of an operation; undefined if the model does not support it. */
  classOf(op: ModelOp): number | undefined {
    const key = this.#keyOf(op);
    this.#classByKey[key] ??= this.#newClass(op);
    const cls = this.#classByKey[key]!;
    return cls === UNKNOWN ? undefined : cls;
  }

  /** A new class for an operation of the whole object, whose semantics have already merged equal ones. */
  addClass(op: ModelOp): number {
    const cls = this.#newClass(op);
    if (cls === UNKNOWN)
      throw new Error(`a part of ${this.model.name} does not know an operation of the whole`);
    return cls;
  }

  /** A new class with the update of `cls`, if that has one, which is legal only in `state`. */
  classNeeding(cls: number, state: number): number {
    const sets = this.#sets[cls] === state ? ANY : this.#sets[cls]!;
    this.#needs.push(state);
    this.#denies.push(ANY);
    this.#sets.push(sets);
    this.#kinds.push(sets === ANY ? 'pure' : 'strict');
    return this.#ops.push(this.#ops[cls]!) - 1;
  }

  #keyOf({ f, value, output, outcome, process = -1 }: ModelOp): number {
    let fCode = this.#fCodes.get(f);
    if (fCode === undefined) {
      fCode = 3 * this.#fCodes.size;
      this.#fCodes.set(f, fCode);
    }
    const input = this.#inputs.code(this.#values.code(value), this.#values.code(output));
    const key = this.#keys.code(input, fCode + OUTCOMES[outcome]);
    return this.#callers ? this.#callers.code(key, process) : key;
  }

  #newClass(op: ModelOp): number {
    const kind = this.model.kind(op);
    if (kind === undefined) return UNKNOWN;
    const effect = this.model.effect?.(op);
    this.#needs.push(effect ? this.#stateOrAny(effect.needs) : ASK_MODEL);
    this.#denies.push(effect ? this.#stateOrAny(effect.denies) : ANY);
    this.#sets.push(effect ? this.#stateOrAny(effect.sets) : ANY);
    this.#kinds.push(kind);
    return this.#ops.push(op) - 1;
  }

  #stateOrAny(state: unknown): number {
    return state === undefined ? ANY : this.#values.code(state);
  }

  step(state: number, cls: number): number {
    const needs = this.#needs[cls]!;
    if (needs === ASK_MODEL) return this.#modelStep(state, cls);
    if ((needs !== ANY && needs !== state) || this.#denies[cls] === state) return ILLEGAL;
    const sets = this.#sets[cls]!;
    return sets === ANY ? state : sets;
  }

  #modelStep(state: number, cls: number): number {
    let steps = this.#steps.get(cls);
    if (!steps) {
      steps = new Map();
      this.#steps.set(cls, steps);
    }
    let next = steps.get(state);
    if (next === undefined) {
      this.work += CALL_WORK + this.#values.sizeOf(state);
      const value = this.stepValue(state, cls);
      next = value === undefined ? ILLEGAL : this.codeOf(value);
      steps.set(state, next);
    }
    return next;
  }

  /** The next state as a value, computed by the model; undefined if the step is illegal. */
  stepValue(state: number, cls: number): unknown {
    return this.model.step(this.valueOf(state), this.#ops[cls]!);
  }

  codeOf(value: unknown): number {
    return this.#values.code(value);
  }

  valueOf(code: number): unknown {
    return this.#values.values[code];
  }

  /** Number of classes. */
  get classCount(): number {
    return this.#ops.length;
  }

  kindOf(cls: number): OpKind {
    return this.#kinds[cls]!;
  }

  isPure(cls: number): boolean {
    return this.#kinds[cls] === 'pure';
  }

  /** True if the class is legal in every state and its result does not depend on the previous state. */
  overwrites(cls: number): boolean {
    return this.#needs[cls] === ANY && this.#denies[cls] === ANY && this.#sets[cls] !== ANY;
  }

  /** True if `needsOf`, `deniesOf` and `setsOf` describe the class completely. */
  hasEffect(cls: number): boolean {
    return this.#needs[cls] !== ASK_MODEL;
  }

  /** The only state in which the class is legal, or `ILLEGAL` if there is no such state. */
  needsOf(cls: number): number {
    return Math.max(this.#needs[cls]!, ILLEGAL);
  }

  /** The only state in which the class is illegal, or `ILLEGAL` if there is no such state. */
  deniesOf(cls: number): number {
    return this.#denies[cls]!;
  }

  /** The only state that the class leads to, or `ILLEGAL` if there is no such state. */
  setsOf(cls: number): number {
    return this.#sets[cls]!;
  }

  /** The effect of the class on a collection, if the model declares one. */
  roleOf(cls: number): Role | null {
    this.#roles[cls] ??= this.model.collection?.role(this.#ops[cls]!) ?? null;
    return this.#roles[cls];
  }

  opOf(cls: number): ModelOp {
    return this.#ops[cls]!;
  }

  stateText(state: number): string {
    return this.model.describeState(this.valueOf(state));
  }
}
