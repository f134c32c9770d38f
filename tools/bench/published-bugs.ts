/**
 * Published bugs in third-party libraries: whether faultline can reach them, whether its default soak finds
 * them, and whether their fixes pass. Linux only. docs/performance.md describes the method and the variables.
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import { PROJECT } from '../paths.ts';
import type { Bench, Row } from './main.ts';
import { CASES, type Case, readCases, type Version } from './published-bugs/case.ts';
import { type Commands, hasSignature, searchResult } from './published-bugs/counting.ts';
import { installedDirectory } from './published-bugs/install.ts';
import { runMetered } from './shared/metered-command.ts';
import { rowsOf, selected } from './shared/parts.ts';
import { cached, summaryOf } from './shared/resumable.ts';

const BUDGET_S = integerVariable('FAULTLINE_BUDGET', 90, 1);
const FIRST_SEED = integerVariable('FAULTLINE_FIRST_SEED', 0, 0);
const FIXED_SEEDS = integerVariable('FAULTLINE_SEEDS', 50, 1);
const TARGET = ['./target.yaml', '--on', 'sim'];

interface Measurement {
  readonly figures: Row['figures'];
  /** The failures behind the figures. */
  readonly notes: readonly string[];
}

type Measure = (bug: Case, commands: Commands) => Promise<Measurement>;

function integerVariable(name: string, fallback: number, min: number): number {
  const value = Number(process.env[name] ?? fallback);
  if (!Number.isInteger(value) || value < min)
    throw new Error(`${name} must be an integer of at least ${min}`);
  return value;
}

/** Each command runs in the directory of its version, so that one reproduce command fits both versions. */
function caseCommands(bug: Case, root: string): Commands {
  async function output<T>(version: Version, args: readonly string[], budgetS?: number): Promise<T> {
    const cwd = await installedDirectory(bug, version);
    const runs = mkdtempSync(path.join(tmpdir(), 'faultline-published-'));
    const result = await runMetered({ root, cwd }, [...args, '--runs', runs, '--json'], budgetS);
    rmSync(runs, { recursive: true, force: true });
    const { exitCode, stdout, all, cpuS } = result;
    // A search that gives up before its budget ends has measured nothing, so it must not count as a miss.
    const gaveUp = budgetS !== undefined && cpuS <= budgetS && exitCode !== EXIT.invalid;
    if (exitCode === undefined || exitCode > EXIT.unknown || gaveUp)
      throw new Error(`${bug.name}, ${version} version: exit code ${exitCode}\n${all}`);
    return { ...JSON.parse(stdout), cpuS };
  }
  return {
    test: (version, args) => output(version, ['test', ...args, '--no-report']),
    soak: (version, options, budgetS) =>
      output(version, ['soak', ...TARGET, '--jobs', '1', ...options], budgetS),
  };
}

async function measureAimedRuns({ signature }: Case, commands: Commands): Promise<Measurement> {
  const args = [...TARGET, '--config', 'aimed.yaml'];
  const affected = await commands.test('affected', args);
  const fixed = await commands.test('fixed', args);
  return {
    figures: {
      isReached: Number(hasSignature(affected, signature)),
      isFixValid: Number(fixed.valid === true),
    },
    notes: Object.entries({ affected, fixed }).map(([version, { anomalies, reasons }]) => {
      const types = new Set(anomalies.map(({ type }) => type));
      return [version, ...types, reasons[0] ?? 'valid'].join(': ');
    }),
  };
}

async function measureSearch({ signature }: Case, commands: Commands): Promise<Measurement> {
  // The first run prepares and caches the disk of a database, which is no part of the search.
  await commands.test('affected', [...TARGET, '--time-limit', '0.2', '--seed', '1']);
  const limits = { budgetS: BUDGET_S, firstSeed: FIRST_SEED };
  const { reproduce, cpuS, seeds, otherFailures } = await searchResult(commands, signature, limits);
  return {
    figures: { isFound: Number(reproduce !== undefined), cpuS, seeds, otherFailures: otherFailures.length },
    notes: [...otherFailures.map((command) => `not counted: ${command}`), reproduce ?? 'missed'],
  };
}

async function measureFixedVersion(_bug: Case, commands: Commands): Promise<Measurement> {
  const options = ['--first-seed', String(FIRST_SEED), '--seeds', String(FIXED_SEEDS), '--keep-going'];
  const { seeds, cpuS } = await commands.soak('fixed', options);
  const notValid = seeds.filter(({ valid }) => valid !== true);
  const invalid = notValid.filter(({ valid }) => valid === false).length;
  const unknown = notValid.length - invalid;
  return {
    figures: { isFailing: Number(invalid > 0), cpuS, seeds: seeds.length, invalid, unknown },
    notes: notValid.map(({ reasons, reproduce }) => `${reasons[0]}: ${reproduce}`),
  };
}

/** A stored result is reused only for the same build, case and limits. */
function inputDigest(bug: Case, root: string): string {
  const entries = readdirSync(path.join(CASES, bug.name), { recursive: true, withFileTypes: true });
  const files = entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => path.join(parentPath, name));
  const hash = createHash('sha256').update(JSON.stringify([BUDGET_S, FIRST_SEED, FIXED_SEEDS]));
  for (const file of [path.join(root, '.cache/build-stamp.json'), path.join(CASES, 'serve.mjs'), ...files])
    hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 16);
}

/** The builds take turns at each case, so that a change in the machine's load affects them alike. */
async function partRows(part: string, measure: Measure, baseline?: string): Promise<Row[]> {
  const builds = [{ label: part, root: PROJECT, rows: [] as Row[] }];
  if (baseline !== undefined)
    builds.push({ label: `baseline ${part}`, root: path.resolve(baseline), rows: [] });
  for (const bug of readCases(process.env.FAULTLINE_ROWS)) {
    for (const { label, root, rows } of builds) {
      const name = `published-bugs/results/${part}-${bug.name}-${inputDigest(bug, root)}`;
      const { figures, notes } = await cached(name, () => measure(bug, caseCommands(bug, root)));
      const what = `${label} ${bug.name}`;
      for (const note of notes) console.error(`${what}: ${note}`);
      rows.push({ what, figures });
    }
  }
  return builds.flatMap(({ label, rows }) => [...rows, summaryOf(label, rows)]);
}

const bench: Bench = {
  about:
    `Published bugs: an aimed run of both versions, a default soak of the affected version for up to ` +
    `${BUDGET_S} CPU seconds, and ${FIXED_SEEDS} seeds of the fixed version.`,
  measure: () =>
    rowsOf(
      selected({
        aimed: () => partRows('aimed', measureAimedRuns),
        search: () => partRows('search', measureSearch, process.env.FAULTLINE_BASELINE),
        fixed: () => partRows('fixed', measureFixedVersion),
      }),
    ),
};

export default bench;
