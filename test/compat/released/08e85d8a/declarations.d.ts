declare module 'released/api/sdk' {
export { type Access, type ActiveFault, type AmqpDescription, type Anomaly, type AnomalyCount, type AnomalyEdge, type AnomalyOrigin, type AnomalySeverity, type AnomalySymptom, type AnomalyTraits, type Asked, type AssertionKind, type AssertionSummary, type Assertions, type AsyncClient, aboutEvery, afterEvent, afterFirstSuccess, allDone, always, andThen, anomalyCount, any, assert, BadInputError, type Bug, between, type Capability, type Capture, type Cause, type CellChange, type CellOutcome, type ChartFile, type CheckContext, type Checker, type CheckerOptions, type CheckerPlugin, type Checkpoint, type CheckpointSource, Checkpoints, type CheckpointsOptions, type CheckResult, type ChosenSetting, type ChosenSettings, type Client, type ClientCommand, type ClientDescription, type ClientFactory, type ClientProgram, type ClockFaults, type Cluster, type ClusterView, type Codec, type CommandLine, type CompletedOp, type Completion, type CompletionType, type ComposeTarget, type ConcurrentKeysOptions, type Context, CorruptFileError, type Counts, type Crashes, type CrashPoint, clients, completedOps, concat, concurrentKeys, configurable, crc32, cycle, type DatabaseRoleOptions, type Detail, type DiagramRow, type Disk, type DiskDamage, type DiskDone, type DiskError, type DiskFaults, type DiskRead, type DurableEnv, DurableState, type DurableStateOptions, declareAssertion, defineWorkload, delay, type Effect, type Env, type Eventual, EXIT, type Examined, eachProcess, eachThread, eligibleNodes, exitCodeOf, type FailpointFaults, type FailpointOrder, type FaultKind, FaultlineError, type FaultPair, type FaultRecord, type FaultSchedule, type Faults, type FaultTraits, type FaultValue, type FaultVariant, type FileStep, type FirstViolation, type Fork, failpointNemesis, fewerSteps, filter, firstKeys, flipFlop, fMap, type Gateway, type GatewayFactory, type Generator, type GeneratorEvent, type GeneratorFn, type GeneratorLike, type GoneFailure, History, type HistorySource, type HistoryTraits, type Hosts, type HttpDescription, type HttpRequest, type HttpResponse, healAll, type IncomingCheckpoint, type InjectAndHeal, type Installation, type InvariantMonitor, type InvariantViolation, type Invocation, injectAndHeal, invariant, isDefinite, isLeading, isPromise, isRejection, Journal, type JournalOptions, type JournalOwner, KEY_DISTRIBUTIONS, type Key, type KeyDistribution, KeyedRandom, type KeyPoolOptions, type LamportDiagram, type LatencyQuantiles, type Link, type LinkShape, type LogEvent, type LogLine, limit, MalformedError, type ManifestsTarget, type MaybePromise, type MemberFaults, type Misapplied, type MisappliedWrite, type MqttDescription, type MultiRoleTarget, majorityOf, map, mariadb, mergeVerdicts, messageOf, mix, NEMESIS_PROCESS, NEMESIS_THREAD, type Nemesis, type NemesisOptions, type NetFaults, type NewCheckpoint, type NewOp, NONE, type NodeDefinition, type NodeExit, type NodeId, type NodeLayout, type NodeProgram, type NodeView, type Numbers, nemesis, nextOp, nextOpThen, nodeIds, numbersAt, type ObservedClient, type ObservedCluster, type ObservedLogEvent, type ObservedNode, OP_TYPES, OPERATION_ERRORS, type Op, type OpExchange, type OperationContract, type OperationError, type OpType, once, onThreads, type PassingRunDiagram, Persistence, type Placed, type Plan, type PlannedOp, type PlanOp, type Plot, type PlotLine, type ProcessFaults, type ProcessId, type ProgramFactory, type Protocol, type Provenance, phases, postgres, processLimit, processNumber, type QuietWindows, type Random, RESULT_VERSION, Reader, type ReadyMadeRole, type RedisDescription, type Repair, type ReportInput, type ReportPlugin, type Reserved, type RestartPolicy, type RoleConfig, type RoleOptions, type RunComparison, type RunFile, type RunningNode, type RunProgress, type RunResult, type RunSummary, reachable, readListHead, readValue, redis, renumbered, repeat, replaceFile, reserve, restartExited, type Scenario, type ScenarioGroup, type ScheduledFault, type Scope, type ServedOp, type ServerAddress, type ServerClient, type ServerClientFactory, type ServerCommand, type ServerNode, type ServerRole, type ServerTarget, type Setting, type Settings, type SettingValue, type ShrunkFailure, type Simplifier, type Spacing, type SqlDescription, STATE_INVARIANTS, type StartOptions, type StateInvariants, type StateOwner, type Stretch, type Strobe, SUITE_VERSION, type SuiteCell, type SuiteError, type SuiteFailure, type SuiteMatrix, type SuiteOutcome, type SuiteSummary, type SuiteTotals, type Suspect, scopedEnv, selectorsFrom, sleep, smallerAmounts, someLeader, sometimes, spaced, stagger, synchronize, type Target, type ThreadId, type Time, type Timer, type TlsDescription, type TraceView, type TriggerAim, TYPE, textOfUtf8, timeLimit, UnknownOptionError, unreachable, untilOk, urlOf, utf8Of, type Verdict, type VerdictCounts, VICTIMS, type Violation, valueCodec, valuesOf, victims, type Weighted, type WitnessExchange, type Workload, type WorkloadDefinition, type WorkloadOptions, Writer, whenDone, wholeCapture, wire, writeListHead, writeValue, } from 'released/index';
export { asked, askedThen, type HitAndHeal, hitAndHeal, type LatencyFigures, onceAnswered, type Story, type StoryRow, type SuiteTrouble, type SuspectStory, startEnded, type TwinStory, told, wordsFrom, } from 'released/index';
export { 
type Alarm, 
type AnyTarget, 
type AssertionEvent, 
assertionOutcome, 
bisectableOf, 
bySeverity, 
type ClientSeat, 
type CommandKind, 
type CommandListing, 
type CommandResult, 
clientNodesOf, 
commandKind, 
type Difference, 
describeSettings, 
distinctSettings, 
drawnSetting, 
type Ending, 
evidenceTotals, 
type FaultSource, 
FIGURES, 
type FilterChoice, 
faultsOf, 
hash3, 
hashBytes, 
hashString, 
hashWords, 
Interner, 
Interpreter, 
type InterpreterOptions, 
inOrder, 
installationOf, 
invalidBySeverity, 
isComposeTarget, 
isHealedByName, 
isLiveness, 
isMaelstromTarget, 
isServerTarget, 
isViolation, 
knownToXml, 
LENGTH_INT, 
LENGTH_NULL, 
type LoadedComposeTarget, 
layoutOf, 
loadMsOf, 
type MalformedAssertion, 
METRICS, 
matrixOf, 
mergeAssertions, 
mix32, 
type Noise, 
nameInWords, 
numberedFile, 
numbersOf, 
type PackedTxns, 
type PageLocation, 
PartStream, 
PartWriter, 
type PlayOptions, 
PlayTime, 
parseAssertionLine, 
parseCheckerOption, 
planGenerator, 
planOf, 
play, 
programTarget, 
quoted, 
RandomBase, 
type RunFacets, 
type RunSelection, 
readCheckpoint, 
restrictedView, 
type SitePage, 
type SitePlace, 
type SitePlugin, 
scenarioSettings, 
seedBits, 
serverTarget, 
settingDefault, 
settingsInForce, 
settingValues, 
TEST_COMMANDS, 
type TestCommand, 
TimeKeyedRandom, 
type Total, 
TxnPacker, 
unexcused, 
unknownName, 
visibleText, 
withRolesResolved, 
withServingNodes, 
withSettingAliases, 
writeCheckpoint, 
writeEnd, } from 'released/index';
}
declare module 'released/index' {
export type { Sql } from 'released/clients/sql/connection';
export { type AssertionEvent, type AssertionKind, type AssertionSummary, assertionOutcome, isViolation, type MalformedAssertion, mergeAssertions, parseAssertionLine, } from 'released/core/assertion';
export type { AsyncClient, Client, ClientFaults } from 'released/core/client';
export type { Capability, ClockFaults, Cluster, Crashes, CrashPoint, DiskDamage, DiskErrors, DiskFaults, Effect, FailpointFaults, Faults, FileStep, Link, LinkShape, LogLine, MemberFaults, MemoryLimit, NetFaults, NodeExit, ProcessFaults, Repair, StartOptions, Strobe, TraceView, } from 'released/core/cluster';
export { CLIENTS, type ConnectionFaults, type DnsFailure, type DnsFaults } from 'released/core/cluster';
export { type ClusterView, type Context, NEMESIS_THREAD, type NodeView, type ThreadId, } from 'released/core/context';
export { assert, BadInputError, errorTemplate, FaultlineError, isDefinite, isDeliberate, isFromState, isRefusal, isRejection, messageOf, OPERATION_ERRORS, type OperationError, type ResponseKind, responseKind, } from 'released/core/errors';
export { quoted } from 'released/core/escaping/shell-word';
export { visibleText } from 'released/core/escaping/visible-text';
export { knownToXml } from 'released/core/escaping/xml-text';
export type { Eventual } from 'released/core/eventual';
export { CLIENTS_TARGET, CONNECTION_AIM, chooseConnections, clientLinks, servingView, } from 'released/core/faults/connection-aim';
export { evidenceTotals, nameInWords, type Total, withStartsCredited } from 'released/core/faults/evidence';
export { failpointNemesis } from 'released/core/faults/failpoint-nemesis';
export { FAULT_VARIANTS, type FaultKind, type FaultTraits, type FaultVariant, faultTraits, isFaultOfKind, } from 'released/core/faults/fault-kind';
export { lastHealMs } from 'released/core/faults/fault-record';
export type { FaultSchedule, ScheduledFault } from 'released/core/faults/fault-schedule';
export { type FaultRecord, type FaultSource, faultsOf, isHealedByName } from 'released/core/faults/faults';
export { gracefulStops } from 'released/core/faults/graceful-stops';
export { type HitAndHeal, healAll, hitAndHeal, type InjectAndHeal, injectAndHeal, } from 'released/core/faults/inject-and-heal';
export { aimedLinks, LINK_PARAMETERS, type LinksValue, linksIn, portOf } from 'released/core/faults/links';
export type { FaultPair, FaultValue, Nemesis, NemesisOptions, TriggerAim } from 'released/core/faults/nemesis';
export type { FaultParameter, FaultParameters } from 'released/core/faults/parameters';
export { podRemoval } from 'released/core/faults/pod-removal';
export { ANY_STEP, armingFunctions, hitsOf, isStepFault, type ProtocolStep, type StepFault, } from 'released/core/faults/protocol-step';
export type { ProxyOutage } from 'released/core/faults/proxy-outage';
export { invokeStop, ROLLOUT_PARAMETERS, rollouts, stopOp } from 'released/core/faults/rollout';
export { eligibleNodes, isLeading, majorityOf, minorityOf, restrictedView, selectorsFrom, someLeader, VICTIMS, victims, wordsFrom, } from 'released/core/faults/victims';
export type { Asked, Generator, GeneratorEvent, GeneratorFn, GeneratorLike, PlannedOp, } from 'released/core/generator';
export { afterFirstSuccess, onceAnswered } from 'released/core/generators/after-first-success';
export { any } from 'released/core/generators/any';
export { afterEvent, asked, askedThen, nextOp, nextOpThen, told } from 'released/core/generators/ask';
export { between, type Stretch } from 'released/core/generators/between';
export { concat } from 'released/core/generators/concat';
export { cycle } from 'released/core/generators/cycle';
export { delay } from 'released/core/generators/delay';
export { eachProcess } from 'released/core/generators/each-process';
export { eachThread } from 'released/core/generators/each-thread';
export { fMap } from 'released/core/generators/f-map';
export { filter } from 'released/core/generators/filter';
export { flipFlop } from 'released/core/generators/flip-flop';
export { type ConcurrentKeysOptions, concurrentKeys } from 'released/core/generators/independent';
export { lazy } from 'released/core/generators/lazy';
export { limit } from 'released/core/generators/limit';
export { map } from 'released/core/generators/map';
export { mix, type Weighted } from 'released/core/generators/mix';
export { onThreads } from 'released/core/generators/on-threads';
export { once } from 'released/core/generators/once';
export { andThen, phases } from 'released/core/generators/phases';
export { type ClientSeat, type Ending, type PlayOptions, play, playInto } from 'released/core/generators/play';
export { PlayTime } from 'released/core/generators/play-time';
export { processLimit } from 'released/core/generators/process-limit';
export { repeat } from 'released/core/generators/repeat';
export { type Reserved, reserve } from 'released/core/generators/reserve';
export { clients, nemesis } from 'released/core/generators/routing';
export { sleep } from 'released/core/generators/sleep';
export { aboutEvery, type Spacing, spaced } from 'released/core/generators/spaced';
export { stagger } from 'released/core/generators/stagger';
export { synchronize } from 'released/core/generators/synchronize';
export { timeLimit } from 'released/core/generators/time-limit';
export { untilOk } from 'released/core/generators/until-ok';
export { type Access, operationAccess } from 'released/core/history/access';
export { opsByCounter } from 'released/core/history/counter-ops';
export { History, NEMESIS_PROCESS, type NewOp, NONE, OP_TYPES, processNumber, TYPE, } from 'released/core/history/history';
export { Interner } from 'released/core/history/interner';
export type { Completion, CompletionType, Invocation, Key, Op, OpExchange, OpType, ProcessId, } from 'released/core/history/op';
export { LENGTH_INT, LENGTH_NULL, type PackedTxns, TxnPacker } from 'released/core/history/packed-txns';
export { recipientOf } from 'released/core/history/recipient';
export type { Hosts } from 'released/core/hosts';
export { Interpreter, type InterpreterOptions } from 'released/core/interpreter';
export type { DeclaredBound, FailoverBound, KeptBound, RecoveryDeclaration, RecoveryNotes, SlowRecovery, UntestedBound, } from 'released/core/liveness/declared-bounds';
export { DEFAULT_BOUND_MS, earlyRequests, functionExcuse, keepsFailing, outageExcuse, seemsHung, withSlowStart, } from 'released/core/liveness/excuses';
export { Liveness } from 'released/core/liveness/liveness';
export { findOutages, lastingOutage, type Outage, outageEndNs, partName } from 'released/core/liveness/outages';
export { PERIOD_BEGINNINGS, type QuietPeriod, withoutAbandoned } from 'released/core/liveness/periods';
export { type ClientRequest, isServed, showsProgress } from 'released/core/liveness/requests';
export { CLIENT_LOG } from 'released/core/log-line';
export { lastMessages } from 'released/core/log-messages';
export { allDone, isPromise, type MaybePromise, whenDone } from 'released/core/maybe-promise';
export { MinHeap } from 'released/core/min-heap';
export { unknownName } from 'released/core/nearest';
export type { NodeId } from 'released/core/node';
export { restartExited, startEnded, unexcused } from 'released/core/node-exits';
export { type Plan, type PlanOp, planGenerator, planOf } from 'released/core/plan';
export { type Fork, hash3, hashBytes, hashString, hashWords, KeyedRandom, mix32, type Noise, type Random, RandomBase, seedBits, TimeKeyedRandom, } from 'released/core/random';
export { isRecord } from 'released/core/record';
export { type CreateValue, type ListValue, type ReadFields, type ReadValue, type RecordValue, type ResourceShape, type UpdateValue, WEAKER_PROMISES, type WeakerPromise, type WrittenFields, } from 'released/core/resources';
export { isSimulated, loadMsOf, nodeIds, type QuietWindows, type Scenario } from 'released/core/scenario';
export { type ChosenSetting, type ChosenSettings, describeSettings, distinctSettings, drawnSetting, type Setting, type Settings, type SettingValue, scenarioSettings, settingDefault, settingsInForce, settingValues, withSettingAliases, } from 'released/core/setting';
export { fewerSteps, firstKeys, type Numbers, numbersAt, renumbered, type Simplifier, smallerAmounts, valuesOf, } from 'released/core/simplifier';
export { type InvariantMonitor, type InvariantViolation, type ObservedClient, type ObservedCluster, type ObservedLogEvent, type ObservedNode, type RunningNode, STATE_INVARIANTS, type StateInvariants, } from 'released/core/state-invariant';
export { type CommandKind, type CommandListing, type CommandResult, commandKind, type ServiceProbe, TEST_COMMANDS, type TestCommand, } from 'released/core/test-command';
export { MS_PER_S, NS_PER_MS, NS_PER_S, NS_PER_US, seconds, type Time } from 'released/core/time';
export { type AnomalyCount, anomalyCount, bySeverity, invalidBySeverity, isLiveness, withServingNodes, } from 'released/core/verdict/anomalies';
export { type AnomalyOrigin, type AnomalySeverity, type AnomalySymptom, type AnomalyTable, type AnomalyTraits, anomalyTraits, sameTraits, TRAITS, } from 'released/core/verdict/anomaly-traits';
export { type CheckContext, type Checker, type CheckerOptions, type CheckerPlugin, configurable, type HistoryTraits, parseCheckerOption, UnknownOptionError, } from 'released/core/verdict/checker';
export { withExamined } from 'released/core/verdict/examined';
export { type CompletedOp, completedOps, invariant, type Violation } from 'released/core/verdict/invariant';
export { anomalyOrigin, inReadingOrder, invalidInReadingOrder, likelyCause, } from 'released/core/verdict/leading-anomaly';
export { hasLostWitness } from 'released/core/verdict/lost-witness';
export { type Counts, type Provenance, RESULT_VERSION, type RunResult } from 'released/core/verdict/run-result';
export { type Anomaly, type AnomalyEdge, type CheckResult, EXIT, type Examined, exitCodeOf, type Misapplied, type MisappliedWrite, mergeVerdicts, type Plot, type PlotLine, type ServedOp, type Verdict, type WitnessExchange, } from 'released/core/verdict/verdict';
export { isLivenessOnly, LIVENESS_ONLY } from 'released/core/verdict/warnings';
export { clipped, clippedToFit, counted, listed } from 'released/core/wording';
export { defineWorkload, KEY_DISTRIBUTIONS, type KeyDistribution, type KeyPoolOptions, type OperationContract, type Workload, type WorkloadDefinition, type WorkloadOptions, } from 'released/core/workload';
export { always, declareAssertion, reachable, sometimes, unreachable } from 'released/env/assertions/ambient';
export type { Assertions } from 'released/env/assertions/reporter';
export type { Disk, DiskDone, DiskError, DiskRead } from 'released/env/disk';
export { type Capture, wholeCapture } from 'released/env/durable/capture';
export { type Checkpoint, readCheckpoint, writeCheckpoint } from 'released/env/durable/checkpoints/checkpoint';
export type { CheckpointSource } from 'released/env/durable/checkpoints/checkpoint-source';
export type { IncomingCheckpoint } from 'released/env/durable/checkpoints/incoming-checkpoint';
export { PartStream } from 'released/env/durable/checkpoints/part-stream';
export { PartWriter } from 'released/env/durable/checkpoints/part-writer';
export { Checkpoints, type CheckpointsOptions, type NewCheckpoint } from 'released/env/durable/checkpoints';
export { CorruptFileError } from 'released/env/durable/corrupt-file';
export { crc32 } from 'released/env/durable/crc32';
export { DurableState, type DurableStateOptions, type StateOwner } from 'released/env/durable/durable-state';
export { inOrder } from 'released/env/durable/in-order';
export type { JournalOwner } from 'released/env/durable/journal/owner';
export { type DurableEnv, Journal, type JournalOptions } from 'released/env/durable/journal';
export { LsmStore, type LsmStoreOptions } from 'released/env/durable/lsm-store';
export { numberedFile, numbersOf } from 'released/env/durable/numbered-file';
export { Persistence } from 'released/env/durable/persistence';
export { replaceFile, writeEnd } from 'released/env/durable/replace-file';
export type { Env, LogEvent, NodeProgram, ProgramFactory, Protocol, Timer } from 'released/env/env';
export type { Gateway, GatewayFactory, HttpRequest, HttpResponse } from 'released/env/http';
export { type Scope, scopedEnv } from 'released/env/scoped-env';
export type { Codec } from 'released/env/wire/codec';
export * as wire from 'released/env/wire/fields';
export { MalformedError, Reader } from 'released/env/wire/reader';
export { textOfUtf8, utf8Of } from 'released/env/wire/utf8';
export { readListHead, readValue, valueCodec, writeListHead, writeValue } from 'released/env/wire/value-codec';
export { Writer } from 'released/env/wire/writer';
export { type DatabaseRoleOptions, mariadb, postgres, type ReadyMadeRole, type RoleConfig, type RoleOptions, redis, } from 'released/roles/index';
export type { AmqpDescription, ClientDescription, HttpDescription, MqttDescription, RedisDescription, SqlDescription, TlsDescription, } from 'released/target/client-description';
export type { ComposeTarget } from 'released/target/compose-target';
export type { ManifestsTarget } from 'released/target/manifests-target';
export { type AnyTarget, type ClientCommand, type CommandLine, type Installation, type LoadedComposeTarget, type MultiRoleTarget, type NodeDefinition, type NodeLayout, type RestartPolicy, type ServerAddress, type ServerClient, type ServerClientFactory, type ServerCommand, type ServerNode, type ServerRole, type ServerTarget, urlOf, withRolesResolved, } from 'released/target/server-target';
export type { Bug, ClientFactory, ClientProgram, FailpointOrder, Placed, Target } from 'released/target/target';
export { clientNodesOf, installationOf, isComposeTarget, isMaelstromTarget, isServerTarget, layoutOf, programTarget, serverTarget, } from 'released/target/unloaded';
export { FIGURES, METRICS } from 'released/views/metrics';
export { type NodeSpan, nodeSpansOf } from 'released/views/node-spans';
export { probesOf } from 'released/views/probes';
export { slowRecoveryText, warningsBesideSlowRecovery } from 'released/views/recovery';
export type { Cause, ChartFile, Detail, DiagramRow, ExplainedRun, FirstViolation, HistorySource, LamportDiagram, PassingRunDiagram, ReportInput, ReportPlugin, Story, StoryRow, Suspect, SuspectStory, TwinStory, } from 'released/views/report';
export type { ActiveFault, LatencyFigures, LatencyQuantiles, RunProgress, RunSummary, } from 'released/views/run-summary';
export type { Alarm, Difference, FilterChoice, PageLocation, RunComparison, RunFacets, RunFile, RunSelection, ScenarioGroup, SitePage, SitePlace, SitePlugin, SuiteSummary, VerdictCounts, } from 'released/views/site';
export { splitParameters, symbolLegend } from 'released/views/steps';
export { bisectableOf, type CellChange, type CellOutcome, cellsWithOwnRun, type GoneFailure, isNews, matrixOf, ownCells, type ShrunkFailure, SUITE_VERSION, type SuiteCell, type SuiteError, type SuiteFailure, type SuiteMatrix, type SuiteOutcome, type SuiteTotals, type SuiteTrouble, trackedIn, } from 'released/views/suite';
export { anomalyMessage, bisectCommand, failureLabel, failureSentences, failureTitle, foundIn, greenText, historySentences, rerunCommand, } from 'released/views/suite-failure';
export type { NightStatus, SuiteHistory } from 'released/views/suite-history';
export { cellCount, cellName, earlierNightName, namedMatrixOf, nightName, seedCount, subjectName, withShortCommits, } from 'released/views/suite-names';
export { testedName } from 'released/views/tested-name';
}
declare module 'released/clients/sql/connection' {
import type { Address } from 'released/clients/protocol';
export interface SqlResult {
    readonly rows: readonly Readonly<Record<string, unknown>>[];
    readonly changed: number;
}
export interface Sql {
    run(text: string | readonly string[], values?: readonly unknown[]): Promise<SqlResult>;
    readonly isOpen?: boolean;
    close(): void;
}
export interface SqlAddress extends Address {
    readonly database?: string | undefined;
    readonly isExact?: boolean;
}
}
declare module 'released/clients/protocol' {
import type { Completion } from 'released/core/history/op';
import type { AmqpDescription, GraphqlStep, HttpDescription, HttpStep, MessageStep, MqttDescription, RedisDescription, RedisStep, ResponseMapping, SqlDescription, SqlStep } from 'released/target/client-description';
import type { Attempt } from 'released/clients/link';
import type { Variables } from 'released/clients/template';
export type Step = Partial<HttpStep & GraphqlStep & SqlStep & RedisStep & MessageStep> & {
    readonly defaults?: ResponseMapping | undefined;
    readonly link?: string;
};
export interface Response {
    readonly isSuccess: boolean;
    readonly status?: number;
    readonly errorCodes?: readonly string[];
    readonly definite?: string | undefined;
    readonly hasErrorsOnlyInBody?: boolean;
    readonly mayBeCut?: boolean;
    readonly rows?: number;
    readonly headers?: Readonly<Record<string, unknown>>;
    readonly named?: Readonly<Record<'cookie' | 'input' | 'meta', Readonly<Record<string, string>>>>;
    readonly body: unknown;
    readonly text: string;
}
export interface Request {
    readonly text: string;
    readonly isReadOnly: boolean;
    send(): Promise<Response>;
}
export interface Connection {
    readonly isOpen: boolean;
    request(step: Step, variables: Variables): Request;
    atomically?(steps: readonly Step[], work: (isTransaction: boolean) => Promise<Completion>): Promise<Completion>;
    close(): void;
}
export class NotSent extends Error {
}
export class Obstacle extends Error {
    readonly code: 'unauthenticated' | 'response-too-large';
    readonly response: Response | undefined;
    constructor(code: Obstacle['code'], message: string, response?: Response);
}
export interface Address {
    readonly host: string;
    readonly port: number;
    readonly user?: string | undefined;
    readonly password?: string | undefined;
    readonly database?: string | undefined;
}
export interface Descriptions {
    http: HttpDescription;
    postgres: SqlDescription;
    mysql: SqlDescription;
    redis: RedisDescription;
    mqtt: MqttDescription;
    amqp: AmqpDescription;
}
export type ProtocolName = keyof Descriptions;
export interface Driver {
    connect(address: Address, variables: Variables): Promise<Connection>;
    setUp?(address: Address, variables: Variables): Promise<void>;
    logIn?(address: Address): Promise<Attempt>;
    close?(): void;
}
export interface DriverHost {
    runLogin(connection: Connection): Promise<Attempt>;
    share(name: string, value: unknown): void;
    hide(secrets: readonly string[]): void;
}
export type DefaultMapping = (f: string, steps: readonly Step[]) => ResponseMapping;
export const CONNECT_TIMEOUT_MS = 2000;
}
declare module 'released/core/history/op' {
export type OpType = 'invoke' | 'ok' | 'fail' | 'info';
export type CompletionType = Exclude<OpType, 'invoke'>;
export type ProcessId = number | 'nemesis';
export type Key = string | number;
export interface Invocation {
    readonly f: string;
    readonly value?: unknown;
    readonly key?: Key;
}
export interface OpExchange {
    readonly request: string;
    readonly response: string;
    readonly node?: string;
}
export interface Completion {
    readonly type: CompletionType;
    readonly value?: unknown;
    readonly error?: string;
    readonly message?: string;
    readonly exchanges?: readonly OpExchange[];
}
export interface Op {
    readonly index: number;
    readonly type: OpType;
    readonly process: ProcessId;
    readonly f: string;
    readonly value: unknown;
    readonly key?: Key;
    readonly error?: string;
    readonly message?: string;
    readonly node?: string;
    readonly exchanges?: readonly OpExchange[];
    readonly timeNs: number;
}
}
declare module 'released/target/client-description' {
import type { ResourceSection } from 'released/target/resource-description';
type Scalar = string | number | boolean;
type Fields = Readonly<Record<string, Scalar>>;
type Duration = number | string;
export interface ResponsePattern {
    readonly status?: number;
    readonly error?: string | number;
    readonly rows?: number;
    readonly body?: unknown;
    readonly contains?: string;
    readonly not?: ResponseCondition;
}
export type ResponseCondition = number | string | ResponsePattern | readonly (number | string | ResponsePattern)[];
export interface ResponseMapping {
    readonly result?: string;
    readonly decode?: 'base64';
    readonly pattern?: string;
    readonly save?: Readonly<Record<string, string | {
        readonly from?: string;
        readonly pattern: string;
    }>>;
    readonly next?: string;
    readonly nextLink?: string;
    readonly firstPage?: number;
    readonly expect?: ResponseCondition;
    readonly ok?: ResponseCondition;
    readonly notFound?: ResponseCondition;
    readonly empty?: ResponseCondition;
    readonly preconditionFailed?: ResponseCondition;
    readonly conflict?: ResponseCondition;
    readonly unavailable?: ResponseCondition;
    readonly until?: ResponseCondition;
    readonly within?: Duration;
}
export interface HttpStep extends ResponseMapping {
    readonly request: string;
    readonly query?: Fields;
    readonly headers?: Fields;
    readonly json?: unknown;
    readonly form?: Fields;
    readonly body?: string;
}
export interface GraphqlStep extends ResponseMapping {
    readonly graphql: string;
    readonly variables?: Readonly<Record<string, unknown>> | string;
    readonly request?: string;
    readonly query?: Fields;
    readonly headers?: Fields;
}
export interface SqlStep extends ResponseMapping {
    readonly sql: string;
}
export interface RedisStep extends ResponseMapping {
    readonly command: string | readonly (string | number)[];
}
type Steps<Step> = string | Step | readonly (string | Step)[];
export type OperationName = 'read' | 'write' | 'cas' | 'add' | 'transfer' | 'enqueue' | 'dequeue' | 'submit' | 'effects' | 'append';
type Operations<Step> = {
    readonly [Name in OperationName | 'setUp' | 'afterStart']?: Steps<Step>;
};
export interface Endpoint {
    readonly role?: string;
    readonly port?: number;
    readonly user?: string;
    readonly password?: string | number;
}
export interface HttpDescription extends Endpoint, Operations<HttpStep | GraphqlStep>, ResourceSection<HttpStep | GraphqlStep> {
    readonly headers?: Fields;
    readonly login?: Steps<HttpStep | GraphqlStep>;
    readonly loggedOut?: ResponseCondition;
    readonly cookies?: boolean;
    readonly tls?: boolean | TlsDescription;
}
export interface TlsDescription {
    readonly ca?: string;
    readonly serverName?: string;
    readonly cert?: string;
    readonly key?: string;
}
export interface SqlDescription extends Endpoint, Operations<SqlStep>, ResourceSection<SqlStep> {
    readonly database?: string;
    readonly isolation?: string;
}
export interface RedisDescription extends Endpoint, Operations<RedisStep> {
    readonly database?: number;
}
export interface MessageStep extends Pick<ResponseMapping, 'result' | 'decode' | 'pattern'> {
    readonly to?: string;
    readonly from?: string;
    readonly json?: unknown;
    readonly body?: string;
}
export interface MqttDescription extends Endpoint {
    readonly topic?: string;
    readonly qos?: 1 | 2;
    readonly enqueue?: Pick<MessageStep, 'to' | 'json' | 'body'>;
    readonly dequeue?: Pick<MessageStep, 'from' | 'result' | 'decode' | 'pattern'>;
}
export interface AmqpDescription extends Endpoint, Pick<MqttDescription, 'enqueue' | 'dequeue'> {
    readonly vhost?: string;
    readonly queue?: string;
    readonly exchange?: string;
    readonly declare?: false | Fields;
    readonly persistent?: boolean;
}
export interface ClientDescription {
    readonly http?: HttpDescription;
    readonly postgres?: SqlDescription;
    readonly mysql?: SqlDescription;
    readonly redis?: RedisDescription;
    readonly mqtt?: MqttDescription;
    readonly amqp?: AmqpDescription;
    readonly wait?: Duration;
    readonly settle?: Duration;
    readonly atLeastOnce?: boolean;
    readonly repeats?: boolean;
    readonly check?: boolean;
}
export {};
}
declare module 'released/target/resource-description' {
import type { WeakerPromise } from 'released/core/resources';
export type ExampleRecord = Readonly<Record<string, unknown>>;
type ResourceSteps<Step> = false | string | Step | readonly (string | Step)[];
export interface ResourceDescription<Step> {
    readonly example: ExampleRecord;
    readonly id?: string;
    readonly fields?: readonly string[];
    readonly immutable?: readonly string[];
    readonly unique?: readonly string[];
    readonly idempotencyKey?: string;
    readonly deleted?: ExampleRecord;
    readonly upsert?: boolean;
    readonly listLimit?: number;
    readonly accept?: WeakerPromise | readonly WeakerPromise[];
    readonly create?: ResourceSteps<Step>;
    readonly read?: ResourceSteps<Step>;
    readonly update?: ResourceSteps<Step>;
    readonly conditionalUpdate?: ResourceSteps<Step>;
    readonly delete?: ResourceSteps<Step>;
    readonly list?: ResourceSteps<Step>;
}
export type ResourceDescriptions<Step> = Readonly<Record<string, ResourceDescription<Step> | ExampleRecord>>;
export interface ResourceSection<Step> {
    readonly resources?: ResourceDescriptions<Step>;
    readonly accept?: WeakerPromise | readonly WeakerPromise[];
}
export type LearnedResources<Step = unknown> = Readonly<Record<string, ResourceDescription<Step>>>;
export {};
}
declare module 'released/core/resources' {
export type Mark = number;
export type WrittenFields = Readonly<Record<string, Mark>>;
export type ReadFields = Readonly<Record<string, Mark | string>>;
export const WEAKER_PROMISES: readonly ['last-writer-wins', 'lagging-lists', 'stale-reads', 'reused-ids'];
export type WeakerPromise = (typeof WEAKER_PROMISES)[number];
export interface ResourceShape {
    readonly name: string;
    readonly fields: readonly string[];
    readonly updatedFields: readonly string[];
    readonly uniqueFields: readonly string[];
    readonly hasPartialUpdate: boolean;
    readonly hasConditionalUpdate: boolean;
    readonly hasUpsert: boolean;
    readonly hasIdempotencyKey: boolean;
    readonly hasRead: boolean;
    readonly hasDelete: boolean;
    readonly hasList: boolean;
    readonly accept: readonly WeakerPromise[];
}
export interface RecordValue {
    readonly resource: string;
    readonly id?: string;
}
export interface CreateValue extends RecordValue {
    readonly fields: WrittenFields;
    readonly contested?: string;
}
export interface ReadValue extends RecordValue {
    readonly fields?: ReadFields | null;
    readonly isFinal?: true;
}
export interface UpdateValue extends RecordValue {
    readonly fields: WrittenFields;
    readonly isConditional?: true;
    readonly ifMatch?: {
        readonly version: string;
        readonly fields: ReadFields;
    };
}
export interface ListedRecord {
    readonly id: string;
    readonly fields: ReadFields;
}
export interface ListValue {
    readonly resource: string;
    readonly isFinal?: true;
    readonly records?: readonly ListedRecord[];
    readonly isComplete?: boolean;
    readonly possibleLimit?: number;
}
}
declare module 'released/clients/link' {
import type { Completion, Invocation } from 'released/core/history/op';
import type { ServerNode } from 'released/target/server-target';
import { type ResultKind } from 'released/clients/contracts';
import { type Exchange } from 'released/clients/operation';
import { type Connection, type Step } from 'released/clients/protocol';
import { type UnexpectedDetails } from 'released/clients/result';
import type { Section } from 'released/clients/sections';
import type { Variables } from 'released/clients/template';
import { Transcript } from 'released/clients/transcript';
export interface Attempt {
    readonly completion: Completion;
    readonly exchanges: readonly Exchange[];
    readonly isFinished: boolean;
    readonly pages: number;
    readonly isPagingUntried?: boolean;
    readonly saved: ReadonlyMap<string, unknown>;
    readonly unexpected?: UnexpectedDetails | undefined;
}
export interface Limits {
    readonly signal?: AbortSignal | undefined;
    readonly timeoutMs?: number;
    readonly isRenewed?: boolean;
}
export interface Call {
    readonly steps: readonly Step[];
    readonly values: Readonly<Record<string, unknown>>;
    readonly result?: ResultKind | undefined;
}
export interface LinkSession {
    readonly beforeCall?: (() => void) | undefined;
    sectionOf(f: string): Section | undefined;
    resultKindOf(f: string): ResultKind | undefined;
    variables(node: ServerNode, values?: Call['values']): Variables;
    connect(section: Section, node: ServerNode): Promise<Connection>;
}
export class Link {
    readonly node: ServerNode;
    readonly transcript: Transcript;
    section: Section | undefined;
    constructor(session: LinkSession, node: ServerNode);
    use(section: Section, connection: Connection): this;
    attempt(op: Invocation, limits: Limits): Promise<Attempt>;
    call(section: Section, calls: readonly Call[], { signal: outer, timeoutMs, isRenewed }: Limits, combine?: (completions: readonly Completion[]) => Completion): Promise<Attempt>;
    close(): void;
}
export function unsent(completion: Completion): Attempt;
export function notConnected(error: unknown): Completion;
}
declare module 'released/target/server-target' {
import type { AsyncClient } from 'released/core/client';
import type { RecoveryDeclaration } from 'released/core/liveness/declared-bounds';
import type { NodeId } from 'released/core/node';
import type { Setting, Settings } from 'released/core/setting';
import type { StateInvariants } from 'released/core/state-invariant';
import type { Workload } from 'released/core/workload';
import type { ClientDescription } from 'released/target/client-description';
import { type LoadedTarget, type ServerKind } from 'released/target/kinds';
import type { Target } from 'released/target/target';
export interface NodeLayout {
    readonly id: NodeId;
    readonly role?: string;
}
export interface ServerAddress extends NodeLayout {
    readonly host: string;
    readonly url?: string;
}
export interface ServerNode extends ServerAddress {
    readonly nodes: readonly ServerAddress[];
    readonly settings: Settings;
    readonly installFolder: string;
    readonly dataDirectory?: string;
    readonly version?: string;
}
export const SIMULATED_NET: unique symbol;
export type CommandLine = readonly string[];
export interface ServerCommand {
    readonly run: CommandLine;
    readonly beside?: readonly CommandLine[];
    readonly files?: Readonly<Record<string, string>>;
    readonly secretFiles?: readonly string[];
    readonly prepare?: readonly CommandLine[];
    readonly environment?: Readonly<Record<string, string>>;
    readonly refusesRoot?: boolean;
    readonly runtime?: 'native';
    readonly nativeFallback?: boolean;
    readonly disk?: 'ext4' | 'posix';
    readonly tornSectors?: boolean;
}
export interface Installation {
    readonly programs?: readonly string[];
    readonly packages?: readonly string[];
    readonly from?: string;
    readonly image?: string;
}
export type ServerClientFactory = (node: ServerNode) => AsyncClient | Promise<AsyncClient>;
export interface ClientCommand {
    readonly command: CommandLine;
    readonly runtime?: 'native';
    readonly nativeFallback?: boolean;
}
export type ServerClient = ServerClientFactory | ClientCommand;
export type GivenClients = Readonly<Record<string, ServerClient | ClientDescription>>;
export type RestartPolicy = 'no' | 'on-failure' | 'always';
export interface NodeDefinition {
    readonly ports: readonly number[];
    readonly command: (node: ServerNode) => ServerCommand;
    readonly ready?: (node: ServerNode) => unknown;
    readonly startTimeoutS?: number;
    readonly readyTimeoutS?: number;
    readonly restart?: RestartPolicy;
}
export interface ServerRole extends Omit<NodeDefinition, 'ports'> {
    readonly count?: number;
    readonly ports?: readonly number[];
    readonly after?: readonly string[];
    readonly image?: string;
    readonly install?: Pick<Installation, 'programs' | 'packages'>;
    readonly url?: (node: ServerAddress) => string;
}
export interface ServerTarget<Description extends ClientDescription = never> extends NodeDefinition, RecoveryDeclaration {
    readonly name: string;
    readonly summary: string;
    readonly nodeCount: number;
    readonly install?: Installation;
    readonly versions?: readonly string[];
    readonly roles?: Readonly<Record<string, ServerRole>>;
    readonly clientRole?: string;
    readonly setUp?: (nodes: readonly ServerNode[]) => Promise<void>;
    readonly role?: (node: ServerNode) => Promise<string>;
    readonly readClock?: (node: ServerNode) => Promise<number>;
    readonly survivesLostDisks?: boolean;
    readonly privateRoot?: boolean;
    readonly invariants?: StateInvariants<any>;
    readonly clients: Readonly<Record<string, ServerClient | Description>>;
    readonly workloads?: readonly Workload[];
    readonly errors?: Readonly<Record<string, string>>;
    readonly settings?: Readonly<Record<string, Setting>>;
}
export interface MultiRoleTarget<Description extends ClientDescription = never> extends Omit<ServerTarget<Description>, 'nodeCount' | 'ports' | 'command' | 'ready'> {
    readonly roles: Readonly<Record<string, ServerRole>>;
}
export type GivenServer = ServerTarget<ClientDescription> | MultiRoleTarget<ClientDescription>;
export interface LoadedComposeTarget extends ServerTarget {
    readonly layout: readonly NodeLayout[];
    readonly upgradedNodes?: readonly NodeId[];
    readonly stack: unknown;
}
export interface LoadedManifestsTarget extends Omit<LoadedComposeTarget, 'stack'> {
    readonly application: unknown;
    readonly digest: string;
    readonly isPiped: boolean;
}
export type AnyTarget = Target | ServerTarget;
export function layoutOf(target: LoadedTarget, count: number, settings?: Settings): readonly NodeLayout[];
export function addressAt(target: LoadedTarget, node: NodeLayout, host: string): ServerAddress;
export function urlOf({ nodes }: Pick<ServerNode, 'nodes'>, name: string): string;
export function clientNodesOf(target: LoadedTarget, count: number): NodeId[];
export function withRolesResolved(target: ServerTarget | MultiRoleTarget): ServerTarget;
export function withRolesResolved(target: GivenServer): ServerTarget<ClientDescription>;
export function installationOf(target: LoadedTarget): Installation;
export function serverTarget(target: LoadedTarget): LoadedTarget<ServerKind>;
export function programTarget(target: LoadedTarget): Target;
}
declare module 'released/core/client' {
import type { Effect } from 'released/core/cluster';
import type { Completion, Invocation, OpExchange } from 'released/core/history/op';
import type { NodeId } from 'released/core/node';
export interface Client {
    invoke(op: Invocation, done: (completion: Completion) => void): void;
    close(): void;
    disconnect?(): void;
    readonly servingNode?: NodeId | undefined;
    shownExchanges?(value: unknown): readonly OpExchange[] | undefined;
}
export interface ClientFaults {
    disconnect(nodes: readonly NodeId[], ratio: number): Effect;
    stopDisconnects(): Effect;
}
export interface AsyncClient {
    invoke(op: Invocation, signal?: AbortSignal): Promise<Completion>;
    close?(): void | Promise<void>;
    shownExchanges?(value: unknown): readonly OpExchange[] | undefined;
    readonly servingNode?: NodeId | undefined;
}
}
declare module 'released/core/cluster' {
import type { Client } from 'released/core/client';
import type { FileCoverage } from 'released/core/code-coverage';
import type { ClusterView } from 'released/core/context';
import type { Eventual } from 'released/core/eventual';
import type { StepFault } from 'released/core/faults/protocol-step';
import type { ProxyOutage } from 'released/core/faults/proxy-outage';
import type { TriggerSource } from 'released/core/faults/trigger';
import type { FileCallCounts } from 'released/core/file-calls';
import type { FileDigest, HostLookup } from 'released/core/fingerprint';
import type { NewOp } from 'released/core/history/history';
import type { Inspection } from 'released/core/inspection';
import type { LogLine } from 'released/core/log-line';
import type { MaybePromise } from 'released/core/maybe-promise';
import type { NodeId } from 'released/core/node';
import type { NodeFacts } from 'released/core/node-facts';
import type { Time } from 'released/core/time';
import type { RecordedTraffic } from 'released/core/traffic';
import type { Checker } from 'released/core/verdict/checker';
import type { EgressEvidence } from 'released/core/verdict/egress';
import type { CheckResult, TimeSpan } from 'released/core/verdict/verdict';
export type Capability = 'net.partition' | 'net.shape' | 'net.reset' | 'net.drop' | 'net.dns' | 'net.proxy' | 'net.clients' | 'net.ports' | 'net.late-duplicates' | 'net.steps' | 'client.disconnect' | 'process.kill' | 'process.pause' | 'process.stop' | 'process.upgrade' | 'process.installation' | 'pod.delete' | 'pod.evict' | 'pod.rollout' | 'clock.skew' | 'disk.corrupt' | 'disk.full' | 'disk.slow' | 'disk.power-failure' | 'disk.crash-point' | 'disk.file-calls' | 'disk.error' | 'disk.loss' | 'resource.cpu' | 'resource.memory' | 'membership' | `failpoint.${string}`;
export const CLIENTS: NodeId;
export interface Link {
    readonly from: NodeId;
    readonly to: NodeId;
    readonly port?: number;
}
export interface Effect {
    readonly count: number;
    readonly evidence: Readonly<Record<string, unknown>>;
    readonly error?: string;
}
export interface LinkShape {
    readonly delayMs?: number;
    readonly jitterMs?: number;
    readonly lossRatio?: number;
    readonly duplicateRatio?: number;
    readonly duplicateDelayMs?: number;
    readonly bytesPerSecond?: number;
}
export interface NetFaults {
    cut(links: readonly Link[]): MaybePromise<Effect>;
    heal?(): MaybePromise<Effect>;
    mend(): MaybePromise<Effect>;
    shape?(links: readonly Link[], shape: LinkShape): MaybePromise<Effect>;
    unshape?(): MaybePromise<Effect>;
    reset?(links: readonly Link[]): MaybePromise<Effect>;
}
export interface ConnectionFaults {
    reset(links: readonly Link[]): MaybePromise<Effect>;
    resetResponses(links: readonly Link[]): MaybePromise<Effect>;
    stopResets(): MaybePromise<Effect>;
    drop(links: readonly Link[]): MaybePromise<Effect>;
    stopDrops(): MaybePromise<Effect>;
}
export interface ProxyFaults {
    fail(links: readonly Link[], outage: ProxyOutage): MaybePromise<Effect>;
    heal(): MaybePromise<Effect>;
}
export interface StepFaults {
    arm(fault: StepFault): MaybePromise<Effect>;
    heal(): MaybePromise<Effect>;
}
export type DnsFailure = 'servfail' | 'nxdomain' | 'timeout';
export interface DnsFaults {
    fail(nodes: readonly NodeId[], failure: DnsFailure): MaybePromise<Effect>;
    heal(nodes: readonly NodeId[]): MaybePromise<Effect>;
}
export interface StartOptions {
    readonly skipsExited?: boolean;
}
export interface ProcessFaults {
    kill(nodes: readonly NodeId[]): MaybePromise<Effect>;
    start(nodes: readonly NodeId[], options?: StartOptions): MaybePromise<Effect>;
    wipe(nodes: readonly NodeId[]): MaybePromise<Effect>;
    pause?(nodes: readonly NodeId[]): MaybePromise<Effect>;
    resume?(nodes: readonly NodeId[]): MaybePromise<Effect>;
}
export interface StopOptions {
    readonly signal?: string | undefined;
    readonly graceMs?: number | undefined;
    readonly versionStep?: 1 | -1 | undefined;
}
export interface DeployFaults {
    stop(nodes: readonly NodeId[], options: StopOptions): Promise<Effect> | Eventual<Effect>;
}
export interface PodFaults {
    delete(nodes: readonly NodeId[], graceMs?: number): Promise<Effect>;
    evict(nodes: readonly NodeId[], graceMs?: number): Promise<Effect>;
    replace(nodes: readonly NodeId[]): Promise<Effect>;
    startRollout(nodes: readonly NodeId[]): Promise<Effect>;
    finishRollout(nodes: readonly NodeId[]): Promise<Effect>;
}
export interface Strobe {
    readonly offsetMs: number;
    readonly periodMs: number;
}
export interface ClockFaults {
    bump(nodes: readonly NodeId[], offsetMs: number): MaybePromise<Effect>;
    drift(nodes: readonly NodeId[], ratio: number): MaybePromise<Effect>;
    strobe(nodes: readonly NodeId[], strobe: Strobe): MaybePromise<Effect>;
    reset(): MaybePromise<Effect>;
}
export type DiskDamage = 'flip' | 'truncate' | 'misdirected-write' | 'lost-write';
export type FileStep = 'rename' | 'remove' | 'truncate' | 'sync-folder' | 'sync-file' | 'create' | 'write';
export interface CrashPoint {
    readonly before: FileStep;
    readonly occurrence: number;
    readonly callsLater?: number;
    readonly crash?: 'power' | 'kill';
}
export interface DiskErrors {
    readonly call: 'write' | 'fsync';
    readonly errorRatio: number;
    readonly aftermath: 'keep' | 'evict' | 'reboot';
}
export interface Crashes extends Effect {
    readonly nodes: readonly NodeId[];
}
export interface Repair extends Effect {
    readonly nodes: readonly NodeId[];
}
export interface FillOptions {
    readonly copyOnWrite?: boolean;
}
export interface DiskFaults {
    corrupt?(nodes: readonly NodeId[], damage: DiskDamage): MaybePromise<Effect>;
    repair?(nodes: readonly NodeId[]): MaybePromise<Repair>;
    fill?(nodes: readonly NodeId[], options?: FillOptions): MaybePromise<Effect>;
    free?(nodes: readonly NodeId[]): MaybePromise<Effect>;
    slow?(nodes: readonly NodeId[], stallMs: number): MaybePromise<Effect>;
    unslow?(nodes: readonly NodeId[]): MaybePromise<Effect>;
    cutPower?(nodes: readonly NodeId[]): MaybePromise<Effect>;
    crashAt?(nodes: readonly NodeId[], point: CrashPoint): MaybePromise<Effect>;
    crashRest?(nodes: readonly NodeId[]): MaybePromise<Crashes>;
    fail?(nodes: readonly NodeId[], errors: DiskErrors): MaybePromise<Effect>;
    unfail?(nodes: readonly NodeId[]): MaybePromise<Crashes>;
}
export type MemoryLimit = {
    readonly limitBytes: number;
} | {
    readonly usageRatio: number;
};
export interface ResourceFaults {
    throttle(nodes: readonly NodeId[], cpus: number): MaybePromise<Effect>;
    unthrottle(nodes: readonly NodeId[]): MaybePromise<Effect>;
    limitMemory(nodes: readonly NodeId[], limit: MemoryLimit): MaybePromise<Effect>;
    unlimitMemory(nodes: readonly NodeId[]): MaybePromise<Effect>;
}
export interface MemberFaults {
    leave(nodes: readonly NodeId[], waitMs: number): Eventual<Effect>;
    join(nodes: readonly NodeId[], waitMs: number): Eventual<Effect>;
    readonly away: readonly NodeId[];
}
export interface FailpointFaults {
    set(name: string, nodes: readonly NodeId[], mode: string): Eventual<Effect>;
}
export interface Faults {
    readonly net?: NetFaults;
    readonly connections?: ConnectionFaults;
    readonly proxy?: ProxyFaults;
    readonly steps?: StepFaults;
    readonly dns?: DnsFaults;
    readonly process?: ProcessFaults;
    readonly deploys?: DeployFaults;
    readonly pods?: PodFaults;
    readonly clock?: ClockFaults;
    readonly disk?: DiskFaults;
    readonly resources?: ResourceFaults;
    readonly members?: MemberFaults;
    readonly failpoints?: FailpointFaults;
}
export type { LogLine };
export interface NodeExit {
    readonly node: NodeId;
    readonly timeNs: number;
    readonly reason: string;
    readonly isRestarted?: true;
    readonly isStartRetried?: true;
    readonly afterFullDisk?: 'proven' | 'possible';
    readonly hint?: string;
}
export interface NodeHealth {
    readonly node: NodeId;
    readonly probe: 'exit' | 'process' | 'port' | 'ready' | 'healthcheck';
    readonly problem?: string;
    readonly inconclusive?: string;
    readonly failedDeploy?: string;
}
export interface TraceView {
    readonly hash: string;
    readonly length?: number;
    firstDifference(other: TraceView): number;
    describe(index: number): string;
}
export interface Recovery {
    onFault(): void;
    beforeLastHeal?(): void;
    afterHeal(isLast: boolean): Eventual<Effect['evidence']>;
}
export interface Cluster {
    readonly nodes: readonly NodeId[];
    readonly clientNodes?: readonly NodeId[];
    readonly time: Time;
    readonly view: ClusterView;
    readonly faults: Faults;
    client(process: number, node: NodeId): Client;
    ready(beforeSetUp?: () => void, afterTests?: () => void): MaybePromise<void>;
    isStarting?(): boolean;
    readonly recovery?: Recovery | undefined;
    readonly trace?: TraceView;
    readonly inspection?: Inspection;
    readonly checkers?: readonly Checker[];
    readonly exits: readonly NodeExit[];
    readonly invariants?: CheckResult | undefined;
    readonly triggers?: TriggerSource | undefined;
    lastWords?(): readonly string[];
    readonly heldUp?: string | undefined;
    readonly starved?: readonly TimeSpan[];
    readonly isSaturated?: boolean;
    readonly egress?: EgressEvidence | undefined;
    readonly undecodedLinks?: readonly Required<Link>[];
    codeCoverage?(): readonly FileCoverage[];
    usedLinks?(): readonly (readonly [NodeId, NodeId])[];
    traffic?(): RecordedTraffic | undefined;
    nodeFacts?(): readonly NodeFacts[] | undefined;
    readonly fileCalls?: FileCallCounts;
    nativeFiles?(): readonly string[];
    readonly inputDigests?: readonly FileDigest[];
    hostLookups?(): readonly HostLookup[];
    diskReach?(): CheckResult | undefined;
    unsyncedData?(): CheckResult | undefined;
    simulatorGaps?(): CheckResult | undefined;
    observe?(op: NewOp): void;
    heal(): MaybePromise<void>;
    health?(): Promise<readonly NodeHealth[]>;
    awaitedNodes?(): readonly NodeId[];
    settle?(): Promise<void>;
    close(): MaybePromise<void>;
}
}
declare module 'released/core/code-coverage' {
export interface NamedSite {
    readonly site: number;
    readonly kind: 'function' | 'catch';
    readonly name: string;
}
export interface FileSites {
    readonly file: string;
    readonly id: number;
    readonly lines: readonly number[];
    readonly columns: readonly number[];
    readonly named: readonly NamedSite[];
}
export interface FileCoverage extends FileSites {
    readonly firstRunNs: readonly number[];
}
export const NEVER = -1;
}
declare module 'released/core/context' {
import type { ProtocolStep } from 'released/core/faults/protocol-step';
import type { NodeId } from 'released/core/node';
import type { Random } from 'released/core/random';
export type ThreadId = number;
export const NEMESIS_THREAD: ThreadId;
export interface NodeView {
    readonly id: NodeId;
    readonly state: 'up' | 'down' | 'paused';
    readonly role: string;
    readonly isSpared?: true;
    readonly isStarting?: true;
    readonly controller?: string;
    readonly version?: {
        readonly index: number;
        readonly count: number;
    };
}
export interface ClusterView {
    readonly nodes: readonly NodeView[];
    readonly steps?: readonly ProtocolStep[] | undefined;
}
export interface Context {
    readonly timeNs: number;
    readonly concurrency: number;
    readonly cluster: ClusterView;
    readonly random: Random;
    readonly threadCount: number;
    readonly freeCount: number;
    someFree(): ThreadId | undefined;
    isFree(thread: ThreadId): boolean;
    threads(): readonly ThreadId[];
    processOf(thread: ThreadId): number;
    only(keep: (thread: ThreadId) => boolean): Context;
}
}
declare module 'released/core/faults/protocol-step' {
import type { NodeId } from 'released/core/node';
import { type FaultTraits } from 'released/core/faults/fault-kind';
import type { FaultRecord } from 'released/core/faults/fault-record';
import type { ConnectionEnding } from 'released/core/faults/proxy-outage';
export interface ProtocolStep {
    readonly node: NodeId;
    readonly name: string;
    readonly isFromClient: boolean;
    readonly hasEffect: boolean;
    readonly protocol?: 'postgres' | 'mysql' | 'redis' | 'http';
    readonly isHandshake?: boolean;
    readonly formerNames?: ReadonlySet<string>;
}
export const ANY_STEP = "*";
export const UNDECODED_STEP = "data";
export const ABANDONED_AFTER_NS = 10000000;
export interface StepFault {
    readonly action: 'reset' | 'hold' | 'pause' | 'kill' | 'close' | 'cut';
    readonly nodes: readonly NodeId[];
    readonly step: string;
    readonly at: 'request' | 'reply';
    readonly durationMs?: number;
    readonly times?: number;
    readonly phase?: 'handshake' | 'recovery';
    readonly skip?: number;
    readonly endsPool?: boolean;
    readonly keepRatio?: number;
    readonly ending?: ConnectionEnding;
}
export interface StepHit extends Pick<ProtocolStep, 'node' | 'isFromClient'> {
    readonly step: string;
    readonly atMs: number;
    readonly confirmedMs?: number;
    readonly keptBytes?: number;
    readonly othersEnded?: number;
    readonly undecodedLink?: {
        readonly from: string;
        readonly to: string;
        readonly port: number;
    };
}
export function firstHitOf({ evidence }: Pick<FaultRecord, 'evidence'>): StepHit | undefined;
export function hitsOf({ evidence }: Pick<FaultRecord, 'evidence'>): StepHit[];
export const STEP_NEMESIS = "step";
export function isStepFault(fault: FaultTraits & {
    readonly f: string;
}): boolean;
export function armingFunctions(faults: readonly FaultRecord[]): ReadonlySet<string>;
}
declare module 'released/core/node' {
export type NodeId = string;
}
declare module 'released/core/faults/fault-kind' {
const CAPABILITIES: {
    readonly partition: 'net.partition';
    readonly packet: 'net.shape';
    readonly reset: 'net.reset';
    readonly drop: 'net.drop';
    readonly proxy: 'net.proxy';
    readonly dns: 'net.dns';
    readonly step: 'net.steps';
    readonly disconnect: 'client.disconnect';
    readonly kill: 'process.kill';
    readonly pause: 'process.pause';
    readonly restart: 'process.stop';
    readonly upgrade: 'process.upgrade';
    readonly 'pod-delete': 'pod.delete';
    readonly 'pod-evict': 'pod.evict';
    readonly rollout: 'pod.rollout';
    readonly clock: 'clock.skew';
    readonly power: 'disk.power-failure';
    readonly 'crash-point': 'disk.crash-point';
    readonly 'disk-corrupt': 'disk.corrupt';
    readonly 'disk-full': 'disk.full';
    readonly 'disk-slow': 'disk.slow';
    readonly 'disk-error': 'disk.error';
    readonly 'lost-disk': 'disk.loss';
    readonly cpu: 'resource.cpu';
    readonly memory: 'resource.memory';
    readonly membership: 'membership';
    readonly api: 'failpoint.api';
    readonly pods: 'failpoint.pods';
    readonly watch: 'failpoint.watch';
};
export type FaultKind = keyof typeof CAPABILITIES;
export const FAULT_KINDS: readonly FaultKind[];
export const DISK_FAULT_KINDS: ("api" | "clock" | "cpu" | "crash-point" | "disconnect" | "disk-corrupt" | "disk-error" | "disk-full" | "disk-slow" | "dns" | "drop" | "kill" | "lost-disk" | "membership" | "memory" | "packet" | "partition" | "pause" | "pod-delete" | "pod-evict" | "pods" | "power" | "proxy" | "reset" | "restart" | "rollout" | "step" | "upgrade" | "watch")[];
export const FAULT_VARIANTS: {
    readonly clock: readonly ["bump", "strobe", "drift"];
    readonly membership: readonly ["leave", "wipe"];
    readonly reset: readonly ["now", "responses"];
    readonly step: readonly ["reset", "hold", "pause", "kill", "close", "cut"];
    readonly upgrade: readonly ["upgrade", "rollback"];
};
export type FaultVariant = (typeof FAULT_VARIANTS)[keyof typeof FAULT_VARIANTS][number];
export interface FaultTraits {
    readonly kind?: FaultKind;
    readonly variant?: FaultVariant;
}
export function variantsOfKind(kind: unknown): readonly FaultVariant[];
export function declaredFaultTraits({ kind, variant }: FaultTraits): FaultTraits;
interface KnownFault extends FaultTraits {
    readonly f?: string;
    readonly nemesis?: string;
    readonly needs?: readonly string[];
}
export function faultTraits(fault: KnownFault): FaultTraits;
export function isFaultOfKind(fault: KnownFault, ...kinds: readonly FaultKind[]): boolean;
export {};
}
declare module 'released/core/faults/fault-record' {
import type { NodeId } from 'released/core/node';
import type { FaultTraits } from 'released/core/faults/fault-kind';
export interface FaultRecord extends FaultTraits {
    readonly nemesis: string;
    readonly f: string;
    readonly healedBy?: string;
    readonly nodes: readonly NodeId[];
    readonly atMs: number;
    readonly untilMs: number | null;
    readonly effectCount: number;
    readonly isNegligible?: true;
    readonly isPreparatory?: true;
    readonly evidence: Readonly<Record<string, unknown>>;
    readonly repeatedEvidence?: readonly string[];
    readonly scheduleIndex?: number;
}
export type StartEvidence = {
    readonly startupMs?: number;
    readonly heldForDependencies?: readonly NodeId[];
    readonly awaitedDependencies?: readonly NodeId[];
};
export function startupMs({ evidence }: FaultRecord): number;
export function lastHealMs(faults: readonly Pick<FaultRecord, 'untilMs'>[]): number;
export function provesNemesis({ effectCount, isPreparatory }: FaultRecord): boolean;
export function whyIneffective({ evidence: { reason } }: FaultRecord): string | undefined;
export function stoppedNodes({ killed, cut, stopped, paused, }: FaultRecord['evidence']): unknown[] | undefined;
}
declare module 'released/core/faults/proxy-outage' {
export type ConnectionEnding = 'close' | 'reset';
export interface ProxyOutage {
    readonly mode: ConnectionEnding | 'silent';
    readonly closeAfterMs?: number;
}
}
declare module 'released/core/random' {
export interface Random {
    unit(): number;
    int(below: number): number;
    exponential(mean: number): number;
    chance(probability: number): boolean;
    pick<T>(items: readonly T[]): T;
    shuffle<T>(items: readonly T[]): T[];
}
export function mix32(h: number): number;
export function hashString(text: string): number;
export function hashWords(words: readonly string[]): number;
export function hashBytes(bytes: Uint8Array, start: number, end: number): number;
export function hash3(a: number, b: number, c: number): number;
export function seedBits(seed: number): number;
export abstract class RandomBase implements Random {
    unit(): number;
    int(below: number): number;
    exponential(mean: number): number;
    chance(probability: number): boolean;
    pick<T>(items: readonly T[]): T;
    shuffle<T>(items: readonly T[]): T[];
}
export class KeyedRandom extends RandomBase {
    constructor(seed: number, label: string);
    at(bucket: number): this;
}
export interface Fork {
    readonly atNs: number;
    readonly seed: number;
    readonly aheadNs?: number;
}
export interface Noise {
    readonly seed: number;
    readonly forks?: readonly Fork[] | undefined;
}
export class TimeKeyedRandom extends RandomBase {
    constructor({ seed, forks }: Noise, label: string, nowNs: () => number);
}
}
declare module 'released/core/eventual' {
export type Eventual<T> = (done: (value: T) => void) => void;
}
declare module 'released/core/faults/trigger' {
import type { NodeId } from 'released/core/node';
export const TRIGGERS: {
    readonly start: 'a node has restarted';
    readonly role: 'a node reports a new role';
    readonly log: 'a node logs an event';
    readonly file: 'a node has synced a file, or a Node program operates on one';
    readonly send: 'a node sends a message';
    readonly 'unsynced-send': 'a node sends a message while its disk has unsynced writes';
};
export const ANY_TRIGGER = "any";
export interface TriggerSpec {
    readonly patterns: readonly string[];
    readonly intervalMs: number;
    readonly eligibleNodes: readonly NodeId[] | null;
}
export interface Trigger {
    readonly event: string;
    readonly timeNs: number;
    readonly node: NodeId;
    readonly peer: NodeId | null;
}
export interface TriggerSource {
    readonly latest: Trigger | null;
    start(): void;
    onFire: () => void;
}
export function areTriggeredFaultsLong(intervalMs: number): boolean;
export function matchesTrigger(pattern: string, event: string): boolean;
export function triggerOf(value: unknown): string | undefined;
}
declare module 'released/core/file-calls' {
export const REWRITE_STEPS: readonly ['rename', 'truncate', 'remove'];
export type RewriteStep = (typeof REWRITE_STEPS)[number];
export type CountedStep = RewriteStep | 'write';
export type FileCallCounts = Readonly<Partial<Record<CountedStep, number>>>;
export function isCounted(step: string): step is CountedStep;
}
declare module 'released/core/fingerprint' {
export interface FileDigest {
    readonly path: string;
    readonly sha256: string;
}
export interface HostPath {
    readonly path: string;
    readonly state: string;
}
export interface HostLookup extends HostPath {
    readonly isRead?: boolean;
}
export interface Fingerprint {
    readonly files: readonly FileDigest[];
    readonly cpu: {
        readonly model: string;
        readonly features: readonly string[];
    };
    readonly kernel: string;
    readonly paths?: readonly HostPath[];
}
export type NativeInput = string | FileDigest;
export const FINGERPRINT_ENTRIES_MAX = 10000;
export function fingerprintChanges(then: Fingerprint | undefined, now: Fingerprint | undefined): string[];
export function hostPathChanges(then: Fingerprint | undefined, now: Fingerprint | undefined): string[];
}
declare module 'released/core/history/history' {
import { type Access, type Accesses } from 'released/core/history/access';
import type { Key, Op, OpExchange, OpType, ProcessId } from 'released/core/history/op';
import { type PackedTxns } from 'released/core/history/packed-txns';
import { type OperationWording } from 'released/core/history/record-notation';
export type NewOp = Omit<Op, 'index'>;
export const OP_TYPES: readonly OpType[];
export const TYPE: {
    readonly invoke: 0;
    readonly ok: 1;
    readonly fail: 2;
    readonly info: 3;
};
export const NEMESIS_PROCESS = -1;
export const NONE = -1;
export function processNumber(process: ProcessId): number;
export class History {
    accesses: Accesses;
    notation: string | undefined;
    static of(ops: Iterable<NewOp>): History;
    get length(): number;
    append(op: NewOp): number;
    typeAt(index: number): OpType;
    processAt(index: number): ProcessId;
    isClient(index: number): boolean;
    fAt(index: number): string;
    accessAt(index: number): Access;
    wordingAt(invocation: number): OperationWording | undefined;
    valueAt(index: number): unknown;
    txns(): PackedTxns;
    keyAt(index: number): Key | undefined;
    errorAt(index: number): string | undefined;
    messageAt(index: number): string | undefined;
    nodeOf(index: number): string | undefined;
    exchangesAt(index: number): readonly OpExchange[] | undefined;
    timeNsAt(index: number): number;
    pairOf(index: number): number;
    outcomeOf(index: number): Exclude<OpType, 'invoke'>;
    get fs(): readonly string[];
    get keys(): readonly Key[];
    columns(): {
        type: Uint8Array<ArrayBuffer>;
        process: Int32Array<ArrayBuffer>;
        f: Int32Array<ArrayBuffer>;
        key: Int32Array<ArrayBuffer>;
        error: Int32Array<ArrayBuffer>;
        pair: Int32Array<ArrayBuffer>;
        timeNs: Float64Array<ArrayBuffer>;
    };
    op(index: number): Op;
    [Symbol.iterator](): IterableIterator<Op>;
}
}
declare module 'released/core/history/access' {
export const ACCESSES: readonly ['read', 'write', 'take', 'other'];
export type Access = (typeof ACCESSES)[number];
export type Accesses = Readonly<Record<string, Access>>;
export function declaredAccesses(operations?: readonly {
    readonly f: string;
    readonly access?: Access;
}[]): Accesses;
export function operationAccess(declared: Accesses, f: string, argument: () => unknown): Access;
}
declare module 'released/core/history/packed-txns' {
import type { Key } from 'released/core/history/op';
export interface PackedTxns {
    readonly at: Int32Array;
    readonly words: Int32Array;
    readonly fs: readonly string[];
    readonly keys: readonly Key[];
}
export const LENGTH_NULL = -1;
export const LENGTH_INT = -2;
export class TxnPacker {
    pack(value: unknown): number;
    unpack(at: number): unknown[];
    views(): Omit<PackedTxns, 'at'>;
}
}
declare module 'released/core/history/record-notation' {
import type { History } from 'released/core/history/history';
import type { Key } from 'released/core/history/op';
export interface OperationWording {
    readonly subject: string;
    readonly argument: string;
    readonly result: string;
}
export interface KnownIds {
    length: number;
    readonly byKey: Map<Key | undefined, string>;
}
export function recordWording(history: History, op: number, known: KnownIds): OperationWording | undefined;
}
declare module 'released/core/inspection' {
import type { NodeId } from 'released/core/node';
import type { NodeCommands } from 'released/core/node-command';
export type DiskEntry = {
    readonly path: readonly string[];
} & ({
    readonly type: 'directory';
} | {
    readonly type: 'symlink';
    readonly target: string;
} | {
    readonly type: 'file';
    readonly content: Uint8Array;
    readonly isUnsynced: boolean;
});
export interface Inspection {
    diskOf(node: NodeId): readonly DiskEntry[];
    setCause(cause: number): void;
    unwatched(work: () => void): void;
    readonly commands?: NodeCommands | undefined;
}
}
declare module 'released/core/node-command' {
import type { NodeView } from 'released/core/context';
import type { NodeId } from 'released/core/node';
export type OutputStream = 'stdout' | 'stderr';
export interface CommandStreams {
    onStart(state: NodeView['state']): void;
    read(): Promise<Uint8Array | null>;
    write(stream: OutputStream, bytes: Uint8Array): Promise<boolean>;
}
export interface NodeCommand {
    readonly node: NodeId;
    readonly words: readonly string[];
    readonly streams: CommandStreams;
    readonly virtualLimitMs: number;
    readonly realLimitMs: number;
}
export interface CommandEnd {
    readonly code: number | null;
    readonly signal: string | null;
    readonly cause?: 'virtual-limit' | 'real-limit' | 'node-ended' | 'reader-gone';
}
export interface NodeCommands {
    readonly obstacle: string | undefined;
    addTurnAt(timeNs: number): void;
    takeOver(command: NodeCommand, done: (end: CommandEnd) => void): void;
}
export const RUN_TAKEN_OVER = "run-taken-over";
}
declare module 'released/core/log-line' {
import type { NodeId } from 'released/core/node';
export interface LogLine {
    readonly node: NodeId;
    readonly timeNs: number;
    readonly text: string;
}
export const CLIENT_LOG = "client";
}
declare module 'released/core/maybe-promise' {
export type MaybePromise<T> = T | Promise<T>;
export function isPromise<T>(value: MaybePromise<T>): value is Promise<T>;
export function whenDone<T, U>(value: MaybePromise<T>, next: (value: T) => MaybePromise<U>): MaybePromise<U>;
export function allDone<T>(values: readonly MaybePromise<T>[]): MaybePromise<T[]>;
}
declare module 'released/core/node-facts' {
import type { NodeId } from 'released/core/node';
export interface NodeFacts {
    readonly id: NodeId;
    readonly programs: readonly string[];
    readonly callees: readonly NodeId[];
    readonly writesFiles: boolean;
    readonly hasThreads?: true;
    readonly isSpared: boolean;
}
}
declare module 'released/core/time' {
export const NS_PER_US = 1000;
export const NS_PER_MS = 1000000;
export const NS_PER_S = 1000000000;
export const MS_PER_S = 1000;
export function seconds(ns: number): string;
export interface Time {
    nowNs(): number;
    wakeAt(timeNs: number, fn: () => void): void;
    runUntil(done: () => boolean): Promise<void>;
    hold(promise: Promise<unknown>): void;
    unguarded?<T>(work: () => T): T;
    afterEvent?(task: () => void): void;
}
}
declare module 'released/core/traffic' {
import type { ActionDetail, ProgramAction } from 'released/core/program-action';
export const TRAFFIC_EVENTS_MAX = 200000;
export const TRAFFIC_BYTES_MAX: number;
export type TrafficDetail = Extract<ActionDetail, {
    kind: 'connect' | 'send' | 'receive' | 'close';
}>;
export type TrafficAction = ProgramAction & TrafficDetail;
export interface RecordedTraffic {
    readonly actions: readonly TrafficAction[];
    readonly cutOffNs: number | undefined;
    readonly clockErrorNs: number;
    readonly hasOneClock: boolean;
    readonly hasAllSends: boolean;
}
}
declare module 'released/core/program-action' {
import type { NodeId } from 'released/core/node';
import type { NodeHappening } from 'released/core/node-event';
import type { StackFrame } from 'released/core/stack';
export type CallStack = readonly StackFrame[];
export interface Flow {
    readonly connection: number;
    readonly isOpener: boolean;
}
export interface FileCall {
    readonly kind: 'file';
    readonly call: string;
    readonly error?: string;
    readonly paths: readonly string[];
    readonly file?: number;
    readonly offset?: number;
    readonly data?: Uint8Array;
    readonly bytes?: number;
    readonly changes?: number;
    readonly durableChanges?: number;
}
export interface FileLoss {
    readonly path: string;
    readonly file: number | undefined;
    readonly isNameLost: boolean;
    readonly revertedDirectory?: string;
    readonly before: Uint8Array | null;
    readonly after: Uint8Array | null;
}
export type ActionDetail = 
{
    readonly kind: 'history';
}
 | {
    readonly kind: 'address';
    readonly address: string;
}
 | {
    readonly kind: 'native';
}
 | {
    readonly kind: 'ready';
    readonly isSynced?: boolean;
} | {
    readonly kind: 'lifecycle';
    readonly what: NodeHappening;
} | {
    readonly kind: 'log';
    readonly text: string;
}
 | {
    readonly kind: 'message';
    readonly id: number;
    readonly peer: NodeId;
    readonly client: NodeId | undefined;
    readonly message: unknown;
    readonly isBlocked: boolean;
}
 | {
    readonly kind: 'delivery';
    readonly id: number;
} | FileCall
 | {
    readonly kind: 'interrupted';
    readonly call: string;
    readonly path: string;
} | {
    readonly kind: 'power-loss';
    readonly losses: readonly FileLoss[];
} | (Flow & {
    readonly kind: 'connect';
    readonly peer: NodeId;
    readonly port: number;
}) | (Flow & {
    readonly kind: 'send';
    readonly data: Uint8Array;
}) | (Flow & {
    readonly kind: 'datagram';
    readonly peer: NodeId;
    readonly data: Uint8Array;
})
 | (Flow & {
    readonly kind: 'receive';
    readonly bytes: number;
    readonly resumed?: readonly (number | undefined)[] | undefined;
}) | (Flow & {
    readonly kind: 'packet-lost';
})
 | (Flow & {
    readonly kind: 'close';
    readonly error?: string;
    readonly followsPeer?: true;
});
export type ProgramAction = ActionDetail & {
    readonly node: NodeId;
    readonly timeNs: number;
    readonly stack: CallStack;
    readonly operation: number | undefined;
};
}
declare module 'released/core/node-event' {
import type { NodeId } from 'released/core/node';
export type Ending = {
    readonly how: 'power' | 'overdue';
} | {
    readonly how: 'stopped';
    readonly status: string;
};
export type NodeHappening = 
{
    readonly kind: 'started' | 'killed' | 'exited';
    readonly ending?: Ending;
}
 | {
    readonly kind: 'synced';
    readonly file: string | null;
} | {
    readonly kind: 'lost-writes';
    readonly bytes: number;
}
 | {
    readonly kind: 'file' | 'network';
    readonly text: string;
};
export type NodeEvent = NodeHappening & {
    readonly node: NodeId;
    readonly timeNs: number;
};
}
declare module 'released/core/stack' {
export interface StackFrame {
    readonly name: string;
    readonly file: string;
    readonly line: number;
    readonly column: number;
}
export function framesOf(thrown: unknown): StackFrame[];
export function formatFrame({ name, file, line, column }: StackFrame): string;
export function captureStack(framesMax: number): Error;
export function callSites(sitesMax: number): readonly NodeJS.CallSite[];
}
declare module 'released/core/verdict/checker' {
import { BadInputError } from 'released/core/errors';
import type { FaultRecord } from 'released/core/faults/fault-record';
import type { History } from 'released/core/history/history';
import type { LogLine } from 'released/core/log-line';
import type { AnomalyTraits } from 'released/core/verdict/anomaly-traits';
import type { CheckResult } from 'released/core/verdict/verdict';
export interface CheckContext {
    readonly faults: readonly FaultRecord[];
    readonly stepsMax: number;
    readonly realtime?: boolean;
    readonly logs?: readonly LogLine[];
    readonly isCutShort?: boolean;
    readonly mayBeOverloaded?: boolean;
}
export interface Checker {
    readonly name: string;
    readonly readsLogs?: true;
    readonly needsFaultFreeRuns?: true;
    readonly isAuxiliary?: boolean;
    readonly curableByWaiting?: readonly string[];
    readonly anomalyTraits?: Readonly<Record<string, AnomalyTraits>>;
    readonly configuration?: {
        readonly options: CheckerOptions;
        recreate(options: CheckerOptions): Checker;
    };
    check(history: History, context: CheckContext): CheckResult;
}
export function configurable<Options extends object>(factory: (options: Options) => Checker, options: Options): Required<Pick<Checker, 'configuration'>>;
export class UnknownOptionError extends BadInputError {
    readonly known: readonly string[];
    constructor(checker: string, option: string, known: readonly string[]);
}
export function parseCheckerOption(option: string, given: unknown): {
    readonly checker: string | undefined;
    readonly name: string;
    readonly value: unknown;
};
export type CheckerOptions = Readonly<Record<string, unknown>>;
export interface CheckerPlugin {
    readonly name: string;
    readonly summary: string;
    readonly anomalies: Readonly<Record<string, string>>;
    create(options: CheckerOptions): Checker;
    suggest?(history: History, known?: HistoryTraits): CheckerOptions | undefined;
    measuresDurations?(options: CheckerOptions): boolean;
}
export interface HistoryTraits extends Pick<CheckContext, 'realtime'> {
    readonly finalReadsFrom?: number;
}
}
declare module 'released/core/errors' {
import type { OpType } from 'released/core/history/op';
export type ResponseKind = 
'served'
 | 'empty'
 | 'redirected' | 'unsupported'
 | 'malformed'
 | 'unavailable'
 | 'abandoned' | 'none';
export interface OperationError {
    readonly definite: boolean;
    readonly response?: ResponseKind;
    readonly doc: string;
}
export const OPERATION_ERRORS: Readonly<Record<string, OperationError>>;
export function isDefinite(code: string | undefined): boolean;
export function responseKind(type: OpType, code: string | undefined): ResponseKind;
export function isUnsent(code: string | undefined): boolean;
export function isFromState(response: ResponseKind): boolean;
export function isDeliberate(response: ResponseKind): boolean;
export function isRefusal(response: ResponseKind): boolean;
export function isRejection(code: string | undefined): boolean;
export function errorTemplate(message: string): string;
export class FaultlineError extends Error {
    readonly name = "FaultlineError";
    readonly code: string;
    constructor(code: string, message: string, cause?: unknown);
}
export class BadInputError extends FaultlineError {
}
export function assert(condition: unknown, message: string): asserts condition;
export function messageOf(thrown: unknown): string;
}
declare module 'released/core/verdict/anomaly-traits' {
export const SEVERITIES: readonly ['crash', 'loss', 'inconsistency', 'duplication', 'internal', 'liveness'];
export type AnomalySeverity = (typeof SEVERITIES)[number];
export const SYMPTOMS: readonly ['missing', 'extra', 'partial', 'too-low', 'too-high', 'overdrawn', 'nonlinearizable', 'inconsistent', 'exit', 'unhealthy', 'outage', 'error'];
export type AnomalySymptom = (typeof SYMPTOMS)[number];
export const ORIGINS: readonly ['client', 'node'];
export type AnomalyOrigin = (typeof ORIGINS)[number];
export interface AnomalyTraits {
    readonly symptom?: AnomalySymptom;
    readonly severity?: AnomalySeverity;
    readonly origin?: AnomalyOrigin;
}
type Meaning = Required<Pick<AnomalyTraits, 'symptom' | 'severity'>>;
export type AnomalyTable = Readonly<Record<string, AnomalyTraits>>;
export const TRAITS: {
    readonly exit: {
        readonly symptom: 'exit';
        readonly severity: 'crash';
    };
    readonly lost: {
        readonly symptom: 'missing';
        readonly severity: 'loss';
    };
    readonly stale: {
        readonly symptom: 'missing';
        readonly severity: 'inconsistency';
    };
    readonly unexpected: {
        readonly symptom: 'extra';
        readonly severity: 'inconsistency';
    };
    readonly inconsistent: {
        readonly symptom: 'inconsistent';
        readonly severity: 'inconsistency';
    };
    readonly duplicated: {
        readonly symptom: 'extra';
        readonly severity: 'duplication';
    };
    readonly invariant: {
        readonly symptom: 'inconsistent';
        readonly severity: 'inconsistency';
        readonly origin: 'node';
    };
    readonly assertion: {
        readonly symptom: 'inconsistent';
        readonly severity: 'internal';
        readonly origin: 'node';
    };
    readonly error: {
        readonly symptom: 'error';
        readonly severity: 'internal';
    };
    readonly outage: {
        readonly symptom: 'outage';
        readonly severity: 'liveness';
    };
    readonly unhealthy: {
        readonly symptom: 'unhealthy';
        readonly severity: 'liveness';
    };
    readonly unserved: {
        readonly symptom: 'error';
        readonly severity: 'liveness';
    };
    readonly overdue: {
        readonly symptom: 'missing';
        readonly severity: 'liveness';
    };
};
export function anomalyTraits(anomaly: AnomalyTraits & {
    readonly type: string;
}): Meaning;
export function sameTraits(types: object, traits: AnomalyTraits): AnomalyTable;
export {};
}
declare module 'released/core/verdict/verdict' {
import type { AssertionSummary } from 'released/core/assertion';
import type { Key, OpExchange, ProcessId } from 'released/core/history/op';
import type { AnomalyTraits } from 'released/core/verdict/anomaly-traits';
export type Verdict = true | false | 'unknown';
export interface AnomalyEdge {
    readonly from: number;
    readonly to: number;
    readonly type: string;
    readonly why: string;
    readonly key?: Key;
}
export interface ServedOp {
    readonly op: number;
    readonly process: ProcessId;
    readonly f: string;
    readonly node: string;
}
export interface WitnessExchange extends OpExchange {
    readonly op: number;
    readonly process: ProcessId;
    readonly f: string;
}
export interface TimeSpan {
    readonly fromNs: number;
    readonly untilNs: number;
}
export interface MisappliedWrite {
    readonly op: number;
    readonly effect: 'lost' | 'repeated' | 'despite-failure';
    readonly times?: number;
}
export interface Misapplied {
    readonly certainty: 'exact' | 'one-of';
    readonly writes: readonly MisappliedWrite[];
}
export interface Anomaly extends AnomalyTraits {
    readonly type: string;
    readonly message: string;
    readonly steps?: readonly string[];
    readonly advice?: readonly string[];
    readonly ops: readonly number[];
    readonly failedOps?: readonly number[];
    readonly missedOp?: number;
    readonly misapplied?: Misapplied;
    readonly servedBy?: readonly ServedOp[];
    readonly exchanges?: readonly WitnessExchange[];
    readonly isLikelyCause?: boolean;
    readonly atNs?: number;
    readonly span?: TimeSpan;
    readonly mayBeError?: boolean;
    readonly key?: Key;
    readonly edges?: readonly AnomalyEdge[];
    readonly rulesOut?: readonly string[];
    readonly detail?: unknown;
}
export interface Plot {
    readonly title: string;
    readonly unit: string;
    readonly lines: readonly PlotLine[];
}
export interface PlotLine {
    readonly name: string;
    readonly points: readonly (readonly [atMs: number, value: number | null])[];
}
export interface Examined {
    readonly count: number;
    readonly unit: string;
    readonly ifNone?: string;
    readonly isSituational?: boolean;
}
export interface CheckResult {
    readonly checker: string;
    readonly label?: string;
    readonly valid: Verdict;
    readonly summary: string;
    readonly anomalies: readonly Anomaly[];
    readonly excuse?: 'slow-start';
    readonly examined?: Examined;
    readonly warnings?: readonly string[];
    readonly stats?: Readonly<Record<string, unknown>>;
    readonly plots?: readonly Plot[];
    readonly assertions?: readonly AssertionSummary[];
}
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict;
export const EXIT: {
    readonly valid: 0;
    readonly invalid: 1;
    readonly unknown: 2;
    readonly badArguments: 254;
    readonly harnessFailed: 255;
};
export function exitCodeOf(verdict: Verdict): number;
}
declare module 'released/core/assertion' {
import type { NodeId } from 'released/core/node';
export type AssertionKind = 'always' | 'always-or-unreachable' | 'sometimes' | 'reachable' | 'unreachable';
export interface AssertionEvent {
    readonly kind: AssertionKind;
    readonly message: string;
    readonly hit: boolean;
    readonly condition: boolean;
    readonly details?: unknown;
    readonly location?: {
        readonly file: string;
        readonly line: number;
    };
}
export interface AssertionSummary {
    readonly kind: AssertionKind;
    readonly message: string;
    readonly status: 'passed' | 'failed' | 'unmet';
    readonly trueCount: number;
    readonly falseCount: number;
    readonly nodes: readonly NodeId[];
}
export function isAssertionKind(value: unknown): value is AssertionKind;
export function assertionRecord(event: AssertionEvent): {
    readonly antithesis_assert: object;
};
export function unreadableAssertionLine(reason: string, text: string): string;
export function mayBeAssertionLine(text: string): boolean;
export interface MalformedAssertion {
    readonly malformed: string;
    readonly text: string;
}
export function parseAssertionLine(text: string): AssertionEvent | MalformedAssertion | undefined;
export function isViolation({ kind, hit, condition }: AssertionEvent): boolean;
type Tally = Omit<AssertionSummary, 'status'>;
export function mergeAssertions(tallies: Iterable<Tally>): AssertionSummary[];
export function assertionOutcome({ kind, status, trueCount, falseCount }: AssertionSummary): string;
export {};
}
declare module 'released/core/verdict/egress' {
export interface OutsideDestination {
    readonly address: string;
    readonly port: number;
    readonly protocol: string;
    readonly outcome: 'allowed' | 'shared' | 'blocked';
    readonly sources: readonly string[];
    readonly firstNs: number;
    readonly owner?: string;
    readonly share?: string;
    readonly ownService?: string;
}
export interface EgressGap {
    readonly subject: string;
    readonly reason: string;
}
export interface EgressEvidence {
    readonly destinations: readonly OutsideDestination[];
    readonly gaps: readonly EgressGap[];
}
export function egressWarnings(egress: EgressEvidence | undefined): string[];
export function gapWarning({ subject, reason }: EgressGap): string;
export function describeConnections(destinations: readonly OutsideDestination[]): string;
}
declare module 'released/core/liveness/declared-bounds' {
import type { NodeId } from 'released/core/node';
import type { Verdict } from 'released/core/verdict/verdict';
export interface RecoveryDeclaration {
    readonly recoverWithinS?: number | string;
    readonly failoverWithinS?: number | string | Readonly<Record<string, number | string>>;
}
export function recoveryDeclaration({ recoverWithinS, failoverWithinS, }: RecoveryDeclaration): RecoveryDeclaration;
export interface FailoverBound {
    readonly withinS: number;
    readonly role?: string;
    readonly nodes?: readonly NodeId[];
    readonly nodeCountMin: number;
}
export interface DeclaredBound extends Pick<FailoverBound, 'withinS' | 'role'> {
    readonly kind: 'recovery' | 'failover';
}
export interface UntestedBound extends DeclaredBound {
    readonly obstacle?: {
        readonly kind: 'no-fault' | 'too-few-requests';
    } | {
        readonly kind: 'still-failing';
        readonly part: string;
        readonly error: string;
    };
    readonly nodes?: readonly NodeId[];
    readonly command?: string;
}
export interface KeptBound extends DeclaredBound {
    readonly slowestMs: number;
}
export interface SlowRecovery {
    readonly seed: number;
    readonly durationMs: number;
    readonly isLowerBound: boolean;
    readonly part: string | null;
    readonly error: string;
    readonly reproduce: string;
}
export interface RecoveryNotes {
    readonly slowestRecovery?: SlowRecovery | undefined;
    readonly untestedBounds?: readonly UntestedBound[] | undefined;
    readonly keptBounds?: readonly KeptBound[] | undefined;
}
export function recoveryNotes({ slowestRecovery, untestedBounds, keptBounds, }: RecoveryNotes): RecoveryNotes;
export function mergedRecoveryNotes(runs: readonly (RecoveryNotes & {
    readonly valid?: Verdict;
})[]): RecoveryNotes;
export function keptBoundsText(bounds: readonly KeptBound[]): string;
}
declare module 'released/core/setting' {
export type SettingValue = number | string;
export type Settings = Readonly<Record<string, SettingValue>>;
export interface Setting {
    readonly doc: string;
    readonly default?: SettingValue;
    readonly usual?: any;
    readonly formerName?: string;
    readonly formerDefault?: SettingValue;
    readonly sampled?: readonly SettingValue[] | Readonly<Record<string, readonly SettingValue[]>>;
    readonly simulated?: readonly SettingValue[];
    readonly guided?: readonly SettingValue[] | Readonly<Record<string, readonly SettingValue[]>>;
    readonly retired?: boolean;
    readonly choices?: readonly SettingValue[];
    readonly min?: number;
    readonly unit?: 's' | 'ms';
}
export interface ChosenSetting {
    readonly value: SettingValue;
    readonly by: 'user' | 'seed' | 'target';
    readonly aliasOf?: string;
}
export type ChosenSettings = Readonly<Record<string, ChosenSetting>>;
type Declarations = Readonly<Record<string, Setting>>;
export function settingDefault(name: string, setting: Setting): SettingValue;
export function drawnSetting(name: string, values: readonly SettingValue[], seed: number): SettingValue;
export function settingValues(chosen: ChosenSettings): Settings;
export function scenarioSettings(declared?: Declarations, chosen?: ChosenSettings): Settings;
export function settingsInForce(declared?: Declarations, chosen?: ChosenSettings): Settings;
export function withSettingAliases(declared?: Declarations, values?: Settings): Settings;
export function distinctSettings(chosen: ChosenSettings): [string, ChosenSetting][];
export function describeSettings(declared?: Declarations): Record<string, Setting & {
    readonly aliasOf?: string;
}>;
export {};
}
declare module 'released/core/state-invariant' {
import type { Completion, Invocation } from 'released/core/history/op';
import type { NodeId } from 'released/core/node';
import type { Settings } from 'released/core/setting';
export const STATE_INVARIANTS = "invariants";
export interface ObservedNode<P> {
    readonly id: NodeId;
    readonly program: P | null;
    readonly diskLosses: number;
    files(): ReadonlyMap<string, number>;
    durableSize(file: string): number | null;
}
export interface RunningNode<P> extends ObservedNode<P> {
    readonly program: P;
}
export interface ObservedClient {
    readonly id: NodeId;
    readonly program: unknown;
    readonly operation: Invocation | null;
    readonly timerCount: number;
    readonly isClosed: boolean;
}
export interface ObservedLogEvent {
    readonly name: string;
    readonly [field: string]: unknown;
}
export interface InvariantViolation {
    readonly invariant: string;
    readonly message: string;
    readonly nodes?: readonly NodeId[];
}
export interface ObservedCluster<P> {
    readonly nodes: readonly ObservedNode<P>[];
    readonly settings: Settings;
    readonly workload: string;
    readonly timeMs: number;
    readonly isFaultFree: boolean;
    fail(violation: InvariantViolation): void;
}
export interface InvariantMonitor<P, M = unknown> {
    afterTurn?(node: RunningNode<P>): void;
    onSend?(node: RunningNode<P>, to: NodeId, message: M): void;
    onMessage?(node: RunningNode<P>, from: NodeId, message: M): void;
    onLog?(node: RunningNode<P>, event: ObservedLogEvent): void;
    afterClientTurn?(client: ObservedClient): void;
    onCompletion?(client: ObservedClient, operation: Invocation, completion: Completion): void;
    eventually?(): void;
    atEnd?(): void;
}
export type StateInvariants<P, M = unknown> = (cluster: ObservedCluster<P>) => InvariantMonitor<P, M> | readonly InvariantMonitor<P, M>[];
}
declare module 'released/core/workload' {
import type { GeneratorLike } from 'released/core/generator';
import type { Access } from 'released/core/history/access';
import type { History } from 'released/core/history/history';
import type { PlanOp } from 'released/core/plan';
import type { ResourceShape } from 'released/core/resources';
import type { Settings } from 'released/core/setting';
import type { Simplifier } from 'released/core/simplifier';
import type { Checker } from 'released/core/verdict/checker';
export const KEY_DISTRIBUTIONS: readonly ['uniform', 'exponential', 'zipf'];
export type KeyDistribution = (typeof KEY_DISTRIBUTIONS)[number];
export interface KeyPoolOptions {
    readonly keyDist?: KeyDistribution;
    readonly maxWritesPerKey?: number;
}
export interface WorkloadOptions extends KeyPoolOptions {
    readonly concurrency: number;
    readonly nodeCount: number;
    readonly opsPerKey: number;
    readonly keyCount: number;
    readonly backlog?: number;
    readonly smallCounters?: boolean;
    readonly omittedFunctions?: readonly string[];
    readonly repeats?: false;
    readonly resources?: readonly ResourceShape[];
    readonly timeLimitS?: number;
    readonly isFaultFree?: true;
    readonly recoveryS?: number;
    readonly consistencyModels?: readonly string[];
    readonly settings?: Settings;
}
export interface OperationContract {
    readonly f: string;
    readonly access?: Access;
    readonly takes: string;
    readonly gives: string;
    readonly doc: string;
}
export interface Workload {
    readonly name: string;
    readonly summary: string;
    readonly transactional?: true;
    readonly usesKeyPool?: true;
    readonly recoversWithoutLoad?: true;
    readonly notation?: 'records';
    readonly operations: readonly OperationContract[];
    generator(options: WorkloadOptions): GeneratorLike;
    finalGenerator?(options: WorkloadOptions, history?: History): GeneratorLike;
    readonly hasRepeatableFinalReads?: boolean;
    readBack?(options: WorkloadOptions, history: History): GeneratorLike;
    checkers(options: WorkloadOptions): readonly Checker[];
    isFair?(ops: readonly PlanOp[], nodeCount: number, recoveryS?: number): boolean;
    readonly simplifiers?: readonly Simplifier[];
}
export type WorkloadDefinition = Omit<Workload, 'summary' | 'operations'> & Partial<Pick<Workload, 'summary' | 'operations'>>;
export function defineWorkload(definition: Omit<WorkloadDefinition, 'operations'> & {
    readonly operations?: readonly (Pick<OperationContract, 'f'> & Partial<OperationContract>)[];
}): Workload;
}
declare module 'released/core/generator' {
import type { Context, ThreadId } from 'released/core/context';
import type { Invocation, Op } from 'released/core/history/op';
export interface PlannedOp extends Invocation {
    readonly type: 'invoke' | 'sleep';
    readonly thread: ThreadId;
    readonly timeNs: number;
}
export type Asked = readonly [op: PlannedOp, next: GeneratorLike] | 'pending' | number | null;
export interface GeneratorEvent {
    readonly op: Op;
    readonly thread: ThreadId;
}
export interface Generator {
    op(context: Context): Asked;
    update(context: Context, event: GeneratorEvent): GeneratorLike;
}
export type GeneratorFn = (context: Context) => GeneratorLike;
export type GeneratorLike = Generator | Invocation | GeneratorFn | readonly GeneratorLike[] | null;
}
declare module 'released/core/plan' {
import { type Context, type ThreadId } from 'released/core/context';
import type { GeneratorLike, PlannedOp } from 'released/core/generator';
import { Combinator, type NoStep } from 'released/core/generators/combinator';
import type { History } from 'released/core/history/history';
import type { Key } from 'released/core/history/op';
export interface PlanOp {
    readonly thread: ThreadId;
    readonly timeNs: number;
    readonly f: string;
    readonly key?: Key;
    readonly value?: unknown;
}
export interface Plan {
    readonly version: 1;
    readonly ops: readonly PlanOp[];
    readonly endNs?: number;
}
export interface PlannedLoad {
    readonly beginNs: number;
    readonly endNs: number;
    readonly meanGapNs: number;
}
export function planOf(history: History, concurrency: number): Plan;
export interface PlanCursor {
    opAt(timeNs: number, context: Context): readonly [PlannedOp, PlanCursor & Combinator] | NoStep;
}
export function planGenerator(plan: Plan): GeneratorLike;
export function planCursor(plan: Plan): PlanCursor & Combinator;
}
declare module 'released/core/generators/combinator' {
import type { Context } from 'released/core/context';
import { FaultlineError } from 'released/core/errors';
import type { Generator, GeneratorEvent, PlannedOp } from 'released/core/generator';
export type Step = readonly [op: PlannedOp, next: Combinator | null];
export type NoStep = 'pending' | number | null;
export abstract class Combinator implements Generator {
    abstract op(context: Context): Step | NoStep;
    abstract update(context: Context, event: GeneratorEvent): Combinator | null;
    get isListening(): boolean;
}
export function isStep(answer: Step | NoStep): answer is Step;
export function sooner(a: NoStep, b: NoStep): NoStep;
export const EMPTY_IN_A_ROW_MAX = 10000;
export function emptyForEver(what: string): FaultlineError;
}
declare module 'released/core/simplifier' {
import type { PlanOp } from 'released/core/plan';
export type Simplifier = (ops: readonly PlanOp[]) => Iterable<readonly PlanOp[]>;
export type Numbers = (op: PlanOp, change: (number: number) => number) => PlanOp;
export const firstKeys: Simplifier;
export function valuesOf(...fs: readonly string[]): Numbers;
export function numbersAt(name: string | number): Numbers;
export function renumbered(numbers: Numbers, first?: number): Simplifier;
export function smallerAmounts(numbers: Numbers): Simplifier;
export function fewerSteps(...fs: readonly string[]): Simplifier;
}
declare module 'released/target/kinds' {
import type { Capability } from 'released/core/cluster';
import type { MaelstromTarget } from 'released/target/maelstrom-target';
import type { LoadedComposeTarget, LoadedManifestsTarget, ServerTarget } from 'released/target/server-target';
import type { Target } from 'released/target/target';
interface Definitions {
    env: Target;
    server: ServerTarget;
    compose: LoadedComposeTarget;
    manifests: LoadedManifestsTarget;
    maelstrom: MaelstromTarget;
}
export type TargetKind = keyof Definitions;
export type ProjectKind = 'compose' | 'manifests';
export type ServerKind = 'server' | ProjectKind;
export type LoadedTarget<K extends TargetKind = TargetKind> = {
    [Each in K]: Definitions[Each] & {
        readonly kind: Each;
    };
}[K];
export type FreeCheck = 'client-errors' | 'partial-outages';
export interface DefaultLoad {
    readonly threadsPerNode?: number;
    readonly rate?: number;
    readonly simulatedRate?: number;
}
export interface Traits {
    readonly defaultDeployment: string;
    readonly defaultLoad: DefaultLoad;
    readonly noun: 'node' | 'service' | 'pod';
    readonly isExternal: boolean;
    readonly takesBugs: boolean;
    readonly freeChecks: readonly FreeCheck[];
    readonly mustRespond: boolean;
    readonly hasOwnPace: boolean;
    readonly hasCodeCoverage: boolean;
    readonly sampledRateMax: number;
    readonly optInFaults: readonly Capability[];
}
export function traitsOf({ kind }: {
    readonly kind: TargetKind;
}): Traits;
export function isServer(target: LoadedTarget): target is LoadedTarget<ServerKind>;
export function isProject(target: LoadedTarget): target is LoadedTarget<ProjectKind>;
export function withKind<K extends TargetKind>(kind: K, definition: Definitions[K]): LoadedTarget<K>;
export {};
}
declare module 'released/target/maelstrom-target' {
import type { MaelstromCommand } from 'released/core/maelstrom-command';
import type { NodeId } from 'released/core/node';
import type { Settings } from 'released/core/setting';
import type { Message } from 'released/target/maelstrom/message';
import type { Target } from 'released/target/target';
export interface MaelstromTarget extends Target<Message> {
    readonly maelstrom: MaelstromCommand;
    nodeNames(count: number, settings?: Settings): NodeId[];
    checkSettings(settings: Settings, workload: string): void;
}
}
declare module 'released/core/maelstrom-command' {
export interface MaelstromCommand {
    readonly program: string;
    readonly args: readonly string[];
}
export function maelstromCommandOf(target: string): MaelstromCommand | undefined;
export function maelstromTargetName({ program, args }: MaelstromCommand): string;
export function isNodeProgram({ program }: MaelstromCommand): boolean;
}
declare module 'released/target/maelstrom/message' {
import type { NodeId } from 'released/core/node';
import type { Protocol } from 'released/env/env';
import { type JsonObject } from 'released/target/maelstrom/json';
export class Message {
    id: number;
    readonly src: NodeId;
    readonly dest: NodeId;
    readonly bodyText: string;
    constructor(src: NodeId, dest: NodeId, bodyText: string, id?: number);
    static of(src: NodeId, dest: NodeId, body: JsonObject): Message;
    static parse(line: string): Message | string;
    get body(): JsonObject;
    get message(): JsonObject;
    get line(): string;
}
export const MESSAGE_CODEC: Protocol<Message>;
export const SETUP: {
    readonly client: 'c0';
    readonly lastMsgId: 2;
};
export function isClient(name: NodeId): boolean;
}
declare module 'released/env/env' {
import type { NodeId } from 'released/core/node';
import type { Random } from 'released/core/random';
import type { Settings } from 'released/core/setting';
import type { Assertions } from 'released/env/assertions/reporter';
import type { Disk } from 'released/env/disk';
import type { Codec } from 'released/env/wire/codec';
export interface LogEvent {
    readonly name: string;
    readonly [field: string]: string | number | boolean | null | undefined;
}
export interface Timer {
    cancel(): void;
}
export interface Env<M> extends Partial<Assertions> {
    readonly id: NodeId;
    readonly nodes: readonly NodeId[];
    readonly peers: readonly NodeId[];
    readonly random: Random;
    readonly settings: Settings;
    readonly opTimeoutMs?: number | undefined;
    readonly disk: Disk;
    now(): number;
    monotonic(): number;
    send(to: NodeId, message: M): void;
    after(ms: number, fn: () => void): Timer;
    log(event: LogEvent): void;
}
export interface NodeProgram<M> {
    onStart(): void;
    onMessage(from: NodeId, message: M): void;
    onTurnEnd?(): void;
    role?(): string;
    status?(): Readonly<Record<string, string | number | boolean | null>>;
}
export type ProgramFactory<M> = (env: Env<M>) => NodeProgram<M>;
export type Protocol<M> = Codec<M>;
}
declare module 'released/env/assertions/reporter' {
import { type AssertionEvent } from 'released/core/assertion';
export interface Assertions {
    always(condition: boolean, message: string, details?: unknown): void;
    sometimes(condition: boolean, message: string, details?: unknown): void;
    reachable(message: string, details?: unknown): void;
    unreachable(message: string, details?: unknown): void;
}
export type AssertionSink = (event: AssertionEvent, api: (...args: never[]) => void) => void;
export type AssertionLogEvent = {
    readonly name: 'assertion';
};
export function assertionsTo(sink: AssertionSink): Assertions;
export function reportingTo(emit: (record: object) => void): AssertionSink;
export function loggingTo(log: (event: AssertionLogEvent) => void): AssertionSink;
}
declare module 'released/env/disk' {
export type DiskError = 'ENOENT' | 'EIO' | 'ENOSPC';
export type DiskDone = (error: DiskError | null) => void;
export type DiskRead = (error: DiskError | null, content: Uint8Array) => void;
export interface Disk {
    read(file: string, done: DiskRead): void;
    readPart(file: string, offset: number, length: number, done: DiskRead): void;
    size(file: string, done: (error: DiskError | null, bytes: number) => void): void;
    list(done: (error: DiskError | null, files: readonly string[]) => void): void;
    write(file: string, offset: number, bytes: Uint8Array, done?: DiskDone): void;
    append(file: string, bytes: Uint8Array, done?: DiskDone): void;
    truncate(file: string, size: number, done?: DiskDone): void;
    sync(file: string, done: DiskDone): void;
    rename(from: string, to: string, done?: DiskDone): void;
    remove(file: string, done?: DiskDone): void;
    syncDir(done: DiskDone): void;
}
}
declare module 'released/env/wire/codec' {
import type { Reader } from 'released/env/wire/reader';
import type { Writer } from 'released/env/wire/writer';
export interface Codec<M> {
    encode(message: M, to: Writer): void;
    decode(from: Reader): M;
}
}
declare module 'released/env/wire/reader' {
export class MalformedError extends Error {
    readonly name = "MalformedError";
}
export class Reader {
    offset: number;
    constructor(bytes: Uint8Array, offset?: number, end?: number);
    reset(bytes: Uint8Array, offset?: number, end?: number): this;
    get remaining(): number;
    u8(): number;
    bool(): boolean;
    u32(): number;
    f64(): number;
    varint(): number;
    string(): string;
    newString(): string;
    bytes(): Uint8Array;
    bytesInPlace(): Uint8Array;
    skipBytes(): number;
    rest(): Uint8Array;
}
}
declare module 'released/env/wire/writer' {
export class Writer {
    buffer: Uint8Array;
    length: number;
    constructor(capacity?: number);
    clear(): this;
    bytesView(): Uint8Array;
    bytesCopy(): Uint8Array;
    u8(value: number): this;
    bool(value: boolean): this;
    u32(value: number): this;
    f64(value: number): this;
    varint(value: number): this;
    string(text: string): this;
    rawString(text: string): this;
    bytes(value: Uint8Array): this;
    raw(value: Uint8Array, start?: number, end?: number): this;
    rawWords(from: DataView, start: number, end: number): this;
    sized(write: (to: this) => void): this;
    patchU32(offset: number, value: number): this;
}
}
declare module 'released/target/maelstrom/json' {
export type JsonObject = Readonly<Record<string, unknown>>;
export function parseExact(text: string): unknown;
export function parseTyped(text: string): unknown;
export function integerOf(value: unknown): bigint | undefined;
export function exact(integer: bigint): unknown;
export function stringifyExact(value: unknown): string;
export function canonical(value: unknown): string;
export function fieldText(json: string, name: string): string;
}
declare module 'released/target/target' {
import type { Client } from 'released/core/client';
import type { RecoveryDeclaration } from 'released/core/liveness/declared-bounds';
import type { NodeId } from 'released/core/node';
import type { Setting, Settings } from 'released/core/setting';
import type { StateInvariants } from 'released/core/state-invariant';
import type { Workload } from 'released/core/workload';
import type { Env, ProgramFactory, Protocol } from 'released/env/env';
import type { GatewayFactory } from 'released/env/http';
export interface ClientProgram<M> extends Client {
    onMessage(from: NodeId, message: M): void;
}
export type ClientFactory<M> = (env: Env<M>, node: NodeId) => ClientProgram<M>;
export interface Placed {
    readonly nodes: readonly NodeId[];
    readonly settings: Settings;
}
export interface FailpointOrder {
    readonly node: NodeId;
    readonly mode: string;
}
export interface Target<M = any> extends RecoveryDeclaration {
    readonly name: string;
    readonly summary: string;
    readonly protocol: Protocol<M>;
    readonly nodeCount: number;
    readonly slowestOpS?: Readonly<Record<string, number>>;
    readonly defaultRateMax?: Readonly<Record<string, number>>;
    readonly program: ProgramFactory<M>;
    readonly distanceMs?: (between: readonly [NodeId, NodeId], cluster: Placed) => number;
    readonly clients: Readonly<Record<string, ClientFactory<M>>>;
    readonly invariants?: StateInvariants<any, M>;
    readonly workloads?: readonly Workload[];
    readonly membership?: ClientFactory<M>;
    readonly failpoints?: {
        readonly names: readonly string[];
        readonly client: ClientFactory<M>;
    };
    readonly survivesLostDisks?: boolean;
    lateDuplicatesMs?(settings: Settings): number;
    readonly operator?: ClientFactory<M>;
    readonly isReady?: (status: Readonly<Record<string, unknown>>) => boolean;
    readonly gateway?: GatewayFactory<M>;
    readonly settings?: Readonly<Record<string, Setting>>;
}
export interface Bug<M = any> {
    readonly name: string;
    readonly formerName?: string;
    readonly summary: string;
    readonly incident: string;
    readonly caughtBy: string;
    readonly seeds: number;
    readonly soak?: Readonly<Record<string, string | number>>;
    readonly program: ProgramFactory<M>;
}
}
declare module 'released/env/http' {
import type { NodeId } from 'released/core/node';
import type { Env } from 'released/env/env';
export interface HttpRequest {
    readonly method: string;
    readonly path: string;
    readonly query: Readonly<Record<string, string>>;
    readonly headers: Readonly<Record<string, string>>;
    readonly body: string;
}
export interface HttpResponse {
    begin(status: number, headers: Readonly<Record<string, string>>): void;
    write(part: string | Uint8Array): void;
    end(): void;
    readonly isOpen: boolean;
}
export interface Gateway<M> {
    onRequest(request: HttpRequest, response: HttpResponse): void;
    onMessage(from: NodeId, message: M): void;
}
export type GatewayFactory<M> = (env: Env<M>, node: NodeId) => Gateway<M>;
}
declare module 'released/clients/contracts' {
import type { Invocation } from 'released/core/history/op';
import type { OperationName } from 'released/target/client-description';
export type ResultKind = 'register' | 'counter' | 'elements' | 'balances' | 'message' | 'effects' | 'list' | 'record' | 'records';
export function isListKind(kind: ResultKind | undefined): boolean;
export interface Contract {
    readonly needs: readonly string[];
    readonly result?: ResultKind;
    readonly isOptional?: true;
}
export interface WorkloadContract {
    readonly operations: {
        readonly [Name in OperationName]?: Contract;
    };
    readonly hasFixedKeys?: true;
}
export const CONTRACTS: Readonly<Record<string, WorkloadContract>>;
export const ACCOUNTS: readonly number[];
export const BALANCE = 10;
export const FIXED_KEYS = 3;
export function argumentsOf({ f, key, value }: Invocation): Readonly<Record<string, unknown>>;
}
declare module 'released/clients/operation' {
import type { Completion } from 'released/core/history/op';
import type { ResultKind } from 'released/clients/contracts';
import { type Connection, type Response, type Step } from 'released/clients/protocol';
import { type Variables } from 'released/clients/template';
export interface Exchange {
    readonly request: string;
    response?: Response;
    error?: string;
    isNotFound?: true;
    readsRecords?: true;
}
export interface OperationOptions {
    readonly steps: readonly Step[];
    readonly result?: ResultKind | undefined;
    readonly connection: Connection;
    readonly variables: Variables;
    readonly signal: AbortSignal;
    readonly exchanges: Exchange[];
    readonly mayHaveActed?: boolean;
}
export class Operation {
    readonly saved: Map<string, unknown>;
    isFinished: boolean;
    hasRunAllSteps: boolean;
    pages: number;
    isPagingUntried: boolean;
    constructor(options: OperationOptions);
    run(isTransaction: boolean): Promise<Completion>;
}
}
declare module 'released/clients/template' {
export type Variables = (name: string) => unknown;
export interface Placeholder {
    readonly name: string;
    readonly filter: string | undefined;
}
export function urlEncoded(value: unknown): string;
export const FILTERS: Readonly<Record<string, (value: unknown) => unknown>>;
export function textOf(value: unknown): string;
export function parseTemplate(template: string): {
    texts: string[];
    placeholders: Placeholder[];
};
export function valueFor({ name, filter }: Placeholder, variables: Variables): unknown;
export function fillText(template: unknown, variables: Variables, encode?: typeof textOf): string;
export function fillFields(fields: object | undefined, variables: Variables): Record<string, string>;
export function fillData(data: unknown, variables: Variables): unknown;
export function isObject(value: unknown): value is Readonly<Record<string, unknown>>;
export interface Occurrence extends Placeholder {
    readonly path: readonly (string | number)[];
}
export function placeholdersIn(data: unknown, path?: Occurrence['path']): Occurrence[];
export function templatesIn(step: object): object;
export function linkNameIn(request?: string): string | undefined;
export function dottedValue(name: string, variables: Variables): unknown;
export function globalValue(name: string, settings: Readonly<Record<string, unknown>>): unknown;
export function wordsOf(line: string | readonly unknown[]): string[];
}
declare module 'released/clients/result' {
import type { ResultKind } from 'released/clients/contracts';
import type { Response, Step } from 'released/clients/protocol';
import { type Variables } from 'released/clients/template';
export class Unexpected extends Error {
    readonly details: UnexpectedDetails;
    constructor(message: string, details?: UnexpectedDetails);
}
export interface UnexpectedDetails {
    readonly status?: number | undefined;
    readonly missingField?: string;
    readonly hasSimilarValue?: boolean;
    readonly isPartial?: boolean;
    readonly isPageGone?: boolean;
}
export function parseBody(text: string): unknown;
export function isBodyPath(path: string | undefined): boolean;
export function valueAt(path: string, { body, headers, named }: Response): unknown;
export function single(value: unknown): unknown;
export function initialResult(kind: ResultKind): unknown;
export function savedValue(source: NonNullable<Step['save']>[string], response: Response, variables: Variables): unknown;
export function resultOf(kind: ResultKind, step: Step, response: Response, variables: Variables): unknown;
}
declare module 'released/clients/sections' {
import type { ClientDescription, Endpoint } from 'released/target/client-description';
import type { ProtocolName, Step } from 'released/clients/protocol';
export interface Section {
    readonly protocol: ProtocolName;
    readonly given: Endpoint & Readonly<Record<string, unknown>>;
    readonly setUp: readonly Step[];
    readonly afterStart: readonly Step[];
    readonly login: readonly Step[];
    readonly operations: ReadonlyMap<string, readonly Step[]>;
}
export function sectionsOf(workload: string, description: ClientDescription): Section[];
}
declare module 'released/clients/transcript' {
import type { OpExchange } from 'released/core/history/op';
import type { Exchange } from 'released/clients/operation';
export class Transcript {
    add(exchanges: readonly Exchange[]): void;
    take(value: unknown, shown: (text: string) => string, filtered?: (exchange: Exchange) => Exchange): OpExchange[];
}
}
declare module 'released/core/escaping/shell-word' {
export function singleQuoted(text: string): string;
export function quoted(word: string): string;
export function wordsOf(command: string): string[];
}
declare module 'released/core/escaping/visible-text' {
export function visibleText(text: string): string;
}
declare module 'released/core/escaping/xml-text' {
export function knownToXml(text: string): string;
}
declare module 'released/core/faults/connection-aim' {
import type { ClusterView, Context } from 'released/core/context';
import type { NodeId } from 'released/core/node';
import type { Random } from 'released/core/random';
import { type LinksValue } from 'released/core/faults/links';
import type { NemesisOptions, TriggerAim } from 'released/core/faults/nemesis';
type Links = LinksValue['links'];
export const CLIENTS_TARGET = "clients";
export function clientLinks(nodes: readonly NodeId[]): Links;
export function servingView(cluster: ClusterView, { clientNodes }: NemesisOptions): ClusterView;
export function chooseConnections(options: NemesisOptions, { cluster, random }: Context): LinksValue;
function triggered({ node, links }: TriggerAim, random: Random): Readonly<Record<string, unknown>>;
export const CONNECTION_AIM: {
    readonly uses: readonly ["net.clients"];
    readonly endsTogether: true;
    readonly nodesMin: 2;
    readonly faultsClients: true;
    readonly targets: {
        readonly clients: 'only the connections between clients and nodes';
        readonly peers: 'only the connections between nodes';
    };
    readonly optInTargets: readonly ["clients", "peers"];
    readonly targetNodesMin: {
        readonly peers: 2;
    };
    readonly targetNeeds: {
        readonly clients: 'net.clients';
    };
    readonly aimedAt: (nodes: readonly string[], cluster: ClusterView, options: NemesisOptions | undefined) => {
        links: readonly (readonly [from: string, to: string])[];
    };
    readonly triggered: typeof triggered;
};
export {};
}
declare module 'released/core/faults/links' {
import { type Link } from 'released/core/cluster';
import type { ClusterView } from 'released/core/context';
import type { NodeId } from 'released/core/node';
import type { FaultParameter, FaultParameters } from 'released/core/faults/parameters';
export const LINK_PARAMETERS: Readonly<Record<string, FaultParameter>>;
export interface LinksValue {
    readonly nodes: readonly NodeId[];
    readonly links: readonly (readonly [from: NodeId, to: NodeId])[];
    readonly port?: number;
}
export function aimedLinks(parameters: FaultParameters, cluster: ClusterView): LinksValue | undefined;
export function portOf({ port }: FaultParameters): Pick<LinksValue, 'port'>;
export function linksIn({ links, port }: Omit<LinksValue, 'nodes'>): Link[];
}
declare module 'released/core/faults/parameters' {
import type { Capability } from 'released/core/cluster';
import type { NodeId } from 'released/core/node';
export interface FaultParameter {
    readonly doc: string;
    readonly unit: 'ms' | 'ratio' | 'bytes' | 'bytes/s' | 'integer' | 'number' | 'text' | 'nodes';
    readonly alias?: string;
    readonly min?: number;
    readonly max?: number;
    readonly choices?: readonly string[];
    readonly needs?: Capability;
}
export type FaultParameters = Readonly<Record<string, number | string | readonly NodeId[]>>;
}
declare module 'released/core/faults/nemesis' {
import type { ClientFaults } from 'released/core/client';
import type { Capability, Cluster, Effect, Link } from 'released/core/cluster';
import type { ClusterView, NodeView } from 'released/core/context';
import type { Eventual } from 'released/core/eventual';
import type { GeneratorLike } from 'released/core/generator';
import type { Invocation } from 'released/core/history/op';
import type { MaybePromise } from 'released/core/maybe-promise';
import type { NodeId } from 'released/core/node';
import type { Random } from 'released/core/random';
import type { FaultTraits } from 'released/core/faults/fault-kind';
import type { FaultRecord } from 'released/core/faults/fault-record';
import type { FaultParameter, FaultParameters } from 'released/core/faults/parameters';
export interface NemesisOptions {
    readonly intervalMs: number;
    readonly targets: readonly string[];
    readonly parameters?: FaultParameters;
    readonly capabilities?: readonly Capability[];
    readonly lateDuplicatesMs?: number;
    readonly clientNodes?: readonly NodeId[];
    readonly isMakeUp?: boolean;
    readonly isScheduled?: boolean;
}
export interface FaultPair extends FaultTraits {
    readonly begin: string;
    readonly end: string;
    readonly strengths?: readonly string[];
}
export interface TriggerAim {
    readonly nodes: readonly NodeId[];
    readonly node: NodeId;
    readonly links: readonly Link[];
}
export interface DueFault {
    readonly fault: string;
    readonly on: readonly string[];
    readonly nodes: readonly NodeView[];
    readonly parameters: FaultParameters | undefined;
}
export interface Nemesis {
    readonly name: string;
    readonly summary: string;
    readonly needs: readonly Capability[];
    readonly uses?: readonly Capability[];
    readonly isOptIn?: boolean;
    readonly awaitsRequests?: boolean;
    readonly faults: readonly FaultPair[];
    readonly nodesMayExit?: boolean;
    readonly nodesMayEnd?: boolean;
    readonly endsTogether?: boolean;
    readonly endsLast?: boolean;
    readonly conflictsWith?: readonly string[];
    readonly apartFrom?: readonly string[];
    readonly settings?: Readonly<Record<string, string>>;
    readonly parameters?: Readonly<Record<string, FaultParameter>>;
    problemWith?(parameters: FaultParameters): string | undefined;
    whyNegligible?(fault: FaultRecord, value: Readonly<Record<string, unknown>>): string | undefined;
    isPreparatory?(value: Readonly<Record<string, unknown>>): boolean;
    aimedAt?(nodes: readonly NodeId[], cluster: ClusterView, options?: NemesisOptions): Readonly<Record<string, unknown>>;
    steps?(due: DueFault): readonly Invocation[] | undefined;
    triggered?(aim: TriggerAim, random: Random): Readonly<Record<string, unknown>>;
    readonly targets: Readonly<Record<string, string>>;
    readonly nodesMin?: number;
    readonly targetNodesMin?: Readonly<Record<string, number>>;
    readonly faultsClients?: boolean;
    readonly targetNeeds?: Readonly<Record<string, Capability>>;
    readonly optInTargets?: readonly string[];
    generator(options: NemesisOptions): GeneratorLike;
    finalGenerator(options: NemesisOptions): GeneratorLike;
    invoke(op: Invocation, cluster: Cluster, clients?: ClientFaults): MaybePromise<Effect> | Eventual<Effect>;
}
export interface FaultValue {
    readonly nodes: readonly string[];
    readonly [field: string]: unknown;
}
}
declare module 'released/core/faults/evidence' {
import type { FaultRecord } from 'released/core/faults/faults';
export interface Total {
    readonly what: string;
    readonly value: number;
    readonly unit: '' | 'ms';
}
export function evidenceTotals(faults: readonly Pick<FaultRecord, 'evidence' | 'repeatedEvidence'>[]): Total[];
export function withStartsCredited(faults: readonly FaultRecord[]): FaultRecord[];
export function obstaclesOf(faults: readonly Pick<FaultRecord, 'evidence'>[]): string[];
export function nameInWords(name: string): string;
}
declare module 'released/core/faults/faults' {
import type { History } from 'released/core/history/history';
import type { NodeId } from 'released/core/node';
import type { FaultRecord } from 'released/core/faults/fault-record';
import type { Nemesis } from 'released/core/faults/nemesis';
export type { FaultRecord };
export type FaultSource = Pick<Nemesis, 'name' | 'faults' | 'endsTogether' | 'whyNegligible' | 'isPreparatory'>;
type Evidence = Record<string, unknown>;
interface Outcome {
    readonly nodes: readonly NodeId[];
    readonly count: number;
    readonly evidence: Evidence;
}
export function faultsOf(history: History, nemeses: readonly FaultSource[]): FaultRecord[];
export function isHealedByName({ endsTogether }: FaultSource, value: object): boolean;
export function outcomeOf(value: unknown): Outcome;
}
declare module 'released/core/faults/failpoint-nemesis' {
import type { FaultPair, Nemesis } from 'released/core/faults/nemesis';
export function failpointNemesis({ name, summary, targets, kind, }: Pick<Nemesis, 'name' | 'summary' | 'targets'> & Pick<FaultPair, 'kind'>): Nemesis;
}
declare module 'released/core/faults/fault-schedule' {
export interface ScheduledFault {
    readonly atS: number;
    readonly forS: number;
    readonly fault: string;
    readonly on: readonly string[];
    readonly settings: Readonly<Record<string, number>>;
    readonly texts?: Readonly<Record<string, string>>;
    readonly line: number;
}
export interface FaultSchedule {
    readonly file: string;
    readonly faults: readonly ScheduledFault[];
}
export function inlineSchedule(entries: readonly Pick<ScheduledFault, 'atS' | 'forS' | 'fault' | 'on'>[]): FaultSchedule;
export function isInlineSchedule(given: string): boolean;
export function entryLocation({ file }: FaultSchedule, { line, atS }: ScheduledFault): string;
export function scheduledEndNs({ atS, forS }: ScheduledFault): number;
}
declare module 'released/core/faults/graceful-stops' {
import type { FaultPair, Nemesis } from 'released/core/faults/nemesis';
export function gracefulStops(pair: FaultPair): Pick<Nemesis, 'faults' | 'targets' | 'steps' | 'generator' | 'finalGenerator'>;
}
declare module 'released/core/faults/inject-and-heal' {
import type { GeneratorLike } from 'released/core/generator';
import type { Random } from 'released/core/random';
import type { FaultPair, NemesisOptions } from 'released/core/faults/nemesis';
export interface InjectAndHeal extends FaultPair, NemesisOptions {
    readonly briefMs: number;
    readonly how?: (random: Random) => Readonly<Record<string, unknown>>;
}
export function injectAndHeal(config: InjectAndHeal): GeneratorLike;
export function healAll(end: string): GeneratorLike;
export type HitAndHeal = InjectAndHeal;
export const hitAndHeal: typeof injectAndHeal;
}
declare module 'released/core/faults/pod-removal' {
import type { FaultPair, Nemesis } from 'released/core/faults/nemesis';
export function podRemoval(how: 'delete' | 'evict', pair: FaultPair): Omit<Nemesis, 'name' | 'summary' | 'needs'>;
}
declare module 'released/core/faults/rollout' {
import type { Cluster, StopOptions } from 'released/core/cluster';
import type { Context } from 'released/core/context';
import type { GeneratorLike } from 'released/core/generator';
import type { Invocation } from 'released/core/history/op';
import type { Nemesis, NemesisOptions } from 'released/core/faults/nemesis';
import type { FaultParameter, FaultParameters } from 'released/core/faults/parameters';
export const ROLLOUT_PARAMETERS: Readonly<Record<string, FaultParameter>>;
export interface Rollout extends NemesisOptions {
    readonly end: string;
    plan(context: Context): readonly Invocation[];
}
export function rollouts(config: Rollout): GeneratorLike;
export function stopOp(f: string, nodes: readonly string[], parameters?: FaultParameters): Invocation;
export function invokeStop(op: Invocation, { faults }: Cluster, versionStep?: StopOptions['versionStep']): ReturnType<Nemesis['invoke']>;
}
declare module 'released/core/faults/victims' {
import type { ClusterView, NodeView } from 'released/core/context';
import type { NodeId } from 'released/core/node';
import type { Random } from 'released/core/random';
export const VICTIMS: Readonly<Record<string, string>>;
export function isLeading(node: NodeView): boolean;
export function selectorsFrom(given: readonly string[], own: Readonly<Record<string, string>>): string[];
export function majorityOf(count: number): number;
export function eligibleNodes({ nodes }: ClusterView): readonly NodeView[];
export function minorityOf(cluster: ClusterView): number;
export function restrictedView(view: ClusterView, eligible: readonly NodeId[]): ClusterView;
export function someLeader(cluster: ClusterView, random: Random): NodeId | undefined;
export function victims(selector: string, cluster: ClusterView, random: Random): NodeId[];
export const wordsFrom: typeof selectorsFrom;
}
declare module 'released/core/generators/after-first-success' {
import type { GeneratorLike } from 'released/core/generator';
type Make = (startNs: number) => GeneratorLike;
export function afterFirstSuccess(timeoutNs: number, make: Make): GeneratorLike;
export const onceAnswered: typeof afterFirstSuccess;
export {};
}
declare module 'released/core/generators/any' {
import type { GeneratorLike } from 'released/core/generator';
export function any(...generators: readonly GeneratorLike[]): GeneratorLike;
}
declare module 'released/core/generators/ask' {
import type { Context } from 'released/core/context';
import type { Asked, GeneratorEvent, GeneratorLike } from 'released/core/generator';
export function nextOp(generator: GeneratorLike, context: Context): Asked;
export function nextOpThen(generator: GeneratorLike, context: Context, next: GeneratorLike): Asked;
export function afterEvent(generator: GeneratorLike, context: Context, event: GeneratorEvent): GeneratorLike;
export const asked: typeof nextOp;
export const askedThen: typeof nextOpThen;
export const told: typeof afterEvent;
}
declare module 'released/core/generators/between' {
import type { GeneratorLike } from 'released/core/generator';
export interface Stretch {
    readonly beginNs: number;
    readonly endNs: number;
}
export function between(stretch: Stretch, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/concat' {
import type { GeneratorLike } from 'released/core/generator';
export function concat(...generators: readonly GeneratorLike[]): GeneratorLike;
}
declare module 'released/core/generators/cycle' {
import type { GeneratorLike } from 'released/core/generator';
export function cycle(generator: GeneratorLike, times?: number): GeneratorLike;
}
declare module 'released/core/generators/delay' {
import type { GeneratorLike } from 'released/core/generator';
export function delay(gapNs: number, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/each-process' {
import type { GeneratorLike } from 'released/core/generator';
export function eachProcess(generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/each-thread' {
import type { GeneratorLike } from 'released/core/generator';
export function eachThread(generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/f-map' {
import type { GeneratorLike } from 'released/core/generator';
export function fMap(names: Readonly<Record<string, string>>, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/filter' {
import type { GeneratorLike, PlannedOp } from 'released/core/generator';
type Accept = (op: PlannedOp) => boolean;
export function filter(accept: Accept, generator: GeneratorLike): GeneratorLike;
export {};
}
declare module 'released/core/generators/flip-flop' {
import type { GeneratorLike } from 'released/core/generator';
export function flipFlop(...generators: readonly GeneratorLike[]): GeneratorLike;
}
declare module 'released/core/generators/independent' {
import type { GeneratorLike } from 'released/core/generator';
import type { Key } from 'released/core/history/op';
export interface ConcurrentKeysOptions {
    readonly threadsPerKey: number;
    readonly keys: (index: number) => Key | undefined;
    readonly generator: (key: Key) => GeneratorLike;
}
export function concurrentKeys(options: ConcurrentKeysOptions): GeneratorLike;
}
declare module 'released/core/generators/lazy' {
import type { Context } from 'released/core/context';
import type { Generator, GeneratorLike } from 'released/core/generator';
export function lazy(create: (context: Context) => GeneratorLike): Generator;
}
declare module 'released/core/generators/limit' {
import type { GeneratorLike } from 'released/core/generator';
export function limit(count: number, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/map' {
import type { Context } from 'released/core/context';
import type { GeneratorLike, PlannedOp } from 'released/core/generator';
import type { Invocation } from 'released/core/history/op';
type Change = (op: PlannedOp, context: Context) => Invocation;
export function map(change: Change, generator: GeneratorLike): GeneratorLike;
export {};
}
declare module 'released/core/generators/mix' {
import type { GeneratorLike } from 'released/core/generator';
export type Weighted = readonly [weight: number, generator: GeneratorLike];
export function mix(branches: readonly (Weighted | GeneratorLike)[]): GeneratorLike;
}
declare module 'released/core/generators/on-threads' {
import type { ThreadId } from 'released/core/context';
import type { GeneratorLike } from 'released/core/generator';
type Keep = (thread: ThreadId) => boolean;
export function onThreads(keep: Keep, generator: GeneratorLike): GeneratorLike;
export {};
}
declare module 'released/core/generators/once' {
import type { GeneratorLike } from 'released/core/generator';
export function once(generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/phases' {
import type { GeneratorLike } from 'released/core/generator';
export function phases(...generators: readonly GeneratorLike[]): GeneratorLike;
export function andThen(first: GeneratorLike, second: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/play' {
import type { Nemesis } from 'released/core/faults/nemesis';
import type { GeneratorLike } from 'released/core/generator';
import { History } from 'released/core/history/history';
import type { Completion, Invocation } from 'released/core/history/op';
import type { NodeId } from 'released/core/node';
export type Ending = (Completion & {
    readonly latencyNs: number;
}) | null;
export interface ClientSeat {
    readonly process: number;
    readonly node: NodeId;
    readonly timeNs: number;
}
export interface PlayOptions {
    readonly concurrency?: number;
    readonly seed?: number;
    readonly nodes?: readonly NodeId[];
    readonly opTimeoutMs?: number;
    readonly nemeses?: readonly Nemesis[];
    readonly end?: (op: Invocation, seat: ClientSeat) => Ending;
}
export function play(generator: GeneratorLike, options?: PlayOptions): History;
export function playInto(history: History, generator: GeneratorLike, options: PlayOptions): History;
}
declare module 'released/core/generators/play-time' {
import type { Time } from 'released/core/time';
export class PlayTime implements Time {
    nowNs(): number;
    wakeAt(timeNs: number, fn: () => void): void;
    after(delayNs: number, fn: () => void): void;
    step(): void;
    runUntil(done: () => boolean): Promise<void>;
    hold(promise: Promise<unknown>): void;
}
}
declare module 'released/core/generators/process-limit' {
import type { GeneratorLike } from 'released/core/generator';
export function processLimit(limit: number, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/repeat' {
import type { GeneratorLike } from 'released/core/generator';
export function repeat(generator: GeneratorLike, times?: number): GeneratorLike;
}
declare module 'released/core/generators/reserve' {
import type { GeneratorLike } from 'released/core/generator';
export type Reserved = readonly [threads: number, generator: GeneratorLike];
export function reserve(ranges: readonly Reserved[], rest: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/routing' {
import type { GeneratorLike } from 'released/core/generator';
export function clients(generator: GeneratorLike, nemesisGenerator?: GeneratorLike): GeneratorLike;
export function nemesis(generator: GeneratorLike, clientGenerator?: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/sleep' {
import type { GeneratorLike } from 'released/core/generator';
export function sleep(lengthNs: number): GeneratorLike;
}
declare module 'released/core/generators/spaced' {
import type { GeneratorLike } from 'released/core/generator';
import { type Gap } from 'released/core/generators/paced';
export interface Spacing {
    readonly firstNs: number;
    readonly gapNs: Gap;
}
export function spaced({ firstNs, gapNs }: Spacing, generator: GeneratorLike): GeneratorLike;
export function aboutEvery(intervalMs: number, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/paced' {
import type { Context } from 'released/core/context';
import type { GeneratorEvent, PlannedOp } from 'released/core/generator';
import type { Random } from 'released/core/random';
import { Combinator, type NoStep, type Step } from 'released/core/generators/combinator';
export type Gap = (random: Random, op: PlannedOp) => number;
export class Paced extends Combinator {
    constructor(gapNs: Gap, inner: Combinator, slotNs?: number);
    op(context: Context): Step | NoStep;
    update(context: Context, event: GeneratorEvent): Combinator | null;
}
}
declare module 'released/core/generators/stagger' {
import type { GeneratorLike } from 'released/core/generator';
export function stagger(meanNs: number, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/synchronize' {
import type { GeneratorLike } from 'released/core/generator';
export function synchronize(generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/time-limit' {
import type { GeneratorLike } from 'released/core/generator';
export function timeLimit(limitNs: number, generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/generators/until-ok' {
import type { GeneratorLike } from 'released/core/generator';
export function untilOk(generator: GeneratorLike): GeneratorLike;
}
declare module 'released/core/history/counter-ops' {
import type { History } from 'released/core/history/history';
export interface CounterOp {
    readonly f: string;
    readonly amount: number;
    readonly hasFailed: boolean;
    readonly total: number | undefined;
}
export function opsByCounter(history: History): CounterOp[][];
}
declare module 'released/core/history/interner' {
export class Interner<T> {
    readonly values: T[];
    code(value: T): number;
}
}
declare module 'released/core/history/recipient' {
import type { History } from 'released/core/history/history';
export function recipientOf(history: History, op: number): string | undefined;
}
declare module 'released/core/hosts' {
export interface Hosts {
    readonly names: readonly string[];
    readonly username?: string;
    readonly privateKey?: string;
    readonly jumpHost?: string;
    readonly sudo?: boolean;
    readonly knownHosts?: string;
    readonly trustAnyone?: boolean;
}
}
declare module 'released/core/interpreter' {
import type { Cluster } from 'released/core/cluster';
import type { Nemesis } from 'released/core/faults/nemesis';
import type { GeneratorLike } from 'released/core/generator';
import type { NewOp } from 'released/core/history/history';
import type { NodeId } from 'released/core/node';
import type { Fork } from 'released/core/random';
export interface InterpreterOptions {
    readonly generator: GeneratorLike;
    readonly concurrency: number;
    readonly cluster: Cluster;
    readonly eligibleNodes?: readonly NodeId[] | null;
    readonly nemeses: readonly Nemesis[];
    readonly seed: number;
    readonly forks?: readonly Fork[] | undefined;
    readonly opTimeoutMs: number;
    readonly waitsMs?: Readonly<Record<string, number>> | undefined;
    record(op: NewOp & {
        index: number;
    }): number;
}
export class Interpreter {
    constructor(options: InterpreterOptions);
    get finished(): boolean;
    start(): void;
    poll(): void;
    stop(): void;
}
}
declare module 'released/core/liveness/excuses' {
import type { CheckResult } from 'released/core/verdict/verdict';
import { type Outage } from 'released/core/liveness/outages';
import { type ClientRequest } from 'released/core/liveness/requests';
export const DEFAULT_BOUND_MS = 10000;
export const REQUESTS_MIN = 3;
export const FAILING_NS_MAX = 3000000000;
export type Excuse = 'within-bound'
 | 'not-due' | 'too-few-requests'
 | 'turned-away'
 | 'slow-start';
export function outageExcuse(outage: Outage, boundNs: number, warmUpNs?: number): Excuse | undefined;
export function functionExcuse(outage: Outage, boundNs: number): Excuse | undefined;
export function earlyRequests({ waiting, sinceNs }: Outage, boundNs: number): ClientRequest[];
export function keepsFailing({ failed }: Outage): boolean;
export function seemsHung({ failed, period }: Outage): boolean;
export function withSlowStart(result: CheckResult): CheckResult;
export function hasSlowStart({ excuse, stats }: CheckResult): boolean;
}
declare module 'released/core/liveness/outages' {
import type { ServicePeriod } from 'released/core/liveness/periods';
import { type ClientRequest } from 'released/core/liveness/requests';
export interface SystemPart {
    readonly kind: 'system' | 'function' | 'node' | 'service';
    readonly name: string;
    readonly firstServedNs: number;
    has(request: ClientRequest): boolean;
    responds(request: ClientRequest): boolean;
}
export interface Outage {
    readonly part: SystemPart;
    readonly period: ServicePeriod;
    readonly isRecovery: boolean;
    readonly sinceNs: number;
    readonly recoveredNs: number;
    readonly waiting: readonly ClientRequest[];
    readonly failed: readonly ClientRequest[];
}
export function findOutages(part: SystemPart, period: ServicePeriod): [recovery: Outage, ...stalls: Outage[]];
export function lastingOutage(part: SystemPart, period: ServicePeriod): Outage | undefined;
export function outageEndNs({ part, period, sinceNs, recoveredNs, failed }: Outage): number;
export function hasEnded({ recoveredNs, period }: Outage): boolean;
export function outageDurationNs(outage: Outage): number;
export function partName({ kind, name }: Pick<SystemPart, 'kind' | 'name'>): string;
}
declare module 'released/core/liveness/periods' {
import type { FaultRecord } from 'released/core/faults/fault-record';
import { type ClientRequest } from 'released/core/liveness/requests';
export interface ServicePeriod {
    readonly beginNs: number;
    readonly endNs: number;
    readonly requests: readonly ClientRequest[];
}
export interface QuietPeriod extends ServicePeriod {
    readonly after: 'start' | 'heal' | 'last-heal' | 'backoff';
}
export const PERIOD_BEGINNINGS: Readonly<Record<QuietPeriod['after'], string>>;
export function backoffEndMs(evidence: FaultRecord['evidence']): number;
export function quietPeriods(requests: readonly ClientRequest[], faults: readonly FaultRecord[], historyEndNs: number, countedMs?: (fault: FaultRecord) => number): QuietPeriod[];
export function withoutAbandoned(period: QuietPeriod): QuietPeriod;
}
declare module 'released/core/liveness/requests' {
import { type ResponseKind } from 'released/core/errors';
import { type History } from 'released/core/history/history';
export interface ClientRequest {
    readonly index: number;
    readonly process: number;
    readonly f: string;
    readonly outcome: 'ok' | 'fail' | 'info';
    readonly error: string | undefined;
    readonly response: ResponseKind;
    readonly invokedNs: number;
    readonly completedNs: number;
    readonly isLockedOut?: true;
}
export function clientRequests(history: History): ClientRequest[];
export function isServed({ response }: ClientRequest): boolean;
export function showsProgress({ response }: ClientRequest): boolean;
export function isLost({ outcome, response }: ClientRequest): boolean;
export function firstInvokedFrom(requests: readonly ClientRequest[], timeNs: number): number;
export function invokedIn(requests: readonly ClientRequest[], fromNs: number, toNs: number): ClientRequest[];
}
declare module 'released/core/liveness/liveness' {
import { type FaultRecord } from 'released/core/faults/fault-record';
import { type History } from 'released/core/history/history';
import { type SystemPart } from 'released/core/liveness/outages';
import { type QuietPeriod } from 'released/core/liveness/periods';
import { type ClientRequest } from 'released/core/liveness/requests';
type Responds = SystemPart['responds'];
export class Liveness {
    readonly history: History;
    readonly faults: readonly FaultRecord[];
    readonly requests: readonly ClientRequest[];
    readonly periods: readonly QuietPeriod[];
    readonly endNs: number;
    constructor(history: History, faults: readonly FaultRecord[]);
    get hasNemesisOps(): boolean;
    system(responds: Responds): SystemPart;
    functions(responds: Responds): SystemPart[];
    nodes(): SystemPart[];
    isRedundant(request: ClientRequest): boolean;
    services(): SystemPart[];
    warmUpNs(boundNs: number): number;
    startupNs({ beginNs }: QuietPeriod): number;
    firstSuccessDelaysNs(): number[];
    errorText({ index, error }: ClientRequest): string;
    commonestError(requests: readonly ClientRequest[]): string;
}
export {};
}
declare module 'released/core/log-messages' {
import type { LogLine } from 'released/core/cluster';
export function withMessagesFolded(logs: readonly LogLine[]): LogLine[];
export function lastMessages(logs: readonly LogLine[], linesMax: number): LogLine[];
}
declare module 'released/core/min-heap' {
export class MinHeap<T> {
    constructor(isBefore?: (a: T, b: T) => boolean);
    get size(): number;
    get first(): T | undefined;
    push(item: T): void;
    pop(): T;
    takeAll(): T[];
    refill(items: T[]): void;
}
}
declare module 'released/core/nearest' {
export function editDistance(from: string, to: string): number;
export function nearest(typed: string, known: readonly string[]): string | undefined;
export function unknownName(kind: string, typed: string, known: readonly string[]): string;
}
declare module 'released/core/node-exits' {
import type { Cluster, Effect, NodeExit } from 'released/core/cluster';
import type { FaultRecord } from 'released/core/faults/faults';
import type { Nemesis } from 'released/core/faults/nemesis';
import { type MaybePromise } from 'released/core/maybe-promise';
import type { NodeId } from 'released/core/node';
export function restartExited(nodes: readonly NodeId[], cluster: Cluster, healed: Effect): MaybePromise<Effect>;
export const startEnded: typeof restartExited;
export function unexcused(exits: readonly NodeExit[], faults: readonly FaultRecord[], nemeses: readonly Pick<Nemesis, 'name' | 'nodesMayExit' | 'nodesMayEnd'>[]): readonly NodeExit[];
}
declare module 'released/core/record' {
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>>;
}
declare module 'released/core/scenario' {
import type { FaultSchedule } from 'released/core/faults/fault-schedule';
import type { Hosts } from 'released/core/hosts';
import type { KubernetesAccess } from 'released/core/kubernetes-access';
import type { FailoverBound } from 'released/core/liveness/declared-bounds';
import type { NativeFallback } from 'released/core/native-fallback';
import type { NodeId } from 'released/core/node';
import type { Fork } from 'released/core/random';
import type { ChosenSettings } from 'released/core/setting';
import type { WhatIf } from 'released/core/what-if';
import type { KeyPoolOptions } from 'released/core/workload';
export interface QuietWindows {
    readonly lengthS: number;
    readonly everyS: number;
}
export interface RecoveryPeriod {
    readonly recoveryS: number;
    readonly recoveryRate?: number;
    readonly hasFinalReads?: true;
}
export const TRANSFER_FORMS: readonly ['plan', 'faults', 'scenario'];
export type TransferForm = (typeof TRANSFER_FORMS)[number];
export interface Scenario extends KeyPoolOptions {
    readonly target: string;
    readonly workload: string;
    readonly isWorkloadInTarget?: true;
    readonly extraCheckers?: readonly string[];
    readonly checkerOptions?: Readonly<Record<string, string | number | boolean>>;
    readonly invariants?: false;
    readonly nemeses: readonly string[];
    readonly nemesisTargets: readonly string[];
    readonly nemesisIntervalS: number;
    readonly nemesisOptions?: Readonly<Record<string, string | number>>;
    readonly quiet?: QuietWindows;
    readonly rotates?: boolean;
    readonly schedule?: FaultSchedule;
    readonly triggers?: readonly string[];
    readonly pace?: 'adaptive' | 'brief';
    readonly on: string;
    readonly isRealByDefault?: true;
    readonly hasPipedManifests?: true;
    readonly bug: string | null;
    readonly settings: ChosenSettings;
    readonly nodes: number;
    readonly nodeNames?: readonly NodeId[];
    readonly clientNodes?: readonly NodeId[];
    readonly hosts?: Hosts;
    readonly kubernetes?: KubernetesAccess;
    readonly concurrency: number;
    readonly rate: number;
    readonly fitsRate?: true;
    readonly recoveryRate?: number;
    readonly timeLimitS: number;
    readonly recoveryS: number;
    readonly earlierRecoveries?: readonly RecoveryPeriod[];
    readonly recoverWithinS?: number;
    readonly failoverBounds?: readonly FailoverBound[];
    readonly shortRecovery?: true;
    readonly loadDelayS?: number;
    readonly opTimeoutS: number;
    readonly startTimeoutS?: number;
    readonly testsFirstStart?: boolean;
    readonly nativeFallbacks?: readonly NativeFallback[];
    readonly opsPerKey: number;
    readonly keyCount: number;
    readonly backlog?: number;
    readonly smallCounters?: boolean;
    readonly consistencyModels: readonly string[];
    readonly resources?: Readonly<Record<string, unknown>>;
    readonly learning?: {
        readonly digest: string;
        readonly notes: readonly string[];
    };
    readonly seed: number;
    readonly file?: string;
    readonly transfer?: {
        readonly source: string;
        readonly form: TransferForm;
    };
    readonly forks?: readonly Fork[];
    readonly effectsWaitS?: number;
    readonly whatIf?: WhatIf;
}
export function nodeIds(count: number): NodeId[];
export function loadMsOf({ timeLimitS, recoveryS, nemeses }: Scenario): number;
export function withWholeRecovery(scenario: Scenario): Scenario;
export function lastRecovery({ recoveryS, recoveryRate }: Scenario): RecoveryPeriod;
export function withRecoveryPeriods(scenario: Scenario, periods: readonly RecoveryPeriod[]): Scenario;
export function withFirstRecovery(scenario: Scenario): Scenario;
export const SIMULATOR = "sim";
export function isSimulated({ on }: Pick<Scenario, 'on'>): boolean;
export function isShrunk({ file }: Pick<Scenario, 'file'>): boolean;
}
declare module 'released/core/kubernetes-access' {
export interface KubernetesAccess {
    readonly context: string;
    readonly agentImage?: string;
    readonly namespaceLabels?: Readonly<Record<string, string>>;
}
}
declare module 'released/core/native-fallback' {
import { BadInputError } from 'released/core/errors';
import type { NodeId } from 'released/core/node';
export interface NativeFallback {
    readonly nodes: readonly NodeId[];
    readonly reason: string;
}
export class NeedsNativeRuntime extends BadInputError {
    readonly node: NodeId;
    constructor(node: NodeId, reason: string);
}
}
declare module 'released/core/what-if' {
import type { NodeId } from 'released/core/node';
export interface WhatIf {
    readonly lost?: readonly number[];
    readonly late?: {
        readonly numbers: readonly number[];
        readonly byMs: number;
    };
    readonly delivered?: readonly number[];
    readonly durable?: readonly NodeId[];
    readonly ext4?: boolean;
    readonly formerDisk?: boolean;
    readonly trueClocks?: boolean;
}
}
declare module 'released/core/test-command' {
import type { NodeId } from 'released/core/node';
export const TEST_COMMANDS = "test-commands";
const KINDS: readonly ['first', 'parallel_driver', 'serial_driver', 'singleton_driver', 'anytime', 'eventually', 'finally'];
export type CommandKind = (typeof KINDS)[number];
export interface TestCommand {
    readonly service: NodeId;
    readonly command: string;
    readonly phase?: 'load' | 'final';
}
export interface CommandResult extends TestCommand {
    readonly exitCode: number | null;
    readonly output?: readonly string[];
}
export interface CommandListing {
    readonly template: string;
    readonly commands: readonly TestCommand[];
    readonly first?: CommandResult;
    readonly skipped?: readonly TestCommand[];
    readonly services?: readonly NodeId[];
    readonly readyTimeoutS?: number;
}
export interface ServiceProbe {
    readonly service: NodeId;
    readonly found?: 'healthy' | 'listening' | 'running' | 'finished';
    readonly tcpOnlyPorts?: readonly number[];
    readonly loopbackPorts?: readonly number[];
}
export function commandKind(name: string): CommandKind | undefined;
export {};
}
declare module 'released/core/verdict/anomalies' {
import type { History } from 'released/core/history/history';
import { type AnomalyTable } from 'released/core/verdict/anomaly-traits';
import type { Anomaly, CheckResult } from 'released/core/verdict/verdict';
type Ranked = Pick<Anomaly, 'type' | 'severity'>;
export function isLiveness(anomaly: string | Ranked): boolean;
export function withDeclaredTraits(result: CheckResult, declared: AnomalyTable | undefined): CheckResult;
export function bySeverity<T extends Pick<Anomaly, 'type'>>(anomalies: readonly T[]): T[];
export function invalidBySeverity(results: readonly CheckResult[]): CheckResult[];
export interface AnomalyCount {
    readonly count: number;
    readonly isLowerBound: boolean;
}
export function anomalyCount({ anomalies, stats }: CheckResult, type: string): AnomalyCount;
export function withServingNodes(result: CheckResult, history: History): CheckResult;
export {};
}
declare module 'released/core/verdict/examined' {
import type { CheckResult, Examined } from 'released/core/verdict/verdict';
export function withExamined(result: CheckResult, { ifNone, ...examined }: Examined): CheckResult;
export function unknownIfVacuous(result: CheckResult): CheckResult;
export function isUntested({ valid, examined, stats }: CheckResult): boolean;
export function asAuxiliary(result: CheckResult): CheckResult;
}
declare module 'released/core/verdict/invariant' {
import { type History } from 'released/core/history/history';
import type { CompletionType, Key } from 'released/core/history/op';
import type { Checker } from 'released/core/verdict/checker';
export interface CompletedOp {
    readonly index: number;
    readonly process: number;
    readonly f: string;
    readonly key: Key | undefined;
    readonly value: unknown;
    readonly outcome: CompletionType;
    readonly output: unknown;
    readonly error: string | undefined;
    readonly startNs: number;
    readonly endNs: number;
}
export interface Violation {
    readonly message: string;
    readonly ops?: readonly CompletedOp[];
}
export function completedOps(history: History): CompletedOp[];
export function invariant(name: string, findViolations: (ops: readonly CompletedOp[]) => Iterable<Violation>): Checker;
}
declare module 'released/core/verdict/leading-anomaly' {
import type { History } from 'released/core/history/history';
import { type AnomalyOrigin, type AnomalyTraits } from 'released/core/verdict/anomaly-traits';
import type { Anomaly, CheckResult } from 'released/core/verdict/verdict';
export interface FoundAnomaly {
    readonly check: CheckResult;
    readonly anomaly: Anomaly;
}
type Ranked = AnomalyTraits & Pick<Anomaly, 'type' | 'message' | 'atNs' | 'detail'>;
export function anomalyOrigin(anomaly: Ranked): AnomalyOrigin;
export function inReadingOrder<T extends Ranked>(anomalies: readonly T[]): T[];
export function provenAnomalies(results: readonly CheckResult[]): FoundAnomaly[];
export function leadingAnomaly(results: readonly CheckResult[]): FoundAnomaly | undefined;
export function invalidInReadingOrder(results: readonly CheckResult[]): CheckResult[];
export function likelyCause(results: readonly CheckResult[], history: History): Anomaly | undefined;
export function withLikelyCause(results: readonly CheckResult[], history: History): CheckResult[];
export {};
}
declare module 'released/core/verdict/lost-witness' {
import type { History } from 'released/core/history/history';
import type { Anomaly } from 'released/core/verdict/verdict';
export function hasLostWitness({ ops }: Anomaly, history: History): boolean;
}
declare module 'released/core/verdict/run-result' {
import type { FaultRecord } from 'released/core/faults/faults';
import type { Fingerprint } from 'released/core/fingerprint';
import type { RecoveryNotes } from 'released/core/liveness/declared-bounds';
import type { NodeOutage } from 'released/core/outage';
import type { Scenario } from 'released/core/scenario';
import type { Reason } from 'released/core/verdict/reason';
import type { RunEvidence } from 'released/core/verdict/run-evidence';
import type { CheckResult, Verdict } from 'released/core/verdict/verdict';
export const RESULT_VERSION = 1;
export interface Counts {
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
}
export interface Provenance {
    readonly faultline: string;
    readonly node: string;
    readonly platform: string;
    readonly git: string | null;
    readonly startedAt: string;
}
export interface RunResult extends RecoveryNotes {
    readonly version: typeof RESULT_VERSION;
    readonly valid: Verdict;
    readonly reasons: readonly string[];
    readonly causes?: readonly Reason[];
    readonly evidence?: RunEvidence;
    readonly warnings?: readonly string[];
    readonly scenario: Scenario;
    readonly traceHash: string | null;
    readonly counts: Counts;
    readonly faults: readonly FaultRecord[];
    readonly outages?: readonly NodeOutage[] | undefined;
    readonly results: readonly CheckResult[];
    readonly durationMs: number;
    readonly wallMs: number;
    readonly reproduce: string;
    readonly provenance: Provenance;
    readonly fingerprint?: Fingerprint;
    readonly diskModel?: number;
}
}
declare module 'released/core/outage' {
import type { NodeId } from 'released/core/node';
import type { NodeEvent } from 'released/core/node-event';
export interface NodeOutage {
    readonly node: NodeId;
    readonly fromMs: number;
    readonly untilMs: number | null;
}
export class OutageLog {
    add({ kind, node, timeNs }: NodeEvent): void;
    before(endMs: number): NodeOutage[];
}
}
declare module 'released/core/verdict/reason' {
import type { Verdict } from 'released/core/verdict/verdict';
export type ReasonCode = 'anomaly' | 'inconclusive' | 'only-rejected' | 'untested' | 'not-ready' | 'no-response' | 'nothing-succeeded' | 'not-recovered' | 'idle-nemesis' | 'idle-trigger' | 'missed-aim' | 'interrupted' | 'incomplete' | 'no-replay' | 'recorded-unknown' | 'diagnostic' | 'seed-error' | 'unconfirmed' | 'missing-seeds' | 'unmet-assertion' | 'unproven-fix';
export interface Reason {
    readonly code: ReasonCode;
    readonly message: string;
    readonly subject?: string;
}
export interface Reasoned {
    readonly valid: Verdict;
    readonly causes: readonly Reason[];
    readonly reasons: readonly string[];
}
export function reasoned(causes: readonly Reason[]): Reasoned;
export function isFinding({ code }: Reason): boolean;
export function isIdle({ code }: Reason): boolean;
export function subjectsOf(causes: readonly Reason[], wanted: ReasonCode): string[];
}
declare module 'released/core/verdict/run-evidence' {
import type { Accesses } from 'released/core/history/access';
import type { EgressEvidence } from 'released/core/verdict/egress';
import type { TimeSpan } from 'released/core/verdict/verdict';
export interface RunEvidence {
    readonly historyLines: number;
    readonly logLines: number;
    readonly isExternal: boolean;
    readonly nemeses?: readonly string[];
    readonly accesses?: Accesses;
    readonly notation?: string;
    readonly notReady?: string;
    readonly interrupted?: true;
    readonly isAborted?: true;
    readonly incomplete?: string;
    readonly heldUp?: string;
    readonly starved?: readonly TimeSpan[];
    readonly fittedRate?: number;
    readonly egress?: EgressEvidence;
    readonly undecodedLinks?: readonly {
        readonly from: string;
        readonly to: string;
        readonly port: number;
    }[];
    readonly userFileCopies?: string | null;
    readonly replayDifference?: string;
    readonly recordedReasons?: readonly string[];
    readonly lastWords?: readonly string[];
}
}
declare module 'released/core/verdict/warnings' {
import type { CheckResult, Verdict } from 'released/core/verdict/verdict';
export const LIVENESS_ONLY = "only liveness was checked";
export const UNSYNCED_DATA = "unsynced-data";
export function isLivenessOnly(warnings?: readonly string[]): boolean;
export function checkerWarnings(valid: Verdict, results: readonly CheckResult[]): string[];
export function singleRunWarnings(valid: Verdict, results: readonly CheckResult[]): string[];
}
declare module 'released/core/wording' {
export function counted(count: number, noun: string, plural?: string): string;
export function listed(items: readonly unknown[], ifEmpty?: string): string;
export function clipped(text: string, charsMax: number): string;
export function clippedToFit(text: string, charsMax: number): string;
}
declare module 'released/env/assertions/ambient' {
import { type AssertionKind } from 'released/core/assertion';
import { type AssertionSink, type Assertions } from 'released/env/assertions/reporter';
export function enterProgram(sink: AssertionSink | null): AssertionSink | null;
export function asProgram<T>(sink: AssertionSink, fn: () => T): T;
export function withAssertionSink<T>(sink: AssertionSink, fn: () => T): T;
export const always: Assertions['always'];
export const sometimes: Assertions['sometimes'];
export const reachable: Assertions['reachable'];
export const unreachable: Assertions['unreachable'];
export function declareAssertion(kind: AssertionKind, message: string): void;
}
declare module 'released/env/durable/capture' {
export interface Capture {
    readonly since: number;
    next(): Uint8Array | null;
    close(): void;
}
export function wholeCapture(bytes: Uint8Array): Capture;
}
declare module 'released/env/durable/checkpoints/checkpoint' {
import type { Reader } from 'released/env/wire/reader';
import type { Writer } from 'released/env/wire/writer';
export interface Checkpoint {
    readonly number: number;
    readonly header: Uint8Array;
    readonly bytes: number;
    readonly sum: number;
}
export function writeCheckpoint(checkpoint: Checkpoint, to: Writer): void;
export function readCheckpoint(from: Reader): Checkpoint;
}
declare module 'released/env/durable/checkpoints/checkpoint-source' {
import type { Disk, DiskRead } from 'released/env/disk';
import type { Checkpoint } from 'released/env/durable/checkpoints/checkpoint';
import type { CheckpointFiles } from 'released/env/durable/checkpoints/checkpoint-files';
import type { Manifest } from 'released/env/durable/checkpoints/manifest';
export class CheckpointSource {
    readonly checkpoint: Checkpoint;
    constructor(disk: Disk, files: CheckpointFiles, { checkpoint, file }: Manifest);
    read(offset: number, length: number, done: DiskRead): void;
    close(): void;
}
}
declare module 'released/env/durable/checkpoints/checkpoint-files' {
import type { Disk, DiskDone } from 'released/env/disk';
import { type Manifest } from 'released/env/durable/checkpoints/manifest';
export class CheckpointFiles {
    constructor(disk: Disk, name: string);
    file(number: number): string;
    newFile(number: number): string;
    newNumber(): number;
    recover(done: (manifest: Manifest | null) => void): void;
    keep(manifest: Manifest, done: DiskDone): void;
    hold(number: number): void;
    release(number: number): void;
}
}
declare module 'released/env/durable/checkpoints/manifest' {
import { type Checkpoint } from 'released/env/durable/checkpoints/checkpoint';
export interface Manifest {
    readonly checkpoint: Checkpoint;
    readonly file: number;
    readonly fullBytes: number;
}
export function encodeManifest({ checkpoint, file, fullBytes }: Manifest): Uint8Array;
export function decodeManifest(bytes: Uint8Array): Manifest;
}
declare module 'released/env/durable/checkpoints/incoming-checkpoint' {
import type { Disk } from 'released/env/disk';
import type { Checkpoint } from 'released/env/durable/checkpoints/checkpoint';
import type { CheckpointFiles } from 'released/env/durable/checkpoints/checkpoint-files';
export class IncomingCheckpoint {
    readonly checkpoint: Checkpoint;
    readonly number: number;
    readonly file: string;
    constructor(disk: Disk, files: CheckpointFiles, checkpoint: Checkpoint);
    get received(): number;
    get isComplete(): boolean;
    write(offset: number, range: Uint8Array): void;
}
}
declare module 'released/env/durable/checkpoints/part-stream' {
export type PartConsumer = (part: Uint8Array) => void;
export class PartStream {
    sum: number;
    bytes: number;
    constructor(take: PartConsumer);
    get isWhole(): boolean;
    push(piece: Uint8Array): boolean;
    takeWhole(range: Uint8Array): number | null;
}
export function partBytes(range: Uint8Array, at: number): number;
}
declare module 'released/env/durable/checkpoints/part-writer' {
export const PART_HEADER_BYTES = 12;
export interface PartsEnd {
    readonly file: string;
    readonly bytes: number;
    readonly sum: number;
}
export class PartWriter {
    sum: number;
    constructor(sum: number);
    add(part: Uint8Array): void;
    get size(): number;
    take(): Uint8Array;
}
}
declare module 'released/env/durable/checkpoints' {
import type { DiskError } from 'released/env/disk';
import type { Capture } from 'released/env/durable/capture';
import type { Checkpoint } from 'released/env/durable/checkpoints/checkpoint';
import { CheckpointSource } from 'released/env/durable/checkpoints/checkpoint-source';
import { IncomingCheckpoint } from 'released/env/durable/checkpoints/incoming-checkpoint';
import type { DurableEnv } from 'released/env/durable/journal';
export interface CheckpointsOptions {
    readonly name: string;
    readonly isPaced?: boolean;
    onDiskError(operation: string, error: DiskError): void;
}
export interface NewCheckpoint {
    readonly number: number;
    readonly header: Uint8Array;
    readonly capture: Capture;
}
export class Checkpoints {
    constructor(env: DurableEnv, options: CheckpointsOptions);
    get current(): Checkpoint | null;
    get isSaving(): boolean;
    get since(): number;
    load(restore: (part: Uint8Array) => void, done: (checkpoint: Checkpoint | null) => void): void;
    save({ number, header, capture }: NewCheckpoint, saved: () => void): void;
    open(): CheckpointSource;
    receive(checkpoint: Checkpoint): IncomingCheckpoint;
    adopt(incoming: IncomingCheckpoint, done: (isAdopted: boolean) => void): void;
}
}
declare module 'released/env/durable/journal' {
import type { Env } from 'released/env/env';
import { Writer } from 'released/env/wire/writer';
import type { JournalOwner } from 'released/env/durable/journal/owner';
export type DurableEnv = Pick<Env<never>, 'id' | 'disk' | 'after' | 'monotonic' | 'log'>;
export interface JournalOptions {
    readonly name: string;
    readonly segmentBytes: number;
    readonly preallocateFromBytes?: number;
    readonly owner: JournalOwner;
}
export class Journal {
    constructor(env: DurableEnv, { name, segmentBytes, preallocateFromBytes, owner }: JournalOptions);
    get position(): number;
    get durable(): number;
    get bytes(): number;
    recover(done: () => void, after?: number | null): void;
    record(): Writer;
    flush(): void;
    dropBefore(position: number): void;
}
}
declare module 'released/env/durable/journal/owner' {
import type { DiskError } from 'released/env/disk';
import type { Reader } from 'released/env/wire/reader';
import type { Writer } from 'released/env/wire/writer';
export interface JournalOwner {
    writePreamble?(to: Writer): void;
    readPreamble?(from: Reader): void;
    readRecord(from: Reader, position: number): void;
    onDurable(): void;
    onDiskError(operation: string, error: DiskError): void;
}
}
declare module 'released/env/durable/corrupt-file' {
export class CorruptFileError extends Error {
    readonly name = "CorruptFileError";
}
}
declare module 'released/env/durable/crc32' {
export function crc32(bytes: Uint8Array, start?: number, end?: number): number;
}
declare module 'released/env/durable/durable-state' {
import type { DiskError } from 'released/env/disk';
import type { Reader } from 'released/env/wire/reader';
import type { Writer } from 'released/env/wire/writer';
import type { Capture } from 'released/env/durable/capture';
import { type DurableEnv } from 'released/env/durable/journal';
export interface StateOwner {
    restore(part: Uint8Array): void;
    readRecord(from: Reader, position: number): void;
    capture(since: number): Capture;
    onDurable(): void;
    onDiskError(operation: string, error: DiskError): void;
}
export interface DurableStateOptions {
    readonly name: string;
    readonly segmentBytes: number;
    readonly owner: StateOwner;
}
export class DurableState {
    constructor(env: DurableEnv, { name, segmentBytes, owner }: DurableStateOptions);
    get position(): number;
    get durable(): number;
    recover(done: () => void): void;
    record(): Writer;
    flush(): void;
}
}
declare module 'released/env/durable/in-order' {
import type { DiskDone } from 'released/env/disk';
export type DiskStep = (done: DiskDone) => void;
export function inOrder(steps: readonly DiskStep[], done: DiskDone): void;
}
declare module 'released/env/durable/lsm-store' {
import type { DurableEnv } from 'released/env/durable/journal';
import type { Value } from 'released/env/durable/lsm/block';
import { Merge } from 'released/env/durable/lsm/merge';
export interface LsmStoreOptions {
    readonly name: string;
    bufferBytes(): number;
    onDamage(why: string): void;
}
export class LsmStore {
    position: readonly number[];
    constructor(env: DurableEnv, options: LsmStoreOptions);
    open(done: () => void): void;
    create(done: () => void): void;
    close(): void;
    peek(key: string): Value | undefined;
    get(key: string, done: (value: Value) => void): void;
    scan(from?: string): Merge;
    get indexBytes(): number;
    put(key: string, value: Value): void;
    commit(position: readonly number[]): void;
    flush(): void;
    get isFull(): boolean;
    awaitRoom(done: () => void): void;
}
}
declare module 'released/env/durable/lsm/block' {
import { Reader } from 'released/env/wire/reader';
import type { Writer } from 'released/env/wire/writer';
export type Value = Uint8Array | null;
export function appendValue(value: Value, to: Writer): void;
export function takeValue(from: Reader, bytes: Uint8Array): Value;
export function keysOf(block: Uint8Array): string[];
export function findInBlock(block: Uint8Array, key: Uint8Array): Value | undefined;
}
declare module 'released/env/durable/lsm/merge' {
import type { DurableEnv } from 'released/env/durable/journal';
import type { Value } from 'released/env/durable/lsm/block';
export interface Cursor {
    readonly key: string | null;
    readonly value: Value;
    readonly hasNextPage: boolean;
    advance(): void;
    readPage(done: () => void): void;
    close(): void;
}
export class Merge {
    constructor(env: Pick<DurableEnv, 'after'>, cursors: readonly Cursor[]);
    step(visit: (key: string, value: Value) => void, done: (isEnd: boolean) => void, limit?: number): void;
    close(): void;
}
}
declare module 'released/env/durable/numbered-file' {
export function numberedFile(name: string, number: number, suffix?: string): string;
export function numbersOf(files: readonly string[], name: string, suffix?: string): number[];
}
declare module 'released/env/durable/persistence' {
import type { DiskDone, DiskError } from 'released/env/disk';
import type { DurableEnv } from 'released/env/durable/journal';
export interface PersistenceOptions {
    readonly journal: string;
    onDiskError(operation: string, error: DiskError): void;
}
export class Persistence {
    constructor(env: Pick<DurableEnv, 'after' | 'log'>, options: PersistenceOptions);
    get hasStopped(): boolean;
    stop(): void;
    persist(operation: string, attempt: (answer: DiskDone) => void, then: () => void): void;
    fail(operation: string, error: DiskError): void;
}
}
declare module 'released/env/durable/replace-file' {
import type { Disk, DiskDone } from 'released/env/disk';
export function replaceFile(disk: Disk, file: string, bytes: Uint8Array, done: DiskDone): void;
export interface FileEnd {
    readonly file: string;
    readonly offset: number;
    readonly bytes: Uint8Array;
}
export function writeEnd(disk: Disk, { file, offset, bytes }: FileEnd, done: DiskDone): void;
}
declare module 'released/env/scoped-env' {
import type { Env } from 'released/env/env';
export interface Scope<Inner, Outer> {
    readonly files: string;
    wrap(message: Inner): Outer;
}
export function scopedEnv<Inner, Outer>(env: Env<Outer>, scope: Scope<Inner, Outer>): Env<Inner>;
}
declare module 'released/env/wire/fields' {
import type { Codec } from 'released/env/wire/codec';
export const uint: Codec<number>;
export const float: Codec<number>;
export const word: Codec<number>;
export const flag: Codec<boolean>;
export const text: Codec<string>;
export const bytes: Codec<Uint8Array>;
export function orNull<T>(codec: Codec<T>): Codec<T | null>;
export function oneOf<T extends string>(words: readonly T[]): Codec<T>;
export function list<T>(item: Codec<T>): Codec<readonly T[]>;
type Fields<T> = {
    readonly [Name in keyof T]: Codec<T[Name]>;
};
export function record<T extends object>(fields: Fields<T>): Codec<T>;
type Kinds<T extends {
    readonly kind: string;
}> = {
    readonly [Kind in T['kind']]: Codec<Omit<Extract<T, {
        readonly kind: Kind;
    }>, 'kind'>>;
};
export function union<T extends {
    readonly kind: string;
}>(kinds: Kinds<T>): Codec<T>;
export {};
}
declare module 'released/env/wire/utf8' {
export function utf8Of(text: string): Uint8Array;
export function textOfUtf8(bytes: Uint8Array, start?: number, end?: number): string;
}
declare module 'released/env/wire/value-codec' {
import type { Codec } from 'released/env/wire/codec';
import { type Reader } from 'released/env/wire/reader';
import type { Writer } from 'released/env/wire/writer';
export function writeValue(value: unknown, to: Writer): void;
export function writeListHead(length: number, to: Writer): void;
export function readListHead(from: Reader): number | null;
export function readValue(from: Reader, depth?: number): unknown;
export function valueCodec<M>(): Codec<M>;
}
declare module 'released/roles/index' {
import type { ReadyMadeName } from 'released/target/target-description';
import { mariadb } from 'released/roles/mariadb';
import type { DatabaseRoleOptions, ReadyMadeRole } from 'released/roles/options';
import { postgres } from 'released/roles/postgres';
import { redis } from 'released/roles/redis';
export type { DatabaseRoleOptions, ReadyMadeRole, RoleConfig, RoleOptions } from 'released/roles/options';
export { withPostgres } from 'released/roles/postgres';
export { mariadb, postgres, redis };
export const READY_MADE: Readonly<Record<ReadyMadeName, (options: DatabaseRoleOptions) => ReadyMadeRole>>;
}
declare module 'released/target/target-description' {
import type { RecoveryDeclaration } from 'released/core/liveness/declared-bounds';
import type { ClientDescription } from 'released/target/client-description';
import type { ClientCommand, Installation, ServerCommand, ServerRole } from 'released/target/server-target';
type Scalar = string | number | boolean;
export type Words = string | readonly Scalar[];
export interface NodeDescription extends Pick<ServerRole, 'count' | 'ports' | 'after' | 'image' | 'restart'>, Pick<ServerCommand, 'files' | 'refusesRoot' | 'runtime' | 'nativeFallback' | 'disk' | 'tornSectors'> {
    readonly run: Words;
    readonly beside?: readonly Words[];
    readonly prepare?: readonly Words[];
    readonly environment?: Readonly<Record<string, Scalar>>;
    readonly ready?: string;
    readonly startTimeoutS?: number;
    readonly readyTimeoutS?: number;
}
export type ReadyMadeName = 'postgres' | 'mariadb' | 'redis';
export interface ReadyMadeDescription extends Pick<NodeDescription, 'count' | 'after' | 'restart' | 'startTimeoutS' | 'readyTimeoutS'> {
    readonly use: ReadyMadeName;
    readonly schema?: string;
    readonly schemaFile?: string;
    readonly database?: string;
    readonly config?: Readonly<Record<string, Scalar | readonly string[]>>;
    readonly port?: number;
}
export interface NodeList {
    readonly each: string;
    readonly join?: string;
    readonly role?: string;
    readonly others?: boolean;
}
export interface SettingDescription {
    readonly default: string | number;
    readonly doc?: string;
    readonly choices?: readonly (string | number)[];
}
export interface TargetDescription extends Partial<Omit<NodeDescription, 'after' | 'image'>>, RecoveryDeclaration {
    readonly name?: string;
    readonly summary?: string;
    readonly roles?: Readonly<Record<string, NodeDescription | ReadyMadeDescription>>;
    readonly clientRole?: string;
    readonly install?: Installation;
    readonly lists?: Readonly<Record<string, NodeList>>;
    readonly settings?: Readonly<Record<string, string | number | SettingDescription>>;
    readonly survivesLostDisks?: boolean;
    readonly privateRoot?: boolean;
    readonly mayChange?: readonly string[];
    readonly tests?: Words;
    readonly clients: Readonly<Record<string, ClientDescription | ClientCommand>>;
}
export {};
}
declare module 'released/roles/mariadb' {
import { type DatabaseRoleOptions, type ReadyMadeRole } from 'released/roles/options';
export function mariadb(options?: DatabaseRoleOptions): ReadyMadeRole;
}
declare module 'released/roles/options' {
import type { ServerNode, ServerRole } from 'released/target/server-target';
export type RoleConfig = Readonly<Record<string, string | number | boolean | readonly string[]>>;
export interface RoleOptions {
    readonly config?: RoleConfig | ((node: ServerNode) => RoleConfig);
    readonly port?: number;
}
export interface DatabaseRoleOptions extends RoleOptions {
    readonly schema?: string;
    readonly schemaFile?: string | URL;
    readonly database?: string;
}
export type ReadyMadeRole = ServerRole & Required<Pick<ServerRole, 'install' | 'ports' | 'ready' | 'restart' | 'url'>>;
export const ROLE_OPTIONS: readonly string[];
export const DATABASE_OPTIONS: readonly string[];
export function reject(role: string, problem: string): never;
export function checkOptions(role: string, options: DatabaseRoleOptions, known: readonly string[]): void;
export interface Dialect {
    readonly role: string;
    readonly defaults: RoleConfig;
    readonly reserved: readonly string[];
    readonly booleans: readonly [no: string, yes: string];
    canonical(name: string): string;
}
export function configOf({ role, defaults, reserved, booleans, canonical }: Dialect, { config }: RoleOptions, node: ServerNode): (readonly [name: string, value: string])[];
export function schemaFiles(role: string, { schema, schemaFile }: DatabaseRoleOptions): Record<string, string>;
}
declare module 'released/roles/postgres' {
import type { CommandLine } from 'released/target/server-target';
import { type DatabaseRoleOptions, type ReadyMadeRole } from 'released/roles/options';
export function withPostgres(argv: CommandLine): CommandLine;
export function postgres(options?: DatabaseRoleOptions): ReadyMadeRole;
}
declare module 'released/roles/redis' {
import { type ReadyMadeRole, type RoleOptions } from 'released/roles/options';
export function redis(options?: RoleOptions): ReadyMadeRole;
}
declare module 'released/target/compose-target' {
import type { RecoveryDeclaration } from 'released/core/liveness/declared-bounds';
import type { ClientDescription } from 'released/target/client-description';
import type { ServerTarget } from 'released/target/server-target';
type Shared = 'name' | 'workloads' | 'setUp' | 'role' | 'errors' | 'settings' | 'readyTimeoutS' | 'readClock' | 'survivesLostDisks';
export interface ComposeTarget<Description extends ClientDescription = never> extends Pick<ServerTarget, Shared>, RecoveryDeclaration {
    readonly summary?: string;
    readonly clients: ServerTarget<Description>['clients'];
    readonly compose: string | readonly string[];
    readonly environment?: Readonly<Record<string, string>>;
    readonly upgrade?: string | Readonly<Record<string, string>>;
    readonly clientService?: string;
}
export {};
}
declare module 'released/target/manifests-target' {
import type { RecoveryDeclaration } from 'released/core/liveness/declared-bounds';
import type { GivenClients, ServerTarget } from 'released/target/server-target';
type Shared = 'name' | 'workloads' | 'setUp' | 'role' | 'errors' | 'settings' | 'readyTimeoutS';
export interface ManifestsTarget extends Pick<ServerTarget, Shared>, RecoveryDeclaration {
    readonly summary?: string;
    readonly manifests: string | readonly string[];
    readonly clients?: GivenClients;
    readonly clientService?: string;
    readonly startTimeoutS?: number | string;
    readonly waitForSetup?: boolean;
    readonly egress?: 'allow' | 'block';
    readonly omit?: readonly string[];
    readonly share?: readonly string[];
    readonly verbatim?: readonly string[];
}
export {};
}
declare module 'released/target/unloaded' {
import type { NodeId } from 'released/core/node';
import type { Settings } from 'released/core/setting';
import type { MaelstromTarget } from 'released/target/maelstrom-target';
import type { AnyTarget, Installation, LoadedComposeTarget, NodeLayout, ServerTarget } from 'released/target/server-target';
import type { Target } from 'released/target/target';
export function isServerTarget(target: AnyTarget): target is ServerTarget;
export function isMaelstromTarget(target: AnyTarget): target is MaelstromTarget;
export function isComposeTarget(target: AnyTarget): target is LoadedComposeTarget;
export function layoutOf(target: AnyTarget, count: number, settings?: Settings): readonly NodeLayout[];
export function clientNodesOf(target: AnyTarget, count: number): NodeId[];
export function installationOf(target: AnyTarget): Installation;
export function serverTarget(target: AnyTarget): ServerTarget;
export function programTarget(target: AnyTarget): Target;
}
declare module 'released/views/metrics' {
import type { CheckResult } from 'released/core/verdict/verdict';
export type Metrics = Readonly<Partial<Record<MetricName, number>>>;
export const METRICS: {
    readonly okPerSecond: {
        readonly doc: 'operations that succeeded per second';
        readonly better: 'more';
    };
    readonly latencyMsP50: {
        readonly doc: 'latency, median, ms';
        readonly better: 'less';
    };
    readonly latencyMsP99: {
        readonly doc: 'latency, 99th percentile, ms';
        readonly better: 'less';
    };
    readonly recoveryMs: {
        readonly doc: 'longest time from the end of a fault to the next success, ms';
        readonly better: 'less';
    };
};
export type MetricName = keyof typeof METRICS;
export const METRIC_NAMES: readonly MetricName[];
export function metricsOf(results: readonly CheckResult[]): Metrics;
export function medians(all: readonly Metrics[]): Metrics;
export function trendWith(trend: readonly Metrics[], metrics: Metrics): Metrics[];
export interface MetricChange {
    readonly name: MetricName;
    readonly from: number;
    readonly to: number;
    readonly isWorse: boolean;
}
export function changesIn(trend: readonly Metrics[]): MetricChange[];
export const FIGURES: {
    readonly okPerSecond: {
        readonly doc: 'operations that succeeded per second';
        readonly better: 'more';
    };
    readonly latencyMsP50: {
        readonly doc: 'latency, median, ms';
        readonly better: 'less';
    };
    readonly latencyMsP99: {
        readonly doc: 'latency, 99th percentile, ms';
        readonly better: 'less';
    };
    readonly recoveryMs: {
        readonly doc: 'longest time from the end of a fault to the next success, ms';
        readonly better: 'less';
    };
};
}
declare module 'released/views/node-spans' {
import type { FaultRecord } from 'released/core/faults/faults';
import { type History } from 'released/core/history/history';
import type { LogLine } from 'released/core/log-line';
import type { NodeOutage } from 'released/core/outage';
export type NodeSpanKind = 'leader' | 'candidate' | 'down' | 'paused' | 'clock';
export interface NodeSpan {
    readonly node: string;
    readonly fromMs: number;
    readonly untilMs: number;
    readonly kind: NodeSpanKind;
    readonly label: string;
    readonly group?: string | undefined;
    readonly term?: string | undefined;
}
export interface NodeSources {
    readonly history: History;
    readonly logs: readonly LogLine[];
    readonly faults: readonly FaultRecord[];
    readonly outages?: readonly NodeOutage[] | undefined;
    readonly exits?: readonly {
        readonly node: string;
        readonly atMs: number;
    }[];
    readonly endMs: number;
}
export function nodeSpansOf(sources: NodeSources): NodeSpan[];
}
declare module 'released/views/probes' {
import type { Counts, RunResult } from 'released/core/verdict/run-result';
export function probesOf({ results }: Pick<RunResult, 'results'>): Counts | undefined;
export function probesOfAll(seeds: readonly {
    readonly probes?: Counts;
}[]): Counts | undefined;
}
declare module 'released/views/recovery' {
import type { RecoveryNotes, SlowRecovery } from 'released/core/liveness/declared-bounds';
export function recoveryWarnings({ slowestRecovery: slow, untestedBounds }: RecoveryNotes): string[];
export function warningsBesideSlowRecovery({ warnings, slowestRecovery, }: RecoveryNotes & {
    readonly warnings?: readonly string[] | undefined;
}): string[];
export function slowRecoveryText({ seed, durationMs, isLowerBound, part, error }: SlowRecovery): string;
}
declare module 'released/views/report' {
import type { LogLine } from 'released/core/cluster';
import type { History } from 'released/core/history/history';
import type { MaybePromise } from 'released/core/maybe-promise';
import type { RunResult } from 'released/core/verdict/run-result';
import type { RunSteps } from 'released/views/steps';
export interface ReportInput {
    readonly result: RunResult;
    readonly history: History;
    readonly logs: readonly LogLine[];
    readonly dir?: string;
    readonly source?: HistorySource;
    readonly cause?: Cause;
    readonly explained?: ExplainedRun;
    readonly conclusion?: readonly string[];
    readonly messages?: LamportDiagram;
}
export type ExplainedRun = Pick<ReportInput, 'history' | 'logs'> & Pick<RunResult, 'faults' | 'results' | 'outages'>;
export interface Cause {
    readonly conclusion?: readonly string[];
    readonly diagnosis?: {
        readonly stage: string;
        readonly defect: string;
    };
    readonly originalConclusion?: readonly string[];
    readonly simulatedRun?: string;
    readonly simulatedConclusion?: readonly string[];
    readonly isPreliminary?: true;
    readonly summary: string;
    readonly firstViolation?: FirstViolation | null;
    readonly reproduce?: string;
    readonly findings: readonly string[];
    readonly curve: readonly {
        readonly atMs: number;
        readonly failing: number;
        readonly futures: number;
    }[];
    readonly decided?: {
        readonly fromMs: number;
        readonly toMs: number;
    } | null;
    readonly story: LamportDiagram;
    readonly anomaly?: string;
    readonly advice?: readonly string[];
    readonly steps?: RunSteps;
    readonly twin?: PassingRunDiagram | null;
    readonly suspects?: readonly Suspect[];
    readonly basis?: string;
}
export interface FirstViolation {
    readonly kind: string;
    readonly type: string;
    readonly message: string;
    readonly steps: readonly string[];
    readonly atMs: number;
    readonly invariant?: {
        readonly text: string;
        readonly time: string;
        readonly nodes: readonly string[];
    };
}
export interface Suspect {
    readonly name: string;
    readonly place: string;
    readonly evidence: string;
    readonly source: readonly string[];
}
export interface PassingRunDiagram {
    readonly partsMs: number;
    readonly sentences: readonly string[];
    readonly rows: readonly DiagramRow[];
}
export interface LamportDiagram {
    readonly lanes: readonly string[];
    readonly leftOut: number;
    readonly leftOutOfAll?: number;
    readonly rows: readonly DiagramRow[];
}
export type Detail = 'outline' | 'steps' | 'all';
export interface DiagramRow {
    readonly kind: 'operation' | 'result' | 'fault' | 'crash' | 'start' | 'sync' | 'message' | 'said';
    readonly detail?: Detail;
    readonly atMs: number;
    readonly lanes: readonly string[];
    readonly text: string;
    readonly isWitness?: true;
    readonly arrivesMs?: number;
    readonly node?: string;
    readonly isIndeterminate?: true;
    readonly isStopped?: true;
    readonly hit?: readonly string[];
    readonly down?: readonly string[];
}
export type Story = LamportDiagram;
export type StoryRow = DiagramRow;
export type TwinStory = PassingRunDiagram;
export type SuspectStory = Suspect;
export interface HistorySource {
    readonly file: string;
    readonly notes: readonly string[];
}
export interface ChartFile {
    readonly name: string;
    readonly svg: string;
    readonly png: Uint8Array;
}
export interface ReportPlugin {
    readonly name: string;
    readonly summary: string;
    readonly fileName: string;
    render(input: ReportInput): MaybePromise<string>;
    headline?(input: ReportInput): MaybePromise<string | null>;
    charts?(input: ReportInput): MaybePromise<readonly ChartFile[]>;
}
}
declare module 'released/views/steps' {
export interface RunSteps {
    readonly steps: readonly Step[];
    readonly frames: readonly SourceFrame[];
    readonly addresses: readonly {
        readonly node: string;
        readonly address: string;
    }[];
    readonly omitted: number;
    readonly limits?: readonly string[];
}
export interface WitnessCalls {
    readonly anomaly: string;
    readonly steps: RunSteps;
    readonly conclusion?: readonly string[];
    readonly diagnosis?: {
        readonly stage: string;
        readonly defect: string;
    };
}
export interface Step {
    readonly kind: 'operation' | 'result' | 'fault' | 'start' | 'stop' | 'loss' | 'message' | 'receipt' | 'file' | 'log';
    readonly atMs: number;
    readonly lanes: readonly string[];
    readonly title: string;
    readonly body?: string;
    readonly parametersAt?: number;
    readonly response?: string;
    readonly notes?: readonly string[];
    readonly receivedMs?: number | null;
    readonly repeats?: {
        readonly count: number;
        readonly untilMs: number;
        readonly last?: string;
    };
    readonly isRoutine?: true;
    readonly isHeal?: true;
    readonly operation?: number | undefined;
    readonly f?: string;
    readonly isWitness?: true;
    readonly isFolded?: true;
    readonly isDecisive?: true;
    readonly emphasis?: 'main' | 'cited' | 'related';
    readonly laterResponse?: string;
    readonly mishap?: 'failed' | 'lost' | 'prevented' | undefined;
    readonly stack?: readonly number[];
    readonly site?: number;
}
export interface SourceFrame {
    readonly file: string;
    readonly line: number;
    readonly name: string;
    readonly excerpt?: {
        readonly firstLine: number;
        readonly lines: readonly string[];
    };
}
export function isLandmark({ kind, body }: Pick<Step, 'kind' | 'body'>): boolean;
export function isCited({ emphasis }: Pick<Step, 'emphasis'>): boolean;
export function splitParameters(body: string, at?: number): [statement: string, parameters: string];
export function symbolLegend(texts: readonly string[]): string[];
}
declare module 'released/views/run-summary' {
import type { NodeId } from 'released/core/node';
import type { Verdict } from 'released/core/verdict/verdict';
export interface LatencyQuantiles {
    readonly p50: number;
    readonly p99: number;
}
export interface RunSummary {
    readonly name: string;
    readonly startedAt: string;
    readonly valid: Verdict | null;
    readonly isRunning: boolean;
    readonly reason: string | null;
    readonly anomalies: readonly string[];
    readonly scenarioId: string;
    readonly target: string;
    readonly workload: string;
    readonly bug: string | null;
    readonly nemeses: readonly string[];
    readonly on: string;
    readonly nodes: number;
    readonly seed: number;
    readonly okPerSecond: number | null;
    readonly latencyMs: LatencyQuantiles | null;
    readonly recoveryMs: number | null;
    readonly durationMs: number | null;
    readonly wallMs: number | null;
    readonly reproduce: string | null;
    readonly hasReport: boolean;
}
export interface RunProgress {
    readonly atMs: number;
    readonly loadMs: number;
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
    readonly perSecond: readonly number[];
    readonly faults: readonly ActiveFault[];
    readonly silentMs: number;
}
export interface ActiveFault {
    readonly nemesis: string;
    readonly f: string;
    readonly nodes: readonly NodeId[];
    readonly atMs: number;
}
export type LatencyFigures = LatencyQuantiles;
}
declare module 'released/views/site' {
import type { MaybePromise } from 'released/core/maybe-promise';
import type { Scenario } from 'released/core/scenario';
import type { RunResult } from 'released/core/verdict/run-result';
import type { Verdict } from 'released/core/verdict/verdict';
import type { RunProgress, RunSummary } from 'released/views/run-summary';
import type { SuiteFailure, SuiteOutcome } from 'released/views/suite';
export interface VerdictCounts {
    readonly valid: number;
    readonly invalid: number;
    readonly unknown: number;
    readonly unfinished: number;
}
export interface ScenarioGroup {
    readonly id: string;
    readonly runs: readonly RunSummary[];
    readonly counts: VerdictCounts;
}
export interface FilterChoice {
    readonly value: string;
    readonly count: number;
}
export interface RunFacets {
    readonly text: string;
    readonly day: string;
    readonly filters: Readonly<Record<string, readonly string[]>>;
    readonly orders: Readonly<Record<string, string | number | null>>;
}
export interface RunSelection {
    readonly query: Readonly<Record<string, string>>;
    readonly choices: Readonly<Record<string, readonly FilterChoice[]>>;
    readonly runs: readonly RunSummary[];
    readonly counts: VerdictCounts;
    readonly total: number;
    readonly page: number;
    readonly pageCount: number;
}
export interface Alarm {
    readonly run: RunSummary;
    readonly since: VerdictCounts;
}
export interface Difference<T = unknown> {
    readonly name: string;
    readonly a: T | null;
    readonly b: T | null;
}
export interface RunComparison {
    readonly a: RunSummary;
    readonly b: RunSummary;
    readonly scenario: readonly Difference[];
    readonly figures: readonly Difference<number>[];
    readonly checkers: readonly Difference<Verdict>[];
    readonly faults: readonly Difference<number>[];
}
export interface RunFile {
    readonly path: string;
    readonly bytes: number;
}
export interface SuiteSummary extends Pick<SuiteOutcome, 'name' | 'startedAt' | 'valid'> {
    readonly directory: string;
    readonly failures: readonly Pick<SuiteFailure, 'subject' | 'type' | 'reason' | 'headline' | 'conclusion' | 'isNew' | 'isRelapse' | 'mayBeAnotherBug' | 'acknowledged'>[];
}
export type SitePage = {
    readonly kind: 'runs';
    readonly selection: RunSelection;
    readonly alarm: Alarm | null;
    readonly running: readonly RunSummary[];
    readonly suites?: readonly SuiteSummary[];
    readonly facets?: readonly RunFacets[];
} | {
    readonly kind: 'scenarios';
    readonly groups: readonly ScenarioGroup[];
} | {
    readonly kind: 'scenario';
    readonly group: ScenarioGroup;
} | {
    readonly kind: 'run';
    readonly run: RunSummary;
    readonly scenario: Scenario;
    readonly result: RunResult | null;
    readonly progress: RunProgress | null;
    readonly files: readonly RunFile[];
    readonly previous: RunSummary | null;
} | {
    readonly kind: 'comparison';
    readonly comparison: RunComparison;
}
 | {
    readonly kind: 'suite';
    readonly outcome: SuiteOutcome;
} | {
    readonly kind: 'trouble';
    readonly title: string;
    readonly sentence: string;
};
export interface PageLocation {
    readonly root: string;
    readonly isStatic: boolean;
    readonly runsDir: string;
}
export interface SitePlugin {
    readonly name: string;
    readonly summary: string;
    render(page: SitePage, location: PageLocation): MaybePromise<string>;
}
export type SitePlace = PageLocation;
}
declare module 'released/views/suite' {
import type { KeptBound, SlowRecovery } from 'released/core/liveness/declared-bounds';
import type { Verdict } from 'released/core/verdict/verdict';
import type { NemesisCoverage, NemesisPair, UnreachedSite } from 'released/views/coverage';
import type { MetricChange, Metrics } from 'released/views/metrics';
import type { FailureNeeds, SuiteHistory, TrackedFailure } from 'released/views/suite-history';
export const SUITE_VERSION = 1;
export interface SuiteCell {
    readonly id: string;
    readonly row: string;
    readonly column: string;
    readonly isRegression: boolean;
    readonly seeds: number | null;
    readonly drawsFaults?: boolean;
    readonly reproduce?: string | null;
}
export interface CellOutcome extends SuiteCell {
    readonly valid: Verdict;
    readonly reason: string | null;
    readonly warnings?: readonly string[];
    readonly slowestRecovery?: SlowRecovery;
    readonly keptBounds?: readonly KeptBound[];
    readonly ran: number;
    readonly failing?: number;
    readonly ownMs: number;
    readonly failure: string | null;
    readonly report?: string | null;
    readonly isNew?: boolean;
    readonly isAcknowledged?: boolean;
    readonly variants?: string;
    readonly trend: readonly Metrics[];
}
export type CellChange = MetricChange & {
    readonly cell: string;
};
export interface SuiteMatrix {
    readonly columns: readonly string[];
    readonly rows: readonly {
        readonly name: string;
        readonly cells: readonly (CellOutcome | null)[];
    }[];
}
export function ownCells({ cells, shard }: SuiteOutcome): readonly CellOutcome[];
export function matrixOf(outcomes: readonly CellOutcome[]): SuiteMatrix;
export interface ShrunkFailure {
    readonly size: string;
    readonly steps: readonly string[];
    readonly file: string;
    readonly report: string | null;
}
export interface SuiteFailure {
    readonly id: string;
    readonly subject: string;
    readonly checker: string;
    readonly type: string;
    readonly reason: string;
    readonly headline?: string;
    readonly conclusion?: readonly string[];
    readonly reproduce: string;
    readonly cells: readonly string[];
    readonly report: string | null;
    readonly shrunk: ShrunkFailure | null;
    readonly note: string | null;
    readonly since: string;
    readonly isNew: boolean;
    readonly lastGreen?: string | null;
    readonly lastPassed?: string | null;
    readonly greenNote?: string | null;
    readonly bisect?: string | null;
    readonly signature?: string;
    readonly needs?: FailureNeeds | null;
    readonly isRelapse?: boolean;
    readonly wronglyFixedIn?: string;
    readonly mayBeAnotherBug?: true;
    readonly newCells?: readonly string[];
    readonly acknowledged?: string | null;
}
export function bisectableOf({ lastGreen, lastPassed, report, shrunk, }: SuiteFailure): {
    run: string;
    good: string;
} | null;
export function isNews({ isNew, wronglyFixedIn, newCells, acknowledged }: SuiteFailure): boolean;
export function cellsWithOwnRun({ cells, failures }: SuiteOutcome): CellOutcome[];
export function trackedIn({ history }: SuiteOutcome, id: string): TrackedFailure | undefined;
export interface SuiteError {
    readonly where: string;
    readonly sentence: string;
    readonly reproduce: string | null;
    readonly isShard?: true;
}
export interface GoneFailure {
    readonly id: string;
    readonly subject: string;
    readonly title?: string;
    readonly checker?: string;
    readonly reason: string;
    readonly wasTested: boolean;
    readonly evidence?: string;
}
export interface SuiteCoverage {
    readonly subject: string;
    readonly nemeses: readonly NemesisCoverage[];
    readonly missedPairs: readonly NemesisPair[];
    readonly isMostlyDown: boolean;
}
export interface SuiteCodeCoverage {
    readonly kind: 'function' | 'catch';
    readonly total: number;
    readonly reached: number;
    readonly neverRan: readonly UnreachedSite[];
}
export interface SuiteOutcome {
    readonly version: typeof SUITE_VERSION;
    readonly name: string;
    readonly file?: string;
    readonly givenBudgetS?: number;
    readonly night: string;
    readonly shard?: {
        readonly number: number;
        readonly count: number;
    } | null;
    readonly git: string | null;
    readonly startedAt: string;
    readonly valid: Verdict;
    readonly cells: readonly CellOutcome[];
    readonly failures: readonly SuiteFailure[];
    readonly troubles: readonly SuiteError[];
    readonly warnings?: readonly string[];
    readonly slowestRecovery?: SlowRecovery;
    readonly previous: string | null;
    readonly gone: readonly GoneFailure[];
    readonly changes: readonly CellChange[];
    readonly totals: SuiteTotals;
    readonly coverage?: {
        readonly faults: readonly SuiteCoverage[];
        readonly code: readonly SuiteCodeCoverage[];
    };
    readonly history?: SuiteHistory;
}
export interface SuiteTotals {
    readonly seeds: number;
    readonly operations: number;
    readonly probes?: number;
    readonly faults: number;
    readonly ownMs: number;
}
export type SuiteTrouble = SuiteError;
}
declare module 'released/views/coverage' {
import type { FileCoverage } from 'released/core/code-coverage';
import type { FileCallCounts } from 'released/core/file-calls';
import type { ProgramCoverage } from 'released/core/function-watch';
import type { NodeFacts } from 'released/core/node-facts';
export interface NemesisCoverage {
    readonly name: string;
    readonly faults: number;
    readonly ok: number;
}
export type NemesisPair = readonly [string, string];
export interface FaultCoverage {
    readonly nemeses: readonly NemesisCoverage[];
    readonly pairs: readonly NemesisPair[];
    readonly underFaultsMs: number;
    readonly downMs: number;
}
export interface WriteCoverage {
    readonly invoked: number;
    readonly served: number;
    readonly first?: {
        readonly afterStartMs: number;
        readonly waitMs: number;
        readonly followsFault: boolean;
    };
}
export interface SeedCoverage extends FaultCoverage {
    readonly writes?: WriteCoverage;
    readonly warmUpMs?: number;
    readonly checkers?: readonly string[];
    readonly nodeFacts?: readonly NodeFacts[];
    readonly fileCalls?: FileCallCounts;
    readonly code?: readonly FileCoverage[];
    readonly programs?: readonly ProgramCoverage[];
}
export interface CoveredSite {
    readonly line: number;
    readonly name: string;
    readonly seeds: number;
}
export interface CoveredFile {
    readonly file: string;
    readonly functions: readonly CoveredSite[];
    readonly catches: readonly CoveredSite[];
    readonly lines: readonly (readonly [line: number, seeds: number])[];
}
export interface CoveredProgram {
    readonly file: string;
    readonly total: number;
    readonly ran: number;
    readonly neverRan: readonly {
        readonly name: string;
        readonly file?: string;
        readonly line?: number;
    }[];
    readonly unmeasured?: 'disturbed' | 'no-functions';
}
export interface SoakCoverage extends FaultCoverage {
    readonly untried: readonly string[];
    readonly missedPairs: readonly NemesisPair[];
    readonly isMostlyDown: boolean;
    readonly files: readonly CoveredFile[];
    readonly programs?: readonly CoveredProgram[];
}
export interface UnreachedSite {
    readonly file: string;
    readonly line: number;
    readonly name: string;
}
export function neverRan(files: readonly CoveredFile[], kind: 'functions' | 'catches'): {
    readonly total: number;
    readonly neverRan: readonly UnreachedSite[];
};
export function pairsOf(names: readonly string[]): NemesisPair[];
export function servedFewWrites({ invoked, served }: WriteCoverage): boolean;
export function isMostlyDown({ downMs, underFaultsMs, }: Pick<FaultCoverage, 'downMs' | 'underFaultsMs'>): boolean;
}
declare module 'released/core/function-watch' {
export interface NativeFunction {
    readonly name: string | null;
    readonly file?: string;
    readonly line?: number;
}
export interface NativeProgram {
    readonly file: string;
    readonly name: string;
    readonly id: string;
    readonly functions: readonly NativeFunction[];
}
export interface WatchRequest {
    readonly names?: readonly string[] | undefined;
    readonly unreached: Readonly<Record<string, readonly number[]>>;
}
export interface ProgramCoverage {
    readonly id: string;
    readonly program?: NativeProgram;
    readonly ran: readonly number[];
    readonly isDisturbed?: true;
}
export class FunctionWatch {
    constructor(request: WatchRequest);
    get names(): readonly string[] | undefined;
    unreachedOf(program: NativeProgram): Set<number>;
    get programs(): ProgramCoverage[];
}
}
declare module 'released/views/suite-history' {
import type { Plan } from 'released/core/plan';
import type { Reproduction } from 'released/core/reproduction';
export interface SuiteNight {
    readonly night: string;
    readonly git: string | null;
    readonly startedAt: string;
}
export type NightStatus = 'passed' | 'failed' | 'unknown' | null;
export interface FailureNeeds {
    readonly faults: readonly string[];
    readonly concurrency: boolean;
}
export interface Frequency {
    readonly failing: number;
    readonly runs: number;
}
export type StoredFailingRun = Omit<Reproduction, 'version' | 'plan'> & {
    readonly plan?: Plan;
};
export interface TrackedFailure {
    readonly id: string;
    readonly signature: string;
    readonly subject: string;
    readonly checker: string;
    readonly type: string;
    readonly reason: string;
    readonly headline?: string;
    readonly needs: FailureNeeds | null;
    readonly cells: readonly string[];
    readonly firstSeen: SuiteNight;
    readonly lastSeen: SuiteNight;
    readonly since: string;
    readonly fixedIn: SuiteNight | null;
    readonly sinceFix?: {
        readonly nights: number;
        readonly seeds: number;
    };
    readonly lapsedReason?: string;
    readonly resemblesFixedIn?: SuiteNight;
    readonly relapses: number;
    readonly nights: Frequency;
    readonly seeds: Frequency;
    readonly lastGreen: string | null;
    readonly lastPassed: string | null;
    readonly statuses: readonly NightStatus[];
    readonly run: StoredFailingRun | null;
}
export interface TrackedProperty {
    readonly subject: string;
    readonly kind: string;
    readonly name: string;
    readonly seeds: Frequency;
    readonly statuses: readonly NightStatus[];
}
export interface SuiteHistory {
    readonly nights: readonly SuiteNight[];
    readonly failures: readonly TrackedFailure[];
    readonly properties: readonly TrackedProperty[];
}
}
declare module 'released/core/reproduction' {
import type { Fingerprint, NativeInput } from 'released/core/fingerprint';
import type { Plan } from 'released/core/plan';
import type { Scenario } from 'released/core/scenario';
export interface Failure {
    readonly checker: string;
    readonly type: string;
}
export function isSameFailure(a: Failure, b: Failure): boolean;
export const DISK_MODEL = 2;
export interface Reproduction {
    readonly version: 1;
    readonly scenario: Scenario;
    readonly plan: Plan;
    readonly failure: Failure;
    readonly baseline?: Baseline;
    readonly fingerprint?: Fingerprint;
    readonly diskModel?: number;
}
export const FAMILIES: readonly ['retimed', 'loaded', 'reseeded'];
export type FamilyName = (typeof FAMILIES)[number];
export interface Baseline {
    readonly readyNs: number;
    readonly variants: Partial<Record<FamilyName, {
        readonly failing: number;
        readonly runs: number;
    }>>;
}
export type VariantOutcome = 
{
    readonly kind: 'fails' | 'passes' | 'idle';
}
 | {
    readonly kind: 'masked';
    readonly reason: string;
};
export interface Leads {
    readonly slices: readonly (readonly number[])[];
    readonly outage?: {
        readonly fromNs: number;
        readonly untilNs: number;
        readonly probes: readonly number[];
    };
}
export interface Participants {
    readonly operations: readonly number[];
    readonly faults: readonly number[];
}
export interface Trial {
    readonly fails: boolean;
    readonly provenNs: number;
    readonly witness: readonly number[];
    readonly stepFaults?: {
        readonly idle: readonly number[];
        readonly unrelated: readonly number[];
    };
    readonly leads?: Leads;
    readonly exit?: {
        readonly node?: string;
        readonly message: string;
    };
    readonly durationNs?: number;
    readonly traceHash: string;
    readonly nativeFiles?: readonly NativeInput[];
}
}
declare module 'released/views/suite-failure' {
import { type SuiteFailure, type SuiteOutcome } from 'released/views/suite';
type Reported = {
    readonly reason: string;
    readonly checker?: string | undefined;
};
type Described = Reported & Pick<SuiteFailure, 'type' | 'headline' | 'conclusion'>;
export function failureTitle(failure: Described): string;
export function failureSentences(failure: Described): readonly string[];
export function anomalyMessage({ reason, checker }: Reported): string;
export function mainReport({ shrunk, report }: SuiteFailure): string | null;
export function failureLabel(failure: SuiteFailure, outcome: SuiteOutcome): string;
export function foundIn({ cells, newCells, isNew, subject }: SuiteFailure): string[];
export function historySentences(id: string, outcome: SuiteOutcome): string[];
export function faultNouns(faults: readonly string[]): string;
export function greenText({ lastGreen, lastPassed, greenNote }: SuiteFailure): string | null;
export function rerunCommand({ file, night, shard, givenBudgetS }: SuiteOutcome): string;
export function bisectCommand({ bisect, lastGreen, lastPassed }: SuiteFailure): string | null;
export {};
}
declare module 'released/views/suite-names' {
import { type CellOutcome, type SuiteMatrix, type SuiteOutcome } from 'released/views/suite';
import type { SuiteNight } from 'released/views/suite-history';
export function withShortCommits(text: string): string;
export function subjectName(subject: string): string;
export function cellName(id: string): string;
export function seedCount({ ran, failing }: CellOutcome, format?: (n: number) => string): string;
export function cellCount(cells: readonly Pick<CellOutcome, 'isRegression'>[]): string;
export function namedMatrixOf(cells: readonly CellOutcome[]): SuiteMatrix;
export function nightName({ night, startedAt }: SuiteNight, nights?: readonly SuiteNight[]): string;
export function earlierNightName(id: string, { history }: SuiteOutcome): string;
}
declare module 'released/views/tested-name' {
import type { Scenario } from 'released/core/scenario';
export function testedName({ target, workload }: Pick<Scenario, 'target' | 'workload'>): string;
}
declare module 'released/api/testing' {
import { type Scenario } from 'released/core/scenario';
import type { Reason } from 'released/core/verdict/reason';
import type { Counts } from 'released/core/verdict/run-result';
import type { Anomaly, Verdict } from 'released/core/verdict/verdict';
import { type ScenarioInput } from 'released/run/resolve';
export interface Tested extends Omit<ScenarioInput, 'target' | 'bug'> {
    readonly target: string | URL;
    readonly bug?: string | URL | null;
    readonly runsDir?: string;
    readonly signal?: AbortSignal;
}
export interface TestedSeeds extends Omit<Tested, 'seed'> {
    readonly seeds?: number;
    readonly firstSeed?: number;
    readonly budgetS?: number;
    readonly search?: 'guided' | 'random';
}
export interface TestOutcome {
    readonly valid: Verdict;
    readonly reasons: readonly string[];
    readonly causes: readonly Reason[];
    readonly warnings?: readonly string[];
    readonly anomalies: readonly (Anomaly & {
        readonly checker: string;
    })[];
    readonly counts: Counts;
    readonly scenario: Scenario;
    readonly seeds: number;
    readonly reproduce: string;
    readonly run: string | null;
    readonly text: string;
}
export function run(tested: Tested): Promise<TestOutcome>;
export function soak({ budgetS, seeds, firstSeed, search, ...tested }: TestedSeeds): Promise<TestOutcome>;
export type FixOptions = Pick<Tested, 'runsDir' | 'signal'>;
export function checkFix(file: string | URL, { runsDir, signal }?: FixOptions): Promise<TestOutcome>;
}
declare module 'released/run/resolve' {
import { Catalog } from 'released/catalog';
import { type Scenario } from 'released/core/scenario';
import type { Settings } from 'released/core/setting';
import { type LoadedTarget } from 'released/target/kinds';
export type ScenarioInput = Partial<Omit<Scenario, 'concurrency' | 'settings' | 'failoverBounds'>> & {
    readonly target: string;
    readonly concurrency?: number | string;
    readonly settings?: Settings;
};
export const DEFAULTS: {
    readonly on: "sim";
    readonly timeLimitS: 60;
    readonly recoveryS: 10;
    readonly opTimeoutS: 5;
    readonly nemesisIntervalS: 5;
    readonly opsPerKey: 150;
    readonly keyCount: 0;
};
export function defaultDeploymentOf(target: LoadedTarget): string;
export function hasStartTimeout(target: LoadedTarget, isSimulated: boolean): boolean;
export function defaultIntervalS(nemeses: readonly string[]): number;
export function defaultRecoveryS(recoverWithinS?: number): number;
export function parseConcurrency(given: number | string, nodes: number): number;
export function resolveScenario(input: ScenarioInput, catalog?: Catalog): Promise<Scenario>;
}
declare module 'released/catalog' {
import { type InputSource } from 'released/catalog/manifests-files';
import type { Nemesis } from 'released/core/faults/nemesis';
import type { Scenario } from 'released/core/scenario';
import type { CheckerPlugin } from 'released/core/verdict/checker';
import type { Workload } from 'released/core/workload';
import type { Deployment } from 'released/deployments/deployment';
import { type LoadedTarget } from 'released/target/kinds';
import type { Bug } from 'released/target/target';
import type { ReportPlugin } from 'released/views/report';
import type { SitePlugin } from 'released/views/site';
interface Kinds {
    target: LoadedTarget<'env'>;
    server: LoadedTarget<'server'>;
    workload: Workload;
    nemesis: Nemesis;
    checker: CheckerPlugin;
    report: ReportPlugin;
    site: SitePlugin;
    deployment: Deployment;
    bug: Bug;
}
type Kind = keyof Kinds;
export interface Found<T> {
    readonly plugin: T;
    readonly file: string;
}
export function isPath(name: string): boolean;
export class Catalog {
    constructor(checkers?: readonly CheckerPlugin[], stdin?: InputSource);
    names(kind: Exclude<Kind, 'bug'>): string[];
    files(): string[];
    find<K extends Exclude<Kind, 'bug'>>(kind: K, name: string): Promise<Found<Kinds[K]>>;
    target(name: string): Promise<Found<LoadedTarget>>;
    workload(scenario: Pick<Scenario, 'target' | 'workload' | 'isWorkloadInTarget'>): Promise<Workload>;
    once<T>(key: string, work: () => Promise<T>): Promise<T>;
    all<K extends Exclude<Kind, 'bug'>>(kind: K): Promise<Kinds[K][]>;
    bugNames(target: Found<LoadedTarget>): string[];
    findBug(target: Found<LoadedTarget>, name: string): Promise<Found<Bug>>;
}
export {};
}
declare module 'released/catalog/manifests-files' {
export const STANDARD_INPUT = "-";
export type InputSource = () => AsyncIterable<Uint8Array> & {
    readonly isTTY?: boolean;
};
export function rendererOf(file: string): string | undefined;
export function isEmptyFile(file: string): boolean;
export function isManifestsFile(file: string): boolean;
export function isManifestsTargetFile(file: string): boolean;
export function isManifestsDirectory(directory: string): boolean;
export function dataFilesUnder(directory: string, visited?: Set<string>): Generator<string, void>;
}
declare module 'released/deployments/deployment' {
import type { Capability, Cluster, LogLine } from 'released/core/cluster';
import type { TriggerSpec } from 'released/core/faults/trigger';
import type { FunctionWatch } from 'released/core/function-watch';
import type { Hosts } from 'released/core/hosts';
import type { ExecProblem } from 'released/core/install-advice';
import type { KubernetesAccess } from 'released/core/kubernetes-access';
import type { MaybePromise } from 'released/core/maybe-promise';
import type { MessageEvent } from 'released/core/message-event';
import type { NodeId } from 'released/core/node';
import type { NodeEvent } from 'released/core/node-event';
import type { ProgramAction } from 'released/core/program-action';
import type { Fork } from 'released/core/random';
import type { RunSeries } from 'released/core/run-series';
import type { Scenario } from 'released/core/scenario';
import type { SentMessage } from 'released/core/sent-message';
import type { Settings } from 'released/core/setting';
import type { StateInvariants } from 'released/core/state-invariant';
import type { Turn } from 'released/core/turn';
import type { WhatIf } from 'released/core/what-if';
import type { LoadedTarget, ServerKind } from 'released/target/kinds';
import type { LearnedResources } from 'released/target/resource-description';
import type { Bug } from 'released/target/target';
export interface ClusterSpec {
    readonly target: LoadedTarget;
    readonly targetPath: string;
    readonly bundle: (file: string, out: string) => Promise<void>;
    readonly bug?: Bug;
    readonly bugPath?: string;
    readonly settings: Settings;
    readonly workload: string;
    readonly nodes: readonly NodeId[];
    readonly hosts?: Hosts;
    readonly kubernetes?: KubernetesAccess;
    readonly concurrency: number;
    readonly keyCount?: number;
    readonly resources?: LearnedResources | undefined;
    readonly opTimeoutMs?: number;
    readonly effectsWaitS?: number | undefined;
    readonly startTimeoutS?: number | undefined;
    readonly nativeNodes?: readonly NodeId[] | undefined;
    readonly testsFirstStart?: boolean | undefined;
    readonly seed: number;
    readonly forks?: readonly Fork[] | undefined;
    readonly whatIf?: WhatIf | undefined;
    readonly triggers?: TriggerSpec | undefined;
    readonly onSend?: ((sent: SentMessage) => void) | undefined;
    readonly onTurn?: ((turn: Turn | null) => void) | undefined;
    readonly invariants?: false | undefined;
    readonly wrapInvariants?: ((invariants: StateInvariants<unknown>) => StateInvariants<unknown>) | undefined;
    readonly onNodeEvent?: ((event: NodeEvent) => void) | undefined;
    readonly onAction?: ((action: ProgramAction) => void) | undefined;
    readonly watch?: FunctionWatch | undefined;
    readonly needsCommands?: boolean | undefined;
    readonly onMessage?: ((event: MessageEvent) => void) | undefined;
    readonly recordsTraffic?: boolean | undefined;
    readonly needs: readonly Capability[];
    readonly installation?: string | undefined;
    readonly hasSelectedNodes?: boolean;
    readonly selectedNodes?: readonly NodeId[] | undefined;
    readonly loadMs?: number;
    readonly recordTrace?: boolean;
    readonly runDir: string;
    readonly series?: RunSeries | undefined;
    readonly onLog: (line: LogLine) => void;
    readonly onUserError?: (thrown: unknown) => void;
    readonly signal?: AbortSignal | undefined;
    readonly onPhase?: (doing: string) => void;
    readonly onNote?: (text: string) => void;
    readonly onWarning?: (text: string) => void;
}
export function syncsFirstStart({ testsFirstStart }: ClusterSpec): boolean;
export interface Availability {
    readonly available: boolean;
    readonly reason?: string;
    readonly lacksProgram?: boolean;
}
export interface OverlapObstacle {
    readonly reason: string;
    readonly isCertain: boolean;
}
export interface Deployment {
    readonly name: string;
    readonly summary: string;
    readonly capabilities: readonly Capability[];
    readonly serverCapabilities?: readonly Capability[];
    readonly optInCapabilities?: readonly Capability[];
    readonly hasPrivateRoots?: boolean;
    whyNotServer?(target: LoadedTarget<ServerKind>): string | undefined;
    commandProblem?(target: LoadedTarget<ServerKind>): ExecProblem | undefined;
    isOptInFor?(target: LoadedTarget, workload: string): boolean;
    readonly defaultRate: number;
    readonly defaultThreadsPerNode: number;
    readonly deterministic?: boolean;
    readonly takesHosts?: true;
    readonly takesContext?: true;
    readonly runsComposeFiles?: true;
    readonly needsCompose?: true;
    readonly runsManifests?: true;
    readonly runsMaelstromNodes?: true;
    available(hosts?: Hosts, kubernetes?: KubernetesAccess): MaybePromise<Availability>;
    remoteHost?(): string | undefined;
    overlapObstacle?(target: LoadedTarget, scenario: Scenario): Promise<OverlapObstacle | undefined>;
    start(spec: ClusterSpec): MaybePromise<Cluster>;
    heal?(): Promise<string[]>;
}
}
declare module 'released/core/install-advice' {
export function withInstallAdvice(toInstall: string | undefined, problem: string): string;
export interface ExecProblem {
    readonly reason: string;
    readonly toInstall?: string | undefined;
}
}
declare module 'released/core/message-event' {
import type { NodeId } from 'released/core/node';
export interface MessageEvent {
    readonly id: number;
    readonly timeNs: number;
    readonly at: NodeId;
    readonly to?: NodeId;
    readonly body?: string;
}
}
declare module 'released/core/run-series' {
export class RunSeries {
    readonly overlaps: boolean;
    constructor(overlaps?: boolean);
    shared<T>(key: string, make: () => Promise<T>, remove?: (value: T) => Promise<void>): Promise<T>;
    close(): Promise<void>;
}
export function oncePerSeries<T>(series: RunSeries | undefined, key: readonly unknown[], make: () => Promise<T>): Promise<T>;
}
declare module 'released/core/sent-message' {
import type { NodeId } from 'released/core/node';
export interface SentMessage {
    readonly number: number;
    readonly from: NodeId;
    readonly to: NodeId;
    readonly sentNs: number;
    readonly arrivesNs: number | null;
    readonly message: unknown;
}
export function messageKind(message: unknown): string;
export function messageText(message: unknown): string;
export function unwrapped(message: unknown): Readonly<Record<string, unknown>>;
}
declare module 'released/core/turn' {
export interface Turn {
    readonly number: number;
    readonly on: string;
    readonly timeNs: number;
    readonly cause: number;
    readonly from: string | null;
    readonly skewMs: number;
    readonly isUnsynced: boolean;
    readonly lostBytes: number;
}
}
declare module 'released/api/checkers' {
import { type LinearizableOptions as BaseOptions } from 'released/checkers/linearizable/index';
import type { CheckContext, Checker } from 'released/core/verdict/checker';
import type { CheckResult } from 'released/core/verdict/verdict';
import type { ReadHistory } from 'released/formats/read';
import { type ModelDefinition } from 'released/api/checkers/define-model';
import { type Operations } from 'released/api/checkers/to-history';
export { answered } from 'released/checkers/answered';
export { assertions } from 'released/checkers/assertions';
export { type AvailabilityOptions, availability } from 'released/checkers/availability/index';
export { backup } from 'released/checkers/backup/index';
export { type BankOptions, bank } from 'released/checkers/bank/index';
export { type CausalOptions, causal } from 'released/checkers/causal/index';
export { causalReverse } from 'released/checkers/causal-reverse/index';
export { type ClientErrorsOptions, clientErrors } from 'released/checkers/client-errors';
export { type ClockPlotOptions, clockPlot } from 'released/checkers/clock-plot';
export { convergence } from 'released/checkers/convergence';
export { type CounterOptions, counter } from 'released/checkers/counter/index';
export { type CrdtOptions, crdt } from 'released/checkers/crdt/index';
export { echo } from 'released/checkers/echo';
export { type EstimatesOptions, estimates } from 'released/checkers/estimates';
export { type ExactlyOnceOptions, exactlyOnce } from 'released/checkers/exactly-once/index';
export { type FairShareOptions, fairShare } from 'released/checkers/fair-share/index';
export { type GoodputOptions, goodput } from 'released/checkers/goodput';
export { type GracefulShutdownOptions, gracefulShutdown } from 'released/checkers/graceful-shutdown';
export { type JobsOptions, jobs } from 'released/checkers/jobs/index';
export type { Model, ModelOp } from 'released/checkers/lib/models/model';
export { type ListAppendOptions, listAppend } from 'released/checkers/list-append/index';
export { listOrder } from 'released/checkers/list-order/index';
export { type LogOptions, log } from 'released/checkers/log/index';
export { type LogFilePatternOptions, logFilePattern } from 'released/checkers/log-file-pattern';
export { longFork } from 'released/checkers/long-fork/index';
export { migration } from 'released/checkers/migration';
export { type MonotonicOptions, monotonic } from 'released/checkers/monotonic/index';
export { type MutualExclusionOptions, mutualExclusion } from 'released/checkers/mutual-exclusion/index';
export { type PartialOutagesOptions, partialOutages } from 'released/checkers/partial-outages';
export { type PredicateOptions, predicate } from 'released/checkers/predicate/index';
export { type QueueOptions, queue } from 'released/checkers/queue/index';
export { type RateBoundOptions, rateBound } from 'released/checkers/rate-bound/index';
export { readAtomic } from 'released/checkers/read-atomic/index';
export { readCommitted } from 'released/checkers/read-committed/index';
export { type ResourcesOptions, resources } from 'released/checkers/resources/index';
export { type RolloutOptions, rollout } from 'released/checkers/rollout/index';
export { type RwRegisterOptions, rwRegister } from 'released/checkers/rw-register/index';
export { type SchedulesOptions, schedules } from 'released/checkers/schedules/index';
export { type SessionsOptions, sessions } from 'released/checkers/sessions/index';
export { set } from 'released/checkers/set/index';
export { type SetFullOptions, setFull } from 'released/checkers/set-full/index';
export { type SharedLoadsOptions, sharedLoads } from 'released/checkers/shared-loads/index';
export { type SiblingsOptions, siblings } from 'released/checkers/siblings/index';
export { type StalenessOptions, staleness } from 'released/checkers/staleness/index';
export { type StatsOptions, stats } from 'released/checkers/stats';
export { testCommands } from 'released/checkers/test-commands';
export { testimony } from 'released/checkers/testimony/index';
export { type ThresholdsOptions, thresholds } from 'released/checkers/thresholds';
export { type TotalQueueOptions, totalQueue } from 'released/checkers/total-queue/index';
export { type UnbrokenOptions, unbroken } from 'released/checkers/unbroken';
export { type UnhandledExceptionsOptions, unhandledExceptions } from 'released/checkers/unhandled-exceptions';
export { uniqueIds } from 'released/checkers/unique-ids/index';
export { type WatchOptions, watch } from 'released/checkers/watch/index';
export { BadInputError } from 'released/core/errors';
export { History } from 'released/core/history/history';
export type { Op } from 'released/core/history/op';
export type { CheckContext, Checker } from 'released/core/verdict/checker';
export type { Anomaly, CheckResult, Examined, Verdict } from 'released/core/verdict/verdict';
export { type FormatName, type ReadHistory, type ReadOptions, readHistory } from 'released/formats/read';
export { defineModel, type ModelDefinition } from 'released/api/checkers/define-model';
export * as models from 'released/api/checkers/models';
export { type HistoryEvent, type Operations, type TimedOperation, toHistory } from 'released/api/checkers/to-history';
export interface LinearizableOptions<State = unknown> extends Omit<BaseOptions, 'model'> {
    readonly model: ModelDefinition<State> | string;
}
export function linearizable<State>({ model, ...options }: LinearizableOptions<State>): Checker;
export function check(checker: Checker, operations: Operations | ReadHistory, context?: Partial<CheckContext>): CheckResult;
export function checkLinearizable<State>(model: ModelDefinition<State> | string, operations: Operations | ReadHistory, context?: Partial<CheckContext>): CheckResult;
}
declare module 'released/checkers/linearizable/index' {
import { type CheckerPlugin } from 'released/index';
import { type LinearizableOptions, linearizable } from 'released/checkers/linearizable/checker';
export { NEVER } from 'released/checkers/linearizable/calls';
export { search } from 'released/checkers/linearizable/engine';
export { problemOf } from 'released/checkers/linearizable/problem';
export { Semantics } from 'released/checkers/linearizable/semantics';
export { type LinearizableOptions, linearizable };
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/linearizable/checker' {
import { type Checker } from 'released/index';
import type { Model } from 'released/checkers/lib/models/model';
export const NAME = "linearizable";
export interface LinearizableOptions {
    readonly model: Model | string;
    readonly failObserves?: boolean;
    readonly nilReads?: NilReads;
    readonly init?: unknown;
    readonly anyInit?: boolean;
    readonly numbersAsText?: boolean;
    readonly fast?: boolean;
}
type NilReads = 'initial' | 'unknown';
export function linearizable(options: LinearizableOptions): Checker;
export {};
}
declare module 'released/checkers/lib/models/model' {
export interface ModelOp {
    readonly f: string;
    readonly value: unknown;
    readonly output: unknown;
    readonly outcome: 'ok' | 'fail' | 'info';
    readonly error?: string | undefined;
    readonly process?: number;
}
export type OpKind = 'pure' | 'blind' | 'strict';
export interface Effect {
    readonly needs?: unknown;
    readonly denies?: unknown;
    readonly sets?: unknown;
}
export interface Wording {
    readonly noun: string;
    readonly did: string;
}
export interface ModelOperation {
    readonly f: string;
    readonly takes: string;
    readonly gives: string;
    readonly doc: string;
}
export type Footprint = {
    readonly names: readonly string[];
}
 | {
    readonly from: string;
    readonly to?: string | undefined;
    readonly found?: readonly string[];
};
export type Role = {
    readonly does: 'insert' | 'remove';
    readonly value: unknown;
}
 | {
    readonly does: 'remove-any';
} | {
    readonly does: 'find-empty';
}
 | {
    readonly does: 'find' | 'miss';
    readonly value: unknown;
}
 | {
    readonly does: 'read';
    readonly values: readonly unknown[];
} | {
    readonly does: 'increment';
} | {
    readonly does: 'count';
    readonly total: number;
};
export type Discipline = 'oldest' | 'newest' | 'smallest' | 'set' | 'list' | 'counter';
export interface Collection {
    readonly discipline: Discipline;
    role(op: ModelOp): Role | undefined;
}
export interface Model {
    readonly name: string;
    readonly summary: string;
    readonly operations?: readonly ModelOperation[];
    readonly init: unknown;
    kind(op: ModelOp): OpKind | undefined;
    step(state: unknown, op: ModelOp): unknown;
    effect?(op: ModelOp): Effect | undefined;
    observesFailure?(op: ModelOp): boolean;
    readonly usesProcess?: true;
    footprint?(op: ModelOp): Footprint;
    part?(names: readonly string[]): Model;
    readonly partsAreKeys?: true;
    readonly joinedByReads?: true;
    startingAt?(init: unknown): Model | undefined;
    growthText?(state: unknown): string;
    readonly collection?: Collection;
    describe(op: ModelOp): Wording;
    describeState(state: unknown): string;
}
export function kindOfEffect(effect: Effect): OpKind;
export function stepByEffect(state: unknown, effect: Effect): unknown;
export function formatValue(value: unknown): string;
export function isRejection(op: ModelOp): boolean;
}
declare module 'released/checkers/linearizable/calls' {
import { type History } from 'released/index';
import type { Model, ModelOp } from 'released/checkers/lib/models/model';
import type { Semantics } from 'released/checkers/linearizable/semantics';
export const NEVER = 2147483647;
export interface Call {
    readonly call: number;
    readonly ret: number;
    readonly cls: number;
}
export function isMandatory(call: Call): boolean;
export function optional(call: Call): Call;
export class OpReader {
    constructor(history: History, model: Model);
    at(index: number): ModelOp;
    call(semantics: Semantics, index: number, op: ModelOp): Call | undefined;
}
}
declare module 'released/checkers/linearizable/semantics' {
import type { Model, ModelOp, OpKind, Role } from 'released/checkers/lib/models/model';
export const ILLEGAL = -1;
export class Semantics {
    readonly model: Model;
    readonly init: number;
    work: number;
    constructor(model: Model);
    classOf(op: ModelOp): number | undefined;
    addClass(op: ModelOp): number;
    step(state: number, cls: number): number;
    stepValue(state: number, cls: number): unknown;
    codeOf(value: unknown): number;
    valueOf(code: number): unknown;
    get classCount(): number;
    kindOf(cls: number): OpKind;
    isPure(cls: number): boolean;
    overwrites(cls: number): boolean;
    hasEffect(cls: number): boolean;
    needsOf(cls: number): number;
    deniesOf(cls: number): number;
    setsOf(cls: number): number;
    roleOf(cls: number): Role | null;
    opOf(cls: number): ModelOp;
    stateText(state: number): string;
}
}
declare module 'released/checkers/linearizable/engine' {
import { type Problem } from 'released/checkers/linearizable/problem';
import type { SearchOptions, SearchResult } from 'released/checkers/linearizable/search-result';
export function search(problem: Problem, options: SearchOptions): SearchResult;
}
declare module 'released/checkers/linearizable/problem' {
import { type Call } from 'released/checkers/linearizable/calls';
import { type Events } from 'released/checkers/linearizable/events';
import { type Quotient } from 'released/checkers/linearizable/quotient';
import { type Semantics } from 'released/checkers/linearizable/semantics';
export const NO_SLOT = -1;
export const NO_GROUP = -1;
export interface Layout {
    readonly strictWords: number;
    readonly blindWords: number;
    readonly pureWords: number;
    readonly freeWords: number;
    readonly standIns: Int32Array;
}
export interface Problem extends Events, Layout {
    readonly semantics: Semantics;
    readonly quotient: Quotient;
    readonly calls: readonly Call[];
    readonly cls: Int32Array;
    readonly slot: Int32Array;
    readonly group: Int32Array;
    readonly groups: readonly (readonly number[])[];
}
export function problemOf(semantics: Semantics, all: readonly Call[]): Problem;
}
declare module 'released/checkers/linearizable/events' {
import { type Call } from 'released/checkers/linearizable/calls';
export interface Events {
    readonly events: Int32Array;
    readonly begins: Int32Array;
    readonly returns: Int32Array;
}
export function eventsOf(calls: readonly Call[]): Events;
}
declare module 'released/checkers/linearizable/quotient' {
import { type Call } from 'released/checkers/linearizable/calls';
import { type Semantics } from 'released/checkers/linearizable/semantics';
export const DEAD = -2;
export const NOWHERE = -1;
export interface QuotientInput {
    readonly semantics: Semantics;
    readonly calls: readonly Call[];
    readonly begins: Int32Array;
    readonly returns: Int32Array;
    readonly eventCount: number;
}
export interface Quotient {
    step(state: number, cls: number): number;
    canon(state: number, at: number): number;
    mentions(state: number): boolean;
    failsAt(state: number, at: number): number;
}
export function quotientOf(input: QuotientInput): Quotient;
}
declare module 'released/checkers/linearizable/search-result' {
export type Outcome = 'legal' | 'illegal' | 'unknown';
export interface Trace {
    readonly applied: readonly number[];
}
export interface SearchResult {
    readonly outcome: Outcome;
    readonly steps: number;
    readonly furthest: number;
    readonly spent?: 'steps' | 'memory';
    readonly trace?: Trace;
}
export interface SearchOptions {
    readonly stepsMax: number;
    readonly workLimit?: number;
    readonly init?: number;
    readonly memoMax?: number;
    readonly trace?: boolean;
}
}
declare module 'released/formats/read' {
import type { History } from 'released/core/history/history';
import type { FormatName } from 'released/formats/detection';
import { type ReadOptions } from 'released/formats/history-files';
import { type Answer } from 'released/formats/mapping/question';
import type { Clients } from 'released/formats/processes';
import type { MappingOptions } from 'released/formats/read-options';
import type { Durations } from 'released/formats/times';
export { FORMAT_NAMES, FORMATS, type FormatName, formatNamed } from 'released/formats/detection';
export type { HistoryFormat } from 'released/formats/format';
export type { ReadOptions } from 'released/formats/history-files';
export interface ReadHistory {
    readonly history: History;
    readonly format: FormatName;
    readonly notes: readonly string[];
    readonly realtime: boolean;
    readonly durations: Durations;
    readonly finalReadsFrom?: number;
}
export interface Reading extends Pick<Answer, 'isRelaxed' | 'isLossy'> {
    readonly read: ReadHistory;
    readonly choice: string;
    readonly answers?: readonly {
        readonly question: string;
        readonly flags: string;
    }[];
    readonly clients: Clients;
    readonly initial?: unknown;
    readonly resultColumn: string | undefined;
    readonly keylessAt: string | undefined;
    positionOf(index: number): string;
}
export function readHistory(path: string | readonly string[], options?: ReadOptions): ReadHistory;
export function readingsOf(path: string | readonly string[], options: ReadOptions & MappingOptions, wanted: 'all' | 'literal'): Reading[];
}
declare module 'released/formats/detection' {
import { BadInputError } from 'released/core/errors';
import { type HistoryFormat } from 'released/formats/format';
import { FORMAT_NAMES, type FormatName } from 'released/formats/names';
export { FORMAT_NAMES, type FormatName };
export const FORMATS: {
    readonly etcd: HistoryFormat;
    readonly dbcop: HistoryFormat;
    readonly 'porcupine-json': HistoryFormat;
    readonly jsonl: HistoryFormat;
    readonly 'elle-json': HistoryFormat;
    readonly plume: HistoryFormat;
    readonly awdit: HistoryFormat;
    readonly 'jepsen-log': HistoryFormat;
    readonly 'elle-cycle': HistoryFormat;
    readonly 'call-log': HistoryFormat;
    readonly csv: HistoryFormat;
    readonly 'porcupine-kv': HistoryFormat;
    readonly edn: HistoryFormat;
};
export function formatNamed(name: string): FormatName;
export function recognized(head: string, path: string): FormatName;
export const FENCE: RegExp;
export function fenceError(head: string, path: string): BadInputError;
export function withHint(thrown: unknown, head: string, given: FormatName | undefined): unknown;
}
declare module 'released/formats/format' {
import type { TxnBuffer } from 'released/core/history/txn-buffer';
import type { OpFields, ParsedOp } from 'released/store/op-parser';
import type { TextWindow } from 'released/store/text-window';
import type { CellReader } from 'released/formats/csv-cells';
export const UNENDED = "the last line has no end: if the file was cut off there, its value may be too";
export const STANDARD_EVENT: OpFields;
export function isComment(line: string): boolean;
export function lastLine({ text, mark, isWhole }: TextWindow): string | undefined;
export interface PlainTxn extends ParsedOp {
    readonly process: number;
    readonly value: TxnBuffer;
}
export interface RecordSink {
    add(record: OpFields): void;
    addStandard(fields: OpFields): void;
    readonly takesTxnBuffers: boolean;
    readonly takesPlainTxns: boolean;
    addPlainTxn(event: PlainTxn, index: number | undefined): void;
    startFinalPhase(): void;
    addMetadata(fields: OpFields): void;
    ignores(name: string): boolean;
    skipComment(): void;
    skipText(word: string, problem: string): void;
    startWithoutHeader(): void;
    skipCutLine(text: string): void;
    cellReader(name: string, mayGroup: boolean): CellReader;
    note(message: string): void;
}
export interface HistoryFormat {
    readonly title: string;
    readonly about: string;
    readonly extensions: readonly string[];
    readonly realtime: boolean;
    readonly isInOrder?: boolean;
    readonly isJepsenOnly?: boolean;
    readonly isExcerpt?: boolean;
    readonly example?: OpFields;
    detect(head: string): boolean;
    read(window: TextWindow, sink: RecordSink): void;
}
}
declare module 'released/core/history/txn-buffer' {
export class TxnBuffer {
    readonly words: Int32Array<ArrayBuffer>;
    readonly fs: string[];
    end: number;
}
}
declare module 'released/store/op-parser' {
import { type NewOp } from 'released/core/history/history';
import type { Key, OpType, ProcessId } from 'released/core/history/op';
export interface ParsedOp extends NewOp {
    readonly index: number | undefined;
}
export type OpFields = Readonly<Record<string, unknown>>;
export const PROCESS_MAX: number;
export function parseOpLine(text: string): ParsedOp;
export function opOf(fields: OpFields): ParsedOp;
export function objectOf(text: string): OpFields;
export function indexField(index: unknown): number | undefined;
export function typeField(type: unknown): OpType;
export function processField(process: unknown): ProcessId;
export function nameField(f: unknown): string;
export function timeField(time: unknown): number;
export function keyField(key: unknown): Key | undefined;
export function nodeField(node: unknown): string | undefined;
}
declare module 'released/store/text-window' {
export class TextWindow {
    text: string;
    at: number;
    mark: number;
    isWhole: boolean;
    constructor(chunks: Iterable<string>, itemCharsMax?: number);
    more(): boolean;
    lineEnd(): number;
    eachLine(take: (start: number, end: number) => void): void;
    eachTrimmedLine(take: (line: string) => void): void;
    get isUnended(): boolean;
    close(): void;
    lineAt(offset: number): number;
    get line(): number;
}
}
declare module 'released/formats/csv-cells' {
import type { Question } from 'released/formats/mapping/question';
import type { TimePointsOption } from 'released/formats/read-options';
export type CellReader = (cell: string) => unknown;
export class Spellings {
    recorder(name: string, mayGroup: boolean): CellReader;
    dataReader(names: readonly string[]): CellReader;
    pointQuestion(timeNames: readonly string[]): Question | undefined;
}
export function quantityReader(points: TimePointsOption | undefined): CellReader;
export function likelyValue(cell: string): unknown;
}
declare module 'released/formats/mapping/question' {
import type { Field } from 'released/formats/field-names';
import type { MappingOptions } from 'released/formats/read-options';
import type { Column } from 'released/formats/mapping/profile';
export interface Answer {
    readonly options: MappingOptions;
    readonly isLiteral?: boolean;
    readonly isRelaxed?: boolean;
    readonly isLossy?: boolean;
    readonly isAssumed?: boolean;
}
export interface Question {
    readonly message: string;
    readonly line?: number;
    readonly answers: readonly Answer[];
    readonly needsAllAnswers?: boolean;
}
export function whichColumn(field: Field, columns: readonly Column[]): Question;
export function ignoring(columns: readonly Column[]): Answer;
export function withAnswer(given: MappingOptions, { options }: Answer): MappingOptions;
export function asFlags(options: MappingOptions): string;
}
declare module 'released/formats/field-names' {
import { LineError } from 'released/store/line-error';
import type { OpFields } from 'released/store/op-parser';
import type { TimeUnit } from 'released/formats/times';
const SYNONYMS: {
    readonly type: readonly ["status", "outcome", "event", "eventtype", "phase"];
    readonly process: readonly ["client", "clientid", "processid", "proc", "pid", "thread", "threadid", "worker", "workerid"];
    readonly f: readonly ["op", "operation", "optype", "fn", "func", "function", "method", "command", "cmd", "action"];
    readonly value: readonly ["val", "v", "input", "arg", "args", "argument"];
    readonly output: readonly ["result", "response", "ret", "retval", "returnvalue", "actual"];
    readonly key: readonly ["k", "register"];
    readonly time: readonly ["timestamp", "ts", "t"];
    readonly index: readonly [];
    readonly error: readonly ["err"];
    readonly start: readonly ["call", "calltime", "starttime", "invoke", "invoked", "invoketime", "begin"];
    readonly end: readonly ["return", "returntime", "endtime", "finish", "complete", "completed", "completetime"];
    readonly duration: readonly [];
};
const UNNAMED_FIELDS: readonly ['old', 'new', 'lower', 'upper', 'last', 'limit', 'outcome', 'previous', 'ttl', 'revision'];
type NamedField = keyof typeof SYNONYMS;
export type Field = NamedField | (typeof UNNAMED_FIELDS)[number];
export const FIELDS: readonly Field[];
export type FieldMapping = {
    readonly [field in Field]?: string;
};
export const EXPECTED: RegExp;
export const REPLACEMENT: RegExp;
export function fieldMappingOf(pairs: Readonly<Record<string, string>>): FieldMapping;
export function fieldNamed(name: string): Field | undefined;
export function nameRank(name: string): number;
export function nameWords(name: string): string[];
export function unitInName(name: string): TimeUnit | undefined;
export function missingField(field: Field, expected: string, record: OpFields): LineError;
export function quotedNames(names: readonly string[], max?: number): string;
export {};
}
declare module 'released/store/line-error' {
export class LineError extends Error {
    constructor(message: string);
}
export class NotJsonError extends LineError {
}
export class CutOffError extends LineError {
}
export const DEPTH_MAX = 200;
export function excerpt(text: string): string;
}
declare module 'released/formats/times' {
import type { History } from 'released/core/history/history';
const UNITS: {
    readonly ns: {
        readonly ns: 1;
        readonly name: 'nanoseconds';
    };
    readonly us: {
        readonly ns: 1000;
        readonly name: 'microseconds';
    };
    readonly ms: {
        readonly ns: 1000000;
        readonly name: 'milliseconds';
    };
    readonly s: {
        readonly ns: 1000000000;
        readonly name: 'seconds';
    };
};
export type TimeUnit = keyof typeof UNITS;
export const TIME_UNITS: readonly TimeUnit[];
export type Durations = 'known' | 'unit-unknown' | 'absent';
export interface TimeScale {
    readonly unit: TimeUnit;
    readonly durations: Durations;
    readonly isEpoch: boolean;
    readonly isShifted?: boolean;
}
export function isoTimeNs(text: string): bigint | undefined;
export function numericTime(value: unknown): number | undefined;
export function isOpenEnd(end: unknown, start: number): boolean;
export class Times {
    parse(time: unknown, field?: string): number | undefined;
    textOf(time: number): string;
    endFile(): void;
    get areNumbers(): boolean;
    include(time: number): void;
    scale(given: TimeUnit | undefined): TimeScale;
}
export function epochUnitOf(time: number): TimeUnit | undefined;
export function unitNs(unit: TimeUnit): number;
export function rescale(history: History, { unit, isEpoch, isShifted }: TimeScale): string[];
export {};
}
declare module 'released/formats/read-options' {
import type { FieldMapping } from 'released/formats/field-names';
import type { KeyTuplesOption } from 'released/formats/key-tuples';
import type { OutcomeMapping } from 'released/formats/outcome-words';
import type { TimeUnit } from 'released/formats/times';
export const TIME_POINTS: readonly ['decimal', 'thousands'];
export type TimePointsOption = (typeof TIME_POINTS)[number];
export interface LayoutOptions {
    readonly keyTuples?: KeyTuplesOption;
    readonly ignoreTimes?: boolean;
    readonly sortByTime?: boolean;
    readonly sequential?: 'yes' | 'no';
    readonly timeUnit?: TimeUnit;
    readonly timePoints?: TimePointsOption;
    readonly fields?: FieldMapping;
    readonly ignoreFields?: readonly string[];
    readonly outcomes?: OutcomeMapping;
}
export interface MappingOptions extends LayoutOptions {
    readonly functions?: Readonly<Record<string, string>>;
}
}
declare module 'released/formats/key-tuples' {
import { History } from 'released/core/history/history';
import type { HistoryBuilder } from 'released/store/history-builder';
import type { ParsedOp } from 'released/store/op-parser';
export type KeyTuplesOption = 'auto' | 'yes' | 'no';
export class KeyTuples {
    constructor(option: KeyTuplesOption);
    see(op: ParsedOp, builder: HistoryBuilder): void;
    get isRuledOut(): boolean;
    get hasMisfit(): boolean;
    get problem(): string | undefined;
    get areTuples(): boolean;
    get areUndecided(): boolean;
    split(history: History): {
        history: History;
        notes: string[];
    };
}
}
declare module 'released/store/history-builder' {
import { History } from 'released/core/history/history';
import type { ProcessId } from 'released/core/history/op';
import type { ParsedOp } from 'released/store/op-parser';
export class HistoryBuilder {
    readonly history: History;
    constructor(onReuse?: () => void);
    underWay(process: ProcessId): number | undefined;
    add(op: ParsedOp): void;
}
}
declare module 'released/formats/outcome-words' {
const OUTCOMES: readonly ['ok', 'fail', 'info', 'absent', 'value', 'invoke', 'return', 'skip'];
export type OutcomeName = (typeof OUTCOMES)[number];
export type OutcomeMapping = Readonly<Record<string, OutcomeName>>;
export type Meaning = Exclude<OutcomeName, 'value' | 'invoke' | 'return' | 'skip'> | 'error' | 'refused' | 'failed';
export function wordOf(value: unknown): string;
export function meaningOfWord(word: string): Meaning | undefined;
export function looksLikeOutcome(value: unknown, given: ReadonlyMap<string, OutcomeName>): boolean;
export function isStrongWord(word: string): boolean;
export function saysNoKey(word: string): boolean;
export function saysInterrupted(error: unknown): boolean;
export function looksLikeError(text: string): boolean;
export function meaningOfHttpStatus(code: unknown): Meaning | undefined;
const ROLES: {
    readonly label: RegExp;
    readonly code: RegExp;
    readonly status: RegExp;
    readonly error: RegExp;
    readonly success: RegExp;
    readonly swapped: RegExp;
    readonly committed: RegExp;
    readonly found: RegExp;
    readonly missing: RegExp;
    readonly indefinite: RegExp;
};
export type Role = keyof typeof ROLES;
export function roleOfName(name: string): Role | undefined;
export function flagOf(value: unknown): boolean | undefined;
export function outcomeMappingOf(pairs: Readonly<Record<string, string>>): ReadonlyMap<string, OutcomeName>;
export {};
}
declare module 'released/formats/mapping/profile' {
import type { OpFields } from 'released/store/op-parser';
export class Column {
    readonly name: string;
    readonly path: string;
    readonly parent: Column | undefined;
    readonly children: Map<string, Column>;
    readonly isElement: boolean;
    constructor(name: string, parent?: Column);
    in(record: OpFields): unknown;
    halves(): Column[];
    isNew(f: unknown, value: unknown): boolean;
}
export class Profile {
    readonly columns: Column[];
    readonly topLevel: Map<string, Column>;
    readonly sample: Map<Readonly<Record<string, unknown>>, number>;
    readonly head: Set<Readonly<Record<string, unknown>>>;
    isComplete: boolean;
    hasNames: boolean;
    add(record: OpFields, line: () => number): void;
    column(path: string): Column;
}
export function isBlank(value: unknown): boolean;
}
declare module 'released/formats/names' {
const NAMES: readonly ['etcd', 'dbcop', 'porcupine-json', 'jsonl', 'elle-json', 'plume', 'awdit', 'jepsen-log', 'elle-cycle', 'call-log', 'csv', 'porcupine-kv', 'edn'];
export type FormatName = (typeof NAMES)[number];
export const FORMAT_NAMES: readonly FormatName[];
export {};
}
declare module 'released/formats/history-files' {
import { TextWindow } from 'released/store/text-window';
import { type FormatName } from 'released/formats/detection';
import type { HistoryFormat } from 'released/formats/format';
import type { LayoutOptions } from 'released/formats/read-options';
export interface ReadOptions extends LayoutOptions {
    readonly format?: FormatName;
    readonly chunkBytes?: number;
}
export class HistoryFiles {
    readonly isMerged: boolean;
    constructor(path: string | readonly string[], options: ReadOptions);
    get count(): number;
    readonly line: () => number;
    scan(read: (format: HistoryFormat, window: TextWindow) => void): FormatName;
    located<T>(step: () => T): T;
    close(): void;
    position(overallLine: number): string;
}
}
declare module 'released/formats/processes' {
import type { OpType, ProcessId } from 'released/core/history/op';
export interface Clients {
    readonly lowest: number;
    readonly highest: number;
    readonly names: readonly string[];
}
export function areDistinct(files: readonly Clients[]): boolean;
export class Processes {
    constructor({ areNames }: {
        readonly areNames: boolean;
    });
    get areAbsent(): boolean;
    get areNumbers(): boolean;
    idOf(process: unknown, type: OpType): ProcessId;
    addNumber(id: number): void;
    clients(): Clients;
    fresh(): number;
    successor(process: number): number;
    notes(): string[];
}
}
declare module 'released/api/checkers/define-model' {
import { type Model, type ModelOp } from 'released/checkers/lib/models/model';
export interface ModelDefinition<State = unknown> extends Partial<Omit<Model, 'init' | 'step' | 'describeState'>> {
    readonly init: State;
    step(state: State, op: ModelOp): State | undefined;
    describeState?(state: State): string;
}
export function defineModel<State>(definition: ModelDefinition<State>): Model;
}
declare module 'released/api/checkers/to-history' {
import { History } from 'released/core/history/history';
import type { CompletionType, Key, OpType, ProcessId } from 'released/core/history/op';
export interface HistoryEvent {
    readonly type: OpType;
    readonly process: ProcessId;
    readonly f: string;
    readonly value?: unknown;
    readonly key?: Key;
    readonly error?: string;
    readonly time?: number;
    readonly timeNs?: number;
}
export interface TimedOperation {
    readonly f: string;
    readonly value?: unknown;
    readonly output?: unknown;
    readonly start: number | bigint;
    readonly end?: number | bigint;
    readonly outcome?: CompletionType;
    readonly process?: number;
    readonly key?: Key;
    readonly error?: string;
}
export type Operations = History | Iterable<HistoryEvent> | Iterable<TimedOperation>;
export function toHistory(operations: Operations): History;
}
declare module 'released/checkers/answered' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface AnsweredOptions {
    readonly strict?: boolean;
}
export function answered(options?: AnsweredOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/assertions' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function assertions(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/availability/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface AvailabilityOptions {
    readonly boundMs?: number;
    readonly createdBy?: string;
    readonly madeBy?: string;
}
export function availability(options?: AvailabilityOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/backup/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function backup(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/bank/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
import { type BankOptions } from 'released/checkers/bank/read-checker';
export type { BankOptions };
export function bank(options?: BankOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/bank/read-checker' {
import { type AnomalyTable, type History } from 'released/index';
import type { ClientOp } from 'released/checkers/lib/client-ops';
import { Findings } from 'released/checkers/lib/findings';
export const ANOMALY_TRAITS: AnomalyTable;
export interface BankOptions {
    readonly total?: number;
    readonly accounts?: readonly string[];
    readonly negativeBalances?: boolean;
}
export class ReadChecker {
    readonly findings: Findings;
    reads: number;
    comparedReads: number;
    constructor(history: History, options: BankOptions);
    prepare({ index, outcome }: ClientOp): string | undefined;
    check({ index, completion, outcome }: ClientOp): string | undefined;
    summary(): string;
    get stats(): {
        reads: number;
        transfers: number;
        banks: number;
        lowTotal: number;
        highTotal: number;
        lastTotal: number | null;
        totals: import('released/checkers/lib/time-buckets').TimeBucket[];
    };
}
}
declare module 'released/checkers/lib/client-ops' {
import { type History } from 'released/index';
export interface ClientOp {
    readonly index: number;
    readonly completion: number;
    readonly outcome: 'ok' | 'fail' | 'info';
}
export function eachClientOp(history: History, visit: (op: ClientOp) => void): void;
export function clientFs(history: History, opsMax?: number): ReadonlySet<string>;
}
declare module 'released/checkers/lib/findings' {
import { type Anomaly, type AnomalyTable, type CheckResult, type Examined } from 'released/index';
export const EXPLAINED_MAX = 8;
export interface ResultParts {
    readonly checker: string;
    readonly scope: string;
    readonly stats: object;
    readonly examined: Examined;
}
export class Findings {
    constructor(traits?: AnomalyTable, undecidable?: readonly string[]);
    add(type: string, explain: () => Omit<Anomaly, 'type'>): void;
    addAtLeast(type: string, count: number, explain: () => Omit<Anomaly, 'type'>): void;
    get anomalies(): readonly Anomaly[];
    get count(): number;
    counts(): Record<string, number>;
    summary(): string;
    result({ checker, scope, stats, examined }: ResultParts): CheckResult;
}
export function validResult({ checker, examined, ...parts }: Omit<CheckResult, 'valid' | 'anomalies'> & {
    readonly examined: Examined;
}): CheckResult;
export function nothingExamined(checker: string, unit: string, ifNone: string): CheckResult;
export function unknownResult(checker: string, summary: string): CheckResult;
export function withSkippedResponses(result: CheckResult, inputError: string | undefined): CheckResult;
export function malformed(op: {
    readonly index: number;
    readonly f: string;
}, inputError: string): string;
export function formatValue(value: unknown): string;
}
declare module 'released/checkers/lib/time-buckets' {
import type { History } from 'released/index';
export interface TimeBucket {
    readonly timeMs: number;
    readonly low: number;
    readonly high: number;
}
export class TimeBuckets {
    constructor(history: History);
    add(timeNs: number, value: number): void;
    list(): TimeBucket[];
}
}
declare module 'released/checkers/causal/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
const LEVELS: readonly ['cc', 'ccv', 'cm'];
export type CausalLevel = (typeof LEVELS)[number];
export interface CausalOptions {
    readonly level?: CausalLevel;
}
export function causal(options?: CausalOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/causal-reverse/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function causalReverse(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/client-errors' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface ClientErrorsOptions {
    readonly strict?: boolean;
    readonly recoveryMs?: number;
}
export function clientErrors(options?: ClientErrorsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/clock-plot' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface ClockPlotOptions {
    readonly toleranceMs?: number;
}
export function clockPlot(options?: ClockPlotOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/convergence' {
import { type Checker, type CheckerPlugin } from 'released/index';
export const FINAL = "final";
export function convergence(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/counter/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
import { type ReadScope } from 'released/checkers/counter/read-checker';
export interface CounterOptions {
    readonly reads?: ReadScope;
    readonly fromIndex?: number;
    readonly compareReads?: boolean;
}
export function counter(options?: CounterOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/counter/read-checker' {
import type { Anomaly, History } from 'released/index';
import { Findings } from 'released/checkers/lib/findings';
import { type Bounds } from 'released/checkers/counter/sums';
import { type Read, Timeline } from 'released/checkers/counter/timeline';
export type ReadScope = 'every' | 'final';
export class ReadChecker {
    readonly findings: Findings;
    malformedRead: string | undefined;
    constructor(history: History, readScope: ReadScope);
    begin(index: number): void;
    end(index: number, completion: number): void;
    report(type: string, read: Read, prove: () => Omit<Anomaly, 'type'>): void;
    get nullReads(): number;
    timelines(): Timeline[];
    get stats(): {
        counters: number;
        adds: number;
        reads: number;
        exactReads: number;
        last: (Bounds & {
            readonly read: number;
        }) | null;
    };
}
}
declare module 'released/checkers/counter/sums' {
import { type Sum } from 'released/checkers/lib/exact-sum';
export interface Certain {
    readonly up: Sum;
    readonly down: Sum;
    readonly count: number;
}
export interface Bounds {
    readonly low: number;
    readonly high: number;
}
export class Sums {
    begin(change: number): void;
    succeed(change: number): void;
    certain(): Certain;
    boundsSince({ up, down }: Certain): Bounds;
    rounding(): number;
}
}
declare module 'released/checkers/lib/exact-sum' {
export type Sum = number | bigint;
export function plus(a: Sum, b: Sum): Sum;
export function representationError(integer: number): number;
}
declare module 'released/checkers/counter/timeline' {
import type { Bounds } from 'released/checkers/counter/sums';
export interface Add {
    readonly index: number;
    readonly end: number;
    readonly change: number;
}
export interface Read extends Bounds {
    readonly index: number;
    readonly end: number;
    readonly value: number;
}
export const INITIAL: Read;
export interface Interval {
    readonly earlier: Read;
    readonly later: Read;
    readonly between: readonly Add[];
    readonly concurrent: readonly Add[];
    readonly remainder: number;
}
export class Timeline {
    readonly acknowledged: readonly Add[];
    readonly indeterminate: readonly Add[];
    readonly reads: readonly Read[];
    readonly isExact: boolean;
    constructor(adds: readonly Add[], reads: readonly Read[]);
    readBefore(index: number): Read;
    readAfter(index: number): Read | undefined;
    indeterminateCount(index: number): number;
    indeterminateFor(read: Read): readonly Add[];
    interval(earlier: Read, later: Read): Interval;
}
export function magnitudeOf(adds: readonly Add[]): number;
}
declare module 'released/checkers/crdt/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
import { type CrdtType, type TypeOfKey } from 'released/checkers/crdt/types';
export { CRDT_TYPES, type CrdtType } from 'released/checkers/crdt/types';
export interface CrdtOptions {
    readonly type?: CrdtType | TypeOfKey;
    readonly convergenceMs?: number;
}
export function crdt(options?: CrdtOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/crdt/types' {
import { type History, type Key } from 'released/index';
export const CRDT_TYPES: readonly ['g-counter', 'pn-counter', 'g-set', 'or-set', 'lww-register', 'mv-register'];
export type CrdtType = (typeof CRDT_TYPES)[number];
export type TypeOfKey = (key: Key | undefined) => CrdtType;
export function crdtTypeOf(key: Key | undefined): CrdtType;
export const UPDATES: Readonly<Record<CrdtType, readonly string[]>>;
export const UPDATE_FS: ReadonlySet<string>;
export function typesByKey(history: History, given: CrdtType | TypeOfKey | undefined): ReadonlyMap<Key | undefined, CrdtType> | string;
}
declare module 'released/checkers/echo' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function echo(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/estimates' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface EstimatesOptions {
    readonly countRatio?: number;
    readonly distinctRatio?: number;
}
export function estimates(options?: EstimatesOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/exactly-once/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface ExactlyOnceOptions {
    readonly duplicates?: boolean;
}
export function exactlyOnce(options?: ExactlyOnceOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/fair-share/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface FairShareOptions {
    readonly boundMs?: number;
}
export function fairShare(options?: FairShareOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/goodput' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface GoodputOptions {
    readonly vainRatio?: number;
}
export function goodput(options?: GoodputOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/graceful-shutdown' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface GracefulShutdownOptions {
    readonly sendMs?: number;
    readonly graceMs?: number;
}
export function gracefulShutdown(options?: GracefulShutdownOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/jobs/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface JobsOptions {
    readonly boundMs?: number;
}
export function jobs(options?: JobsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/list-append/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface ListAppendOptions {
    readonly consistencyModels?: readonly string[];
}
export function listAppend(options?: ListAppendOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/list-order/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function listOrder(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/log/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface LogOptions {
    readonly allow?: readonly string[];
    readonly pollsCommit?: boolean;
    readonly allowUnpolled?: boolean;
}
export function log(options?: LogOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/log-file-pattern' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface LogFilePatternOptions {
    readonly pattern?: string;
    readonly ignore?: string;
}
export function logFilePattern(options?: LogFilePatternOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/long-fork/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export { isOfLongFork } from 'released/checkers/long-fork/suggestion';
export function longFork(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/long-fork/suggestion' {
import { type History } from 'released/index';
export function isOfLongFork(history: History): boolean;
}
declare module 'released/checkers/migration' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function migration(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/monotonic/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
import { type OrderScope } from 'released/checkers/monotonic/observations';
export interface MonotonicOptions {
    readonly order?: OrderScope;
}
export function monotonic(options?: MonotonicOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/monotonic/observations' {
import type { History } from 'released/index';
import type { Findings } from 'released/checkers/lib/findings';
export type OrderScope = 'process' | 'realtime';
interface Observation {
    readonly index: number;
    readonly completion: number;
    readonly number: number;
    readonly isOwn: boolean;
}
export interface ObservationsInput {
    readonly history: History;
    readonly findings: Findings;
    readonly order: OrderScope;
}
export class Observations {
    count: number;
    compared: number;
    constructor(input: ObservationsInput);
    get keys(): number;
    begin(index: number): void;
    end(observation: Observation): void;
}
export {};
}
declare module 'released/checkers/mutual-exclusion/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface MutualExclusionOptions {
    readonly permits?: number;
    readonly reentrant?: boolean;
    readonly leaseMs?: number;
}
export function mutualExclusion(options?: MutualExclusionOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/partial-outages' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface PartialOutagesOptions {
    readonly boundMs?: number;
}
export function partialOutages(options?: PartialOutagesOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/predicate/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface PredicateOptions {
    readonly consistencyModels?: readonly string[];
}
export function predicate(options?: PredicateOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/queue/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export type QueueOrder = 'any' | 'fifo';
export interface QueueOptions {
    readonly order?: QueueOrder;
    readonly duplicates?: boolean;
}
export function queue(options?: QueueOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/rate-bound/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
import { type Bound } from 'released/checkers/rate-bound/bound';
export type { Bound };
export interface RateBoundOptions {
    readonly bound?: Bound;
    readonly exact?: boolean;
    readonly toleranceRatio?: number;
}
export function rateBound(options?: RateBoundOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/rate-bound/bound' {
import type { Requests } from 'released/checkers/rate-bound/requests';
export type Bound = {
    readonly kind: 'bucket';
    readonly ratePerS: number;
    readonly burst: number;
} | {
    readonly kind: 'window';
    readonly limit: number;
    readonly windowMs: number;
};
export const BOUND_FIELDS: readonly ['ratePerS', 'burst', 'limit', 'windowMs'];
export function boundOf(fields: Readonly<Record<string, unknown>>): Bound | string | undefined;
export function sameBound(a: Bound, b: Bound): boolean;
export function boundText(bound: Bound): string;
export interface Limiter {
    readonly requests: Requests;
    readonly bound: Bound;
    readonly toleranceRatio: number;
}
export function roundingAllowance(permits: number): number;
}
declare module 'released/checkers/rate-bound/requests' {
import { type History, type Key } from 'released/index';
import type { Response } from 'released/checkers/lib/malformed-responses';
import { type Bound } from 'released/checkers/rate-bound/bound';
export interface Requests {
    readonly key: Key | undefined;
    readonly invoke: number[];
    readonly complete: number[];
    readonly asked: number[];
    readonly granted: number[];
    readonly grantedMost: number[];
    readonly exact: boolean[];
    bound: Bound | undefined;
}
export function requestsOf(history: History): readonly Requests[] | string;
export function isMalformed(response: Response): boolean;
}
declare module 'released/checkers/lib/malformed-responses' {
import { type CheckContext, type CheckResult, History, type Key } from 'released/index';
import { type ClientOp } from 'released/checkers/lib/client-ops';
export interface Response extends ClientOp {
    readonly history: History;
    readonly f: string;
    readonly request: unknown;
    readonly value: unknown;
}
export type IsMalformed = (response: Response) => boolean;
export class Skipped {
    constructor(history: History, indices: readonly number[]);
    has(index: number): boolean;
    hasKey(key: Key | undefined): boolean;
    hasFunction(f: string): boolean;
    follows(read: number): boolean;
}
export function skippingMalformed(isMalformed: IsMalformed, check: (history: History, context: CheckContext, skipped: Skipped) => CheckResult): (history: History, context: CheckContext) => CheckResult;
}
declare module 'released/checkers/read-atomic/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function readAtomic(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/read-committed/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function readCommitted(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/resources/index' {
import { type Checker, type CheckerPlugin, type ResourceShape, type WeakerPromise } from 'released/index';
import { allowsLag } from 'released/checkers/resources/decide';
import { operationsByResource, seemsCut } from 'released/checkers/resources/operations';
export { allowsLag, operationsByResource, seemsCut };
export interface ResourcesOptions {
    readonly resources?: readonly ResourceShape[];
    readonly accept?: readonly WeakerPromise[];
}
export function resources(options?: ResourcesOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/resources/decide' {
import type { WeakerPromise } from 'released/index';
import { type Access } from 'released/checkers/resources/operations';
export interface Rules {
    readonly accept: readonly WeakerPromise[];
    readonly hasUpsert: boolean;
    readonly unresolved: readonly Access[];
    readonly budget: {
        steps: number;
    };
}
export type Decision = {
    readonly outcome: 'legal' | 'unknown';
}
 | {
    readonly outcome: 'illegal';
    readonly culprit: Access;
};
export function allowsLag(accept: readonly WeakerPromise[]): boolean;
export function lagTest(accesses: readonly Access[], { accept }: Rules): (access: Access) => boolean;
export function decide(accesses: readonly Access[], rules: Rules): Decision;
export function isProof(kept: readonly Access[], accesses: readonly Access[], rules: Rules): boolean;
export function smallProof(pinned: readonly Access[], accesses: readonly Access[], rules: Rules): Access[];
}
declare module 'released/checkers/resources/operations' {
import { type History, type Key, type ListValue, type ReadFields, type UpdateValue } from 'released/index';
export const FUNCTIONS: readonly string[];
export interface Access {
    readonly kind: 'create' | 'update' | 'delete' | 'read' | 'list' | 'miss';
    readonly op: number;
    readonly end: number;
    readonly fields: ReadFields | null;
    readonly isFinal: boolean;
    readonly ifMatch?: UpdateValue['ifMatch'];
}
export interface KeyedAccess extends Access {
    readonly key: Key;
    readonly id: string | undefined;
}
export interface List extends Required<Pick<ListValue, 'records' | 'isComplete'>> {
    readonly op: number;
    readonly end: number;
    readonly isFinal: boolean;
    readonly possibleLimit: number | undefined;
}
export interface Operations {
    readonly accesses: KeyedAccess[];
    readonly rejected: KeyedAccess[];
    readonly lists: List[];
    readonly contestedFields: Set<string>;
    longestList?: List;
}
export function isObservation({ kind }: Access): boolean;
export function byInvocation(a: Access, b: Access): number;
export function earliest(accesses: readonly Access[]): Access | undefined;
export function provesAbsence({ isComplete, possibleLimit }: List, { longestList }: Operations): boolean;
export function seemsCut(operations: Operations): boolean;
export function operationsByResource(history: History): Map<string, Operations> | string;
export function requestDefect(f: string, key: Key | undefined, value: unknown): string | null;
export function responseDefect(f: string, value: unknown): string | null;
}
declare module 'released/checkers/rollout/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export type { Step } from 'released/checkers/rollout/actions';
export { BROKEN, type Observation, observationOf, type SeenMember } from 'released/checkers/rollout/observation';
export interface RolloutOptions {
    readonly convergenceMs?: number;
}
export function rollout(options?: RolloutOptions): Checker;
export function isSettled(value: unknown): boolean;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/rollout/actions' {
export interface Step {
    readonly revision: number;
    readonly by: string;
    readonly did: 'add' | 'remove' | 'add-volume' | 'remove-volume' | 'say-added' | 'say-removed' | 'lead';
    readonly member: string;
    readonly database?: string;
    readonly ready: readonly string[];
    readonly voters: readonly string[];
    readonly isRetired: boolean;
    readonly isFailing?: boolean;
}
export interface Violation {
    readonly type: 'below-quorum' | 'doubled-member' | 'lost-volume' | 'two-operators' | 'untrue-event';
    readonly message: string;
    readonly step: Step;
}
export function isActionLog(value: unknown): value is readonly Step[];
export class ActionChecker {
    readonly violations: Violation[];
    constructor({ hadTwoMembers, otherDatabases }?: {
        hadTwoMembers?: boolean | undefined;
        otherDatabases?: readonly string[] | undefined;
    });
    take(step: Step): void;
}
}
declare module 'released/checkers/rollout/observation' {
export type SeenMember = readonly [member: string, version: string, isReady: boolean];
export interface Observation {
    readonly wanted: {
        readonly size: number;
        readonly version: string;
    };
    readonly generation: number;
    readonly said: {
        readonly isReady: boolean;
        readonly generation: number;
        readonly rolledBackTo?: string;
    };
    readonly members: readonly SeenMember[];
    readonly volumes: readonly string[];
    readonly migrations?: readonly (readonly [version: number, isComplete: boolean])[];
}
export const BROKEN = "-broken";
export function claimsDone({ said: status, generation }: Observation): boolean;
export function observationOf(value: unknown): Observation | undefined;
export function gapOf(seen: Observation): string | undefined;
export function falseClaimOf(seen: Observation): string | undefined;
}
declare module 'released/checkers/rw-register/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface RwRegisterOptions {
    readonly consistencyModels?: readonly string[];
    readonly wfrKeys?: boolean;
    readonly sequentialKeys?: boolean;
    readonly linearizableKeys?: boolean;
    readonly orderedKeys?: boolean;
}
export function rwRegister(options?: RwRegisterOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
export { writesOf } from 'released/checkers/rw-register/shape';
}
declare module 'released/checkers/rw-register/shape' {
import { type History } from 'released/index';
import type { IsMalformed } from 'released/checkers/lib/malformed-responses';
import type { TxnTable } from 'released/checkers/lib/transactions/txn-table';
export const WRITE = "w";
export interface Codes {
    readonly write: number;
    readonly read: number;
}
export function codesOf(table: TxnTable): Codes;
export const isMalformed: IsMalformed;
export function shapeProblem(table: TxnTable): string | undefined;
export function looksLikeRegisters(history: History): boolean;
export function writesOf(history: History): 'unique' | 'repeated' | undefined;
}
declare module 'released/checkers/lib/transactions/txn-table' {
import { type History, type Key } from 'released/index';
export interface TxnTable {
    readonly rowCount: number;
    readonly invoke: Int32Array;
    readonly complete: Int32Array;
    readonly outcome: Uint8Array;
    readonly process: Int32Array;
    readonly group: Int32Array | undefined;
    readonly first: Int32Array;
    readonly comesBack: Uint8Array;
    readonly f: Uint8Array;
    readonly key: Int32Array;
    readonly length: Int32Array;
    readonly at: Int32Array;
    readonly word: Int32Array;
    readonly words: Int32Array;
    readonly fs: readonly string[];
    readonly keyCount: number;
    readonly otherCount: number;
    keyAt(key: number): {
        readonly key: Key;
        readonly group?: Key;
    };
    valueOf(word: number): unknown;
}
export interface Unreadable {
    readonly problem: string;
}
export interface PackedEvents {
    readonly at: Int32Array;
    readonly words: Int32Array;
    readonly fs: readonly string[];
    readonly keys: readonly Key[];
    valueOf(word: number): unknown;
}
export function readTxns(history: History): TxnTable | Unreadable;
export function rowOf({ first }: TxnTable, micro: number): number;
}
declare module 'released/checkers/schedules/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface SchedulesOptions {
    readonly nodeCount?: number;
}
export function schedules(options?: SchedulesOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/sessions/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
import { type Guarantee } from 'released/checkers/sessions/guarantees';
export interface SessionsOptions {
    readonly guarantees?: readonly Guarantee[];
}
export function sessions(options?: SessionsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/sessions/guarantees' {
export const GUARANTEES: readonly ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'];
export type Guarantee = (typeof GUARANTEES)[number];
export type Guarantees = ReadonlySet<Guarantee>;
export function modelsPromising(guarantees: Guarantees): readonly string[];
}
declare module 'released/checkers/set/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function set(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/set-full/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface SetFullOptions {
    readonly linearizable?: boolean;
}
export function setFull(options?: SetFullOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/shared-loads/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface SharedLoadsOptions {
    readonly loadsMax?: number;
}
export function sharedLoads(options?: SharedLoadsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/siblings/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface SiblingsOptions {
    readonly convergenceMs?: number;
    readonly fresh?: boolean;
}
export function siblings(options?: SiblingsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/staleness/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface StalenessOptions {
    readonly boundMs?: number;
    readonly versions?: number;
}
export function staleness(options?: StalenessOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/stats' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface StatsOptions {
    readonly allowsUnsupported?: boolean;
}
export function stats({ allowsUnsupported }?: StatsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/test-commands' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function testCommands(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/testimony/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export { CUT, type Experiment, type ObservedFault, type Report, type SeenRequest } from 'released/checkers/testimony/report';
export function testimony(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/testimony/report' {
import type { NewOp, Verdict } from 'released/index';
export const CUT: {
    readonly begin: 'start-cut';
    readonly end: 'stop-cut';
};
export interface SeenRequest {
    readonly process: number;
    readonly f: string;
    readonly key: string | number;
    readonly value: unknown;
    readonly askedNs: number;
    readonly isDone: boolean;
    readonly answer: unknown;
    readonly answeredNs: number | null;
}
export interface ObservedFault {
    readonly node: string;
    readonly fromNs: number;
    readonly untilNs: number | null;
    readonly lost: number;
}
export interface Report {
    readonly node: string;
    readonly number: number;
    readonly history: readonly NewOp[];
    readonly verdict: Verdict;
    readonly requests: readonly SeenRequest[];
    readonly faults: readonly ObservedFault[];
}
export interface Experiment {
    readonly seed: number;
    readonly lies: boolean;
}
export function isReport(value: unknown): value is Report;
}
declare module 'released/checkers/thresholds' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface ThresholdsOptions {
    readonly availability?: number | undefined;
    readonly timeLimitS?: number | undefined;
    readonly medianLatencyMs?: number | undefined;
    readonly maxLatencyMs?: number | undefined;
}
export function thresholds(options?: ThresholdsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/total-queue/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export type UnknownDequeues = 'may-take' | 'take-nothing';
export interface TotalQueueOptions {
    readonly duplicates?: boolean;
    readonly unknownDequeues?: UnknownDequeues;
}
export function totalQueue(options?: TotalQueueOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/unbroken' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface UnbrokenOptions {
    readonly faults?: readonly string[];
    readonly graceMs?: number;
}
export function unbroken(options?: UnbrokenOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/unhandled-exceptions' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface UnhandledExceptionsOptions {
    readonly strict?: boolean;
}
export function unhandledExceptions(options?: UnhandledExceptionsOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/unique-ids/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export function uniqueIds(): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/checkers/watch/index' {
import { type Checker, type CheckerPlugin } from 'released/index';
export interface WatchOptions {
    readonly convergenceMs?: number;
}
export function watch(options?: WatchOptions): Checker;
const plugin: CheckerPlugin;
export default plugin;
}
declare module 'released/api/checkers/models' {
export { appendList } from 'released/checkers/lib/models/append-list';
export { bank } from 'released/checkers/lib/models/bank';
export { casRegister } from 'released/checkers/lib/models/cas-register';
export { counter } from 'released/checkers/lib/models/counter';
export { fencedMutex } from 'released/checkers/lib/models/fenced-mutex';
export { fifoQueue } from 'released/checkers/lib/models/fifo-queue';
export { kv } from 'released/checkers/lib/models/kv';
export { multiRegister } from 'released/checkers/lib/models/multi-register';
export { mutex } from 'released/checkers/lib/models/mutex';
export { priorityQueue } from 'released/checkers/lib/models/priority-queue';
export { reentrantMutex } from 'released/checkers/lib/models/reentrant-mutex';
export { register } from 'released/checkers/lib/models/register';
export { set } from 'released/checkers/lib/models/set';
export { stack } from 'released/checkers/lib/models/stack';
}
declare module 'released/checkers/lib/models/append-list' {
import { type Model } from 'released/checkers/lib/models/model';
export const appendList: Model;
}
declare module 'released/checkers/lib/models/bank' {
import { type Model } from 'released/checkers/lib/models/model';
export const bank: Model;
}
declare module 'released/checkers/lib/models/cas-register' {
import { type Model } from 'released/checkers/lib/models/model';
export const casRegister: Model;
}
declare module 'released/checkers/lib/models/counter' {
import { type Model } from 'released/checkers/lib/models/model';
export const counter: Model;
}
declare module 'released/checkers/lib/models/fenced-mutex' {
import { type Model } from 'released/checkers/lib/models/model';
export const fencedMutex: Model;
}
declare module 'released/checkers/lib/models/fifo-queue' {
export const fifoQueue: import('released/checkers/lib/models/model').Model;
}
declare module 'released/checkers/lib/models/kv' {
import { type Model } from 'released/checkers/lib/models/model';
export const kv: Model;
}
declare module 'released/checkers/lib/models/multi-register' {
import { type Model } from 'released/checkers/lib/models/model';
export const multiRegister: Model;
}
declare module 'released/checkers/lib/models/mutex' {
import { type Model } from 'released/checkers/lib/models/model';
export const mutex: Model;
}
declare module 'released/checkers/lib/models/priority-queue' {
export const priorityQueue: import('released/checkers/lib/models/model').Model;
}
declare module 'released/checkers/lib/models/reentrant-mutex' {
import { type Model } from 'released/checkers/lib/models/model';
export const reentrantMutex: Model;
}
declare module 'released/checkers/lib/models/register' {
import { type Model } from 'released/checkers/lib/models/model';
export const register: Model;
}
declare module 'released/checkers/lib/models/set' {
import { type Model } from 'released/checkers/lib/models/model';
export const set: Model;
}
declare module 'released/checkers/lib/models/stack' {
export const stack: import('released/checkers/lib/models/model').Model;
}
