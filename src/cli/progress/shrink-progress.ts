/**
 * The progress line of `shrink` and `explain`: the smallest run so far or the current step, and the budget.
 */
import type { ShrinkTracker } from '../../engine/context.ts';
import { duration, plural } from '../../text/format.ts';
import type { Terminal } from '../terminal.ts';
import { ProgressLine } from './progress-line.ts';

export function shrinkProgress(budgetMs: number, replays: () => number, terminal: Terminal): ShrinkTracker {
  const startMs = performance.now();
  let state = 'replaying the run';
  const time = () => `${duration(performance.now() - startMs)} of ${duration(budgetMs)}`;
  const runs = (): string[] => (replays() === 0 ? [] : [plural(replays(), 'run')]);
  const line = new ProgressLine(terminal, () => [state, ...runs(), time()].join('  '));
  return {
    smaller(size) {
      state = `smallest: ${size}`;
    },
    phase(activity) {
      state = activity;
      line.refresh();
    },
    end: () => line.end(),
  };
}
