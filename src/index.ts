/**
 * All that a bundled plug-in (target, workload, nemesis, checker, report) may import from `src`. It is
 * internal: src/api/sdk.ts selects what the package exports, and nothing else inside `src` imports it.
 * The targets of third-party servers take only types from this file, and values from src/server-sdk.ts.
 */

export type { Sql } from './clients/sql/connection.ts';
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
export type { AsyncClient, Client, ClientFaults } from './core/client.ts';
export type {
  Capability,
  ClockFaults,
  Cluster,
  Crashes,
  CrashPoint,
  DiskDamage,
  DiskErrors,
  DiskFaults,
  Effect,
  FailpointFaults,
  Faults,
  FileStep,
  Link,
  LinkShape,
  LogLine,
  MemberFaults,
  MemoryLimit,
  NetFaults,
  NodeExit,
  ProcessFaults,
  Repair,
  StartOptions,
  Strobe,
  TraceView,
} from './core/cluster.ts';
export { CLIENTS, type ConnectionFaults, type DnsFailure, type DnsFaults } from './core/cluster.ts';
export {
  type ClusterView,
  type Context,
  NEMESIS_THREAD,
  type NodeView,
  type ThreadId,
} from './core/context.ts';
export {
  assert,
  BadInputError,
  errorTemplate,
  FaultlineError,
  isDefinite,
  isDeliberate,
  isFromState,
  isRefusal,
  isRejection,
  isUnsent,
  messageOf,
  OPERATION_ERRORS,
  type OperationError,
  type ResponseKind,
  responseKind,
} from './core/errors.ts';
export { quoted } from './core/escaping/shell-word.ts';
export { visibleText } from './core/escaping/visible-text.ts';
export { knownToXml } from './core/escaping/xml-text.ts';
export type { Eventual } from './core/eventual.ts';
export { failoverText } from './core/failover/summary.ts';
export {
  CLIENTS_TARGET,
  CONNECTION_AIM,
  chooseConnections,
  clientLinks,
  servingView,
} from './core/faults/connection-aim.ts';
export { damagedFilesOf, damagedFilesText } from './core/faults/corruption/damaged-files.ts';
export { problemWithFilePattern } from './core/faults/corruption/file-pattern.ts';
export { evidenceTotals, nameInWords, type Total, withStartsCredited } from './core/faults/evidence.ts';
export { failpointNemesis } from './core/faults/failpoint-nemesis.ts';
export {
  FAULT_VARIANTS,
  type FaultKind,
  type FaultTraits,
  type FaultVariant,
  faultTraits,
  isFaultOfKind,
} from './core/faults/fault-kind.ts';
export { hitNodes, lastHealMs, sparesNodes } from './core/faults/fault-record.ts';
export type { FaultSchedule, ScheduledFault } from './core/faults/fault-schedule.ts';
export { type FaultRecord, type FaultSource, faultsOf, isHealedByName } from './core/faults/faults.ts';
export { gracefulStops } from './core/faults/graceful-stops.ts';
export { type DatedFault, withoutHealWaits } from './core/faults/heal-waits.ts';
export {
  type HitAndHeal,
  healAll,
  hitAndHeal,
  type InjectAndHeal,
  injectAndHeal,
} from './core/faults/inject-and-heal.ts';
export { aimedLinks, LINK_PARAMETERS, type LinksValue, linksIn, portOf } from './core/faults/links.ts';
export { linksText } from './core/faults/links-text.ts';
export type { FaultPair, FaultValue, Nemesis, NemesisOptions, TriggerAim } from './core/faults/nemesis.ts';
export type { FaultParameter, FaultParameters } from './core/faults/parameters.ts';
export { podRemoval } from './core/faults/pod-removal.ts';
export {
  ANY_STEP,
  armingFunctions,
  hitsOf,
  isStepFault,
  type ProtocolStep,
  type StepFault,
} from './core/faults/protocol-step.ts';
export type { ProxyOutage } from './core/faults/proxy-outage.ts';
export { invokeStop, ROLLOUT_PARAMETERS, rollouts, stopOp } from './core/faults/rollout.ts';
export {
  ANY_SITE,
  leastTriedSites,
  MEMBERSHIP_WORK,
  matchesSite,
  STALLED_CALLS,
  stallTrialOf,
  type ThreadStall,
} from './core/faults/thread-stall.ts';
export {
  eligibleNodes,
  isLeading,
  majorityOf,
  minorityOf,
  restrictedView,
  selectorsFrom,
  someLeader,
  VICTIMS,
  victims,
  wordsFrom,
} from './core/faults/victims.ts';
export type {
  Asked,
  Generator,
  GeneratorEvent,
  GeneratorFn,
  GeneratorLike,
  PlannedOp,
} from './core/generator.ts';
export { afterFirstSuccess, onceAnswered } from './core/generators/after-first-success.ts';
export { any } from './core/generators/any.ts';
export { afterEvent, asked, askedThen, nextOp, nextOpThen, told } from './core/generators/ask.ts';
export { between, type Stretch } from './core/generators/between.ts';
export { concat } from './core/generators/concat.ts';
export { cycle } from './core/generators/cycle.ts';
export { delay } from './core/generators/delay.ts';
export { eachProcess } from './core/generators/each-process.ts';
export { eachThread } from './core/generators/each-thread.ts';
export { fMap } from './core/generators/f-map.ts';
export { filter } from './core/generators/filter.ts';
export { flipFlop } from './core/generators/flip-flop.ts';
export { type ConcurrentKeysOptions, concurrentKeys } from './core/generators/independent.ts';
export { lazy } from './core/generators/lazy.ts';
export { limit } from './core/generators/limit.ts';
export { map } from './core/generators/map.ts';
export { mix, type Weighted } from './core/generators/mix.ts';
export { onThreads } from './core/generators/on-threads.ts';
export { once } from './core/generators/once.ts';
export { andThen, phases } from './core/generators/phases.ts';
export { type ClientSeat, type Ending, type PlayOptions, play, playInto } from './core/generators/play.ts';
export { PlayTime } from './core/generators/play-time.ts';
export { processLimit } from './core/generators/process-limit.ts';
export { repeat } from './core/generators/repeat.ts';
export { type Reserved, reserve } from './core/generators/reserve.ts';
export { clients, nemesis } from './core/generators/routing.ts';
export { sleep } from './core/generators/sleep.ts';
export { aboutEvery, type Spacing, spaced } from './core/generators/spaced.ts';
export { stagger } from './core/generators/stagger.ts';
export { synchronize } from './core/generators/synchronize.ts';
export { timeLimit } from './core/generators/time-limit.ts';
export { untilOk } from './core/generators/until-ok.ts';
export { type Access, operationAccess } from './core/history/access.ts';
export { opsByCounter } from './core/history/counter-ops.ts';
export {
  History,
  NEMESIS_PROCESS,
  type NewOp,
  NONE,
  OP_TYPES,
  processNumber,
  TYPE,
} from './core/history/history.ts';
export { Interner } from './core/history/interner.ts';
export type {
  Completion,
  CompletionType,
  Invocation,
  Key,
  Op,
  OpExchange,
  OpType,
  ProcessId,
} from './core/history/op.ts';
export { LENGTH_INT, LENGTH_NULL, type PackedTxns, TxnPacker } from './core/history/packed-txns.ts';
export { recipientOf } from './core/history/recipient.ts';
export type { Hosts } from './core/hosts.ts';
export { Interpreter, type InterpreterOptions } from './core/interpreter.ts';
export type {
  DeclaredBound,
  FailoverBound,
  KeptBound,
  RecoveryDeclaration,
  RecoveryNotes,
  SlowRecovery,
  UntestedBound,
} from './core/liveness/declared-bounds.ts';
export {
  DEFAULT_BOUND_MS,
  earlyRequests,
  functionExcuse,
  keepsFailing,
  outageExcuse,
  seemsHung,
  withSlowStart,
} from './core/liveness/excuses.ts';
export { Liveness } from './core/liveness/liveness.ts';
export { findOutages, lastingOutage, type Outage, outageEndNs, partName } from './core/liveness/outages.ts';
export { PERIOD_BEGINNINGS, type QuietPeriod, withoutAbandoned } from './core/liveness/periods.ts';
export { slowRecoveryText } from './core/liveness/recovery-text.ts';
export { type ClientRequest, isServed, rateLimiting, showsProgress } from './core/liveness/requests.ts';
export { parseLogEvent } from './core/log-event.ts';
export { CLIENT_LOG } from './core/log-line.ts';
export { lastMessages } from './core/log-messages.ts';
export { allDone, isPromise, type MaybePromise, whenDone } from './core/maybe-promise.ts';
export { MinHeap } from './core/min-heap.ts';
export { unknownName } from './core/nearest.ts';
export type { NodeId } from './core/node.ts';
export type { ClusterServers, ExecResult } from './core/node-exec.ts';
export { restartExited, startEnded, unexcused } from './core/node-exits.ts';
export { type Plan, type PlanOp, planGenerator, planOf } from './core/plan.ts';
export {
  type Fork,
  hash3,
  hashBytes,
  hashString,
  hashWords,
  KeyedRandom,
  mix32,
  type Noise,
  type Random,
  RandomBase,
  seedBits,
  TimeKeyedRandom,
} from './core/random.ts';
export { isRecord } from './core/record.ts';
export {
  type CreateValue,
  type ListValue,
  type ReadFields,
  type ReadValue,
  type RecordValue,
  type ResourceShape,
  type UpdateValue,
  WEAKER_PROMISES,
  type WeakerPromise,
  type WrittenFields,
} from './core/resources.ts';
export {
  isSimulated,
  loadMsOf,
  nodeIds,
  originalRunText,
  type QuietWindows,
  type Scenario,
  shrunkNodeCountOf,
} from './core/scenario.ts';
export {
  type ChosenSetting,
  type ChosenSettings,
  describeSettings,
  distinctSettings,
  drawnSetting,
  type Setting,
  type Settings,
  type SettingValue,
  scenarioSettings,
  settingDefault,
  settingsInForce,
  settingValues,
  withSettingAliases,
} from './core/setting.ts';
export {
  fewerSteps,
  firstKeys,
  type Numbers,
  numbersAt,
  renumbered,
  type Simplifier,
  smallerAmounts,
  valuesOf,
} from './core/simplifier.ts';
export {
  type InvariantMonitor,
  type InvariantViolation,
  type ObservedClient,
  type ObservedCluster,
  type ObservedLogEvent,
  type ObservedNode,
  type RunningNode,
  STATE_INVARIANTS,
  type StateInvariants,
} from './core/state-invariant.ts';
export {
  type CommandKind,
  type CommandListing,
  type CommandResult,
  commandKind,
  type ServiceProbe,
  TEST_COMMANDS,
  type TestCommand,
} from './core/test-command.ts';
export { MS_PER_S, NS_PER_MS, NS_PER_S, NS_PER_US, seconds, type Time } from './core/time.ts';
export { unroundedJson } from './core/unrounded-json.ts';
export {
  type AnomalyCount,
  anomalyCount,
  bySeverity,
  invalidBySeverity,
  isLiveness,
  withServingNodes,
} from './core/verdict/anomalies.ts';
export {
  type AnomalyOrigin,
  type AnomalySeverity,
  type AnomalySymptom,
  type AnomalyTable,
  type AnomalyTraits,
  anomalyTraits,
  sameTraits,
  TRAITS,
} from './core/verdict/anomaly-traits.ts';
export {
  type CheckContext,
  type Checker,
  type CheckerOptions,
  type CheckerPlugin,
  configurable,
  type HistoryTraits,
  parseCheckerOption,
  UnknownOptionError,
} from './core/verdict/checker.ts';
export { withExamined } from './core/verdict/examined.ts';
export { failingRoundText, roundLabel, roundName } from './core/verdict/failing-round.ts';
export { delayText, delayTotals } from './core/verdict/fault-delay.ts';
export { type CompletedOp, completedOps, invariant, type Violation } from './core/verdict/invariant.ts';
export {
  anomalyOrigin,
  inReadingOrder,
  invalidInReadingOrder,
  likelyCause,
  readingRank,
} from './core/verdict/leading-anomaly.ts';
export { hasLostWitness } from './core/verdict/lost-witness.ts';
export { inWords, type Mismatch, type MismatchSide } from './core/verdict/mismatch.ts';
export { type Counts, type Provenance, RESULT_VERSION, type RunResult } from './core/verdict/run-result.ts';
export {
  type Anomaly,
  type AnomalyEdge,
  type CheckResult,
  EXIT,
  type Examined,
  exitCodeOf,
  type Misapplied,
  type MisappliedWrite,
  mergeVerdicts,
  type Plot,
  type PlotLine,
  type ServedOp,
  type Verdict,
  type WitnessExchange,
} from './core/verdict/verdict.ts';
export { ADD_TEST_COMMAND } from './core/warnings/checker-rows.ts';
export { isLivenessOnly, type Warning, warning, withWarnings } from './core/warnings/warning.ts';
export { clipped, clippedToFit, counted, duration, listed } from './core/wording.ts';
export {
  defineWorkload,
  KEY_DISTRIBUTIONS,
  type KeyDistribution,
  type KeyPoolOptions,
  type OperationContract,
  type Workload,
  type WorkloadDefinition,
  type WorkloadOptions,
} from './core/workload.ts';
export { always, declareAssertion, reachable, sometimes, unreachable } from './env/assertions/ambient.ts';
export type { Assertions } from './env/assertions/reporter.ts';
export type { Disk, DiskDone, DiskError, DiskRead } from './env/disk.ts';
export { type Capture, wholeCapture } from './env/durable/capture.ts';
export { type Checkpoint, readCheckpoint, writeCheckpoint } from './env/durable/checkpoints/checkpoint.ts';
export type { CheckpointSource } from './env/durable/checkpoints/checkpoint-source.ts';
export type { IncomingCheckpoint } from './env/durable/checkpoints/incoming-checkpoint.ts';
export { PartStream } from './env/durable/checkpoints/part-stream.ts';
export { PartWriter } from './env/durable/checkpoints/part-writer.ts';
export { Checkpoints, type CheckpointsOptions, type NewCheckpoint } from './env/durable/checkpoints.ts';
export { CorruptFileError } from './env/durable/corrupt-file.ts';
export { crc32 } from './env/durable/crc32.ts';
export { DurableState, type DurableStateOptions, type StateOwner } from './env/durable/durable-state.ts';
export { inOrder } from './env/durable/in-order.ts';
export type { JournalOwner } from './env/durable/journal/owner.ts';
export { type DurableEnv, Journal, type JournalOptions } from './env/durable/journal.ts';
export { LsmStore, type LsmStoreOptions } from './env/durable/lsm-store.ts';
export { numberedFile, numbersOf } from './env/durable/numbered-file.ts';
export { Persistence } from './env/durable/persistence.ts';
export { replaceFile, writeEnd } from './env/durable/replace-file.ts';
export type { Env, LogEvent, NodeProgram, ProgramFactory, Protocol, Timer } from './env/env.ts';
export type { Gateway, GatewayFactory, HttpRequest, HttpResponse } from './env/http.ts';
export { type Scope, scopedEnv } from './env/scoped-env.ts';
export type { Codec } from './env/wire/codec.ts';
/** Codecs put together from parts: `wire.record({ key: wire.text, size: wire.uint })`. */
export * as wire from './env/wire/fields.ts';
export { MalformedError, Reader } from './env/wire/reader.ts';
export { textOfUtf8, utf8Of } from './env/wire/utf8.ts';
export { readListHead, readValue, valueCodec, writeListHead, writeValue } from './env/wire/value-codec.ts';
export { Writer } from './env/wire/writer.ts';
export {
  type DatabaseRoleOptions,
  mariadb,
  postgres,
  type ReadyMadeRole,
  type RoleConfig,
  type RoleOptions,
  redis,
} from './roles/index.ts';
export type {
  AmqpDescription,
  ClientDescription,
  GrpcDescription,
  HttpDescription,
  MqttDescription,
  RedisDescription,
  SqlDescription,
  TlsDescription,
} from './target/client-description.ts';
export type { ComposeTarget } from './target/compose-target.ts';
export type { ManifestsTarget } from './target/manifests-target.ts';
export {
  type AnyTarget,
  type ClientCommand,
  type CommandLine,
  type Installation,
  type LoadedComposeTarget,
  type MultiRoleTarget,
  type NodeDefinition,
  type NodeLayout,
  type Rejoin,
  type RestartPolicy,
  type ServerAddress,
  type ServerClient,
  type ServerClientFactory,
  type ServerCommand,
  type ServerNode,
  type ServerRole,
  type ServerTarget,
  urlOf,
  withRolesResolved,
} from './target/server-target.ts';
export type { Bug, ClientFactory, ClientProgram, FailpointOrder, Placed, Target } from './target/target.ts';
export {
  clientNodesOf,
  installationOf,
  isComposeTarget,
  isMaelstromTarget,
  isServerTarget,
  layoutOf,
  programTarget,
  serverTarget,
} from './target/unloaded.ts';
export { FIGURES, METRICS } from './views/metrics.ts';
export { type MismatchView, mismatchView } from './views/mismatch.ts';
export { type NodeSpan, nodeSpansOf } from './views/node-spans.ts';
export { probesOf } from './views/probes.ts';
export type {
  Cause,
  ChartFile,
  Detail,
  DiagramRow,
  ExplainedRun,
  FirstViolation,
  HistorySource,
  LamportDiagram,
  PassingRunDiagram,
  ReportInput,
  ReportPlugin,
  Story,
  StoryRow,
  Suspect,
  SuspectStory,
  TwinStory,
} from './views/report.ts';
export type {
  ActiveFault,
  LatencyFigures,
  LatencyQuantiles,
  RunProgress,
  RunSummary,
} from './views/run-summary.ts';
export { warningsBesideSlowRecovery } from './views/run-warnings.ts';
export type {
  Alarm,
  Difference,
  FilterChoice,
  PageLocation,
  RunComparison,
  RunFacets,
  RunFile,
  RunSelection,
  ScenarioGroup,
  SitePage,
  SitePlace,
  SitePlugin,
  SuiteSummary,
  VerdictCounts,
} from './views/site.ts';
export { splitParameters, symbolLegend } from './views/steps.ts';
export {
  bisectableOf,
  type CellChange,
  type CellOutcome,
  cellsWithOwnRun,
  type GoneFailure,
  groupedByBug,
  isNews,
  matrixOf,
  ownCells,
  type ShrunkFailure,
  SUITE_VERSION,
  type SuiteCell,
  type SuiteError,
  type SuiteFailure,
  type SuiteMatrix,
  type SuiteOutcome,
  type SuiteTotals,
  type SuiteTrouble,
  trackedIn,
} from './views/suite.ts';
export {
  anomalyMessage,
  bisectCommand,
  failureLabel,
  failureSentences,
  failureTitle,
  foundIn,
  greenText,
  historySentences,
  rerunCommand,
  wayHeading,
} from './views/suite-failure.ts';
export type { NightStatus, SuiteHistory } from './views/suite-history.ts';
export {
  cellCount,
  cellName,
  earlierNightName,
  namedMatrixOf,
  nightName,
  seedCount,
  subjectName,
  withShortCommits,
} from './views/suite-names.ts';
export { symptomFirst } from './views/symptom-first.ts';
export { testedName } from './views/tested-name.ts';
