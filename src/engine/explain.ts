/**
 * Explains a failing simulated run. Shrinking yields the conclusion; counterfactuals and then fault
 * localization refine it. Each step stores what is known, so the budget or a signal may end any of them.
 */

import { quoted } from '../core/escaping/shell-word.ts';
import { nodesOfScenario, shrunkNodeCountOf } from '../core/scenario.ts';
import {
  type Explanation,
  explain as explanationOf,
  FIRST_FINDING_REPLAYS,
  NOT_MEASURED,
} from '../rca/explain.ts';
import { dataPackets } from '../rca/steps/diagram.ts';
import { nativeNodesOf } from '../rca/steps/native.ts';
import { explanationJson, findingsOf } from '../text/explain/explanation.ts';
import { basisOf, NO_SUSPECT, nativeLimit, suspectsOf } from '../text/explain/suspects.ts';
import { displayPath, duration } from '../text/format.ts';
import { summaryLine } from '../text/shrink.ts';
import type { Explained } from '../views/explained.ts';
import type { Cause } from '../views/report.ts';
import type { Shrinking } from '../views/shrinking.ts';
import type { Context } from './context.ts';
import { BlamePool } from './explain/blame-pool.ts';
import { FOLLOWING_STEP, followOriginal, lostCopiesCause } from './explain/followed-original.ts';
import { withFinding, withUnfollowedCaveat } from './explain/followed-replay.ts';
import {
  explainedRunOf,
  isOnKernel,
  type ObservedReplay,
  observe,
  withMask,
} from './explain/observed-replay.ts';
import { recordedCause, recordedRunText } from './explain/original-cause.ts';
import { explainUnshrunk } from './explain/original-run.ts';
import { causeOfReplay } from './explain/replay-cause.ts';
import { storeCause } from './explain/stored-cause.ts';
import { type RecordedOriginal, recordWithActions } from './shrink/recorded-original.ts';
import type { OriginalTools } from './shrink/search-start.ts';
import { type ShrinkSession, storeBaseline, withStrictDisk } from './shrink/session.ts';
import { nullIfOutOfTime, type ShrinkRequest, withShrunk } from './shrink.ts';
import { cutoffOf, reportReserveMs, TimeBudget } from './time-budget.ts';

/** Shares of the time that is left when each step starts; fault localization gets the rest. */
const SHARES = { shrinking: 0.75, recording: 0.7, strictDisk: 0.3, baseline: 0.2, counterfactuals: 0.5 };
/**
 * Analyzing a recording in this process cannot be cut short. With less time left, the explanation that an
 * earlier command has stored stays.
 */
const RECORDING_MS_MIN = 3000;
/** Replays vary in their duration, and experiments that end just short of a finding are wasted. */
const ESTIMATE_MARGIN = 1.2;

interface TimedReplay extends ObservedReplay {
  readonly tookMs: number;
  readonly followed: Explained | undefined;
  /** The time ended before the experiments on the value had a finding. */
  readonly isUnfollowed: boolean;
}

interface ExplainedShrunk extends Explained {
  readonly shrinking: Shrinking;
  readonly explanation: Explanation;
}

export interface ExplainRequest extends ShrinkRequest {
  /** Receives the cause before shrinking, a name for the run that shows it, and any stored report. */
  onOriginalConclusion?(cause: Explained['cause'], subject: string, report?: string): void;
  /** If no shrunk run was explained in time, this receives the result of shrinking, or the last step. */
  onOriginalRemains?(reached: Shrinking | string): void;
  /** If shrinking is slow, this receives the stored conclusion about a small run that is not yet minimal. */
  onEarlyConclusion?(explained: ExplainedShrunk): void;
  /** Receives the conclusion that follows shrinking, which is already stored. */
  onConclusion?(explained: Explained, hasTimeLeft: boolean): void;
  /** Receives the results of the counterfactuals, before the search for suspect functions starts. */
  onCounterfactuals?(explained: ExplainedShrunk): void;
}

export async function explain(request: ExplainRequest, context: Context): Promise<Explained> {
  let unshrunk: Explained['cause'] | undefined;
  let followed: Explained | undefined;
  // A repeated command continues with shrinking, and does not replace the stored cause with a rougher one.
  const hasCopies = request.stored.cause?.copies !== undefined && request.anomaly === undefined;
  let isFollowed = hasCopies;
  let reached: Shrinking | string = 'replaying the run';
  const onOriginal = async (original: RecordedOriginal, tools: OriginalTools): Promise<void> => {
    if (followed !== undefined || unshrunk !== undefined) return;
    const found = isFollowed ? undefined : await followOriginal(request.stored, original, tools, context);
    isFollowed = true;
    followed = found;
    reached = found === undefined && tools.signal.aborted ? FOLLOWING_STEP : 'looking for a smaller run';
    if (found !== undefined) return request.onOriginalConclusion?.(found.cause, found.subject, found.report);
    unshrunk = await recordedCause(request.stored, original, context.catalog);
    if (unshrunk === undefined) return;
    if (tools.signal.aborted) unshrunk = withUnfollowedCaveat(unshrunk, original.record, original.prefix);
    request.onOriginalConclusion?.(unshrunk, recordedRunText(original));
  };
  const investigate = async (shrinking: Shrinking, session: ShrinkSession): Promise<Investigation | null> => {
    const isExplained = request.stored.cause !== undefined && request.anomaly === undefined;
    if (isExplained && shrinking.cutoff === 'budget' && session.budget.leftMs < RECORDING_MS_MIN) return null;
    session.tracker.phase('recording the shrunk run');
    // The steps and the report are made from the recording, and that cannot be cut short.
    const signal = session.budget.part(SHARES.recording).signalWithGrace();
    if (signal.aborted) return null;
    const leftMs = session.budget.leftMs;
    const record = await recordWithActions(shrinking.smallest, session.pool, signal, context.catalog);
    if (record === null) return null;
    const tookMs = leftMs - session.budget.leftMs;
    const masked = await withMask(record, shrinking.smallest, context.catalog);
    session.tracker.phase(FOLLOWING_STEP);
    const replay = await withFinding(
      { ...masked, original: session.original?.record },
      shrinking.smallest,
      (run) =>
        signal.aborted
          ? Promise.resolve(null)
          : recordWithActions(run, session.pool, signal, context.catalog),
    );
    // A conclusion from experiments that were cut short would replace one that is known.
    if ((followed !== undefined || hasCopies) && signal.aborted) return null;
    const shrunkNodeCount = shrunkNodeCountOf(shrinking.smallest.scenario, shrinking.original.scenario);
    const isUnfollowed = signal.aborted && replay.finding === undefined;
    const timed = { ...replay, shrunkNodeCount, tookMs, followed, isUnfollowed };
    return new Investigation(request, session, timed, context);
  };
  let early: ExplainedShrunk | undefined;
  const onInterim = async (shrinking: Shrinking, session: ShrinkSession): Promise<void> => {
    // The user has already read the cause, and another recording would only delay the minimal run.
    if (unshrunk !== undefined || followed !== undefined) return;
    early = await (await investigate(shrinking, session))?.conclude(shrinking, NOT_MEASURED);
    if (early !== undefined) request.onEarlyConclusion?.(early);
  };
  const explained = await withShrunk(
    { ...request, share: SHARES.shrinking, recordsFirst: !hasCopies, onOriginal, onInterim },
    context,
    async (shrinking, session) => {
      reached = shrinking;
      return (await investigate(shrinking, session))?.run(shrinking) ?? null;
    },
  ).catch(nullIfOutOfTime);
  if (explained !== null) return explained;
  const known = {
    ...(followed ?? early ?? (await explainUnshrunk(request, context, unshrunk))),
    cutoff: cutoffOf(context),
  };
  if (followed === undefined) request.onConclusion?.(known, false);
  if (early === undefined && !known.isEarlier) request.onOriginalRemains?.(reached);
  return known;
}

/** The steps that follow shrinking. */
class Investigation {
  readonly #request: ExplainRequest;
  readonly #session: ShrinkSession;
  readonly #replay: TimedReplay;
  readonly #context: Context;

  constructor(request: ExplainRequest, session: ShrinkSession, replay: TimedReplay, context: Context) {
    this.#request = request;
    this.#session = session;
    this.#replay = replay;
    this.#context = context;
  }

  async run(shrunk: Shrinking): Promise<ExplainedShrunk> {
    const session = this.#session;
    const leftMs = session.budget.leftMs;
    const first = await this.conclude(shrunk, NOT_MEASURED);
    const reportMs = leftMs - session.budget.leftMs;
    const budget = session.budget.less(reportReserveMs(this.#request.budgetMs, reportMs));
    this.#request.onConclusion?.(first, !budget.isOver);
    if (budget.isOver) return { ...first, cutoff: cutoffOf(this.#context) };

    const shrinking = await withStrictDisk(shrunk, { ...session, budget: budget.part(SHARES.strictDisk) });
    const variants = await storeBaseline(shrunk, { ...session, budget: budget.part(SHARES.baseline) });
    const native = [...nativeNodesOf(this.#replay.actions)];
    // Only the clients could be patched, and that would blame them for what a server did.
    const hasSuspects = native.length < nodesOfScenario(shrinking.smallest.scenario).length;
    // Experiments that cannot reach a finding would only use up the time.
    const neededMs = hasSuspects ? 0 : await this.#firstFindingMs(shrinking, budget);
    if (this.#context.signal.aborted) return { ...first, shrinking, cutoff: 'interrupted' };
    if (neededMs > budget.leftMs) {
      const repeatedMs = this.#request.budgetMs - budget.leftMs - (session.cachedMs ?? 0);
      const budgetS = Math.ceil((repeatedMs + neededMs / (1 - SHARES.baseline)) / 1000);
      const need =
        budgetS * 1000 > this.#request.budgetMs
          ? `needs at least --budget ${budgetS}s`
          : 'then has enough time';
      // Only a minimal run is reused as it is. Nothing shows how long further shrinking would take.
      const advice = shrinking.isMinimal
        ? `a second "explain" reuses the shrunk run, and ${need} for them`
        : 'they get faster once shrinking has finished';
      this.#context.observer.note(
        'skipping the optional experiments that show what the failure depends on, because their ' +
          `${FIRST_FINDING_REPLAYS} replays may take ${duration(neededMs)}; ${advice}`,
      );
      return { ...first, shrinking };
    }
    // Without suspects no step follows, so the experiments may exceed their share to reach a finding.
    const share = new TimeBudget(Math.max(SHARES.counterfactuals * budget.leftMs, neededMs), this.#context);
    const explanation = await this.#counterfactuals(shrinking, share);
    const refined = await this.conclude(shrinking, explanation, budget.signal());
    this.#request.onCounterfactuals?.(refined);
    if (budget.isOver) return { ...refined, cutoff: cutoffOf(this.#context) };

    if (!hasSuspects) return refined;
    session.tracker.phase('looking for suspect functions');
    const pool = new BlamePool(this.#request.jobs, () => session.pool.runs++);
    const blame = await pool
      .blame({ ...shrinking, variants }, budget, this.#context.catalog)
      .finally(() => pool.close());
    const basis = [basisOf(blame, cutoffOf(this.#context)), ...nativeLimit(native)].join(' ');
    const cause = { ...refined.cause, suspects: suspectsOf(blame), basis };
    const cutoff = this.#context.signal.aborted ? 'interrupted' : refined.cutoff;
    return { ...refined, cause, report: await this.#store(cause), cutoff };
  }

  /**
   * Estimates the time until the experiments have a finding. The recording traced every action,
   * so it gives only an upper bound. If that bound exceeds their share, a worker's replay is timed.
   */
  async #firstFindingMs({ smallest }: Shrinking, budget: TimeBudget): Promise<number> {
    const rounds = (ESTIMATE_MARGIN * FIRST_FINDING_REPLAYS) / this.#request.jobs;
    const boundMs = rounds * this.#replay.tookMs;
    const leftMs = budget.leftMs;
    if (boundMs <= SHARES.counterfactuals * leftMs) return boundMs;
    await this.#session.pool.replay(smallest, budget.signal());
    return budget.isOver ? boundMs : Math.min(boundMs, rounds * (leftMs - budget.leftMs));
  }

  #counterfactuals({ smallest, pairs, isMinimal }: Shrinking, budget: TimeBudget): Promise<Explanation> {
    const { pool, tracker } = this.#session;
    const replay = this.#replay;
    tracker.phase('testing what the failure depends on');
    const signal = budget.signal();
    pool.continueUntil(signal);
    const messages = isOnKernel(replay) ? dataPackets(replay.messages, replay.actions) : replay.messages;
    return explanationOf({
      reproduction: smallest,
      isMinimal,
      pairs,
      trials: pool,
      replay,
      messages: messages.map((each) => ({ ...each, message: replay.mask.excerpts(each.message) })),
      record: (reproduction) => observe(reproduction, this.#context.catalog, { signal }),
    });
  }

  /**
   * Describes the shrunk run with what has been measured so far, and stores that. The signal ends the replay
   * of the nearest passing run.
   */
  async conclude(
    shrinking: Shrinking,
    explanation: Explanation,
    signal?: AbortSignal,
  ): Promise<ExplainedShrunk> {
    const replay = this.#replay;
    const isMeasured = explanation !== NOT_MEASURED;
    const own = await causeOfReplay(shrinking, replay, explanation, this.#context.catalog, signal);
    const { followed, faults } = replay;
    const originalConclusion =
      followed && lostCopiesCause(followed.cause, own, faults, shrinking.smallest.scenario.nodes);
    const cause = {
      ...(replay.isUnfollowed ? withUnfollowedCaveat(own, replay, shrinking.smallest) : own),
      ...(originalConclusion && { originalConclusion }),
      summary: summaryLine(shrinking),
      ...(shrinking.cutoff && { laterSummary: summaryLine({ ...shrinking, cutoff: null }) }),
      ...(replay.anomaly?.advice && { advice: replay.anomaly.advice }),
      reproduce: `npx --no-install faultline test ${quoted(displayPath(shrinking.file))}`,
      findings: isMeasured ? findingsOf(explanation, cutoffOf(this.#context)) : [],
      suspects: [],
      basis: [NO_SUSPECT, ...nativeLimit([...nativeNodesOf(replay.actions)])].join(' '),
      ...explanationJson(explanation),
    };
    const isCutShort = !shrinking.isMinimal || (isMeasured && !explanation.isComplete);
    const cutoff = isCutShort ? cutoffOf(this.#context) : null;
    return { shrinking, explanation, cause, report: await this.#store(cause), cutoff };
  }

  #store(cause: Cause): Promise<string> {
    this.#session.tracker.phase('rendering the report');
    return storeCause(this.#request.stored, cause, this.#context, explainedRunOf(this.#replay));
  }
}
