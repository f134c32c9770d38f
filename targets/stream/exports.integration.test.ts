/** The paths that only a soak reaches: each passes when intact, and reports a broken method. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../../test/contract/compiled.ts';
import { scaled } from '../../test/tiers.ts';

afterEach(() => vi.restoreAllMocks());

/** `wrapper` gets the original method, and then the arguments. */
function patch(method, wrapper) {
  const [file, type, name] = method.split(' ');
  const { prototype } = compiled.load(`../targets/stream/${file}.js`)[type];
  const original = prototype[name];
  vi.spyOn(prototype, name).mockImplementation(function (...args) {
    return wrapper.call(this, original.bind(this), ...args);
  });
}

async function violations(settings, faults = {}) {
  const scenario = await resolveScenario({
    ...{
      target: 'stream',
      workload: settings.exportedJob === 'coincidences' ? 'counter' : 'effects',
      nodes: 3,
      concurrency: '6',
      rate: 30,
      timeLimitS: scaled(4, 6),
      recoveryS: 1,
      seed: 2,
    },
    ...faults,
    settings: { keyGroups: 2, upgradeAfter: 1, effects: 'single', ...settings },
  });
  const { results } = await run({ scenario });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

function dropFirstEvent(take, batch, done) {
  take({ ...batch, events: batch.events.slice(1) }, done);
}

it.each([
  [{ exportedJob: 'copy' }, 'runtime/keyed-state KeyedState markAllDirty', 'savepoints', () => {}],
  [{ exportedJob: 'own' }, 'delivery Delivery close', 'client-error', () => {}],
  [{ exportedJob: 'own' }, 'clients/exporter Exporter take', 'delivery', dropFirstEvent],
  [{ exportedJob: 'coincidences' }, 'runtime/keyed-state KeyedState fire', 'job-results', () => {}],
])('with %j, a broken %s violates %s', async (settings, method, invariant, broken) => {
  expect(await violations(settings)).toEqual([]);
  patch(method, broken);
  expect(await violations(settings)).toContain(invariant);
});

it('late duplicates violate nothing', async () => {
  const faults = { nemeses: ['packet'], nemesisTargets: ['late-duplicate'], nemesisIntervalS: 0.5 };
  expect(await violations({ checkpointMs: 20 }, faults)).toEqual([]);
});
