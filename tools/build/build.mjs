/**
 * `npm run build`: compiles the sources into `dist/` incrementally and bundles the `check` command. It does
 * nothing if `dist/` is current. A stamp in `.cache/` holds one digest of the sources and one of the output.
 * Tests use it to detect a stale `dist/`. `--tools` also compiles the benchmarks, mutation driver and doc
 * generators.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileNative, hasCompiler } from './native.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const CONFIG = 'tsconfig.build.json';
const BUNDLER = 'tools/build/bundle.mjs';
const SETTINGS = [CONFIG, 'tools/build', 'tsconfig.json', 'package.json', 'package-lock.json'];
const STAMP = '.cache/build-stamp.json';
const BUILD_INFO = '.cache/build.tsbuildinfo';
const TOOLS_OUTPUT = 'dist/tools/';
const NOT_COMPILED = /\.test\.ts$|[\\/]testing[\\/]/;

/** True if `dist/` is the unmodified output of the present sources. */
export function isCurrent(root = ROOT) {
  const stamp = readStamp(root);
  return stamp.sources === sourceDigest(root) && stamp.output === outputDigest(root);
}

/** Brings `dist/` up to date. Returns false if the sources do not compile; the compiler prints why. */
export function build(root = ROOT, stdio = 'inherit') {
  const ok = isCurrent(root) || compile(root, stdio);
  if (ok) linkCommand(root);
  return ok;
}

function compile(root, stdio) {
  const sources = sourceDigest(root);
  // The compiler trusts its own record and would not restore output that was deleted or edited.
  if (readStamp(root).output !== outputDigest(root)) fs.rmSync(path.join(root, BUILD_INFO), { force: true });
  fs.rmSync(path.join(root, STAMP), { force: true });

  const run = (argv) => spawnSync(process.execPath, argv, { cwd: root, stdio }).status === 0;
  const isCompiled = run([compiler(), '-p', CONFIG, '--incremental', '--tsBuildInfoFile', BUILD_INFO]);
  removeOrphans(root);
  const ok = isCompiled && compileNative(root, stdio, sources) && run([path.join(ROOT, BUNDLER)]);

  fs.mkdirSync(path.join(root, '.cache'), { recursive: true });
  const stamp = { sources: ok ? sources : null, output: outputDigest(root) };
  fs.writeFileSync(path.join(root, STAMP), JSON.stringify(stamp));
  return ok;
}

function compiler() {
  return path.join(
    path.dirname(createRequire(import.meta.url).resolve('typescript/package.json')),
    'bin/tsc',
  );
}

/**
 * Transpiles `tools/` and the test helpers that benchmarks use, into `dist/` because the tools import the
 * product by relative paths. `npm run typecheck` checks their types.
 */
function buildTools() {
  fs.rmSync(path.join(ROOT, TOOLS_OUTPUT), { recursive: true, force: true });
  const argv = [compiler(), '-p', 'tools/tsconfig.emit.json', '--noCheck', '--noResolve'];
  return spawnSync(process.execPath, argv, { cwd: ROOT, stdio: 'inherit' }).status === 0;
}

function readStamp(root) {
  try {
    return JSON.parse(fs.readFileSync(path.join(root, STAMP), 'utf8'));
  } catch {
    return {};
  }
}

/** By content, because switching branches changes modification times. */
function sourceDigest(root) {
  const { include } = JSON.parse(fs.readFileSync(path.join(root, CONFIG), 'utf8'));
  const sources = include
    .flatMap((entry) => filesIn(root, entry))
    .filter((file) => /\.([cm]?ts|json|c|lds)$/.test(file) && !NOT_COMPILED.test(file));
  const settings = SETTINGS.flatMap((entry) => filesIn(root, entry));
  const content = digest([...settings, ...sources], (file) => fs.readFileSync(path.join(root, file)));
  // A build without the tracer is stale once a C compiler has been installed.
  return hasCompiler() ? content : `${content} without cc`;
}

function outputDigest(root) {
  const files = filesIn(root, 'dist').filter(
    (file) => !file.startsWith(TOOLS_OUTPUT) && !NOT_COMPILED.test(file),
  );
  return digest(files, (file) => {
    const { size, mtimeMs } = fs.statSync(path.join(root, file));
    return `${size} ${mtimeMs}`;
  });
}

function digest(files, contentOf) {
  const hash = createHash('sha1');
  for (const file of files) hash.update(`\0${file}\0`).update(contentOf(file));
  return hash.digest('hex');
}

/** The files at or below `entry`, sorted, relative to `root`. */
function filesIn(root, entry) {
  const stat = fs.statSync(path.join(root, entry), { throwIfNoEntry: false });
  if (stat === undefined) return [];
  if (stat.isFile()) return [entry];
  return fs
    .readdirSync(path.join(root, entry), { withFileTypes: true })
    .flatMap((child) => {
      const file = `${entry}/${child.name}`;
      return child.isFile() ? [file] : filesIn(root, file);
    })
    .sort();
}

/** Plug-ins are discovered by directory, so output whose source is gone would still be loaded. */
function removeOrphans(root) {
  for (const file of filesIn(root, 'dist')) {
    const stem = file.replace(/(\.d\.ts|\.js)(\.map)?$/, '');
    const source = path.join(root, path.relative('dist', `${stem}.ts`));
    if (stem !== file && !fs.existsSync(source)) fs.rmSync(path.join(root, file));
  }
}

/** npm links only the commands of dependencies, and `npx` has to find this one in a fresh clone. */
function linkCommand(root) {
  const command = path.join(root, 'dist/src/cli.js');
  if (!fs.existsSync(command)) return;
  const bin = path.join(root, 'node_modules/.bin');
  const link = path.join(bin, 'faultline');
  fs.chmodSync(command, 0o755);
  fs.mkdirSync(bin, { recursive: true });
  // Tests that are running in this clone may be using the link.
  if (fs.existsSync(link) && fs.realpathSync(link) === fs.realpathSync(command)) return;
  fs.rmSync(link, { force: true });
  if (process.platform === 'win32')
    fs.writeFileSync(`${link}.cmd`, `@node "%~dp0\\..\\..\\dist\\src\\cli.js" %*\r\n`);
  else fs.symlinkSync(path.relative(bin, command), link);
}

const isMain =
  process.argv[1] !== undefined && fs.realpathSync(process.argv[1]) === fileURLToPath(import.meta.url);
if (isMain && !(build() && (!process.argv.includes('--tools') || buildTools()))) process.exitCode = 1;
