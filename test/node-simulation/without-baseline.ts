/** After shrinking, `shrink` runs 60 variants for the check of a later fix. Most tests need none. */
import { onTestFinished, vi } from 'vitest';
import { TrialPool } from '../../src/engine/shrink/trial-pool.ts';

/** A `shrink` in this process runs no variants until the end of the current test. */
export function withoutBaseline(): void {
  const measure = vi.spyOn(TrialPool.prototype, 'measure').mockResolvedValue(null);
  onTestFinished(() => measure.mockRestore());
}
