/**
 * The `faultline` entry point: what a user needs to write a target, workload, nemesis, checker or report.
 * An export cannot be withdrawn once it is released, so test/package/exports.txt pins this list.
 */

export {
  type Access,
  type ActiveFault,
  type AmqpDescription,
  type Anomaly,
  type AnomalyCount,
  type AnomalyEdge,
  type AnomalyOrigin,
  type AnomalySeverity,
  type AnomalySymptom,
  type AnomalyTraits,
  type Asked,
  type AssertionKind,
  type AssertionSummary,
  type Assertions,
  type AsyncClient,
  aboutEvery,
  afterEvent,
  afterFirstSuccess,
  allDone,
  always,
  andThen,
  anomalyCount,
  any,
  assert,
  BadInputError,
  type Bug,
  between,
  type Capability,
  type Capture,
  type Cause,
  type CellChange,
  type CellOutcome,
  type ChartFile,
  type CheckContext,
  type Checker,
  type CheckerOptions,
  type CheckerPlugin,
  type Checkpoint,
  type CheckpointSource,
  Checkpoints,
  type CheckpointsOptions,
  type CheckResult,
  type ChosenSetting,
  type ChosenSettings,
  type Client,
  type ClientCommand,
  type ClientDescription,
  type ClientFactory,
  type ClientProgram,
  type ClockFaults,
  type Cluster,
  type ClusterServers,
  type ClusterView,
  type Codec,
  type CommandLine,
  type CompletedOp,
  type Completion,
  type CompletionType,
  type ComposeTarget,
  type ConcurrentKeysOptions,
  type Context,
  CorruptFileError,
  type Counts,
  type Crashes,
  type CrashPoint,
  clients,
  completedOps,
  concat,
  concurrentKeys,
  configurable,
  crc32,
  cycle,
  type DatabaseRoleOptions,
  type Detail,
  type DiagramRow,
  type Disk,
  type DiskDamage,
  type DiskDone,
  type DiskError,
  type DiskFaults,
  type DiskRead,
  type DurableEnv,
  DurableState,
  type DurableStateOptions,
  declareAssertion,
  defineWorkload,
  delay,
  type Effect,
  type Env,
  type Eventual,
  EXIT,
  type Examined,
  type ExecResult,
  eachProcess,
  eachThread,
  eligibleNodes,
  exitCodeOf,
  type FailpointFaults,
  type FailpointOrder,
  type FaultKind,
  FaultlineError,
  type FaultPair,
  type FaultRecord,
  type FaultSchedule,
  type Faults,
  type FaultTraits,
  type FaultValue,
  type FaultVariant,
  type FileStep,
  type FirstViolation,
  type Fork,
  failpointNemesis,
  fewerSteps,
  filter,
  firstKeys,
  flipFlop,
  fMap,
  type Gateway,
  type GatewayFactory,
  type Generator,
  type GeneratorEvent,
  type GeneratorFn,
  type GeneratorLike,
  type GoneFailure,
  type GrpcDescription,
  History,
  type HistorySource,
  type HistoryTraits,
  type Hosts,
  type HttpDescription,
  type HttpRequest,
  type HttpResponse,
  healAll,
  type IncomingCheckpoint,
  type InjectAndHeal,
  type Installation,
  type InvariantMonitor,
  type InvariantViolation,
  type Invocation,
  injectAndHeal,
  invariant,
  isDefinite,
  isLeading,
  isPromise,
  isRejection,
  Journal,
  type JournalOptions,
  type JournalOwner,
  KEY_DISTRIBUTIONS,
  type Key,
  type KeyDistribution,
  KeyedRandom,
  type KeyPoolOptions,
  type LamportDiagram,
  type LatencyQuantiles,
  type Link,
  type LinkShape,
  type LogEvent,
  type LogLine,
  limit,
  MalformedError,
  type ManifestsTarget,
  type MaybePromise,
  type MemberFaults,
  type Misapplied,
  type MisappliedWrite,
  type Mismatch,
  type MismatchSide,
  type MqttDescription,
  type MultiRoleTarget,
  majorityOf,
  map,
  mariadb,
  mergeVerdicts,
  messageOf,
  mix,
  NEMESIS_PROCESS,
  NEMESIS_THREAD,
  type Nemesis,
  type NemesisOptions,
  type NetFaults,
  type NewCheckpoint,
  type NewOp,
  NONE,
  type NodeDefinition,
  type NodeExit,
  type NodeId,
  type NodeLayout,
  type NodeProgram,
  type NodeView,
  type Numbers,
  nemesis,
  nextOp,
  nextOpThen,
  nodeIds,
  numbersAt,
  type ObservedClient,
  type ObservedCluster,
  type ObservedLogEvent,
  type ObservedNode,
  OP_TYPES,
  OPERATION_ERRORS,
  type Op,
  type OpExchange,
  type OperationContract,
  type OperationError,
  type OpType,
  once,
  onThreads,
  type PassingRunDiagram,
  Persistence,
  type Placed,
  type Plan,
  type PlannedOp,
  type PlanOp,
  type Plot,
  type PlotLine,
  type ProcessFaults,
  type ProcessId,
  type ProgramFactory,
  type Protocol,
  type Provenance,
  phases,
  postgres,
  processLimit,
  processNumber,
  type QuietWindows,
  type Random,
  RESULT_VERSION,
  Reader,
  type ReadyMadeRole,
  type RedisDescription,
  type Rejoin,
  type Repair,
  type ReportInput,
  type ReportPlugin,
  type Reserved,
  type RestartPolicy,
  type RoleConfig,
  type RoleOptions,
  type RunComparison,
  type RunFile,
  type RunningNode,
  type RunProgress,
  type RunResult,
  type RunSummary,
  reachable,
  readListHead,
  readValue,
  redis,
  renumbered,
  repeat,
  replaceFile,
  reserve,
  restartExited,
  type Scenario,
  type ScenarioGroup,
  type ScheduledFault,
  type Scope,
  type ServedOp,
  type ServerAddress,
  type ServerClient,
  type ServerClientFactory,
  type ServerCommand,
  type ServerNode,
  type ServerRole,
  type ServerTarget,
  type Setting,
  type Settings,
  type SettingValue,
  type ShrunkFailure,
  type Simplifier,
  type Spacing,
  type SqlDescription,
  STATE_INVARIANTS,
  type StartOptions,
  type StateInvariants,
  type StateOwner,
  type Stretch,
  type Strobe,
  SUITE_VERSION,
  type SuiteCell,
  type SuiteError,
  type SuiteFailure,
  type SuiteMatrix,
  type SuiteOutcome,
  type SuiteSummary,
  type SuiteTotals,
  type Suspect,
  scopedEnv,
  selectorsFrom,
  sleep,
  smallerAmounts,
  someLeader,
  sometimes,
  spaced,
  stagger,
  synchronize,
  type Target,
  type ThreadId,
  type Time,
  type Timer,
  type TlsDescription,
  type TraceView,
  type TriggerAim,
  TYPE,
  textOfUtf8,
  timeLimit,
  UnknownOptionError,
  unreachable,
  untilOk,
  urlOf,
  utf8Of,
  type Verdict,
  type VerdictCounts,
  VICTIMS,
  type Violation,
  valueCodec,
  valuesOf,
  victims,
  type Weighted,
  type WitnessExchange,
  type Workload,
  type WorkloadDefinition,
  type WorkloadOptions,
  Writer,
  whenDone,
  wholeCapture,
  wire,
  writeListHead,
  writeValue,
} from '../index.ts';

// Former names. The declaration of each names its replacement.

export {
  asked,
  askedThen,
  type HitAndHeal,
  hitAndHeal,
  type LatencyFigures,
  onceAnswered,
  type Story,
  type StoryRow,
  type SuiteTrouble,
  type SuspectStory,
  startEnded,
  type TwinStory,
  told,
  wordsFrom,
} from '../index.ts';

// Internals that a release exported. They keep working; do not add to them.

export {
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type Alarm,
  /** @deprecated Internal to deployments. */
  type AnyTarget,
  /** @deprecated Internal to the `assertions` checker; read its result. */
  type AssertionEvent,
  /** @deprecated Internal to the `assertions` checker; read its result. */
  assertionOutcome,
  /** @deprecated Internal to the bundled reports and messages. */
  bisectableOf,
  /** @deprecated Internal to the bundled reports and messages. */
  bySeverity,
  /** @deprecated Part of the interpreter, not of the API. */
  type ClientSeat,
  /** @deprecated Internal to the `test-commands` workload and checker. */
  type CommandKind,
  /** @deprecated Internal to the `test-commands` workload and checker. */
  type CommandListing,
  /** @deprecated Internal to the `test-commands` workload and checker. */
  type CommandResult,
  /** @deprecated Internal to deployments. */
  clientNodesOf,
  /** @deprecated Internal to the `test-commands` workload and checker. */
  commandKind,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type Difference,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  describeSettings,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  distinctSettings,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  drawnSetting,
  /** @deprecated Part of the interpreter, not of the API. */
  type Ending,
  /** @deprecated Internal to the bundled reports and messages. */
  evidenceTotals,
  /** @deprecated Internal to the analysis of a run; read `CheckContext.faults`. */
  type FaultSource,
  /** @deprecated Internal to the bundled reports and messages. */
  FIGURES,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type FilterChoice,
  /** @deprecated Internal to the analysis of a run; read `CheckContext.faults`. */
  faultsOf,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hash3,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hashBytes,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hashString,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hashWords,
  /** @deprecated Internal to `History`; use its methods. */
  Interner,
  /** @deprecated Part of the interpreter, not of the API. */
  Interpreter,
  /** @deprecated Part of the interpreter, not of the API. */
  type InterpreterOptions,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  inOrder,
  /** @deprecated Internal to deployments. */
  installationOf,
  /** @deprecated Internal to the bundled reports and messages. */
  invalidBySeverity,
  /** @deprecated Internal to deployments. */
  isComposeTarget,
  /** @deprecated Part of the interpreter, not of the API. */
  isHealedByName,
  /** @deprecated Internal to the bundled reports and messages. */
  isLiveness,
  /** @deprecated Internal to deployments. */
  isMaelstromTarget,
  /** @deprecated Internal to deployments. */
  isServerTarget,
  /** @deprecated Internal to the `assertions` checker; read its result. */
  isViolation,
  /** @deprecated Internal to the bundled reports and messages. */
  knownToXml,
  /** @deprecated Internal to `History`; use its methods. */
  LENGTH_INT,
  /** @deprecated Internal to `History`; use its methods. */
  LENGTH_NULL,
  /** @deprecated Internal to deployments. */
  type LoadedComposeTarget,
  /** @deprecated Internal to deployments. */
  layoutOf,
  /** @deprecated Part of the interpreter, not of the API. */
  loadMsOf,
  /** @deprecated Internal to the `assertions` checker; read its result. */
  type MalformedAssertion,
  /** @deprecated Internal to the bundled reports and messages. */
  METRICS,
  /** @deprecated Internal to the bundled reports and messages. */
  matrixOf,
  /** @deprecated Internal to the `assertions` checker; read its result. */
  mergeAssertions,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  mix32,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  type Noise,
  /** @deprecated Internal to the bundled reports and messages. */
  nameInWords,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  numberedFile,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  numbersOf,
  /** @deprecated Internal to `History`; use its methods. */
  type PackedTxns,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type PageLocation,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  PartStream,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  PartWriter,
  /** @deprecated Part of the interpreter, not of the API. */
  type PlayOptions,
  /** @deprecated Part of the interpreter, not of the API. */
  PlayTime,
  /** @deprecated Internal to the `assertions` checker; read its result. */
  parseAssertionLine,
  /** @deprecated Internal to the command line. */
  parseCheckerOption,
  /** @deprecated Part of the interpreter, not of the API. */
  planGenerator,
  /** @deprecated Part of the interpreter, not of the API. */
  planOf,
  /** @deprecated Part of the interpreter, not of the API. */
  play,
  /** @deprecated Internal to deployments. */
  programTarget,
  /** @deprecated Internal to the bundled reports and messages. */
  quoted,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  RandomBase,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type RunFacets,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type RunSelection,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  readCheckpoint,
  /** @deprecated Part of the interpreter, not of the API. */
  restrictedView,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type SitePage,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type SitePlace,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type SitePlugin,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  scenarioSettings,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  seedBits,
  /** @deprecated Internal to deployments. */
  serverTarget,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  settingDefault,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  settingsInForce,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  settingValues,
  /** @deprecated Internal to the `test-commands` workload and checker. */
  TEST_COMMANDS,
  /** @deprecated Internal to the `test-commands` workload and checker. */
  type TestCommand,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  TimeKeyedRandom,
  /** @deprecated Internal to the bundled reports and messages. */
  type Total,
  /** @deprecated Internal to `History`; use its methods. */
  TxnPacker,
  /** @deprecated Part of the interpreter, not of the API. */
  unexcused,
  /** @deprecated Internal to the bundled reports and messages. */
  unknownName,
  /** @deprecated Internal to the bundled reports and messages. */
  visibleText,
  /** @deprecated Internal to deployments. */
  withRolesResolved,
  /** @deprecated Internal to the analysis of a run; read `RunResult`. */
  withServingNodes,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  withSettingAliases,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  writeCheckpoint,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  writeEnd,
} from '../index.ts';
