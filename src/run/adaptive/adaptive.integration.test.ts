/** The adaptive pace, on a replicated Node server and on every workload of a bundled one. */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { sample, scaled } from '../../../test/tiers.ts';
import { Catalog } from '../../catalog.ts';
import { run } from '../../run.ts';
import { planOfRun } from '../plan-of-run.ts';
import { resolveScenario } from '../resolve.ts';

const CONSENSUS = fileURLToPath(new URL('../../../test/fixtures/node-systems/consensus.ts', import.meta.url));
const BASE = { on: 'sim', nemesisIntervalS: 1, rate: 30, concurrency: '4n', opTimeoutS: 1, seed: 1 };
const catalog = new Catalog();

async function test(input) {
  return run({ scenario: await resolveScenario({ ...BASE, ...input }, catalog), catalog });
}

async function replays(outcome) {
  const { scenario, trace } = outcome;
  const replay = await run({ scenario, catalog, plan: planOfRun(outcome, scenario) });
  return replay.trace.hash === trace.hash;
}

/** The share of the operations before the time limit that succeeded. */
function successRatio({ history, scenario }) {
  const ops = [...history].filter((op) => op.process !== 'nemesis' && op.timeNs < scenario.timeLimitS * 1e9);
  return ops.filter(({ type }) => type === 'ok').length / ops.filter(({ type }) => type === 'invoke').length;
}

describe('on a Node server with a leader', () => {
  const input = { target: CONSENSUS, nemeses: ['partition', 'kill'], timeLimitS: 10, recoveryRate: 5 };
  const light = scaled({ nodes: 3, rate: 10, timeLimitS: 6, recoveryS: 2 }, {});

  it('gets more operations through than random times do', async () => {
    const random = { ...input, ...scaled({ nodes: 3, rate: 15, recoveryS: 0 }, {}) };
    const adaptive = await test({ ...random, pace: 'adaptive' });
    expect(successRatio(adaptive)).toBeGreaterThan(1.5 * successRatio(await test(random)));
  });

  it('is valid, and replays from its plan, with triggers too', async () => {
    const adaptive = await test({ ...input, pace: 'adaptive', triggers: ['any'], ...light });
    expect([adaptive.valid, await replays(adaptive)]).toEqual([true, true]);
  });

  it('aims at elections, and combines faults in one instant', async () => {
    const nemeses = ['partition', 'kill', 'clock'];
    const { history } = await test({
      ...input,
      nemeses,
      pace: 'adaptive',
      timeLimitS: 25,
      rate: 10,
      ...scaled({ nodes: 3, timeLimitS: 15, recoveryS: 0 }, {}),
    });
    const faults = [...history].filter(({ process, type }) => process === 'nemesis' && type === 'invoke');
    const following = (f) =>
      faults.filter(
        (op, i) => op.f === f && faults[i - 1]?.f === 'start-partition' && faults[i - 1].timeNs === op.timeNs,
      );
    expect(faults.map(({ value }) => value.trigger)).toContain('log:became-leader-in-term');
    expect(following('bump-clock')).not.toEqual([]);
  });

  it('keeps to the nodes that the user has named', async () => {
    const { faults } = await test({
      ...input,
      nemeses: ['kill'],
      nemesisTargets: ['n2'],
      pace: 'adaptive',
      ...light,
    });
    expect(new Set(faults.flatMap(({ nodes }) => nodes))).toEqual(new Set(['n2']));
  });
});

it.each([{}, { pace: 'adaptive' }])(
  'a server that starts slowly gets its whole load with %o',
  async (pace) => {
    const target = fileURLToPath(new URL('../../../test/fixtures/slow-start/target.ts', import.meta.url));
    const short = { timeLimitS: 4, recoveryS: 1, recoveryRate: 1 };
    const { counts } = await test({ target, nemeses: ['clock'], ...pace, ...short });
    expect(counts.ok).toBeGreaterThan(60);
  },
);

const { clients } = (await catalog.target('raft')).plugin;

it.each(sample(Object.keys(clients), 1))('the workload %s is valid, and replays', async (workload) => {
  const nemeses = ['partition', 'power', 'clock'];
  const outcome = await test({
    target: 'raft',
    workload,
    nemeses,
    pace: 'adaptive',
    timeLimitS: 6,
    nodes: 3,
  });
  expect([outcome.reasons, await replays(outcome)]).toEqual([[], true]);
});

it('rejects another pace, and a schedule', async () => {
  await expect(test({ target: 'raft', pace: 'fast' })).rejects.toThrow('--pace must be "adaptive"');
  const schedule = { file: 's', faults: [{ atS: 1, forS: 1, fault: 'kill', on: [], settings: {}, line: 1 }] };
  await expect(test({ target: 'raft', pace: 'adaptive', schedule })).rejects.toThrow('omit --pace');
});
