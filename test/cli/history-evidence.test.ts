/** The values in a file decide how it is read, also where its names suggest something else. */
import { afterAll, describe, expect, it } from 'vitest';
import { Texts } from '../../src/formats/testing/texts.ts';
import { InProcessUser } from './in-process.ts';

const texts = new Texts();
afterAll(() => texts.remove());

const check = (file: unknown, options = '') =>
  new InProcessUser({ history: typeof file === 'string' ? file : JSON.stringify(file) }).runJson(
    `check history --no-report ${options}`.trim(),
  );
const call = (start: number, op: string, value: unknown) => ({
  client: 1,
  op,
  key: 'x',
  value,
  start,
  end: start + 1,
});

describe('a latency with the name of a start', () => {
  const log = (names: string, origin: number, result: number) =>
    `${names},client,op,key,value\n${origin}.101,0.005,a,put,x,1\n` +
    `${origin + 10}.101,0.003,a,put,x,2\n${origin + 20}.101,0.004,b,get,x,${result}\n`;

  it.each(['timestamp,request_time', 'timestamp,call_time', 'end_time,call_time'])(
    'is a duration in %s',
    async (names) => {
      expect(await check(log(names, 1.7e9, 1))).toMatchObject({ valid: false });
      expect(await check(log(names, 1.7e9, 2))).toMatchObject({ valid: true });
    },
  );

  it('hides no stale read beside relative times', async () => {
    expect([false, 'unknown']).toContain((await check(log('timestamp,request_time', 5, 1))).valid);
  });
});

describe('a further list of operations', () => {
  const history = [call(10, 'put', 7), call(12, 'get', 7)];

  it('is checked in the order of the times, unless it is ignored', async () => {
    const file = { after: [call(20, 'get', null)], history };
    expect(await check(file)).toMatchObject({ valid: false });
    expect(await check(file, '--ignore-fields after')).toMatchObject({ valid: true });
    expect(await check({ history: [history[1]], setup: [history[0]] })).toMatchObject({ valid: true });
  });

  it.each([
    [[call(11, 'get', 1)]],
    [[{ op: 'get', value: 1 }]],
    [{ op: 'get', value: 1 }],
    [[[1, 'get', 'x', 1, 20, 21]]],
    [JSON.stringify(call(20, 'get', 1))],
  ])('is rejected if its place is unknown: %j', (more) => {
    expect(texts.errorMessageOf(JSON.stringify({ history, more }))).toContain('--ignore-fields more');
  });

  it.each<(read: object) => unknown>([
    (read) => read,
    (read) => ({ reads: [read] }),
    (read) => ({ a: [[{ b: { c: { read } } }]] }),
  ])('is checked in container %#', async (wrap) => {
    expect(await check({ history, more: wrap(call(20, 'get', null)) })).toMatchObject({ valid: false });
    expect(await check({ history, more: wrap(call(20, 'get', 7)) })).toMatchObject({ valid: true });
  });

  it('is no copy if nothing identifies a call', () => {
    const last = { op: 'get', value: null };
    const file = { history: [last, { op: 'put', value: 1 }], last };
    expect(texts.errorMessageOf(JSON.stringify(file))).toContain('--ignore-fields last');
  });

  it('is neither a copy of operations nor a configuration', () => {
    const file = { history, witness: [history[0]], mix: [{ op: 'get', weight: 2 }] };
    expect(texts.read(JSON.stringify(file)).history.length).toBe(4);
  });
});

describe('a time with the name of a result', () => {
  const file = (total: string) =>
    ['1', '2', total].map((out, i) => ({
      proc: 0,
      op: i < 2 ? 'incr' : 'get',
      arg: null,
      out,
      inv: 10 * i,
      ret: 10 * i + 7,
    }));

  it.each(['', '--sequential yes', '--fields start=inv,end=ret'])(
    'is no total with "%s"',
    async (options) => {
      expect(await check(file('2'), options)).toMatchObject({ valid: true });
      expect(await check(file('1'), options)).toMatchObject({ valid: false });
    },
  );
});

describe('increments that nothing reads', () => {
  const file = (...totals: string[]) =>
    totals.map((out, i) => ({ proc: i, op: 'incr', out, inv: [0, 1, 40][i], ret: [10, 11, 50][i] }));

  it('do not pass by their end times', async () => {
    const { error } = await check(file('1', '2', '3'), '--sequential yes');
    expect(error.message).toContain('--fields output=COLUMN');
  });

  it('do not fail by their end times if all calls overlap', async () => {
    const nested = file('1', '2').map((each, i) => ({ ...each, ret: 10 - i }));
    const { error } = await check(nested, '--sequential yes');
    expect(error.message).toContain('--fields output=COLUMN');
  });

  it('get no suggestion of a column, because a wrong one would pass', async () => {
    const numbered = file('1', '1').map(({ out, ...call }, i) => ({ ...call, attempt: i + 1 }));
    for (const calls of [file('1', '1'), numbered]) {
      const { error } = await check(calls, '--fields start=inv,end=ret');
      expect(error.message).toMatch(/--fields output=COLUMN$/);
    }
  });

  it('must leave no gap, unless they may be timestamps', async () => {
    const options = '--fields start=inv,end=ret,output=out';
    expect(await check(file('1', '2', '4'), options)).toMatchObject({ valid: false });
    expect(await check(file('5', '6', '8'), options)).toMatchObject({ valid: false });
    expect(await check(file('9001', '9007', '9050'), options)).toMatchObject({ valid: 'unknown' });
  });

  it('must not return the same total, even concurrently', async () => {
    const options = '--fields start=inv,end=ret,output=out';
    expect(await check(file('2', '1', '3'), options)).toMatchObject({ valid: true });
    expect(await check(file('1', '1', '2'), options)).toMatchObject({ valid: false });
  });
});

describe('the totals of a counter', () => {
  const file = (...totals: number[]) =>
    totals.map((result, i) => ({ client: 0, op: 'incr', start: 10 * i, end: 10 * i + 5, result }));

  it('may be ids if most of them skip numbers', async () => {
    expect(await check(file(8, 16, 21, 22))).toMatchObject({ valid: 'unknown' });
    expect(await check(file(8, 16, 21, 22), '--model counter')).toMatchObject({ valid: false });
    const asIds = '--checker monotonic,unique-ids -o monotonic.order=realtime';
    expect(await check(file(8, 16, 21, 22), asIds)).toMatchObject({ valid: true });
    const concurrent = file(8, 16, 16, 22).map((each, client) => ({ ...each, client, end: 100 }));
    expect(await check(concurrent, asIds)).toMatchObject({ valid: false });
    expect(JSON.stringify(await check(concurrent))).toContain('duplicate-id');
    expect(await check(file(8, 21, 16, 30))).toMatchObject({ valid: false });
  });

  it.each([
    [[301, 302, 303, 303], 'got 303'],
    [[9001, 9002, 9003, 9005], 'got 9005'],
  ])('%j have their anomaly at the end, and not at the start', async (totals, blamed) => {
    const result = await check(file(...totals));
    expect(result.valid).toBe(false);
    expect(JSON.stringify(result)).toContain(blamed);
  });

  it('may start above 0 with any amounts', async () => {
    const calls = file(105, 110, 115).map((each) => ({ ...each, value: 5 }));
    expect(await check(calls)).toMatchObject({ valid: 'unknown' });
    expect(await check(calls, '-o init=100')).toMatchObject({ valid: true });
  });

  it('show which column may hold the amounts', async () => {
    const calls = file(5, 8, 18, 16).map((each, i) => ({ ...each, x: [5, 3, 10, -2][i] }));
    const result = await check(calls);
    expect(result.valid).toBe('unknown');
    expect(JSON.stringify(result)).toContain('VALID with --fields value=x');
  });

  it('are not taken from the amounts', async () => {
    const calls = [call(0, 'incr', 5), call(2, 'incr', 3)];
    expect(await check(calls)).toMatchObject({ valid: 'unknown' });
    const withTotals = calls.map((each, i) => ({ ...each, after: [5, 8][i] }));
    expect((await check(withTotals)).error.message).toContain('--fields output=COLUMN');
    expect(await check(withTotals, '--fields output=after')).toMatchObject({ valid: true });
  });

  it('may be in the column of the values, beside other numbers', async () => {
    const calls = (last: number) =>
      [1, last].map((total, i) => ({ ...call(2 * i, 'incr', total), shard: 7 }));
    expect(await check(calls(2), '--fields output=value')).toMatchObject({ valid: true });
    expect(await check(calls(1), '--fields output=value')).toMatchObject({ valid: false });
  });
});

describe('the only number of an increment', () => {
  const file = (read: number) => [call(0, 'incr', 1), call(2, 'incr', 2), call(4, 'get', read)];

  it('may be the new total if reads return it', async () => {
    expect(await check(file(2))).toMatchObject({ valid: 'unknown' });
    expect(await check(file(2), '--fields value=,output=value')).toMatchObject({ valid: true });
    expect(await check(file(2), '--fields value=value')).toMatchObject({ valid: false });
  });

  it('is otherwise the amount', async () => {
    expect(await check(file(4))).toMatchObject({ valid: false });
  });
});

describe("dbcop's triples", () => {
  const session = (read: number | null, written: number) => [
    {
      events: [
        ['r', 0, read],
        ['w', 0, written],
      ],
      committed: true,
    },
  ];

  it('are reads and writes', async () => {
    expect(await check({ data: [session(null, 1), session(1, 2)] })).toMatchObject({ valid: true });
    expect(await check({ data: [session(2, 1), session(1, 2)] })).toMatchObject({ valid: false });
  });

  it('are rejected outside the sessions', () => {
    const file = { data: [session(null, 1)], more: session(1, 2) };
    expect(texts.errorMessageOf(JSON.stringify(file))).toContain('also transactions in "more"');
  });
});

describe('an unknown initial value', () => {
  it.each([
    ['read', 'write', 130, 1],
    ['get', 'put', 'v0', 'v1'],
    ['get', 'put', '130', '1'],
  ])('leaves the verdict open after one %s, before a %s, of %j', async (read, write, value, next) => {
    const file = [call(0, read, value), call(2, write, next)];
    expect(await check(file)).toMatchObject({ valid: 'unknown' });
    expect(await check(file, '-o anyInit=false')).toMatchObject({ valid: false });
    expect(await check([...file, call(4, read, value)])).toMatchObject({ valid: false });
  });

  it('is not blamed for a stale read of 0', async () => {
    const { valid, reasons } = await check([call(0, 'write', 1), call(2, 'read', 0)]);
    expect(valid).toBe(false);
    expect(reasons[0]).toContain('write of 1 had completed');
  });
});

describe('without options', () => {
  it.each([
    ['ok', true],
    ['fail', false],
  ])('the tag %s in the place of the function is an outcome', async (tag, valid) => {
    const event = (kind: string, op: number, payload: object) => ({ kind, op, thread: op, payload });
    const file = [
      event('invoke', 1, { kind: 'enqueue', value: 7 }),
      event('invoke', 2, { kind: 'dequeue' }),
      event('return', 1, { kind: tag }),
      event('return', 2, { kind: 'value', value: 7 }),
    ];
    expect(await check(file)).toMatchObject({ valid });
  });

  it.each([
    [null, false],
    [1, true],
  ])('a read with a qualified name that returns %j is checked', async (value, valid) => {
    const txn = (from: string, to: string, read: unknown) => ({
      start: 1,
      end: 2,
      steps: [
        { type: 'point_read', key: from, value: read },
        { type: 'put', key: to, value: 1 },
      ],
    });
    expect(await check([txn('x', 'y', null), txn('y', 'x', value)])).toMatchObject({ valid });
  });

  it('the column that a delete leaves empty is the value', async () => {
    const text = 'start,end,method,path,body\n0,1,PUT,/x,1\n2,3,DELETE,/x,\n4,5,GET,/x,1\n';
    expect(await check(text)).toMatchObject({ valid: false });
  });

  it('reads of nothing are valid, with a warning', async () => {
    const result = await check([call(0, 'read', null), call(2, 'read', null)]);
    expect(result.valid).toBe(true);
    expect(JSON.stringify(result)).toContain('has only reads');
  });
});

describe('a message', () => {
  it('names all unknown outcomes in an option that works', async () => {
    const file = [
      { ...call(0, 'put', 1), status: 'kept' },
      { ...call(2, 'get', 1), status: 'seen' },
    ];
    const option = '--outcomes kept=ok,seen=ok';
    expect(texts.errorMessageOf(JSON.stringify(file))).toContain(option);
    expect(await check(file, option)).toMatchObject({ valid: true });
  });

  it('suggests the column that reads return as the value', () => {
    const file = [
      { client: 1, op: 'write', attempt: 5, version: 0 },
      { client: 1, op: 'write', attempt: 6, version: 1 },
      { client: 1, op: 'read', version: 0 },
    ];
    expect(texts.errorMessageOf(JSON.stringify(file))).toContain('--fields value=version');
  });

  it('shows the layout of a step that it cannot read', () => {
    const file = { transactions: [{ status: 'ok', ops: [{ type: 'read', key: 'x', version: 'x0' }] }] };
    expect(texts.errorMessageOf(JSON.stringify(file))).toContain('{"type":"read","key":"x","value":1}');
  });

  it('offers each possible duration, and none', async () => {
    const rows = ['1700000000,a,put,1,5,60', '1700000010,b,put,2,7,30', '1700000020,c,get,1,4,58'];
    const shown = JSON.stringify(
      await check(`timestamp,client,op,value,latency,ttl_s\n${rows.join('\n')}\n`),
    );
    expect(shown).toContain('--fields start=timestamp,duration=latency:UNIT');
    expect(shown).toContain('pass --sequential yes');
  });

  it('shows one of many readings for each verdict', async () => {
    const rows = ['1700000000,a,put,1,30', '1700000010,b,put,2,30', '1700000020,c,get,1,30'];
    const { reasons } = await check(`timestamp,client,op,value,duration\n${rows.join('\n')}\n`);
    expect(reasons[0]).toContain('(2 of 8 readings are shown): INVALID with');
  });
});
