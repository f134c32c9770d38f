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

/** Applies the first proposal of each simplifier, with and then without the first threads. */
export function simplifiedAtOnce(best: Reproduction, simplifiers: readonly Simplifier[]): Reproduction[] {
  const applied = (run: Reproduction, simplifier: Simplifier): Reproduction => {
    const [simpler = run] = simplified(run, simplifier);
    return simpler;
  };
  const values = simplifiers.reduce(applied, best);
  const threads = applied(values, firstThreads);
  const [clients = threads] = fewerClients(threads);
  return [clients, values].filter((run) => run !== best);
}

/** Drops unused trailing threads. */
export function* fewerClients(best: Reproduction): Generator<Reproduction> {
  const concurrency = 1 + Math.max(0, ...best.plan.ops.map(({ thread }) => thread));
  if (concurrency < best.scenario.concurrency) yield { ...best, scenario: { ...best.scenario, concurrency } };
}
