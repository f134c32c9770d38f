/**
 * Malformed histories through the CLI. Each gives a one-line error with the line number and exit code 254, or
 * `unknown` with a reason and exit code 2. None crashes or is reported as valid.
 */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { EDN, INVOKE, LOG, lines, OK, op, pair, READ } from './op-lines.ts';

interface Wrong {
  readonly text: string | Uint8Array;
  /** The file name; defaults to `a.jsonl`. */
  readonly file?: string;
  /** Options of `check`. */
  readonly words?: string;
  readonly says: RegExp;
}

const edn = { file: 'a.edn' };
const ENDLESS = 'a'.repeat(40 << 20);
const DEEP = op({ type: 'invoke' }).replace(':1,', `:${'['.repeat(300)}${']'.repeat(300)},`);
const BACKWARDS = lines(op({ type: 'invoke', time: 9 }), OK);
const INDICES = lines(op({ type: 'invoke', index: 7 }), op({ type: 'ok', index: 6 }));
const OTHER_KEY = lines(op({ type: 'invoke', key: 'x' }), op({ type: 'ok', key: 'y' }));
const HALF_CHARACTER = Buffer.from(lines(INVOKE) + op({ type: 'ok', value: 'ä' })).subarray(0, -11);
const NAME_TWICE = `${op({ type: 'invoke' }).slice(0, -1)},"type":"ok"}`;
const UTF_16 = Buffer.from(INVOKE, 'utf16le');

const REFUSED: Readonly<Record<string, Wrong>> = {
  'cut off in a map': {
    ...edn,
    text: `[${EDN}{:type :ok`,
    says: /line 2: the text ends inside .*; } is missing/,
  },
  'cut off in a string': {
    ...edn,
    text: `[${EDN}{:e "time`,
    says: /line 2: the text ends inside a string; }/,
  },
  'cut off in a vector': { ...edn, text: `[${EDN}`, says: /line 1: the text ends before the ] of its list/ },
  'cut off in a list': { text: `[${INVOKE},`, says: /line 1: the text ends inside the list: it was cut off/ },
  'cut off above the last line': { text: lines(INVOKE, OK.slice(0, -5), READ), says: /line 2: not JSON: / },
  'cut off in a session': { text: 'w(1,2,3,4)\nr(1,2', says: /line 2: not w\(key,value,.*\): r\(1,2/ },
  'in another order': {
    text: lines(OK, INVOKE),
    says: /line 1: process 0 ends write .*, which it never invoked/,
  },
  'with indices that fall': {
    text: INDICES,
    says: /line 2: "index" 6 comes after 7; sort the lines, or ignore indices/,
  },
  'with times that fall': {
    text: BACKWARDS,
    says: /line 2: time runs backwards: 2 comes after 9 \(--ignore-/,
  },
  'with an end too many': {
    text: lines(INVOKE, OK, OK),
    says: /line 3: process 0 ends write .*, which it never/,
  },
  'with two at once': {
    text: lines(INVOKE, INVOKE),
    says: /line 2: process 0 invokes write while its write is/,
  },
  'with the end of another': {
    text: `${INVOKE}\n${op({ type: 'ok', f: 'read' })}`,
    says: /line 2: .* invoked is w/,
  },
  'with the key of another': { text: OTHER_KEY, says: /line 2: process 0 ends write with key y, not x/ },
  'of an unknown type': {
    text: op({ type: 'invok' }),
    says: /line 1: "type" is "invok"; it must be one of invoke,/,
  },
  'of no type': {
    text: lines(INVOKE, op({})),
    says: /line 2: "type" is missing; it must be one of invoke, ok, fail, info/,
  },
  'of an odd process': {
    text: op({ type: 'invoke', process: 1.5 }),
    says: /line 1: "process" is 1.5; it must be/,
  },
  'of a huge process': {
    text: op({ type: 'invoke', process: 1e99 }),
    says: /line 1: "process" is 1e\+99; it must/,
  },
  'of no function': {
    text: op({ type: 'invoke', f: 5 }),
    says: /line 1: "f" is 5; it must be the name of a/,
  },
  'at no time': {
    text: `${INVOKE}\n${op({ type: 'ok', time: 'soon' })}`,
    says: /line 2: "time" is "soon"; it/,
  },
  'of an odd key': {
    text: op({ type: 'invoke', key: {} }),
    says: /line 1: "key" is {}; it must be a string or/,
  },
  'nested too deep': { text: DEEP, says: /line 1: values are nested deeper than 200/ },
  'discarded too deep': {
    ...edn,
    text: `{:a ${'#_ '.repeat(1e5)}1}`,
    says: /line 1: values are nested deeper/,
  },
  'on an endless line': {
    text: ENDLESS,
    says: /line 1: one operation, or one line, is longer than 16777216 /,
  },
  'with a name twice': { text: NAME_TWICE, says: /line 1: an object has the same name twice/ },
  'with a key twice': {
    ...edn,
    text: EDN.replace('}', ', :f :r}'),
    says: /line 1: a map has the key "f" twice/,
  },
  'with a column twice, after two columns without a name': {
    file: 'a.csv',
    text: 'type,,,process,f,value,f\n',
    says: /line 1: the header has the column "f" twice/,
  },
  'with a nameless colon': { ...edn, text: '{: 1}', says: /line 1: a colon without a name/ },
  'that is a number': { file: 'a.json', text: '42', says: /line 1: not an operation but 42/ },
  'that is prose': {
    file: 'a',
    text: 'once upon a time',
    says: /a looks like none of the formats that are read: etcd/,
  },
  'that is another log': {
    file: 'a.log',
    text: 'INFO starting\n',
    says: /no line up to here holds an operation: pro/,
  },
  'that is an image': { text: Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0, 1), says: /a\.jsonl is not text$/ },
  'that is compressed': {
    text: Uint8Array.of(0x1f, 0x8b, 8, 0),
    says: /is a damaged gzip file/,
  },
  'that is UTF-16': { text: UTF_16, says: /it may be UTF-16 without a byte order mark/ },
  'of a strange function': {
    text: pair({ f: 'dance' }),
    says: /no checker is known .* operations dance with values such as dance 1; name one/,
  },
  'in an uncertain unit, for a checker with a time bound': {
    text: lines(INVOKE, OK),
    words: '--checker staleness -o boundMs=5',
    says: /staleness measures durations, but the unit of the times is not certain; give it with --time-unit/,
  },
  'without times, for such a checker': {
    text: LOG,
    words: '--checker staleness -o boundMs=5',
    says: /staleness measures durations, but the history has no times/,
  },
  'of records that name a key under an unknown name': {
    text: pair({ value: { id: 'a', n: 1 } }) + op({ type: 'invoke', f: 'read', value: { id: 'a' }, time: 3 }),
    says: /no checker is known to fit the operations write, read with values such as write \{"id"/,
  },
  'in another format': {
    text: INVOKE,
    words: '--format edn',
    says: /line 1: .* \(not edn\? the text looks like jsonl\)/,
  },
  'in no format': {
    text: INVOKE,
    words: '--format json',
    says: /unknown format "json"; did you mean "jsonl"\?/,
  },
  'without tuples': {
    text: INVOKE,
    words: '--key-tuples yes',
    says: /line 1: the value of write is 1, and not a \[k/,
  },
  'with odd tuples': {
    text: INVOKE,
    words: '--key-tuples may',
    says: /unknown value of --key-tuples "may"; there/,
  },
  'of a log whose operation has no value': {
    text: 'INFO  jepsen.util - 0\t:invoke\t:read\t;nothing\n',
    file: 'a.log',
    says: /line 1: the operation has no value; an absent value must be written as nil/,
  },
};

describe.concurrent('a history is rejected', () => {
  it.each(Object.entries(REFUSED))('%s', async (_, { text, file = 'a.jsonl', words = '', says }) => {
    const user = new InProcessUser({ [file]: text });
    const { exitCode, stdout, stderr } = await user.run(`check ${file} ${words}`);
    const complaint = stderr.split('\n').at(-1);
    expect(complaint).toMatch(says);
    expect(complaint).toMatch(/^faultline: /);
    expect({ exitCode, stdout }).toEqual({ exitCode: 254, stdout: '' });
    expect(() => user.runs()).toThrow();
  });
});

const UNKNOWN: Readonly<Record<string, Wrong>> = {
  empty: { text: '', says: /\? the history has no client operations, so there is nothing to check/ },
  'an empty list': { ...edn, text: '[]', says: /no client operations/ },
  'of faults only': {
    text: op({ type: 'invoke', process: 'nemesis', f: 'kill' }),
    says: /no client operations/,
  },
  'whose only completion is cut off in a character': { text: HALF_CHARACTER, says: /\? linearizable: / },
  'without a completion': { text: lines(INVOKE, READ), says: /\? linearizable: / },
  'of values that are no cas': {
    text: pair({ f: 'cas', value: 3 }),
    says: /\? linearizable: .*operation 0.* cas /,
  },
  'of another kind': {
    text: pair({}),
    words: '--checker set',
    says: /\? set: operation 0, a write, is neither an/,
  },
};

describe.concurrent('a history is unknown', () => {
  it.each(Object.entries(UNKNOWN))('%s', async (_, { text, file = 'a.jsonl', words = '', says }) => {
    const { exitCode, stdout } = await new InProcessUser({ [file]: text }).run(
      `check ${file} --no-report ${words}`,
    );
    expect(stdout).toMatch(/^UNKNOWN {2}a\./);
    expect(stdout).toMatch(says);
    expect(exitCode).toBe(2);
  });
});
