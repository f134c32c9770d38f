/**
 * Ground truth for small histories: exhaustively searches for a serial order, optionally consistent with real
 * time, that reproduces every read of every successful transaction and in which every delete finds its row.
 * An indeterminate transaction may be placed anywhere after its invocation, or omitted.
 */
import type { Key } from '../../../src/index.ts';
import type { Txn } from './naive.ts';

type State = ReadonlyMap<Key, ReadonlySet<unknown>>;

export function hasSerialOrder(all: readonly Txn[], { realtime }: { readonly realtime: boolean }): boolean {
  const txns = all.filter(({ outcome }) => outcome !== 'fail');
  const seen = new Set<string>();
  const search = (done: ReadonlySet<Txn>, state: State): boolean => {
    const left = txns.filter((txn) => !done.has(txn));
    if (left.every(({ outcome }) => outcome === 'info')) return true;
    const name = String(left.map(({ op }) => op));
    if (seen.has(name)) return false;
    seen.add(name);
    return left.some((txn) => {
      const mustWait = realtime && left.some(({ outcome, end }) => outcome === 'ok' && end! < txn.op);
      const next = mustWait ? undefined : applied(txn, state);
      return next !== undefined && search(new Set([...done, txn]), next);
    });
  };
  // Rows are inserted and deleted once, so the set of applied transactions determines the state.
  return search(new Set(), new Map());
}

/** The state after the transaction; undefined if it would have read something else or missed a row. */
function applied({ micros, outcome }: Txn, state: State): State | undefined {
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
