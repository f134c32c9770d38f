/** Shrinks a stored run to the smallest one that fails in the same way, and writes that beside it. */

import path from 'node:path';
import type { Catalog } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import { withoutGeneratorFields } from '../core/faults/fault-record.ts';
import type { FaultPair, Nemesis } from '../core/faults/nemesis.ts';
import { fingerprintChanges } from '../core/fingerprint.ts';
import { declaredAccesses } from '../core/history/access.ts';
import {
  asFailure,
  DISK_MODEL,
  type Failure,
  isSameFailure,
  isSameType,
  type Reproduction,
  type Trial,
} from '../core/reproduction.ts';
import { settingValues } from '../core/setting.ts';
import { firstViolation } from '../core/verdict/first-violation.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import { withoutRounds } from '../rca/fewer-rounds.ts';
import { noteFallbacks } from '../run/native-fallback.ts';
import { FILES } from '../store/run-directory.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { isServer } from '../target/kinds.ts';
import { layoutOf } from '../target/server-target.ts';
import { displayPath } from '../text/format.ts';
import { anomaliesOf, type RecordedRun } from '../views/seed.ts';
import type { Shrinking } from '../views/shrinking.ts';
import type { Context } from './context.ts';
import { failedStart } from './failed-start.ts';
import { fingerprintField } from './fingerprint.ts';
import { provenanceOf } from './provenance.ts';
import { nemesesOf } from './recheck.ts';
import { type Recording, recordedRun } from './recorded-run.ts';
import { versionChanges } from './replay-comparison.ts';
import { searchFrom } from './shrink/search.ts';
import { findStart, type SearchStart, type StartRequest } from './shrink/search-start.ts';
import { type ShrinkSession, withStrictDisk } from './shrink/session.ts';
import { shrunkFailureIn, storeShrunk } from './shrink/shrunk-file.ts';
import { TrialPool } from './shrink/trial-pool.ts';
import { planOfStored } from './stored-run.ts';
import { cutoffOf, reportReserveMs, TimeBudget } from './time-budget.ts';

/**
 * A caller that keeps a share of the budget records the shrunk run and its experiments afterwards, so
 * shrinking leaves a multiple of the time of a first trial.
 */
const RECORDING_RESERVE = { factor: 4, shareMax: 0.7 };

export interface ShrinkRequest extends StartRequest {
  /** The type of the anomaly to preserve. By default the most severe, or else see `firstViolation`. */
  readonly anomaly?: string | undefined;
  /** Takes the place of `anomaly`, and also says which crash or assertion of the run to preserve. */
  readonly failure?: Failure | undefined;
  readonly budgetMs: number;
  /** How much of the budget the command has used before this step, such as for reading the run. */
  readonly spentMs?: number;
  readonly jobs: number;
  /** The share of the budget for shrinking; by default all of it. */
  readonly share?: number;
  /** A slow search passes its smallest run so far to this function, and waits for it. */
  onInterim?(shrinking: Shrinking, session: ShrinkSession): Promise<void>;
}

/** Shrinks, and stores the result as a run of its own. */
export async function shrinkAndRecord(
  request: ShrinkRequest,
  recording: Recording,
  context: Context,
): Promise<{ readonly shrinking: Shrinking; readonly run: RecordedRun }> {
  const shrinking = await withShrunk(request, context, withStrictDisk);
  return { shrinking, run: await recordedRun({ ...replayOf(shrinking), ...recording }, context) };
}

/** The scenario and the plan with which the shrunk run is stored as a run of its own. */
export function replayOf({ smallest, file }: Shrinking): Pick<Reproduction, 'scenario' | 'plan'> {
  return { scenario: { ...smallest.scenario, file: displayPath(file) }, plan: smallest.plan };
}

/** A rejection handler for a caller that can do without shrinking if there is no time for a single run. */
export function nullIfOutOfTime(thrown: unknown): null {
  if (thrown instanceof BadInputError && thrown.code === 'no-time') return null;
  throw thrown;
}

/** Shrinks, then calls `next` while the workers are still warm. */
export async function withShrunk<T>(
  request: ShrinkRequest,
  context: Context,
  next: (shrunk: Shrinking, session: ShrinkSession) => Promise<T>,
): Promise<T> {
  const { stored, budgetMs, spentMs = 0, jobs, share = 1 } = request;
  const anomaly = request.failure ?? request.anomaly;
  const { catalog, observer, launcher } = context;
  const budget = new TimeBudget(budgetMs - spentMs, context);
  noteFallbacks(stored.scenario, catalog, (text) => observer.note(`faultline: ${text}`), { isStored: true });
  const original = await withAllNodes(reproductionOf(stored, anomaly), catalog);
  const { nemeses, ...plugins } = await pluginsOf(original, catalog);
  const isOfServer = isServer((await catalog.target(original.scenario.target)).plugin);
  const signal = budget.part(share).signal();
  const pool = new TrialPool({ jobs, launcher, signal, log: path.join(stored.dir, FILES.trials) });
  const tracker = observer.trackShrinking(budgetMs, () => pool.runs);
  const startMs = performance.now();
  try {
    const tools = { pool, budget, tracker, isOfServer, nemeses };
    const recordingSignal = budget.less(reportReserveMs(budgetMs, 0)).signal();
    const start = await findStart(
      request,
      { ...tools, ...plugins, original, signal, recordingSignal },
      context,
    );
    if (start === null) throw outOfTime(stored);
    const session = { ...tools, original: start.recorded };
    const store = (best: Reproduction): Shrinking => {
      const fingerprint = fingerprintField(start.trial.nativeFiles);
      const smallest = { ...withUsedNemeses(best, nemeses), ...fingerprint, diskModel: DISK_MODEL };
      const file = storeShrunk(stored.dir, smallest, (text) => observer.note(text));
      const effort = { runs: pool.runs, wallMs: performance.now() - startMs };
      const isExit = start.isExit && isSameFailure(smallest.failure, original.failure);
      const { pairs } = plugins;
      return { original, smallest, pairs, isMinimal: false, isExit, cutoff: null, file, ...effort };
    };
    const searchLeftMs = budget.leftMs;
    const shrunk = await searchFrom(start, session, {
      ...plugins,
      reproduction: original,
      firstViolation: anomaly === undefined ? firstViolation(stored.result!.results) : undefined,
      budget: searchBudget(start, budget, share),
      elapsedMs: () => budgetMs - budget.leftMs,
      note: (text) => observer.note(text),
      onInterim: async (best) => request.onInterim?.(store(best), session),
    });
    if (shrunk === null) throw pool.isOver ? outOfTime(stored) : await notReproduced(stored, start.trial);
    const { isMinimal } = shrunk;
    const cutoff = isMinimal ? null : cutoffOf(context);
    const cachedMs = searchLeftMs - budget.leftMs;
    return await next({ ...store(shrunk.reproduction), isMinimal, cutoff }, { ...session, cachedMs });
  } finally {
    tracker.end();
    pool.close();
  }
}

function searchBudget({ trialMs, leftMs }: SearchStart, budget: TimeBudget, share: number): TimeBudget {
  const { factor, shareMax } = RECORDING_RESERVE;
  const reserveMs = share < 1 ? Math.min(factor * trialMs, shareMax * budget.leftMs) : 0;
  return budget.less(Math.max(reserveMs, (1 - share) * leftMs));
}

function outOfTime({ dir }: StoredRun): BadInputError {
  const message = `there was no time to run ${displayPath(dir)} even once; give it more with --budget`;
  return new BadInputError('no-time', message);
}

/** Whether the run replays exactly. If not, it is shrunk by `shrinkRealRun`. */
export async function isDeterministic({ scenario }: StoredRun, { catalog }: Context): Promise<boolean> {
  return (await catalog.find('deployment', scenario.on)).plugin.deterministic === true;
}

/** Throws `BadInputError` unless the run is invalid. */
export function reproductionOf(stored: StoredRun, anomaly?: string | Failure): Reproduction {
  const failure = typeof anomaly === 'object' ? asFailure(anomaly) : failureOf(stored, anomaly);
  return { version: 1, scenario: stored.scenario, plan: planOfStored(stored), failure };
}

/** The run's anomaly of this type, or its most severe. Throws `BadInputError` if it has none. */
export function failureOf(stored: StoredRun, type?: string): Failure {
  const { result, dir } = stored;
  const reject = (why: string) => new BadInputError('nothing-to-shrink', `${displayPath(dir)} ${why}`);
  const all = failuresIn(result?.results ?? []);
  const unstarted = all.length === 0 ? failedStart(stored) : undefined;
  if (unstarted !== undefined) throw new BadInputError('nothing-to-shrink', unstarted);
  if (result === null) throw reject('did not finish, so it has no verdict; check it with "faultline check"');
  if (all.length === 0) throw reject('is not invalid: there is no failure to investigate');
  const chosen = type === undefined ? all[0] : all.find((each) => each.type === type);
  if (chosen !== undefined) return investigatedLike(chosen, stored) ?? chosen;
  const types = [...new Set(all.map((each) => each.type))].join(', ');
  throw new BadInputError('bad-option', `${displayPath(dir)} has no anomaly "${type}", only ${types}`);
}

/** Of several crashes or assertions in a run, the one for which it has been shrunk or explained. */
function investigatedLike(first: Failure, { dir, result, cause }: StoredRun): Failure | undefined {
  const alike = anomaliesOf(result!.results).filter((each) => isSameType(each, first));
  if (alike.every((each) => isSameFailure(each, first))) return undefined;
  const shrunk = shrunkFailureIn(dir);
  const found =
    alike.find((each) => shrunk !== undefined && isSameFailure(each, shrunk)) ??
    alike.find(({ message }) => message === cause?.anomaly);
  return found && asFailure(found);
}

/** The most severe anomaly, which identifies the failure. */
export function worstFailure(results: readonly CheckResult[]): Failure | null {
  return failuresIn(results)[0] ?? null;
}

/** The most severe comes first. */
function failuresIn(results: readonly CheckResult[]): Failure[] {
  return anomaliesOf(results.filter(({ valid }) => valid === false)).map(asFailure);
}

async function notReproduced({ dir, result, scenario }: StoredRun, trial: Trial): Promise<BadInputError> {
  const changes = versionChanges(result!.provenance, await provenanceOf(new Date()));
  const what = changes.length === 0 ? '' : ` (${changes.join(', ')})`;
  const inputs = fingerprintChanges(result!.fingerprint, fingerprintField(trial.nativeFiles).fingerprint);
  const host =
    result!.fingerprint?.paths === undefined
      ? ''
      : ', or a file of this host has, which "faultline replay" names';
  const cause =
    inputs.length === 0
      ? `because faultline or the code under test has changed since${what}${host}`
      : `and its fingerprint differs (${inputs.join('; ')}); "faultline replay" searches around it`;
  const why =
    trial.traceHash === result!.traceHash
      ? `though its trace is the same: a checker has changed${what}`
      : cause;
  const again = `npx --no-install faultline soak ${quoted(scenario.target)} --workload ${scenario.workload}`;
  const message = `${displayPath(dir)} does not fail any more, ${why}; to search for the failure again: ${again}`;
  return new BadInputError('does-not-fail', message);
}

/** What shrinking needs from the target, the nemeses and the workload of a run. */
export async function pluginsOf({ scenario }: Reproduction, catalog: Catalog) {
  const nemeses = await nemesesOf(scenario, catalog);
  const { simplifiers = [], operations } = await catalog.workload(scenario);
  const { plugin: target } = await catalog.target(scenario.target);
  const hasFixedNodes = layoutOf(target, 1).length === layoutOf(target, 2).length;
  return {
    nemeses,
    pairs: nemeses.flatMap(({ faults }) => faults),
    simplifiers,
    accesses: declaredAccesses(operations),
    hasFixedNodes,
  };
}

/** Earlier versions shrank the node count of a target with roles, which runs all of its nodes regardless. */
async function withAllNodes(run: Reproduction, catalog: Catalog): Promise<Reproduction> {
  const { scenario } = run;
  const { plugin: target } = await catalog.target(scenario.target);
  const nodeNames = layoutOf(target, scenario.nodes, settingValues(scenario.settings)).map(({ id }) => id);
  if (nodeNames.length === scenario.nodes) return run;
  return { ...run, scenario: { ...scenario, nodes: nodeNames.length, nodeNames } };
}

/**
 * Drops the nemeses that the plan no longer uses, and what it has resolved: the rounds, the victim selectors
 * and the fields that steer a generator.
 * A heal needs its nemesis too, and may outlast its faults if the budget has ended the search.
 * `all` is in the order of the scenario, which names a user's nemesis by its file and not by its own name.
 */
export function withUsedNemeses(smallest: Reproduction, all: readonly Nemesis[]): Reproduction {
  const used = new Set(smallest.plan.ops.map(({ f }) => f));
  const namesWith = (isUsed: (pair: FaultPair) => boolean): string[] =>
    smallest.scenario.nemeses.filter((_, i) => all[i]!.faults.some(isUsed));
  const nemeses = namesWith(({ begin, end }) => used.has(begin) || used.has(end));
  const injecting = namesWith(({ begin }) => used.has(begin));
  const scenario = withoutRounds(smallest.scenario, injecting);
  const pairs = all.flatMap(({ faults }) =>
    faults.map((pair) => ({ ...pair, f: pair.begin, healedBy: pair.end })),
  );
  const ops = smallest.plan.ops.map((op) =>
    op.thread < 0 ? { ...op, value: withoutGeneratorFields(op.f, op.value, pairs) } : op,
  );
  const plan = { ...smallest.plan, ops };
  return { ...smallest, plan, scenario: { ...scenario, nemeses, nemesisTargets: [] } };
}
