/** The client for the `predicate` workload: one key per row, and one key prefix per table. */
import type { Comparison, Operation, StoreResponse } from '../store/protocol.ts';
import { allItems, commandStep, ok, PRECONDITION_FAILED, storeClient } from './store-client.ts';

type Micro = readonly [f: 'rp' | 'i' | 'd', table: number, row: number | null];

function operationOf([f, table, row]: Micro): Operation {
  const prefix = `rows/${table}/`;
  if (f === 'rp') return { f: 'range', prefix };
  const key = prefix + row;
  return f === 'i' ? { f: 'put', key, value: row } : { f: 'delete', key };
}

function asRange(operation: Operation): Operation {
  return operation.f === 'delete'
    ? { f: 'delete-range', from: operation.key, to: `${operation.key}\0` }
    : operation;
}

/** A deleted row must exist, unless the same transaction inserts it. */
function conditions(operations: readonly Operation[]): Comparison[] {
  const inserted = new Set<string>();
  return operations.flatMap((operation) => {
    if (operation.f === 'put') inserted.add(operation.key);
    if (operation.f !== 'delete' || inserted.has(operation.key)) return [];
    return { key: operation.key, what: 'count', is: '>', to: 0 } as const;
  });
}

export const predicateClient = storeClient(({ f, value }, isVaried) => {
  if (f !== 'txn') return null;
  const micros = value as readonly Micro[];
  const operations = micros.map(operationOf);
  const rows = ({ results }: StoreResponse, i: number) => allItems(results[i]!).map((item) => item.value);
  return commandStep(
    { if: conditions(operations), do: isVaried ? operations.map(asRange) : operations },
    (response) =>
      response.succeeded
        ? ok(micros.map((micro, i) => (micro[0] === 'rp' ? ['rp', micro[1], rows(response, i)] : micro)))
        : PRECONDITION_FAILED,
  );
});
