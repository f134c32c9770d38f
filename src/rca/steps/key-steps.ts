/** Marks the steps that show the cause: those that the conclusion cites, and those that touch its data. */
import type { ProgramAction } from '../../core/program-action.ts';
import type { Step } from '../../views/steps.ts';
import type { Draft } from './draft.ts';

export interface StepReference {
  /** The index of the action. */
  readonly at: number;
  /** A key or a table, which selects one of the commands that were sent together. */
  readonly resource: string;
}

export interface Evidence {
  readonly cited: readonly StepReference[];
  /** The cited step at which things went wrong. */
  readonly main?: StepReference | undefined;
  /** The most telling come first. */
  readonly related: readonly StepReference[];
  /** An experiment has found the steps that touch the data, so a node's later work says nothing about it. */
  readonly isComplete?: boolean;
}

/** A shrunk run seldom has more steps that touch its data, and nearly all of them are necessary. */
const KEY_STEPS_MAX = 12;

export function withKeyStepsMarked(
  steps: readonly Draft[],
  actions: readonly ProgramAction[],
  { cited, main, related }: Evidence,
): Draft[] {
  const emphases = new Map<Draft, NonNullable<Step['emphasis']>>();
  const mark = (reference: StepReference, emphasis: NonNullable<Step['emphasis']>): void => {
    const step = stepAt(steps, actions, reference);
    if (step !== undefined && !emphases.has(step)) emphases.set(step, emphasis);
  };
  // A prompt response has no step of its own.
  const shown = main && [main, ...cited.toReversed()].find((each) => stepAt(steps, actions, each));
  if (shown !== undefined) mark(shown, 'main');
  for (const reference of cited) mark(reference, 'cited');
  for (const reference of related) if (emphases.size < KEY_STEPS_MAX) mark(reference, 'related');
  return steps.map((step) => (emphases.has(step) ? { ...step, emphasis: emphases.get(step)! } : step));
}

/** A key step is never folded. */
export function withKeyStepsShown(steps: readonly Draft[]): Draft[] {
  return steps.map((step) => {
    if (step.emphasis === undefined) return step;
    const { isRoutine: _, isFolded: __, ...shown } = step;
    return shown;
  });
}

function stepAt(
  steps: readonly Draft[],
  actions: readonly ProgramAction[],
  { at, resource }: StepReference,
): Draft | undefined {
  const action = actions[at];
  // One step stands for several file calls.
  if (action?.kind === 'file')
    return steps.findLast(
      ({ kind, lanes, order }) => kind === 'file' && lanes[0] === action.node && order <= at,
    );
  const sent = steps.filter(({ order }) => order === at);
  return sent.find(({ body = '' }) => body.split(' ').includes(resource)) ?? sent[0];
}
