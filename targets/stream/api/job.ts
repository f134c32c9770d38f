/**
 * The job API. Events are read from log topics and pass through a sequence of stages; the last stage emits
 * the output. In each stage, all events of a key are processed on one worker, with that key's state.
 */

/** An event: its key, a JSON value, and its event time. */
export interface StreamEvent {
  readonly key: string;
  readonly value: unknown;
  /** Event time in milliseconds. Windows use it regardless of when the event arrives. */
  readonly timeMs: number;
}

/** An operator's view of the key that it is processing. */
export interface KeyContext<S> {
  readonly key: string;
  /** A JSON value, or undefined for none. Only assignment is persisted; mutating it in place is not. */
  state: S | undefined;
  /** The watermark: any further event before this time is late. */
  readonly watermarkMs: number;
  /** Emits to the next stage or, from the last stage, to the output. */
  emit(event: StreamEvent): void;
  /**
   * Registers an event-time timer. `onTimer` is called once per distinct time, when the watermark reaches it.
   */
  at(timeMs: number): void;
}

// biome-ignore lint/suspicious/noExplicitAny: each operator has its own state; only it looks inside.
export interface Operator<S = any> {
  onEvent(event: StreamEvent, context: KeyContext<S>): void;
  onTimer?(timeMs: number, context: KeyContext<S>): void;
  /** The version of its state schema. Defaults to 1. */
  readonly version?: number;
  /** Converts state from an earlier schema version. */
  migrate?(state: unknown, version: number): S;
}

/** A source of events, read from a topic. */
export interface Source {
  readonly topic: string;
  /** Converts a record to zero or more events. */
  read(value: unknown): readonly StreamEvent[];
  /** Maximum out-of-orderness: the watermark trails the latest event time by this much. */
  readonly latenessMs: number;
}

export interface Job {
  readonly name: string;
  readonly sources: readonly Source[];
  readonly stages: readonly Operator[];
  /** What each checkpoint outputs: every event (the default), or only the latest event of each key. */
  readonly output?: 'all' | 'latest';
  /**
   * The previous version of this job. It has the same number of stages, and these operators migrate its
   * state.
   */
  readonly before?: Job;
  /** Starts from another job's savepoint, with its state and source offsets. */
  readonly from?: Savepoint;
  /** Starts once a client has opened its output, instead of once one of its sources exists. */
  readonly isOnDemand?: boolean;
}

export interface Savepoint {
  readonly job: string;
  readonly name: string;
}

/** Versions start at 1. */
export function versionOf({ before }: Job): number {
  return before === undefined ? 1 : 1 + versionOf(before);
}

/** The given version of the job, under its current name, or undefined if that version is unknown. */
export function inVersion(job: Job, version: number): Job | undefined {
  if (version === versionOf(job)) return job;
  return job.before === undefined ? undefined : inVersion({ ...job.before, name: job.name }, version);
}
