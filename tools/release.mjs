/**
 * `node tools/release.mjs v1.2.3`: checks the version, packs the commit, and tests that very tarball,
 * installed in an empty project. It leaves the tarball and its notes in `.cache/release`, and publishes
 * nothing.
 */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { hasCompiler } from './build/native.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const OUT = path.join(ROOT, '.cache/release');
const GUIDE = 'docs/getting-started.md';

const readFile = (file) => fs.readFileSync(path.join(ROOT, file), 'utf8');

/** The first section of the changelog. */
export function latestChanges(read = readFile) {
  const [, section = ''] = read('CHANGELOG.md').split(/^## /m);
  const [version, ...lines] = section.split('\n');
  return { version, notes: lines.join('\n').trim() };
}

/** One message for each file that disagrees with the tag. */
export function mismatches(tag, read = readFile) {
  const lock = JSON.parse(read('package-lock.json'));
  const { version, notes } = latestChanges(read);
  const inGuide = [...read(GUIDE).matchAll(/(?:faultline-|#v)(\d+\.\d+\.\d+)/g)];
  const versions = {
    'package.json': [JSON.parse(read('package.json')).version],
    'package-lock.json': [lock.version, lock.packages[''].version],
    'CHANGELOG.md': [notes === '' ? 'no changes' : version],
    [GUIDE]: inGuide.map(([, each]) => each),
  };
  return Object.entries(versions).flatMap(([file, found]) => {
    const others = new Set(found.filter((each) => `v${each}` !== tag));
    return [...others].map((other) => `${file} has ${other}, but the tag is ${tag}`);
  });
}

function checkoutProblems(tag) {
  const git = (...argv) => spawnSync('git', argv, { cwd: ROOT, encoding: 'utf8' }).stdout?.trim() ?? '';
  const head = git('rev-parse', '--verify', '--quiet', 'HEAD');
  const tagged = git('rev-parse', '--verify', '--quiet', `refs/tags/${tag}^{commit}`);
  const canTrace = process.platform === 'linux' && process.arch === 'x64' && hasCompiler();
  return [
    head === '' && 'this is no git checkout',
    git('status', '--porcelain') !== '' && 'the checkout has uncommitted files, which would be packed',
    tagged !== '' && tagged !== head && `${tag} is the tag of another commit`,
    !canTrace && 'the tracer of native programs is built only on Linux x86-64 with cc',
  ].filter(Boolean);
}

function fail(messages) {
  for (const message of messages) console.error(`release: ${message}`);
  process.exit(1);
}

function run(command, argv, env = {}) {
  const { status } = spawnSync(command, argv, {
    cwd: ROOT,
    stdio: 'inherit',
    env: { ...process.env, ...env },
  });
  if (status !== 0) fail([`${command} ${argv.join(' ')} failed`]);
}

function release(tag) {
  if (!/^v\d+\.\d+\.\d+$/.test(tag)) fail(['usage: node tools/release.mjs v1.2.3']);
  const problems = [...mismatches(tag), ...checkoutProblems(tag)];
  if (problems.length > 0) fail(problems);

  fs.rmSync(OUT, { recursive: true, force: true });
  fs.mkdirSync(OUT, { recursive: true });
  const tarball = path.join(OUT, `faultline-${tag.slice(1)}.tgz`);
  run('npm', ['run', 'build']);
  run('npm', ['pack', '--ignore-scripts', '--loglevel=warn', '--pack-destination', OUT]);
  run('npx', ['--no-install', 'vitest', 'run', 'test/package/install.integration.test.ts'], {
    FAULTLINE_TARBALL: tarball,
  });
  fs.writeFileSync(path.join(OUT, 'notes.md'), `${latestChanges().notes}\n`);
  console.log(`release: ${path.relative('', tarball)} is tested`);
}

if (process.argv[1] !== undefined && fs.realpathSync(process.argv[1]) === fileURLToPath(import.meta.url))
  release(process.argv[2] ?? '');
