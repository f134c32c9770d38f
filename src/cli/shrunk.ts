/** The smallest run that fails as a stored one did: found, written beside it, and open to more questions. */
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { Catalog } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import type { Nemesis } from '../core/nemesis.ts';
import type { Failure, Reproduction } from '../core/reproduction.ts';
import { quoted } from '../core/shell-word.ts';
import { shrink } from '../rca/shrink.ts';
import { guarded } from '../store/file-errors.ts';
import { FILES } from '../store/run-folder.ts';
import type { StoredRun } from '../store/stored-run.ts';
import type { Session } from './command.ts';
import { versionChanges } from './comparison.ts';
import type { Options } from './option.ts';
import { provenanceOf } from './provenance.ts';
import { nemesesOf } from './rejudge.ts';
import { reproductionText } from './reproduction-file.ts';
import { ShrinkProgress } from './shrink-progress.ts';
import type { Shrinking } from './shrink-text.ts';
import { planOfStored } from './stored.ts';
import { type Limits, TimeBudget } from './time-budget.ts';
import { TrialLab } from './trial-lab.ts';
import { shown } from './words.ts';

const BUDGET_S = 300;

export interface ShrinkRequest {
  readonly options: Options;
  readonly session: Session;
  readonly stored: StoredRun;
  /** Of the budget, for shrinking; left out: all. */
  readonly share?: number;
}

export function budgetMsOf(options: Options): number {
  return 1000 * (options.whole('budget', 1) ?? BUDGET_S);
}

/** Shrinks the run that the user named, and asks `more` of it while everything is warm. */
export async function withShrunk<T>(
  { options, session, stored, share = 1 }: ShrinkRequest,
  more: (shrunk: Shrinking, lab: TrialLab, limits: Limits) => Promise<T>,
): Promise<T> {
  session.interrupt.notice = 'stopping: the smallest run so far is kept; once more to leave at once';
  const original = reproductionOf(stored);
  const { nemeses, pairs, simplifiers } = await pluginsOf(original, new Catalog());
  const budgetMs = budgetMsOf(options);
  const budget = new TimeBudget(budgetMs, session.interrupt.signal);
  const jobs = options.whole('jobs', 1) ?? availableParallelism();
  const lab = new TrialLab({
    jobs,
    signal: budget.part(share).signal(),
    log: path.join(stored.dir, FILES.trials),
  });
  const progress = new ShrinkProgress({ lab, pairs, budgetMs, terminal: session.terminal });
  const begunMs = performance.now();
  try {
    const trial = await lab.begin(original);
    const onSmaller = (best: Reproduction) => progress.smaller(best);
    const shrunk =
      trial === null
        ? null
        : await shrink({ reproduction: original, pairs, simplifiers, trials: lab, onSmaller });
    if (shrunk === null && lab.isOver) {
      const sentence = `there was no time to run ${shown(stored.dir)} even once; give it more with --budget`;
      throw new BadInputError('no-time', sentence);
    }
    if (shrunk === null) throw await notSeenAgain(stored, trial?.traceHash);
    const smallest = withUsedNemeses(shrunk.reproduction, nemeses);
    const file = path.join(stored.dir, FILES.shrunk);
    guarded({ verb: 'write', path: file }, () => writeFileSync(file, reproductionText(smallest)));
    const { isMinimal } = shrunk;
    const wallMs = performance.now() - begunMs;
    return await more({ original, smallest, pairs, isMinimal, runs: lab.runs, wallMs, file }, lab, {
      jobs,
      budget,
    });
  } finally {
    progress.end();
    lab.end();
  }
}

/** A run that failed, as something that can be tried again. Throws `BadInputError` where it is none. */
function reproductionOf(stored: StoredRun): Reproduction {
  const { scenario, dir } = stored;
  if (scenario.on !== 'sim') {
    const why = `${shown(dir)} ran on ${scenario.on}, and only simulated runs replay exactly`;
    const hint = `"faultline explain ${shown(dir)}" looks for the same failure in the simulator`;
    throw new BadInputError('nothing-to-shrink', `${why}; ${hint}`);
  }
  return { version: 1, scenario, plan: planOfStored(stored), failure: failureOf(stored) };
}

/** How the run failed. Throws `BadInputError` where it did not. */
export function failureOf({ result, dir }: StoredRun): Failure {
  const refuse = (why: string) => new BadInputError('nothing-to-shrink', `${shown(dir)} ${why}`);
  if (result === null)
    throw refuse('did not come to its end, so there is no verdict; judge it with "faultline check"');
  const bad = result.results.find(({ valid, anomalies }) => valid === false && anomalies.length > 0);
  if (bad === undefined) throw refuse('is not invalid: there is no failure to look into');
  const { checker, anomalies } = bad;
  return { checker, type: anomalies[0]!.type };
}

async function notSeenAgain(
  { dir, result, scenario }: StoredRun,
  traceHash: string | undefined,
): Promise<BadInputError> {
  const changes = versionChanges(result!.provenance, await provenanceOf(new Date()));
  const what = changes.length === 0 ? '' : ` (${changes.join(', ')})`;
  const why =
    traceHash === result!.traceHash
      ? `though its trace is the same: a checker has changed${what}`
      : `because what is tested has changed since${what}`;
  const again = `npx faultline soak ${quoted(scenario.target)} --workload ${scenario.workload}`;
  const sentence = `${shown(dir)} does not fail any more, ${why}; to look for the failure anew: ${again}`;
  return new BadInputError('does-not-fail', sentence);
}

/** What the nemeses and the workload of a run tell shrinking. */
export async function pluginsOf({ scenario }: Reproduction, catalog: Catalog) {
  const nemeses = await nemesesOf(scenario, catalog);
  const { simplifiers = [] } = (await catalog.find('workload', scenario.workload)).plugin;
  return { nemeses, pairs: nemeses.flatMap(({ faults }) => faults), simplifiers };
}

/** Nemeses that do nothing any more are not asked for, and words for their victims have done their work. */
function withUsedNemeses(smallest: Reproduction, all: readonly Nemesis[]): Reproduction {
  const used = new Set(smallest.plan.ops.map(({ f }) => f));
  const nemeses = all
    .filter(({ faults }) => faults.some(({ begin }) => used.has(begin)))
    .map(({ name }) => name);
  return { ...smallest, scenario: { ...smallest.scenario, nemeses, nemesisTargets: [] } };
}
