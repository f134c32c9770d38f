/**
 * The SDK: all that a plug-in (target, workload, nemesis, checker, report) or a user's own test imports.
 * Users get it through src/api/sdk.ts; nothing else inside `src` imports it.
 */

export {
  type AssertionEvent,
  type AssertionKind,
  type AssertionSummary,
  assertionOutcome,
  isViolation,
  type MalformedAssertion,
  mergeAssertions,
  parseAssertionLine,
} from './core/assertion.ts';
export * from './core/client.ts';
export * from './core/cluster.ts';
export * from './core/context.ts';
export * from './core/errors.ts';
export { quoted } from './core/escaping/shell-word.ts';
export { visibleText } from './core/escaping/visible-text.ts';
export { knownToXml } from './core/escaping/xml-text.ts';
export * from './core/eventual.ts';
export * from './core/faults/evidence.ts';
export { failpointNemesis } from './core/faults/failpoint-nemesis.ts';
export * from './core/faults/fault-schedule.ts';
export * from './core/faults/faults.ts';
export * from './core/faults/inject-and-heal.ts';
export * from './core/faults/nemesis.ts';
export * from './core/faults/victims.ts';
export * from './core/generator.ts';
export * from './core/generators/after-first-success.ts';
export * from './core/generators/any.ts';
export * from './core/generators/ask.ts';
export * from './core/generators/between.ts';
export * from './core/generators/concat.ts';
export * from './core/generators/cycle.ts';
export * from './core/generators/delay.ts';
export * from './core/generators/each-process.ts';
export * from './core/generators/each-thread.ts';
export * from './core/generators/f-map.ts';
export * from './core/generators/filter.ts';
export * from './core/generators/flip-flop.ts';
export * from './core/generators/independent.ts';
export * from './core/generators/limit.ts';
export * from './core/generators/map.ts';
export * from './core/generators/mix.ts';
export * from './core/generators/on-threads.ts';
export * from './core/generators/once.ts';
export * from './core/generators/phases.ts';
export * from './core/generators/play.ts';
export { PlayTime } from './core/generators/play-time.ts';
export * from './core/generators/process-limit.ts';
export * from './core/generators/repeat.ts';
export * from './core/generators/reserve.ts';
export * from './core/generators/routing.ts';
export * from './core/generators/sleep.ts';
export * from './core/generators/spaced.ts';
export * from './core/generators/stagger.ts';
export * from './core/generators/synchronize.ts';
export * from './core/generators/time-limit.ts';
export * from './core/generators/until-ok.ts';
export * from './core/history/history.ts';
export * from './core/history/interner.ts';
export * from './core/history/op.ts';
export * from './core/history/packed-txns.ts';
export * from './core/hosts.ts';
export * from './core/interpreter.ts';
export * from './core/maybe-promise.ts';
export { unknownName } from './core/nearest.ts';
export * from './core/node.ts';
export * from './core/node-exits.ts';
export * from './core/plan.ts';
export * from './core/random.ts';
export * from './core/scenario.ts';
export * from './core/setting.ts';
export * from './core/simplifier.ts';
export * from './core/state-invariant.ts';
export * from './core/test-command.ts';
export * from './core/time.ts';
export * from './core/verdict/anomalies.ts';
export * from './core/verdict/checker.ts';
export * from './core/verdict/invariant.ts';
export * from './core/verdict/run-result.ts';
export * from './core/verdict/verdict.ts';
export * from './core/workload.ts';
export { always, declareAssertion, reachable, sometimes, unreachable } from './env/assertions/ambient.ts';
export type { Assertions } from './env/assertions/reporter.ts';
export * from './env/disk.ts';
export * from './env/durable/capture.ts';
export * from './env/durable/checkpoints/checkpoint.ts';
export type { CheckpointSource } from './env/durable/checkpoints/checkpoint-source.ts';
export type { IncomingCheckpoint } from './env/durable/checkpoints/incoming-checkpoint.ts';
export { PartStream } from './env/durable/checkpoints/part-stream.ts';
export { PartWriter } from './env/durable/checkpoints/part-writer.ts';
export * from './env/durable/checkpoints.ts';
export * from './env/durable/corrupt-file.ts';
export * from './env/durable/crc32.ts';
export * from './env/durable/durable-state.ts';
export { inOrder } from './env/durable/in-order.ts';
export * from './env/durable/journal/owner.ts';
export * from './env/durable/journal.ts';
export { numberedFile, numbersOf } from './env/durable/numbered-file.ts';
export { Persistence } from './env/durable/persistence.ts';
export { replaceFile, writeEnd } from './env/durable/replace-file.ts';
export * from './env/env.ts';
export * from './env/http.ts';
export * from './env/scoped-env.ts';
export * from './env/wire/codec.ts';
/** Codecs put together from parts: `wire.record({ key: wire.text, size: wire.uint })`. */
export * as wire from './env/wire/fields.ts';
export * from './env/wire/reader.ts';
export * from './env/wire/utf8.ts';
export * from './env/wire/value-codec.ts';
export * from './env/wire/writer.ts';
export type { ComposeTarget } from './target/compose-target.ts';
export * from './target/server-target.ts';
export * from './target/target.ts';
export { FIGURES, METRICS } from './views/metrics.ts';
export * from './views/report.ts';
export * from './views/run-summary.ts';
export * from './views/site.ts';
export * from './views/suite.ts';
