/** The shared secret that authenticates a database's members and operator to its members. */
import type { KubeObject } from './api/objects.ts';

export interface Keys {
  /** Incremented on each change. Members report the stage that they have loaded. */
  readonly stage: number;
  /** The `secretRevision` for which the last key in `accepted` was generated. */
  readonly revision: number;
  readonly shown: string;
  readonly accepted: readonly string[];
  /**
   * Whether clients without a key are served. False until a restore is done, as it would undo their writes.
   */
  readonly isOpen: boolean;
}

export function secretName(database: string): string {
  return `${database}-keys`;
}

export function dataOf(keys: Keys): Readonly<Record<string, string>> {
  return { keys: btoa(JSON.stringify(keys)) };
}

/** Returns undefined if the secret is missing or malformed. */
export function keysIn(secret: KubeObject | undefined): Keys | undefined {
  try {
    return secret && parsedKeys(atob(secret.data?.keys ?? ''));
  } catch {
    return undefined;
  }
}

/** Throws if the JSON is not a valid `Keys`. */
export function parsedKeys(json: string): Keys {
  const keys = JSON.parse(json) as Keys;
  if (typeof keys.shown === 'string' && Array.isArray(keys.accepted)) return keys;
  throw new Error('the secret contains no valid keys');
}
