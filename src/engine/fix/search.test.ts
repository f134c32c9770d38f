import { expect, it, vi } from 'vitest';
import { searchWith } from './search.ts';

const BASELINE = { readyNs: 0, variants: { reseeded: { failing: 30, runs: 60 } } };

/** Checks a fix after which every variant passes, each at this cost. */
function checkedAtCost(cost, known = { baseline: BASELINE }) {
  const run = { kind: 'passes', variant: {}, outcome: { valid: true }, cost };
  const runner = {
    exact: run,
    readyNs: 0,
    families: ['reseeded'],
    run: async () => run,
    onFormerDisk: async () => null,
  };
  return searchWith(runner, known);
}

it('runs all variants if they are cheap', async () => {
  expect(await checkedAtCost(1)).toMatchObject({
    status: 'fixed',
    message: '0 of 60 variants fail; 30 did before',
  });
});

it('says why it has not run all costly variants', async () => {
  const { status, now, message } = await checkedAtCost(10_000);
  expect(status).toBe('fixed');
  expect(now.runs).toBeLessThan(60);
  expect(message).toContain('that is enough evidence, so the remaining variants were not run');
});

it.each([
  ['fails', { valid: false }, 'reproduced: the saved run fails', 0],
  [
    'masked',
    { valid: 'unknown', evidence: { notReady: 'n1 exited' } },
    'the failure was not tested, because the nodes did not start',
    1,
  ],
])('ends early after an exact run of the kind "%s"', async (kind, outcome, message, runs) => {
  const exact = { kind, variant: {}, outcome, cost: 1 };
  const runner = {
    exact,
    readyNs: 0,
    families: ['reseeded'],
    run: vi.fn(async () => exact),
    onFormerDisk: async () => null,
  };
  expect(await searchWith(runner, { baseline: BASELINE })).toMatchObject({ valid: outcome.valid, message });
  expect(runner.run).toHaveBeenCalledTimes(runs);
});

it('says how to get a baseline if the file has none', async () => {
  const { valid, message } = await checkedAtCost(1, {});
  expect(valid).toBe(true);
  expect(message).toMatch(/^0 of \d+ variants fail, but .* undo it, run "faultline keep" on this file/);
});

it('does not say that a new seed passes if another checker rejects it', async () => {
  const passing = { kind: 'passes', variant: {}, outcome: { valid: true }, cost: 1 };
  const stalled = { ...passing, outcome: { valid: false, reasons: ['availability: no response'] } };
  const runner = {
    exact: passing,
    readyNs: 0,
    families: ['reseeded'],
    run: async ({ family, index }) => (family === 'reseeded' && index >= 62 ? stalled : passing),
    onFormerDisk: async () => null,
  };
  const { valid, message } = await searchWith(runner, { baseline: BASELINE, plan: { ops: [] } });
  expect(valid).toBe(true);
  expect(message).toContain('(2 new seeds and 12 more variants with longer pauses pass too)');
  expect(message).toContain('6 of 8 new seeds had another one (availability: no response)');
});
