/**
 * `faultline suite` and `merge`: the outcome is the same whether the suite ran at once, was resumed, or was
 * sharded.
 */
import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { SuiteOutcome } from '../../src/views/suite.ts';
import { nightly } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';
import { DEADLY, FORGETFUL } from './modules.ts';
import { type Started, User } from './user.ts';
import { withoutSuspects } from './without-suspects.ts';

/** A correct server. */
const CORRECT = readFileSync(new URL('../fixtures/my-target.ts', import.meta.url), 'utf8');
const LOAD = 'time-limit: 1, recovery: 1, rate: 50';
const FAST = 'nemesis-interval: 0.3';

const MATRIX = `
name: matrix
tests:
  - { targets: ./forgetful.ts, nemeses: none, seeds: 3, ${LOAD} }
  - { targets: raft, workloads: register, nemeses: [none, [kill, partition]], seeds: 3, ${FAST}, ${LOAD} }
`;
const FORGETFUL_ONLY = `shrink: 0\ntests: [{ targets: ./forgetful.ts, nemeses: none, seeds: 2, ${LOAD} }]`;
/** A correct server. A worker process that loads it waits until the file `hold` is gone. */
const HELD = `import { existsSync } from 'node:fs';
while (process.send && existsSync('hold')) await new Promise((resolve) => setTimeout(resolve, 20));
${CORRECT}`;

async function outcomeOf(user: User, words: string) {
  const answer = await user.runJson(words);
  return answer as unknown as SuiteOutcome & { exitCode: number; dir: string; page: string };
}

/** The parts of the outcome that must not depend on how the suite was run. */
function essence({ valid, cells, failures, totals }: SuiteOutcome) {
  return {
    valid,
    cells: cells.map(({ report, ...cell }) => ({ ...cell, hasRun: report !== null })),
    totals,
    failures: failures.map(({ id, reason, reproduce }) => [id, reason, reproduce]),
  };
}

async function hasResults(user: User, dir: string): Promise<void> {
  const file = path.join(user.dir, dir, 'results.jsonl');
  while (!(existsSync(file) && readFileSync(file, 'utf8').includes('\n'))) await sleep(20);
}

/** Resolves when the command's standard error matches. */
function printed(running: Started, pattern: RegExp): Promise<void> {
  let text = '';
  return new Promise((resolve) =>
    running.stderr.on('data', (chunk) => {
      text += chunk;
      if (pattern.test(text)) resolve();
    }),
  );
}

describe('a suite', () => {
  it('ends with one page: new failures with their reproduce commands, then the matrix', async () => {
    const user = new InProcessUser({ 'forgetful.ts': FORGETFUL, 'matrix.yaml': MATRIX });
    const { exitCode, stdout } = await user.run(
      'suite matrix.yaml --night one --results summary.md,junit.xml',
    );
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(
      /^INVALID {2}suite matrix, \d{4}-\d\d-\d\d.*\n3 test cases \(2 valid, 1 invalid\), 7 seeds, /,
    );
    expect(stdout).toMatch(/\n✗ Stale read.* \(new\)\n/);
    expect(stdout).toMatch(/\nraft register +✓ 3 +✓ 3\n/);
    expect(user.read('summary.md')).toMatch(/#### New failure: Stale read.*\.\/forgetful\.ts register/);
    expect(user.read('junit.xml')).toContain('tests="3" failures="1" errors="0"');
    const again = /\n {2}reproduce +npx --no-install faultline (.+)\n/.exec(stdout)![1]!;
    expect(await user.run(`${again} --no-report`)).toMatchObject({ exitCode: 1 });
    const next = /\n {2}next +npx --no-install faultline (.+)\n {2}report +\S+\n\n/.exec(stdout)![1]!;
    withoutSuspects();
    const explained = await user.runHere(`${next} -j 1 --budget 3600 --json`, { jobMs: 600_000 });
    expect(JSON.parse(explained.stdout).conclusion).not.toHaveLength(0);
  });

  nightly(() => {
    it('compares each suite run with the previous one', async () => {
      const user = new InProcessUser({ 'forgetful.ts': FORGETFUL, 'nights.yaml': FORGETFUL_ONLY });
      const first = await outcomeOf(user, 'suite nights.yaml --night one');
      expect(first).toMatchObject({ previous: null, failures: [{ isNew: true, shrunk: null }] });
      const old = await outcomeOf(user, 'suite nights.yaml --night two');
      expect(old.failures).toMatchObject([{ isNew: false, since: 'one' }]);
      user.write('forgetful.ts', CORRECT);
      // Only a new process loads the edited module.
      const fixed = JSON.parse((await user.start('suite nights.yaml --night three -j 1 --json')).stdout);
      expect(fixed).toMatchObject({
        valid: true,
        previous: 'two',
        failures: [],
        gone: [{ wasTested: true }],
      });
    });

    it('has the same outcome when resumed or sharded', async () => {
      const matrix = `shrink: 0${MATRIX}  - { targets: ./held.ts, nemeses: none, seeds: 1, ${LOAD} }`;
      const user = new InProcessUser({ 'forgetful.ts': FORGETFUL, 'held.ts': HELD, 'matrix.yaml': matrix });
      const words = 'suite matrix.yaml --night one --jobs 2 --out';
      const whole = await outcomeOf(user, `${words} whole`);

      // One seed is held until the command has received the signal, so the suite cannot finish first.
      user.write('hold', '');
      const running = user.start(`${words} cut`);
      const isStopping = printed(running, /repeat to exit at once/);
      await hasResults(user, 'cut');
      running.kill('SIGINT');
      await isStopping;
      rmSync(path.join(user.dir, 'hold'));
      expect(await running).toMatchObject({
        stderr: expect.stringMatching(/finished seeds are saved, and --resume/),
      });
      expect(existsSync(path.join(user.dir, 'cut', 'outcome.json'))).toBe(false);
      // Truncated, as by a full disk.
      appendFileSync(path.join(user.dir, 'cut', 'results.jsonl'), '{"cell":');
      expect(essence(await outcomeOf(user, `${words} cut --resume`))).toEqual(essence(whole));
      const lines = user.read('cut', 'results.jsonl').trim().split('\n');
      const places = lines.map((line) => JSON.parse(line)).map(({ cell, place }) => `${place} ${cell}`);
      expect(new Set(places).size).toBe(places.length);

      for (const i of [1, 2, 3]) await user.run(`${words} part${i} --shard ${i}/3`);
      const merged = await outcomeOf(user, 'merge part3 part1 part2 --out merged');
      expect(essence(merged)).toEqual(essence(whole));
      expect(existsSync(path.join(merged.dir, merged.failures[0]!.report!))).toBe(true);

      const partly = await outcomeOf(user, 'merge part1 part3 --out partly');
      expect(partly.troubles).toMatchObject([{ where: 'shard 2 of 3', sentence: 'its results are missing' }]);
      const twice = await user.run('merge part1 part1 --out twice');
      expect(twice.stderr).toMatch(/part1 is shard 1 of 3, and so is .*part1; leave one out/);
      expect(await user.run('merge whole part1')).toMatchObject({ exitCode: 254 });
    });
  });

  it('distinguishes errors from failures, and continues', async () => {
    const tests = `tests: [{ targets: [./deadly.ts, ./honest.ts], nemeses: none, seeds: 2, ${LOAD} }]`;
    const files = { 'deadly.ts': DEADLY, 'honest.ts': CORRECT };
    const user = new User({ ...files, 'trouble.yaml': tests });
    const { exitCode, cells, troubles } = await outcomeOf(user, 'suite trouble.yaml --night one --jobs 1');
    expect(exitCode).toBe(255);
    expect(cells.map(({ valid }) => valid)).toEqual(['unknown', true]);
    expect(troubles).toHaveLength(2);
    expect(troubles[0]!.sentence).toMatch(/the worker that ran seed \d+ died \(SIGKILL\)/);
    expect(troubles[0]!.reproduce).toMatch(/^npx --no-install faultline test \.\/deadly\.ts /);
  });

  it('runs known failures first, from files and commands', async () => {
    const regressions = `regressions: [ "shrunk/*.json", faultline test ./forgetful.ts --seed 5 -t 1 ]
fail-fast: true
shrink: 1
tests: [{ targets: raft, seeds: 1000 }]`;
    const user = new InProcessUser({ 'forgetful.ts': FORGETFUL, 'old.yaml': regressions });
    const { cells, totals } = await outcomeOf(user, 'suite old.yaml --night one --jobs 1');
    expect(cells[0]).toMatchObject({ isRegression: true, valid: false, ran: 1 });
    expect(totals.seeds).toBeLessThan(5);
  });
});
