/**
 * Finds the line of a suite's test that an error is about. The code that resolves a scenario knows nothing of
 * files, so this is an experiment: if `{ targets: raft, rate: 50, nemeses: [kill, paws] }` resolves without
 * `nemeses`, and also without `paws`, the error is on the line of `paws`.
 */

import { isRecord } from '../../core/record.ts';
import type { Path } from '../../core/schema.ts';

/** What becomes of the error if the test has other fields: it is gone, another one comes, or it stays. */
export type Retry = (fields: Record<string, unknown>) => Promise<'gone' | 'changed' | 'same'>;

/** The path of the offending field or entry, within the test. */
export async function offendingPath(fields: Readonly<Record<string, unknown>>, retry: Retry): Promise<Path> {
  // A test needs targets, so they are at fault if no other field is.
  const optional = Object.keys(fields).filter((name) => name !== 'targets');
  const field = (await culpritAmong(optional, (name) => retry(without(fields, name)))) ?? 'targets';
  const value = fields[field];
  if (!Array.isArray(value) && !isRecord(value)) return [field];
  const keys = Object.keys(value);
  const entry =
    keys.length === 1
      ? keys[0]
      : await culpritAmong(keys, (key) => retry({ ...fields, [field]: without(value, key) }));
  return entry === undefined ? [field] : [field, entry];
}

/** Of two conflicting parts, the later one is at fault. With two errors, the error only changes. */
async function culpritAmong(
  keys: readonly string[],
  retryWithout: (key: string) => ReturnType<Retry>,
): Promise<string | undefined> {
  let changed: string | undefined;
  for (const key of keys.toReversed()) {
    const outcome = await retryWithout(key);
    if (outcome === 'gone') return key;
    if (outcome === 'changed') changed ??= key;
  }
  return changed;
}

function without<T extends object>(value: T, key: string): T {
  const rest = Object.entries(value).filter(([each]) => each !== key);
  return (Array.isArray(value) ? rest.map(([, each]) => each) : Object.fromEntries(rest)) as T;
}
