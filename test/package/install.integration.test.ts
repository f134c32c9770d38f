/**
 * The package as a user gets it: packed, installed into an empty project outside the checkout, and run there.
 * A full run gets the dependencies from npm's cache or the configured registry, and any other run uses those
 * of the checkout. A release passes its tarball in `FAULTLINE_TARBALL`.
 */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { EXHAUSTIVE } from '../tiers.ts';
import { CAN_TRACE, withTracer } from '../tracer.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const INSTALLED_BYTES_MAX = 70e6;
/** A full run also tests the action, and does not shorten the README's main command. */
const IS_FULL = EXHAUSTIVE || process.env.FAULTLINE_TARBALL !== undefined;

const project = mkdtempSync(path.join(tmpdir(), 'faultline-install-'));
const inProject = execa({ cwd: project, reject: false });
const installed = path.join(project, 'node_modules/faultline');
const read = (file: string) => readFileSync(path.join(installed, file), 'utf8');
const manifest = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8'));
/** The files of the tarball. */
const packed = new Set<string>();

async function install(tarball: string): Promise<void> {
  // Install scripts only compile the optional native addons of ssh2.
  const flags = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  const env = { NODE_EXTRA_CA_CERTS: process.env.REGISTRY_CA_CERTS };
  await execa('npm', ['install', ...flags, `./${tarball}`], { cwd: project, env });
}

/** Links only the declared dependencies, so that an import of any other package fails as for a user. */
async function unpack(tarball: string): Promise<void> {
  const link = (name: string, target: string) => {
    const file = path.join(project, 'node_modules', name);
    mkdirSync(path.dirname(file), { recursive: true });
    symlinkSync(target, file);
  };
  mkdirSync(installed, { recursive: true });
  await execa('tar', ['-xzf', tarball, '--strip-components=1', '-C', installed], { cwd: project });
  for (const name of Object.keys(manifest.dependencies)) link(name, path.join(ROOT, 'node_modules', name));
  link('.bin/faultline', path.join(installed, manifest.bin.faultline));
}

beforeAll(async () => {
  const { stdout } = await execa(
    'npm',
    [
      'pack',
      process.env.FAULTLINE_TARBALL ?? '.',
      '--json',
      '--ignore-scripts',
      '--pack-destination',
      project,
    ],
    { cwd: ROOT },
  );
  const [tarball] = Object.values<{ filename: string; files: { path: string }[] }>(JSON.parse(stdout));
  for (const file of tarball!.files) packed.add(file.path);
  writeFileSync(path.join(project, 'package.json'), '{ "private": true, "type": "module" }');
  await (IS_FULL ? install : unpack)(tarball!.filename);
}, 600_000);
afterAll(() => rmSync(project, { recursive: true, force: true }));

/** `FILE: REFERENCE` for each reference, matched in a packed file, to something that is not packed. */
function dangling(among: RegExp, reference: RegExp): string[] {
  const sources = [...packed].filter((file) => among.test(file));
  expect(sources).not.toEqual([]);
  const exists = (target: string) =>
    packed.has(target) || [...packed].some((file) => file.startsWith(`${target}/`));
  return sources.flatMap((file) =>
    [...read(file).matchAll(reference)]
      .filter(([, target]) => !exists(path.posix.join(file, '..', target!).replace(/\/$/, '')))
      .map(([, target]) => `${file}: ${target}`),
  );
}

it('locates the functions of its targets in their TypeScript, without source maps', async () => {
  const locator = path.join(installed, 'dist/src/engine/explain/source-locator.js');
  const { sourceLocatorOf } = await import(locator);
  const compiled = 'dist/targets/cache/tiers/memory.js';
  const lineOf = (file: string) =>
    read(file)
      .split('\n')
      .findIndex((line) => /^ +isAbsent\(/.test(line)) + 1;
  const locate = sourceLocatorOf(read(compiled), path.join(installed, compiled));
  expect(packed.has(`${compiled}.map`)).toBe(false);
  expect(locate(lineOf(compiled), 4)).toMatchObject({
    file: expect.stringMatching(/faultline\/targets\/cache\/tiers\/memory\.ts$/),
    line: lineOf('targets/cache/tiers/memory.ts'),
  });
});

it('has every entry point', () => {
  const entries = Object.values<string | object>({ ...manifest.exports, ...manifest.bin })
    .flatMap((entry) => (typeof entry === 'string' ? [entry] : Object.values(entry)))
    .map((file) => path.posix.normalize(file));
  expect(entries).toContain('dist/src/cli.js');
  expect(entries.filter((file) => !packed.has(file))).toEqual([]);
});

it('reports its version, and has the changelog', async () => {
  const { stdout } = await inProject('npx', ['--no-install', 'faultline', '--version']);
  expect(stdout).toBe(manifest.version);
  expect(packed).toContain('CHANGELOG.md');
});

it.runIf(CAN_TRACE)(withTracer('has the compiled tracer, which runs a native program'), async () => {
  for (const file of ['tracer.node', 'vdso.so']) {
    const binary = `dist/src/runtimes/native/tracer/${file}`;
    expect(packed).toContain(binary);
    // Otherwise it would need the C library of the machine that built it, or a newer one.
    expect(read(binary).match(/GLIBC_[\d.]+|libc\.[\w.-]+/g)).toBeNull();
  }
  const env = { DOCKER_HOST: `unix://${project}/no-engine.sock` };
  const { stdout } = await inProject('npx', ['--no-install', 'faultline', 'doctor', '--json'], { env });
  expect(JSON.parse(stdout).runtimes).toMatchObject([{ reason: null }, { name: 'native', reason: null }]);
});

it('has no benchmarks, mutants, tests or test helpers', () => {
  // Examples, and the three files that guides present as examples.
  const isExample =
    /^examples\/|^test\/fixtures\/(my-target\.ts|http-kv\/client\.py)$|\/durable\/testing\/counters\.ts$/;
  const isForDevelopment = /^(dist\/)?(tools|test|\.ci)\/|\/testing\/|\.(test|fuzz)\.[^/]+$/;
  expect([...packed].filter((file) => isForDevelopment.test(file) && !isExample.test(file))).toEqual([]);
});

it("has the lockfile of the findings' packages, but not the packages", () => {
  expect(packed).toContain('examples/npm/package-lock.json');
  expect([...packed].filter((file) => file.includes('node_modules/'))).toEqual([]);
});

it('resolves every relative link in its docs', () => {
  const hint = 'write the path as `code` instead of a link, or add the file to "files" in package.json';
  expect(dangling(/\.md$/, /\]\((?!https?:|#|mailto:)([^)#\s]+)/g), hint).toEqual([]);
});

it('resolves every relative import of its code', () => {
  const specifier = /(?:^import | from |import\()['"](\.\.?\/[^'"]+\.[jt]s)['"]/gm;
  expect(dangling(/^dist\/.*\.js$/, specifier)).toEqual([]);
});

it('declares every package that its code imports', () => {
  const declared = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  const specifier =
    /(?:^(?:import|export) (?:[^'\n]* from )?|import\()'((?:@[\w-]+\/)?\w[\w.-]*)(?:\/[^']*)?'/gm;
  const imported = [...packed]
    .filter((file) => /^dist\/.*\.js$/.test(file))
    .flatMap((file) => [...read(file).matchAll(specifier)].map(([, name]) => name!));
  expect(imported).toContain('valibot');
  expect([...new Set(imported)].filter((name) => name !== 'faultline' && !declared.includes(name))).toEqual(
    [],
  );
});

if (IS_FULL)
  it('installs at most 70 MB of files, and no optional peer', () => {
    const modules = path.join(project, 'node_modules');
    const entries = readdirSync(modules, { recursive: true, withFileTypes: true });
    const sizes = entries
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => statSync(path.join(parentPath, name)).size);
    // dockerode depends on the gRPC libraries, so they are installed in any case.
    const { dependencies } = JSON.parse(readFileSync(path.join(modules, 'dockerode/package.json'), 'utf8'));
    const peers = Object.keys(manifest.peerDependencies).filter((name) => !(name in dependencies));
    expect(peers.filter((name) => existsSync(path.join(modules, name)))).toEqual([]);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(INSTALLED_BYTES_MAX);
  });

it("runs the README's main command, and writes its report", async () => {
  const [, args] = /npx --no-install faultline (test .*)/.exec(read('README.md'))!;
  const { exitCode, stdout, stderr } = await inProject('npx', [
    '--no-install',
    'faultline',
    ...(IS_FULL ? args! : args!.replace(/--time-limit \d+/, '--time-limit 2 --recovery 2')).split(' '),
    '--json',
  ]);
  expect(exitCode, stderr).toBe(0);
  const { valid, report } = JSON.parse(stdout);
  expect(valid).toBe(true);
  expect(readFileSync(report, 'utf8')).toContain('<svg');
});

if (IS_FULL) {
  it('runs the workflow of init with the installed action, and keeps the history of a red night', async () => {
    const own = (file: string) => path.join(project, file);
    await inProject('npx', ['--no-install', 'faultline', 'init']);
    const workflow = parse(readFileSync(own('.github/workflows/faultline.yml'), 'utf8'));
    const { uses, with: given } = workflow.jobs.chaos.steps.at(-1);
    const { inputs } = parse(readFileSync(own(`${uses}/action.yml`), 'utf8'));
    expect(Object.keys(inputs)).toEqual(expect.arrayContaining(Object.keys(given)));
    const suite = readFileSync(own(given.suite), 'utf8')
      .replace('budget: 120', 'shrink: 0')
      .replace(/nemeses: .*/, 'nemeses: kill\n    seeds: 2\n    time-limit: 1\n    nemesis-interval: 0.2');
    writeFileSync(
      own(given.suite),
      `${suite}    rate: 30\n    recovery: 0.5\n    set: { storage: memory }\n`,
    );
    const step = async (settings: object) => {
      rmSync(own('faultline-night'), { recursive: true, force: true });
      const env = {
        // One worker process costs less than one for each core. `merge` has none.
        COMMAND: `${inputs.command.default}${'SUITE' in settings ? ' --jobs 1' : ''}`,
        GITHUB_OUTPUT: 'output',
        GITHUB_STEP_SUMMARY: 'summary.md',
      };
      const { all } = await inProject('bash', [`${uses}/run.sh`], {
        env: { ...env, ...settings },
        all: true,
      });
      return { all, output: readFileSync(own('output'), 'utf8').trim().split('\n').slice(-2).join(' ') };
    };
    const first = await step({ SUITE: given.suite, NIGHT: 'monday' });
    expect(first.output, first.all).toBe('code=1 verdict=invalid');

    const shard = await step({ SUITE: given.suite, NIGHT: 'tuesday', SHARD: '1/2' });
    expect(shard.output, shard.all).toMatch(/^code=0 /);
    renameSync(own('faultline-night'), own('shards'));
    const merged = await step({ SHARDS: 'shards' });
    expect(merged.output, merged.all).toBe('code=1 verdict=invalid');
    expect(merged.all).toMatch(/\(since \d{4}-\d\d-\d\d/);

    rmSync(own('node_modules/faultline/dist/src/cli/main.js'));
    onTestFinished(() =>
      cpSync(path.join(ROOT, 'dist/src/cli/main.js'), path.join(installed, 'dist/src/cli/main.js')),
    );
    expect((await step({ SUITE: given.suite, NIGHT: 'wednesday' })).output).toBe('code=255 verdict=failed');
  }, 600_000);
}

it('finds the bug of a shipped example through faultline/testing', async () => {
  const script = `
    import { cpSync } from 'node:fs';
    import { run } from 'faultline/testing';
    cpSync('node_modules/faultline/examples/block-ids', 'block-ids', { recursive: true });
    const { valid } = await run({
      target: './block-ids/hasty.ts', nemeses: ['power'], nemesisIntervalS: 1, timeLimitS: 20, seed: 1,
    });
    console.log(valid);`;
  writeFileSync(path.join(project, 'run.js'), script);
  const { stdout, stderr } = await inProject(process.execPath, ['run.js']);
  expect(stdout, stderr).toBe('false');
});

it('runs and type-checks the example of faultline/checkers from its guide', async () => {
  const guide = read('docs/guides/checking-histories.md');
  const [, example] = /```js\n(import \{ checkLinearizable \}.*?)```/s.exec(guide)!;
  writeFileSync(path.join(project, 'check.js'), example!);
  const { stdout, stderr } = await inProject(process.execPath, ['check.js']);
  expect(stdout, stderr).toMatch(/^false \[/);

  const typed = `
    import type { ServerTarget } from 'faultline';
    import { checkLinearizable, models } from 'faultline/checkers';
    import type { TestOutcome } from 'faultline/testing';
    export type Used = [ServerTarget, TestOutcome];
    export const valid: boolean | 'unknown' = checkLinearizable(models.kv, []).valid;
    checkLinearizable({ init: 0, step: (state) => state + 1 }, [{ f: 'add', start: 0, end: 1 }]);`;
  writeFileSync(path.join(project, 'typed.ts'), typed);
  // Without skipLibCheck, so that a declaration file that is not shipped is an error.
  const flags = [
    '--strict',
    '--noEmit',
    '--module',
    'nodenext',
    '--types',
    'node',
    '--typeRoots',
    path.join(ROOT, 'node_modules/@types'),
  ];
  const compiled = await inProject(path.join(ROOT, 'node_modules/.bin/tsc'), [...flags, 'typed.ts']);
  expect(compiled.exitCode, compiled.stdout).toBe(0);
});

it('tells how to install the Kubernetes client when the operator needs it', async () => {
  const operator = 'node_modules/faultline/dist/targets/operator/kubernetes/operator-process.js';
  const { exitCode, stderr } = await inProject(process.execPath, [operator, '--backups', 'backups']);
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/^[^\n]*npm install @kubernetes\/client-node$/);
});
