/**
 * `faultline bisect` in a user's git repository, whose server starts saving to the wrong file in one commit.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { execaSync } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import type { bisectJson } from '../../src/text/bisect.ts';
import { nightly } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';

const TIMEOUT_MS = 1_200_000;
const SERVER = readFileSync(new URL('../fixtures/my-target.ts', import.meta.url), 'utf8');
const RENAME = 'disk.rename(NEXT_FILE, FILE);';
const WRONG_RENAME = "disk.rename(NEXT_FILE, 'registers.jsn');";
const FAULTS =
  '--nemesis kill --nemesis-interval 0.3 -t 2 --recovery 1 --op-timeout 0.2 --rate 50 --seed 1 --test-count 20';

type Bisected = ReturnType<typeof bisectJson> & { readonly exitCode: number };

class Project extends InProcessUser {
  constructor() {
    super({ '.gitignore': 'runs\nnode_modules\n', 'server.ts': SERVER });
    this.git('init', '--quiet');
  }

  git(...args: string[]): string {
    const identity = [
      '-c',
      'user.name=Test',
      '-c',
      'user.email=test@localhost',
      '-c',
      'commit.gpgsign=false',
    ];
    return execaSync('git', [...identity, ...args], { cwd: this.dir }).stdout;
  }

  edit(from: string, to: string): void {
    expect(this.read('server.ts')).toContain(from);
    this.write('server.ts', this.read('server.ts').replace(from, to));
  }

  commit(subject: string): string {
    this.git('add', '--all');
    this.git('commit', '--quiet', '-m', subject);
    return this.git('rev-parse', 'HEAD');
  }

  state(): string[] {
    return [
      this.git('status', '--porcelain'),
      this.git('worktree', 'list'),
      this.git('reflog'),
      this.read('server.ts'),
    ];
  }
}

describe('a regression', () => {
  const project = new Project();
  let [good, bad] = ['', ''];

  beforeAll(async () => {
    good = project.commit('Add the server');
    project.edit("'registers.next'", "'registers.tmp'");
    project.edit(RENAME, WRONG_RENAME);
    project.write('NOTES', 'faster\n');
    bad = project.commit('Rename the files');
    project.write('broken', '');
    project.commit('Break the build');
    rmSync(path.join(project.dir, 'broken'));
    project.commit('Fix the build');
    project.edit("name: 'my-target'", "name: 'renamed'");
    // The test is newer than all commits, and is untracked.
    mkdirSync(path.join(project.dir, 'chaos'));
    project.write('chaos/target.ts', "export { default } from './real.ts';\n");
    project.write('chaos/real.ts', "export { default } from '../server.ts';\n");
    project.write(
      'build.sh',
      'test ! -e broken && test -e node_modules/@a/b/index.js && rm -r node_modules\n',
    );
    mkdirSync(path.join(project.dir, 'node_modules/@a/b'), { recursive: true });
    project.write('node_modules/@a/b/index.js', '');
    expect(await project.runJson(`test ./chaos/target.ts ${FAULTS} --no-report`)).toMatchObject({
      valid: false,
    });
  }, TIMEOUT_MS);

  it('is traced to its commit and hunk, and the checkout stays as it was', {
    timeout: TIMEOUT_MS,
  }, async () => {
    const before = project.state();
    const options = `--good ${good} --build .\t./build.sh --keep build.sh --budget 600 -j 1`;
    const bisected = (await project.runJson(`bisect latest ${options}`)) as unknown as Bisected;
    expect(bisected).toMatchObject({
      exitCode: 1,
      isEstablished: true,
      firstBad: { commit: bad, subject: 'Rename the files' },
      hunks: { total: 3, isMinimal: true, needed: [{ file: 'server.ts', added: [`      ${WRONG_RENAME}`] }] },
    });
    expect(bisected.steps).toContainEqual(expect.objectContaining({ verdict: 'skip' }));
    expect(project.state()).toEqual(before);
    expect(project.read('node_modules/@a/b/index.js')).toBe('');
    expect(existsSync(path.join(project.dir, '.git/worktrees'))).toBe(false);
  });

  it.each([
    ['', 'name a commit without the failure'],
    ['--good nowhere', '--good nowhere is not a commit'],
    ['--good HEAD --bad HEAD~1', 'is not an ancestor of the failing commit'],
    ['--good HEAD~1 --keep missing', '--keep missing: there is no such file'],
    ['--good HEAD~1 --build false', 'cannot be tested: "false" failed'],
  ])('rejects "%s"', { timeout: TIMEOUT_MS }, async (options, message) => {
    const { error, exitCode } = await project.runJson(`bisect latest ${options} --budget 1`);
    expect([exitCode, error!.message]).toEqual([254, expect.stringContaining(message)]);
    expect(project.git('worktree', 'list').split('\n')).toHaveLength(1);
  });
});

nightly(() => {
  it('a suite bisects a new failure from its last green commit', { timeout: TIMEOUT_MS }, async () => {
    const project = new Project();
    const test =
      'targets: ./server.ts, nemeses: kill, nemesis-interval: 0.3, time-limit: 2, recovery: 1, op-timeout: 0.2, rate: 50';
    project.write('suite.yaml', `name: nightly\ntests:\n  - { ${test}, seeds: 3 }\n`);
    const good = project.commit('Add the server');
    // A process of its own loads this version of the server, because a module is loaded only once.
    const first = await project.start('suite suite.yaml --night a -j 1 --json');
    expect(JSON.parse(first.stdout)).toMatchObject({ valid: true });
    project.edit(RENAME, WRONG_RENAME);
    const bad = project.commit('Rename the files');
    const { stdout, exitCode } = await project.run('suite suite.yaml --night b -j 1 --bisect --results b.md');
    expect(project.read('b.md')).toMatch(
      new RegExp(`npx --no-install faultline bisect runs/suites/\\S+ --good ${good.slice(0, 10)}\n`),
    );
    expect(stdout).toContain(`First bad commit: ${bad.slice(0, 10)} Rename the files`);
    expect(exitCode).toBe(1);
  });
});
