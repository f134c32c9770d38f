/** Chooses among witnesses, all of which prove the verdict, the one that a person verifies fastest. */
import type { Anomaly, History } from '../../src/index.ts';
import { search } from './engine.ts';
import type { Part } from './parts.ts';
import { problemOf } from './problem.ts';
import { type Witness, witnessOf } from './witness.ts';

/** For a second witness, which is only a convenience. */
const STEPS_MAX = 200_000;

interface Detail {
  readonly shape: string;
  readonly size: number;
  /** Calls outside the witness that its argument has to rule out. */
  readonly ruledOut?: number;
}

/** Whether one sentence states its contradiction. */
export function hasShape({ detail }: Anomaly): boolean {
  return (detail as Detail).shape !== 'contradiction';
}

export function bySimplicity(a: Anomaly, b: Anomaly): number {
  const cost = ({ size, ruledOut = 0 }: Detail) => size + ruledOut;
  return Number(hasShape(b)) - Number(hasShape(a)) || cost(a.detail as Detail) - cost(b.detail as Detail);
}

/**
 * A failed cas only says what the state was not, which makes for a roundabout argument, and a later read
 * often shows the same defect directly. Dropping observations only admits more histories, so this is sound.
 */
export function withoutFailures(
  history: History,
  whole: Part,
  stepsLeft: number,
): { readonly found?: { readonly part: Part; readonly witness: Witness }; readonly steps: number } {
  const { key, semantics, names } = whole;
  const stepsMax = Math.min(stepsLeft, STEPS_MAX);
  const calls = whole.calls.filter(
    ({ call, cls }) => history.outcomeOf(call) !== 'fail' || !semantics.isPure(cls),
  );
  if (calls.length === whole.calls.length || calls.length > stepsMax) return { steps: 0 };
  const problem = problemOf(semantics, calls);
  const { outcome, furthest, steps } = search(problem, { stepsMax });
  if (outcome !== 'illegal') return { steps };
  const { call } = problem.calls[~problem.events[furthest]!]!;
  const witness = witnessOf({ semantics, calls, last: calls.find((each) => each.call === call)!, stepsMax });
  const part = { key, semantics, calls, ...(names && { names }) };
  return { found: { part, witness }, steps: steps + witness.steps };
}
