import { expect, it } from 'vitest';
import type { Reproduction } from '../core/reproduction.ts';
import { withoutPeriod } from './shorten-pauses.ts';

it('cutting a period drops its operations, keeps its faults, and keeps the randomness of what follows', () => {
  const op = (thread: number, s: number, f: string) => ({ thread, timeNs: s * 1e9, f });
  const ops = [op(0, 1, 'write'), op(0, 3, 'cas'), op(-1, 4, 'kill'), op(-1, 6, 'start'), op(0, 7, 'read')];
  const run = { scenario: { seed: 9 }, plan: { ops, endNs: 8e9 } } as unknown as Reproduction;
  expect(withoutPeriod(run, 2e9, 3e9)).toEqual({
    scenario: { seed: 9, forks: [{ atNs: 2e9, seed: 9, aheadNs: 3e9 }] },
    plan: { ops: [op(0, 1, 'write'), op(-1, 2, 'kill'), op(-1, 3, 'start'), op(0, 4, 'read')], endNs: 5e9 },
  });
});
