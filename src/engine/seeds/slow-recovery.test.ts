import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { reproduceCommand } from '../../run/reproduce.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { runSeed } from './seed.ts';
import { longerRecoveries, mayPassLater } from './slow-recovery.ts';

const catalog = new Catalog();
const SERVER = fileURLToPath(new URL('../../../test/fixtures/node-systems/consensus.ts', import.meta.url));

it.each([
  [{ nemeses: ['power'] }, [20, 130]],
  [{ nemeses: ['drop'] }, [20, 130]],
  [{ nemeses: ['drop'], recoveryS: 20 }, [130]],
  [{ nemeses: ['disk-full'] }, [20, 130]],
  [{ nemeses: ['disk-error'] }, [20, 130]],
  [{ nemeses: ['memory'] }, [20, 130]],
  [{ nemeses: ['kill'], nemesisIntervalS: 8 }, [20, 30]],
  [{ nemeses: ['step'] }, [130]],
  [{ nemeses: ['kill'], pace: 'brief' }, [130]],
  [{ nemeses: ['kill'] }, []],
  [{ target: 'raft', nemeses: ['power'] }, []],
  [{ target: 'stream', nemeses: ['kill'], pace: 'adaptive' }, [20, 30]],
  [{ target: 'raft', on: 'local', nemeses: ['kill'] }, [20, 30]],
  [{ target: 'raft', on: 'local', nemeses: [] }, []],
])('the longer recovery periods under %j are %j', async (input, periods) => {
  const scenario = await resolveScenario({ target: SERVER, on: 'sim', ...input }, catalog);
  expect((await longerRecoveries(scenario, catalog)).map(({ recoveryS }) => recoveryS)).toEqual(periods);
});

it.each([
  [['availability unavailable'], true],
  [['set lost'], true],
  [['exactly-once lost-effect'], true],
  [['node-health unhealthy'], true],
  [['a-checker-of-the-user wrong-total'], true],
  [['invariants converged 20'], true],
  [['invariants one-leader 3'], false],
  [['assertions always-violated 3'], false],
  [['node-exits node-exit'], false],
  [['linearizable nonlinearizable'], false],
  [['counter read-too-low'], false],
  [['bank wrong-total'], false],
  [['exactly-once duplicated-effect', 'availability unavailable'], false],
  [[], false],
])('whether a run of 20 s with %j may pass later: %s', async (found, expected) => {
  const extraCheckers = ['set', 'exactly-once', 'counter', 'bank'];
  const input = { target: 'raft', workload: 'register', nemeses: ['kill'], timeLimitS: 10, extraCheckers };
  const results = found
    .map((each) => each.split(' '))
    .map(([checker, type, atS]) => ({ checker, anomalies: [{ type, atNs: atS && atS * 1e9 }] }));
  const causes = results.map(() => ({ code: 'anomaly' }));
  const scenario = await resolveScenario(input, catalog);
  const outcome = { scenario, results, causes, valid: found.length === 0, evidence: {}, durationMs: 20_000 };
  expect(await mayPassLater(outcome, catalog)).toBe(expected);
});

it('names a delay that only a checker of the data saw, with the run that failed', async () => {
  const target = fileURLToPath(new URL('../../../test/fixtures/fated.ts', import.meta.url));
  const input = {
    target,
    nemeses: ['kill'],
    nemesisIntervalS: 8,
    timeLimitS: 8,
    rate: 2,
    settings: { fate: 'slow' },
  };
  const scenario = await resolveScenario(input, catalog);
  expect(await runSeed({ scenario, seed: 7, isRecoveryOpen: true }, { catalog })).toMatchObject({
    valid: true,
    slowestRecovery: {
      seed: 7,
      durationMs: 10_000,
      isLowerBound: true,
      error: 'fate: slow',
      reproduce: reproduceCommand(scenario),
    },
  });
});

it.each([
  ['outage', false],
  ['missing', true],
])('with a recovery bound, the symptom %s may pass later: %s', async (symptom, expected) => {
  const scenario = await resolveScenario({ target: 'raft', nemeses: ['kill'], recoverWithinS: 5 }, catalog);
  const results = [{ checker: 'of-the-user', anomalies: [{ type: 'late', symptom }] }];
  const outcome = { scenario, results, causes: [{ code: 'anomaly' }], valid: false, evidence: {} };
  expect(await mayPassLater(outcome, catalog)).toBe(expected);
});
