import { expect, it } from 'vitest';
import { sample, scaled } from '../../../test/tiers.ts';
import { sensitivityOf } from './measure.ts';
import { SYSTEMS } from './systems.ts';

const LOAD = { rate: 10 };
const SEEDS = scaled(2, 20);

it.each(sample(Object.keys(SYSTEMS), 4))('%s passes a correct system', async (name) => {
  const { unknownControls, indeterminateRatio } = await sensitivityOf(name, SEEDS, [], LOAD);
  expect(unknownControls).toBe(0);
  expect(indeterminateRatio).toBeGreaterThan(0.3);
});

it.each(
  sample(
    [
      ['append', ['lost', 'repeated']],
      ['bank/credit', ['lost']],
      ['crdt/counters', ['lost', 'repeated']],
      ['effects/once', ['lost', 'repeated']],
      ['log', ['lost', 'repeated']],
    ] as const,
    2,
    1,
  ),
)('%s finds nine in ten updates that are %j', async (name, kinds) => {
  const { defects } = await sensitivityOf(name, SEEDS, kinds, LOAD);
  for (const kind of kinds) expect(defects[kind]!.invalid).toBeGreaterThanOrEqual(0.9 * SEEDS);
});

it('counts a defect that no response reveals as a miss', async () => {
  const { defects } = await sensitivityOf('set', SEEDS, ['repeated'], LOAD);
  expect(defects.repeated).toEqual({ runs: SEEDS, visible: 0, invalid: 0 });
});
