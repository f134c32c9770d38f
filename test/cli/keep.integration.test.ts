/** `faultline keep`, and the check of a fix by `test`, a suite and the library. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { LIBRARY, node, register } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';

const FILE = 'chaos/regressions/lost.json';
const REJECT = "return env.send(from, { id, reply: { type: 'fail', error: 'unavailable' } });";
const STORE = "if (f !== 'read' && !isRejected)";

const correct = register().replace(/if \(\+\+requests.*/, '');
/** It loses each write that follows another within 20 ms. */
const buggy = correct.replace('let requests = 0;', 'let lastMs = -100;').replace(
  STORE,
  `const isLost = f === 'write' && env.monotonic() - lastMs < 20;
    if (f === 'write') lastMs = env.monotonic();
    if (f !== 'read' && !isRejected && !isLost)`,
);
const rejecting = (source, condition) =>
  source.replace('const old', `if (${condition}) ${REJECT}\nconst old`);

let kept = {};
let regression = {};
let slowToStart = '';

/** Another checkout, with this program. */
const checkout = (source, edit = (content) => content) =>
  new InProcessUser({ 'chaos/store.ts': source, [FILE]: JSON.stringify(edit(structuredClone(regression))) });

beforeAll(async () => {
  const user = new InProcessUser({ 'chaos/store.ts': buggy });
  const target = path.join(user.dir, 'chaos/store.ts');
  const { stdout } = await user.run(`test ${target} -t 1 --rate 100 --seed 1 --no-report`);
  expect(stdout).toMatch(/^next +npx --no-install faultline explain latest$/m);
  kept = await user.runJson(`keep latest -j 1 --vitest --out ${FILE}`);
  expect(user.read('chaos/regressions/lost.test.ts')).toContain("new URL('./lost.json', import.meta.url)");
  regression = JSON.parse(user.read(FILE));
  slowToStart = rejecting(buggy, `env.monotonic() < ${regression.plan.endNs / 1e6 + 50}`);
}, 300_000);

describe('a kept failure', { timeout: 300_000 }, () => {
  it('has a baseline, and no path of the checkout', () => {
    expect(kept).toMatchObject({ exitCode: 0, isConclusive: true });
    expect(regression.scenario.target).toBe('./store.ts');
  });

  it('is printed as `shrink` prints it, with the processes of its history', async () => {
    const user = checkout(buggy);
    const stepsOf = async (command) => (await user.run(command)).stdout.match(/^ +[\d.]+ s {2}process .*/gm);
    await user.run(`test ${FILE} --exact --no-report`);
    const steps = await stepsOf('shrink latest -j 1 --no-report');
    expect(steps.at(-1)).toMatch(/process \d+ +(read|cas) .* ✗$/);
    await user.run(`test ${FILE} --exact --no-report`);
    expect(await stepsOf('keep latest -j 1')).toEqual(steps);
  });

  it('fails after an edit that lets the exact run pass, with a variant that replays', async () => {
    const user = checkout(slowToStart);
    expect((await user.runJson(`test ${FILE} --exact --no-report`)).anomalies).toEqual([]);
    const result = await user.runJson(`test ${FILE} --no-report`);
    expect(result).toMatchObject({ exitCode: 1, fix: { status: 'fails', now: { failing: 1 } } });
    // Every operation of the exact run is rejected, so that run is unknown.
    expect(result.fix.message).toContain('the saved run does not show the failure, but ');
    expect(await user.runJson('replay latest')).toMatchObject({
      valid: false,
      traceHash: result.traceHash,
    });
  });

  it.each([
    [
      'a partial fix',
      'env.monotonic() - lastMs < 20 && ++requests > 5',
      'no variant fails, but a new seed has the same anomaly: the fix is incomplete, or this is another bug',
    ],
    [
      'a later window',
      'lastMs > 0 && env.monotonic() - lastMs > 150',
      'not fixed: the saved run passes, but a variant with longer pauses fails; the check stops at the first failure',
    ],
  ])('fails after %s, which the variants of the baseline miss', async (_, condition, message) => {
    const source = buggy
      .replace('env.monotonic() - lastMs < 20', condition)
      .replace('let lastMs', 'let requests = 0, lastMs');
    const baseline = { readyNs: 0, variants: { retimed: { failing: 10, runs: 20 } } };
    const user = checkout(source, (content) => ({ ...content, baseline }));
    const { exitCode, fix } = await user.runJson(`test ${FILE} --no-report`);
    expect([exitCode, fix.message]).toEqual([1, message]);
  });

  it('passes after the fix, and says how many variants failed before', async () => {
    const { exitCode, stdout } = await checkout(correct).run(`test ${FILE} --no-report`);
    const { failing, runs } = kept.variants;
    expect(stdout).toContain(`0 of ${runs} variants fail; ${failing} did before`);
    expect(exitCode).toBe(0);
  });

  it('is not fixed by an edit that rejects every read', async () => {
    const result = await checkout(rejecting(buggy, "f !== 'write'")).runJson(`test ${FILE} --no-report`);
    expect(result).toMatchObject({ exitCode: 2, fix: { status: 'inconclusive' } });
  });

  it('proves nothing if too few variants failed before', async () => {
    const baseline = { readyNs: 0, variants: { retimed: { failing: 2, runs: 10 } } };
    const user = checkout(correct, (content) => ({ ...content, baseline }));
    const { exitCode, causes } = await user.runJson(`test ${FILE} --no-report`);
    expect([exitCode, causes[0].code]).toEqual([2, 'unproven-fix']);
  });

  it.each([
    [1, 'fails', () => slowToStart],
    [0, 'inconclusive', () => correct],
  ])('gets variants without a baseline too: exit code %i', async (exitCode, status, source) => {
    const user = checkout(source(), ({ baseline, ...content }) => content);
    expect(await user.runJson(`test ${FILE} --no-report`)).toMatchObject({ exitCode, fix: { status } });
  });

  it('fails a suite, which stores the failing variant', async () => {
    const user = checkout(slowToStart);
    user.write('suite.yaml', `regressions: [${FILE}]\n`);
    const { exitCode, failures } = await user.runJson('suite suite.yaml -j 1');
    expect([exitCode, failures]).toMatchObject([1, [{ shrunk: { file: expect.any(String) } }]]);
  });

  it('passes a suite after the fix', async () => {
    const user = checkout(correct);
    user.write('suite.yaml', `regressions: [${FILE}]\n`);
    const { exitCode, stdout } = await user.run('suite suite.yaml -j 1');
    expect(stdout).toMatch(/regression chaos.*: 0 of \d+ variants fail; \d+ did before/);
    expect(exitCode).toBe(0);
  });

  it('fails in the library', async () => {
    const user = checkout(slowToStart);
    user.write(
      'check.mjs',
      `import { checkFix } from '${LIBRARY}';
      const { valid, text } = await checkFix(new URL('./${FILE}', import.meta.url));
      console.log(valid, text);`,
    );
    expect((await node(user, ['check.mjs'], {})).stdout).toMatch(
      /^false INVALID.*but a variant with other timing or load fails; .*failure$/s,
    );
  });

  it('can be kept after the fix only with the baseline from before', async () => {
    const again = await checkout(correct).runJson(`keep ${FILE}`);
    expect(again).toMatchObject({ exitCode: 0, variants: kept.variants });
    const user = checkout(correct, ({ baseline, ...content }) => content);
    expect((await user.runJson(`keep ${FILE}`)).error.code).toBe('does-not-fail');
  });

  it('saves the regression that it replaces, unless that is the same run', async () => {
    const user = checkout(correct);
    const backups = () => readdirSync(user.dir).filter((name) => name.endsWith('.bak'));
    const other = JSON.stringify({ ...regression, scenario: { ...regression.scenario, seed: 99 } });
    user.write('kept.json', other);
    const { stderr } = await user.run(`keep ${FILE} --out kept.json`);
    expect(backups().map((name) => user.read(name))).toEqual([other]);
    expect(stderr).toContain(`kept.json held another regression, which is saved as ${backups()[0]}`);
    expect(JSON.parse(user.read('kept.json')).scenario.seed).toBe(regression.scenario.seed);
    expect((await user.run(`keep ${FILE} --out kept.json`)).exitCode).toBe(0);
    expect(backups()).toHaveLength(1);
  });

  it.each([
    [`keep ${FILE} --out package.json`, 'package.json is not a reproduction'],
    [`keep ${FILE} --out lost.yaml`, 'must end in .json'],
    ['test raft --exact', '--exact applies only to the file of a shrunk run'],
  ])('rejects %s', async (command, message) => {
    const user = checkout(buggy);
    user.write('package.json', '{}');
    expect((await user.runJson(command)).error.message).toContain(message);
  });
});
