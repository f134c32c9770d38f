/**
 * Validates a witness with Wing and Gong. The contract: only the witness's calls must be linearized; other
 * reads are dropped, and other mutators may take effect at any later time or never. Even so there is no
 * linearization, and removing any one call of the witness makes one possible.
 */
import type { Anomaly, History } from '../../../src/index.ts';
import type { Model } from '../../lib/models/model.ts';
import { contextOf } from '../../testing/history.ts';
import { type Call, NEVER, optional } from '../calls.ts';
import { coveredPositions } from '../footprint.ts';
import { linearizable } from '../index.ts';
import { type Part, partsOf } from '../parts.ts';
import type { Semantics } from '../semantics.ts';
import { prefixOf } from '../witness.ts';
import { isLinearizableByReference, wholeOf } from './reference.ts';

interface Detail {
  readonly last: number;
  readonly minimal: boolean;
  readonly shape: string;
  readonly context?: readonly number[];
  readonly barriers?: readonly number[];
}

export interface WitnessCheck {
  /** The shape of the witness's proof; undefined if the history is legal. */
  readonly shape?: string;
  /** What is wrong with the witness. */
  readonly mismatch?: string;
}

function relaxed(semantics: Semantics, prefix: readonly Call[], ops: ReadonlySet<number>): Call[] {
  return prefix.flatMap((call) => {
    if (ops.has(call.call)) return call;
    return semantics.isPure(call.cls) ? [] : { ...call, ret: NEVER };
  });
}

/** Other reads are dropped. Other writes are optional, unless they completed before a barrier began. */
export function isContradiction(whole: Part, { ops, detail }: Anomaly): boolean {
  const { semantics, calls } = whole;
  const { last, barriers = [] } = detail as { last: number; barriers?: number[] };
  const at = (index: number): Call => calls.find(({ call }) => call === index)!;
  const names = [...new Set(partsOf(whole).flatMap((part) => [...part.names!]))].sort();
  const keys = ({ cls }: Call): number[] =>
    coveredPositions(names, semantics.model.footprint!(semantics.opOf(cls)));
  const isOverwritten = (call: Call): boolean =>
    !semantics.isPure(call.cls) && barriers.some((b) => call.ret < b && keys(at(b)).includes(keys(call)[0]!));
  const relaxed = calls.map((call) =>
    ops.includes(call.call) || isOverwritten(call) ? call : optional(call),
  );
  return !isLinearizableByReference(semantics, prefixOf({ semantics, calls: relaxed, last: at(last) }));
}

export function checkWitness(model: Model, history: History): WitnessCheck {
  const result = linearizable({ model, failObserves: true }).check(history, contextOf());
  if (result.valid !== false) return {};
  const { ops: listed, detail } = result.anomalies[0]!;
  const { last, minimal, shape, barriers, context = [] } = detail as unknown as Detail;
  const ops = listed.filter((op) => !context.includes(op));
  const whole = wholeOf(model, history, true);
  const { semantics, calls } = whole;
  // Barriers stand for all earlier writes to their keys, so such a witness has a contract of its own.
  if (barriers !== undefined)
    return isContradiction(whole, result.anomalies[0]!)
      ? { shape }
      : { shape, mismatch: `operations ${ops} can be explained` };
  const prefix = prefixOf({ semantics, calls, last: calls.find((call) => call.call === last)! });
  const isLegal = (chosen: readonly number[]) =>
    isLinearizableByReference(semantics, relaxed(semantics, prefix, new Set(chosen)));
  if (!minimal) return { shape, mismatch: 'the steps ran out' };
  if (isLegal(ops)) return { shape, mismatch: `operations ${ops} can be explained` };
  const spare = ops.find((op) => !isLegal(ops.filter((other) => other !== op)));
  return spare === undefined
    ? { shape }
    : { shape, mismatch: `of operations ${ops}, ${spare} can be spared` };
}
