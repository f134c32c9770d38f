import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { runSeed } from './seed.ts';

const catalog = new Catalog();
const target = fileURLToPath(new URL('../../../test/fixtures/late-effects/target.ts', import.meta.url));
const LOAD = { on: 'sim', nemeses: ['pause'], nemesisIntervalS: 0.25, timeLimitS: 1, rate: 10 };
/** This seed ends the pause of a busy system early. */
const SEED = 0;

function soaked(behaviour, given = {}) {
  const input = { target, ...LOAD, settings: { behaviour }, ...given };
  return runSeed({ input, seed: SEED, open: 'sampled' }, { catalog });
}

it('a server that recovers at once gets few operations, unless --recovery is given', async () => {
  const [short, whole] = [await soaked('prompt'), await soaked('prompt', { recoveryS: 10 })];
  expect([short.valid, whole.valid]).toEqual([true, true]);
  expect(short.reproduce).toContain('--short-recovery');
  expect(whole.reproduce).not.toContain('--short-recovery');
  expect(short.counts.ok).toBeLessThan(whole.counts.ok / 2);
});

it('a backlog that outlasts the short period is decided by the whole one', async () => {
  const { valid, reproduce } = await soaked('busy-backlog');
  expect(valid).toBe(true);
  expect(reproduce).toContain('--earlier-recovery 10+reads');
});

it('a duplicate that occurs while the clients pause is found, and replays', async () => {
  const { anomalies, verified, reproduce } = await soaked('late-duplicate');
  expect([anomalies.map(({ type }) => type), verified]).toEqual([['duplicated-effect'], true]);
  expect(reproduce).toContain('--short-recovery');
});
