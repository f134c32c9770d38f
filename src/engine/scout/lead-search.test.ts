import { expect, it } from 'vitest';
import { KeyedRandom } from '../../core/random.ts';
import { STATE_INVARIANTS } from '../../core/state-invariant.ts';
import { LeadSearch } from './lead-search.ts';
import { variationsOf } from './variations.ts';

const SCENARIO = {
  rate: 100,
  concurrency: 5,
  nodes: 5,
  nemeses: ['clock', 'kill'],
  nemesisIntervalS: 2,
  timeLimitS: 12,
};
const LOST = { checker: 'set', type: 'lost' };
const VIOLATION = { checker: STATE_INVARIANTS, type: 'agreement' };

function resultWith(anomaly, ok = 1) {
  return { valid: !anomaly, anomalies: anomaly ? [anomaly] : [], counts: { ok }, reproduce: 'command' };
}

/** Returns the last report of each lead. `sampled` and `rerun` return the anomaly of a run, if it has one. */
async function search({ sampled, rerun, ok = 1, steps = 40 }) {
  const simulator = {
    sample: async (seed, hasInvariants) => ({
      scenario: SCENARIO,
      result: resultWith(sampled(seed, hasInvariants), ok),
    }),
    rerun: async (scenario) => resultWith(rerun(scenario), ok),
    variationsOf: async ({ rate }) => [{ rate: 2 * rate }],
  };
  const searching = new LeadSearch(simulator, 0);
  const leads = new Map();
  for (let i = 0; i < steps && !searching.isOver; i++) {
    const lead = await searching.step();
    if (lead !== undefined) leads.set(lead.id, lead);
  }
  return { leads: [...leads.values()], isOver: searching.isOver };
}

it('replaces the scenario of a lead with a variant that fails for more seeds, and then leaves it', async () => {
  const { leads } = await search({
    sampled: (seed) => seed === 0 && LOST,
    rerun: ({ rate }) => rate > 100 && LOST,
  });
  expect(leads).toMatchObject([{ id: 0, scenario: { rate: 200 }, runCount: 4, failedSeeds: { length: 4 } }]);
});

it('gives up a lead that does not recur', async () => {
  let reruns = 0;
  const { leads } = await search({ sampled: (seed) => seed === 0 && LOST, rerun: () => void reruns++ });
  expect([leads[0].failedSeeds, reruns]).toEqual([[0], 6]);
});

it.each([
  [LOST, [VIOLATION, LOST], [0]],
  [undefined, [VIOLATION], []],
])(
  'repeats the seed of a violated invariant, whose history then shows %j',
  async (shown, anomalies, failedSeeds) => {
    const { leads } = await search({
      sampled: () => VIOLATION,
      rerun: ({ seed }) => seed === 0 && shown,
      steps: 1,
    });
    expect(leads).toMatchObject([{ anomalies, failedSeeds }]);
  },
);

it('samples without invariants once they have been violated a few times', async () => {
  const { leads } = await search({
    sampled: (_, hasInvariants) => (hasInvariants ? VIOLATION : LOST),
    rerun: () => {},
  });
  expect(leads.slice(0, 4).map(({ anomalies }) => anomalies[0].type)).toEqual([
    ...Array(3).fill('agreement'),
    'lost',
  ]);
});

it('ends without a lead if the target serves nothing in the simulator', async () => {
  expect(await search({ sampled: () => LOST, rerun: () => LOST, ok: 0 })).toEqual({
    leads: [],
    isOver: true,
  });
});

it.each([
  [{}, ['rate', 'concurrency', 'nemesisIntervalS', 'nemeses']],
  [{ rate: 100, nemeses: ['clock', 'kill'] }, ['concurrency', 'nemesisIntervalS']],
  [{ concurrency: 5, nemesisIntervalS: 2, nemesisTargets: ['leader'] }, ['rate']],
])('if the user has given %j, the variants change %j', (input, changed) => {
  const variations = variationsOf(
    SCENARIO,
    { input, target: { kind: 'env' } },
    new KeyedRandom(0, 'test').at(0),
  );
  expect(variations.flatMap(Object.keys)).toEqual(changed);
});
