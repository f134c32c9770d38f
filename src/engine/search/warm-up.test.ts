import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { summarizeSeeds } from '../../views/seeds-summary.ts';
import { CoverageTotals } from '../coverage/coverage-totals.ts';
import { writeCoverageOf } from '../coverage/write-coverage.ts';
import { WAIT } from '../pool/batch.ts';
import { OrderedSearch, Search } from './search.ts';
import { WarmUp } from './warm-up.ts';

/** A system that always serves reads, but writes only from `readyS` on. It gets both every 0.1 s. */
function seedOf(readyS, { lengthS = 20, faults = [], ...options } = {}) {
  const ops = Array.from({ length: 10 * lengthS }, (_, i) => i / 10).flatMap((atS) => {
    const op = (type, f, value) => ({ process: 0, type, f, value, timeNs: Math.round((2 + atS) * 1e9) });
    const written = atS < readyS ? { ...op('fail', 'write', 1), error: 'unavailable' } : op('ok', 'write', 1);
    return [op('invoke', 'read', null), op('ok', 'read', null), op('invoke', 'write', 1), written];
  });
  const scenario = { workload: 'a', timeLimitS: 3, nemeses: faults.map(() => 'kill'), ...options };
  const writes = writeCoverageOf({ scenario, history: History.of(ops), faults });
  const nemeses = scenario.nemeses.map((name) => ({ name, faults: 1, ok: 0 }));
  const coverage = { writes, nemeses, pairs: [], nodeFacts: [] };
  return { valid: true, scenario, counts: { ok: 1 }, coverage };
}

const KILL = { faults: [{ atMs: 2100, untilMs: 2500 }] };

it.each([
  ['a prompt system', [seedOf(0.5)], 0],
  ['a slow start', [seedOf(9.5)], 10],
  ['a slow start after a delay', [seedOf(4.5, { loadDelayS: 5 })], 10],
  ['a delay that sufficed', [seedOf(9.5), seedOf(0, { loadDelayS: 10 })], 10],
  ['a warm-up that only a request starts', [seedOf(9.5), seedOf(9.5, { loadDelayS: 10 })], 10],
  ['a slow start of one workload', [seedOf(0), seedOf(9.5, { workload: 'b' })], 10],
  ['a fault that delays the first write', [seedOf(2, KILL)], 0],
  ['a seed whose faults end during the start', [seedOf(9.5, KILL)], 10],
])('derives the wait from %s', (_, seeds, seconds) => {
  const warmUp = new WarmUp();
  for (const seed of seeds) warmUp.add(seed);
  expect(warmUp.seconds).toBe(seconds);
});

it('chooses no seed ahead until one has shown the warm-up', () => {
  const search = new OrderedSearch(new Search({ target: 'any' }, { kind: 'server', nodeCount: 1 }, 0));
  const outcomes = [seedOf(9.5, { lengthS: 1 }), seedOf(9.5, { lengthS: 1 }), seedOf(9.5)];
  const jobs = [];
  for (const job of search.jobs(0, 5)) {
    if (job === WAIT) search.add(jobs.at(-1), { result: outcomes.shift() });
    else jobs.push(job);
  }
  expect(jobs.map(({ spec }) => spec.open.facts.warmUpS ?? 0)).toEqual([0, 0, 0, 10, 10]);
});

it('warns if half of the seeds with faults served hardly a write before their recovery', () => {
  const [early, tested] = [seedOf(9.5, KILL), seedOf(2, KILL)].map((seed) => new CoverageTotals().take(seed));
  expect(summarizeSeeds({ valid: true, seeds: [seedOf(0), early, tested] }).warnings).toEqual([
    expect.stringContaining('in 1 of 2 seeds with faults, hardly a write succeeded'),
  ]);
  expect(summarizeSeeds({ valid: true, seeds: [early, tested, tested] }).warnings).toEqual([]);
});
