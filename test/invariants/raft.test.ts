/** The protocol rules and the store model of `raft`: each reports a method that has been broken. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const fault = (name: string, on: string[]) => ({ fault: name, on, atS: 1, forS: 0.5, settings: {}, line: 1 });
const during = (...faults: object[]) => ({ schedule: { file: 'faults.yaml', faults } });

const RUNS = {
  plain: {
    settings: { snapshotEntries: 16, trailingEntries: 0 },
    ...during(fault('kill', ['leader']), { ...fault('kill', ['follower']), atS: 0.6, forS: 0.2 }),
  },
  busy: {
    concurrency: 30,
    settings: { pendingEntries: 1, requests: 'varied' },
    ...during(fault('pause', ['n3'])),
  },
  wipe: { settings: { snapshotEntries: 16, trailingEntries: 0 }, ...during(fault('lost-disk', ['n3'])) },
  lock: { workload: 'lock', ...during(fault('kill', ['leader'])) },
};

async function violations(run: keyof typeof RUNS): Promise<string[]> {
  const scenario = await compiled.resolveScenario({
    ...{ target: 'raft', workload: 'register', nodes: 3, rate: 100, timeLimitS: 2, recoveryS: 1, seed: 1 },
    ...RUNS[run],
  });
  const { results } = await compiled.run({ scenario });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

function prototypeOf(file: string, type: string) {
  return compiled.load(`../targets/raft/${file}.js`)[type].prototype;
}

it.each(Object.keys(RUNS) as (keyof typeof RUNS)[])('finds nothing in the %s run', async (run) => {
  expect(await violations(run)).toEqual([]);
});

it.each([
  ['voting', 'plain', 'consensus/election Elections isUpToDate', false],
  ['campaign', 'plain', 'consensus/core RaftCore resetElectionTimer', undefined],
  ['append-entries', 'plain', 'consensus/follower Follower onSynced', undefined],
  ['admission', 'wipe', 'consensus/admission Admission needsAdmissionBy', false],
  ['leader-duties', 'plain', 'consensus/tracker ProgressTracker isQuorumActive', false],
  ['flow-control', 'plain', 'consensus/replication Replication onRejected', undefined],
  ['read-index', 'plain', 'consensus/reads Reads isLeadershipConfirmed', true],
  ['log-bounds', 'plain', 'consensus/core RaftCore compactTo', undefined],
  ['leadership-transfer', 'busy', 'consensus/group RaftGroup transferLeadership', false],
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

it('reports backpressure if the leader miscounts its pending entries', async () => {
  vi.spyOn(prototypeOf('consensus/group', 'RaftGroup'), 'pendingCount', 'get').mockReturnValue(0);
  expect(await violations('busy')).toContain('backpressure');
});

it('reports lease-expiry if the leader shortens the TTL', async () => {
  const lessor = prototypeOf('store/lessor', 'Lessor');
  const { onRenewed } = lessor;
  vi.spyOn(lessor, 'onRenewed').mockImplementation(function (this: unknown, lease) {
    onRenewed.call(this, lease, 1);
  });
  expect(await violations('lock')).toContain('lease-expiry');
});
