/** Maelstrom's error codes. */

export const ERROR_CODE = {
  notSupported: 10,
  keyDoesNotExist: 20,
  preconditionFailed: 22,
} as const;

/** The operation error of each code. `OPERATION_ERRORS` says which of them are definite. */
const NAMES: Readonly<Record<number, string>> = {
  0: 'timeout',
  1: 'node-not-found',
  10: 'not-supported',
  11: 'unavailable',
  12: 'malformed-request',
  13: 'crash',
  14: 'request-aborted',
  20: 'key-does-not-exist',
  21: 'key-already-exists',
  22: 'precondition-failed',
  30: 'txn-conflict',
};

/** Any other code is indefinite. */
export function errorNamed(code: number): string {
  return NAMES[code] ?? `error ${code}`;
}
