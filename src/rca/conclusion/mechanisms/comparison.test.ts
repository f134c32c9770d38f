/** The causes that show only in a comparison: with a usual operation, or of a response with its reply. */
import { expect, it } from 'vitest';
import { diagnose } from './mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const UPDATE = 'UPDATE t SET n = n + 7 WHERE id = 1';

it('names the write that a request of the original run made, and that this one left out', () => {
  const [original, shrunk] = [new ScriptedRun(), new ScriptedRun()];
  original.request('add', 7).call('db', UPDATE, 'UPDATE 1').call('redis', 'DEL c', '1', 4).end();
  shrunk.request('add', 7).call('db', UPDATE, 'UPDATE 1').end();
  shrunk.request('read').call('redis', 'GET c', '0').end('ok', 0);
  const input = { ...shrunk.record(), anomaly: { type: 'read-too-low', message: '', ops: [0, 2] } };
  expect(diagnose(input).stage).toBe('unknown');
  const { stage, events } = diagnose({ ...input, unshrunk: original.record() });
  expect(stage).toBe('finished');
  expect(events.find(({ kind }) => kind === 'omission')).toMatchObject({ text: 'DEL c', site: 'app.js:4' });
});

it('names a part of a reply that passed as the whole', () => {
  const run = new ScriptedRun();
  run.request('add', 70).call('redis', 'INCRBY c 70', '70').end();
  const read = run.request('read');
  const query = read.send('redis', 'GET c', 9);
  query.deliver();
  query.answer('70')();
  run.actions.at(-1).bytes -= 3;
  query.reset();
  read.end('ok', 7);
  expect(run.explain('read-too-low')).toMatchSnapshot();
});

it("names another request's reply only if the response has that, and not its own", () => {
  const diagnosed = (result) => {
    const run = new ScriptedRun();
    const read = run.request('read').call('redis', 'GET c', '5', 9);
    run.request('add', 7).useConnectionsOf(read).call('redis', 'INCRBY d 7', '12').end();
    read.end('ok', result);
    return run.diagnose('read-too-high');
  };
  expect(diagnosed(12)).toMatchObject({ stage: 'returned', defect: 'out-of-order' });
  expect(diagnosed(5).stage).toBe('unknown');
});

it('names a read inside the transaction that a failed request left open', () => {
  const run = new ScriptedRun();
  const transfer = run.request('transfer', 7).call('db', 'BEGIN').call('db', UPDATE, 'UPDATE 1').end('fail');
  run.request('read').useConnectionsOf(transfer).call('db', 'SELECT n FROM t', '17').end('ok', 17);
  expect(run.explain('wrong-total')).toMatchSnapshot();
});

it("does not take a worker's removal of a job that it has read for an erasure", () => {
  const run = new ScriptedRun();
  run.request('submit', 7).call('db', 'INSERT INTO jobs VALUES (7)', 'INSERT 0 1').end();
  const worker = run.task('worker').call('db', 'SELECT id FROM jobs', '7', 2);
  worker.loseRequest('replica', 'BEGIN', 3).call('db', 'DELETE FROM jobs', 'DELETE 1', 5);
  run.request('read').call('db', 'SELECT count(*) FROM jobs', '0').end('ok', []);
  expect(run.explain('lost-effect', { id: 7 })).toMatchSnapshot();
});

it('names a write that a restart read from both a snapshot and the log', () => {
  const run = new ScriptedRun();
  run.request('add', 7).write('log', '7').end();
  const task = run.task('api').write('snapshot', '7');
  run.kill('api');
  run.add('api', { kind: 'lifecycle', what: { kind: 'started' } });
  for (const path of ['snapshot', 'log']) task.file('read', [path], { data: Buffer.from('7') });
  run.request('read').end('ok', 14);
  expect(run.diagnose('read-too-high')).toMatchObject({ stage: 'restored', defect: 'repeated' });
});

it('names two records that overlapping attempts appended, although their generated ids differ', () => {
  const run = new ScriptedRun();
  for (const [i, submit] of [run.request('submit', 7), run.request('submit', 7)].entries())
    submit.file('write', ['log'], { offset: 9 * i, data: Buffer.from(`7 id=${'ab'[i]}`) }, 4).end();
  run.request('effects').end();
  expect(run.explain('duplicated-effect', { id: 7 })).toMatchSnapshot();
});

it('names both missing syncs of a file that was written in the background', () => {
  const run = new ScriptedRun();
  run.request('add', 7).end();
  run.task('api').write('new', '42').file('rename', ['new', 'db.json'], {}, 5);
  run.cutPower('api', { path: 'db.json', before: '42', after: '0', isNameLost: true });
  run.request('read').end();
  expect(run.explain('read-too-low')).toMatchSnapshot();
});

it('names a concurrent rewrite of a file only if it lacks the write', () => {
  const diagnosed = (content) => {
    const run = new ScriptedRun();
    const [one, other] = [7, 8].map((n) => run.request('add', n));
    one.write('db.json', '[7]').end();
    other.write('db.json', content).end();
    run.request('read').end();
    return run.diagnose('lost', { id: 7 });
  };
  expect(diagnosed('[8]')).toMatchObject({ stage: 'retained', main: { text: '[8]' } });
  expect(diagnosed('[7,8]').stage).toBe('unknown');
});

it('does not blame a crash for a write that a usual request would have made before its response', () => {
  const run = new ScriptedRun();
  run.outsideWitness(() => run.request('add', 6).write('log', '6', 3).end());
  run.request('add', 7).end();
  run.kill('api');
  run.request('read').end();
  expect(run.diagnose('lost', { id: 7 })).toMatchObject({ stage: 'sent', defect: 'missing' });
});

it('does not take a heartbeat that contains the id of an earlier request for the write of that request', () => {
  const stageWith = (heartbeats) => {
    const run = new ScriptedRun();
    run.outsideWitness(() => run.request('add', 0).end());
    for (let i = 0; i < heartbeats; i++) run.task('worker').call('redis', 'SET epoch 0', 'OK');
    run.request('add', 7).end();
    run.request('read').end();
    return run.diagnose('lost', { id: 7 })?.stage ?? 'unknown';
  };
  expect(stageWith(1)).toBe('sent');
  expect(stageWith(2)).toBe('unknown');
});

it('does not deny the write of a native server that wrote a file for it, and reads from no other node', () => {
  const stageWith = (hasWritten) => {
    const run = new ScriptedRun();
    run.add('api', { kind: 'native' });
    run.outsideWitness(() => run.request('add', 6).call('redis', 'SADD s 6', '1').end());
    const add = run.request('add', 7);
    if (hasWritten) add.write('log', '\x07').file('fsync', ['log']);
    add.end();
    run.request('read').end();
    const anomaly = { type: 'lost', message: '', ops: [2, 4], detail: { id: 7 } };
    return diagnose({ ...run.record(), anomaly })?.stage ?? 'unknown';
  };
  expect(stageWith(false)).toBe('sent');
  expect(stageWith(true)).toBe('unknown');
});

it('blames a broker that did not pass a message on, and never the replica that relies on it', () => {
  const diagnosed = (relayed) => {
    const run = new ScriptedRun();
    const subscription = run.task('api2').send('store', 'SUB');
    subscription.deliver();
    run.request('add', 7).call('store', 'PUB 7', 'ok').end();
    subscription.answer(relayed)();
    run.request('read', null, 'api2').end();
    return run.diagnose('lost', { id: 7 });
  };
  expect(diagnosed('MSG 6').name).toBe('lost-message');
  expect(diagnosed('MSG 7').stage).toBe('unknown');
});

it("names the unsynced directory of a native program's synced file", () => {
  const run = new ScriptedRun();
  run.add('api', { kind: 'native' });
  run.request('add', 7).end().write('new', '7').file('fsync', ['new']).file('rename', ['new', 'db']);
  run.cutPower('api', { path: 'db', before: '7', after: '0', isNameLost: true });
  run.request('read').end();
  expect(run.explain('lost', { id: 7 })).toContain(
    'an older db came back, because its directory was not synced',
  );
});
