/** `faultline check` on histories of other tools: parsing, reporting, and paths that are not files. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { EDN, INVOKE, lines, OK, op, pair, READ, LOG as WRITE_LOG } from './op-lines.ts';

/** A history is valid only if something has observed its write. */
const SEEN = pair({ f: 'read', time: 5 });
const LOG = WRITE_LOG + WRITE_LOG.replaceAll(':write', ':read');

describe.concurrent('a history is read', () => {
  it.each(
    Object.entries({
      'with a byte order mark, and lines of Windows': `\ufeff${(lines(INVOKE, OK) + SEEN).replaceAll('\n', '\r\n')}`,
      'with an operation that never ended': lines(INVOKE, OK, READ) + SEEN,
      'with blank lines between': `\n${INVOKE}\n\n  \n${OK}\n${SEEN.trim()}`,
      'without times': (lines(INVOKE, OK) + SEEN).replace(/,"time":\d/g, ''),
    }),
  )('%s', async (_, text) => {
    const { exitCode, stdout } = await new InProcessUser({ 'a.jsonl': text }).run(
      'check a.jsonl --no-report',
    );
    expect(stdout).toMatch(/^VALID {2}a\.jsonl\n {2}✓ linearizable: /);
    expect(exitCode).toBe(0);
  });

  it('with distinct numbers that JSON would round to the same value', async () => {
    const written = lines(INVOKE, OK).replace(/"value":1/g, '"value":9007199254740993');
    const read = op({ type: 'ok', process: 1, f: 'read', time: 4 });
    const text = written + lines(READ, read.replace('"value":1', '"value":9007199254740992'));
    const { exitCode, stdout } = await new InProcessUser({ 'a.jsonl': text }).run(
      'check a.jsonl --no-report',
    );
    expect(stdout).toMatch(/read .*9007199254740992/);
    expect(exitCode).toBe(1);
  });

  it('with its timestamps, or in line order', async () => {
    const text = lines(op({ type: 'invoke', time: 9 }), OK) + SEEN;
    const user = new InProcessUser({ 'a.jsonl': text });
    const answer = await user.runJson('check a.jsonl --ignore-times --no-report');
    expect(answer).toMatchObject({ valid: true, lines: 4, report: null });
    expect(answer.notes).toContain(
      'recorded times are ignored: the order of the operations is taken as time, 1 ms each',
    );
  });
});

describe.concurrent('a path that is not a history file', () => {
  it('is reported if it does not exist', async () => {
    const { exitCode, stderr } = await new InProcessUser().run('check gone');
    expect(stderr).toMatch(/there is no file gone, and there is no run "gone" in runs/);
    expect(exitCode).toBe(254);
  });

  it('is read if it is a Jepsen store directory', async () => {
    const user = new InProcessUser();
    mkdirSync(path.join(user.dir, 'store'));
    user.write('store/history.edn', EDN);
    expect(await user.runJson('check store --no-report')).toMatchObject({ format: 'edn', run: null });
  });

  it('is rejected if it is any other directory', async () => {
    const { exitCode, stderr } = await new InProcessUser().run('check .');
    expect(stderr).toMatch(/\. is not a run: it has no scenario\.json/);
    expect(exitCode).toBe(254);
  });
});

describe('a failed cas in a log', () => {
  it('is an observation only on request', async () => {
    const text = [
      'invoke :write 6',
      'ok :write 6',
      'invoke :cas [6 7]',
      'fail :cas [6 7]',
      'invoke :read nil',
      'ok :read 6',
    ];
    const user = new InProcessUser({ 'a.log': text.map((line) => `0 :${line}\n`).join('') });
    expect((await user.run('check a.log --no-report')).exitCode).toBe(0);
    expect((await user.run('check a.log --no-report -o failObserves=true')).exitCode).toBe(1);
  });
});

describe('several histories', () => {
  it('are all checked, although one is rejected, and each gets its own report', async () => {
    const user = new InProcessUser({ 'a,b.log': LOG, 'bad.edn': '{:type', 'history.txt': LOG });
    mkdirSync(path.join(user.dir, 'other'));
    user.write('other/history.txt', LOG);
    const answer = await user.runJson('check bad.edn a,b.log history.txt other/history.txt');
    expect(answer).toMatchObject({
      exitCode: 254,
      valid: 'unknown',
      histories: [
        { history: 'bad.edn', error: { code: 'malformed-history' } },
        ...Array(3).fill({ valid: true }),
      ],
    });
    expect(user.runs()).toEqual(
      ['a,b.log', 'history.txt-1', 'history.txt-2'].map((stem) => `${stem}.report.html`),
    );
  });

  it('report a misspelled checker once', async () => {
    const user = new InProcessUser({ 'a.log': LOG, 'b.log': LOG });
    const { exitCode, stderr } = await user.run('check a.log b.log --checker linearisable');
    expect(exitCode).toBe(254);
    expect(stderr.match(/unknown checker/g)).toHaveLength(1);
  });
});

describe('an assumption about the input', () => {
  it('is reported on the console, in JSON and in the report', async () => {
    const user = new InProcessUser({ 'a.log': LOG });
    const said = [
      "read as Jepsen's log (jepsen-log)",
      'there are no times: the order of the operations is taken as time, 1 ms each',
      'the operations (write, read) suggest: linearizable (model cas-register); --checker and --model choose others',
    ];
    expect((await user.run('check a.log --no-report')).stderr.split('\n')).toEqual(said);
    const answer = await user.runJson('check a.log');
    expect(answer).toMatchObject({ valid: true, format: 'jepsen-log', notes: said, run: null, lines: 4 });
    const page = user.read('runs', path.basename(String(answer.report)));
    for (const sentence of said) expect(page).toContain(sentence.replaceAll("'", '&#x27;'));
  });
});
