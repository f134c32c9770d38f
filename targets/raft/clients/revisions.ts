/** Writes, deletes and reads that report revisions, shared by the `watch` and `backup` workloads. */
import type { Completion } from '../../../src/index.ts';
import type { Item, StoreResponse } from '../store/protocol.ts';
import { allItems, commandStep, type FirstStep, ok, queryStep, type Step } from './store-client.ts';

/** The prefix of the workload's keys. */
export const PREFIX = 'revision/';

export type Change = readonly [revision: number, key: number, value: unknown];

export function keyOf(key: number): string {
  return PREFIX + key;
}

/** The value is null for a delete. */
export function changeOf({
  revision,
  key,
  item,
}: {
  revision: number;
  key: string;
  item: Item | null;
}): Change {
  return [revision, Number(key.slice(PREFIX.length)), item === null ? null : item.value];
}

export const ALL_ITEMS = { f: 'range', prefix: PREFIX } as const;

/** Converts the response to an `ALL_ITEMS` query. */
export function stateOf({ revision, results }: StoreResponse): Completion {
  const items = allItems(results[0]!).map((item) =>
    changeOf({ revision: item.modified, key: item.key, item }),
  );
  return ok({ revision, items });
}

function write(pairs: readonly (readonly [key: number, value: unknown])[]): Step {
  const puts = pairs.map(([key, value]) => ({ f: 'put', key: keyOf(key), value }) as const);
  return commandStep({ do: puts }, ({ revision }) => ok(revision));
}

function remove(key: number): Step {
  const existed = ({ results }: StoreResponse) => results[0]!.count > 0;
  return commandStep({ do: [{ f: 'delete', key: keyOf(key) }] }, (response) =>
    ok(existed(response) ? response.revision : null),
  );
}

/** Handles `write`, `delete` and `read`. */
export const revisionStep: FirstStep = ({ f, value }) => {
  if (f === 'write') return write(value as [number, unknown][]);
  if (f === 'delete') return remove(value as number);
  return f === 'read' ? queryStep([ALL_ITEMS], stateOf) : null;
};
