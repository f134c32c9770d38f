/**
 * The third phase of a run: drive the clients and the nemeses, and heal. The load continues without a gap
 * through the recovery period, and ends with the final reads.
 */
import type { GeneratorLike } from '../../core/generator.ts';
import type { NewOp } from '../../core/history/history.ts';
import { Interpreter } from '../../core/interpreter.ts';
import { NodeFailure } from '../../core/node-failure.ts';
import type { PlannedLoad } from '../../core/plan.ts';
import { standstillResult } from '../cluster-results.ts';
import { elasticPlan } from '../elastic-plan.ts';
import { FittedRate } from '../fitted-rate.ts';
import { waitsMsOf } from '../operation-waits.ts';
import { OverloadDetector } from '../overload.ts';
import { liveProgress, type Progress } from '../progress.ts';
import { RecoveryWait, type WaitOptions } from '../recovery-wait.ts';
import { type LiveRun, plannedSchedule, scheduleOf } from '../schedule.ts';
import { asClient, endingAfter, endingNow, isStandstill, type RunEnd, type System } from '../system.ts';
import type { StartedSystem } from './start.ts';

export interface DriveOptions extends WaitOptions {
  /**
   * For a simulated plan in real time. An `elastic` plan waits for the slower system. A plan of `faults` has
   * no client operations, and repeats until the time limit in place of the nemeses' generators.
   */
  readonly planUse?: 'elastic' | 'faults';
  /** With a plan that has only faults. */
  readonly load?: PlannedLoad;
  /** Called once when the workload starts. */
  onBegin?(progress: Progress): void;
  /** Called once when the recovery period begins. Only make-up faults can follow. Not for a plan. */
  onRecovery?(): void;
}

/** How the load has adapted to the system. */
interface Pacing {
  readonly wait: RecoveryWait;
  readonly fittedRate: FittedRate | undefined;
}

export interface Load extends Pacing {
  /** Set if the load has not reached its end. */
  readonly earlyEnd: RunEnd | undefined;
}

export async function drive(system: StartedSystem, options: DriveOptions): Promise<Load> {
  const wait = await RecoveryWait.create(system, options);
  const pacing = { wait, fittedRate: rateFitter(system, wait) };
  const earlyEnd =
    system.earlyEnd ??
    (await asClient(system, () => runLoad(system, pacing, options)).catch((error: unknown) =>
      endingAfter(system, error),
    ));
  return { ...pacing, earlyEnd };
}

function rateFitter({ scenario, plan, parts, cluster }: System, wait: RecoveryWait): FittedRate | undefined {
  if (!scenario.fitsRate || plan !== undefined) return undefined;
  const rateMax = Math.max(scenario.rate, ...(scenario.rounds ?? []).map(({ rate }) => rate));
  const overload = new OverloadDetector({
    nemeses: parts.nemeses,
    opTimeoutNs: scenario.opTimeoutS * 1e9,
    isRecoveryExtended: () => wait.periods.isExtended,
  });
  return new FittedRate(rateMax, () => cluster.isSaturated === true, overload);
}

/** Returns the end of the run if a livelock or a hang has stopped the load. */
async function runLoad(system: System, pacing: Pacing, options: DriveOptions): Promise<RunEnd | undefined> {
  const { cluster, signal } = system;
  const interpreter = interpreterFor(system, pacing, options);
  const stop = (): void => interpreter.stop();
  signal?.addEventListener('abort', stop);
  let standstill: RunEnd['observed'] | undefined;
  try {
    if (signal?.aborted) stop();
    interpreter.start();
    await cluster.time.runUntil(() => interpreter.finished);
    if (interpreter.nemesisError !== undefined) throw interpreter.nemesisError;
  } catch (error) {
    if (error instanceof NodeFailure) stop();
    if (isStandstill(error)) standstill = [standstillResult(error)];
    else if (error instanceof NodeFailure || !system.userErrors.accept(error)) throw error;
  } finally {
    signal?.removeEventListener('abort', stop);
    await cluster.heal();
  }
  return standstill && endingNow(system, standstill);
}

function interpreterFor(system: System, { wait, fittedRate }: Pacing, options: DriveOptions): Interpreter {
  const { scenario, parts, cluster, journal } = system;
  const { history, activity } = journal;
  const { triggers } = cluster;
  const counts = { ok: 0, fail: 0, info: 0 };
  const extendedFor = new Set<string>();
  const observe = (op: NewOp): void => {
    if (op.process !== 'nemesis' && op.type !== 'invoke') counts[op.type]++;
    if (counts.ok > 0) journal.bootEvents ??= cluster.trace?.length;
    fittedRate?.observe(op);
    wait.rounds?.observe(op);
    cluster.observe?.(op);
  };
  const { periods, shortRecovery, rounds } = wait;
  const skipsFinalReads = (): boolean => wait.skipsFinalReads();
  let isPastFaults = false;
  const onRecovery = (): void => {
    if (!isPastFaults) options.onRecovery?.();
    isPastFaults = true;
  };
  const live = {
    history,
    triggers,
    activity,
    pacing: journal.pacing,
    extendedFor,
    shortRecovery,
    fittedRate,
    periods,
    rounds,
    skipsFinalReads,
    onRecovery,
    hasFailed: () => wait.skipsRecovery(),
    stepDownDueNs: (nowNs: number) => wait.stepDownDueNs(nowNs),
  };
  const interpreter = new Interpreter({
    generator: generatorFor(system, live, options),
    concurrency: scenario.concurrency,
    cluster,
    nemeses: parts.nemeses,
    eligibleNodes: parts.eligibleNodes,
    view: rounds?.view,
    seed: scenario.seed,
    forks: scenario.forks,
    opTimeoutMs: scenario.opTimeoutS * 1000,
    waitsMs: waitsMsOf(parts.target.plugin, parts.workload.name),
    record: (op) => journal.addOp(op, observe),
  });
  if (triggers !== undefined) triggers.onFire = () => interpreter.poll();
  if (activity !== undefined) activity.onEvent = () => interpreter.poll();
  options.onBegin?.({
    ...liveProgress(cluster, journal, counts, extendedFor),
    roundName: () => rounds?.currentName,
    isPastFaults: () => isPastFaults,
  });
  return interpreter;
}

function generatorFor(system: System, live: LiveRun, { planUse, load }: DriveOptions): GeneratorLike {
  const { scenario, plan, parts } = system;
  if (plan === undefined || planUse === 'faults') return scheduleOf(scenario, parts, live, plan);
  return planUse === 'elastic' ? elasticPlan(plan, parts.nemeses) : plannedSchedule(plan, load, parts);
}
