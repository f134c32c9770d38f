/** Aimed corruption, and misdirected and lost writes, in simulated runs. */

import { expect, it } from 'vitest';
import diskCorrupt from '../../nemeses/disk-corrupt.ts';
import { Catalog } from '../../src/catalog.ts';
import { swarm } from '../../src/engine/seeds/swarm.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { draw } from '../contract/draws.ts';

const catalog = new Catalog();
const KINDS = ['misdirected-write', 'lost-write'];
const BASE = { target: 'raft', nemeses: ['disk-corrupt'], timeLimitS: 6, rate: 50 };

async function simulate(nemesisTargets: readonly string[], nemesisIntervalS = 0.5, more = {}) {
  const scenario = await resolveScenario(
    { ...BASE, recoveryS: 3, seed: 1, nemesisTargets, nemesisIntervalS, ...more },
    catalog,
  );
  const outcome = await run({ scenario, catalog });
  const faults = [...outcome.history].filter(({ f }) => f === 'corrupt-disk');
  return { ...outcome, kinds: new Set(faults.map(({ value }) => (value as { damage: string }).damage)) };
}

it.each(KINDS)('raft survives %s, and the files are repaired', async (kind) => {
  const { valid, reasons, faults, kinds } = await simulate([kind]);
  expect(valid, reasons.join('; ')).toBe(true);
  expect(kinds).toEqual(new Set([kind]));
  expect(faults.some(({ evidence }) => evidence.bytesDamaged === 512)).toBe(true);
  expect(faults.some(({ evidence }) => Object.keys(evidence.repaired ?? {}).length > 0)).toBe(true);
});

it('a pattern that matches no file leaves the verdict unknown, and the reason lists the files', async () => {
  const more = { timeLimitS: 1, recoveryS: 1, nemesisOptions: { file: '*.blk' } };
  const { valid, reasons, faults } = await simulate([], 0.2, more);
  expect(valid).toBe('unknown');
  expect(reasons.join()).toMatch(/no file matches "\*\.blk"; the files are \w/);
  expect(faults.at(-1).evidence.isAimMissed).toBe(true);
});

it('a generator that starts over keeps to the minority of its predecessors', () => {
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, state: 'up', role: 'unknown' }));
  const options = { intervalMs: 1000, targets: [], faultyNodes: new Set() };
  const ops = Array.from({ length: 20 }, (_, seed) =>
    draw(diskCorrupt.generator(options), { seed, count: 2, view: () => nodes }),
  ).flatMap(({ ops }) => ops);
  expect(new Set(ops.flatMap(({ value }) => value.nodes)).size).toBe(1);
});

it('misdirected and lost writes are injected only if named, also in a soak', async () => {
  expect((await simulate([], 0.1)).kinds).toEqual(new Set(['flip', 'truncate']));
  const scenarios = await Promise.all(Array.from({ length: 50 }, (_, seed) => swarm(BASE, seed, catalog)));
  const targets = new Set(scenarios.flatMap(({ nemesisTargets }) => nemesisTargets));
  expect(targets).toEqual(new Set(['flip', 'truncate', 'one', 'leader', 'follower']));
});
