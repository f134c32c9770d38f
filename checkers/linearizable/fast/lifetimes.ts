/**
 * Per-value insertion and removal intervals for queues and stacks. A value is put before it is taken, so the
 * put's return is clamped to the take's return, and the take's invocation to the put's invocation. If the put
 * returns before the take is invoked, the value is certainly present at every moment in between: these are
 * its critical moments.
 *
 * An indeterminate take can be deferred past the end of the history. An indeterminate put counts only if its
 * value was certainly taken. Indeterminate takes of an unknown value are only listed.
 */
import { isMandatory } from '../calls.ts';
import { ValueCodes } from '../value-codes.ts';
import { ABSENT, type Decision, illegal } from './decision.ts';
import { isIdle, type Timeline } from './timeline.ts';

/** All columns are indexed by value. */
export interface Lifetimes {
  readonly timeline: Timeline;
  readonly count: number;
  readonly values: readonly unknown[];
  /** Call positions; `ABSENT` if the value was never taken. */
  readonly put: Int32Array;
  readonly take: Int32Array;
  /** The put takes effect at a moment in [`putFrom`, `putUntil`). */
  readonly putFrom: Int32Array;
  readonly putUntil: Int32Array;
  /** Likewise for the take. A value that may never have been taken can be taken after the end. */
  readonly takeFrom: Int32Array;
  readonly takeUntil: Int32Array;
  /** Positions of takes that found nothing. */
  readonly empties: readonly number[];
  /** Positions of indeterminate takes, which may have removed any value or none, in invocation order. */
  readonly unknownTakes: readonly number[];
}

/** Undefined if a value was put twice or a call is unsupported. A verdict if a single value decides it. */
export function lifetimesOf(timeline: Timeline): Lifetimes | Decision | undefined {
  const { semantics, calls } = timeline;
  const { init } = semantics.model;
  if (!Array.isArray(init) || init.length > 0) return undefined;
  const scan = new Scan(timeline);
  for (let i = 0; i < calls.length; i++) {
    if (!isIdle(timeline, i) && !scan.add(i)) return undefined;
  }
  return scan.decision() ?? scan.lifetimes();
}

export function isLifetimes(parts: Lifetimes | Decision): parts is Lifetimes {
  return 'timeline' in parts;
}

class Scan {
  readonly #timeline: Timeline;
  readonly #codes = new ValueCodes();
  /** Indexed by value. */
  readonly #put: number[] = [];
  readonly #take: number[] = [];
  readonly #empties: number[] = [];
  readonly #unknownTakes: number[] = [];
  /** Two takes of the same value. */
  #twice: readonly [number, number] | undefined;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  /** False if the call is unsupported. */
  add(position: number): boolean {
    const { semantics, calls } = this.#timeline;
    const call = calls[position]!;
    const role = semantics.roleOf(call.cls);
    switch (role?.does) {
      case 'insert':
        return this.#addPut(role.value, position);
      case 'remove':
        return this.#addTake(role.value, position);
      case 'remove-any':
        this.#unknownTakes.push(position);
        return !isMandatory(call);
      case 'find-empty':
        this.#empties.push(position);
        return true;
      default:
        return false;
    }
  }

  #code(value: unknown): number {
    const code = this.#codes.code(value);
    while (this.#put.length <= code) {
      this.#put.push(ABSENT);
      this.#take.push(ABSENT);
    }
    return code;
  }

  #addPut(value: unknown, position: number): boolean {
    const code = this.#code(value);
    if (this.#put[code] !== ABSENT) return false;
    this.#put[code] = position;
    return true;
  }

  #addTake(value: unknown, position: number): boolean {
    const code = this.#code(value);
    const before = this.#take[code]!;
    const isCertain = this.#isMandatory(position);
    // Of two indeterminate takes, the one invoked first is the less constrained.
    if (before === ABSENT || (isCertain && !this.#isMandatory(before))) this.#take[code] = position;
    else if (isCertain) this.#twice ??= [before, position];
    return true;
  }

  #isMandatory(position: number): boolean {
    return position !== ABSENT && isMandatory(this.#timeline.calls[position]!);
  }

  /** Detects a value that was taken twice, or before it was put. */
  decision(): Decision | undefined {
    const { begins, returns } = this.#timeline;
    if (this.#twice) {
      const code = this.#take.indexOf(this.#twice[0]);
      return illegal([this.#put[code]!, ...this.#twice]);
    }
    for (let code = 0; code < this.#put.length; code++) {
      const put = this.#put[code]!;
      const take = this.#take[code]!;
      if (!this.#isMandatory(take)) continue;
      if (put === ABSENT || returns[take]! < begins[put]!) return illegal([put, take]);
    }
    return undefined;
  }

  lifetimes(): Lifetimes {
    const kept: number[] = [];
    this.#put.forEach((put, code) => {
      // A value that was certainly taken has a put; `decision` has checked that.
      if (this.#isMandatory(put) || this.#isMandatory(this.#take[code]!)) kept.push(code);
    });
    const columns = {
      values: kept.map((code) => this.#codes.values[code]),
      put: Int32Array.from(kept, (code) => this.#put[code]!),
      take: Int32Array.from(kept, (code) => this.#take[code]!),
    };
    const found = { empties: this.#empties, unknownTakes: this.#unknownTakes };
    return { ...withSpans(this.#timeline, columns), ...found };
  }
}

function withSpans(timeline: Timeline, columns: Pick<Lifetimes, 'values' | 'put' | 'take'>) {
  const { calls, begins, returns, end } = timeline;
  const { put, take } = columns;
  const count = put.length;
  const column = () => new Int32Array(count);
  const spans = { putFrom: column(), putUntil: column(), takeFrom: column(), takeUntil: column() };
  for (let v = 0; v < count; v++) {
    const isTaken = take[v] !== ABSENT;
    spans.takeUntil[v] = isTaken && isMandatory(calls[take[v]!]!) ? returns[take[v]!]! : end + 1;
    spans.takeFrom[v] = isTaken ? Math.max(begins[take[v]!]!, begins[put[v]!]!) : end;
    spans.putFrom[v] = begins[put[v]!]!;
    spans.putUntil[v] = Math.min(returns[put[v]!]!, spans.takeUntil[v]!);
  }
  return { timeline, count, ...columns, ...spans };
}

export function isTakenForCertain({ timeline, takeUntil }: Lifetimes, v: number): boolean {
  return takeUntil[v]! <= timeline.end;
}

/** Restricts the lifetimes to values that were certainly taken, whatever other takes did. */
export function takenOnly(lives: Lifetimes): Lifetimes {
  const { timeline, values, put, take } = lives;
  const kept = [...take.keys()].filter((v) => isTakenForCertain(lives, v));
  const columns = {
    values: kept.map((v) => values[v]),
    put: Int32Array.from(kept, (v) => put[v]!),
    take: Int32Array.from(kept, (v) => take[v]!),
  };
  return { ...lives, ...withSpans(timeline, columns) };
}
