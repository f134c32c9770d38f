/** The invariants and inline assertions of `raft`: each reports a method that has been broken. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const fault = (name: string, on: string[]) => ({ fault: name, on, atS: 1, forS: 0.5, settings: {}, line: 1 });
const during = (...faults: object[]) => ({ schedule: { file: 'faults.yaml', faults } });

const RUNS = {
  plain: {
    settings: { snapshotEntries: 16, trailingEntries: 0 },
    ...during(fault('kill', ['leader']), { ...fault('kill', ['follower']), atS: 0.6, forS: 0.2 }),
  },
  wipe: {
    settings: { snapshotEntries: 16, trailingEntries: 0, blockBytes: 128 },
    ...during(fault('lost-disk', ['n3'])),
  },
  isolated: {
    concurrency: 30,
    timeLimitS: 4,
    settings: { snapshotEntries: 16, trailingEntries: 0, reads: 'round' },
    ...during({ ...fault('partition', ['leader']), forS: 2 }),
  },
  lock: { workload: 'lock', ...during(fault('kill', ['leader'])) },
};

async function anomalies(name: keyof typeof RUNS) {
  const scenario = await resolveScenario({
    ...{ target: 'raft', workload: 'register', nodes: 3, rate: 100, timeLimitS: 2, recoveryS: 1, seed: 1 },
    ...RUNS[name],
  });
  const { results } = await run({ scenario });
  return results.flatMap((result) => result.anomalies);
}

async function violations(run: keyof typeof RUNS): Promise<string[]> {
  return (await anomalies(run)).map(({ type }) => type);
}

function prototypeOf(file: string, type: string) {
  return compiled.load(`../targets/raft/${file}.js`)[type].prototype;
}

it.each(Object.keys(RUNS) as (keyof typeof RUNS)[])('finds nothing in the %s run', async (run) => {
  expect(await violations(run)).toEqual([]);
});

it.each([
  ['replica-convergence', 'plain', 'consensus/replication Replication onRejected', undefined],
  [
    'membership',
    'plain',
    'consensus/members MemberHistory at',
    { voters: ['n1'], outgoing: [], learners: [] },
  ],
  ['store-model', 'plain', 'store/version-reader VersionReader count', 0],
] as const)('reports %s in the %s run if %s returns %j', async (invariant, run, method, result) => {
  const [file, type, name] = method.split(' ');
  vi.spyOn(prototypeOf(file, type), name).mockReturnValue(result);
  expect(await violations(run)).toContain(invariant);
});

it.each([
  ['a quorum confirms each read', 'consensus/reads Reads isLeadershipConfirmed', true],
  ['reads wait only on a leader', 'consensus/reads Reads onLeadershipLost', undefined],
] as const)('asserts that %s, which fails if %s returns %j', async (promise, method, result) => {
  const [file, type, name] = method.split(' ');
  vi.spyOn(prototypeOf(file, type), name).mockReturnValue(result);
  expect((await anomalies('isolated')).map(({ message }) => message).join()).toContain(promise);
});

it('asserts the order of the indexes if a snapshot does not replace the log', async () => {
  vi.spyOn(prototypeOf('consensus/core', 'RaftCore'), 'resetLog').mockReturnValue(undefined);
  expect((await anomalies('wipe')).map(({ message }) => message).join()).toContain(
    'commit index <= last index',
  );
});

it('reports lease-expiry if the leader shortens the TTL', async () => {
  const lessor = prototypeOf('store/lessor', 'Lessor');
  const { onRenewed } = lessor;
  vi.spyOn(lessor, 'onRenewed').mockImplementation(function (this: unknown, lease) {
    onRenewed.call(this, lease, 1);
  });
  expect(await violations('lock')).toContain('lease-expiry');
});
