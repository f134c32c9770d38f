/** The scripts of the suite action and of the Kubernetes Job, run as they are written. */
import { chmodSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { FORGETFUL } from '../cli/modules.ts';
import { COMMAND, User } from '../cli/user.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const ACTION = '.github/actions/suite';
const CORRECT = readFileSync(path.join(ROOT, 'test/fixtures/my-target.ts'), 'utf8');
/** A plausible optimization in a pull request: reply first, then save. */
const HASTY = CORRECT.replace(
  'this.#save(() => reply(true, value));',
  'reply(true, value);\n      this.#save(() => {});',
);
const SUITE = `shrink: 30
tests: [{ targets: ./server.ts, nemeses: kill, seeds: 40, time-limit: 10, nemesis-interval: 0.4 }]`;
/** The machine may be loaded. */
const TIMEOUT = { timeout: 240_000 };

function read(file: string): string {
  return readFileSync(path.join(ROOT, file), 'utf8');
}

describe.concurrent('the step of the action', TIMEOUT, () => {
  /** Runs it as a CI job would, in the user's directory. */
  async function step(user: User, settings: Readonly<Record<string, string>>) {
    const env = { COMMAND: `${process.execPath} ${COMMAND}`, NIGHT: 'one', ...settings };
    const files = { GITHUB_OUTPUT: 'output', GITHUB_STEP_SUMMARY: 'summary.md' };
    const script = path.join(ROOT, ACTION, 'run.sh');
    const { all, exitCode } = await execa('bash', [script], {
      cwd: user.dir,
      env: { ...env, ...files },
      all: true,
      reject: false,
    });
    return { all, exitCode, output: user.read('output').trim().split('\n').slice(-2) };
  }

  it("finds a pull request's regression, and reports it in the summary with the shrunk run", async () => {
    const user = new User({ 'server.ts': HASTY, 'suite.yaml': SUITE });
    const { all, exitCode, output } = await step(user, { SUITE: 'suite.yaml' });
    expect({ exitCode, output }).toEqual({ exitCode: 0, output: ['code=1', 'verdict=invalid'] });
    expect(all).toMatch(/^::error title=/m);
    const summary = user.read('summary.md');
    expect(summary).toMatch(/#### New failure: .+\.\/server\.ts register/);
    expect(summary).toMatch(/Smallest run that fails like this: 1 fault, \d operations/);
    expect(user.read('faultline-night', 'index.html')).toContain('1 new failure');
    rmSync(path.join(user.dir, 'faultline-night'), { recursive: true });
    await step(user, { SUITE: 'suite.yaml', NIGHT: 'two' });
    expect(user.read('summary.md')).toMatch(
      /#### Still failing: .+\.\/server\.ts register.*first seen on \d{4}-.*2 of 2 nights.* faultline /s,
    );
  });

  it('leaves the verdict to the merge step, but fails on a harness error', async () => {
    const user = new User({ 'server.ts': HASTY, 'suite.yaml': `shrink: 0${SUITE.slice(10)}` });
    for (const shard of ['1/2', '2/2']) {
      const { output } = await step(user, { SUITE: 'suite.yaml', SHARD: shard });
      expect(output[0]).toBe('code=0');
      await execa('bash', ['-c', `mkdir -p shards && mv faultline-night shards/${shard[0]}`], {
        cwd: user.dir,
      });
    }
    expect((await step(user, { SHARDS: 'shards' })).output).toEqual(['code=1', 'verdict=invalid']);
    expect((await step(user, { SUITE: 'gone.yaml', SHARD: '1/2' })).output).toEqual([
      'code=254',
      'verdict=failed',
    ]);
  });

  it('reports the failure of the only shard that survived', async () => {
    const tests = 'shrink: 0\ntests: [{ targets: ./server.ts, nemeses: none, seeds: 2, time-limit: 1 }]';
    const user = new User({ 'server.ts': FORGETFUL, 'suite.yaml': tests });
    await step(user, { SUITE: 'suite.yaml', SHARD: '1/2' });
    renameSync(path.join(user.dir, 'faultline-night'), path.join(user.dir, 'shards'));
    expect((await step(user, { SHARDS: 'shards' })).output).toEqual(['code=1', 'verdict=invalid']);
  });

  it.each([
    [`${process.execPath} missing.js`, ''],
    [`${process.execPath} missing.js`, '1/2'],
    ['true', ''],
  ])('fails if the command "%s" is not faultline (shard "%s")', async (command, SHARD) => {
    const { output } = await step(new User(), { COMMAND: command, SUITE: 'suite.yaml', SHARD });
    expect(output).toEqual(['code=255', 'verdict=failed']);
  });
});

it('the recipe for other CI systems works night after night', TIMEOUT, async () => {
  const tests = 'shrink: 0\ntests: [{ targets: ./server.ts, nemeses: none, seeds: 1, time-limit: 1 }]';
  const user = new User({ 'server.ts': FORGETFUL, 'nightly.yaml': tests });
  const recipe = /```sh\n(mkdir -p previous\n[^`]+)```/
    .exec(read('docs/guides/ci.md'))![1]!
    .replace('npx --no-install faultline', `"${process.execPath}" "${COMMAND}"`);
  for (const heading of ['New failure', 'Still failing', 'Still failing']) {
    const { exitCode, stderr } = await execa('sh', ['-ec', recipe], { cwd: user.dir, reject: false });
    expect(exitCode, stderr).toBe(1);
    expect(user.read('night', 'summary.md')).toContain(`#### ${heading}`);
    expect(user.read('night', 'junit.xml')).toContain('failures="1"');
  }
});

describe('the pods of the Indexed Job', TIMEOUT, () => {
  interface Job {
    readonly spec: {
      readonly completions?: number;
      readonly template: {
        readonly spec: { readonly containers: readonly [{ readonly args: readonly [string] }] };
      };
    };
  }

  it('run all shards and merge them, night after night on one volume', async () => {
    const tests =
      'shrink: 0\ntests: [{ targets: ./server.ts, nemeses: none, seeds: 4, time-limit: 1, recovery: 1 }]';
    const user = new User({ 'server.ts': CORRECT, 'suite.yaml': tests });
    mkdirSync(path.join(user.dir, 'bin'));
    user.write('bin/faultline', `#!/bin/sh\nexec "${process.execPath}" "${COMMAND}" "$@"\n`);
    chmodSync(path.join(user.dir, 'bin/faultline'), 0o755);
    const job = parse(read('docker/kubernetes/night.yaml')) as Job;
    const PATH = `${path.join(user.dir, 'bin')}:${process.env.PATH}`;
    const night = async (NIGHT: string) => {
      const pod = (index: number) =>
        execa('bash', ['-c', job.spec.template.spec.containers[0].args[0]], {
          cwd: user.dir,
          env: { PATH, SUITE: 'suite.yaml', NIGHT, OUT: 'night', JOB_COMPLETION_INDEX: String(index) },
          reject: false,
        });
      const last = job.spec.completions! - 1;
      for (let i = 0; i < last; i++) expect((await pod(i)).exitCode).toBe(0);
      return pod(last);
    };
    expect((await night('one')).stdout).toMatch(
      /^VALID {2}suite suite, \d{4}-.*\n1 test case \(1 valid\), 4 seeds, /,
    );
    user.write('server.ts', FORGETFUL);
    const second = await night('two');
    expect(second.stdout).toMatch(/^INVALID {2}suite suite, \d{4}-.*\n/);
    expect(second.exitCode).toBe(1);
  });
});
