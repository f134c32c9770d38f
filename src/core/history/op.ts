/**
 * Operations: what a client asks of the system under test, and what it learned.
 * The words and their semantics are Jepsen's; see docs/concepts.md.
 */

/**
 * An invocation, or one of the three outcomes. `ok`: it happened. `fail`: it certainly did not. `info`:
 * unknown, it may take effect at any later time.
 */
export type OpType = 'invoke' | 'ok' | 'fail' | 'info';
/** The outcome of an operation: `ok`, `fail` or `info`. */
export type CompletionType = Exclude<OpType, 'invoke'>;

/** A client process number (0, 1, 2, …), or the nemesis. After an `info` a process never invokes again. */
export type ProcessId = number | 'nemesis';

/** The key of an independent part of the system; different keys are checked separately. */
export type Key = string | number;

/** What a generator yields: a function name, an argument, and optionally an independent key. */
export interface Invocation {
  readonly f: string;
  readonly value?: unknown;
  readonly key?: Key;
}

/** A request and its response, as short texts without credentials. */
export interface OpExchange {
  readonly request: string;
  readonly response: string;
  /** The node that received the request, if the client bypassed its own node. */
  readonly node?: string;
}

/** How an invocation ended. `error` is a code of `core/errors.ts`; with `fail` it must be a definite one. */
export interface Completion {
  readonly type: CompletionType;
  /** The result, such as the value read. Default: the value of the invocation. */
  readonly value?: unknown;
  readonly error?: string;
  /** The text of the error, for people. Errors outside faults are grouped by it. */
  readonly message?: string;
  /** What was sent and received, for witnesses. */
  readonly exchanges?: readonly OpExchange[];
}

/** One event of a history: an invocation or its completion. */
export interface Op {
  readonly index: number;
  readonly type: OpType;
  readonly process: ProcessId;
  readonly f: string;
  readonly value: unknown;
  readonly key?: Key;
  readonly error?: string;
  /** The text of the error, if the client gave or threw one. */
  readonly message?: string;
  /** The node that served the operation, if known; see `Client.servingNode`. Recorded on the completion. */
  readonly node?: string;
  /** What was sent and received, if the client reports that. Recorded on the completion. */
  readonly exchanges?: readonly OpExchange[];
  /** Nanoseconds since the start of the run. */
  readonly timeNs: number;
}
