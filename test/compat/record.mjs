/**
 * Records the compatibility baseline from a built checkout of the release:
 * `node test/compat/record.mjs PATH`. It follows `releases/COMMIT.mjs`, and rewrites `released/COMMIT/` and
 * the stored files of that release's project in `fixtures/`.
 * Never run it on the current code: the baseline is what users already have.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { listeningUrl, RELEASES, releaseAt, targetFacts, valuesAt } from './observe.mjs';

const release = path.resolve(process.argv[2]);
const load = createRequire(path.join(release, 'package.json'));
const CLI = path.join(release, 'dist/src/cli.js');
const commit = releaseAt(release);
const recipe = await import(`./releases/${commit}.mjs`);
const PROJECT = path.join(import.meta.dirname, 'fixtures', RELEASES[commit]);
const scratch = fs.mkdtempSync(path.join(tmpdir(), 'faultline-record-'));
const project = path.join(scratch, 'project');
// The baseline must not depend on what the user's cache holds.
process.env.XDG_CACHE_HOME = path.join(scratch, 'cache');

function save(name, value) {
  const dir = path.join(import.meta.dirname, 'released', commit);
  fs.mkdirSync(dir, { recursive: true });
  fs.writeFileSync(path.join(dir, name), `${JSON.stringify(value, null, 2)}\n`);
}

function copy(from, to) {
  fs.rmSync(to, { recursive: true, force: true });
  fs.cpSync(from, to, { recursive: true, verbatimSymlinks: true });
  return to;
}

function faultline(args, cwd = project) {
  console.error(`faultline ${args}`);
  const { status, stdout } = spawnSync(process.execPath, [CLI, ...args.split(' '), '--json'], { cwd });
  return { exitCode: status, json: JSON.parse(stdout) };
}

/** The fields that occur in any of the values, with type names at the leaves. Null stands for any type. */
function shapeOf(values) {
  const present = values.filter((value) => value !== null && value !== undefined);
  const types = [...new Set(present.map((value) => (Array.isArray(value) ? 'array' : typeof value)))].sort();
  if (types.length === 0) return null;
  if (types.join() === 'array') return present.flat().length === 0 ? [] : [shapeOf(present.flat())];
  if (types.join() !== 'object') return types.join('|');
  const names = [...new Set(present.flatMap(Object.keys))];
  // These hold the user's data or are keyed by it.
  const isOpaque = (name) => ['value', 'detail'].includes(name);
  return Object.fromEntries(
    names.map((name) => [name, isOpaque(name) ? null : shapeOf(present.map((each) => each[name]))]),
  );
}

function recordInterfaces() {
  const typesOf = (module, prefix = '') =>
    Object.entries(module).map(([name, value]) => [prefix + name, typeof value]);
  const [sdk, testing] = [load('faultline'), Object.fromEntries(typesOf(load('faultline/testing')))];
  const main = Object.fromEntries([...typesOf(sdk), ...typesOf(sdk.wire, 'wire.')]);
  const hasCheckers = './checkers' in load('./package.json').exports;
  save('exports.json', {
    faultline: main,
    'faultline/testing': testing,
    'faultline/vitest': testing,
    ...(hasCheckers && { 'faultline/checkers': Object.fromEntries(typesOf(load('faultline/checkers'))) }),
  });

  const flagOf = ([name, { short, takes, list }]) =>
    `${short ? `-${short} ` : ''}--${name}${takes ? (list ? ' LIST' : ' VALUE') : ''}`;
  const commands = load('./dist/src/cli/commands.js').COMMANDS.map(({ name, positionals, groups }) => [
    name,
    { arguments: Object.keys(positionals), flags: Object.values(groups).flatMap(Object.entries).map(flagOf) },
  ]);
  save('flags.json', Object.fromEntries(commands));

  const listed = JSON.parse(spawnSync(process.execPath, [CLI, 'list', '--json']).stdout);
  const byName = (list, inner) => Object.fromEntries(list.map((each) => [each.name, inner(each)]));
  save('names.json', {
    targets: byName(listed.targets, ({ workloads, bugs, settings }) => ({
      workloads,
      bugs: bugs.map(({ name }) => name),
      settings: Object.fromEntries(
        Object.entries(settings).map(([name, { usual, choices }]) => [name, choices ?? [usual]]),
      ),
    })),
    nemeses: byName(listed.nemeses, ({ targets }) => Object.keys(targets)),
    checkers: byName(listed.checkers, ({ anomalies }) => Object.keys(anomalies)),
    deployments: listed.deployments.map(({ name }) => name),
    ...(recipe.hasSearchRecipes && {
      recipes: load('./dist/src/engine/search/recipes.js').RECIPES.map(({ name }) => name),
    }),
  });
}

async function recordFixtures() {
  copy(PROJECT, project);
  for (const name of ['runs', 'store', 'regressions', 'suites'])
    fs.rmSync(path.join(project, name), { recursive: true, force: true });
  const runs = await recipe.fixtures({
    project,
    faultline,
    interruptSuite,
    abandonRun,
    stored: (args) => path.relative(project, faultline(args).json.run),
    keepShrunk: (run, file) => copy(path.join(project, run, 'shrunk.json'), path.join(project, file)),
  });
  cutPages();
  replaceMachinePaths();
  copy(project, PROJECT);
  return runs;
}

/** faultline reads only the start of a stored page, by which it recognizes a file that it may overwrite. */
function cutPages() {
  for (const name of fs.readdirSync(project, { recursive: true }).filter((each) => each.endsWith('.html'))) {
    const file = path.join(project, name);
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/(?<=<\/title>\n).*/s, ''));
  }
}

/**
 * The stack of a crash names files by their absolute paths, which would be those of the recording machine.
 */
function replaceMachinePaths() {
  for (const entry of fs.readdirSync(project, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = path.join(entry.parentPath, entry.name);
    const text = fs.readFileSync(file, 'latin1');
    fs.writeFileSync(file, text.replaceAll(project, '/project').replaceAll(release, '/faultline'), 'latin1');
  }
}

async function interruptSuite() {
  const args = 'suite long-suite.yaml -j 1 --night a --out suites/interrupted'.split(' ');
  const child = spawn(process.execPath, [CLI, ...args], { cwd: project, stdio: 'ignore' });
  const results = path.join(project, 'suites/interrupted/results.jsonl');
  while (child.exitCode === null && !fs.statSync(results, { throwIfNoEntry: false })?.size) await sleep(5);
  child.kill('SIGINT');
  await once(child, 'exit');
}

/** Stores a real run as a crash of the machine leaves it: unfinished, and with its `running.json`. */
async function abandonRun(args) {
  const latest = path.join(project, 'runs/latest');
  const before = fs.readlinkSync(latest);
  const child = spawn(process.execPath, [CLI, ...args.split(' ')], { cwd: project, stdio: 'ignore' });
  const hasHistory = () => fs.statSync(`${latest}/history.jsonl`, { throwIfNoEntry: false })?.size > 0;
  while (child.exitCode === null && (fs.readlinkSync(latest) === before || !hasHistory())) await sleep(50);
  const dir = fs.realpathSync(latest);
  const snapshot = copy(dir, path.join(scratch, 'abandoned'));
  child.kill('SIGINT');
  await once(child, 'exit');
  // With another boot id, no test can take a process of its machine for one of this run.
  const running = path.join(copy(snapshot, dir), 'running.json');
  const text = fs.readFileSync(running, 'utf8');
  fs.writeFileSync(
    running,
    text.replace(/(?<="bootId":")[^"]+/, (id) => id.replace(/\w/g, '0')),
  );
  return path.join('runs', path.basename(dir));
}

async function recordTargets(file, names) {
  const catalog = new (load('./dist/src/catalog.js').Catalog)();
  const facts = {};
  for (const name of names)
    facts[name] = targetFacts((await catalog.target(path.join(PROJECT, name))).plugin);
  save(file, facts);
}

/**
 * Each command runs in a fresh copy of the project. `pinned` lists the fields whose values must not change.
 */
function recordCommands(tiers) {
  const record = ([args, pinned]) => {
    const { exitCode, json } = faultline(args, copy(PROJECT, project));
    if (exitCode > 2 && pinned !== 'error.code') throw new Error(`faultline ${args}: ${json.error.message}`);
    const values = pinned === '' ? [] : pinned.split(' ').map((field) => [field, valuesAt(json, field)]);
    return { args, exitCode, values: Object.fromEntries(values), shape: shapeOf([json]) };
  };
  const recorded = Object.entries(tiers).map(([tier, commands]) => [tier, commands.map(record)]);
  save('commands.json', Object.fromEntries(recorded));
}

async function recordRoutes(runs) {
  const child = spawn(process.execPath, [CLI, 'serve', '--listen', '127.0.0.1:0'], {
    cwd: copy(PROJECT, project),
  });
  const base = await listeningUrl(child);
  const index = await (await fetch(`${base}/index.json`)).json();
  const names = Object.values(runs).map((run) => path.basename(run));
  const pages = [
    'index.EXT',
    'index.EXT?verdict=invalid&target=raft&sort=-date',
    'scenarios.EXT',
    `scenarios/${index.selection.runs[0].scenarioId}.EXT`,
    ...names.map((name) => `runs/${name}/index.EXT`),
    'runs/latest/index.EXT',
    `runs/${names[0]}/previous.EXT`,
    `compare.EXT?run=${names[0]}&run=${names[1]}`,
    'runs/missing/index.EXT',
  ];
  const files = ['.zip', '/report.html', '/history.jsonl', '/logs/n1.log'].map(
    (file) => `runs/${names[0]}${file}`,
  );
  const routes = [];
  for (const route of [
    '',
    ...pages.flatMap((page) => ['html', 'json'].map((ext) => page.replace('EXT', ext))),
    ...files,
  ]) {
    const response = await fetch(`${base}/${route}`);
    const type = response.headers.get('content-type').split(';')[0];
    const json = type === 'application/json' ? await response.json() : undefined;
    const fields = [
      'page',
      'selection.runs.*.name',
      'groups.*.id',
      'run.name',
      'run.valid',
      'run.okPerSecond',
    ];
    const values = fields
      .map((field) => [field, valuesAt(json, field)])
      .filter(([, found]) => found.length > 0);
    routes.push({
      route,
      status: response.status,
      type,
      values: Object.fromEntries(values),
      shape: shapeOf([json]),
    });
  }
  child.kill('SIGINT');
  await once(child, 'exit');
  save('routes.json', routes);
}

recordInterfaces();
if (recipe.composeTargets) await recordTargets('compose.json', recipe.composeTargets);
if (recipe.targetFiles) await recordTargets('target-files.json', recipe.targetFiles);
const runs = await recordFixtures();
recordCommands(recipe.commands(runs));
await recordRoutes(runs);
fs.rmSync(scratch, { recursive: true });
