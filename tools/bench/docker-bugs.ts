/**
 * Default soaks on Docker. The part `bugs` gives three planted bugs of each system two minutes each, and the
 * part `correct` gives each correct system ten minutes. Both need a quiet machine.
 *
 * `FAULTLINE_SALT` draws other bugs, `FAULTLINE_ROWS` is a regular expression that selects rows, and
 * `FAULTLINE_BASELINE` is another built checkout, which soaks the same bugs. Results are cached for each
 * build, together with the runs of each soak that has not ended as it should.
 *
 * `FAULTLINE_BUDGET` has the seconds for each soak. With `FAULTLINE_SCOUT=off` the soak of a bug has
 * `--no-scout`, and with `both` a bug has one soak of each kind.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Catalog } from '../../src/catalog.ts';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import docker from '../../src/deployments/docker.ts';
import type { SoakFaultTime } from '../../src/views/fault-time.ts';
import type { ScoutSummary } from '../../src/views/scout.ts';
import type { RecipeCoverage } from '../../src/views/search.ts';
import { PROJECT } from '../paths.ts';
import { drawnBugs } from './docker-bugs/draw.ts';
import { type ReportedAnomaly, showsBug } from './docker-bugs/finding.ts';
import type { Bench, Row } from './main.ts';
import { runMetered } from './shared/metered-command.ts';
import { selected } from './shared/parts.ts';
import { cached, summaryOf } from './shared/resumable.ts';

const { FAULTLINE_BUDGET } = process.env;
const BUDGETS_S = { bug: Number(FAULTLINE_BUDGET ?? 120), correct: Number(FAULTLINE_BUDGET ?? 600) } as const;
const SALT = process.env.FAULTLINE_SALT ?? '';
const RESULTS = 'docker-bugs';

interface Subject {
  readonly system: string;
  readonly bug?: string;
  readonly caughtBy?: string;
}

/** A built checkout, and how it soaks. */
interface Contender {
  readonly root: string;
  readonly flags?: readonly string[];
}

const SCOUTED = { bugs: { root: PROJECT } } as const;
const UNSCOUTED = { unscouted: { root: PROJECT, flags: ['--no-scout'] } } as const;
const SCOUTING: Readonly<Record<string, Record<string, Contender>>> = {
  on: SCOUTED,
  off: UNSCOUTED,
  both: { ...SCOUTED, ...UNSCOUTED },
};

/** The fields of `soak --json` that are read here. A command that is rejected has only `error`. */
interface SoakOutput {
  readonly reasons?: readonly string[];
  readonly anomalies?: readonly ReportedAnomaly[];
  readonly error?: { readonly code: string; readonly message: string };
  readonly totals?: { readonly seeds: number };
  readonly seed?: number;
  readonly scout?: ScoutSummary;
  readonly recipes?: readonly RecipeCoverage[];
  readonly faultTime?: SoakFaultTime;
}

interface Measurement {
  readonly figures: Row['figures'];
  readonly reason: string;
}

/** The builds whose node image exists. */
const warmedRoots = new Set<string>();

/** The first run of a build makes its image, which must not count against a soak. */
async function warmUp(root: string, cwd: string): Promise<void> {
  if (warmedRoots.has(root)) return;
  const args = 'test raft --on docker --nodes 1 --rate 10 --time-limit 3 --no-report'.split(' ');
  const { exitCode, all } = await runMetered({ root, cwd }, args);
  if (exitCode !== EXIT.valid && exitCode !== EXIT.unknown) throw new Error(`${root}:\n${all}`);
  warmedRoots.add(root);
}

function budgetSOf({ bug }: Subject): number {
  return bug === undefined ? BUDGETS_S.correct : BUDGETS_S.bug;
}

async function measureSoak(subject: Subject, contender: Contender, cwd: string): Promise<Measurement> {
  const { root, flags = [] } = contender;
  const { system, bug, caughtBy = '' } = subject;
  mkdirSync(cwd, { recursive: true });
  await warmUp(root, cwd);
  const budgetS = budgetSOf(subject);
  const planted = bug === undefined ? [] : ['--bug', bug];
  const args = ['soak', system, ...planted, '--on', 'docker', '--budget', String(budgetS), '--json'];
  const startMs = performance.now();
  const { exitCode, stdout, all } = await runMetered({ root, cwd }, [...args, ...flags]);
  const wallS = (performance.now() - startMs) / 1000;
  writeFileSync(path.join(cwd, 'output.txt'), all);
  const output = JSON.parse(stdout) as SoakOutput;
  const { reasons = [], anomalies = [], error, totals, seed, scout } = output;
  // A lost engine says nothing about the build, so it must not be cached as a miss.
  if (error !== undefined) await checkEngine();
  const isOtherFailure = exitCode === EXIT.invalid && !showsBug(anomalies, caughtBy);
  // The last seed may end after the budget, and its failure then comes too late.
  const isFound = exitCode === EXIT.invalid && !isOtherFailure && wallS <= budgetS;
  const isExpected = bug === undefined ? exitCode === EXIT.valid : isFound;
  if (isExpected) rmSync(cwd, { recursive: true });
  const isByLead = isFound && scout?.failures.some(({ realSeeds }) => realSeeds.includes(seed!)) === true;
  const figures = {
    [bug === undefined ? 'isValid' : 'isFound']: Number(isExpected),
    ...(bug !== undefined && { isByLead: Number(isByLead), isOtherFailure: Number(isOtherFailure) }),
    isError: Number(error !== undefined),
    wallS,
    seeds: totals?.seeds ?? 0,
    simulatedSeeds: scout?.seeds ?? 0,
    ...(bug === undefined && effortOf(output)),
  };
  const reason = error?.message ?? reasons[0] ?? 'valid';
  return { figures, reason: isExpected ? reason : `${reason}; see ${cwd}` };
}

/** A recipe counts only if one of its seeds or rounds has tested something. */
function effortOf({ recipes = [], faultTime }: SoakOutput): Row['figures'] {
  const tried = recipes.filter((each) => each.seeds > each.unknownSeeds && each.missedPurpose === undefined);
  return { recipes: tried.length, underFaultsRatio: faultTime?.underFaultsRatio ?? 0 };
}

async function checkEngine(): Promise<void> {
  const { available, reason } = await docker.available();
  if (!available) throw new Error(reason);
}

function buildDigest(root: string): string {
  const stamp = readFileSync(path.join(root, '.cache/build-stamp.json'));
  return createHash('sha256').update(stamp).digest('hex').slice(0, 16);
}

/** The contenders, by label, take turns, so that a change in the load affects them alike. */
async function soakRows(subjects: readonly Subject[], contenders: Record<string, Contender>): Promise<Row[]> {
  const tables = Object.entries(contenders).map(([label, contender]) => ({
    label,
    contender,
    rows: [] as Row[],
  }));
  for (const subject of subjects) {
    const what = `${subject.system} ${subject.bug ?? 'correct'}`;
    if (!new RegExp(process.env.FAULTLINE_ROWS ?? '').test(what)) continue;
    for (const { label, contender, rows } of tables) {
      const options = `${budgetSOf(subject)}s${contender.flags?.join('') ?? ''}`;
      const name = `${RESULTS}/${what.replace(' ', '-')}-${options}-${buildDigest(contender.root)}`;
      const cwd = path.join(PROJECT, '.cache', name);
      const { figures, reason } = await cached(name, () => measureSoak(subject, contender, cwd));
      const row = { what: `${label}: ${what}`, figures };
      console.error(JSON.stringify({ ...row, reason }));
      rows.push(row);
    }
  }
  return tables.flatMap(({ label, rows }) => (rows.length === 0 ? [] : [...rows, summaryOf(label, rows)]));
}

const bench: Bench = {
  about: `"soak --on docker" for ${BUDGETS_S.bug} s per bug (salt "${SALT}") and ${BUDGETS_S.correct} s per correct system.`,
  async measure() {
    const catalog = new Catalog();
    const baseline = process.env.FAULTLINE_BASELINE;
    const own = SCOUTING[process.env.FAULTLINE_SCOUT ?? 'on'];
    if (own === undefined) throw new Error('FAULTLINE_SCOUT must be on, off or both');
    const contenders = {
      ...own,
      ...(baseline !== undefined && { baseline: { root: path.resolve(baseline) } }),
    };
    const systems = catalog.names('target').map((system) => ({ system }));
    const parts = selected({
      bugs: async () => soakRows(await drawnBugs(SALT, catalog), contenders),
      correct: () => soakRows(systems, { systems: { root: PROJECT } }),
    });
    await checkEngine();
    const rows: Row[] = [];
    for (const part of parts) rows.push(...(await part()));
    return rows;
  },
};

export default bench;
