/** How the liveness checkers quote requests. */
import type { ClientRequest } from '../../src/index.ts';

const WITNESS_OPS_MAX = 8;

export function witnessOf(requests: readonly ClientRequest[]): number[] {
  return requests.slice(0, WITNESS_OPS_MAX).map(({ index }) => index);
}
