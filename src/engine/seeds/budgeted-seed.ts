/** Runs a real seed within the budget of its soak: it fits the time limit, and stops a seed that overruns. */
import type { Catalog } from '../../catalog.ts';
import type { Scenario } from '../../core/scenario.ts';
import { NS_PER_S } from '../../core/time.ts';
import { reasoned } from '../../core/verdict/reason.ts';
import { assemble } from '../../run/assemble.ts';
import { shortestRecoveryS } from '../../run/short-recovery.ts';
import type { Progress } from '../../run.ts';
import { testedMs } from '../../views/seed.ts';
import type { Context } from '../context.ts';
import { type RecordedSeed, type RecordingRequest, recordedRun } from '../recorded-run.ts';
import type { RecordedJob } from './recorded-seed.ts';
import type { SeedSpec } from './seed.ts';
import type { SeedTimer } from './seed-timer.ts';
import { isTimeLimitOpen } from './shorter-run.ts';

/** After the budget, the final reads get this long beyond the time that their workload declares. */
const FINAL_READS_S_MAX = 300;

/** A seed without faults needs the length of its recipe. A schedule and rounds have their own times. */
export function withFittedTimeLimit(scenario: Scenario, spec: SeedSpec, timer?: SeedTimer): Scenario {
  const isOpen = 'input' in spec && spec.open !== 'default' && isTimeLimitOpen(spec.input);
  const hasOwnTimes = (scenario.schedule ?? scenario.rounds) !== undefined;
  if (!timer || !isOpen || scenario.nemeses.length === 0 || hasOwnTimes) return scenario;
  return { ...scenario, timeLimitS: timer.timeLimitS(scenario) };
}

export interface BudgetedRun extends RecordedSeed {
  /** The budget has stopped the run, which had shown nothing suspicious. It does not count. */
  readonly isDropped?: true;
}

/** The run waits for one operation, such as a final read for lost work, beyond the recovery period. */
function isStalled(progress: Progress | undefined, { recoveryS }: Scenario): boolean {
  const sinceNs = progress?.pending?.()?.timeNs;
  return sinceNs !== undefined && progress!.nowNs() - sinceNs > recoveryS * NS_PER_S;
}

/** How long the recovery period and the final reads take in a healthy system. */
async function shortestWaitS(scenario: Scenario, catalog: Catalog): Promise<number> {
  const { workload, workloadOptions } = await assemble(scenario, catalog);
  const recoveryS = scenario.nemeses.length === 0 ? 0 : shortestRecoveryS(scenario);
  return recoveryS + (workload.finalReadsS?.(workloadOptions) ?? 0);
}

/** Calls `act` once the signal has aborted, unless `ended` aborts first. */
function whenAborted(signal: AbortSignal, ended: AbortSignal, act: () => void): void {
  if (signal.aborted) act();
  else signal.addEventListener('abort', act, { signal: ended });
}

/**
 * A run that is stalled, or whose recovery is being extended, may be failing. It continues until its verdict
 * is known, within a limit that a note states.
 */
export async function budgetedRun(
  { mayStartLate, ...request }: RecordingRequest & Pick<RecordedJob, 'mayStartLate'>,
  timer: SeedTimer | undefined,
  context: Context,
): Promise<BudgetedRun> {
  if (timer === undefined) return recordedRun(request, context);
  const { scenario } = request;
  const startMs = context.clock.nowMs();
  const waitS = await shortestWaitS(scenario, context.catalog);
  const isLate = timer.start(scenario, waitS, mayStartLate);
  const cutOff = timer.cutOff(scenario, isLate);
  const [stopped, ended] = [new AbortController(), new AbortController()];
  let progress: Progress | undefined;
  const onBegin = (begun: Progress): void => {
    progress = begun;
  };
  const stop = (): void => {
    if (!isStalled(progress, scenario)) stopped.abort();
  };
  const spare = (): void => cutOff?.removeEventListener('abort', stop);
  cutOff?.addEventListener('abort', stop);
  const signal = AbortSignal.any([context.signal, stopped.signal]);
  const onExtend: RecordingRequest['onExtend'] = (soFar) => {
    spare();
    request.onExtend?.(soFar);
  };
  let setUpMs = 0;
  const onCluster = (): void => {
    setUpMs = context.clock.nowMs() - startMs;
  };
  const mayBeginRound: RecordingRequest['mayBeginRound'] = (round) => {
    // The finished rounds count, so the run goes on to its verdict.
    if (!isLate) spare();
    const hasRoom = isLate || timer.hasRoomFor(round.timeLimitS, waitS);
    return hasRoom && request.mayBeginRound?.(round) !== false;
  };
  let hasReachedLimit = false;
  const limitOverrun = (): void => {
    if (signal.aborted) return;
    const recoveryS = request.longerRecoveries?.at(-1)?.recoveryS ?? scenario.recoveryS;
    const limitS = Math.ceil(recoveryS + waitS + FINAL_READS_S_MAX);
    context.observer.note(
      `faultline: the budget is spent, but the verdict of seed ${scenario.seed} needs its recovery ` +
        `(up to ${recoveryS} s after the last heal) and its final reads; it stops within ${limitS} s`,
    );
    whenAborted(context.clock.timeout(1000 * limitS), ended.signal, () => {
      hasReachedLimit = true;
      stopped.abort();
    });
  };
  let recoveryBeginMs: number | undefined;
  const onRecovery = (): void => {
    if (scenario.nemeses.length === 0) return;
    recoveryBeginMs = context.clock.nowMs();
    whenAborted(timer.overrun(), ended.signal, limitOverrun);
  };
  const hooks = { onCluster, onBegin, onExtend, mayBeginRound, onRecovery };
  const run = await recordedRun({ ...request, ...hooks }, { ...context, signal }).finally(() => {
    spare();
    ended.abort();
  });
  const wallMs = context.clock.nowMs() - startMs;
  const timeLimitS = testedMs(run.seed) / 1000;
  if (!run.result.evidence?.interrupted) {
    timer.add({ ...scenario, timeLimitS }, wallMs, setUpMs);
    if (recoveryBeginMs !== undefined)
      timer.addEnding((context.clock.nowMs() - recoveryBeginMs) / 1000, waitS);
  }
  if (!run.result.evidence?.interrupted || context.signal.aborted || run.isFinal) return run;

  // Without its final reads, a run may lack data that the system has. An outage needs no such reads.
  const { seed, isCurable: _, ...stored } = run;
  const hasOutage = seed.anomalies.some(({ symptom }) => symptom === 'outage');
  const what = hasOutage ? `an outage: ${seed.reasons[0]}` : 'much more time than the other seeds took';
  const message = `the budget ended before seed ${seed.seed} did, after ${what}`;
  const unknown = { ...seed, ...reasoned([{ code: 'unconfirmed', message }]), anomalies: [] };
  const isSuspicious = hasOutage || hasReachedLimit || (!isLate && timer.isOverdue(scenario, wallMs));
  return { ...stored, seed: unknown, ...(!isSuspicious && { isDropped: true }) };
}
