/** A stand-in for the seed loop: each seed is simulated in this process, in one second of a fake clock. */
import { vi } from 'vitest';
import { runSeeds } from '../../src/engine/seeds/seed-loop.ts';

/** Called with each job. An error that it returns is the outcome of the seed, as if its worker had died. */
export const beforeSeed = vi.fn();

export async function runSeedsInline({ jobs, deadline, onOutcome }, context) {
  for (const job of jobs) {
    const error = deadline.aborted || beforeSeed(job);
    if (deadline.aborted || context.signal.aborted) return;
    let outcome = { error, reproduce: null };
    const spec = 'input' in job.spec ? { ...job.spec, input: { ...job.spec.input, on: 'sim' } } : job.spec;
    const keep = (each) => {
      outcome = { ...each, wallMs: 1000 };
      return true;
    };
    if (!(error instanceof Error))
      await runSeeds({ jobs: [{ ...job, spec }], execution: { kind: 'inline' }, onOutcome: keep }, context);
    vi.advanceTimersByTime(1000);
    if (onOutcome(outcome, job)) return;
  }
}
