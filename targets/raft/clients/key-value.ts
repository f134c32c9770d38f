/** A client for plain keys: `get`, `put` and `delete` a key, or `list` the keys that have it as a prefix. */
import { commandStep, OK, ok, queryStep, storeClient } from './store-client.ts';

export const keyValueClient = storeClient(({ f, key: given, value }) => {
  const key = String(given);
  if (f === 'put') return commandStep({ do: [{ f, key, value }] }, () => OK);
  if (f === 'delete') return commandStep({ do: [{ f, key }] }, () => OK);
  if (f === 'get') return queryStep([{ f, key }], ({ results }) => ok(results[0]!.items[0]?.value ?? null));
  if (f !== 'list') return null;
  return queryStep([{ f: 'range', prefix: key }], ({ results }) => {
    const { items, more } = results[0]!;
    return ok({ items: Object.fromEntries(items.map((item) => [item.key, item.value])), more });
  });
});
