/** `faultline export`: converts runs and files for other tools, to standard output or a file, and back. */
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { INVOKE, KEYED, LOG, lines, OK } from './op-lines.ts';

describe.concurrent('a file is exported', () => {
  it("as Jepsen's EDN, to standard output", async () => {
    const { exitCode, stdout, stderr } = await new InProcessUser({ 'a.jsonl': KEYED }).run('export a.jsonl');
    expect(stdout).toBe(
      [
        '{:index 0, :type :invoke, :process 0, :f :write, :value ["x" 1], :time 1}',
        '{:index 1, :type :ok, :process 0, :f :write, :value ["x" 1], :time 1}',
        '{:index 2, :type :invoke, :process 1, :f :cas, :value ["y" [1 2]], :time 1}',
        '{:index 3, :type :info, :process 1, :f :cas, :value ["y" [1 2]], :time 5, :error :timed-out}',
      ].join('\n'),
    );
    expect(stderr).toMatch(
      /keys are written as \[key value] tuples, which faultline reads with --key-tuples yes/,
    );
    expect(exitCode).toBe(0);
  });

  it('as JSON Lines, from the log of another tool', async () => {
    const { stdout } = await new InProcessUser({ 'a.log': LOG }).run('export a.log --format jsonl');
    expect(stdout.split('\n').map((line) => JSON.parse(line))).toEqual([
      { index: 0, type: 'invoke', process: 0, f: 'write', value: 1, time: 0 },
      { index: 1, type: 'ok', process: 0, f: 'write', value: 1, time: 1_000_000 },
    ]);
  });

  it('as OpenTelemetry spans, one line per service', async () => {
    const user = new InProcessUser({ 'a.jsonl': KEYED });
    expect(await user.runJson('export a.jsonl --format otlp --out spans.jsonl')).toMatchObject({
      format: 'otlp',
      lines: 2,
    });
    const batches = user.read('spans.jsonl').trimEnd().split('\n');
    const spans = batches.flatMap((line) => JSON.parse(line).resourceSpans[0].scopeSpans[0].spans);
    expect(spans).toMatchObject([
      { name: 'write' },
      { name: 'cas', status: { message: 'timed-out' } },
      { name: 'a.jsonl' },
    ]);
  });

  it('to a file that round-trips', async () => {
    const user = new InProcessUser({ 'a.jsonl': KEYED });
    const there = await user.run('export a.jsonl --out a.edn');
    expect(there).toMatchObject({ exitCode: 0, stdout: 'exported      4 lines to a.edn' });
    const answer = await user.runJson('export a.edn --key-tuples yes --format jsonl --out b.jsonl');
    expect(answer).toMatchObject({ format: 'jsonl', lines: 4, run: null, complete: true, exitCode: 0 });
    expect(answer.notes).toContain('values are [key value] tuples: 2 independent keys');
    await user.run('export a.jsonl --format jsonl --out c.jsonl');
    expect(user.read('b.jsonl')).toBe(user.read('c.jsonl'));
  });

  it('of sessions, with a warning that no format can express them', async () => {
    const user = new InProcessUser({ 'a.txt': 'w 1 1\n=====\nr 1 1\n' });
    const { stdout, stderr } = await user.run('export a.txt --from awdit');
    expect(stdout.split('\n')[0]).toBe(
      '{:index 0, :type :invoke, :process 0, :f :txn, :value [[:w 1 1]], :time 0}',
    );
    expect(stderr).toMatch(/\nthe file does not say that the order between processes means nothing$/);
  });

  it('as empty output if it is empty', async () => {
    const { exitCode, stdout } = await new InProcessUser({ 'a.jsonl': '' }).run('export a.jsonl');
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: '' });
  });
});

describe('a run is exported', () => {
  const user = new InProcessUser();
  beforeAll(async () => {
    await user.run('test raft --nemesis kill -t 2 --recovery 1 --nemesis-interval 0.5 -s 3 --no-report');
  });

  it('and the export gets the same verdict', async () => {
    const answer = await user.runJson('export latest --out history.edn');
    expect(answer.run).toMatch(/-raft-register-seed3$/);
    const [first] = user.read('history.edn').split('\n');
    expect(first).toMatch(/^{:index 0, :type :invoke, :process \d+, :f :(read|write|cas), :value \[\S+ /);
    const judged = await user.runJson('check history.edn --no-report --key-tuples yes');
    expect(judged).toMatchObject({ valid: true, format: 'edn', lines: answer.lines, exitCode: 0 });
  });

  it('and so is its history file, whose format is detected from its content', async () => {
    const answer = await user.runJson('check history.edn --no-report');
    expect(answer).toMatchObject({ valid: true, checker: 'linearizable' });
    expect(answer.notes).toContainEqual(
      expect.stringMatching(/^values are \[key value] tuples: \d+ independent/),
    );
  });
});

describe.concurrent('an export is rejected', () => {
  const WRONG: Readonly<Record<string, RegExp>> = {
    export: /name a history file or a stored run, as in "faultline export latest"/,
    'export gone.jsonl': /there is no history file gone\.jsonl/,
    'export a.jsonl --format plume': /unknown format of export "plume"; .*edn, jsonl/,
    'export a.jsonl --from pluem': /unknown format "pluem"; did you mean "plume"\?/,
    'export a.jsonl --json': /--json uses standard output, so --out FILE is required/,
    'export a.jsonl --out gone/a.edn': /cannot write gone\/a\.edn: /,
    'export torn.jsonl': /torn\.jsonl, line 2: not JSON: /,
  };

  it.each(Object.entries(WRONG))('faultline %s', async (words, sentence) => {
    const user = new InProcessUser({
      'a.jsonl': lines(INVOKE, OK),
      'torn.jsonl': `${INVOKE}\n{"type":\n${OK}`,
    });
    const { exitCode, stdout, stderr } = await user.run(words);
    const reported = words.endsWith('--json') ? JSON.parse(stdout).error.message : stderr.split('\n').at(-1);
    expect(reported).toMatch(sentence);
    expect(exitCode).toBe(words.includes('--out') ? 255 : 254);
  });
});
