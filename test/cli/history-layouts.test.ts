/** Durations, ranges, batches, results of another shape, and lines that are no operations. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { csvText, jsonLines } from './recorders.ts';

const check = (text, options = '') =>
  new InProcessUser({ history: text }).runJson(`check history --no-report ${options}`.trim());
const timed = (rows) => rows.map((row, i) => ({ client: i % 3, ...row, start: 10 * i + 1, end: 10 * i + 5 }));
const calls = (...rows) => jsonLines(timed(rows));
const events = (...ops) =>
  jsonLines(
    ops.flatMap(([f, argument, result = argument], process) => [
      { type: 'invoke', process, f, value: argument },
      { type: 'ok', process, f, value: result },
    ]),
  );
const write = (value, more = {}) => ({ op: 'write', value, ...more });
const read = (value, more = {}) => ({ op: 'read', value, ...more });
const register = (last) => [write(1), write(2), read(last)];
const log = (last, times, more) =>
  csvText(
    register(last).map((row, client) => ({ timestamp: 1.7e12 + times[client], client, ...row, ...more })),
  );
const put = (key, value) => ({ op: 'put', key, value });
const range = (bounds, result) => calls(put('a', '1'), put('d', '2'), { op: 'range', ...bounds, result });
const [A, D] = [
  ['a', '1'],
  ['d', '2'],
];
const withPending = (...counts) =>
  csvText(timed(register(1)).map((row, i) => ({ ...row, status: 'ok', pending: counts[i] })));
/** A batch is enqueued while an empty dequeue is in flight, and its elements are then dequeued as given. */
const overlappedBatch = (...results) =>
  jsonLines([
    { client: 7, op: 'enqueue', value: [1, 2], start: 0, end: 0.5 },
    { client: 8, op: 'dequeue', result: null, start: 0, end: 0.5 },
    ...timed(results.map((result) => ({ op: 'dequeue', result }))),
  ]);
/** A client makes calls back to back, and the log has only the start and the length of each. */
function closedLoop(last) {
  let timestamp = 1.7e12;
  const rows = Array.from({ length: 40 }, (_, i) => {
    const row = { timestamp, client: 0, ...write(i < 39 ? 1 : 2), spent: i % 2 ? 5 : 50, lag_ms: 1 };
    timestamp += row.spent + 1;
    return row;
  });
  const reads = [read(2, { timestamp: timestamp - 9 }), read(last, { timestamp: timestamp + 9 })];
  return csvText([...rows, ...reads.map((row) => ({ ...row, client: 1, spent: 8, lag_ms: 1 }))]);
}
const headerless = (rows) => csvText(timed(rows)).replace(/.*\n/, '');
const STALE = events(['write', 1], ['write', 2], ['read', null, 1]);

it.each<[string, (last: number) => string]>([
  ['a timestamp and a latency', (last) => log(last, [0, 1000, 60_000], { latency_ms: 5, status: 'ok' })],
  ['a duration that only its values show', closedLoop],
  [
    'a table without a header',
    (last) => headerless(register(last).map(({ op, value }) => ({ op, key: 'x', value }))),
  ],
  [
    'an interval as a pair',
    (last) => jsonLines(register(last).map((row, i) => ({ ...row, realTime: [9 * i, 9 * i + 5] }))),
  ],
  [
    'an id of each response',
    (last) => calls(...register(last).map((row, i) => ({ ...row, response: `r${i}` }))),
  ],
  [
    'a TTL that explains no stale read',
    (last) => calls(read(null), write(1), write(2, { ttl: 60 }), read(last)),
  ],
  [
    'a real timeout without a status',
    (last) => calls(write(1), write(2), write(3, { timeout: true }), read(last)),
  ],
  [
    'a real code without a status',
    (last) =>
      calls(
        ...[write(1), write(2), write(3, { code: 500 }), read(last)].map((row) => ({ code: 200, ...row })),
      ),
  ],
  ['a range with a limit', (last) => range({ key: 'a', until: 'z', limit: 3 - last }, [A])],
  ['a range with a limit after its bounds', (last) => range({ value: ['a', 'z', 3 - last] }, [A])],
  ['a range with its bounds in any column', (last) => range({ span: [last === 2 ? 'b' : 'a', 'z'] }, [D])],
  [
    'a cas beside a range',
    (last) =>
      calls(
        put('a', '1'),
        put('d', '1'),
        { op: 'cas', key: 'd', from: '1', to: '2' },
        { op: 'range', from: 'b', to: 'z', result: [['d', String(last)]] },
      ),
  ],
  ['a range from its key', (last) => range({ key: 'c', range_end: 'z' }, last === 2 ? [D] : [])],
  ['a range with a pair of bounds', (last) => range({ value: ['a', 'z'] }, [A, D].slice(0, last))],
  ['a range with two columns', (last) => range({ lo: 'a', hi: 'z' }, { a: '1', d: String(last) })],
  [
    'a range of numbers',
    (last) =>
      calls(put(9, 1), put(10, 2), {
        op: 'range',
        value: [2, 100],
        result: [
          { key: 9, value: 1 },
          { key: 10, value: last },
        ],
      }),
  ],
  [
    'a key as the argument',
    (last) =>
      calls(
        { op: 'put', input: A },
        { op: 'put', input: ['a', '2'] },
        { op: 'get', input: 'a', output: String(last) },
      ),
  ],
  ['a batch dequeue', (last) => events(['enqueue', 1], ['enqueue', 2], ['dequeue', null, [1, last]])],
  ['a batch enqueue', (last) => events(['enqueue', [1, 2]], ['dequeue', null, 1], ['dequeue', null, last])],
  [
    'reads with a version',
    (last) => events(['write', 1], ['write', 2], ['read', null, { value: last, version: 2 }]),
  ],
  [
    'writes with a receipt',
    (last) => events(['write', 1, { revision: 7 }], ['write', 2, { revision: 8 }], ['read', null, last]),
  ],
  [
    'maps among other values',
    (last) => events(['write', { a: 1 }], ['write', 1], ['write', 2], ['read', null, last]),
  ],
  [
    'a remark in parentheses',
    (last) =>
      csvText(
        timed([
          { op: 'get', result: '(not found)' },
          { op: 'put', value: 'v' },
          { op: 'get', result: last === 2 ? 'v' : '(not found)' },
        ]),
      ),
  ],
  [
    'transactions on lists',
    (last) =>
      events(
        ['txn', [['w', 'x', [0, 1]]]],
        ['txn', [['w', 'x', [0, 2]]]],
        ['txn', [['r', 'x', null]], [['r', 'x', [0, last]]]],
      ),
  ],
  [
    'transactions with nested operations',
    (last) => calls(...register(last).map((each) => ({ ops: [{ ...each, key: 'x' }] }))),
  ],
  [
    'clients with any ids',
    (last) => calls(write(1, { client: -1 }), write(2, { client: 8e12 }), read(last, { client: 'final' })),
  ],
  [
    'transactions in a column with any name',
    (last) =>
      calls(...register(last).map(({ op, value }) => ({ client: undefined, steps: [[op, 'x', value]] }))),
  ],
  [
    'an unknown word for a completion',
    (last) => events(['write', 1], ['write', 2], ['read', null, last]).replaceAll('"ok"', '"respond"'),
  ],
  [
    'tagged results',
    (last) =>
      calls(
        ...[1, 2].map((value) => write(value, { result: { type: 'ok' } })),
        read(null, { result: { type: 'value', value: last } }),
      ),
  ],
  [
    'reads with a tuple as their argument',
    (last) => calls(write(['x', 1]), write(['x', 2]), write(['y', 3]), read(['x', null], { result: last })),
  ],
  ['a cas with a map', (last) => events(['write', 1], ['cas', { from: 1, to: 2 }], ['read', null, last])],
  ['an unrelated time beside a latency', (last) => log(last, [0, 1000, 2000], { latency_ms: 5, at: 0 })],
  ['a sequential list', (last) => JSON.stringify(register(last))],
  ['a wrapper with any name', (last) => JSON.stringify({ nodes: [{ id: 1 }], trace: timed(register(last)) })],
  [
    'a flag that is omitted if false',
    (last) =>
      calls(
        write(1),
        { op: 'cas', old: 1, new: 2, swapped: true },
        { op: 'cas', old: 1, new: 3 },
        read(last),
      ),
  ],
  [
    'a cas that completes with false',
    (last) => events(['write', 1], ['cas', [1, 2], true], ['cas', [1, 3], false], ['read', null, last]),
  ],
  [
    'a column that only a late record has',
    (last) => calls(...Array(1100).fill(write(1)), write(2), write(3, { why: 'timeout' }), read(last)),
  ],
  [
    'a result that only a late event has',
    (last) =>
      events(...Array(150).fill(['write', 1]), ['write', 2]) +
      jsonLines([
        { type: 'invoke', process: 0, f: 'read' },
        { type: 'ok', process: 0, result: last },
      ]),
  ],
])('%s needs no option', async (_, history) => {
  expect(await check(history(2))).toMatchObject({ valid: true });
  expect(await check(history(1))).toMatchObject({ valid: false });
});

it('naming the column of the results leaves the arguments in it', async () => {
  expect(await check(events(['write', 1], ['read', null, 1]), '--fields output=value')).toMatchObject({
    valid: true,
  });
});

it('two clients that take turns are not an invocation and its completion', async () => {
  const txns = [write(1), read(1), write(2), read(2)].map((each, i) => ({
    who: i % 2,
    ops: [{ ...each, key: 'x' }],
  }));
  expect(await check(jsonLines(txns))).toMatchObject({ valid: true, lines: 8 });
});

it('bounds in a map are rejected until they are named', async () => {
  const text = range({ value: { lo: 'b', hi: 'z' } }, [D]);
  expect((await check(text)).error.message).toContain('--fields lower=NAME,upper=NAME');
  expect(await check(text, '--fields lower=value.lo,upper=value.hi')).toMatchObject({ valid: true });
});

it.each([
  [{ value: ['b'] }, ''],
  [{ value: { lo: 'b' }, n: 5 }, '--fields limit=n'],
  [{ value: { lo: 'b', hi: 'z' } }, '--fields upper=value.hi'],
  [{ prefix: 'd', n: 5 }, '--fields limit=n'],
])('the bound in %j is not dropped', async (bounds, options) => {
  expect((await check(range(bounds, [D]), options)).error.message).toContain('--fields lower=NAME');
});

it('an overlapped batch that is taken in its order is valid', async () => {
  expect(await check(overlappedBatch(1, 2))).toMatchObject({ valid: true });
});

it('results of another shape prove nothing without real time either', async () => {
  const text = jsonLines([write(1, { client: 0 }), read('v=1', { client: 1 })]);
  expect(await check(text, '--sequential no')).toMatchObject({ valid: 'unknown' });
});

it('only the question that decides is listed', async () => {
  const rows = register(1).map((row, i) => ({ ...row, ts_ms: 100 * i + 9, took_ms: 5, path: 'xyx'[i] }));
  expect((await check(csvText(rows))).reasons).toEqual([
    expect.stringMatching(/: VALID with --fields key=path, INVALID with --ignore-fields path$/),
  ]);
});

it('a count is no flag, whatever its name', async () => {
  expect(await check(withPending(0, 3, 1))).toMatchObject({ valid: false });
});

it('reads that name their replica are left to the checker of CRDTs', async () => {
  const text = events(
    ['write', 1, { replica: 'a' }],
    ...['a', 'b'].map((replica) => ['read', null, { value: 1, replica }]),
  );
  const rows = text
    .trim()
    .split('\n')
    .map((line, i) => ({ ...JSON.parse(line), time: 1e10 * i }));
  expect(await check(jsonLines(rows))).toMatchObject({ valid: true, checker: 'crdt' });
});

it.each([
  ['a flag that may be a count', calls(write(1, { pending: 0 }), write(2, { pending: 1 }), read(1))],
  ['a word that may stand for no value', calls(read('<empty>'), write('a'), read('a'))],
  [
    'a column that may be either argument of a cas',
    calls(write(1), { op: 'cas', value: 1, other: 2 }, read(2)),
  ],
  ['a flag that contradicts the status', withPending(0, 0, 1)],
  [
    'a timestamp that may be the start or the end',
    'ts_ms,client,op,value,rtt_ms\n100,0,write,1,1\n200,1,write,2,50\n220,2,read,1,1\n',
  ],
  ['a timestamp without a duration', log(1, [0, 1000, 2000], {})],
  ['an upper bound that may be inclusive', range({ key: 'a', until: 'd' }, [A, D])],
  ['a number that may limit a range', range({ key: 'a', until: 'z', n: 1 }, [A])],
  [
    'a column that may be the key',
    calls(write(1, { cell: 'x' }), write(2, { cell: 'y' }), read(1, { cell: 'x' })),
  ],
  [
    'writes that may return the previous value',
    calls(write(5), write(6, { result: 5 }), write(7, { result: 5 }), read(7)),
  ],
  ['adds that may return totals', calls(...[5, 3].map((value) => ({ op: 'add', value, result: value })))],
  ['a batch in another order', events(['enqueue', 1], ['enqueue', 2], ['dequeue', null, [2, 1]])],
  ['an overlapped batch that is taken in another order', overlappedBatch(2, 1)],
  ['an overlapped batch that is taken reversed', overlappedBatch([2, 1])],
  ['a span that may not be the duration', log(1, [0, 1000, 2000], { lag_ms: 1700 })],
  ['a span beside a longer duration', log(1, [0, 1000, 2000], { lag_ms: 1, latency: 1700 })],
  ['a number that may be a TTL', calls(write(1, { keep: 3 }), read(1), read(null))],
  ['a number that may be the revision of a read', calls(...register(2), read(1, { asOf: 7 }))],
  [
    'a column that may be the previous value',
    calls(write(5), write(6, { was: 5 }), write(7, { was: 5 }), read(7)),
  ],
  [
    'a code that is no HTTP status',
    calls(write(1, { code: 231 }), write(2, { code: 500 }), read(1, { code: 250 })),
  ],
  [
    'a timeout of the quickest call',
    calls(write(1), write(2, { timeout: true }), read(1)).replace('"end":15', '"end":12'),
  ],
  [
    'a bound in a column that puts fill too',
    calls({ ...put('a', '1'), x: 'q' }, put('d', '2'), { op: 'range', x: 'b', result: [D] }),
  ],
  [
    'a table without a header and with keys',
    headerless([put('x', 'a'), put('y', 'b'), { op: 'get', key: 'x', value: 'a' }]),
  ],
  ['a placeholder for no value', calls(read(-1), ...register(2))],
])('%s is unknown, and each named option gives its verdict', async (_, text) => {
  const { valid, reasons } = await check(text);
  expect(valid).toBe('unknown');
  const named = [...reasons[0].matchAll(/(\w*VALID) with (-.*?)(?:, |$)/g)];
  expect(named.map(([, word]) => word)).toContain('INVALID');
  for (const [, word, options] of named)
    expect(await check(text, options.replaceAll("'", ''))).toMatchObject({ valid: word === 'VALID' });
});

it.each([
  ['--fields duration=latency', log(1, [0, 10_000, 60_000], { latency: 5 }), false],
  [
    '--fields output=value.data',
    events(['write', 1], ['write', 2], ['read', null, { data: 2, rev: 1 }]),
    true,
  ],
  ['--fields output=value', events(['write', 1], ['read', null, 'v=1']), false],
  [
    '--fields value=ops',
    jsonLines([write(1), read(1)].map((each, client) => ({ client, ops: [{ ...each, key: 'x' }] }))),
    true,
  ],
  ['--fields f=,value=column1,output=column2', '7,nil,0.1,0.2\n8,nil,0.3,0.4\nnil,7,0.5,0.6\n', false],
  ['--outcomes Rate=skip', csvText(timed(register(2))).replace('\n', '\nRate 41.7 484\n'), true],
  ['--ignore-fields fast', range({ key: 'a', until: 'z', limit: 1, fast: true }, [A]), true],
  ['--fields upper=', range({ key: 'b' }, [D]), true],
  ['--functions 0=get,1=put', calls({ op: 1, value: 'a' }, { op: 0, value: 'a' }), true],
  ['--outcomes cutline=skip', `${calls(write(1), read(2))}{"client":2,"op":"write","val`, false],
])('the output names %s, which decides', async (option, text, valid) => {
  const undecided = await check(text);
  expect([2, 254]).toContain(undecided.exitCode);
  expect(JSON.stringify(undecided)).toContain(option);
  expect(await check(text, option)).toMatchObject({ valid });
});

describe('a line that is no operation', () => {
  const inserted = (...rows) => STALE.replace('\n', `\n${jsonLines(rows)}`);

  it.each([
    ['a comment', `# run 12\n${STALE}// done\n`],
    ['a comment in CSV', csvText(timed(register(1))).replace('\n', '\n# warm-up, first\n')],
    ['a header', `{"type":"meta","seed":12}\n${STALE}`],
    ['a header above calls', `{"seed":12,"start":0}\n${calls(...register(1))}`],
    ['a marker', inserted({ type: 'info', event: 'stage', name: 'recover' })],
    ['a cut event', `${STALE}{"type":"inv`],
    ['a cut event in EDN', `${STALE.replace(/"(\w+)":/g, ':$1 ').replace('null', 'nil')}{:type :inv`],
    [
      'a cut line of a log',
      ['0 :invoke :write 1', '0 :ok :write 1', '1 :invoke :read nil', '1 :ok :read nil']
        .map((line) => `INFO  jepsen.util - ${line}\n`)
        .concat('INFO  jepsen.ut')
        .join(''),
    ],
    ['a cut read', `${calls(...register(1))}{"client":2,"op":"read","val`],
  ])('is skipped with a note: %s', async (_, text) => {
    const { valid, notes } = await check(text);
    expect(valid).toBe(false);
    expect(notes).toContainEqual(expect.stringContaining('skipped'));
  });

  it('may be a fault that a client logs', async () => {
    const fault = ['invoke', 'ok'].map((type) => ({ type, process: 9, f: 'nemesis', value: 'restart' }));
    expect(await check(inserted(...fault))).toMatchObject({ valid: false });
  });

  it('is not skipped if it may be an update, unless the user says so', async () => {
    expect(await check(inserted({ type: 'info', f: 'write', value: 1 }))).toMatchObject({ exitCode: 254 });
    const reset = inserted({ type: 'invoke', process: 9, f: 'reset' });
    expect(await check(reset)).toMatchObject({ exitCode: 254 });
    expect(await check(reset, '--outcomes reset=skip')).toMatchObject({ valid: false });
  });
});
