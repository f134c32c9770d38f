/**
 * Three kinds of error, never converted into one another: what the system under test did is data
 * (`OPERATION_ERRORS`), what faultline could not do is a `FaultlineError`, and a broken invariant is an
 * assertion.
 */
import type { OpType } from './history/op.ts';

/** What the completion of an operation shows about the system's liveness. */
export type ResponseKind =
  /** The operation succeeded, or the system evaluated it against its state and rejected it. */
  | 'served'
  /** The system had nothing to deliver. */
  | 'empty'
  /** The node works, but the request is for another node. */
  | 'redirected'
  | 'unsupported'
  /** The node could not read the request. */
  | 'malformed'
  /** The node said that it cannot serve at present. */
  | 'unavailable'
  /** faultline stopped waiting, sent nothing or sent too much, so the operation shows nothing. */
  | 'abandoned'
  | 'none';

/** What an error code says about the outcome of an operation. */
export interface OperationError {
  /** True if the operation certainly did not happen, so that it may be recorded as `fail`. */
  readonly definite: boolean;
  /** Whether the error is a response of the system, and of which kind. Default: `none`. */
  readonly response?: ResponseKind;
  readonly doc: string;
}

/** Error codes of operations. One that is not listed is indefinite: its operation is recorded as `info`. */
export const OPERATION_ERRORS: Readonly<Record<string, OperationError>> = {
  timeout: { definite: false, doc: 'No response arrived in time; the request may still take effect.' },
  crash: { definite: false, doc: 'The client or the node failed while the request was in flight.' },
  'connection-lost': { definite: false, doc: 'The connection broke after the request was sent.' },
  'client-error': { definite: false, doc: 'The client threw an error of its own.' },
  'response-too-large': { definite: false, doc: 'The response exceeded the size that the client reads.' },
  unauthenticated: { definite: false, doc: "The system did not accept the client's credential." },
  disconnected: { definite: false, doc: 'The `disconnect` fault made the client abandon the request.' },
  'run-ended': {
    definite: false,
    response: 'abandoned',
    doc: 'The run ended while the operation was in flight.',
  },
  killed: {
    definite: false,
    response: 'abandoned',
    doc: 'A test command was ended by a fault or at the time limit.',
  },
  'not-sent': {
    definite: true,
    response: 'abandoned',
    doc: 'The client sent nothing, because it had no id or version of the record that was safe to use.',
  },
  'no-change': {
    definite: true,
    response: 'abandoned',
    doc: 'A watch stopped waiting before its stream delivered anything. The stream may still be open.',
  },
  'partial-response': {
    definite: false,
    response: 'served',
    doc: 'The system sent a part of the result, and the client did not fetch the rest.',
  },
  'rate-limited': {
    definite: true,
    response: 'abandoned',
    doc: 'The system rejected the request as too frequent, or the client sent nothing during the pause after that.',
  },
  accepted: {
    definite: false,
    response: 'served',
    doc: 'The system accepted the request for later, and the client did not wait for the result.',
  },
  'ambiguous-rejection': {
    definite: false,
    response: 'served',
    doc: 'The system rejected the request, but a proxy may have sent an earlier copy that took effect.',
  },
  'ambiguous-not-found': {
    definite: false,
    response: 'served',
    doc: 'The key did not exist, but a proxy may have sent an earlier copy of the request that took effect.',
  },
  'foreign-response': {
    definite: false,
    doc: "The response does not look like the application's, so a gateway may have sent it.",
  },
  'connection-refused': { definite: true, doc: 'No connection could be made, so nothing was sent.' },
  'not-leader': {
    definite: true,
    response: 'redirected',
    doc: 'The node rejected the request because it is not the leader.',
  },
  unavailable: {
    definite: true,
    response: 'unavailable',
    doc: 'The node rejected the request without attempting it.',
  },
  'node-not-found': { definite: true, doc: 'The request was addressed to a node that does not exist.' },
  'request-aborted': { definite: true, doc: 'The node aborted the operation.' },
  'not-supported': { definite: true, response: 'unsupported', doc: 'The node does not know this operation.' },
  'malformed-request': {
    definite: true,
    response: 'malformed',
    doc: 'The node could not read the request and dropped it.',
  },
  'precondition-failed': {
    definite: true,
    response: 'served',
    doc: 'The precondition of the operation did not hold.',
  },
  'key-does-not-exist': {
    definite: true,
    response: 'served',
    doc: 'The operation needs a key that does not exist.',
  },
  'key-already-exists': {
    definite: true,
    response: 'served',
    doc: 'The operation creates a key that already exists.',
  },
  empty: { definite: true, response: 'empty', doc: 'The queue or stack was empty.' },
  'txn-conflict': {
    definite: true,
    response: 'served',
    doc: 'The transaction was aborted because of a conflict.',
  },
  'session-expired': {
    definite: true,
    doc: 'The session had expired, so the server did not apply the request.',
  },
};

/** Whether an operation that ended with this code certainly did not happen. */
export function isDefinite(code: string | undefined): boolean {
  return code !== undefined && OPERATION_ERRORS[code]?.definite === true;
}

/** An error that declares nothing, such as a client's own code or that of another tool, is no response. */
export function responseKind(type: OpType, code: string | undefined): ResponseKind {
  if (type === 'ok') return 'served';
  return (code === undefined ? undefined : OPERATION_ERRORS[code]?.response) ?? 'none';
}

/** Whether the client sent nothing or exceeded a rate limit, so the operation says nothing about a system. */
export function isUnsent(code: string | undefined): boolean {
  return isDefinite(code) && responseKind('fail', code) === 'abandoned';
}

/** Whether the system consulted its data to respond. */
export function isFromState(response: ResponseKind): boolean {
  return response === 'served' || response === 'empty';
}

/** Whether a node that works may respond in this way for any length of time. */
export function isDeliberate(response: ResponseKind): boolean {
  return isFromState(response) || response === 'redirected' || response === 'unsupported';
}

/** Whether a node responded that it would not attempt the operation, although the operation is for it. */
export function isRefusal(response: ResponseKind): boolean {
  return response === 'unavailable' || response === 'malformed';
}

/** Whether the code means that the system evaluated the request against its state and rejected it. */
export function isRejection(code: string | undefined): boolean {
  return code !== 'accepted' && responseKind('fail', code) === 'served';
}

/** An error's text without its keys, ids and times. HTTP status codes tell errors apart, so they stay. */
export function errorTemplate(message: string): string {
  return message.replace(/\b(?![45]\d\d\b)[\da-f-]*\d[\da-f-]*/gi, '#');
}

/** Something that faultline could not do: a stable code, a message for the user, and the cause. */
export class FaultlineError extends Error {
  override readonly name = 'FaultlineError';
  /** Stable, for scripts: `bad-argument`, `unknown-name`, `port-in-use`, `disk-full`, … */
  readonly code: string;
  /** The message without its advice, if it has any. A caller in another context gives its own advice. */
  declare problem?: string;

  constructor(code: string, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

/** An error in the user's input: exit code 254. */
export class BadInputError extends FaultlineError {}

/** A simulated target evaluates this module again, so the errors that it throws have classes of their own. */
export function withOwnClass(thrown: unknown): unknown {
  if (!(thrown instanceof Error) || thrown instanceof FaultlineError || thrown.name !== 'FaultlineError')
    return thrown;
  const OwnClass = thrown.constructor.name === BadInputError.name ? BadInputError : FaultlineError;
  return new OwnClass((thrown as FaultlineError).code, thrown.message, thrown);
}

/** Appends what the user can do about the error. */
export function withAdvice<E extends FaultlineError>(error: E, advice: string): E {
  error.problem ??= error.message;
  error.message += `; ${advice}`;
  return error;
}

/** Checks an invariant of faultline itself. Always enabled. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}

/** The message of anything that was thrown. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
