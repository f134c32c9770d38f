/** How the liveness checkers quote times and requests. */
import type { ClientRequest } from '../../src/index.ts';

const WITNESS_OPS_MAX = 8;

export function witnessOf(requests: readonly ClientRequest[]): number[] {
  return requests.slice(0, WITNESS_OPS_MAX).map(({ index }) => index);
}

export function seconds(ns: number): string {
  return `${Math.round(ns / 1e6) / 1000} s`;
}
