/** The search for suspect functions patches the program in worker processes. Most tests need none. */
import { onTestFinished, vi } from 'vitest';
import { BlamePool } from '../../src/engine/explain/blame-pool.ts';

const NOTHING = { suspects: [], reason: 'no-fix', sample: 'seeds', patches: { possible: 0, tried: 0 } };

/** An `explain` in this process finds no suspect, at once, until the end of the current test. */
export function withoutSuspects(): void {
  const blame = vi.spyOn(BlamePool.prototype, 'blame').mockResolvedValue(NOTHING);
  onTestFinished(() => blame.mockRestore());
}
