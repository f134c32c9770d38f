/** Candidates with the same client operations, but simpler values or fewer threads. */
import type { Reproduction } from '../core/reproduction.ts';
import { renumbered, type Simplifier } from '../core/simplifier.ts';

export const firstThreads = renumbered((op, change) => ({ ...op, thread: change(op.thread) }), 0);

export function* simplified(best: Reproduction, simplifier: Simplifier): Generator<Reproduction> {
  const { plan } = best;
  for (const simpler of simplifier(plan.ops.filter(({ thread }) => thread >= 0))) {
    let next = 0;
    yield { ...best, plan: { ...plan, ops: plan.ops.map((op) => (op.thread < 0 ? op : simpler[next++]!)) } };
  }
}

/** Drops unused trailing threads. */
export function* fewerClients(best: Reproduction): Generator<Reproduction> {
  const concurrency = 1 + Math.max(0, ...best.plan.ops.map(({ thread }) => thread));
  if (concurrency < best.scenario.concurrency) yield { ...best, scenario: { ...best.scenario, concurrency } };
}
