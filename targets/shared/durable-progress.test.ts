import { expect, it } from 'vitest';
import { DurableProgress } from './durable-progress.ts';

it('knows progress as unsynced until the journal is durable beyond the previous observation', () => {
  const progress = new DurableProgress();
  progress.observe(5, { position: 10, durable: 10 });
  progress.observe(7, { position: 12, durable: 10 });
  expect(progress.isUnsynced(5, { position: 12, durable: 10 })).toBe(false);
  expect(progress.isUnsynced(6, { position: 12, durable: 10 })).toBe(true);
  // Record 11 may hold any progress up to 7.
  expect(progress.isUnsynced(7, { position: 12, durable: 11 })).toBe(false);
  expect(progress.isUnsynced(8, { position: 13, durable: 12 })).toBe(true);
});

it('reports nothing before the first observation, or for a counter that was reset', () => {
  const progress = new DurableProgress();
  expect(progress.isUnsynced(1, { position: 0, durable: 0 })).toBe(false);
  progress.observe(5, { position: 1, durable: 0 });
  progress.observe(0, { position: 2, durable: 2 });
  expect(progress.isUnsynced(5, { position: 2, durable: 2 })).toBe(false);
});
