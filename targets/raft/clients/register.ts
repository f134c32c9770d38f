/** The client for the `register` and `causal` workloads: one key per register. */
import type { Transaction } from '../store/protocol.ts';
import { commandStep, OK, ok, PRECONDITION_FAILED, queryStep, storeClient } from './store-client.ts';

export const registerClient = storeClient(({ f, key: register, value }, isVaried) => {
  const key = `register/${register}`;
  if (f === 'read')
    return queryStep([{ f: 'get', key }], ({ results }) => ok(results[0]!.items[0]?.value ?? null));
  if (f === 'write') return commandStep({ do: [{ f: 'put', key, value }] }, () => OK);
  if (f !== 'cas') return null;
  const [expected, next] = value as [unknown, unknown];
  const plain: Transaction = {
    if: [{ key, what: 'value', is: '=', to: expected }],
    do: [{ f: 'put', key, value: next }],
  };
  const request =
    isVaried && Number.isInteger(expected) ? withRollback(plain, key, expected as number) : plain;
  return commandStep(request, ({ status, succeeded }) =>
    status === 'ok' && succeeded ? OK : PRECONDITION_FAILED,
  );
});

/** An equivalent transaction, which on a mismatch overwrites the key and then aborts, since -1 is no list. */
function withRollback(plain: Transaction, key: string, expected: number): Transaction {
  return {
    if: [
      { key, what: 'value', is: '>', to: expected - 1 },
      { key, what: 'value', is: '<', to: expected + 1 },
    ],
    do: plain.do,
    else: [
      { f: 'put', key, value: -1 },
      { f: 'append', key, element: 0 },
    ],
  };
}
