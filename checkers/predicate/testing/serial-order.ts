/** The serial orders of transactions on rows, in which every delete finds its row. */
import { type State, searchSerialOrder } from '../../lib/transactions/testing/serial-search.ts';
import type { Txn } from './naive.ts';

type Rows = State<ReadonlySet<unknown>>;

export function hasSerialOrder(txns: readonly Txn[], options: { readonly realtime: boolean }): boolean {
  return searchSerialOrder(txns, applied, options);
}

/** The state after the transaction; undefined if it would have read something else or missed a row. */
function applied({ micros, outcome }: Txn, state: Rows): Rows | undefined {
  const next = new Map([...state].map(([key, rows]) => [key, new Set(rows)]));
  for (const [f, key, value] of micros) {
    const rows = next.get(key) ?? new Set();
    next.set(key, rows);
    if (f === 'i') rows.add(value);
    else if (f === 'd') {
      if (!rows.delete(value)) return undefined;
    } else if (outcome === 'ok' && !isSame(value as unknown[], rows)) return undefined;
  }
  return next;
}

function isSame(observed: readonly unknown[], rows: ReadonlySet<unknown>): boolean {
  return (
    observed.length === rows.size &&
    observed.every((value) => rows.has(value)) &&
    new Set(observed).size === rows.size
  );
}
