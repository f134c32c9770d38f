/**
 * Mistakes found per CPU-minute by the default soak, in programs without invariants. Linux only. Each
 * application with a database also has a row "NAME correct", with the speed and the downtime of its soak.
 * `FAULTLINE_ROWS` is a regular expression that selects rows, `FAULTLINE_BASELINE` another built checkout to
 * measure beside this one, `FAULTLINE_BUDGET` the CPU seconds of each soak, and `FAULTLINE_FIRST_SEED` its
 * first seed.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Catalog } from '../../src/catalog.ts';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import { PROJECT } from '../paths.ts';
import type { Bench, Row } from './main.ts';
import { runMetered } from './shared/metered-command.ts';

const SYSTEMS = path.join(PROJECT, 'test/fixtures/node-systems');
const SERVICES = path.join(PROJECT, 'test/fixtures/node-mistakes');
const APPLICATIONS = path.join(PROJECT, 'test/fixtures/database-services');
const BUDGET_S = Number(process.env.FAULTLINE_BUDGET ?? 60);

interface Subject {
  readonly system: string;
  readonly what: string;
  readonly file: string;
  readonly setting: string;
  /** The subject has several workloads, and a disk that is prepared once. */
  readonly hasDatabase?: boolean;
}

/** A built checkout, and the directory in which its commands run. */
interface Build {
  readonly root: string;
  readonly cwd: string;
  readonly warmedFiles: Set<string>;
}

/** The fields of `soak --json` that are read here. */
interface SoakOutput {
  readonly totals: { readonly seeds: number; readonly invalid: number };
  readonly coverage: { readonly downMs: number; readonly underFaultsMs: number };
}

const CORRECT = 'mistake=none';

function targetsIn(directory: string): string[] {
  const files = readdirSync(directory);
  return files.filter((file) => file.endsWith('.ts') && files.includes(file.replace(/\.ts$/, '.mjs')));
}

async function mistakesOf(system: string, file: string): Promise<Subject[]> {
  const { doc } = (await new Catalog().target(file)).plugin.settings!.mistake!;
  const mistakes = doc.split(': ')[1]!.split(', ');
  return mistakes.map((each) => ({ system, what: `${system} ${each}`, file, setting: `mistake=${each}` }));
}

async function subjects(): Promise<Subject[]> {
  const all: Subject[] = [];
  for (const name of targetsIn(SYSTEMS))
    all.push(...(await mistakesOf(path.basename(name, '.ts'), path.join(SYSTEMS, name))));
  for (const name of targetsIn(SERVICES)) {
    const what = `services ${path.basename(name, '.ts')}`;
    all.push({ system: 'services', what, file: path.join(SERVICES, name), setting: 'bug=true' });
  }
  for (const system of readdirSync(APPLICATIONS)) {
    const file = path.join(APPLICATIONS, system, 'target.ts');
    if (!existsSync(file)) continue;
    const correct = { system, what: `${system} correct`, file, setting: CORRECT };
    for (const subject of [...(await mistakesOf(system, file)), correct])
      all.push({ ...subject, hasDatabase: true });
  }
  return all.filter(({ what }) => new RegExp(process.env.FAULTLINE_ROWS ?? '').test(what));
}

/** Older builds keep a prepared disk only for the same directory, so it is emptied and used again. */
async function prepare({ file, hasDatabase }: Subject, build: Build): Promise<void> {
  if (hasDatabase && !build.warmedFiles.has(file)) {
    const args = ['test', file, '--on', 'sim', '--time-limit', '0.2', '--seed', '1', '--no-report'];
    const { exitCode, all } = await runMetered(build, args);
    if (exitCode !== EXIT.valid) throw new Error(`${file}: exit code ${exitCode}\n${all}`);
    build.warmedFiles.add(file);
  }
  rmSync(build.cwd, { recursive: true });
  mkdirSync(build.cwd);
}

/** Runs the soak until it ends, or has used up its budget. */
async function soakOf(subject: Subject, build: Build, options: readonly string[] = []) {
  await prepare(subject, build);
  const { file, setting, hasDatabase } = subject;
  const seeds = ['--seeds', '100000', '--first-seed', process.env.FAULTLINE_FIRST_SEED ?? '0'];
  const args = ['soak', file, '--on', 'sim', '--set', setting, '--jobs', '1', ...seeds, ...options];
  const workloads = hasDatabase ? ['--workload', 'all'] : [];
  const { cpuS, exitCode, stdout, all } = await runMetered(build, [...args, ...workloads], BUDGET_S);
  if (cpuS <= BUDGET_S && exitCode !== EXIT.invalid)
    throw new Error(`${subject.what}: exit code ${exitCode}\n${all}`);
  return { cpuS, stdout, all };
}

/** The CPU seconds until the command has reported the failure, with its report; Infinity for a miss. */
async function secondsToFind(subject: Subject, build: Build): Promise<number> {
  const { cpuS, all } = await soakOf(subject, build);
  const found = /^reproduce +(.*)$/m.exec(all)?.[1];
  console.error(`${subject.what}: ${cpuS > BUDGET_S ? 'missed' : `${cpuS.toFixed(1)} s, ${found}`}`);
  return cpuS > BUDGET_S ? Infinity : cpuS;
}

/** The downtime is a share of the time under faults. A seed that the budget interrupts does not count. */
async function correctRow(subject: Subject, build: Build, what: string): Promise<Row> {
  const { cpuS, stdout } = await soakOf(subject, build, ['--json']);
  const { totals, coverage } = JSON.parse(stdout) as SoakOutput;
  const figures = {
    seedsPerCpuMinute: (60 * totals.seeds) / cpuS,
    downPercent: (100 * coverage.downMs) / coverage.underFaultsMs,
    falseAlarms: totals.invalid,
  };
  console.error(`${what}: ${totals.invalid > 0 ? stdout : JSON.stringify(figures)}`);
  return { what, figures };
}

async function rowsOf(current: Build, baseline: Build | undefined): Promise<Row[]> {
  const rows: Row[] = [];
  const totals = new Map<string, Record<string, number>>();
  for (const subject of await subjects()) {
    if (subject.setting === CORRECT) {
      rows.push(await correctRow(subject, current, subject.what));
      if (baseline !== undefined) rows.push(await correctRow(subject, baseline, `${subject.what}, baseline`));
      continue;
    }
    const cpuS = await secondsToFind(subject, current);
    const baselineS = baseline === undefined ? undefined : await secondsToFind(subject, baseline);
    rows.push({ what: subject.what, figures: { cpuS, ...(baselineS !== undefined && { baselineS }) } });
    const { mistakes = 0, found = 0, baselineFound = 0 } = totals.get(subject.system) ?? {};
    totals.set(subject.system, {
      mistakes: mistakes + 1,
      found: found + Number(cpuS < Infinity),
      ...(baselineS !== undefined && { baselineFound: baselineFound + Number(baselineS < Infinity) }),
    });
  }
  return [...rows, ...[...totals].map(([system, figures]) => ({ what: `all of ${system}`, figures }))];
}

const bench: Bench = {
  about: `CPU seconds of "soak TARGET --on sim --jobs 1" until it has reported the mistake, up to ${BUDGET_S}.`,
  async measure() {
    const cwd = mkdtempSync(path.join(tmpdir(), 'faultline-detection-'));
    const buildAt = (root: string): Build => ({ root: path.resolve(root), cwd, warmedFiles: new Set() });
    const baseline = process.env.FAULTLINE_BASELINE;
    try {
      return await rowsOf(buildAt(PROJECT), baseline === undefined ? undefined : buildAt(baseline));
    } finally {
      rmSync(cwd, { recursive: true, force: true });
    }
  },
};

export default bench;
