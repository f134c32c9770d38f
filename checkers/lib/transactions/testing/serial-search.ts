/**
 * Ground truth for small histories: exhaustively searches for a serial order that reproduces every read of
 * every successful transaction. An indeterminate transaction may be placed anywhere after its invocation, or
 * omitted.
 */
import type { Key } from '../../../../src/index.ts';
import type { PlainTxn } from './plain-txns.ts';

export type State<Value> = ReadonlyMap<Key, Value>;

/** `applied` returns the state after a transaction, or undefined if the transaction cannot run on it. */
export function searchSerialOrder<Txn extends PlainTxn<unknown>, Value>(
  all: readonly Txn[],
  applied: (txn: Txn, state: State<Value>) => State<Value> | undefined,
  { realtime } = { realtime: true },
): boolean {
  const seen = new Set<string>();
  const search = (left: readonly Txn[], state: State<Value>): boolean => {
    if (left.every(({ outcome }) => outcome === 'info')) return true;
    const name = `${left.map(({ op }) => op)} ${JSON.stringify([...state].sort(), setsAsLists)}`;
    if (seen.has(name)) return false;
    seen.add(name);
    return left.some((txn) => {
      const mustWait = realtime && left.some(({ outcome, end }) => outcome === 'ok' && end! < txn.op);
      const next = mustWait ? undefined : applied(txn, state);
      const others = left.filter((each) => each !== txn);
      return next !== undefined && search(others, next);
    });
  };
  const txns = all.filter(({ outcome }) => outcome !== 'fail');
  return search(txns, new Map());
}

function setsAsLists(_: string, value: unknown): unknown {
  return value instanceof Set ? [...value].sort() : value;
}
