/**
 * Published bugs in third-party libraries and servers: whether they are in the installed version, whether a
 * default soak finds them, and whether their fixes pass. Linux only. docs/reference/benchmarks.md describes
 * the method.
 *
 * `FAULTLINE_ONLY` is `baseline` or `current`, to search with only one of two builds. `FAULTLINE_SEEDS` is
 * the number of seeds in the part `fixed`. For the part `transfer`, `FAULTLINE_ON` is the deployment,
 * `FAULTLINE_REAL_RUNS` the number of runs, and `FAULTLINE_SHRUNK` a directory with the shrunk runs, each at
 * `CASE/latest`.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import { PROJECT } from '../paths.ts';
import type { Bench, Row } from './main.ts';
import {
  CASES,
  type Case,
  readCases,
  readServerCases,
  SERVER_CASES,
  type ServerCase,
  type Version,
} from './published-bugs/case.ts';
import {
  type Commands,
  hasSignature,
  type Measurement,
  type SoakOutput,
  searchResult,
} from './published-bugs/counting.ts';
import { installedDirectory } from './published-bugs/install.ts';
import { type Installation, installedServer, withClusterSize } from './published-bugs/install-server.ts';
import { measureProofScript, proofScript } from './published-bugs/proof-script.ts';
import { measureComposeSoak, measureTransfer } from './published-bugs/real-deployments.ts';
import { storedSoakPrefix } from './published-bugs/stored-soak.ts';
import { runMetered } from './shared/metered-command.ts';
import { selected } from './shared/parts.ts';
import { cached, summaryOf } from './shared/resumable.ts';

const BUDGET_S = integerVariable('FAULTLINE_BUDGET', 90, 1);
const SERVER_BUDGET_S = integerVariable('FAULTLINE_BUDGET', 600, 1);
const FIRST_SEED = integerVariable('FAULTLINE_FIRST_SEED', 0, 0);
const FIXED_SEEDS = integerVariable('FAULTLINE_SEEDS', 50, 1);
const COMPOSE_LIMITS = { budgetS: integerVariable('FAULTLINE_BUDGET', 300, 1), firstSeed: FIRST_SEED };
const TRANSFER = {
  on: process.env.FAULTLINE_ON ?? 'netns',
  count: integerVariable('FAULTLINE_REAL_RUNS', 3, 1),
  shrunkRuns: process.env.FAULTLINE_SHRUNK,
};
const TARGET = ['./target.yaml', '--on', 'sim'];
const RESULTS = 'published-bugs/results';
/** Only the budget or a failure ends a search. */
const SEEDS_MAX = 100_000;
/** A soak with only `--seeds` has no rounds, unlike a default one. No soak reaches this budget. */
const ROUNDS = ['--budget', '24h'];

interface Build {
  /** A built checkout. */
  readonly root: string;
  readonly isBaseline: boolean;
}

type AnyCase = Case | ServerCase;

interface CaseCommands extends Required<Commands> {
  /** Runs the fixed version until the end of the budget, and continues after failures. */
  soakFixedFor(budgetS: number): Promise<SoakOutput>;
}

type Measure<C> = (bug: C, commands: CaseCommands) => Promise<Measurement>;

function isServer(bug: AnyCase): bug is ServerCase {
  return 'target' in bug;
}

async function installation(bug: AnyCase, version: Version): Promise<Installation> {
  if (isServer(bug)) return installedServer(bug, version);
  return { cwd: await installedDirectory(bug, version), env: {}, args: [] };
}

function integerVariable(name: string, fallback: number, min: number): number {
  const value = Number(process.env[name] ?? fallback);
  if (!Number.isInteger(value) || value < min)
    throw new Error(`${name} must be an integer of at least ${min}`);
  return value;
}

function selectedBuilds(): Build[] {
  const { FAULTLINE_BASELINE: baseline, FAULTLINE_ONLY: only } = process.env;
  if (only !== undefined && only !== 'baseline' && only !== 'current')
    throw new Error(`FAULTLINE_ONLY must be "baseline" or "current", not "${only}"`);
  if (only === 'baseline' && baseline === undefined)
    throw new Error('FAULTLINE_ONLY=baseline needs FAULTLINE_BASELINE');
  const builds = only === 'baseline' ? [] : [{ root: PROJECT, isBaseline: false }];
  if (only !== 'current' && baseline !== undefined)
    builds.push({ root: path.resolve(baseline), isBaseline: true });
  return builds;
}

function soakArguments(firstSeed: number, count: number): string[] {
  return ['soak', ...TARGET, '--jobs', '1', '--first-seed', String(firstSeed), '--seeds', String(count)];
}

/** Each command runs in the directory of its version, so that one reproduce command fits both versions. */
function caseCommands(bug: AnyCase, { root, isBaseline }: Build): CaseCommands {
  async function output<T>(version: Version, args: readonly string[], budgetS?: number): Promise<T> {
    const { cwd, env, args: caseArgs } = await installation(bug, version);
    const runs = mkdtempSync(path.join(tmpdir(), 'faultline-published-'));
    const sized = isServer(bug)
      ? withClusterSize(bug, args[0] === 'soak' ? [...args, ...ROUNDS] : args)
      : args;
    const result = await runMetered(
      { root, cwd, env },
      [...sized, ...caseArgs, '--runs', runs, '--json'],
      budgetS,
    );
    rmSync(runs, { recursive: true, force: true });
    const { exitCode, stdout, all, cpuS } = result;
    // A search that gives up before its budget ends has measured nothing, so it must not count as a miss.
    const gaveUp = budgetS !== undefined && cpuS <= budgetS && exitCode !== EXIT.invalid;
    if (exitCode === undefined || exitCode > EXIT.unknown || gaveUp)
      throw new Error(`${bug.name}, ${version} version: exit code ${exitCode}\n${all}`);
    return { ...JSON.parse(stdout), cpuS };
  }
  function soakFixed(count: number): Promise<SoakOutput> {
    // If the part `fixed` runs too, then one soak is long enough for both parts.
    const isShared = !isBaseline && !isServer(bug) && selected(PARTS).includes(PARTS.fixed);
    const args = soakArguments(FIRST_SEED, isShared ? Math.max(count, FIXED_SEEDS) : count);
    const file = path.join(PROJECT, '.cache', RESULTS, `soak-${bug.name}-${inputDigest(bug, root, [])}.json`);
    return storedSoakPrefix(file, count, () => output('fixed', [...args, '--keep-going']));
  }
  return {
    lacksFixed: bug.fixed === undefined,
    test: (version, args) => output(version, ['test', ...args, '--no-report']),
    soakAffected: (firstSeed, budgetS, keepsGoing) =>
      output(
        'affected',
        [...soakArguments(firstSeed, SEEDS_MAX), ...(keepsGoing ? ['--keep-going'] : [])],
        budgetS,
      ),
    soakFixed,
    soakFixedFor: (budgetS) =>
      output('fixed', [...soakArguments(FIRST_SEED, SEEDS_MAX), '--keep-going'], budgetS),
  };
}

async function measureAimedRuns({ signature }: AnyCase, commands: Commands): Promise<Measurement> {
  const args = [...TARGET, '--config', 'aimed.yaml'];
  const affected = await commands.test('affected', args);
  const fixed = commands.lacksFixed ? undefined : await commands.test('fixed', args);
  return {
    figures: {
      isReached: Number(hasSignature(affected, signature)),
      isFixValid: Number(fixed?.valid === true),
    },
    notes: Object.entries(fixed ? { affected, fixed } : { affected }).map(
      ([version, { anomalies, reasons }]) => {
        const types = new Set(anomalies.map(({ type }) => type));
        return [version, ...types, reasons[0] ?? 'valid'].join(': ');
      },
    ),
  };
}

async function measureProof(bug: ServerCase, commands: Commands): Promise<Measurement> {
  const measured = existsSync(proofScript(bug)) ? measureProofScript(bug) : measureAimedRuns(bug, commands);
  const { figures, notes } = await measured;
  return { figures: { ...figures, isFixAvailable: Number(!commands.lacksFixed) }, notes };
}

async function measureSearch(bug: AnyCase, commands: Commands): Promise<Measurement> {
  // The first run prepares and caches the disk of a database, which is no part of the search.
  await commands.test('affected', [...TARGET, '--time-limit', '0.2', '--seed', '1']);
  const limits = { budgetS: isServer(bug) ? SERVER_BUDGET_S : BUDGET_S, firstSeed: FIRST_SEED };
  const { reproduce, cpuS, seeds, otherFailures } = await searchResult(commands, bug.signature, limits);
  return {
    figures: { isFound: Number(reproduce !== undefined), cpuS, seeds, otherFailures: otherFailures.length },
    notes: [...otherFailures.map((command) => `not counted: ${command}`), reproduce ?? 'missed'],
  };
}

async function measureFixedVersion(bug: AnyCase, commands: CaseCommands): Promise<Measurement> {
  const soak = isServer(bug) ? commands.soakFixedFor(SERVER_BUDGET_S) : commands.soakFixed(FIXED_SEEDS);
  const { seeds, cpuS } = await soak;
  const notValid = seeds.filter(({ valid }) => valid !== true);
  const invalid = notValid.filter(({ valid }) => valid === false).length;
  const unknown = notValid.length - invalid;
  return {
    figures: { isFailing: Number(invalid > 0), cpuS, seeds: seeds.length, invalid, unknown },
    notes: notValid.map(({ reasons, reproduce }) => `${reasons[0]}: ${reproduce}`),
  };
}

function filesIn(directory: string, recursive = true): string[] {
  return readdirSync(directory, { recursive, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => path.join(parentPath, name));
}

/** The files of a case, and those that it shares with other cases. */
function inputFiles(bug: AnyCase): string[] {
  const cases = isServer(bug) ? SERVER_CASES : CASES;
  const target = isServer(bug) ? filesIn(path.dirname(path.join(PROJECT, bug.target))) : [];
  return [...filesIn(cases, false), ...filesIn(path.join(cases, bug.name)), ...target];
}

/** A stored result is reused only for the same build, case and limits. */
function inputDigest(bug: AnyCase, root: string, limits: readonly unknown[]): string {
  const hash = createHash('sha256').update(JSON.stringify([FIRST_SEED, limits]));
  for (const file of [path.join(root, '.cache/build-stamp.json'), ...inputFiles(bug)])
    hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 16);
}

/** The builds take turns at each case, so that a change in the machine's load affects them alike. */
async function partRows<C extends AnyCase>(
  part: string,
  bugs: readonly C[],
  measure: Measure<C>,
  limits: readonly unknown[],
  builds: readonly Build[],
): Promise<Row[]> {
  if (bugs.length === 0) return [];
  const tables = builds.map((build) => ({
    build,
    label: build.isBaseline ? `baseline ${part}` : part,
    rows: [] as Row[],
  }));
  for (const bug of bugs) {
    for (const { build, label, rows } of tables) {
      const name = `${RESULTS}/${part}-${bug.name}-${inputDigest(bug, build.root, limits)}`;
      const { figures, notes } = await cached(name, () => measure(bug, caseCommands(bug, build)));
      const row = { what: `${label} ${bug.name}`, figures };
      for (const note of notes) console.error(`${row.what}: ${note}`);
      console.error(JSON.stringify(row));
      rows.push(row);
    }
  }
  return tables.flatMap(({ label, rows }) => {
    const heldOut = rows.filter((_, index) => bugs[index]!.heldOut);
    const totals = [summaryOf(label, rows)];
    if (heldOut.length > 0) totals.push(summaryOf(`${label}, held out`, heldOut));
    return [...rows, ...totals];
  });
}

const BUILDS = selectedBuilds();
/** A baseline only searches, because it may lack the faults of the aimed runs. */
const CURRENT_BUILDS = BUILDS.filter(({ isBaseline }) => !isBaseline);
const LIBRARIES = readCases(process.env.FAULTLINE_ROWS);
const SERVERS = readServerCases(process.env.FAULTLINE_ROWS);
const FIXED_SERVERS = SERVERS.filter(({ fixed }) => fixed !== undefined);

const PARTS = {
  aimed: (): Promise<Row[]> => partRows('aimed', LIBRARIES, measureAimedRuns, [], CURRENT_BUILDS),
  search: (): Promise<Row[]> => partRows('search', LIBRARIES, measureSearch, [BUDGET_S], BUILDS),
  fixed: (): Promise<Row[]> =>
    partRows('fixed', LIBRARIES, measureFixedVersion, [FIXED_SEEDS], CURRENT_BUILDS),
  compose: (): Promise<Row[]> =>
    partRows(
      'compose',
      LIBRARIES,
      (bug) => measureComposeSoak(bug, COMPOSE_LIMITS),
      [COMPOSE_LIMITS],
      CURRENT_BUILDS,
    ),
  transfer: (): Promise<Row[]> =>
    partRows('transfer', LIBRARIES, (bug) => measureTransfer(bug, TRANSFER), [TRANSFER], CURRENT_BUILDS),
  'server-proof': (): Promise<Row[]> => partRows('server-proof', SERVERS, measureProof, [], CURRENT_BUILDS),
  'server-search': (): Promise<Row[]> =>
    partRows('server-search', SERVERS, measureSearch, [SERVER_BUDGET_S], BUILDS),
  'server-fixed': (): Promise<Row[]> =>
    partRows('server-fixed', FIXED_SERVERS, measureFixedVersion, [SERVER_BUDGET_S], CURRENT_BUILDS),
};

const bench: Bench = {
  about:
    `Published bugs: an aimed run of both versions, a default soak of the affected version for up to ` +
    `${BUDGET_S} CPU seconds, and ${FIXED_SEEDS} seeds of the fixed version. In real time: a soak on ` +
    `Compose for up to ${COMPOSE_LIMITS.budgetS} s, and ${TRANSFER.count} runs of a failure on ` +
    `${TRANSFER.on}. For servers: a proof, and a soak of each version for ${SERVER_BUDGET_S} CPU seconds.`,
  async measure() {
    const rows: Row[] = [];
    for (const part of selected(PARTS)) rows.push(...(await part()));
    if (rows.length === 0)
      throw new Error('no part in BENCH_PARTS has a selected case; a baseline needs a part that searches');
    return rows;
  },
};

export default bench;
