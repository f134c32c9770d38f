/** Marks the steps that the operations of the witness have caused, and folds those that say little. */
import type { History } from '../../core/history/history.ts';
import { isLandmark } from '../../views/steps.ts';
import type { Draft } from './draft.ts';
import { workerSteps } from './worker-steps.ts';

/** A witness of one read does not say which update went wrong, so a run this small shows all of them. */
const OPERATIONS_MAX = 8;
/** An anomaly without operations, such as a crash, shows this many steps before it. */
const LAST_STEPS = 30;
/** More decisive messages are a whole protocol round, such as an election. */
const DECISIVE_MAX = 8;

/** `witness` has the invocations. */
export function withWitnessMarked(
  steps: readonly Draft[],
  history: History,
  witness: ReadonlySet<number>,
): Draft[] {
  const ofWorkers = workerSteps(steps, history, witness);
  return steps.map((step) =>
    witness.has(step.operation ?? -1) || ofWorkers.has(step) ? { ...step, isWitness: true } : step,
  );
}

export function withOthersFolded(steps: readonly Draft[], witness: ReadonlySet<number>): Draft[] {
  const notable = steps.filter(({ isRoutine }) => !isRoutine);
  const isSmall = notable.filter(({ kind }) => kind === 'operation').length <= OPERATIONS_MAX;
  const decisive = notable.filter(({ isDecisive }) => isDecisive);
  const context = new Set([
    ...(decisive.length <= DECISIVE_MAX ? decisive : []),
    ...(witness.size === 0 ? notable.slice(-LAST_STEPS) : []),
  ]);
  return steps.map((step): Draft => {
    const { kind, operation, isRoutine, isWitness, mishap } = step;
    if (isRoutine || isWitness) return step;
    const isOperation = kind === 'operation' || kind === 'result';
    const isOfOther = isSmall && (isOperation || (witness.size <= 1 && operation !== undefined));
    const isShown = isLandmark(step) || mishap !== undefined || isOfOther || context.has(step);
    return isShown ? step : { ...step, isFolded: true };
  });
}
