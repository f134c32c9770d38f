/**
 * `faultline/checkers`: the checkers, models and history readers as a library. Synchronous, and independent
 * of targets, deployments and the command line. See docs/guides/checking-histories.md.
 */

import { MODELS } from '../../checkers/lib/models/by-name.ts';
import type { Model } from '../../checkers/lib/models/model.ts';
import {
  type LinearizableOptions as BaseOptions,
  linearizable as baseLinearizable,
} from '../../checkers/linearizable/index.ts';
import { BadInputError } from '../core/errors.ts';
import { withDeclaredTraits } from '../core/verdict/anomalies.ts';
import type { CheckContext, Checker } from '../core/verdict/checker.ts';
import { unknownIfVacuous } from '../core/verdict/examined.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';
import type { ReadHistory } from '../formats/read.ts';
import { STEPS_MAX } from '../run/analysis.ts';
import { defineModel, type ModelDefinition } from './checkers/define-model.ts';
import { type Operations, toHistory } from './checkers/to-history.ts';

export { answered } from '../../checkers/answered.ts';
export { assertions } from '../../checkers/assertions.ts';
export { type AvailabilityOptions, availability } from '../../checkers/availability/index.ts';
export { backup } from '../../checkers/backup/index.ts';
export { type BankOptions, bank } from '../../checkers/bank/index.ts';
export { type CausalOptions, causal } from '../../checkers/causal/index.ts';
export { causalReverse } from '../../checkers/causal-reverse/index.ts';
export { type ClientErrorsOptions, clientErrors } from '../../checkers/client-errors.ts';
export { type ClockPlotOptions, clockPlot } from '../../checkers/clock-plot.ts';
export { convergence } from '../../checkers/convergence.ts';
export { type CounterOptions, counter } from '../../checkers/counter/index.ts';
export { type CrdtOptions, crdt } from '../../checkers/crdt/index.ts';
export { echo } from '../../checkers/echo.ts';
export { type EstimatesOptions, estimates } from '../../checkers/estimates.ts';
export { type ExactlyOnceOptions, exactlyOnce } from '../../checkers/exactly-once/index.ts';
export { type FairShareOptions, fairShare } from '../../checkers/fair-share/index.ts';
export { type GoodputOptions, goodput } from '../../checkers/goodput.ts';
export { type GracefulShutdownOptions, gracefulShutdown } from '../../checkers/graceful-shutdown.ts';
export { type JobsOptions, jobs } from '../../checkers/jobs/index.ts';
export type { Model, ModelOp } from '../../checkers/lib/models/model.ts';
export { type ListAppendOptions, listAppend } from '../../checkers/list-append/index.ts';
export { listOrder } from '../../checkers/list-order/index.ts';
export { type LogOptions, log } from '../../checkers/log/index.ts';
export { type LogFilePatternOptions, logFilePattern } from '../../checkers/log-file-pattern.ts';
export { longFork } from '../../checkers/long-fork/index.ts';
export { migration } from '../../checkers/migration.ts';
export { type MonotonicOptions, monotonic } from '../../checkers/monotonic/index.ts';
export { type MutualExclusionOptions, mutualExclusion } from '../../checkers/mutual-exclusion/index.ts';
export { type PartialOutagesOptions, partialOutages } from '../../checkers/partial-outages.ts';
export { type PredicateOptions, predicate } from '../../checkers/predicate/index.ts';
export { type QueueOptions, queue } from '../../checkers/queue/index.ts';
export { type RateBoundOptions, rateBound } from '../../checkers/rate-bound/index.ts';
export { readAtomic } from '../../checkers/read-atomic/index.ts';
export { readCommitted } from '../../checkers/read-committed/index.ts';
export { type ResourcesOptions, resources } from '../../checkers/resources/index.ts';
export { type RolloutOptions, rollout } from '../../checkers/rollout/index.ts';
export { type RwRegisterOptions, rwRegister } from '../../checkers/rw-register/index.ts';
export { type SchedulesOptions, schedules } from '../../checkers/schedules/index.ts';
export { type SessionsOptions, sessions } from '../../checkers/sessions/index.ts';
export { set } from '../../checkers/set/index.ts';
export { type SetFullOptions, setFull } from '../../checkers/set-full/index.ts';
export { type SharedLoadsOptions, sharedLoads } from '../../checkers/shared-loads/index.ts';
export { type SiblingsOptions, siblings } from '../../checkers/siblings/index.ts';
export { type StalenessOptions, staleness } from '../../checkers/staleness/index.ts';
export { type StatsOptions, stats } from '../../checkers/stats.ts';
export { testCommands } from '../../checkers/test-commands.ts';
export { testimony } from '../../checkers/testimony/index.ts';
export { type ThresholdsOptions, thresholds } from '../../checkers/thresholds.ts';
export { type TotalQueueOptions, totalQueue } from '../../checkers/total-queue/index.ts';
export { type UnbrokenOptions, unbroken } from '../../checkers/unbroken.ts';
export { type UnhandledExceptionsOptions, unhandledExceptions } from '../../checkers/unhandled-exceptions.ts';
export { uniqueIds } from '../../checkers/unique-ids/index.ts';
export { type WatchOptions, watch } from '../../checkers/watch/index.ts';
export { BadInputError } from '../core/errors.ts';
export { History } from '../core/history/history.ts';
export type { Op } from '../core/history/op.ts';
export type { CheckContext, Checker } from '../core/verdict/checker.ts';
export type { Anomaly, CheckResult, Examined, Verdict } from '../core/verdict/verdict.ts';
export { type FormatName, type ReadHistory, type ReadOptions, readHistory } from '../formats/read.ts';
export { defineModel, type ModelDefinition } from './checkers/define-model.ts';
/** The bundled models: `models.casRegister`, `models.kv`, `models.fifoQueue` and so on. */
export * as models from './checkers/models.ts';
export { type HistoryEvent, type Operations, type TimedOperation, toHistory } from './checkers/to-history.ts';

/** Options of the linearizability checker. */
export interface LinearizableOptions<State = unknown> extends Omit<BaseOptions, 'model'> {
  /** One of `models`, the name of one, or your own. */
  readonly model: ModelDefinition<State> | string;
}

/** Creates a linearizability checker, for `check` or for the `checkers` of a workload. */
export function linearizable<State>({ model, ...options }: LinearizableOptions<State>): Checker {
  const isBundled = typeof model === 'string' || MODELS.includes(model as Model);
  return baseLinearizable({ ...options, model: isBundled ? (model as Model | string) : defineModel(model) });
}

/**
 * Runs a checker on an array of operations, a `History`, or the result of `readHistory`. Throws
 * `BadInputError` for a malformed history; an exception thrown by a model propagates.
 */
export function check(
  checker: Checker,
  operations: Operations | ReadHistory,
  context: Partial<CheckContext> = {},
): CheckResult {
  if (typeof checker?.check !== 'function')
    throw new BadInputError(
      'bad-argument',
      'expected a checker, such as listAppend() or linearizable({ model })',
    );
  const isFromFile = typeof operations === 'object' && operations !== null && 'history' in operations;
  const { history, realtime } = isFromFile ? operations : { history: toHistory(operations), realtime: true };
  const result = checker.check(history, { faults: [], stepsMax: STEPS_MAX, realtime, ...context });
  return unknownIfVacuous(withDeclaredTraits(result, checker.anomalyTraits));
}

/**
 * Checks that the operations are linearizable with respect to a model. Short for `check(linearizable(…), …)`.
 */
export function checkLinearizable<State>(
  model: ModelDefinition<State> | string,
  operations: Operations | ReadHistory,
  context: Partial<CheckContext> = {},
): CheckResult {
  return check(linearizable({ model }), operations, context);
}
