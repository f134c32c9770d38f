import { expect, it } from 'vitest';
import { testCommands } from '../../checkers/test-commands.ts';
import { faultOf, historyOf } from '../../checkers/testing/history.ts';
import { checkRun } from './checks.ts';

const kill = (node: string, atS: number, untilS: number) => ({
  ...faultOf(atS * 1000, untilS * 1000),
  nodes: [node],
  evidence: { killed: [node] },
});

/** Probes `api` in the middle of each second for a minute. It fails from `downS` to `upS`. */
async function check([downS, upS]: number[], faults, options = {}, listing = {}) {
  const probes = Array.from({ length: 60 }, (_, second) => ({
    process: 0,
    f: 'probe',
    value: { service: 'api', found: 'listening' },
    fromMs: second * 1000 + 500,
    toMs: second * 1000 + 501,
    outcome: second >= downS && second < upS ? 'fail' : 'ok',
  }));
  const setup = { process: 0, f: 'setup', output: { services: ['api'], ...listing }, fromMs: 0, toMs: 1 };
  const history = historyOf([setup, ...probes]);
  const scenario = { settings: { startTimeoutS: { value: 25 } }, recoveryS: 10, ...options };
  const checks = { listed: [testCommands()] };
  return checkRun({ scenario, history, faults, evidence: {}, checks })[1];
}

const DB = kill('db', 2, 5);
const LATE_CURE = [DB, kill('api', 40, 42)];

it.each([
  ['a later kill', 42, LATE_CURE],
  ['the service itself', 40, [DB]],
])('fails an outage beyond the limit that %s ends', async (_, upS, faults) => {
  const message = expect.stringMatching(/api failed every probe from 5.5 s to 39.5 s.*limit is 25 s/);
  expect(await check([2, upS], faults)).toMatchObject({
    valid: false,
    anomalies: [{ type: 'unhealthy', message }],
  });
});

it.each([
  [{ startTimeoutS: 35 }, {}, '--nemesis-targets without api'],
  [{}, { readyTimeoutS: 35 }, '--nemesis-targets without api'],
  [{ recoveryS: 35, schedule: {} }, {}, 'faults on api from the --schedule'],
])('warns if a restart ends an outage within the limit of %j %j', async (options, listing, advice) => {
  expect(await check([2, 42], LATE_CURE, options, listing)).toMatchObject({
    valid: true,
    warnings: [expect.stringContaining(advice)],
  });
});

it('warns if a restarted service fails for far longer than its next start takes', async () => {
  expect((await check([2, 22], [kill('api', 2, 3), kill('api', 20, 21)])).warnings).toHaveLength(1);
});

it.each([
  ['starts for the first time', [0, 12], [kill('api', 10, 12)]],
  ['is killed again while it starts', [2, 21], [kill('api', 2, 3), kill('api', 10, 11)]],
  ['has had no time to reconnect', [2, 9], [DB, kill('api', 7, 9)]],
  ['recovers before it is killed', [2, 20], LATE_CURE],
  [
    'recovers after a fault that does not restart it',
    [2, 12],
    [DB, { ...kill('api', 10, 12), evidence: {} }],
  ],
  ['fails under a long fault', [2, 50], [kill('db', 2, 50)]],
  ['fails under a fault that is never healed', [2, 60], [faultOf(2000, null)]],
  ['is disturbed again between two probes', [2, 40], [DB, kill('db', 20, 20.1)]],
])('reports nothing if the service %s', async (_, outage, faults) => {
  expect(await check(outage, faults)).toBeUndefined();
});
