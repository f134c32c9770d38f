/** What a conclusion is made from, and the facts that it can state. Each fact carries its evidence. */
import type { LeaderPeriod } from '../../core/failover/leadership.ts';
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { History } from '../../core/history/history.ts';
import type { LogLine } from '../../core/log-line.ts';
import type { NodeEvent } from '../../core/node-event.ts';
import type { NodeOutage } from '../../core/outage.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import type { SentMessage } from '../../core/sent-message.ts';
import type { Violation } from '../../core/verdict/first-violation.ts';
import type { Anomaly, CheckResult } from '../../core/verdict/verdict.ts';
import type { NodeSpan } from '../../views/node-spans.ts';
import type { RunSteps, Step } from '../../views/steps.ts';
import type { Explanation } from '../explain.ts';
import type { TracedHit } from '../steps/step-hits.ts';
import type { RecordedRun } from './mechanisms/recording.ts';

export interface ConclusionInput {
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly faults: readonly FaultRecord[];
  readonly results: readonly CheckResult[];
  readonly anomaly: Anomaly;
  /** Empty for a history file, whose faults and times are unknown. */
  readonly nodes: readonly string[];
  /** Set if the run before shrinking may have had more nodes; see `shrunkNodeCountOf`. */
  readonly shrunkNodeCount?: number | undefined;
  readonly isSimulated?: boolean | undefined;
  readonly outages?: readonly NodeOutage[] | undefined;
  readonly leaderships?: readonly LeaderPeriod[] | undefined;
  readonly actions?: readonly ProgramAction[] | undefined;
  readonly wire?: RecordedRun['wire'];
  /** The run before shrinking, if it was recorded too. */
  readonly unshrunk?: RecordedRun | undefined;
  readonly steps?: RunSteps | undefined;
  /** All messages between nodes, if the run recorded them. */
  readonly messages?: readonly SentMessage[] | undefined;
  readonly events?: readonly NodeEvent[] | undefined;
  /** Shrinking has confirmed that every fault is necessary. */
  readonly isMinimal?: boolean | undefined;
  /** The run is a result of shrinking, which may have ended early. */
  readonly isShrunk?: boolean | undefined;
  readonly explanation?: Pick<Explanation, 'counterfactuals' | 'remedies'> | undefined;
  /** The members of `faults` without which significantly fewer reruns on a real deployment fail. */
  readonly confirmed?: readonly FaultRecord[] | undefined;
}

export type Fields = Readonly<Record<string, unknown>>;

interface Dated<Kind extends string> {
  readonly kind: Kind;
  readonly atMs: number;
}

export interface FaultFile {
  readonly path: string;
  readonly call?: string;
  /** What the file holds, if the recorded actions show that. */
  readonly description: string | undefined;
}

export interface FaultFact extends Dated<'fault'> {
  readonly record: FaultRecord;
  /** The value of the operation that injected it, which has its links and its size. */
  readonly value: Fields;
  /** The nodes that it affected. A node that is already down cannot be killed, for example. */
  readonly victims: readonly string[];
  /** An experiment has shown that the failure depends on the fault. */
  readonly isConfirmed: boolean;
  /** The node that alone was leader at that time. */
  readonly leader?: string | undefined;
  /** How long it lasted, if it was healed before the failure. */
  readonly lastedMs?: number | undefined;
  /** The fault happened at an unknown time up to `atMs`. */
  readonly isTimeBound?: boolean;
  /** The file that it damaged, or the file operation that its crash prevented on every victim. */
  readonly file?: FaultFile | undefined;
  /** Set if a step fault hit a request that an operation of the anomaly had caused. */
  readonly ownHit?: TracedHit & { readonly operationText: string };
}

/** The faults of a minimal run, if they are more than a sentence can list. */
export interface FaultSummary extends Dated<'faults'> {
  readonly records: readonly FaultRecord[];
}

export interface NoFault extends Dated<'no-fault'> {
  /** The whole run has no fault. If this is false, its faults all came after the failure. */
  readonly isWholeRun: boolean;
}

export interface Election extends Dated<'election'> {
  readonly node: string;
  /** An earlier leader of the same group that had not stepped down when the failure happened. */
  readonly rival?: string | undefined;
  /** The roles are the claims of servers, and the election came some time before `atMs`. */
  readonly isObserved?: true;
}

/** The node that had acknowledged the update as the leader has stopped leading before the failure. */
export interface StepDown extends Dated<'step-down'> {
  readonly term: NodeSpan;
}

/** An operation of the witness completed. */
export interface OperationFact extends Dated<'operation'> {
  readonly op: number;
  /** A later operation of the witness that repeats this one, whose outcome is unknown. */
  readonly retry?: number | undefined;
  /** The error with which its outcome became unknown. */
  readonly error?: string | undefined;
  /** The steps show that its client sent the request more than once. */
  readonly isRetried?: boolean;
  /** A message that the operation caused, and that the node of the last response had not received by then. */
  readonly missed?: Step | undefined;
}

export interface Overlap extends Dated<'overlap'> {
  readonly ops: readonly [number, number];
}

export interface ViolationFact extends Dated<'violation'> {
  readonly violation: Violation;
  /** The violation preceded all faults, and those are not known to be necessary. */
  readonly isBeforeFaults: boolean;
}

export interface LogFact extends Dated<'log'> {
  readonly line: LogLine;
}

/** Something that happened before the failure. */
export type Fact =
  | FaultFact
  | FaultSummary
  | NoFault
  | Election
  | StepDown
  | OperationFact
  | Overlap
  | ViolationFact
  | LogFact;

/** The response that completed the witness. */
export interface LastResponse {
  readonly op: number;
  readonly node: string;
  /** No message of that node reached another node during the operation. */
  readonly isLocal: boolean;
  /** The linearizability checker has proved that this read returned an overwritten value. */
  readonly isOldValue: boolean;
}

export interface Story {
  /** The faults, and then the other facts from the most important down. */
  readonly facts: readonly Fact[];
  /** If a clue has chosen the named faults, these are all the faults that it chose from; otherwise empty. */
  readonly candidates: readonly FaultRecord[];
  readonly response: LastResponse | undefined;
}

/** Stored runs and users' plug-ins may have anything in place of an object. */
export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

/** The strings of a list, or the keys of an object. */
export function namesIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.filter((each) => typeof each === 'string');
  return Object.keys(fieldsOf(value));
}
