/** What `check` chooses by itself never weakens a verdict, and the options that it recommends work. */
import { describe, expect, it } from 'vitest';
import { nightly } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';

const check = (text, options = '') =>
  new InProcessUser({ history: text }).runJson(`check history --no-report ${options}`.trim());
const verdictOf = async (text, options = '') => (await check(text, options)).valid;
const errorOf = async (text, options = '') => (await check(text, options)).error.message;

const event = (type, process, f, value) =>
  `{:type :${type}, :process ${process}, :f :${f}, :value ${value}}\n`;
/** Operations one after another, each of its own process. */
const serial = (...ops) =>
  ops
    .map(
      ([f, argument, result = argument, type = 'ok'], i) =>
        event('invoke', i, f, argument) + event(type, i, f, result),
    )
    .join('');
const completions = (...ops) => ops.map(([process, f, value]) => event('ok', process, f, value)).join('');
const jsonLines = (...records) => records.map((each) => `${JSON.stringify(each)}\n`).join('');
const read = (result) => ['read', 'nil', result];
const csv = (start, end, more = '') =>
  `client;op;value;start;end\n1;write;5;100;200\n2;read;;${start};${end}\n${more}`;
const definition = ([f, value, index], i) =>
  `  T${i + 1} = {:type :ok, :f :${f}, :value ${value}, :process ${i}, :index ${index}}\n`;
const quote = (...ops) => `Let:\n${ops.map(definition).join('')}\nThen:\n`;

const SESSIONS = completions(
  [0, 'write', '[x 1]'],
  [0, 'write', '[x 2]'],
  [1, 'read', '[x 2]'],
  [1, 'read', '[x 1]'],
);
const STALE_SET = serial(['add', 1], read('#{}'), read('#{1}'));
const LOG = ['0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '1\t:invoke\t:read\tnil', '1\t:ok\t:read\tnil']
  .map((line) => `INFO  jepsen.util - ${line}\n`)
  .join('');
const END = 'INFO  jepsen.core - Analysis complete\n';
const READ_SKEW = quote(['txn', '[[:r 1 nil] [:r 2 [7 8]]]', 9], ['txn', '[[:append 1 3] [:append 2 8]]', 7]);
const LATE_READ = quote(['inc', '{0 5}', 3], ['read', '{0 4}', 9]);
/** Call/return records on one key, one after another. */
const records = (...ops) =>
  ops.map(([op, value, more], i) => ({
    client: i,
    start: 10 * i,
    end: 10 * i + 5,
    op,
    key: 'x',
    value,
    ...more,
  }));
const calls = (...ops) => jsonLines(...records(...ops));
const declaring = (initial, ...ops) => JSON.stringify({ initial, operations: records(...ops) });
const by = (process, f, argument, result = argument, type = 'ok') =>
  event('invoke', process, f, argument) + event(type, process, f, result);
/** A counter at 1, with an early read, and a final read by each client after the last fault. */
const healed = (early, final) =>
  by(0, 'add', 1) +
  by(1, ...read(early)) +
  event('info', ':nemesis', 'heal', 'nil') +
  by(0, ...read(1)) +
  by(1, ...read(final));
const timestamps = (last) =>
  serial(...[1, 2, 3, 4, 5, 6, 7, 8, 10, last].map((each) => ['read-operation', 'nil', each]));
const TRANSFER = ['transfer', '{:from 0, :to 1, :amount 2}'];
const REUSED = by(0, 'write', 1, 1, 'info') + by(0, 'write', 2);

describe('without options', () => {
  it.each([
    [
      'completions of transactions',
      'lost-update',
      completions([0, 'txn', '[[:r x nil] [:w x 1]]'], [1, 'txn', '[[:r x nil] [:w x 2]]']),
    ],
    ...['inc', 'incr', 'increment'].flatMap((f) => [
      [`a lost ${f}`, 'read-too-low', serial([f, 'nil'], read(0))],
      [`a repeated result of ${f}`, 'stale-read', serial([f, 'nil', 1], [f, 'nil', 1], read(2))],
    ]),
    ['maps of counters', 'nonmonotonic-cycle', serial(['inc', 0, '{0 12}'], read('{0 11, 1 3}'))],
    [
      'reads of maps',
      'nonmonotonic-cycle',
      completions([0, 'read', '{0 2, 1 3}'], [1, 'read', '{0 1, 1 5}']),
    ],
    [
      'a write skew after initial writes',
      'nonlinearizable',
      completions(
        [0, 'txn', '[[:w x 0] [:w y 0]]'],
        [1, 'txn', '[[:r x 0] [:w y 1]]'],
        [2, 'txn', '[[:r y 0] [:w x 1]]'],
      ),
    ],
    [
      'a repeated total',
      'nonlinearizable',
      calls(['incr', 1, { output: 1 }], ['incr', 1, { output: 1 }], ['get', 2]),
    ],
    ['a stale final read', 'read-too-low', healed(0, 0)],
    ['an early read that staleness cannot explain', 'read-too-high', healed(5, 1)],
    ['a lost initial value', 'nonlinearizable', declaring(7, ['get', null], ['put', 1])],
    ['a stale document', 'nonlinearizable', calls(['put', { a: 1 }], ['put', { a: 2 }], ['get', { a: 1 }])],
    ['a timestamp that goes backwards', 'stale-read', timestamps(9)],
    ['a reused process', 'nonlinearizable', REUSED + by(0, ...read('nil'))],
    [
      'a read of another key',
      'nonlinearizable',
      serial(['write', '[0 3]'], ['cas', '[0 [3 4]]'], ['read', '[1 nil]', '[0 4]']),
    ],
    ['sessions', 'causal-violation', SESSIONS],
    ['a log with a report', 'nonlinearizable', `${LOG}${END}1\t:ok\t:read\tnil\n`],
    [
      'a read of the only, failed write',
      'G1a',
      serial(['txn', '[[:w x 1]]', undefined, 'fail'], ['txn', '[[:r x nil]]', '[[:r x 1]]']),
    ],
    [
      'a quoted cycle of real time',
      'nonmonotonic-cycle',
      `${LATE_READ}T1 ended before the invocation of T2, at index 5.\n`,
    ],
    ['set and get', 'nonlinearizable', serial(['set', 1], ['get', 'nil'])],
    ['lock', 'nonlinearizable', serial(['lock', 'nil'], ['lock', 'nil'])],
    ['points that can only separate thousands', 'nonlinearizable', csv('900', '1.200', '3;read;5;150;250\n')],
  ])('%s: %s is found', async (_, type, text) => {
    const { valid, anomalies } = await check(text);
    expect(valid).toBe(false);
    expect(anomalies.map((each) => each.type)).toContain(type);
  });

  nightly(() => {
    it('a stricter search that cannot decide gives a warning', async () => {
      // No subset of these even amounts has an odd sum, but a search must try them all.
      const adds = Array.from({ length: 40 }, (_, i) => ['add', 2 * (1000 + i ** 4), undefined, 'info']);
      const { valid, warnings } = await check(serial(['add', 2], read(2), ...adds, read(20_000_001)));
      expect(valid).toBe(true);
      expect(warnings).toContainEqual(expect.stringContaining('whether the counter is linearizable'));
    });
  });

  const elements = Array.from({ length: 510 }, (_, i) => i);
  it.each([
    ['a counter with totals', calls(['incrby', 5, { output: 5 }], ['decr', 2, { output: 3 }], ['get', 3])],
    [
      'a counter of fractions',
      serial(['add', 0.1], ['add', 0.2], read(0.3), ['add', 0.6], ['add', 0.1], read(1)),
    ],
    ['a remark of a client', event('info', 0, 'start-capture', 'nil') + serial(['write', 1], read(1))],
    ['a declared initial value', declaring(7, ['get', 7], ['put', 1])],
    [
      'a declared value for each key',
      declaring({ x: 7 }, ['read', 7], ['read', null, { key: 'y' }], ['write', 1]),
    ],
    ['a declared initial total', declaring(7, ['add', 1], ['read', 8])],
    ['a store that returns numbers as text', calls(['put', 1], ['get', '1'])],
    [
      'a delete of a missing key',
      calls(['delete', null, { status: 'not_found' }], ['put', 'a'], ['get', 'a']),
    ],
    ['a bank', serial(read('{0 5, 1 5}'), TRANSFER, read('{0 3, 1 7}'))],
    [
      'a queue with a failed dequeue',
      serial(['enqueue', 1], ['dequeue', 'nil', 'nil', 'fail'], ['dequeue', 'nil', 1]),
    ],
    ['a series of timestamps', timestamps(11)],
    ['a late write of a reused process', REUSED + by(0, ...read(1))],
    ['a result without its key', serial(['write', '[0 3]'], ['write', '[1 4]'], ['read', '[0 nil]', 3])],
    ['a counter', serial(['inc', 'nil', 1], read(1))],
    [
      'a set with one late read',
      serial(...elements.map((each) => ['add', each]), read(`[${elements.join(' ')}]`)),
    ],
    ['a broadcast with a stale read', STALE_SET.replaceAll('add', 'broadcast')],
    [
      'tuples with an error as a value',
      serial(
        ['write', '[1 5]'],
        ['write', '[2 6]'],
        ['write', '[1 7]', '[:busy 3]', 'fail'],
        ['read', '[1 nil]', '[1 5]'],
      ),
    ],
    ['points that can only be decimal', csv('1.100', '1.200', '3;read;;1.5;2\n')],
    ['a Clojure definition', `(def h (h/history [${serial(['write', 1], read(1))}]))`],
    [
      'get, cas and delete',
      serial(['get', 'nil', '""'], ['cas', '["" "a"]'], ['delete', 'nil'], ['get', 'nil', '""']),
    ],
    [
      'composed names of times',
      jsonLines(
        { session: 1, kind: 'write', value: 1, invoke_ts: 1, returnedAt: 2 },
        { session: 1, kind: 'read', value: 1, invoke_ts: 3, returnedAt: 4 },
      ),
    ],
    [
      'composed names of events',
      jsonLines(
        ...['write', 'read'].flatMap((op) =>
          ['InvokeOperation', 'ResponseOperation'].map((kind) => ({ kind, proc: 1, op, value: 1 })),
        ),
      ),
    ],
  ])('%s is valid', async (_, text) => expect(await check(text)).toMatchObject({ valid: true }));

  it.each([
    ['a counter whose last reads are right', serial(['add', 1], read(0), ['add', 1], read(2), read(2))],
    [
      'increments that return the previous total',
      calls(['incr', 1, { output: 0 }], ['incr', 1, { output: 1 }], ['get', 2]),
    ],
    ['adds that complete with other numbers', serial(['add', 2, 2], ['add', 1, 2], read(3))],
    ['an empty string that is read as null', calls(['put', ''], ['get', null])],
    ['a number that is overwritten by its text', calls(['put', 1], ['put', '1'], ['get', 1])],
    ['a store that starts as 0', calls(['get', 0], ['put', 1], ['get', 1])],
    [
      'a delete that misses its key',
      calls(['put', 'a'], ['delete', null, { status: 'not_found' }], ['get', null]),
    ],
    ['an empty dequeue', serial(['enqueue', 1], ['dequeue', 'nil'], ['dequeue', 'nil', 1])],
    ['a transfer that never appears', serial(read('{0 5, 1 5}'), TRANSFER, read('{0 5, 1 5}'))],
    ['a stale read of a set', STALE_SET],
    ['a counter with unmarked final reads', healed(0, 1)],
    ['reads of maps with one total', serial(read('{0 5, 1 5}'), read('{0 3, 1 7}'))],
    [
      'a reordered queue',
      serial(['enqueue', 1], ['enqueue', 2], ['dequeue', 'nil', 2], ['dequeue', 'nil', 1]),
    ],
    ['a counter that reads a part of an add', serial(['add', 100], ['add', 2, 2, 'info'], read(101))],
    ['a counter that starts high', serial(['inc', 'nil', 500], read(500))],
    ['maps with different totals', serial(read('{0 1, 1 1}'), read('{0 1, 1 2}'))],
    ['a stale read without a long fork', serial(['txn', '[[:w 0 1]]'], ['txn', '[[:r 0 nil] [:r 1 nil]]'])],
    [
      'sessions that are only causal',
      completions(
        [0, 'write', '[x 1]'],
        [0, 'read', '[y nil]'],
        [1, 'write', '[y 1]'],
        [1, 'read', '[x nil]'],
      ),
    ],
    ['a write skew in sessions', 'r(1,0,0,0)\nw(2,1,0,0)\nr(2,0,1,1)\nw(1,1,1,1)\n'],
    [
      'a cas that fails without a mismatch',
      '1 call write 4\n1 return write\n1 call cas 4 5\n1 return cas false\n1 call read\n1 return read 4\n',
    ],
    ['points in times', csv('1.100', '1.200')],
    [
      'a multi-register that starts as 0',
      serial(['txn', '[[:read a nil]]', '[[:read a 0]]'], ['txn', '[[:write a 4]]']),
    ],
    [
      'a multi-register with two initial values',
      serial(['txn', '[[:read a nil] [:read b nil]]', '[[:read a 1] [:read b 2]]']),
    ],
    [
      'transactions that start from 0',
      completions([0, 'txn', '[[:r x 0] [:w x 1]]'], [1, 'txn', '[[:r x 1]]']),
    ],
  ])('%s is unknown, and each named option gives its verdict', async (_, text) => {
    const { valid, reasons } = await check(text);
    expect(valid).toBe('unknown');
    const named = [...reasons[0].matchAll(/(\w+) with (-.*?)(?:, |$)/g)];
    expect(named.map(([, word]) => word).sort()).toEqual(['INVALID', 'VALID']);
    for (const [, word, options] of named)
      expect(await verdictOf(text, options.replaceAll("'", ''))).toBe(word === 'VALID');
  });

  it.each(['write', 'add'])('a %s whose reads have all failed is unknown', async (f) => {
    const { exitCode, reasons } = await check(serial([f, 1], ['read', 'nil', 'nil', 'fail']));
    expect(reasons).toEqual([expect.stringMatching(/no (read succeeded|operation observed)/)]);
    expect(exitCode).toBe(2);
  });

  it('a quoted cycle has only its own anomaly, and is never valid', async () => {
    for (const text of [READ_SKEW, READ_SKEW + READ_SKEW, `{:cycles [${JSON.stringify(READ_SKEW)}]}`])
      expect((await check(text)).anomalies.map(({ type }) => type)).toEqual(['G-single-item']);
    expect(await check(LATE_READ)).toMatchObject({
      valid: 'unknown',
      reasons: [expect.stringContaining('excerpt')],
    });
  });

  it('a stale read is preferred to an early read of 0 as the witness', async () => {
    const { anomalies } = await check(serial(read(0), ['write', 1], ['write', 2], read(1)));
    expect(anomalies[0].message).toContain('process 3 read 1');
  });

  it('a few unpolled messages give a warning, and many an unknown verdict', async () => {
    const pairs = elements.slice(0, 20).map((i) => `[${i} ${i}]`);
    const sends = pairs.map((pair, i) => ['send', `[[:send 0 ${i}]]`, `[[:send 0 ${pair}]]`]);
    const polledAfter = (count) =>
      serial(
        ...sends.toSpliced(count, 0, [
          'poll',
          '[[:poll]]',
          `[[:poll {0 [${pairs.slice(0, count).join(' ')}]}]]`,
        ]),
      );
    expect(await check(polledAfter(19))).toMatchObject({
      valid: true,
      warnings: [expect.stringContaining('never polled')],
    });
    expect(await verdictOf(polledAfter(10))).toBe('unknown');
    expect(await verdictOf(polledAfter(10), '-o allowUnpolled=true')).toBe(true);
  });

  it('operations are counted, and not events', async () => {
    const { stdout } = await new InProcessUser({ history: csv(1, 2) }).run('check history --no-report');
    expect(stdout).toMatch(/checked +2 operations/);
  });
});

it('an invalid history ends with one next command and its report', async () => {
  const history = 'process,f,value,start,end\n0,write,1,0,1\n1,read,2,2,3\n';
  const { stdout } = await new InProcessUser({ history }).run('check history');
  expect(stdout.trimEnd().split('\n').slice(-2)).toEqual([
    expect.stringMatching(/^next +npx --no-install faultline check history --preview 10$/),
    expect.stringMatching(/^report +\S+history\.report\.html$/),
  ]);
});

it('an option decides without --checker', async () => {
  expect(await verdictOf(STALE_SET, '-o linearizable=false')).toBe(true);
  expect(await verdictOf(STALE_SET, '-o linearizable=true')).toBe(false);
  expect(await verdictOf(SESSIONS, '--consistency-models causal')).toBe(false);
});

describe('a rejection', () => {
  it.each([
    [
      'a value that is not a tuple',
      serial(['read', '[1 nil]'], ['write', '[1 2]']) + event('invoke', 5, 'write', 'nil'),
      5,
    ],
    ['an unknown function', serial(['write', 1], read(1)) + event('invoke', 5, 'compact', 'nil'), 5],
    ['a counter that reads text', serial(['add', 1], read(1), read('"x"')), 6],
    ['a code fence', `${csv(1, 2)}\`\`\`\n`, 4],
  ])('names the line with %s, and the file is valid without it', async (_, text, line) => {
    expect(await errorOf(text)).toContain(`, line ${line}: `);
    expect(
      await verdictOf(
        text
          .split('\n')
          .toSpliced(line - 1, 1)
          .join('\n'),
      ),
    ).toBe(true);
  });

  it('of unknown functions leads to --functions', async () => {
    const text = serial(['save', 1], ['fetch', 'nil']);
    expect(await errorOf(text)).toContain('--functions OLD=NEW');
    expect(await verdictOf(text, '--functions save=write,fetch=read')).toBe(false);
    expect(await errorOf(text, '--functions fetsh=read')).toMatch(/fetsh.*fetch/);
  });

  it('names the first operation of a second run', async () => {
    expect(await errorOf(LOG + END + LOG)).toContain('line 6: an operation is logged after the end');
  });

  it.each([
    ['stage', 'Sent', 'Answered'],
    ['type', 'Sent', 'Answered'],
    ['type', 0, 1],
  ])('leads to the options for the %s %s', async (field, start, end) => {
    const text = jsonLines(
      { client: 1, [field]: start, op: 'write', value: 1 },
      { client: 1, [field]: end, op: 'write', value: 1 },
      { client: 2, [field]: start, op: 'read' },
      { client: 2, [field]: end, op: 'read', value: 1 },
    );
    let options = `--fields type=${field}`;
    options += ` --outcomes ${/line 1: .* (\w+=invoke)/.exec(await errorOf(text, options))[1]}`;
    options += ` --outcomes ${/line 2: .* (\w+=return)/.exec(await errorOf(text, options))[1]}`;
    expect(await check(text, options)).toMatchObject({ valid: true, lines: 4 });
  });

  it('of a quoted number in a suite names the quotes', async () => {
    const user = new InProcessUser({ 's.yaml': 'tests:\n  - targets: raft\n    seeds: "1"\n' });
    expect((await user.run('suite s.yaml')).stderr).toContain('not "1"; remove the quotes');
  });
});
