import { expect, it } from 'vitest';
import { diagnose } from './conclusion/mechanisms/mechanism.ts';
import { Recording } from './conclusion/mechanisms/recording.ts';
import { ScriptedRun } from './conclusion/mechanisms/testing/scripted-run.ts';
import { participantRuns } from './first-candidates.ts';
import { findParticipants } from './participants.ts';

/** Adds a step fault that has hit the request that the API has just sent. */
function holdLastRequest(run, step) {
  run.inject('step', { nodes: ['api'], at: 'request', durationMs: 100 });
  const firstHit = { node: 'api', step, atMs: run.timeNs / 1e6 };
  Object.assign(run.faults.at(-1), { kind: 'step', evidence: { firstHit } });
}

it('selects the two writes of a lost update and its reader from a large witness', () => {
  const run = new ScriptedRun();
  const SELECT = 'SELECT n FROM t WHERE id = 1';
  const begin = (n) => run.request('add', 1).call('db', SELECT, `${n}`);
  const finish = (add, n) => add.call('db', `UPDATE t SET n = ${n} WHERE id = 1`, 'UPDATE 1').end().operation;
  const serial = [0, 1, 2, 3].map((n) => finish(begin(n), n + 1));
  const racing = [begin(4), begin(4)].map((add) => finish(add, 5));
  const read = run.request('read').call('db', SELECT, '5').end('ok', 5).operation;
  const anomaly = { type: 'read-too-low', message: '', ops: [...serial, ...racing, read] };
  const record = run.record();
  const [narrow] = findParticipants(new Recording(record), anomaly, diagnose({ ...record, anomaly }));
  expect(new Set(narrow.operations)).toEqual(new Set([...racing, read]));
});

it('selects the call that was held at an exit, and then also the previous call of its kind', () => {
  const run = new ScriptedRun();
  const first = run.request('add', 1).call('db', 'SELECT a FROM flags', '1').end();
  run.request('add', 2).send('db', 'SELECT b FROM other');
  holdLastRequest(run, 'SELECT b FROM other');
  run.timeNs += 30e9;
  const last = run.request('add', 3);
  last.send('db', 'SELECT a FROM flags');
  holdLastRequest(run, 'SELECT a FROM flags');
  const anomaly = { type: 'node-exit', ops: [], atNs: run.timeNs + 50e6 };
  expect(findParticipants(new Recording(run.record()), anomaly)).toEqual([
    { operations: [last.operation], faults: [1] },
    { operations: [last.operation, first.operation], faults: [1] },
  ]);
});

it('tries a slice without idle time, then without the backlog of its job, and then at its own times', () => {
  const rows = [
    ['submit', 0],
    ['submit', 1],
    ['submit', 10],
    ['hold', 20],
    ['stop', 25],
    ['read', 26],
  ];
  const ops = rows.map(([f, s], i) => ({
    f,
    thread: i === 3 || i === 4 ? -1 : 0,
    timeNs: s * 1e9,
    value: {},
  }));
  const run = { scenario: { seed: 1 }, plan: { ops, endNs: 26e9 } };
  const runs = participantRuns(run, { slices: [[2, 3, 5]] }, [{ begin: 'hold', end: 'stop', kind: 'step' }]);
  expect(runs.map(({ plan }) => plan.ops.map(({ f, timeNs }) => `${f} ${timeNs / 1e9}`).join(', '))).toEqual([
    'submit 0, hold 2, stop 7, read 8',
    'hold 0, submit 0, stop 5, read 6',
    'submit 10, hold 20, stop 25, read 26',
  ]);
});
