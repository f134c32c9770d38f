/** Reads the options that several commands share into what the engine takes. */
import { availableParallelism } from 'node:os';
import { BadInputError } from '../../core/errors.ts';
import { JOBS_MAX } from '../../core/limits.ts';
import type { Recording } from '../../engine/recorded-run.ts';
import type { ShrinkRequest } from '../../engine/shrink.ts';
import { RUNS_DIR } from '../../store/run-directory.ts';
import { authorizeModules, MODULE_FIELDS, type ModuleField } from '../../store/scenario-modules.ts';
import { readRun, type StoredRun } from '../../store/stored-run.ts';
import type { Terminal } from '../terminal.ts';
import type { Options } from './option.ts';

const SHRINK_BUDGET_S = 300;
const RERUN_BUDGET_S = 600;

export function runsDirOf(options: Options): string {
  return options.text('runs') ?? RUNS_DIR;
}

export function recordingOf(options: Options): Recording {
  return { runsDir: runsDirOf(options), report: !options.flag('no-report'), verify: options.flag('verify') };
}

export function jobsOf(options: Options): number {
  return options.whole('jobs', 1, JOBS_MAX) ?? availableParallelism();
}

/** The run that the user named. */
export function storedRun(options: Options, command: string): StoredRun {
  const run = options.text('run');
  if (run !== undefined) return readRun(run, runsDirOf(options));
  const hint = `its directory, its name, or "latest", as in "faultline ${command} latest"`;
  throw new BadInputError('missing-argument', `name the run: ${hint}`);
}

/**
 * The run with the modules in `fields` (default: all) cleared for loading. Every stored scenario must pass
 * through `authorizeModules` before the engine gets it.
 */
export function withModules(
  run: StoredRun,
  options: Options,
  terminal: Terminal,
  fields: readonly ModuleField[] = MODULE_FIELDS,
): StoredRun {
  const given = options.list('module') ?? [];
  const { scenario, notes } = authorizeModules(run.scenario, { origin: run.dir, fields, given });
  for (const note of notes) terminal.note(note);
  return { ...run, scenario };
}

export function shrinkRequestOf(options: Options, command: string, terminal: Terminal): ShrinkRequest {
  const stored = withModules(storedRun(options, command), options, terminal);
  const defaultS = stored.result?.traceHash === null ? RERUN_BUDGET_S : SHRINK_BUDGET_S;
  const budgetMs = options.budgetMs() ?? 1000 * defaultS;
  return { stored, anomaly: options.text('anomaly'), budgetMs, jobs: jobsOf(options) };
}
