/** Shrinks a stored run to the smallest one that fails in the same way, and writes that beside it. */

import path from 'node:path';
import type { Catalog } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import { quoted } from '../core/escaping/shell-word.ts';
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
import type { Recorder } from '../rca/copies/follow-value.ts';
import { withoutRounds } from '../rca/fewer-rounds.ts';
import { distinct, firstCandidates } from '../rca/first-candidates.ts';
import { isMerelyLate, keepsRecovery, outlastedNs, patientTrials } from '../rca/recovery-period.ts';
import { deriveShortWaits, hasShortWaits, longestRecoveryNs, type Proof } from '../rca/short-waits.ts';
import { shrink } from '../rca/shrink.ts';
import { isSameExit } from '../rca/trials.ts';
import { checkersOf } from '../run/checkers.ts';
import { noteFallbacks } from '../run/native-fallback.ts';
import { earliestProof } from '../run/trial.ts';
import { staleCountOf } from '../run/unsettled-loss.ts';
import { FILES } from '../store/run-directory.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { isServer } from '../target/kinds.ts';
import { layoutOf } from '../target/server-target.ts';
import { displayPath } from '../text/format.ts';
import { sizeOf, sizeText } from '../text/shrink.ts';
import { anomaliesOf, type RecordedRun } from '../views/seed.ts';
import type { Shrinking } from '../views/shrinking.ts';
import type { Context } from './context.ts';
import { failedStart } from './failed-start.ts';
import { fingerprintField } from './fingerprint.ts';
import { provenanceOf } from './provenance.ts';
import { nemesesOf } from './recheck.ts';
import { type Recording, recordedRun } from './recorded-run.ts';
import { versionChanges } from './replay-comparison.ts';
import { isolateFailingRounds } from './shrink/failing-rounds.ts';
import { InterimResults, type SearchState } from './shrink/interim-results.ts';
import {
  type RecordedOriginal,
  recordedCandidates,
  recordOriginal,
  recordWithActions,
} from './shrink/recorded-original.ts';
import { type ShrinkSession, withStrictDisk } from './shrink/session.ts';
import { shrunkFailureIn, storeShrunk } from './shrink/shrunk-file.ts';
import { TrialPool } from './shrink/trial-pool.ts';
import { planOfStored } from './stored-run.ts';
import { cutoffOf, TimeBudget } from './time-budget.ts';

/**
 * A caller that keeps a share of the budget records the shrunk run and its experiments afterwards, so
 * shrinking leaves a multiple of the time of a first trial.
 */
const RECORDING_RESERVE = { factor: 4, shareMax: 0.7 };
/** Trials with short waits get this share of the search, so that their result can still be confirmed. */
const SHORT_WAITS_SHARE = 0.8;
const RESTART_NOTICE =
  'the smallest run so far shows only a delay, so shrinking starts again and keeps the full recovery period';
/**
 * Recording a run with more operations could take the whole budget. A time limit would make the search depend
 * on the machine's speed, and a repeated command could then not continue it.
 */
const RECORDED_OPS_MAX = 5000;

export interface ShrinkRequest {
  readonly stored: StoredRun;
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
  /** With this function, a server's run is recorded before the search, which then starts from its calls. */
  onOriginal?(original: RecordedOriginal, tools: OriginalTools): Promise<void>;
  /** The run is recorded before its failing rounds are isolated, and again afterwards. */
  readonly recordsFirst?: boolean;
  /** A slow search passes its smallest run so far to this function, and waits for it. */
  onInterim?(shrinking: Shrinking, session: ShrinkSession): Promise<void>;
}

/** What further experiments on the original run need. */
export interface OriginalTools extends Pick<ShrinkSession, 'tracker'> {
  readonly record: Recorder;
  readonly pairs: readonly FaultPair[];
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
  const { stored, budgetMs, spentMs = 0, jobs, share = 1, onOriginal, onInterim } = request;
  const anomaly = request.failure ?? request.anomaly;
  const { catalog, observer, launcher } = context;
  const budget = new TimeBudget(budgetMs - spentMs, context);
  noteFallbacks(stored.scenario, catalog, (text) => observer.note(`faultline: ${text}`), { isStored: true });
  const original = await withAllNodes(reproductionOf(stored, anomaly), catalog);
  const violation = anomaly === undefined ? firstViolation(stored.result!.results) : undefined;
  const { nemeses, ...plugins } = await pluginsOf(original, catalog);
  const { pairs } = plugins;
  const isOfServer = isServer((await catalog.target(original.scenario.target)).plugin);
  const log = path.join(stored.dir, FILES.trials);
  const signal = budget.part(share).signal();
  const pool = new TrialPool({ jobs, launcher, signal, log });
  const tracker = observer.trackShrinking(budgetMs, () => pool.runs);
  const startMs = performance.now();
  try {
    // The stored history says when the anomaly occurs, so the rest of the run is seldom replayed at all.
    const { results, faults } = stored.result!;
    const proof = earliestProof(original, { results, faults, history: stored.history }, isOfServer);
    const isSought = ({ fails, exit }: Trial) => fails && isSameExit(exit, proof.exit, plugins.hasFixedNodes);
    const replay = (run: Reproduction) => pool.replay(run, signal);
    const observedNs = longestRecoveryNs(stored.history, faults);
    const record = (run: Reproduction) => recordWithActions(run, pool, signal, catalog);
    // The checker of an outage waits for the recovery period by itself.
    const mayRecover = proof.leads?.outage === undefined && (await mayBeLate(original, catalog));
    const recoveryNs = mayRecover ? outlastedNs(original, proof.provenNs) : 0;
    // While nodes disagree, a run has not yet shown which of them gives up its data, so no run is cut short.
    const keptNs = staleCountOf(results) > 0 ? recoveryNs : 0;
    const isLongEnough = (run: Reproduction): boolean => keptNs === 0 || keepsRecovery(run, keptNs);
    const startFrom = async (basis: Reproduction, basisProof: Proof) => {
      const leftMs = budget.leftMs;
      const waits = await deriveShortWaits(basis, basisProof, observedNs, replay);
      const all = firstCandidates(basis, basisProof, pairs, waits);
      const candidates = { ...all, prefixes: all.prefixes.filter(isLongEnough) };
      if (!isOfServer || onOriginal === undefined) return { ...candidates, leftMs, recorded: undefined };
      tracker.phase('recording the original run');
      const affordable = candidates.prefixes.filter(({ plan }) => plan.ops.length <= RECORDED_OPS_MAX);
      const recorded = await recordOriginal(basis === original ? stored : undefined, affordable, record);
      if (recorded !== undefined) await onOriginal(recorded, { record, pairs, tracker });
      tracker.smaller(sizeText(sizeOf(basis, pairs)));
      return { ...candidates, leftMs, recorded };
    };
    const whole = request.recordsFirst && isOfServer ? await startFrom(original, proof) : undefined;
    const rounds = await isolateFailingRounds(stored, original, replay, isSought);
    const isolated = rounds && isLongEnough(rounds.reproduction) ? rounds : undefined;
    if (isolated) {
      observer.note(`the failure recurs on a new cluster with only ${isolated.name}`);
      tracker.smaller(sizeText(sizeOf(isolated.reproduction, pairs)));
    }
    const { slices, prefixes, leftMs, recorded } = isolated
      ? await startFrom(isolated.reproduction, isolated.trial)
      : (whole ?? (await startFrom(original, proof)));
    const session = { pool, budget, tracker, isOfServer, nemeses, original: recorded };
    const first = await pool.begin(
      distinct([...(recorded ? recordedCandidates(recorded, pairs) : []), ...slices, ...prefixes]).filter(
        isLongEnough,
      ),
      isSought,
    );
    const { factor, shareMax } = RECORDING_RESERVE;
    const trialMs = (leftMs - budget.leftMs) / Math.max(1, pool.runs + Number(recorded !== undefined));
    const reserveMs = share < 1 ? Math.min(factor * trialMs, shareMax * budget.leftMs) : 0;
    const search = budget.less(Math.max(reserveMs, (1 - share) * leftMs));
    const isHurried = first !== null && (recoveryNs > keptNs || hasShortWaits(first.reproduction, original));
    pool.continueUntil(search.part(isHurried ? SHORT_WAITS_SHARE : 1).signal());
    const trial = first?.trial ?? null;
    // A run with short waits is dropped if there is no time to confirm it with the full ones.
    const onSmaller = (best: Reproduction) =>
      tracker.smaller(
        sizeText(sizeOf(best, pairs)) + (hasShortWaits(best, original) ? ' (unconfirmed)' : ''),
      );
    if (first?.trial.fails) onSmaller(first.reproduction);
    const areReplaysSlow = trial?.nativeFiles !== undefined;
    const store = (best: Reproduction): Shrinking => {
      const smallest = {
        ...withUsedNemeses(best, nemeses),
        ...fingerprintField(trial?.nativeFiles),
        diskModel: DISK_MODEL,
      };
      const file = storeShrunk(stored.dir, smallest, (text) => context.observer.note(text));
      const effort = { runs: pool.runs, wallMs: performance.now() - startMs };
      const isExit = proof.exit !== undefined && isSameFailure(smallest.failure, original.failure);
      return { original, smallest, pairs, isMinimal: false, isExit, cutoff: null, file, ...effort };
    };
    const stateOf = (best: Reproduction): SearchState => ({
      operations: sizeOf(best, pairs).operations,
      replays: pool.runs,
      elapsedMs: budgetMs - budget.leftMs,
    });
    const interim = new InterimResults(stateOf(first?.reproduction ?? original), areReplaysSlow);
    const report = async (best: Reproduction): Promise<void> => {
      interim.markReported(stateOf(best));
      if (recoveryNs > 0) {
        // A conclusion about data that is merely late would replace the true one about the original run.
        const failing = await pool.firstFailing([best]);
        if (failing === null || (await isMerelyLate(failing, recoveryNs, pool)) || pool.isOver) return;
      }
      await onInterim?.(store(best), session);
      onSmaller(best);
    };
    const input = {
      reproduction: original,
      start: first?.reproduction,
      restarts: prefixes.filter((run) => !hasShortWaits(run, original)),
      onFullWaits: () => pool.continueUntil(search.signal()),
      onRestart: () => observer.note(RESTART_NOTICE),
      firstViolation: violation,
      ...plugins,
      areReplaysSlow,
      recoveryNs,
      onSmaller,
      async onStep(best: Reproduction): Promise<void> {
        if (interim.isDueAfterStep(stateOf(best))) await report(best);
      },
      async onReduced(best: Reproduction): Promise<void> {
        if (interim.isDueWhenReduced(stateOf(best))) await report(best);
      },
    };
    const searchLeftMs = budget.leftMs;
    const trials = keptNs > 0 ? patientTrials(pool, keptNs) : pool;
    const shrunk = trial === null ? null : await shrink({ ...input, trials });
    // The first trial has an earlier deadline than the search, so it can be cut off while time is left.
    if (trial === null || (shrunk === null && pool.isOver)) {
      const message = `there was no time to run ${displayPath(stored.dir)} even once; give it more with --budget`;
      throw new BadInputError('no-time', message);
    }
    if (shrunk === null) throw await notReproduced(stored, trial);
    const { isMinimal } = shrunk;
    const cutoff = isMinimal ? null : cutoffOf(context);
    const cachedMs = searchLeftMs - budget.leftMs;
    return await next({ ...store(shrunk.reproduction), isMinimal, cutoff }, { ...session, cachedMs });
  } finally {
    tracker.end();
    pool.close();
  }
}

/** False if its checker says that waiting cannot cure the failure. */
async function mayBeLate({ scenario, failure }: Reproduction, catalog: Catalog): Promise<boolean> {
  const checker = (await checkersOf(scenario, catalog)).find(({ name }) => name === failure.checker);
  return checker?.curableByWaiting?.includes(failure.type) !== false;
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
 * Drops the nemeses that the plan no longer uses, and the rounds and victim selectors, which it has resolved.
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
  return { ...smallest, scenario: { ...scenario, nemeses, nemesisTargets: [] } };
}
