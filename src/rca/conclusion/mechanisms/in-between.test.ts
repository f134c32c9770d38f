/** The causes that are a step of another request, or of none, between a write and its observer. */
import { describe, expect, it } from 'vitest';
import { diagnose } from './mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const SELECT = 'SELECT n FROM t WHERE id = 1';
const PAGE = 'SELECT member FROM t WHERE list = 0 AND owner = 12345 AND created > 1700000000';
const EVAL = 'EVAL once 2 k s 7';
const start = (run, node = 'api') => run.add(node, { kind: 'lifecycle', what: { kind: 'started' } });

function crashPoint(run, loss) {
  run.inject('crash-point', { nodes: ['api'] });
  run.cutPower('api', loss);
  start(run);
}

/** Each script returns the type of its anomaly. `variant` changes the fact on which the diagnosis rests. */
const SCRIPTS = {
  fragment(run, variant) {
    run.task('api').write('log', 'abcde', 2);
    crashPoint(run, { path: 'log', before: 'abcde', after: 'ab' });
    const record = { offset: variant ? 0 : 2, data: Buffer.from('7') };
    run.request('add', 7).file('write', ['log'], record, 2).file('fsync', ['log']).end();
    crashPoint(run);
    run.request('read').end();
    return 'lost';
  },
  sharedReply(run, variant) {
    run.inject('packet', { nodes: ['api', 'api2'], links: [['db', 'api']], shape: { jitterMs: 100 } });
    const query = run.task('api').send('db', SELECT, 9);
    query.deliver();
    const arrive = query.answer('0');
    if (variant) arrive();
    run.request('add', 7).call('db', 'UPDATE t SET n = n + 7 WHERE id = 1', 'UPDATE 1').end();
    const read = run.request('read');
    if (!variant) arrive();
    read.end();
    return 'read-too-low';
  },
  deletion(run, variant) {
    const submit = run.request('submit', 7).call('redis', EVAL, 'nil', 2);
    submit.call('redis', variant ? 'DEL other' : 'DEL k', '1', 4).end('info');
    run.request('submit', 7).call('redis', EVAL, 'nil', 2).end();
    run.request('read').call('redis', 'LRANGE s 0 -1', ['7', '7']).end();
    return 'duplicated-effect';
  },
  requeue(run, variant) {
    run.request('enqueue', 7).call('redis', 'RPUSH ready 7', '1').end();
    const first = run.request('dequeue').call('redis', 'RPOPLPUSH ready active', '7', 3);
    run.kill('api2');
    run.task('api2').call('redis', `RPOPLPUSH active ${variant ? 'dead' : 'ready'}`, '7', 1);
    first.end();
    run.request('dequeue').call('redis', 'RPOPLPUSH ready active', '7', 3).end();
    return 'duplicated';
  },
  lateReply(run, variant) {
    const add = run.request('add', 7).call('store', 'ADD b 7', 'done', 1).end();
    const abandoned = run.request('read').useConnectionsOf(add);
    const early = abandoned.send('store', 'GET a', 2);
    early.deliver();
    if (variant) early.answer('zero')();
    abandoned.end('info');
    const read = run.request('read').useConnectionsOf(add);
    read.send('store', 'GET b', 2).deliver();
    early.answer('zero')();
    read.end();
    return 'read-too-low';
  },
  eviction(run, variant) {
    run.add('redis', { kind: 'native' });
    run.add('redis', { kind: 'ready' });
    run.request('generate').call('redis', 'INCR n', '1', 2).end();
    if (variant) run.task('worker').call('redis', 'DEL n', '1');
    run.task('redis').write('aof', '*2\r\n$3\r\nDEL\r\n$1\r\nn\r\n');
    run.request('generate').call('redis', 'INCR n', '1', 2).end();
    return 'duplicate-id';
  },
  intactRow(run, variant) {
    run.request('add', 7).call('db', 'INSERT INTO t VALUES (7)', 'INSERT 0 1', 2).end();
    if (variant) run.task('worker').call('db', 'TRUNCATE t', 'TRUNCATE TABLE');
    run.request('read').call('db', 'SELECT member FROM t', '6', 5).call('db', PAGE, 'SELECT 0', 5).end();
    return 'lost';
  },
};

function explained(name, variant = false) {
  const run = new ScriptedRun();
  const type = SCRIPTS[name](run, variant);
  const detail = /lost|duplicated/.test(type) ? { id: 7 } : undefined;
  return { text: run.explain(type, detail, true), steps: () => run.keySteps(type, detail) };
}

describe.each([
  ['fragment', 'torn record', 'write log 7'],
  ['sharedReply', 'another request', 'SELECT'],
  ['deletion', 'DEL k', 'DEL k'],
  ['requeue', 'RPOPLPUSH active ready', 'RPOPLPUSH active ready'],
  ['lateReply', 'reply to another request', 'GET a'],
  ['eviction', 'by itself', 'write aof DEL n'],
  ['intactRow', 'The cause is not known', 'created > 1700000000'],
])('%s', (name, claim, main) => {
  it('is described', () => {
    expect(explained(name).text).toMatchSnapshot();
    expect(explained(name).text).toMatch(claim);
  });

  it('is not claimed without its evidence', () => {
    expect(explained(name, true).text).not.toMatch(claim);
  });

  it('has its main step marked', () => {
    const { title, body = '' } = explained(name)
      .steps()
      .find(({ emphasis }) => emphasis === 'main');
    expect(`${title} ${body}`).toContain(main);
  });
});

it('calls a torn write partly lost', () => {
  const run = new ScriptedRun();
  run.request('add', 7).write('log', 'add 7', 2).end();
  run.cutPower('api', { path: 'log', before: 'add 7', after: 'ad' });
  run.request('read').end();
  const text = run.explain('lost', { id: 7 });
  expect(text).toMatch('the write to log was partly lost');
  expect(run.keySteps('lost', { id: 7 })[0].notes.join()).toMatch(/partly lost .* left 2 bytes of it$/);
});

it("names a repeated write whose node was serving the client's retry", () => {
  const run = new ScriptedRun();
  const first = run.request('submit', 7).loseReply('redis', EVAL, 'nil', 2).end('info');
  const second = run.request('submit', 7);
  first.call('redis', EVAL, 'nil', 2);
  second.end();
  run.request('read').call('redis', 'LRANGE s 0 -1', ['7', '7']).end();
  expect(run.explain('duplicated-effect', { id: 7 })).toContain('A write was made twice');
});

it('shows a sync that began before the write', () => {
  const run = new ScriptedRun();
  const add = run.request('add', 7).file('write', ['log'], { offset: 0, data: Buffer.from('7'), changes: 2 });
  run.task('api').file('fsync', ['log'], { changes: 2 });
  add.end();
  run.cutPower('api', { path: 'log', before: '7', after: '' });
  run.request('read').end();
  expect(run.keySteps('lost', { id: 7 })[1]).toMatchObject({
    title: 'fsync log',
    notes: [expect.stringContaining('began before the last write')],
  });
});

it('has every message of the connection as a key step, also without a known cause', () => {
  const bodies = explained('lateReply', true)
    .steps()
    .map(({ body }) => body);
  expect(bodies).toEqual(['ADD b 7', 'done', 'GET a', 'zero', 'GET b', 'zero']);
});

it('leaves an abandoned command to its request if its reply arrives with that of another', () => {
  const run = new ScriptedRun();
  const first = run.request('submit', 7);
  const early = first.send('redis', EVAL, 2);
  first.end('info');
  const second = run.request('submit', 7).useConnectionsOf(first);
  const calls = [early, second.send('redis', EVAL, 2)];
  for (const call of calls) call.deliver();
  calls.map((call) => call.answer('nil'))[0]();
  const receipt = run.actions.at(-1);
  Object.assign(receipt, { bytes: 2 * receipt.bytes, resumed: [second.operation] });
  second.end();
  run.request('read').call('redis', 'LRANGE s 0 -1', ['7', '7']).end();
  expect(run.explain('duplicated-effect', { id: 7 })).toContain('for a second submit 7');
});

it('marks steps if the cause is not known and a call follows the observer', () => {
  const run = new ScriptedRun();
  run.request('add', 7).call('redis', 'SADD s 7', '1').end();
  run.request('add', 8).call('redis', 'SADD s 8', '1').end();
  run.request('read').call('redis', 'SMEMBERS s', []).end();
  run.task('api').call('redis', 'SMEMBERS s', []);
  expect(run.explain('lost', {})).toMatch(/^The cause is not known/);
  expect(run.keySteps('lost', {})).not.toEqual([]);
});

it('blames a duplicate id on a volatile write only if the witness has that write', () => {
  const run = new ScriptedRun();
  run.request('generate').end('ok', 1);
  run.kill('api');
  for (const node of ['api', 'api2'])
    run.request('generate', null, node).call('db', 'PING', 'ok').end('ok', 1);
  const stageOf = (ops) =>
    diagnose({ ...run.record(), anomaly: { type: 'duplicate-id', message: '', ops } })?.stage ?? 'unknown';
  const { history } = run.record();
  const [first, second, third] = [...Array(history.length).keys()].filter(
    (op) => history.isClient(op) && history.typeAt(op) === 'invoke',
  );
  expect([stageOf([first, third]), stageOf([second, third])]).toEqual(['durable', 'unknown']);
});
