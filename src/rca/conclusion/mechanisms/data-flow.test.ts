/** The patterns that follow a value through files and stores, and the steps that their sentences cite. */
import { describe, expect, it } from 'vitest';
import { expectTrueMechanism } from '../../../../reports/testing/conclusion/mechanism/true-mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const restart = (run, node = 'api') => {
  run.kill(node);
  run.add(node, { kind: 'lifecycle', what: { kind: 'started' } });
  return run.task(node);
};
const logged = (run) => run.request('add', 7).write('log', '7', 2).file('fsync', ['log']).end();
const readFile = (task, path, text, line) => task.file('read', [path], { data: Buffer.from(text) }, line);
const fromRedis = (run) => run.request('read').call('redis', 'SMEMBERS s', 'nil', 9).end();
const resp = (...words) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** Each script returns the type of its anomaly. `variant` changes the one fact on which the pattern rests. */
const SCRIPTS = {
  compaction(run, variant) {
    logged(run);
    run
      .task('api')
      .write('snapshot', variant ? '[7]' : '[]', 4)
      .file('truncate', ['log'], { bytes: 0 }, 5);
    restart(run);
    run.request('read').end();
    return 'lost';
  },
  rotation(run, variant) {
    logged(run);
    run.task('api').file('rename', ['log', 'log.1'], {}, 5);
    const task = restart(run);
    if (variant) readFile(task, 'log.1', '7');
    run.request('read').end();
    return 'lost';
  },
  reopening(run, variant) {
    logged(run);
    restart(run).file('truncate', [variant ? 'pid' : 'log'], { bytes: 0 }, 1);
    run.request('read').end();
    return 'lost';
  },
  replay(run, variant) {
    logged(run);
    readFile(restart(run), variant ? 'config' : 'log', '7', 1);
    run.request('read').end();
    return 'lost';
  },
  trim(run, variant) {
    run.request('add', 7).call('redis', 'SADD s 7', '1', 2).end();
    run.task('worker').call('redis', variant ? 'DEL t' : 'DEL t s', '1', 4);
    fromRedis(run);
    return 'lost';
  },
  lifetime(run, variant) {
    run.request('add', 7).call('redis', 'SADD s 7', '1', 2).call('redis', 'PEXPIRE s 50', '1', 3).end();
    if (variant) run.task('api').call('redis', 'PERSIST s', '1');
    run.timeNs += 60e6;
    fromRedis(run);
    return 'lost';
  },
  script(run, variant) {
    run.add('redis', { kind: 'native' });
    run.add('redis', { kind: 'ready' });
    run.request('submit', 7).call('redis', 'EVAL once 2 k s 7', 'nil', 2).end();
    run.task('redis').write('aof', resp('SET', 'k', '1', 'PXAT', '5'));
    if (variant) run.task('worker').call('redis', 'DEL k', '1');
    run.task('redis').write('aof', resp('DEL', 'k'));
    run.request('submit', 7).call('redis', 'EVAL once 2 k s 7', 'nil', 2).end();
    fromRedis(run);
    return 'duplicated-effect';
  },
  recovery(run, variant) {
    run.add('db', { kind: 'native' });
    run.add('db', { kind: 'ready' });
    run.task('api').call('db', `CREATE ${variant ? '' : 'UNLOGGED '}TABLE t (n int)`, 'CREATE TABLE', 1);
    const add = run.request('add', 7);
    const insert = add.send('db', 'INSERT INTO t VALUES (7)', 2);
    insert.deliver();
    run.task('db').write('heap', '7');
    insert.answer('INSERT 0 1')();
    add.end();
    restart(run, 'db').file('unlink', [variant ? 'pid' : 'heap']);
    run.request('read').call('db', 'SELECT n FROM t', 'SELECT 0').end();
    return 'lost';
  },
  clock(run, variant) {
    run.faults.push({
      nemesis: 'clock',
      f: 'bump-clock',
      nodes: ['api'],
      atMs: 0,
      untilMs: null,
      effectCount: 1,
    });
    run.request('write', 2).write('rows', '2 at 1700000000090', 2).end();
    run
      .request('write', 7, 'api2')
      .call('api', `POST /merge?at=17000000000${variant ? 95 : 30}`, '200', 3)
      .end();
    run.request('read').end();
    return 'stale-read';
  },
  transfers(run, variant) {
    const [one, other] = [1, 2].map((from) => run.request('transfer', from));
    one.call('redis', 'MGET a c', ['5', '10'], 2);
    other.call('redis', 'MGET b c', ['6', variant ? '11' : '10'], 2);
    for (const transfer of [one, other]) transfer.call('redis', 'SET c 11', 'OK', 3).end();
    run.request('read').call('redis', 'MGET a b c', ['4', '5', '11']).end();
    return 'wrong-total';
  },
  prefetch(run, variant) {
    run.request('enqueue', 7).call('redis', 'RPUSH q 7', '2').end();
    run.request('dequeue').call('redis', 'LPOP q 10', ['6', '7'], 4).end();
    if (variant) run.task('api').call('redis', 'RPUSH other 7', '1');
    restart(run);
    run.request('dequeue').call('redis', 'LPOP q 10', 'nil', 4).end();
    return 'lost';
  },
};

const SENTENCES = {
  clock: [
    'api gave write 2 the timestamp 1700000000090 (app.js:2), and api2 gave the later write 7 a timestamp that is 60 ms lower (app.js:3).',
    'api2 acknowledged write 7, but no node wrote it to disk.',
  ],
  compaction: [
    'api wrote add 7 to log (app.js:2), and then truncated log (app.js:5).',
    'When api was killed at 0.008 s, its last write to snapshot (app.js:4) had been `[]`.',
  ],
  lifetime: [
    'api stored add 7 with `SADD s 7` (app.js:2).',
    'The key `s` expired 50 ms after `PEXPIRE s 50` (app.js:3).',
  ],
  prefetch: [
    'api took enqueue 7 from redis with `LPOP q 10` (app.js:4), which returned [6, 7].',
    'But api was killed 3 ms later, and no node put it back.',
  ],
  recovery: [
    'api stored add 7 with `INSERT INTO t VALUES (7)` (app.js:2), in a table that was created as UNLOGGED (app.js:1).',
    'db was killed at 0.007 s, and after its restart, it deleted heap, which it had written for that statement.',
  ],
  reopening: [
    'api wrote add 7 to log (app.js:2), and was killed at 0.006 s.',
    'After its restart, it truncated log (app.js:1).',
  ],
  replay: [
    'For add 7, api wrote `7` to log (app.js:2), and was killed at 0.006 s.',
    'After its restart, it read `7` from log (app.js:1).',
  ],
  rotation: [
    'api wrote add 7 to log (app.js:2), and then renamed log to log.1 (app.js:5).',
    'api was killed at 0.007 s, and did not read log.1 after its restart.',
  ],
  script: [
    'api ran `EVAL once 2 k s 7` (app.js:2) for submit 7 at 0.002 s.',
    "redis deleted the expired key `k` at 0.004 s, and api ran it again for the client's retry at 0.006 s.",
  ],
  transfers: [
    'Two concurrent transfer requests on api both got 10 for c from `MGET a c` and `MGET b c` (app.js:2).',
    "Then the second one's `SET c 11` (app.js:3) overwrote the first one's update.",
  ],
  trim: [
    'api stored add 7 with `SADD s 7` (app.js:2).',
    'At 0.003 s, worker ran `DEL t s` (app.js:4) on the same data.',
  ],
};

function explained(name, variant = false) {
  const run = new ScriptedRun();
  const type = SCRIPTS[name](run, variant);
  const detail = /lost|effect/.test(type) ? { id: 7 } : undefined;
  return { run, text: run.explain(type, detail), steps: () => run.keySteps(type, detail) };
}

describe.each([
  [
    'compaction',
    'truncated',
    'truncate log to 0 bytes',
    [
      ['`[]`', '`[7]`'],
      ['app.js:5', 'app.js:4'],
      ['truncated', 'deleted'],
    ],
  ],
  [
    'rotation',
    'did not read',
    'rename log to log.1',
    [
      ['to log.1', 'to log.2'],
      ['was killed', 'lost power'],
    ],
  ],
  [
    'reopening',
    'truncated',
    'truncate log to 0 bytes',
    [
      ['truncated log', 'truncated pid'],
      ['add 7', 'add 8'],
    ],
  ],
  [
    'replay',
    'from log',
    'write log 7',
    [
      ['read `7`', 'read `8`'],
      ['wrote `7`', 'wrote `8`'],
      [/read `.*/, 'did not read log.'],
    ],
  ],
  [
    'trim',
    'same data',
    'DEL t s',
    [
      ['worker ran', 'api ran'],
      ['0.003', '0.002'],
    ],
  ],
  [
    'lifetime',
    'expired',
    'PEXPIRE s 50',
    [
      ['50 ms', '40 ms'],
      ['key `s`', 'key `t`'],
    ],
  ],
  [
    'script',
    'expired',
    'write aof DEL k',
    [
      ['key `k`', 'key `s`'],
      ['redis deleted', 'api deleted'],
    ],
  ],
  [
    'recovery',
    /UNLOGGED|deleted/,
    'unlink heap',
    [
      ['heap', 'wal'],
      ['app.js:1', 'app.js:2'],
    ],
  ],
  [
    'clock',
    'timestamp',
    'POST /merge?at=1700000000030',
    [
      ['60 ms', '50 ms'],
      ['api2 gave', 'api gave'],
      ['acknowledged write 7', 'acknowledged write 2'],
    ],
  ],
  [
    'transfers',
    'overwrote',
    'SET c 11',
    [
      ['got 10', 'got 5'],
      ['for c', 'for a'],
    ],
  ],
  ['prefetch', 'put it back', 'LPOP q 10', [['[6, 7]', '[7]']]],
])('%s', (name, claim, main, falsehoods) => {
  it('is described', () => {
    expect(explained(name).text).toMatch(claim);
    expect(explained(name).text.split('\n')).toEqual(SENTENCES[name]);
  });

  it('is not claimed without its evidence', () => {
    expect(explained(name, true).text).not.toMatch(claim);
  });

  it('has its main step marked, and no key step folded', () => {
    const steps = explained(name).steps();
    const { title, body = '' } = steps.find(({ emphasis }) => emphasis === 'main');
    expect(`${title} ${body}`.trim()).toBe(main);
    expect(steps.filter(({ isFolded, isRoutine }) => isFolded || isRoutine)).toEqual([]);
  });

  it.each(falsehoods)('is rejected by the oracle if %s becomes %s', (right, wrong) => {
    const { run, text } = explained(name);
    expect(() => expectTrueMechanism(text.replace(right, wrong).split('\n'), run.record())).toThrow(
      'is false',
    );
  });
});

it('says that a restarted node did not read the file with the write', () => {
  expect(explained('replay', true).text).toMatch(
    /After its restart, it read `7` from config .*, and did not read log\.$/,
  );
});

it('says that no node stored an acknowledged write', () => {
  expect(explained('clock', true).text).toMatch(/api2 acknowledged write 7, but no node wrote it to disk\.$/);
});

it('marks the steps that touch the data if no pattern fits', () => {
  const run = new ScriptedRun();
  for (const n of [1, 2, 3]) run.request('add', n).call('redis', `INCRBY n ${n}`, '1').end();
  run.task('worker').call('redis', 'GET other', '0');
  run.request('read').call('redis', 'GET n', '9').end();
  expect(run.explain('impossible-read')).toBe('');
  expect(run.keySteps('impossible-read').map(({ body }) => body)).toEqual(['n 1', 'n 2', 'n 3', 'n']);
});
