/** Each kind of cause, and the similar runs in which it must not be claimed. */
import { describe, expect, it } from 'vitest';
import { ScriptedRun } from './testing/scripted-run.ts';

const SELECT = 'SELECT n FROM t WHERE id = 1';
const INCREMENT = 'UPDATE t SET n = n + 7 WHERE id = 1';
const INSERT = 'INSERT INTO t VALUES (7)';
const DONE = 'UPDATE jobs SET done = true WHERE id = 7';
const set = (n, id = 1) => `UPDATE t SET n = ${n} WHERE id = ${id}`;
/** No cause is named. */
const NO_CLAIM = /^$|^The cause is not known/;

const fromDb = (run) => run.request('read').call('db', SELECT, '0').end();
const fromCache = (run) => run.request('read').call('redis', 'GET c', '0', 9).end();
const fromMemory = (run) => run.request('read').end();

function explained(type, script, read = fromDb) {
  const run = new ScriptedRun();
  script(run);
  read(run);
  return run.explain(type, type.endsWith('-effect') ? { id: 7 } : undefined);
}

describe('durability', () => {
  const lost = (script) => explained('read-too-low', script, fromMemory);
  const LOSS = { path: 'log', before: '7', after: '' };

  it('names an unsynced write only if the power failure lost it', () => {
    const script = (loss) => (run) => {
      run.request('add', 7).write('log', '7', 21).end();
      run.cutPower('api', loss);
    };
    expect(lost(script(LOSS))).toMatchSnapshot();
    expect(lost(script(undefined))).toMatch(NO_CLAIM);
  });

  it('does not blame the loss of a write that was never acknowledged', () => {
    const script = (run) => {
      run.request('add', 7).write('log', '7').end('info');
      run.cutPower('api', LOSS);
    };
    expect(lost(script)).toMatch(NO_CLAIM);
  });

  it('finds the lost write among many, although the witness lists only earlier ones', () => {
    const run = new ScriptedRun();
    for (let n = 1; n <= 50; n++) run.request('add', n).write('old', `${n}`).file('fsync', ['old']).end();
    run.outsideWitness(() => [77, -5].map((n) => run.request('add', n).write('log', `${n}`, 21).end()));
    run.cutPower('api', { ...LOSS, before: '77' });
    fromMemory(run);
    expect(run.explain('read-too-low')).toMatch(/before it was durable: api wrote `77` to log/);
  });

  it('names an unsynced directory, unless the older file has the write too', () => {
    const script = (after) => (run) => {
      run
        .request('add', 7)
        .write('new', '7')
        .file('fsync', ['new'])
        .file('rename', ['new', 'log'], {}, 5)
        .end();
      run.cutPower('api', { ...LOSS, after, isNameLost: true });
    };
    expect(lost(script('0'))).toMatchSnapshot();
    expect(lost(script('7'))).toMatch(NO_CLAIM);
  });

  it('names the earlier rename whose directory was not synced, unless the file was created since', () => {
    const script = (meanwhile) => (run) => {
      meanwhile(run.task('api').file('rename', ['new', 'log'], {}, 5));
      run.request('add', 7).write('log', '7', 21).file('fsync', ['log']).end();
      run.cutPower('api', { ...LOSS, after: '0', isNameLost: true });
    };
    expect(lost(script(() => {}))).toContain('api renamed new to log (app.js:5), and wrote');
    expect(lost(script((task) => task.file('unlink', ['log'])))).toContain(
      'durable: api wrote `7` to log (app.js:21)',
    );
  });

  it('names a rewrite in place, but neither a completed one nor a log that a snapshot replaces', () => {
    const truncate = (task) => task.file('truncate', ['log'], { bytes: 0 }, 8);
    const script = (rewrite) => (run) => {
      run.request('add', 7).write('log', '7').file('fsync', ['log']).end();
      rewrite(run.task('api'));
      run.kill('api');
    };
    expect(lost(script(truncate))).toMatchSnapshot();
    expect(lost(script((task) => truncate(task).write('log', '7')))).toMatch(NO_CLAIM);
    expect(lost(script((task) => truncate(task.write('snapshot', '7'))))).toMatch(NO_CLAIM);
  });

  it('names a log that was emptied before the name of its snapshot was durable', () => {
    const script = (path, after) => (run) => {
      run.request('add', 7).write('log', '7').file('fsync', ['log']).end();
      const task = run.task('api').write(path, 'sum=9').file('fsync', [path]);
      if (path === 'new') task.file('rename', ['new', 'snapshot'], {}, 5);
      task.file('truncate', ['log'], { bytes: 0 }, 8);
      run.cutPower('api', { path: 'snapshot', before: 'sum=9', after, isNameLost: true });
    };
    expect(lost(script('new', 'sum=2'))).toMatchSnapshot();
    expect(lost(script('snapshot', 'sum=2'))).toContain('wrote `sum=9` to snapshot, and truncated log');
    expect(lost(script('new', 'sum=9'))).toMatch(NO_CLAIM);
  });

  it('names a torn record before an exit, but not a record that was lost whole', () => {
    const script = (after) => (run) => {
      run.task('api').call('ledger', 'GET /', '200').write('log', '{"a":7}', 4);
      run.cutPower('api', { path: 'log', before: '{"a":7}', after });
      run.task('api').file('read', ['log'], { data: Buffer.from(after) });
      run.kill('api', { kind: 'exited' });
    };
    expect(explained('node-exit', script('{"a'))).toMatchSnapshot();
    expect(explained('node-exit', script(''))).toMatch(NO_CLAIM);
  });

  it('names data that was only in memory, unless a background task stored it', () => {
    const script = (flush) => (run) => {
      run.request('add', 7).end();
      flush(run.task('api'));
      run.kill('api');
    };
    expect(lost(script(() => {}))).toMatchSnapshot();
    expect(lost(script((task) => task.write('log', '42')))).toMatch(NO_CLAIM);
    expect(lost(script((task) => task.call('db', set(42), 'UPDATE 1')))).toMatch(NO_CLAIM);
  });

  it("names a database's unsynced log, but not a synced one", () => {
    const script = (isSynced) => (run) => {
      run.add('db', { kind: 'native' });
      run.request('add', 7).call('db', INCREMENT, 'UPDATE 1', 3).end();
      const writer = run.task('db').write('pg_wal/01', '7');
      if (isSynced) writer.file('fsync', ['pg_wal/01']);
      run.cutPower('db', isSynced ? undefined : LOSS);
    };
    expect(explained('read-too-low', script(false))).toMatchSnapshot();
    expect(explained('read-too-low', script(true))).toMatch(NO_CLAIM);
  });

  it('does not blame the crash of a cache that the reader did not use', () => {
    const script = (run) => {
      run.request('add', 7).call('db', INCREMENT, 'UPDATE 1').call('redis', 'SET c 7', 'OK').end();
      run.kill('redis');
    };
    expect(explained('read-too-low', script)).toMatch(NO_CLAIM);
  });
});

describe('a response', () => {
  const after = (handle) => explained('read-too-low', (run) => handle(run.request('add', 7)));

  it('despite a failed write is named, unless a retry succeeded', () => {
    const fail = (add) => add.call('db', INCREMENT, 'ERROR', 3);
    expect(after((add) => fail(add).end())).toMatchSnapshot();
    expect(after((add) => fail(add).call('db', INCREMENT, 'UPDATE 1').end())).toMatch(NO_CLAIM);
  });

  it('before the write is named, unless the write preceded the read', () => {
    expect(after((add) => add.end().loseRequest('db', INCREMENT, 3))).toMatchSnapshot();
    expect(after((add) => add.end().call('db', INCREMENT, 'UPDATE 1'))).toMatch(NO_CLAIM);
  });

  it('after an update of no row, or a commit that rolled back, is named', () => {
    expect(after((add) => add.call('db', set(7), 'UPDATE 0').end())).toMatchSnapshot();
    const aborted = (add) =>
      add
        .call('db', 'BEGIN')
        .call('db', INCREMENT, 'UPDATE 1')
        .call('db', DONE, 'ERROR')
        .call('db', 'COMMIT', 'ROLLBACK')
        .end();
    expect(after(aborted)).toMatchSnapshot();
  });

  it('without a write is traced to a failed call, a failed first attempt or a failed flush', () => {
    expect(after((add) => add.loseRequest('db', 'BEGIN').end())).toMatchSnapshot();
    const retry = (run) => {
      run.request('submit', 7).loseRequest('db', INSERT, 3).end('info');
      run.request('submit', 7).end();
    };
    expect(explained('lost-effect', retry)).toMatchSnapshot();
    const flush = (reply) => (run) => {
      run.request('add', 7).end();
      run.task('api').call('db', set(42), reply);
    };
    expect(explained('read-too-low', flush('ERROR'))).toMatchSnapshot();
    expect(explained('read-too-low', flush('UPDATE 1'))).toMatch(NO_CLAIM);
  });

  it("inside another request's transaction is named", () => {
    const script = (run) => {
      const other = run.request('add', 1).call('db', 'BEGIN', 'BEGIN', 2).end('info');
      run.request('add', 7).useConnectionsOf(other).call('db', INCREMENT, 'UPDATE 1').end();
    };
    expect(explained('read-too-low', script)).toMatchSnapshot();
  });

  it('that reports an executed write as failed is named, but not one that reports an unknown outcome', () => {
    const script = (type) => (run) =>
      run.request('add', 7).loseReply('db', INCREMENT, 'UPDATE 1', 3).end(type);
    expect(explained('read-too-high', script('fail'))).toMatchSnapshot();
    expect(explained('read-too-high', script('info'))).toMatch(NO_CLAIM);
  });
});

describe('interleaving', () => {
  const race = (secondResult, firstWrite, secondWrite) =>
    explained('read-too-low', (run) => {
      const one = run.request('add', 7).call('db', SELECT, '0', 2);
      const other = run.request('add', 3, 'api2').call('db', SELECT, secondResult, 2);
      one.call('db', firstWrite, 'UPDATE 1', 3).end();
      other.call('db', secondWrite, 'UPDATE 1', 3).end();
    });

  it('names a lost update, but not with a row lock, increments or different rows', () => {
    expect(race('0', set(7), set(3))).toMatchSnapshot();
    expect(race('7', set(7), set(10))).toMatch(NO_CLAIM);
    expect(race('0', INCREMENT, INCREMENT)).toMatch(NO_CLAIM);
    expect(race('0', set(7), set(3, 2))).toMatch(NO_CLAIM);
  });

  it('names an overwrite without a read, unless one node handled both requests in turn', () => {
    const script = (node) => (run) => {
      run.request('add', 7).call('db', set(7), 'UPDATE 1').end();
      run.request('add', 3, node).call('db', set(3), 'UPDATE 1').end();
    };
    expect(explained('read-too-low', script('api2'))).toMatchSnapshot();
    expect(explained('read-too-low', script('api'))).toMatch(NO_CLAIM);
  });

  it('names two dequeues that selected the same row', () => {
    const run = new ScriptedRun();
    run.request('enqueue', 7).call('db', INSERT, 'INSERT 0 1').end();
    const dequeues = [1, 0].map((count) => [run.request('dequeue').call('db', SELECT, '7'), count]);
    for (const [dequeue, count] of dequeues)
      dequeue.call('db', 'DELETE FROM t WHERE id = 1', `DELETE ${count}`).end();
    expect(run.explain('duplicated', { value: 7 })).toMatchSnapshot();
  });

  it('says that a lock expired only if it was not released', () => {
    const script = (isReleased) => (run) => {
      const start = (add) => add.call('redis', 'SET lock x NX PX 1', 'OK').call('redis', 'GET c', '0');
      const one = start(run.request('add', 7));
      if (isReleased) one.call('redis', 'DEL lock', '1');
      run.pause('api');
      start(run.request('add', 3, 'api2'))
        .call('redis', 'SET c 3', 'OK')
        .end();
      one.call('redis', 'SET c 7', 'OK').end();
    };
    expect(explained('read-too-low', script(false), fromCache)).toMatchSnapshot();
    expect(explained('read-too-low', script(true), fromCache)).toContain('ran `DEL lock`');
  });

  it('names a read between two writes, unless they are in one transaction', () => {
    const script = (isAtomic) => (run) => {
      const transfer = run.request('transfer', 7);
      if (isAtomic) transfer.call('db', 'BEGIN');
      transfer.call('db', set(3), 'UPDATE 1');
      run.request('read').call('db', 'SELECT n FROM t', '3').end();
      transfer.call('db', set(17, 2), 'UPDATE 1').call('db', 'COMMIT').end('info');
    };
    expect(explained('wrong-total', script(false), () => {})).toMatchSnapshot();
    expect(explained('wrong-total', script(true), () => {})).toMatch(NO_CLAIM);
  });

  it('names a commit between two queries, unless they share a snapshot', () => {
    const script = (begin) => (run) => {
      const read = run.request('read').call('db', begin).call('db', SELECT, '10');
      run
        .request('transfer', 7)
        .call('db', 'BEGIN')
        .call('db', set(3), 'UPDATE 1')
        .call('db', set(17, 2), 'UPDATE 1')
        .call('db', 'COMMIT')
        .end();
      read.call('db', 'SELECT n FROM t WHERE id = 2', '17').end();
    };
    expect(explained('wrong-total', script('BEGIN'), () => {})).toMatchSnapshot();
    expect(explained('wrong-total', script('BEGIN ISOLATION LEVEL REPEATABLE READ'), () => {})).toMatch(
      NO_CLAIM,
    );
  });

  it('names a cursor that passed an uncommitted row, unless a later poll returned the row', () => {
    const script = (result) => (run) => {
      const slow = run
        .request('submit', 7)
        .call('db', 'BEGIN')
        .call('db', 'INSERT INTO jobs VALUES (7)', 'INSERT 0 1');
      run.request('submit', 8).call('db', 'INSERT INTO jobs VALUES (8)', 'INSERT 0 1').end();
      const worker = run.task('worker').call('db', 'SELECT id FROM jobs WHERE seq > 0', '8');
      slow.call('db', 'COMMIT').end();
      worker.call('db', 'SELECT id FROM jobs WHERE seq > 2', result);
    };
    expect(explained('lost-effect', script('SELECT 0'))).toMatchSnapshot();
    expect(explained('lost-effect', script('7'))).toMatch(NO_CLAIM);
  });
});

describe('a repeated write', () => {
  const retry = (fail, sql = INCREMENT, type = 'read-too-high') =>
    explained(type, (run) => fail(run.request('add', 7), sql).call('db', sql, 'UPDATE 1', 3).end());
  const loseReply = (add, sql) => add.loseReply('db', sql, 'UPDATE 1', 3);

  it('is named after a lost reply', () => {
    expect(retry(loseReply)).toMatchSnapshot();
  });

  it('is not named if the first attempt had no effect, the write is idempotent, or data is missing', () => {
    expect(retry((add, sql) => add.loseRequest('db', sql))).toMatch(NO_CLAIM);
    expect(retry((add, sql) => loseReply(add.call('db', 'BEGIN'), sql))).toMatch(NO_CLAIM);
    expect(retry(loseReply, set(7))).toMatch(NO_CLAIM);
    expect(retry(loseReply, INCREMENT, 'read-too-low')).toMatch(NO_CLAIM);
  });

  it('of the same value is named only if another write came in between', () => {
    const script = (run) => {
      const write = loseReply(run.request('write', 7), set(7));
      run.request('write', 3).call('db', set(3), 'UPDATE 1').end();
      write.call('db', set(7), 'UPDATE 1').end();
    };
    expect(explained('nonlinearizable', script)).toMatchSnapshot();
    expect(retry(loseReply, set(7), 'nonlinearizable')).toMatch(NO_CLAIM);
  });

  it('is traced to a job that two workers took', () => {
    const script = (run) => {
      run.request('submit', 7).call('redis', 'LPUSH jobs 7', '1').end();
      run.pause('worker');
      const workers = ['worker', 'worker2'].map((node) =>
        run.task(node).call('redis', 'RPOPLPUSH jobs busy', '7'),
      );
      for (const worker of workers) worker.call('db', INSERT, 'INSERT 0 1');
    };
    expect(explained('duplicated-effect', script)).toMatchSnapshot();
  });

  it('is traced to the crash of a worker, and not confused with the job of another id', () => {
    const script = (first) => (run) => {
      run.request('submit', 7).call('db', 'INSERT INTO jobs VALUES (7)', 'INSERT 0 1').end();
      run.task('worker').call('db', first, 'INSERT 0 1', 5);
      run.kill('worker');
      run.task('worker').call('db', INSERT, 'INSERT 0 1', 5).call('db', DONE, 'UPDATE 1', 6);
    };
    expect(explained('duplicated-effect', script(INSERT))).toMatchSnapshot();
    expect(explained('duplicated-effect', script('INSERT INTO t VALUES (17)'))).toMatch(NO_CLAIM);
  });

  it('is traced to a check that both requests passed, but only if they overlapped', () => {
    const check = (run) => run.request('submit', 7).call('db', SELECT, 'SELECT 0', 4);
    const insert = (submit) => submit.call('db', INSERT, 'INSERT 0 1', 5).end();
    expect(explained('duplicated-effect', (run) => [check(run), check(run)].map(insert))).toMatchSnapshot();
    expect(
      explained('duplicated-effect', (run) => [insert(check(run)), insert(check(run))]),
    ).toMatchSnapshot();
  });
});

describe('unfinished work', () => {
  it('names a job that a worker took before it crashed, unless it finished the job or took another', () => {
    const script = (job, isFinished) => (run) => {
      for (const id of [7, 8]) run.request('submit', id).call('redis', `LPUSH jobs ${id}`, '1').end();
      const worker = run.task('worker').call('redis', 'RPOP jobs', job, 4);
      if (isFinished) worker.call('db', INSERT, 'INSERT 0 1');
      run.kill('worker');
    };
    expect(explained('lost-effect', script('7', false))).toMatchSnapshot();
    expect(explained('lost-effect', script('7', true))).toMatch(NO_CLAIM);
    expect(explained('lost-effect', script('8', false))).toMatch(NO_CLAIM);
  });

  it('names an idempotency key that outlived its failed request', () => {
    const script = (run) => {
      run
        .request('submit', 7)
        .call('redis', 'SET k:7 x NX', 'OK', 2)
        .loseRequest('db', INSERT, 3)
        .end('info');
      run.request('submit', 7).call('redis', 'SET k:7 x NX', 'nil', 2).end();
    };
    expect(explained('lost-effect', script)).toMatchSnapshot();
  });

  it('names a job that was marked as done after its write, only if that write failed', () => {
    const script = (reply) => (run) => {
      run.request('submit', 7).call('db', 'INSERT INTO jobs VALUES (7)', 'INSERT 0 1').end();
      run.task('worker').call('db', INSERT, reply).call('db', DONE, 'UPDATE 1');
    };
    expect(explained('lost-effect', script('ERROR'))).toMatchSnapshot();
    expect(explained('lost-effect', script('INSERT 0 1'))).toMatch(NO_CLAIM);
  });

  it('names an open transaction that another request committed, but not one that it rolled back', () => {
    const script = (end) => (run) => {
      const failed = run
        .request('transfer', 7)
        .call('db', 'BEGIN')
        .call('db', set(3), 'UPDATE 1')
        .end('fail');
      run.request('transfer', 1).useConnectionsOf(failed).call('db', end).end();
    };
    expect(explained('wrong-total', script('COMMIT'))).toMatchSnapshot();
    expect(explained('wrong-total', script('ROLLBACK'))).toMatch(NO_CLAIM);
  });

  it('names a write on another connection than its BEGIN', () => {
    const script = (run) =>
      run
        .request('transfer', 7)
        .call('db', 'BEGIN')
        .useConnectionsOf(run.task('api'))
        .call('db', set(3), 'UPDATE 1');
    expect(explained('wrong-total', script)).toMatchSnapshot();
  });

  it('follows the only job although the worker knows it by another id', () => {
    const script = (run) => {
      run.request('submit', 7).call('db', 'INSERT INTO jobs VALUES (7)', 'INSERT 0 1').end();
      run.task('worker').call('db', 'DELETE FROM jobs WHERE seq = 1', 'DELETE 1');
      run.kill('worker');
    };
    expect(explained('lost-effect', script)).toMatchSnapshot();
  });

  it('names half a transfer, but not one that the crash rolled back', () => {
    const script = (first) => (run) => {
      run.request('transfer', 7).call('db', first).call('db', set(3), 'UPDATE 1', 2);
      run.kill('api');
    };
    expect(explained('wrong-total', script('SELECT 0'))).toMatchSnapshot();
    expect(explained('wrong-total', script('BEGIN'))).toMatch(NO_CLAIM);
  });
});

describe('a stale read', () => {
  const STEPS = {
    query: ({ read }) => read.call('db', SELECT, '0'),
    fill: ({ read }) => read.call('redis', 'SET c 0', 'OK', 11).end(),
    write: ({ add }) => add.call('db', INCREMENT, 'UPDATE 1'),
    invalidate: ({ add }) => add.call('redis', 'DEL c', '1', 4),
    fail: ({ add }) => add.loseRequest('redis', 'DEL c', 4),
  };
  const cached = (order) => {
    const script = (run) => {
      const tasks = { read: run.request('read'), add: run.request('add', 7) };
      for (const name of order.split(' ')) STEPS[name](tasks);
      tasks.add.end();
    };
    return explained('read-too-low', script, fromCache);
  };

  it('is traced to the order of the steps around a cache', () => {
    expect(cached('query write invalidate fill')).toMatchSnapshot();
    expect(cached('invalidate query fill write')).toMatchSnapshot();
    expect(cached('query fill write fail')).toMatchSnapshot();
  });

  it('is not blamed on a cache that was filled or invalidated after the write', () => {
    expect(cached('write invalidate query fill')).toMatch(NO_CLAIM);
    expect(cached('query fill write invalidate')).toMatch(NO_CLAIM);
  });

  it('is traced to memory or a replica, unless the reader asked the node with the write', () => {
    const add = (run) => run.request('add', 7).call('db', INCREMENT, 'UPDATE 1').end();
    const fromReplica = (run) => run.request('read').call('replica', SELECT, '0', 9).end();
    expect(explained('read-too-low', add, fromMemory)).toMatchSnapshot();
    expect(explained('read-too-low', add, fromReplica)).toMatchSnapshot();
    const failedQuery = (run) => {
      const pool = add(run);
      run.request('read').useConnectionsOf(pool).loseRequest('db', SELECT, 9).end();
    };
    expect(explained('read-too-low', failedQuery, () => {})).toContain(
      `the result of its query: api's \`${SELECT}\` (app.js:9) for the read (op 2) did not reach db`,
    );
    expect(explained('read-too-low', add, fromDb)).toMatch(NO_CLAIM);
  });
});

it('calls a fault necessary only after shrinking, and explains no outage with a write', () => {
  const run = new ScriptedRun();
  run.pause('db');
  run.request('add', 7).call('db', INCREMENT, 'ERROR').end();
  fromDb(run);
  expect(run.explain('read-too-low', undefined, true)).toContain(
    'the failure needs the pause of db at 0.000 s.',
  );
  expect(run.explain('read-too-low')).not.toContain('needs');
  expect(run.explain('unavailable')).toMatch(NO_CLAIM);
});

it('names a partition only if it cut the link of the call', () => {
  const cutOff = (peer) =>
    explained('read-too-low', (run) => {
      run.partition([['api', peer]]);
      run.request('add', 7).end().send('db', INCREMENT);
    });
  expect(cutOff('db')).toMatch(/did not reach db during the partition of api → db\.$/);
  expect(cutOff('redis')).toMatch(/did not reach db\.$/);
});

describe('without a known cause', () => {
  it('the last write and the steps before a crash are listed', () => {
    const script = (run) => {
      run.request('submit', 7).write('outbox', '7', 2).end();
      run.task('api').write('cursor', '1', 6);
      run.kill('api');
      run.task('api').write('outbox', '7');
      run.kill('api');
    };
    expect(explained('lost-effect', script)).toMatchSnapshot();
  });

  it('a crash between two files is described', () => {
    const script =
      (prevented = { call: 'truncate', path: 'log' }) =>
      (run) => {
        run.request('add', 7).write('log', '7').end();
        const task = run.task('api').file('rename', ['new', 'snapshot'], {}, 5);
        run.add('api', { kind: 'interrupted', ...prevented });
        run.kill('api');
        run.add('api', { kind: 'lifecycle', what: { kind: 'started' } });
        for (const path of ['snapshot', 'log']) task.file('read', [path], { data: Buffer.from('7') });
      };
    expect(explained('read-too-high', script(), fromMemory)).toMatchSnapshot();
    expect(explained('read-too-high', script({ call: 'sync-folder', path: '.' }), fromMemory)).toContain(
      'just before `sync the data directory`',
    );
  });

  it('a file that was deleted before a crash is not blamed on the recovery', () => {
    const script = (isInterrupted) => (run) => {
      run.request('add', 7).write('log', '7', 2).end();
      run.task('api').file('unlink', ['log'], {}, 5).write('next', '7');
      if (isInterrupted) run.add('api', { kind: 'interrupted', call: 'rename', path: 'snapshot' });
      run.kill('api');
      run.add('api', { kind: 'lifecycle', what: { kind: 'started' } });
    };
    expect(explained('read-too-low', script(true), fromMemory)).toMatch(
      /deleted log \(app.js:5\), and was killed at \S+ s, just before `rename snapshot`\.$/,
    );
    expect(explained('read-too-low', script(false), fromMemory)).toMatch(
      /deleted log \(app.js:5\), and was killed at \S+ s\.$/,
    );
  });

  it('two writes to one file are called concurrent only if their requests overlapped', () => {
    const start = (run, n) => run.request('add', n).write('log', `n=${n}`, 4);
    const lost = (script) => explained('read-too-low', script, fromMemory);
    expect(lost((run) => [start(run, 7), start(run, 3)].map((add) => add.end()))).toMatchSnapshot();
    expect(lost((run) => [start(run, 7).end(), start(run, 3).end()])).not.toContain('while it was handling');
  });
});

describe('a write that is sent again and again', () => {
  const resend = (add, times) => {
    for (let i = 0; i < times; i++) add.loseReply('redis', 'INCRBY c 7', '7');
    return add;
  };
  const after = (times) =>
    explained('read-too-high', (run) => resend(run.request('add', 7), times).end('info'), fromCache);

  it.each([
    [1, false],
    [2, true],
  ])('mentions another operation whose write was executed %i times: %s', (times, isMentioned) => {
    const text = explained(
      'read-too-high',
      (run) => {
        resend(run.request('add', 7), 2).end('info');
        resend(run.request('add', 7), times).end('info');
      },
      fromCache,
    );
    expect(text).toMatch(/^A write was made twice/);
    expect(text.includes('also repeated for at least 1 other operation')).toBe(isMentioned);
  });

  it('has each execution cited or counted', () => {
    expect(after(3)).toMatch(/^A write was made 3 times: redis executed api's `INCRBY c 7`/);
    expect(after(3).match(/api sent the same write again and redis executed it/g)).toHaveLength(2);
    expect(after(120)).toMatch(/^A write was made 120 times.*was executed 117 more times\.$/s);
  });

  it.each([1, 2])('belongs to its own operation if the context of a read resends it %i times', (times) => {
    const text = explained(
      'read-too-high',
      (run) => {
        const add = resend(run.request('add', 7), 1);
        run.outsideWitness(() => resend(run.request('read'), times).end('info'));
        add.end();
      },
      fromCache,
    );
    expect(text).toMatch(/^A write was made .* for add 7/);
    expect(text).not.toContain('for the read');
  });

  it.each([
    ['hold-step', 'reset-step'],
    ['reset-step', 'hold-step'],
  ])('has the delay as its further fault after %s and %s', (...names) => {
    const run = new ScriptedRun();
    const add = resend(run.request('add', 7), 1);
    const evidence = { firstHit: { node: 'api', step: 'INCRBY c', atMs: run.timeNs / 1e6 } };
    for (const f of names)
      run.faults.push({
        nemesis: 'step',
        f,
        nodes: ['api'],
        atMs: 0,
        untilMs: null,
        effectCount: 1,
        evidence,
      });
    add.call('redis', 'INCRBY c 7', '14').end();
    fromCache(run);
    const text = run.explain('read-too-high', undefined, true);
    expect(text).toMatch(/the connection was reset.*also needs the delay/s);
    expect(text).not.toContain('the connection reset');
  });

  it('is not counted if it was lost on its way, or came after the read', () => {
    const run = new ScriptedRun();
    const add = resend(run.request('add', 7), 2).loseRequest('redis', 'INCRBY c 7');
    const read = run.request('read').call('redis', 'GET c', '14');
    resend(add, 1).end('info');
    read.end();
    expect(run.explain('read-too-high')).toMatch(/^A write was made twice/);
  });
});
