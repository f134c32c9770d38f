/** The completion of an operation that the API server rejected or never responded to. */
import type { Completion } from '../../../src/index.ts';
import type { ApiResponse, Rejection } from '../api/requests.ts';

/** Only a rejection is a definite failure; a timeout is indeterminate. */
export function failed(result: ApiResponse): Completion {
  const { reason } = result as Rejection;
  return reason === 'Lost' ? { type: 'info', error: 'timeout' } : { type: 'fail', error: 'unavailable' };
}
