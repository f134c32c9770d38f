/** Every format: its detection, its parsed history, and its independence of chunking. */
import { afterAll, describe, expect, it } from 'vitest';
import { sample } from '../../test/tiers.ts';
import { FORMAT_NAMES, FORMATS, formatNamed } from './read.ts';
import { SAMPLES } from './testing/samples.ts';
import { eventLines, Texts } from './testing/texts.ts';

const texts = new Texts();
afterAll(() => texts.remove());

describe.each(FORMAT_NAMES)('a text in the format %s', (name) => {
  const text = SAMPLES[name];
  const { history, notes, realtime, durations } = texts.read(text);

  it('is detected from its content, regardless of line endings, whitespace and a byte order mark', () => {
    expect(texts.read(text).format).toBe(name);
    expect(texts.read(`\uFEFF\n  \n${text}`).format).toBe(name);
    expect(eventLines(texts.read(text.replaceAll('\n', '\r')).history)).toEqual(eventLines(history));
    const windows = texts.read(text.replaceAll('\n', '\r\n'));
    expect({ format: windows.format, eventLines: eventLines(windows.history) }).toEqual({
      format: name,
      eventLines: eventLines(history),
    });
  });

  it('reads the same in chunks of any size', () => {
    const whole = { history: [...history], notes, realtime, durations, format: name };
    const sizes = Array.from({ length: Buffer.byteLength(text) + 1 }, (_, i) => i + 1);
    // Chunks of one byte end at every position of the text.
    for (const chunkBytes of [...sizes.slice(0, 16), ...sample(sizes.slice(16), 24)]) {
      const read = texts.read(text, { chunkBytes });
      expect({ ...read, history: [...read.history] }).toEqual(whole);
    }
  });

  it('can be selected explicitly', () => {
    expect(texts.read(text, { format: name }).format).toBe(name);
    if (name === 'etcd' || name === 'porcupine-json') {
      expect(texts.errorMessageOf(text, { ignoreTimes: true })).toMatch(/ordered only by their times/);
      return;
    }
    expect([...texts.read(text, { ignoreTimes: true }).history].map(({ timeNs }) => timeNs)).toEqual(
      [...history].map((_, i) => i * 1e6),
    );
  });
});

describe('the parsed history', () => {
  const historyOf = (name: keyof typeof SAMPLES) => texts.read(SAMPLES[name]);

  it('of JSON Lines is unchanged', () => {
    const { history, notes } = historyOf('jsonl');
    expect(notes).toEqual([]);
    expect(eventLines(history)).toEqual([
      '0 invoke write "ä \\"1\\"" key "x"',
      '0 ok write "ä \\"1\\"" key "x"',
      'nemesis invoke kill ["n1"]',
      'nemesis info kill {"killed":["n1"]}',
      '1 invoke read null key "x"',
      '1 fail read null key "x" error unavailable',
    ]);
  });

  it("of Jepsen's EDN has strings for keywords, and faults with a start and an end", () => {
    const { history, notes, realtime } = historyOf('edn');
    expect(eventLines(history)).toEqual([
      '0 invoke txn [["append","x",1],["r",2,null]]',
      '0 ok txn [["append","x",1],["r",2,[1,2,3]]]',
      'nemesis invoke start {"nodes":["n1","n2"]}',
      'nemesis info start "€ \\\\ A"',
      '1 invoke txn [["r","x",null]]',
      '1 info txn [["r","x",null]] error ["timeout","no answer"]',
    ]);
    expect([...history].map(({ timeNs }) => timeNs)).toEqual([10, 20, 30, 40, 50, 60]);
    expect(notes).toEqual([
      'nemesis operations whose start is logged as "info" rather than "invoke", as is usual in Jepsen: 1',
    ]);
    expect(realtime).toBe(true);
  });

  it("of elle-cli's JSON has names without colons, and txn as the function of transactions", () => {
    const { history, notes } = historyOf('elle-json');
    expect(eventLines(history)).toEqual([
      '0 invoke txn [["append","k}",1],["r",2,null]]',
      '0 ok txn [["append","k}",1],["r",2,[1,2]]]',
      '1 invoke txn [["r",2,null]]',
      '1 fail txn [["r",2,null]] error conflict',
    ]);
    expect(notes).toEqual([
      'there are no times: the order of the operations is taken as time, 1 ms each',
      'operations without a name (f) are transactions: they are named txn',
    ]);
  });

  it("of Jepsen's log includes only the operation lines", () => {
    const { history, notes } = historyOf('jepsen-log');
    expect(eventLines(history)).toEqual([
      '0 invoke write 4',
      '0 ok write 4',
      '1 invoke cas [4,1]',
      'nemesis invoke start "cut [ü]"',
      '1 fail cas [4,1] error no-reason',
      '2 invoke read null',
      '2 info read null error timed-out',
    ]);
    expect(notes).toContain(
      'a failed cas is taken to have had no effect; only with -o failObserves=true must it have found another value',
    );
    expect(notes).toContain('lines without an operation were skipped: 1');
  });

  it("of Porcupine's text has keys", () => {
    expect(eventLines(historyOf('porcupine-kv').history)).toEqual([
      '0 invoke append "x 0 ø y" key "7"',
      '0 ok append "x 0 ø y" key "7"',
      '1 invoke get null key "7"',
      '1 ok get "x 0 ø y" key "7"',
    ]);
  });

  it("of Plume's text has one process per session, initial reads, and aborted transactions", () => {
    const { history, notes, realtime } = historyOf('plume');
    expect(eventLines(history)).toEqual([
      '0 invoke txn [["w",1,5],["r",2,null]]',
      '1 invoke txn [["w",1,6]]',
      '0 ok txn [["w",1,5],["r",2,null]]',
      '1 ok txn [["w",1,6]]',
      '1 invoke txn [["r",1,null]]',
      '1 ok txn [["r",1,5]]',
      '1 invoke txn [["w",3,9]]',
      '1 fail txn [["w",3,9]]',
    ]);
    expect(realtime).toBe(false);
    expect(notes).toEqual([
      'sessions, each taken as a process: 2; between them the order means nothing',
      'a read of 0 is taken as the initial state, null, if 0 was never written',
      'aborted operations (transaction -1), each taken as a transaction of its own that failed: 1',
    ]);
  });

  it("of AWDIT's text has one process per session", () => {
    const { history, realtime } = historyOf('awdit');
    expect(eventLines(history)).toEqual([
      '0 invoke txn [["r",1,null],["w",2,7]]',
      '1 invoke txn [["r",2,null]]',
      '0 ok txn [["r",1,0],["w",2,7]]',
      '1 ok txn [["r",2,7]]',
      '0 invoke txn [["w",1,1]]',
      '0 ok txn [["w",1,1]]',
    ]);
    expect(realtime).toBe(false);
  });
});

describe('recognition', () => {
  it('falls back to the file name if there are no operations', () => {
    expect(texts.read('', { name: 'empty.edn' })).toMatchObject({ format: 'edn', notes: [] });
    expect(texts.read(' \n\n', { name: 'empty' }).format).toBe('jsonl');
    expect(texts.read('[]', { name: 'empty.json' }).format).toBe('elle-json');
    expect(texts.read('; nothing yet\n()', { name: 'empty' }).history.length).toBe(0);
  });

  it("reports the fields that other tools' objects lack", () => {
    const other =
      '{"type":"invoke","process":0,"f":"read"}\n{"type":"ok","process":0,"f":"read","value":1}\n';
    const { format, history } = texts.read(other);
    expect({ format, eventLines: eventLines(history) }).toEqual({
      format: 'elle-json',
      eventLines: ['0 invoke read null', '0 ok read 1'],
    });
  });

  it('rejects an unrecognized format', () => {
    expect(texts.errorMessageOf('once upon a time')).toBe(
      `FILE looks like none of the formats that are read: ${FORMAT_NAMES.join(', ')}; --format says which it is. ` +
        'Line 1 is neither an operation nor a header: once upon a time',
    );
    expect(texts.errorMessageOf(Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0, 1, 2))).toBe('FILE is not text');
    expect(texts.errorMessageOf('JEPSEN\0\0\0')).toBe(
      "FILE is not text but a binary file of Jepsen's store; check the history.edn beside it",
    );
  });

  it('looks up formats by name, and suggests the nearest', () => {
    expect(formatNamed('edn')).toBe('edn');
    expect(() => formatNamed('end')).toThrow('unknown format "end"; did you mean "edn"?');
    for (const { about, title } of Object.values(FORMATS)) expect(about.length).toBeGreaterThan(title.length);
  });
});
