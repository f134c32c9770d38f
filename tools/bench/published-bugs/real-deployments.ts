/** A published bug in real time: a default soak on Compose, and `replay --on` of a shrunk failure. */
import { cpSync, existsSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { EXIT } from '../../../src/core/verdict/verdict.ts';
import { readReproduction } from '../../../src/store/reproduction-file.ts';
import { FILES, LATEST } from '../../../src/store/run-directory.ts';
import { readRun } from '../../../src/store/stored-run.ts';
import { PROJECT } from '../../paths.ts';
import type { Case, Version } from './case.ts';
import { buildImage, composeSignature, writeComposeProject } from './compose-project.ts';
import {
  type Commands,
  hasSignature,
  type Measurement,
  type RunOutput,
  type SoakOutput,
  searchResult,
} from './counting.ts';
import { installedDirectory } from './install.ts';

/** The budget of the simulated soak that finds a failure, and that of shrinking it. */
const SIMULATION_BUDGET = ['--budget', '90'];

interface StoredOutput extends RunOutput {
  readonly run: string;
}

interface ReplayOutput {
  readonly outcomes: { readonly same: number; readonly other: number };
  readonly tests: readonly {
    readonly form: string;
    readonly outcome: string;
    readonly reason: string | null;
  }[];
}

/** The deployment lacks a fault of the run. */
class UnsupportedRun extends Error {}

/** The runs stay in the directory of the version. At `limitS`, the command is interrupted as with Ctrl-C. */
async function output<T>(
  bug: Case,
  version: Version,
  args: readonly string[],
  limitS = 0,
): Promise<T & { readonly wallS: number }> {
  const cli = path.join(PROJECT, 'dist/src/cli.js');
  const { exitCode, stdout, stderr, durationMs } = await execa('node', [cli, ...args, '--json'], {
    cwd: await installedDirectory(bug, version),
    reject: false,
    timeout: Math.ceil(1000 * limitS),
    killSignal: 'SIGINT',
    forceKillAfterDelay: false,
  });
  const printed = JSON.parse(stdout || '{}');
  if (printed.error?.code === 'no-capability') throw new UnsupportedRun(printed.error.message);
  if (stdout === '' || (exitCode ?? 0) > EXIT.unknown)
    throw new Error(`${bug.name}, ${version} version: exit code ${exitCode}\n${stdout}\n${stderr}`);
  return { ...printed, wallS: durationMs / 1000 };
}

/** A real soak is charged its wall time. Its scenarios depend on timing, so no other soak repeats them. */
function composeCommands(bug: Case): Commands {
  return {
    test: (version, args) => output<RunOutput>(bug, version, ['test', ...args, '--no-report']),
    async soakAffected(firstSeed, budgetS, keepsGoing) {
      const limits = ['--first-seed', String(firstSeed), '--budget', String(Math.ceil(budgetS))];
      const args = ['soak', 'compose.yaml', ...limits, ...(keepsGoing ? ['--keep-going'] : [])];
      const { seeds = [], wallS } = await output<Partial<SoakOutput>>(bug, 'affected', args, budgetS);
      return { seeds, cpuS: wallS };
    },
  };
}

export async function measureComposeSoak(
  bug: Case,
  limits: { readonly budgetS: number; readonly firstSeed: number },
): Promise<Measurement> {
  await buildImage();
  for (const version of ['affected', 'fixed'] as const)
    await writeComposeProject(await installedDirectory(bug, version));
  // The first run builds the sidecar's image, and keeps a broken project from counting as a miss.
  const first = await output<StoredOutput>(bug, 'fixed', [
    'test',
    'compose.yaml',
    '--time-limit',
    '3',
    '--rate',
    '10',
  ]);
  const { scenario, result } = readRun(first.run);
  if (result!.counts.ok === 0) throw new Error(`${bug.name} does not work on Compose: ${first.reasons[0]}`);
  const signature = composeSignature(bug.signature, scenario.nodeNames ?? []);
  const {
    reproduce,
    cpuS: wallS,
    seeds,
    otherFailures,
  } = await searchResult(composeCommands(bug), signature, limits);
  return {
    figures: { isFound: Number(reproduce !== undefined), wallS, seeds, otherFailures: otherFailures.length },
    notes: [...otherFailures.map((command) => `not counted: ${command}`), reproduce ?? 'missed'],
  };
}

/** The directory of a shrunk failure with the bug's signature, and where that failure comes from. */
async function shrunkRun(
  bug: Case,
  shrunkRuns: string | undefined,
): Promise<{ run: string; origin: string }> {
  const given = shrunkRuns && path.join(shrunkRuns, bug.name, LATEST, FILES.shrunk);
  if (given && existsSync(given) && bug.signature.types.includes(readReproduction(given).failure.type))
    return { run: path.dirname(realpathSync(given)), origin: 'a given run' };
  const attempts = {
    'a soak': ['soak', ...SIMULATION_BUDGET],
    'the aimed run': ['test', '--config', 'aimed.yaml'],
  };
  for (const [origin, args] of Object.entries(attempts)) {
    const found = await output<StoredOutput>(bug, 'affected', [...args, './target.yaml', '--on', 'sim']);
    if (!hasSignature(found, bug.signature)) continue;
    const { type } = found.anomalies.find((each) => bug.signature.types.includes(each.type))!;
    await output(bug, 'affected', ['shrink', found.run, '--anomaly', type, ...SIMULATION_BUDGET]);
    // Without this file, `replay` would take the whole run.
    if (!existsSync(path.join(found.run, FILES.shrunk)))
      throw new Error(`${bug.name}: the budget ended before ${found.run} was shrunk`);
    return { run: found.run, origin };
  }
  throw new Error(`${bug.name}: the aimed run does not reach the bug`);
}

export interface TransferOptions {
  readonly on: string;
  readonly count: number;
  /** A directory in which `CASE/latest` is a run that is already shrunk. */
  readonly shrunkRuns: string | undefined;
}

/** A failure counts only if the fixed version does not show it in a run of the same form. */
export async function measureTransfer(
  bug: Case,
  { on, count, shrunkRuns }: TransferOptions,
): Promise<Measurement> {
  const { run, origin } = await shrunkRun(bug, shrunkRuns);
  async function replay(
    version: Version,
    args: readonly string[],
  ): Promise<ReplayOutput & { wallS: number }> {
    // A stored run loads the target of the project in which it lies, so each version gets a copy.
    const copy = path.join(await installedDirectory(bug, version), 'simulated-failure');
    rmSync(copy, { recursive: true, force: true });
    cpSync(run, copy, { recursive: true });
    return output<ReplayOutput>(bug, version, ['replay', copy, '--on', on, ...args]);
  }
  const affected = await replay('affected', ['--test-count', String(count)]).catch((thrown) => {
    if (thrown instanceof UnsupportedRun) return thrown.message;
    throw thrown;
  });
  if (typeof affected === 'string')
    return { figures: { isReproduced: 0, same: 0, other: 0, runs: 0, wallS: 0 }, notes: [affected] };
  const { outcomes, tests, wallS } = affected;
  const form = tests.find(({ outcome }) => outcome === 'same')?.form;
  const fixed = form === undefined ? undefined : await replay('fixed', ['--test-count', '1', '--form', form]);
  const lines = Object.entries({ affected: tests, fixed: fixed?.tests ?? [] }).flatMap(([version, runs]) =>
    runs.map((each) => `${version}, ${each.form}: ${each.outcome}${each.reason ? `: ${each.reason}` : ''}`),
  );
  const { same, other } = outcomes;
  return {
    figures: { isReproduced: Number(fixed?.outcomes.same === 0), same, other, runs: tests.length, wallS },
    notes: [`shrunk from ${origin}`, ...lines],
  };
}
