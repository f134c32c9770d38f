/** Changes one value or key in a plan, in a way that is meant to leave the course of the run as it is. */
import type { History } from '../../core/history/history.ts';
import { type Plan, type PlanOp, planOf } from '../../core/plan.ts';
import { findPayload, type Leaf, leavesOf, type Payload, placesIn, withLeaf } from './payload.ts';
import { hasSameContent } from './same-content.ts';

/** Varints, MessagePack, CBOR and pickles need one more byte from these integers on. */
const SIZE_STEPS = [24, 64, 128, 256, 8192, 16_384, 32_768, 65_536, 2 ** 21, 2 ** 28, 2 ** 31];
/** The search for unused values covers this distance plus the number of used values. */
const DISTANCE_MIN = 2000;

export interface RenamedPlan {
  readonly plan: Plan;
  /** The new value of a write. */
  readonly value?: Leaf;
  /** Whether the common encodings of the new name are longer or shorter than those of the old one. */
  readonly isResized: boolean;
}

export class Renaming {
  readonly #plan: Plan;
  readonly #history: History;
  /** The position in the plan of each invocation of the history. The final reads may have none. */
  readonly #positions = new Map<number, number>();

  /** The history is that of a replay of the plan. */
  constructor(plan: Plan, history: History, concurrency: number) {
    this.#plan = plan;
    this.#history = history;
    const planned = new Map<number, number[]>();
    const byTime = [...plan.ops.entries()].sort(([, a], [, b]) => a.timeNs - b.timeNs);
    for (const [position, { thread }] of byTime.reverse())
      planned
        .set(thread, planned.get(thread) ?? [])
        .get(thread)!
        .push(position);
    const invoked = planOf(history, concurrency).ops.values();
    for (let op = 0; op < history.length; op++) {
      if (history.typeAt(op) !== 'invoke') continue;
      const { thread, f, key, value } = invoked.next().value as PlanOp;
      const position = planned.get(thread)?.pop();
      const own = plan.ops[position ?? -1];
      if (own?.f === f && own.key === key && hasSameContent(own.value ?? null, value ?? null))
        this.#positions.set(op, position!);
    }
  }

  /**
   * Plans in which the write stores another value, each with a different one. Later operations that have
   * succeeded because of the value, such as a cas that expects it, get the new value too. With `isId`, so
   * do the client's repeats of the write.
   */
  *ofValue(write: Payload, isId: boolean): Generator<RenamedPlan> {
    if (!this.#positions.has(write.op)) return;
    const onKey = this.#plan.ops.filter(({ key = write.key }) => key === write.key);
    const places = [write, ...this.#references(write, isId)];
    for (const name of unusedLike(write.value, new Set(onKey.flatMap(({ value }) => leavesOf(value))))) {
      const ops = [...this.#plan.ops];
      for (const { op, path } of places) {
        const position = this.#positions.get(op)!;
        ops[position] = { ...ops[position]!, value: withLeaf(ops[position]!.value, path, name) };
      }
      yield { plan: { ...this.#plan, ops }, value: name, isResized: sizeOf(name) !== sizeOf(write.value) };
    }
  }

  /** Plans in which the operation uses a key that nothing has written. */
  *ofKey(op: number): Generator<RenamedPlan> {
    const [position, key] = [this.#positions.get(op), this.#history.keyAt(op)];
    if (position === undefined || key === undefined) return;
    const { ops } = this.#plan;
    for (const name of unusedLike(key, new Set(ops.flatMap((each) => each.key ?? []))))
      yield {
        plan: { ...this.#plan, ops: ops.with(position, { ...ops[position]!, key: name }) },
        isResized: sizeOf(name) !== sizeOf(key),
      };
  }

  #references(write: Payload, isId: boolean): Pick<Payload, 'op' | 'path'>[] {
    const history = this.#history;
    const key = history.keyAt(write.op);
    // The other numbers of a transaction are keys, or the values of other keys.
    if (key === undefined && write.path.length > 0) return [];
    const later = [...this.#positions.keys()].filter(
      (op) => op > write.op && history.isClient(op) && history.keyAt(op) === key,
    );
    return later.flatMap((op) => {
      const stored = findPayload(history, op, key)?.path;
      return placesIn(history.valueAt(op))
        .filter(({ value }) => value === write.value)
        .filter(({ path }) => (hasSameContent(path, stored) ? isId : history.outcomeOf(op) === 'ok'))
        .map(({ path }) => ({ op, path }));
    });
  }
}

/** Unused values, nearest first. Those whose common encodings have the same size come before the others. */
function* unusedLike(value: Leaf, used: ReadonlySet<Leaf>): Generator<Leaf> {
  const neighbours = Array.from({ length: DISTANCE_MIN + used.size }, (_, i) => [i + 1, -i - 1])
    .flat()
    .flatMap((step) => shifted(value, step) ?? [])
    .filter((each) => !used.has(each));
  for (const size of new Set([sizeOf(value), ...neighbours.map(sizeOf)]))
    yield* neighbours.filter((each) => sizeOf(each) === size);
}

/** A number keeps its sign, and a text keeps all but its trailing digits or its last letter. */
function shifted(value: Leaf, step: number): Leaf | undefined {
  if (typeof value === 'number')
    return Math.sign(value + step) === (Math.sign(value) || 1) ? value + step : undefined;
  const [, head, digits] = /^(.*?)(\d{1,9})$/s.exec(value) ?? [];
  if (digits !== undefined) return Number(digits) + step < 0 ? undefined : `${head}${Number(digits) + step}`;
  const letter = String.fromCharCode(value.charCodeAt(value.length - 1) + step);
  return /^[a-z]$/i.test(letter) ? value.slice(0, -1) + letter : undefined;
}

function sizeOf(value: Leaf): string {
  const steps = typeof value === 'number' ? SIZE_STEPS.filter((step) => Math.abs(value) >= step) : [];
  return `${String(value).length} ${steps.length}`;
}
