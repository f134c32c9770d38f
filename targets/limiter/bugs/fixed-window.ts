/** Windows start at fixed boundaries, and the count resets at each one. */
import type { Bug } from '../../../src/index.ts';
import type { BudgetOptions } from '../budget/budget.ts';
import { Budgets } from '../budget/budgets.ts';
import { Coordinator } from '../budget/coordinator.ts';
import { Window } from '../budget/window.ts';
import type { Limit } from '../limits.ts';
import type { Message } from '../messages.ts';
import { LimiterNode } from '../node.ts';

class FixedWindow extends Window {
  protected override endOf(nowMs: number): number {
    const { windowMs } = this.limit;
    return (Math.floor(nowMs / windowMs) + 1) * windowMs;
  }
}

class FixedWindows extends Budgets {
  protected override create(limit: Limit, options: BudgetOptions) {
    return limit.kind === 'window'
      ? new FixedWindow(limit, { ...options, parts: 0 })
      : super.create(limit, options);
  }
}

class ByFixedWindows extends Coordinator {
  protected override newBudgets(emptyAtMs: number): Budgets {
    return new FixedWindows({ ...this.config, emptyAtMs });
  }
}

const bug: Bug<Message> = {
  name: 'fixed-window',
  summary: 'Windows are fixed instead of sliding, so twice the limit passes around a boundary.',
  incident:
    'Plausible, https://github.com/plausible/analytics/pull/6497 (2026): requests at the end of one ' +
    'window and the start of the next could total twice the limit, which a test hit intermittently.',
  caughtBy: 'rate-bound',
  seeds: 50,
  program: (env) =>
    new LimiterNode(env, { coordinator: (config, nowMs) => new ByFixedWindows(config, nowMs) }),
};

export default bug;
