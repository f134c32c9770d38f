import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { parseStored } from '../../store/stored-json.ts';
import { scenarioOf } from '../seeds/seed.ts';
import { LINE_FORMAT } from './suite-formats.ts';
import { retryOf } from './unit.ts';

const catalog = new Catalog();
const SERVICE = fileURLToPath(new URL('../../../test/fixtures/retrying-service/target.mjs', import.meta.url));

/** The line that release 0.3.0 stored for a seed whose worker died. */
function lineWithStrategy(strategy) {
  const choice = { strategy, turn: 3, isEarly: false };
  const line = { cell: 'service', place: 5, trouble: 'the worker died', reproduce: null, choice };
  return parseStored(JSON.stringify(line), 'line 1', LINE_FORMAT);
}

it.each([
  ['fault-free', 'light-load', { nemeses: [] }],
  ['steps', 'racing-steps', { nemeses: ['step'] }],
  ['brief', 'brief-faults', { pace: 'brief' }],
  ['solo', 'brief-faults', { pace: 'brief' }],
  ['adaptive', 'leader-power', { pace: 'adaptive' }],
  ['timed', 'random-faults', {}],
  ['long', 'long-faults', { nemesisIntervalS: 8 }],
  ['very-long', 'long-faults', { nemesisIntervalS: 8 }],
])('retries a seed of the stored strategy %s with the recipe %s', async (strategy, recipe, expected) => {
  const work = { input: { target: SERVICE, on: 'sim' }, firstSeed: 100 };
  const { spec } = retryOf(lineWithStrategy(strategy), work, []);
  expect(spec.open).toMatchObject({ recipe, turn: 3 });
  expect(await scenarioOf(spec, catalog)).toMatchObject({ ...expected, seed: 105 });
});

it('rejects a strategy that no release had', () => {
  expect(() => lineWithStrategy('lucky')).toThrow(/line 1 is damaged: .*a strategy/);
});
