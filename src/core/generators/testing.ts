/** Helpers for generator tests: completions, a no-op nemesis, and histories as rows. */
import type { Context } from '../context.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import type { History } from '../history/history.ts';
import type { CompletionType } from '../history/op.ts';
import { RunState, ThreadView } from '../interpreter/thread-view.ts';
import { type PlanOp, planOf } from '../plan.ts';
import type { Ending } from './play.ts';

/** Completes every operation with this outcome after ten nanoseconds. */
export function always(type: CompletionType): () => Ending {
  return () => ended(type);
}

export function ended(type: CompletionType, latencyNs = 10): Ending {
  return type === 'fail' ? { type, error: 'unavailable', latencyNs } : { type, latencyNs };
}

/** A nemesis that handles these operations and always takes effect. */
export function idleNemesis(...fs: readonly string[]): Nemesis {
  return {
    name: 'idle',
    summary: 'does nothing',
    needs: [],
    faults: fs.map((f) => ({ begin: f, end: f })),
    targets: {},
    generator: () => null,
    finalGenerator: () => null,
    invoke: () => ({ count: 1, evidence: {} }),
  };
}

type Column = 'timeNs' | 'thread' | 'f' | 'key' | 'value';

/** Selected fields of the invocations, in order. */
export function rows(history: History, columns: readonly Column[], concurrency = 2): unknown[][] {
  return planOf(history, concurrency).ops.map((op: PlanOp) => columns.map((column) => op[column]));
}

/** A context with these client threads busy. */
export function contextWithBusy(busy: readonly number[], concurrency = 2): Context {
  const cluster = { view: { nodes: [] } };
  const state = new RunState({ concurrency, seed: 1, cluster });
  for (const thread of busy) state.free.remove(thread);
  return new ThreadView(state);
}
