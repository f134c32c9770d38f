/**
 * Validates a witness with Wing and Gong. The contract: only the witness's calls must be linearized; other
 * reads are dropped, and other mutators may take effect at any later time or never. Even so there is no
 * linearization, and removing any one call of the witness makes one possible.
 */
import type { History } from '../../../src/index.ts';
import type { Model } from '../../lib/models/model.ts';
import { contextOf } from '../../testing/history.ts';
import { type Call, NEVER } from '../calls.ts';
import { linearizable } from '../index.ts';
import type { Semantics } from '../semantics.ts';
import { prefixOf } from '../witness.ts';
import { isLinearizableByReference, wholeOf } from './reference.ts';

interface Detail {
  readonly last: number;
  readonly minimal: boolean;
  readonly shape: string;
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

export function checkWitness(model: Model, history: History): WitnessCheck {
  const result = linearizable({ model, failObserves: true }).check(history, contextOf());
  if (result.valid !== false) return {};
  const { ops, detail } = result.anomalies[0]!;
  const { last, minimal, shape } = detail as unknown as Detail;
  const { semantics, calls } = wholeOf(model, history, true);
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
