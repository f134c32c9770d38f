/**
 * A client for plain keys: `get`, `put` and `delete` a key, or `list` the keys that have it as a prefix. The
 * optional value of `list` is the key after which to continue.
 */
import { commandStep, OK, ok, queryStep, storeClient } from './store-client.ts';

export const keyValueClient = storeClient(({ f, key: given, value }) => {
  const key = String(given);
  if (f === 'put') return commandStep({ do: [{ f, key, value }] }, () => OK);
  if (f === 'delete') return commandStep({ do: [{ f, key }] }, () => OK);
  if (f === 'get') return queryStep([{ f, key }], ({ results }) => ok(results[0]!.items[0]?.value ?? null));
  if (f !== 'list') return null;
  const after = typeof value === 'string' ? value : undefined;
  return queryStep([{ f: 'range', prefix: key, after }], ({ results }) => {
    const { items, more } = results[0]!;
    const page = { items: Object.fromEntries(items.map((item) => [item.key, item.value])), more };
    // An object does not keep the order of keys that are numbers, so the last one is named.
    return ok(more ? { ...page, last: items.at(-1)?.key } : page);
  });
});
