/** The statuses of gRPC. None of them promises that a call had no effect, so only a description can. */

/** By number. */
export const STATUSES: readonly string[] = `OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND
  ALREADY_EXISTS PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED
  INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED`.split(/\s+/);

/** Like a 5xx of HTTP, these can also come from a library or a proxy after the call has taken effect. */
export const SERVER_ERRORS: readonly string[] = [
  ...['CANCELLED', 'UNKNOWN', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED'],
  ...['INTERNAL', 'UNAVAILABLE', 'DATA_LOSS'],
];
