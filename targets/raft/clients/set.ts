/** The client for the `set` workload: one key per element, so an add does not rewrite the set. */
import { unreachable } from '../../../src/index.ts';
import { commandStep, OK, ok, queryStep, type Step, scanStep, storeClient } from './store-client.ts';

const PAGE_KEYS = 200;

export const setClient = storeClient(({ f, key, value }, isVaried) => {
  if (f === 'read')
    return isVaried
      ? countedRead(`set/${key}`)
      : scanStep(`set/${key}`, (items) => ok(items.map((item) => item.value)));
  if (f !== 'add') return null;
  return commandStep({ do: [{ f: 'put', key: `set/${key}/${value}`, value }] }, () => OK);
});

/** Reads in pages, and then has the store count the same keys: as of that revision, and now. */
function countedRead(directory: string): Step {
  const count = { f: 'count', prefix: `${directory}/` } as const;
  return scanStep(
    directory,
    (items, revision) =>
      queryStep([{ ...count, revision }, count], (response) => {
        const [then, now] = response.results.map((result) => result.count);
        // Each later revision has added at most one key.
        const isRight = then === items.length && now! >= then && now! <= then + response.revision - revision;
        // Revision 0 stands for the current one.
        if (response.status === 'ok' && revision > 0 && !isRight)
          unreachable('a count differs from the keys of its range', { keys: items.length, then, now });
        return ok(items.map((item) => item.value));
      }),
    PAGE_KEYS,
  );
}
