/** How a value is followed through files and stores, and which steps its diagnosis cites. */
import { describe, expect, it } from 'vitest';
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

/** Each script returns the type of its anomaly. `variant` changes the fact on which the diagnosis rests. */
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

function explained(name, variant = false) {
  const run = new ScriptedRun();
  const type = SCRIPTS[name](run, variant);
  const detail = /lost|effect/.test(type) ? { id: 7 } : undefined;
  return { run, text: run.explain(type, detail), steps: () => run.keySteps(type, detail) };
}

describe.each([
  ['compaction', 'truncated', 'truncate log to 0 bytes'],
  ['rotation', 'never read', 'rename log to log.1'],
  ['reopening', 'truncated', 'truncate log to 0 bytes'],
  ['replay', 'from log', 'write log 7'],
  ['trim', 'erased', 'DEL t s'],
  ['lifetime', 'expired', 'PEXPIRE s 50'],
  ['script', 'by itself', 'write aof DEL k'],
  ['recovery', /UNLOGGED|deleted/, 'unlink heap'],
  ['clock', 'timestamp', 'POST /merge?at=1700000000030'],
  ['transfers', 'An update was lost', 'SET c 11'],
  ['prefetch', 'never finished', 'LPOP q 10'],
])('%s', (name, claim, main) => {
  it('is described', () => {
    expect(explained(name).text).toMatchSnapshot();
    expect(explained(name).text).toMatch(claim);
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
});

it('says that a restarted node did not read the file with the write', () => {
  expect(explained('replay', true).text).toMatch(/never read log after its restart\.$/);
});

it('says that no node stored an acknowledged write', () => {
  expect(explained('clock', true).text).toMatch(
    /never made the call that other such requests led to, one like `write rows`/,
  );
});

it('marks the steps that touch the data if the cause is not known', () => {
  const run = new ScriptedRun();
  for (const n of [1, 2, 3]) run.request('add', n).call('redis', `INCRBY n ${n}`, '1').end();
  run.task('worker').call('redis', 'GET other', '0');
  run.request('read').call('redis', 'GET n', '9').end();
  expect(run.explain('impossible-read')).toBe('');
  expect(run.keySteps('impossible-read').map(({ body }) => body)).toEqual(['n 1', 'n 2', 'n 3', 'n']);
});

it("shows a native worker's writes on both sides of a kill", () => {
  const run = new ScriptedRun();
  run.add('api', { kind: 'native' });
  run.request('submit', 7).write('wal', 'job').end();
  for (const text of ['a', 'b', 'c']) run.task('api').write('wal', text);
  run.kill('api');
  for (let i = 0; i < 8; i++) run.task('api').write('index', 'recovery');
  for (const text of ['d', 'e', 'f']) run.task('api').write('wal', text);
  run.request('read').end('ok', [7, 7]);
  expect(run.keySteps('duplicated-effect', { id: 7 }).map(({ body }) => body)).toEqual(['b', 'c', 'd', 'e']);
});
