/** The client for the `set` workload: one key per element, so an add does not rewrite the set. */
import { commandStep, OK, ok, scanStep, storeClient } from './store-client.ts';

export const setClient = storeClient(({ f, key, value }) => {
  if (f === 'read') return scanStep(`set/${key}`, (items) => ok(items.map((item) => item.value)));
  if (f !== 'add') return null;
  return commandStep({ do: [{ f: 'put', key: `set/${key}/${value}`, value }] }, () => OK);
});
