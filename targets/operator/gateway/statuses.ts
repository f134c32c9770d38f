/** Kubernetes `Status` responses for failed requests. */
import type { Reason } from '../api/requests.ts';

interface Failure {
  readonly reason: Reason;
  readonly message: string;
}

const CODES: Readonly<Record<Reason, number>> = {
  NotFound: 404,
  AlreadyExists: 409,
  Conflict: 409,
  Invalid: 422,
  TooManyRequests: 429,
  Expired: 410,
  ServiceUnavailable: 503,
  Lost: 504,
};

/** The HTTP status code for a failure reason. */
export function codeOf({ reason }: Failure): number {
  return CODES[reason];
}

export function statusOf({ reason, message }: Failure): object {
  const statusReason = reason === 'Lost' ? 'Timeout' : reason;
  const code = CODES[reason];
  return {
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message,
    reason: statusReason,
    code,
  };
}
