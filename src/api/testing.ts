/**
 * `faultline/testing`: runs scenarios from your own tests and scripts, with the engine and the verdicts of
 * the command line. See docs/guides/vitest.md.
 */

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInputError } from '../core/errors.ts';
import { terminalText } from '../core/escaping/terminal-text.ts';
import { isSimulated, type Scenario } from '../core/scenario.ts';
import { ROUNDS_MAX } from '../core/scenario-rounds.ts';
import type { Reason } from '../core/verdict/reason.ts';
import type { Counts } from '../core/verdict/run-result.ts';
import type { Anomaly, Verdict } from '../core/verdict/verdict.ts';
import { type Warning, warningFields } from '../core/warnings/warning.ts';
import { quietContext } from '../engine/context.ts';
import { readShrunk } from '../engine/fix/known-failure.ts';
import { verdictOfCheck } from '../engine/fix/search.ts';
import { checkFix as checkKnown } from '../engine/fix-check.ts';
import { warningsOfSeed } from '../engine/run-warnings.ts';
import { type SoakRequest, soak as soakSeeds } from '../engine/soak.ts';
import { reproduceCommand } from '../run/reproduce.ts';
import { DEFAULTS, type ScenarioInput } from '../run/resolve.ts';
import { RUNS_DIR } from '../store/run-directory.ts';
import { labelled, plural, verdictWord } from '../text/format.ts';
import { Painter } from '../text/painter.ts';
import { runLines } from '../text/run.ts';
import { warningLines } from '../text/warnings.ts';
import { recoveryWarnings } from '../views/run-warnings.ts';
import { anomaliesOf } from '../views/seed.ts';

const SEEDS = 20;

/**
 * The options of `run`. Only `target` is required, and the defaults are those of the command line.
 * `ScenarioInput` has the fields of [`Scenario`](../../src/core/scenario.ts), such as `workload`, `nemeses`,
 * `on`, `timeLimitS` and `seed`. Unlike in `Scenario`, `settings` has plain values, and `concurrency` may be
 * a string such as `'3n'`, which means three clients per node.
 */
export interface Tested extends Omit<ScenarioInput, 'target' | 'bug'> {
  /** A name, a path, or a URL such as `new URL('./my-target.ts', import.meta.url)`. */
  readonly target: string | URL;
  readonly bug?: string | URL | null;
  /** Where failing runs, and all runs on real deployments, are stored. Default: `runs`. */
  readonly runsDir?: string;
  /** Stops the test as Ctrl-C does: the verdict is unknown, unless an anomaly was found. */
  readonly signal?: AbortSignal;
}

/** The options of `soak`. The options that you omit are sampled for each seed. */
export interface TestedSeeds extends Omit<Tested, 'seed'> {
  /** Default: 20. */
  readonly seeds?: number;
  readonly firstSeed?: number;
  /** Runs seeds for this many seconds, or until `seeds` are done if that is given too. */
  readonly budgetS?: number;
  /** Default: `guided`. `random`: independent seeds, with faults at random times. */
  readonly search?: 'guided' | 'random';
  /** False: a real soak with `budgetS` does not search the simulator for failures to try. */
  readonly scout?: boolean;
  /** Recipes in turn on one cluster. Default: with `budgetS`, enough to outweigh its boot; otherwise 1. */
  readonly roundsPerSeed?: number;
}

/**
 * The verdict over all seeds. The details are those of the first seed that is not valid, or of the last seed
 * if all are valid.
 */
export interface TestOutcome {
  readonly valid: Verdict;
  /** The reasons why the verdict is not valid. */
  readonly reasons: readonly string[];
  /** The reasons of the verdict with their codes. */
  readonly causes: readonly Reason[];
  /** Weaknesses of a test whose verdict is valid or unknown. */
  readonly warnings?: readonly string[];
  /** The same warnings with their codes. */
  readonly warningDetails?: readonly Warning[];
  readonly anomalies: readonly (Anomaly & { readonly checker: string })[];
  readonly counts: Counts;
  readonly scenario: Scenario;
  /** The number of seeds that were run. */
  readonly seeds: number;
  /** The command that reproduces the run. */
  readonly reproduce: string;
  /** The run directory; null for a simulated run that did not fail. */
  readonly run: string | null;
  /** What the command line would print: verdict, witness, faults, and the next command. */
  readonly text: string;
}

/** Runs one scenario. Throws `BadInputError` if it cannot be run. */
export async function run(tested: Tested): Promise<TestOutcome> {
  return execute(tested, { open: 'default', firstSeed: tested.seed ?? 0, seeds: 1 });
}

/** Runs seeds until one is invalid. Throws `BadInputError` if they cannot be run. */
export async function soak({
  budgetS,
  seeds = budgetS === undefined ? SEEDS : Infinity,
  firstSeed = 0,
  search,
  scout = true,
  roundsPerSeed,
  ...tested
}: TestedSeeds): Promise<TestOutcome> {
  if (!(seeds >= 1)) throw new BadInputError('bad-option', `seeds must be at least 1, not ${seeds}`);
  if (budgetS !== undefined && !(budgetS > 0))
    throw new BadInputError('bad-option', `budgetS must be above 0, not ${budgetS}`);
  if (roundsPerSeed !== undefined && !(roundsPerSeed >= 1 && roundsPerSeed <= ROUNDS_MAX))
    throw new BadInputError(
      'bad-option',
      `roundsPerSeed must be from 1 to ${ROUNDS_MAX}, not ${roundsPerSeed}`,
    );
  const budgetMs = budgetS && budgetS * 1000;
  const options = {
    scouts: scout,
    roundsPerSeed: roundsPerSeed ?? (budgetS === undefined ? 1 : 'fitted'),
  } as const;
  return execute(tested, { open: 'sampled', search, firstSeed, seeds, budgetMs, ...options });
}

/** Options of `checkFix`. */
export type FixOptions = Pick<Tested, 'runsDir' | 'signal'>;

/**
 * Checks a regression that `faultline keep` wrote, or a `shrunk.json`: runs it exactly, and then its variants
 * until one fails. Throws `BadInputError` if it cannot be run.
 */
export async function checkFix(
  file: string | URL,
  { runsDir = RUNS_DIR, signal }: FixOptions = {},
): Promise<TestOutcome> {
  const known = readShrunk({ source: nameOf(file) });
  const check = await checkKnown({ known, recording: { runsDir, report: true } }, quietContext(signal));
  const { outcome, run: stored, now } = check;
  const { valid, reasons, causes } = verdictOfCheck(check, stored?.result ?? outcome);
  const lines = stored === null ? [verdictWord(valid), ...reasons] : runLines(stored, new Painter(false));
  return {
    valid,
    reasons,
    causes,
    ...warningFields([...warningsOfSeed(valid, outcome), ...recoveryWarnings(outcome)]),
    anomalies: anomaliesOf(outcome.results),
    counts: outcome.counts,
    scenario: outcome.scenario,
    seeds: 1 + now.runs,
    reproduce: reproduceCommand(known.scenario),
    run: stored?.dir ?? null,
    text: [...lines, labelled('variants', check.message)].map(terminalText).join('\n'),
  };
}

async function execute(
  { target, bug = null, runsDir = RUNS_DIR, signal, ...options }: Tested,
  range: Pick<
    SoakRequest,
    'open' | 'search' | 'firstSeed' | 'seeds' | 'budgetMs' | 'scouts' | 'roundsPerSeed'
  >,
): Promise<TestOutcome> {
  const input = { ...options, target: nameOf(target), bug: bug === null ? null : nameOf(bug) };
  const recording = { runsDir, report: isSimulated({ on: input.on ?? DEFAULTS.on }) };
  const notes: string[] = [];
  const context = quietContext(signal, (note) => notes.push(note));
  const soaked = await soakSeeds({ input, ...range, workers: 0, keepGoing: false, recording }, context);
  const { valid, causes, results, skippedSeeds } = soaked;
  const counted = results.filter(({ seed }) => !skippedSeeds.includes(seed));
  const shown =
    counted.find((each) => each.valid === valid && valid !== true) ?? counted.at(-1) ?? results.at(-1);
  // Without any result there is no scenario to describe: the signal was aborted before the first seed.
  if (shown === undefined && context.signal.aborted) throw context.signal.reason;
  if (shown === undefined) throw new BadInputError('no-time', 'no seed finished within budgetS');
  const { anomalies, counts, scenario, reproduce } = shown;
  const gaps = range.open === 'sampled' ? soaked.gaps : [];
  const reasons = valid === true ? [] : [...new Set([...shown.reasons, ...gaps])];
  const stored = soaked.runs.get(shown.seed);
  const { warnings, warningDetails } = soaked.summary;
  const summary = [
    `${verdictWord(valid)}  ${reasons.join('\n')}`,
    ...warningLines(soaked.summary, new Painter(false)),
    `reproduce  ${reproduce}`,
  ];
  const text = [
    ...(results.length > 1 ? [`after ${plural(results.length, 'seed')}:`] : []),
    ...(stored?.result.valid === valid ? runLines(stored, new Painter(false)) : summary),
    ...notes,
  ]
    .map(terminalText)
    .join('\n');
  const seeds = results.length;
  return {
    valid,
    reasons,
    causes,
    warnings,
    warningDetails,
    anomalies,
    counts,
    scenario,
    seeds,
    reproduce,
    run: stored?.dir ?? null,
    text,
  };
}

/** A path relative to the working directory, so that the reproduce command is readable. */
function nameOf(what: string | URL): string {
  if (typeof what === 'string') return what;
  const relative = path.relative('', fileURLToPath(what)).split(path.sep).join('/');
  return relative.startsWith('..') ? fileURLToPath(what) : `./${relative}`;
}
