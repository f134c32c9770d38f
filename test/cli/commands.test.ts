/**
 * Every command runs once in the default tier, on the stored runs of one user. Other files test the options
 * of each command. If a command needs a process of its own or a socket, its case is the part that works
 * without one.
 */

import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { COMMANDS } from '../../src/cli/commands.ts';
import { closeImages } from '../../src/deployments/images/store.ts';
import { tinyImage } from '../../src/deployments/images/testing/tiny-image.ts';
import { tracerHost } from '../../src/runtimes/native/tracer/addon.ts';
import { EXAMPLES } from '../maelstrom/examples.ts';
import { DocumentedJsonUser } from './documented-json.ts';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';
import { withoutSuspects } from './without-suspects.ts';

const README = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
const SUITE =
  'shrink: 0\ntests: [{ targets: ./forgetful.ts, nemeses: none, time-limit: 1, rate: 20, seeds: 2 }]';

const user = new DocumentedJsonUser({ 'forgetful.ts': FORGETFUL, 'suite.yaml': SUITE });
const exists = (...parts: string[]) => existsSync(path.resolve(user.dir, ...parts));
/** The directories of a valid run under faults, and of an invalid run. */
let [valid, invalid] = ['', ''];

beforeAll(async () => {
  const faults = '--nemesis kill --nemesis-interval 0.5 --recovery 1';
  valid = (await user.runJson(`test raft ${faults} -t 3 --rate 50 -s 2 --no-report`)).run;
  invalid = (await user.runJson('test ./forgetful.ts -t 1 --rate 20 -s 1 --no-report')).run;
});

const CASES: Readonly<Record<string, () => Promise<void>>> = {
  /** The first command of the README, as the README writes it. */
  async test() {
    const [, words] = /npx --no-install faultline (.*)/.exec(README)!;
    const reader = new InProcessUser();
    const { exitCode, stdout, stderr } = await reader.run(words!);
    expect(stdout).toMatch(/^VALID {2}raft register on sim, seed 2\n/);
    expect(stdout).toMatch(/✓ linearizable: \d+ keys/);
    expect(stdout).toMatch(/\noperations +ok [\d,]+, fail [\d,]+, info [\d,]+; [\d,]+ ops\/s\n/);
    expect(stdout).toMatch(/\nkill +\d+ faults took effect; .*on n\d.*; killed \d+/);
    expect(stdout).toMatch(/\nreproduce +npx --no-install faultline test raft .*--seed 2\nreport +\S+$/);
    expect(stderr).toMatch(
      /^raft register on sim: 5 nodes, \d+ clients, \d+ ops\/s, faults partition, kill, seed 2/,
    );
    expect(exitCode).toBe(0);
    const [name] = reader.runs();
    expect(stdout).toContain(`runs/${name}/report.html`);
    for (const file of ['scenario.json', 'history.jsonl', 'plan.json', 'result.json', 'report.html'])
      expect(exists(reader.dir, 'runs', name!, file), file).toBe(true);
  },

  async soak() {
    const soaker = new InProcessUser({ 'forgetful.ts': FORGETFUL });
    const answer = await soaker.runJson(
      'soak ./forgetful.ts --seeds 4 -t 1 --nemesis none --keep-going --no-report',
    );
    expect(answer).toMatchObject({ valid: false, seed: 0, totals: { seeds: 4, invalid: 4 }, exitCode: 1 });
    expect(soaker.runs()).toHaveLength(1);
  },

  async suite() {
    const answer = await user.runJson('suite suite.yaml -j 1 --night a --out whole');
    expect(answer).toMatchObject({ valid: false, failures: [expect.any(Object)], exitCode: 1 });
    expect(exists('whole/index.html')).toBe(true);
  },

  async merge() {
    for (const shard of [1, 2])
      await user.run(`suite suite.yaml -j 1 --night a --shard ${shard}/2 --out shard-${shard}`);
    const answer = await user.runJson('merge shard-1 shard-2 --out merged');
    expect(answer).toMatchObject({ valid: false, troubles: [], exitCode: 1 });
  },

  async check() {
    const answer = await user.runJson(`check ${valid}`);
    expect(answer).toMatchObject({ valid: true, complete: true, exitCode: 0 });
    expect(answer.checker).toMatch(/linearizable/);
  },

  async replay() {
    const answer = await user.runJson(`replay ${valid}`);
    expect(answer).toMatchObject({ valid: true, comparison: { sameTrace: true }, exitCode: 0 });
    expect(answer.run).toBe(answer.replayOf);
  },

  async shrink() {
    const { stdout, exitCode } = await user.run(`shrink ${invalid} -j 1 --no-report`);
    expect(stdout).toMatch(/Shrunk to 0 faults, 1 operation,/);
    expect([exitCode, exists(invalid, 'shrunk.json')]).toEqual([1, true]);
    const { stderr } = await user.run(`replay ${invalid}/shrunk.json`);
    expect(stderr).toMatch(/replaying the original run; to run the shrunk one: .* test .*shrunk\.json/s);
  },

  /** Without fault localization, which patches the program in worker processes. */
  async explain() {
    withoutSuspects();
    const { stdout, exitCode } = await user.runHere(`explain ${invalid} -j 1`);
    expect(stdout).toMatch(/Shrunk to 0 faults, 1 operation,/);
    expect([exitCode, exists(invalid, 'explanation.json')]).toEqual([1, true]);
  },

  async keep() {
    const answer = await user.runJson(`keep ${invalid} -j 1 --out kept.json`);
    expect(answer).toMatchObject({ isConclusive: true, exitCode: 0 });
    expect(JSON.parse(user.read('kept.json')).failure.checker).toBe('linearizable');
  },

  /** With --disk, because a debugger needs a socket. */
  async debug() {
    const { disks } = await user.runJson(`debug ${valid} --at 2 --node n1 --disk disk-of-n1`);
    expect(disks).toMatchObject([{ node: 'n1' }]);
    const { error, exitCode } = await user.runJson(`debug ${valid} --at 2 --node n9 --disk disks`);
    expect([exitCode, error?.message]).toEqual([254, 'the run has no node "n9", only n1, n2, n3, n4, n5']);
  },

  /** Up to its first revision, which needs a worktree and a worker process. */
  async bisect() {
    const { error, exitCode } = await user.runJson(`bisect ${valid} --good v1`);
    expect([exitCode, error?.message]).toEqual([254, expect.stringContaining('no failure to investigate')]);
  },

  async report() {
    expect(await user.run(`report ${invalid} --out page.html`)).toMatchObject({ exitCode: 0 });
    expect(user.read('page.html')).toMatch(/^<!doctype html>.*nonlinearizable/is);
  },

  /** With `--export`, which opens no port. */
  async serve() {
    cpSync(valid, path.join(user.dir, 'served/one'), { recursive: true });
    const { site, runs, exitCode } = await user.runJson('serve --runs served --export site');
    expect({ site, runs, exitCode }).toEqual({
      site: path.join(user.dir, 'site', 'index.html'),
      runs: 1,
      exitCode: 0,
    });
    for (const file of ['index.html', 'index.json', 'history.jsonl'])
      expect(exists('site/runs/one', file), file).toBe(true);
  },

  async export() {
    expect(await user.runJson(`export ${valid} --out history.edn`)).toMatchObject({
      run: valid,
      exitCode: 0,
    });
    expect(user.read('history.edn')).toMatch(/^{:index 0, :type :invoke, /);
  },

  async init() {
    const { created, exitCode } = await user.runJson('init');
    expect({ created, exitCode }).toEqual({
      created: expect.arrayContaining(['chaos/target.ts']),
      exitCode: 0,
    });
  },

  async maelstrom() {
    const options = '--on sim --node-count 1 --time-limit 1 --seed 1 --no-report';
    const { exitCode, stdout } = await user.run(
      `maelstrom test -w echo --bin ${EXAMPLES}/js/echo.mjs ${options}`,
    );
    expect(exitCode, stdout).toBe(0);
  },

  async list() {
    const { exitCode, stdout } = await user.run('list nemeses');
    expect(stdout).toMatch(/^nemeses\n {2}clock .*\n {2}kill /s);
    expect(stdout).not.toMatch(/^(targets|deployments)/m);
    expect(exitCode).toBe(0);
  },

  /** With the simulator as the only deployment, and on a processor for which there is no native runtime. */
  async doctor() {
    const { plugin: sim } = await new Catalog().find('deployment', 'sim');
    const spies = [
      vi.spyOn(Catalog.prototype, 'all').mockResolvedValue([sim]),
      vi.spyOn(tracerHost, 'platform').mockReturnValue('linux arm64'),
    ];
    onTestFinished(() => {
      for (const spy of spies) spy.mockRestore();
    });
    const { stdout, exitCode } = await user.runHere('doctor');
    expect(stdout).toMatch(/✓ sim .*✓ node .*✗ native +unavailable: .* only on Linux x86-64/s);
    expect(exitCode).toBe(0);
  },

  async heal() {
    expect(await user.run(`heal ${valid}`)).toMatchObject({
      exitCode: 0,
      stdout: 'nothing to heal (looked at 1 run)',
    });
  },

  /** open.integration.test.ts starts an opener. */
  async open() {
    expect((await new InProcessUser().runJson('open')).error?.code).toBe('no-such-run');
  },

  async completion() {
    expect((await user.run('completion bash')).stdout).toMatch(/^complete .* faultline$/m);
    expect((await user.run('completion zsh')).stdout).toMatch(/^#compdef faultline\n/);
    expect((await user.run('completion csh')).stderr).toContain('unknown shell "csh"');
  },

  async cache() {
    const previous = process.env.XDG_CACHE_HOME;
    onTestFinished(() => void vi.stubEnv('XDG_CACHE_HOME', previous));
    vi.stubEnv('XDG_CACHE_HOME', path.join(user.dir, 'cache'));
    user.write('cache/faultline/prepared/abc', 'disk');
    user.write('cache/faultline/code/a.v8', 'bytecode');
    const { id } = await tinyImage({ entries: [{ name: 'file', content: 'x' }] });
    closeImages();
    expect((await user.run('cache')).stdout).toMatch(
      /1 image: 4.0 KiB of at most 10.0 GiB\n +\w{12} +4.0 KiB .* tiny:latest\n1 prepared disk: 4 B/,
    );
    expect(await user.runJson('cache')).toMatchObject({
      images: [{ id, references: ['docker.io/library/tiny:latest'], bytes: 4096 }],
      preparedDisks: [{ name: 'abc', bytes: 4 }],
      codeBytes: 8,
    });
    const cleared = await user.runJson('cache --clear');
    expect(cleared).toMatchObject({ exitCode: 0, images: [], preparedDisks: [], freedBytes: 4108 });
    expect(readdirSync(path.join(user.dir, 'cache/faultline/images/layers'))).toEqual([]);
  },
};

it.each(COMMANDS.map(({ name }) => name))('faultline %s', async (name) => {
  expect(CASES, 'a new command needs a case in this file').toHaveProperty(name);
  await CASES[name]!();
});

it.each([
  ['report', 'report.html'],
  ['report', 'history.jsonl'],
  ['check', 'report.html'],
  ['check', 'result.json'],
])('faultline %s takes the %s of a run for that run', async (command, file) => {
  expect((await user.runJson(`${command} ${path.join(valid, file)}`)).run).toBe(valid);
});

it('a missing file other than the report names no run', async () => {
  expect((await user.runJson(`report ${path.join(valid, 'typo')}`)).error?.code).toBe('no-such-run');
});

it('init names the schema in the suite and in a draft', async () => {
  const author = new InProcessUser({ 'compose.yaml': 'services: { db: { image: redis } }' });
  await author.run('init');
  await author.run('init compose.yaml');
  const firstLines = ['chaos/suite.yaml', 'compose.faultline.yaml'].map(
    (file) => author.read(file).split('\n')[0],
  );
  expect(firstLines).toEqual([
    '# yaml-language-server: $schema=../node_modules/faultline/docs/suite.schema.json',
    '# yaml-language-server: $schema=node_modules/faultline/docs/target.schema.json',
  ]);
});
