/**
 * Chooses the frame that stands for a step. A line from which steps of many shapes come is in a shared
 * helper, such as a function that makes every request; its caller says more.
 */
import { isInPackage } from '../../core/code-position.ts';
import type { CallStack } from '../../core/program-action.ts';
import type { StackFrame } from '../../core/stack.ts';
import type { Draft } from './draft.ts';
import { shapeOf } from './repeats.ts';

/** Enough for a message's type or first key, and short of most values. */
const SHAPE_LENGTH = 20;

/** Returns the position in a step's stack. */
export function siteChooser(steps: readonly Draft[]): (step: Draft) => number {
  const keyOf = ({ kind }: Draft, { file, line }: StackFrame) => `${kind} ${file}:${line}`;
  const shapes = new Map<string, Set<string>>();
  // A failed connection comes from the line of the message that it was for.
  for (const step of steps.filter(({ isConnect }) => !isConnect)) {
    const title = shapeOf(step.title.split(/[?,]/)[0]!);
    const shape = `${title} ${shapeOf(step.body ?? '').slice(0, SHAPE_LENGTH)}`;
    for (const frame of step.stack) {
      const key = keyOf(step, frame);
      shapes.set(key, (shapes.get(key) ?? new Set()).add(shape));
    }
  }
  return (step) => tellingFrame(step.stack, (frame) => (shapes.get(keyOf(step, frame))?.size ?? 1) - 1);
}

/** Returns a position in the stack. `otherUses` counts the different things that a line also does. */
export function tellingFrame(stack: CallStack, otherUses: (frame: StackFrame) => number): number {
  // A package may send a queued command later. Its frames then precede the line that waits for the result.
  const own = stack.findIndex((frame) => !isInPackage(frame));
  if (own < 0) return 0;
  const counts = stack.slice(own).map(otherUses);
  const position = counts.includes(0) ? counts.indexOf(0) : counts.findIndex((count) => count < counts[0]!);
  return own + Math.max(0, position);
}
