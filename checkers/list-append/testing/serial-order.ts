/** The serial orders of transactions on lists, consistent with real time. */
import { type State, searchSerialOrder } from '../../lib/transactions/testing/serial-search.ts';
import type { Txn } from './naive.ts';

type Lists = State<readonly unknown[]>;

export function hasSerialOrder(txns: readonly Txn[]): boolean {
  return searchSerialOrder(txns, applied);
}

/** The state after the transaction; undefined if it would have read something else. */
function applied({ micros, outcome }: Txn, state: Lists): Lists | undefined {
  const next = new Map(state);
  for (const [f, key, value] of micros) {
    const list = next.get(key) ?? [];
    if (f === 'append') next.set(key, [...list, value]);
    else if (outcome === 'ok' && JSON.stringify(list) !== JSON.stringify(value ?? [])) return undefined;
  }
  return next;
}
