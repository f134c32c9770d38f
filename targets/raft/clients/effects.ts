/** The client for the `effects` workload: one key per id, which only the first submission creates. */
import { commandStep, OK, ok, scanStep, storeClient } from './store-client.ts';

const DIRECTORY = 'effect';

export const effectsClient = storeClient(({ f, value }) => {
  if (f === 'effects')
    return scanStep(DIRECTORY, (items) => {
      const inOrder = items.toSorted((a, b) => a.created - b.created);
      return ok(inOrder.map((item) => [item.value, item.count]));
    });
  if (f !== 'submit') return null;
  const key = `${DIRECTORY}/${value}`;
  return commandStep(
    { if: [{ key, what: 'count', is: '=', to: 0 }], do: [{ f: 'put', key, value }] },
    () => OK,
  );
});
