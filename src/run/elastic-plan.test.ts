/** A simulated plan keeps its order and its pauses on a system that is slower than the simulator. */
import { expect, it } from 'vitest';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { GeneratorLike } from '../core/generator.ts';
import { phases } from '../core/generators/phases.ts';
import { play } from '../core/generators/play.ts';
import { sleep } from '../core/generators/sleep.ts';
import { ended, idleNemesis, rows } from '../core/generators/testing.ts';
import type { Plan } from '../core/plan.ts';
import { elasticPlan, repeatedFaults } from './elastic-plan.ts';

const MS = 1e6;
const THREADS = { kill: -1, start: -1, write: 0, read: 1 };

const slowStart: Nemesis = {
  ...idleNemesis('kill', 'start'),
  invoke({ f }, { time }) {
    const effect = { count: 1, evidence: {} };
    if (f === 'kill') return effect;
    return (done) => time.after(3000 * MS, () => done(effect));
  },
};

function planAt(timesMs: Record<string, number>): Plan {
  const ops = Object.entries(timesMs).map(([f, ms]) => ({ f, thread: THREADS[f], timeNs: ms * MS }));
  return { version: 1, ops };
}

function invokedMs(generator: GeneratorLike, latencyMs = 1, nemesis = slowStart): number[] {
  const history = play(generator, { nemeses: [nemesis], end: () => ended('ok', latencyMs * MS) });
  return rows(history, ['timeNs']).map(([ns]) => Number(ns) / MS);
}

it('counts from the moment at which the system is ready', () => {
  expect(invokedMs(phases(sleep(900 * MS), elasticPlan(planAt({ write: 10, read: 30 }))))).toEqual([
    910, 930,
  ]);
});

it.each([
  ['waits for a restart', { kill: 10, start: 20, write: 30, read: 50 }, 1, [10, 20, 3030, 3050]],
  ['lets a slow request end before a fault', { write: 0, kill: 20, read: 30 }, 100, [0, 100, 110]],
  ['limits the wait for a request that hangs', { write: 0, kill: 100 }, 4000, [0, 600]],
  ['keeps a race', { write: 0, read: 2 }, 100, [0, 2]],
  ['keeps the load under a fault', { kill: 0, write: 10, read: 30 }, 100, [0, 10, 30]],
])('%s', (_, timesMs, latencyMs, expected) => {
  expect(invokedMs(elasticPlan(planAt(timesMs)), latencyMs)).toEqual(expected);
});

it.each([
  ['stays armed until the request in flight ends', true, 100, 110],
  ['is healed despite a request that hangs', true, 4000, 513],
  ['is healed on time if no request is in flight', true, 1, 13],
  ['is healed on time if it waits for no request', false, 100, 13],
])('a fault %s', (_, awaitsRequests, latencyMs, healMs) => {
  const nemesis = { ...idleNemesis('kill', 'start'), awaitsRequests };
  const plan = elasticPlan(planAt({ kill: 0, read: 10, start: 13 }), [nemesis]);
  expect(invokedMs(plan, latencyMs, nemesis)).toEqual([0, 10, healMs]);
});

it('repeats faults while they fit, and injects them at least once', () => {
  const pattern = planAt({ kill: 100, start: 200 });
  expect(invokedMs(repeatedFaults(pattern, 6500 * MS))).toEqual([100, 200, 3300, 3400]);
  expect(invokedMs(repeatedFaults(pattern, 0))).toEqual([100, 200]);
});
