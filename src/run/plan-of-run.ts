/** The plan of a finished run: its operations and its length. */
import type { History } from '../core/history/history.ts';
import { type Plan, planOf } from '../core/plan.ts';
import type { Scenario } from '../core/scenario.ts';
import { NS_PER_MS } from '../core/time.ts';

interface Ended {
  readonly history: History;
  readonly durationMs: number;
}

/** The idle time at the end of a run is part of its plan. */
export function planOfRun({ history, durationMs }: Ended, { concurrency }: Scenario): Plan {
  return { ...planOf(history, concurrency), endNs: Math.round(durationMs * NS_PER_MS) };
}
