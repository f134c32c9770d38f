/** The serial orders of transactions on registers, consistent with real time. */
import { type State, searchSerialOrder } from '../../lib/transactions/testing/serial-search.ts';
import type { Txn } from './naive.ts';

type Registers = State<unknown>;

export function hasSerialOrder(txns: readonly Txn[]): boolean {
  return searchSerialOrder(txns, applied);
}

/** The state after the transaction; undefined if it would have read something else. */
function applied({ micros, outcome }: Txn, state: Registers): Registers | undefined {
  const next = new Map(state);
  for (const [f, key, value] of micros) {
    if (f === 'w') next.set(key, value);
    else if (outcome === 'ok' && (next.get(key) ?? null) !== value) return undefined;
  }
  return next;
}
