/** Outcomes, cells and ambiguous files: each is read correctly, or the output names the deciding option. */
import { afterAll, describe, expect, it } from 'vitest';
import { eventLines, Texts } from '../../src/formats/testing/texts.ts';
import { InProcessUser } from './in-process.ts';

const texts = new Texts();
afterAll(() => texts.remove());

const jsonLines = (records) => records.map((each) => `${JSON.stringify(each)}\n`).join('');
const calls = (...records) =>
  jsonLines(records.map((each, i) => ({ client: i, key: 'x', start: 20 * i, end: 20 * i + 10, ...each })));
const put = (value, more) => ({ op: 'put', value, ...more });
const get = (value, more) => ({ op: 'get', value, ...more });
const check = (text, options = '') =>
  new InProcessUser({ history: text }).runJson(`check history --no-report ${options}`.trim());

async function printed(history: string): Promise<string> {
  const { stdout, stderr } = await new InProcessUser({ history }).run('check history --no-report');
  return stdout + stderr;
}

it('names the new number of a process whose calls overlap', async () => {
  const history = calls(put('a'), get('a', { client: 0, start: 5 }));
  expect(await printed(history)).toContain('continues under a new number: 0 as 1');
});

describe('the outcome of a call', () => {
  it.each([
    [put('a', { output: { code: 409 } }), '0 fail put "a" key "x"'],
    [put('a', { reply: { meta: { status: 'ABORTED' } } }), '0 fail put "a" key "x"'],
    [put('a', { verdict: 'timed_out' }), '0 info put "a" key "x"'],
    [put('a', { isIndeterminate: 1 }), '0 info put "a" key "x"'],
    [put('a', { http_status: 202 }), '0 info put "a" key "x"'],
    [put('a', { err: 'EOF' }), '0 info put "a" key "x" error EOF'],
    [put('a', { err: '<nil>' }), '0 ok put "a" key "x"'],
    [get('', { exists: false }), '0 ok get null key "x"'],
    [get('', { error: 'etcd: key not found' }), '0 ok get null key "x"'],
    [get('', { error: 'key x does not exist' }), '0 ok get null key "x"'],
    [get('', { error: 'redis: nil' }), '0 ok get null key "x"'],
    [get('a', { result: 'success' }), '0 ok get "a" key "x"'],
    [get('', { found: false, err: 'EOF' }), '0 info get null key "x" error EOF'],
    [get('', { output: { found: false, status: 'aborted' } }), '0 fail get null key "x"'],
    [get('', { found: false, status: 'ok' }), '0 ok get null key "x"'],
    [put('a', { status: '409' }), '0 fail put "a" key "x"'],
    [{ op: 'write', old: null, new: 4 }, '0 ok write 4 key "x"'],
    [{ op: 'cas', old: 1, new: 2, output: 1 }, '0 ok cas [1,2] key "x"'],
    [{ op: 'cas', old: 1, new: 2, output: 3 }, '0 info cas [1,2] key "x" error cas returned 3'],
    [{ op: 'cas', old: 1, new: 2, output: { ok: true, value: 0 } }, '0 ok cas [1,2] key "x"'],
  ])('is read from %j', (record, completion) => {
    expect(eventLines(texts.read(calls(record)).history)[1]).toBe(completion);
  });

  it('is a value if the same word was written', () => {
    const { history } = texts.read(calls(put('timeout'), { op: 'get', output: 'timeout' }));
    expect(eventLines(history)[3]).toBe('1 ok get "timeout" key "x"');
  });

  it.each([0, 1])(
    'is open for a cas that returns %i, if a later cas shows that they return values',
    (output) => {
      const cas = (old, found) => ({ op: 'cas', old, new: 9, output: found });
      const { history } = texts.read(calls(cas(2, output), cas(4, 4)));
      expect([history.typeAt(1), history.typeAt(3)]).toEqual(['info', 'ok']);
    },
  );

  it('is never guessed from an unknown word', () => {
    const text = calls(put('a', { status: 'ok' }), put('b', { status: 'busy' }));
    expect(texts.errorMessageOf(text)).toMatch(/line 2: "status" is "busy".*--outcomes busy=/);
    expect(texts.read(text, { outcomes: { busy: 'fail' } }).history.typeAt(3)).toBe('fail');
  });

  it('may be in a flag with any name', () => {
    const text = calls(put('a', { good: true }), put('b', { good: false }));
    expect(texts.errorMessageOf(text)).toMatch(
      /"good" is true, and may hold the outcome.*--ignore-fields good/,
    );
    expect(texts.read(text, { ignoreFields: ['good'] }).history.typeAt(3)).toBe('ok');
  });

  it('leaves no nested field unreported', () => {
    const { notes } = texts.read(calls(put('a', { output: { status: 'ok', term: 3 }, trace: { id: 7 } })));
    const ignored = notes.find((note) => note.startsWith('ignored fields'));
    expect(ignored).toContain('"output.term"');
    expect(ignored).toContain('"trace.id"');
  });
});

describe('two CSV cells stay two values:', () => {
  it.each([
    ['007', '7'],
    ['1.0', '1'],
    ['0x10', '16'],
    ['9007199254740993', '9007199254740992'],
    ['True', 'true'],
    ['None', 'nil'],
    ['" a"', 'a'],
  ])('%s and %s', (first, second) => {
    const { history } = texts.read(
      `client,op,value,start,end\n0,write,${first},0,1\n0,write,${second},2,3\n`,
    );
    expect(history.valueAt(0)).not.toEqual(history.valueAt(2));
  });
});

describe('an ambiguous file', () => {
  const failed = put('b', { status: 'failed' });

  it('has the verdict that all its readings give', async () => {
    expect(await check(calls(put('a'), failed, get('a')))).toMatchObject({ valid: true });
    expect(await check(calls(put('a'), failed, get('c')))).toMatchObject({ valid: false });
  });

  it('is unknown if they differ, until an option decides', async () => {
    const text = calls(put('a'), failed, get('b'));
    const { valid, reasons } = await check(text);
    expect(valid).toBe('unknown');
    expect(reasons[0]).toContain('VALID with --outcomes failed=info, INVALID with --outcomes failed=fail');
    expect(await check(text, '--outcomes failed=fail')).toMatchObject({ valid: false });
  });

  it('may be one that records a timeout as fail', async () => {
    const history = (error) => calls(put('a'), put('b', { status: 'fail', error }), get('b'));
    expect((await check(history('i/o timeout'))).reasons[0]).toContain('VALID with --outcomes fail=info');
    expect(await check(history('i/o timeout'), '--outcomes fail=fail')).toMatchObject({ valid: false });
    expect(await check(history('read only'))).toMatchObject({ valid: false });
  });
});

describe('the option that decides', () => {
  const lock = (op, result) => ({ op, result });
  const got = (result) => ({ op: 'get', result });
  const unkeyed = { key: undefined };

  it.each([
    ['--outcomes pending=info', '--outcomes pending=value', [put('done'), got('done'), got('pending')]],
    ['--outcomes failed=info', '--outcomes failed=value', [put('a'), got('a'), got('failed')]],
    ['--outcomes result0=fail', '--outcomes result0=ok', [lock('acquire', 1), lock('acquire', 0)]],
    [
      '--outcomes resultnull=fail',
      '--outcomes resultnull=ok',
      [lock('acquire', 'OK'), lock('acquire', null)],
    ],
    [
      '--outcomes aborted=info',
      '--outcomes aborted=fail',
      [put('a', { status: 'aborted', error: 'AbortError' }), get('a')],
    ],
    [
      '--fields key=path',
      '--ignore-fields path',
      [
        put('a', { ...unkeyed, path: '/x' }),
        put('b', { ...unkeyed, path: '/y' }),
        get('a', { ...unkeyed, path: '/x' }),
      ],
    ],
    [
      '--ignore-fields table',
      '--fields key=table+key',
      [put('a', { table: 's' }), put('b', { table: 't' }), get('b', { table: 's' })],
    ],
  ])('is named: valid with %s, invalid with %s', async (valid, invalid, records) => {
    const text = calls(...records);
    const { reasons } = await check(text);
    expect(reasons[0]).toMatch(/^the verdict depends/);
    expect(reasons[0]).toContain(` VALID with ${valid}`);
    expect(reasons[0]).toContain(`INVALID with ${invalid}`);
    expect(await check(text, valid)).toMatchObject({ valid: true });
    expect(await check(text, invalid)).toMatchObject({ valid: false });
  });

  it('is not needed for an id of operations, or a timeout among results', async () => {
    const records = [put('a'), got('a'), got('timeout')].map((each, id) => ({ ...each, ...unkeyed, id }));
    expect(await check(calls(...records))).toMatchObject({ valid: true });
  });
});

describe('the number that an add returns', () => {
  const counted = (...results) =>
    calls(...results.map((result) => ({ op: 'add', value: 1, result })), { op: 'read', value: 2 });

  it('is checked as the new total', async () => {
    expect(await check(counted(1, 2))).toMatchObject({ valid: true });
    expect(await check(counted(1, 2), '--checker counter')).toMatchObject({ valid: true });
    expect(await check(counted(1, 1), '--outcomes addresult=value')).toMatchObject({ valid: false });
  });

  it('leaves the verdict open if it may be a lost update or an acknowledgement', async () => {
    const { valid, reasons } = await check(counted(1, 1));
    expect([valid, reasons[0]]).toEqual([
      'unknown',
      expect.stringContaining('VALID with --outcomes addresult=ok'),
    ]);
    expect(await check(counted(1, 1), '--outcomes addresult=ok')).toMatchObject({ valid: true });
  });

  it('is said to be taken as the new total, also if the increments have no amount', async () => {
    const history = calls(...[0, 1].map((result) => ({ op: 'incr', result })), { op: 'get', result: 2 });
    expect(await printed(history)).toContain('taken to return the new total; --outcomes addresult=ok');
    expect(await check(history, '--outcomes addresult=ok')).toMatchObject({ valid: true });
    expect(await check(history, '--outcomes addresult=value')).toMatchObject({ valid: 'unknown' });
  });

  it('is first offered as the output if its field has an unknown name', async () => {
    const steps = [
      { op: 'incrby', arg: 5, out: 5 },
      { op: 'incrby', arg: 3, out: 8 },
    ];
    const { reasons } = await check(calls(...steps, { op: 'get', arg: null, out: 8 }));
    expect(reasons[0]).toContain(': VALID with --fields output=out');
  });

  it('is no total if reads return sets', async () => {
    const adds = [5, 6].map((value) => ({ op: 'add', value, result: 1 }));
    expect(await check(calls(...adds, { op: 'read', value: [5, 6] }))).toMatchObject({ valid: true });
  });
});

describe('a caller that needs one reading', () => {
  it.each([
    [[put('a'), get('', { result: 'a' }), get('', { result: 'pending' })], 'ok', 'pending=value'],
    [[put(1), { op: 'cas', value: [2, 3], result: 0 }], 'ok', 'result0=ok'],
    [[put(1, { status: 'fail', error: 'deadline exceeded' })], 'fail', 'fail=fail'],
  ])('gets the literal one, with a note: %j', (records, type, choice) => {
    const { history, notes } = texts.read(calls(...records));
    expect(history.typeAt(history.length - 1)).toBe(type);
    expect(notes.at(-1)).toContain(`it is read as with --outcomes ${choice}`);
  });

  it('gets none for a word that names no outcome', () => {
    expect(() => texts.read(calls(put(1, { status: 'failed' })))).toThrow('which is ambiguous');
  });
});

describe('a file', () => {
  it('has a note on results that are not checked', () => {
    const { notes } = texts.read(calls(put(1, { result: 7 }), { op: 'add', value: 1, result: 1 }));
    expect(notes).toContain('results that are not checked: of put, add');
  });

  it('is rejected if only some times have a zone', () => {
    const text = calls(put('a', { start: '2024-01-01T10:00:00Z', end: '2024-01-01 10:00:01' }));
    expect(texts.errorMessageOf(text)).toMatch(/must be a time with a zone/);
  });

  it('is not merged with one in another unit', async () => {
    const user = new InProcessUser({
      'a.jsonl': calls(put('a', { start: 1700000001000, end: 1700000002000 })),
      'b.jsonl': calls(get(null, { start: 1700000003.5, end: 1700000004.5 })),
    });
    const { stderr } = await user.run('check a.jsonl b.jsonl --merge');
    expect(stderr).toContain('Unix times in milliseconds and in seconds');
  });
});

describe('a register', () => {
  const write = (value, key = 'x') => ({ op: 'write', key, value });
  const read = (value, key = 'x') => ({ op: 'read', key, value });

  it.each([
    ['anyInit', 'starts as 0', [read(0), write(1), read(1), write(0)]],
    ['anyInit', 'has old contents', [read(7), read(8, 'y'), write(1), read(1), read(8, 'y')]],
    ['numbersAsText', 'returns text', [write(5), read('5')]],
    [
      'numbersAsText',
      'returns numbers',
      [write('5'), { op: 'cas', value: [5, 6] }, read(6), write('7'), read(7)],
    ],
  ])('needs %s to decide if it %s', async (option, _, records) => {
    const text = calls(...records);
    const { valid, reasons } = await check(text);
    expect(valid).toBe('unknown');
    expect(reasons[0]).toContain(`INVALID with -o ${option}=false, VALID with -o ${option}=true`);
    expect(await check(text, `-o ${option}=true`)).toMatchObject({ valid: true });
    expect(await check(text, `-o ${option}=false`)).toMatchObject({ valid: false });
  });

  it.each([
    ['changes before any write', [read(7), read(8), write(1)]],
    ['returns its old contents again', [read('7'), read('7'), write(1), read('1'), read('7')]],
    ['is null on another key', [read(7), read(7), read(null, 'y'), write(1)]],
    ['once returns what was never written', [write(1), read(7)]],
    ['returns a later write', [read(7), read(7), write(7)]],
    ['returns other text', [write(5), read('05')]],
  ])('is invalid if it %s', async (_, records) => {
    expect(await check(calls(...records))).toMatchObject({ valid: false });
  });

  it('that may start as any value does not start as one that a failed cas rules out', async () => {
    const failed = { op: 'cas', value: [1, 2], status: 'mismatch', error: 'precondition-failed' };
    const options = '-o anyInit=true,failObserves=true';
    expect(await check(calls(failed, read(3)), options)).toMatchObject({ valid: true });
    expect(await check(calls(failed, read(1)), options)).toMatchObject({ valid: false });
  });
});

describe('check', () => {
  it('finds a stale read that only the merged files show, and suggests merging', async () => {
    const user = new InProcessUser({
      'a.jsonl': calls(put('a', { client: 0 }), get('a', { client: 0 })),
      'b.jsonl': calls(
        get(null, { client: 1, start: 50, end: 55 }),
        put('b', { client: 1, start: 60, end: 65 }),
        get('b', { client: 1, start: 70, end: 75 }),
      ),
    });
    const apart = await user.runJson('check a.jsonl b.jsonl --no-report');
    expect(apart).toMatchObject({ valid: true, notes: [expect.stringContaining('--merge')] });
    expect(await user.runJson('check a.jsonl b.jsonl --merge --no-report')).toMatchObject({ valid: false });
  });

  it('previews the first operations', async () => {
    const { preview } = await check(calls(put('a', { timeout: true }), get('a'), get('a')), '--preview 2');
    expect(preview).toMatchObject([
      { f: 'put', key: 'x', value: 'a', outcome: 'info' },
      { f: 'get', key: 'x', outcome: 'ok', result: 'a' },
    ]);
  });

  it('searches transactions that repeat their writes', async () => {
    const txns = (...texts) =>
      calls(...texts.map((text) => ({ op: 'txn', key: undefined, value: JSON.parse(text) })));
    const writes = ['[["w", "k", 1]]', '[["r", "k", 1], ["w", "k", 2]]', '[["w", "k", 1]]'];
    expect(await check(txns(...writes, '[["r", "k", 1]]'))).toMatchObject({ valid: true });
    expect(await check(txns(...writes, '[["r", "k", 2]]'))).toMatchObject({ valid: false });
  });

  it('reads a log of calls and returns, unless a word has no known meaning', async () => {
    const log = 't1 call write 4\nt1 return write ok\nt2 call cas 3 5\nt2 return cas false\nt2 call read\n';
    expect(await check(`${log}t2 return read 4\n`)).toMatchObject({ valid: true, format: 'call-log' });
    expect(await check(`${log}t2 return read 5\n`)).toMatchObject({ valid: false });
    expect(texts.errorMessageOf('1 Call Write x 5\n')).toMatch(/line 1: the meaning of the values/);
  });

  it('says why no checker fits transactions whose writes hide their values', async () => {
    const txn = { op: 'txn', key: undefined, value: JSON.parse('[["r", "k", 1], ["w", "k", "k"]]') };
    const { stderr } = await new InProcessUser({ history: calls(txn, txn, txn) }).run('check history');
    expect(stderr).toContain('writes whose values are unique for each key');
  });
});

describe("a line of Jepsen's log has the value that EDN gives it:", () => {
  it.each(['nil', '0', '42', '-1', '[1 2]', '[1 nil]', '[1 2 3]', '1.5', '9007199254740993'])(
    '%s',
    (value) => {
      const edn = texts.read(`{:process 0, :type :invoke, :f :add, :value ${value}}\n`).history;
      expect(eventLines(texts.read(`0\t:invoke\t:add\t${value}\n`).history)).toEqual(eventLines(edn));
    },
  );
});
