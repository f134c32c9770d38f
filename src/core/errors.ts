/**
 * Three kinds of error, never converted into one another: what the system under test did is data
 * (`OPERATION_ERRORS`), what faultline could not do is a `FaultlineError`, and a broken invariant is an
 * assertion.
 */

/** What an error code says about the outcome of an operation. */
export interface OperationError {
  /** True if the operation certainly did not happen, so that it may be recorded as `fail`. */
  readonly definite: boolean;
  readonly doc: string;
}

/** Error codes of operations. One that is not listed is indefinite: its operation is recorded as `info`. */
export const OPERATION_ERRORS: Readonly<Record<string, OperationError>> = {
  timeout: { definite: false, doc: 'No response arrived in time; the request may still take effect.' },
  crash: { definite: false, doc: 'The client or the node failed while the request was in flight.' },
  'connection-lost': { definite: false, doc: 'The connection broke after the request was sent.' },
  'client-error': { definite: false, doc: 'The client threw an error of its own.' },
  disconnected: { definite: false, doc: 'The `disconnect` fault made the client abandon the request.' },
  'run-ended': { definite: false, doc: 'The run ended while the operation was in flight.' },
  killed: { definite: false, doc: 'A test command was ended by a fault or at the time limit.' },
  'connection-refused': { definite: true, doc: 'No connection could be made, so nothing was sent.' },
  'not-leader': { definite: true, doc: 'The node rejected the request because it is not the leader.' },
  unavailable: { definite: true, doc: 'The node rejected the request without attempting it.' },
  'node-not-found': { definite: true, doc: 'The request was addressed to a node that does not exist.' },
  'request-aborted': { definite: true, doc: 'The node aborted the operation.' },
  'not-supported': { definite: true, doc: 'The node does not know this operation.' },
  'malformed-request': { definite: true, doc: 'The node could not read the request and dropped it.' },
  'precondition-failed': { definite: true, doc: 'The precondition of the operation did not hold.' },
  'key-does-not-exist': { definite: true, doc: 'The operation needs a key that does not exist.' },
  'key-already-exists': { definite: true, doc: 'The operation creates a key that already exists.' },
  empty: { definite: true, doc: 'The queue or stack was empty.' },
  'txn-conflict': { definite: true, doc: 'The transaction was aborted because of a conflict.' },
  'session-expired': {
    definite: true,
    doc: 'The session had expired, so the server did not apply the request.',
  },
};

/** Whether an operation that ended with this code certainly did not happen. */
export function isDefinite(code: string | undefined): boolean {
  return code !== undefined && OPERATION_ERRORS[code]?.definite === true;
}

const REJECTIONS: readonly (string | undefined)[] = [
  'precondition-failed',
  'key-does-not-exist',
  'key-already-exists',
  'txn-conflict',
];

/** Whether the code means that the system evaluated the request against its state and rejected it. */
export function isRejection(code: string | undefined): boolean {
  return REJECTIONS.includes(code);
}

/** Something that faultline could not do: a stable code, a message for the user, and the cause. */
export class FaultlineError extends Error {
  override readonly name = 'FaultlineError';
  /** Stable, for scripts: `bad-argument`, `unknown-name`, `port-in-use`, `disk-full`, … */
  readonly code: string;

  constructor(code: string, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

/** An error in the user's input: exit code 254. */
export class BadInputError extends FaultlineError {}

/** Checks an invariant of faultline itself. Always enabled. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${message}`);
}

/** The message of anything that was thrown. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
