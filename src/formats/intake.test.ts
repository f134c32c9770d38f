/** What a format leaves ambiguous: keys inside values, lagging timestamps, missing processes, and faults. */
import { afterAll, describe, expect, it } from 'vitest';
import type { KeyTuplesOption } from './key-tuples.ts';
import { eventLines, Texts } from './testing/texts.ts';

const texts = new Texts();
afterAll(() => texts.remove());

/** Jepsen operations in shorthand: `0 invoke read [x nil]`, with an optional time after `@`. */
function ednOf(...ops: readonly string[]): string {
  return ops
    .map((op) => {
      const [, process, type, f, value, time] = /^(\S+) (\S+) (\S+) (.*?)(?: @(\S+))?$/.exec(op)!;
      const at = time === undefined ? '' : `, :time ${time}`;
      return `{:process ${process}, :type :${type}, :f :${f}, :value ${value}${at}}\n`;
    })
    .join('');
}

const CAVEAT =
  'every value is a pair, but nothing shows that these are [key value] tuples; --key-tuples yes takes them apart';
const NO_TIMES = 'there are no times: the order of the operations is taken as time, 1 ms each';

describe('[key value] tuples', () => {
  const read = (keyTuples: KeyTuplesOption, ...ops: readonly string[]) => {
    const { history, notes } = texts.read(ednOf(...ops), { keyTuples });
    return { eventLines: eventLines(history), notes: notes.filter((note) => note !== NO_TIMES) };
  };
  const READ = ['0 invoke read [:x nil]', '0 ok read [:x 1]'];
  const CAS = ['0 invoke cas [1 2]', '0 ok cas [1 2]'];
  const KEYED_CAS = ['0 invoke cas [7 [1 2]]', '0 info cas nil'];

  it('are inferred from a read of nil, or from a nested pair', () => {
    expect(read('auto', ...READ)).toEqual({
      eventLines: ['0 invoke read null key "x"', '0 ok read 1 key "x"'],
      notes: ['values are [key value] tuples: 1 independent key'],
    });
    expect(read('auto', ...KEYED_CAS)).toEqual({
      eventLines: ['0 invoke cas [1,2] key 7', '0 info cas null key 7'],
      notes: ['values are [key value] tuples: 1 independent key'],
    });
  });

  it('apply to all operations, including earlier ones', () => {
    const { eventLines, notes } = read('auto', '1 invoke write [:y 3]', '1 ok write [:y 3]', ...READ);
    expect(eventLines[0]).toBe('1 invoke write 3 key "y"');
    expect(notes).toEqual(['values are [key value] tuples: 2 independent keys']);
  });

  it('are ambiguous if every value is a pair and there is no other evidence', () => {
    expect(read('auto', ...CAS)).toEqual({
      eventLines: ['0 invoke cas [1,2]', '0 ok cas [1,2]'],
      notes: [CAVEAT],
    });
  });

  it('reject a non-pair value or a write with another key, and are ruled out by an explicit key', () => {
    const ends = ['1 invoke write [:x 1]', '1 ok write [:y 1]'];
    expect(() => read('auto', ...READ, '1 invoke write 5')).toThrow('line 3: the value of write is 5');
    expect(() => read('auto', '1 invoke write 5', ...READ)).toThrow('line 1: the value of write is 5');
    expect(() => read('auto', ...READ, ...ends)).toThrow('line 4: the value of write is ["y",1]');
    expect(() => read('auto', '1 invoke read [:x nil]', '1 ok read [:x 1 2]')).toThrow(
      'line 2: the value of read',
    );
    const keyed = ednOf(...READ).replaceAll(':f', ':key 5, :f');
    expect(eventLines(texts.read(keyed).history)[0]).toBe('0 invoke read ["x",null] key 5');
    const micros = '0 invoke txn [[:append 1 2] [:r 1 nil]]';
    expect(read('auto', micros)).toEqual({
      eventLines: ['0 invoke txn [["append",1,2],["r",1,null]]'],
      notes: [],
    });
  });

  it('can be forced on or off', () => {
    expect(read('yes', ...CAS).eventLines).toEqual(['0 invoke cas 2 key 1', '0 ok cas 2 key 1']);
    expect(read('no', ...READ)).toEqual({
      eventLines: ['0 invoke read ["x",null]', '0 ok read ["x",1]'],
      notes: [],
    });
    expect(texts.errorMessageOf(ednOf(...READ, '1 invoke write 5'), { keyTuples: 'yes' })).toBe(
      'line 3: the value of write is 5, and not a [key value] tuple',
    );
  });

  it('do not apply to nemesis operations', () => {
    expect(read('yes', ':nemesis info kill :n1', ...READ, ':nemesis info kill nil').eventLines).toEqual([
      'nemesis invoke kill "n1"',
      '0 invoke read null key "x"',
      '0 ok read 1 key "x"',
      'nemesis info kill null',
    ]);
  });
});

describe('times', () => {
  const READ = ['0 invoke read nil @1000', '1 invoke read nil @400', '0 ok read 1 @1200'];

  it('that lag slightly follow the line order', () => {
    const { history, notes } = texts.read(ednOf(...READ));
    expect([...history].map(({ timeNs }) => timeNs)).toEqual([1000, 1000, 1200]);
    expect(notes).toEqual([
      'times earlier than the line above: 1, by at most 0.001 ms; the order of the lines counts, as in Jepsen',
    ]);
  });

  it('that lag by more contradict the line order', () => {
    const far = ednOf('0 invoke read nil @100000402', '1 invoke read nil @401');
    expect(texts.errorMessageOf(far)).toBe(
      'line 2: time runs backwards: 401 comes after 100000402 ' +
        '(--ignore-times takes the order of the lines, --sort-by-time that of the times)',
    );
    expect(texts.read(far.replace('402', '401')).history.length).toBe(2);
    expect([...texts.read(far, { ignoreTimes: true }).history].map(({ timeNs }) => timeNs)).toEqual([0, 1e6]);
  });

  it('may not lag in JSON Lines, where they are not taken ahead of the write', () => {
    const line = (time: number, process: number) =>
      `${JSON.stringify({ type: 'invoke', process, f: 'read', time })}\n`;
    expect(texts.errorMessageOf(line(2, 0) + line(1, 1))).toMatch(
      /^line 2: time runs backwards: 1 comes after 2/,
    );
  });

  it('must be on all operations or none, as the first decides', () => {
    expect(texts.errorMessageOf(ednOf('0 invoke read nil @5', '0 ok read 1'))).toMatch(
      /^line 2: "time" is missing/,
    );
    const { history, notes } = texts.read(ednOf('0 invoke read nil @-1', '0 ok read 1 @-1'));
    expect([...history].map(({ timeNs }) => timeNs)).toEqual([0, 1e6]);
    expect(notes).toEqual([NO_TIMES]);
  });

  it('may be nanoseconds since 1970', () => {
    const { history } = texts.read(
      ednOf('0 invoke read nil @1700000000000000000', '0 ok read 1 @1700000000000001024'),
    );
    expect(history.timeNsAt(1) - history.timeNsAt(0)).toBe(1024);
  });
});

describe('a missing process', () => {
  it('is skipped on an invocation', () => {
    const { history, notes } = texts.read(
      ednOf('nil invoke write 1', 'nil invoke write 2', '0 invoke read nil'),
    );
    expect(eventLines(history)).toEqual(['0 invoke read null']);
    expect(notes).toContain('invocations whose process is null are skipped, as in Jepsen: 2');
  });

  it('is rejected on a completion', () => {
    expect(texts.errorMessageOf(ednOf('nil invoke write 1', 'nil ok write 1'))).toBe(
      'line 2: "process" is null; it must be an integer from 0 or "nemesis"',
    );
    expect(texts.errorMessageOf(`${ednOf('0 invoke read nil')}{:type :ok, :f :read}`)).toMatch(
      /^line 2: "process" is missing/,
    );
  });
});

describe('faults', () => {
  it('start and end with info events, or are ended by the next one', () => {
    const { history, notes } = texts.read(
      ednOf(
        ':nemesis info start nil',
        ':nemesis info stop nil',
        ':nemesis info stop :done',
        ':nemesis info start nil',
      ),
    );
    expect(eventLines(history)).toEqual([
      'nemesis invoke start null',
      'nemesis info start null',
      'nemesis invoke stop null',
      'nemesis info stop "done"',
      'nemesis invoke start null',
    ]);
    expect(notes).toContain(
      'nemesis operations whose start is logged as "info" rather than "invoke", as is usual in Jepsen: 3',
    );
    expect(notes).toContain(
      'nemesis operations without a completion, assumed to end when the next one starts: 1',
    );
  });
});
