/** The secret by which the members of a database know each other, and their operator. */
import type { KubeObject } from './api/objects.ts';

export interface Keys {
  /** Grows with each change; members report which one they have. */
  readonly stage: number;
  /** The `secretRevision` that the last of `accepted` was made for. */
  readonly revision: number;
  readonly shown: string;
  readonly accepted: readonly string[];
  /** Who shows no key is served. Not so before a backup is restored: that would undo what they wrote. */
  readonly isOpen: boolean;
}

export function secretName(database: string): string {
  return `${database}-keys`;
}

export function dataOf(keys: Keys): Readonly<Record<string, string>> {
  return { keys: btoa(JSON.stringify(keys)) };
}

/** Undefined: there is no such secret, or somebody has written something else into it. */
export function keysIn(secret: KubeObject | undefined): Keys | undefined {
  try {
    return secret && parsedKeys(atob(secret.data?.keys ?? ''));
  } catch {
    return undefined;
  }
}

/** Throws where the text is something else. */
export function parsedKeys(json: string): Keys {
  const keys = JSON.parse(json) as Keys;
  if (typeof keys.shown === 'string' && Array.isArray(keys.accepted)) return keys;
  throw new Error('these are no keys');
}
