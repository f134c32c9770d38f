/** Updates for stores that assign a revision to every change. */
import type { Invocation, OperationContract, Random } from '../../src/index.ts';

const DELETE_RATIO = 0.2;
const SEVERAL_RATIO = 0.2;
const SEVERAL_MAX = 3;

export interface Updates {
  /** Keys are integers from 0. */
  readonly keyCount: number;
  /** The number of values written so far. Each value is a unique integer. */
  readonly written: number;
  /** What the store cannot do. */
  readonly lacksDeletes?: boolean;
  readonly lacksTransactions?: boolean;
}

export interface Update {
  readonly invocation: Invocation;
  readonly written: number;
}

/** Deletes a key, or writes one or several. */
export function nextUpdate(updates: Updates, random: Random): Update {
  const { keyCount, written, lacksDeletes, lacksTransactions } = updates;
  const key = random.int(keyCount);
  if (!lacksDeletes && random.chance(DELETE_RATIO))
    return { invocation: { f: 'delete', value: key }, written };
  const isSeveral = !lacksTransactions && random.chance(SEVERAL_RATIO);
  const count = Math.min(keyCount, isSeveral ? 2 + random.int(SEVERAL_MAX - 1) : 1);
  const value = Array.from({ length: count }, (_, i) => [(key + i) % keyCount, written + i]);
  return { invocation: { f: 'write', value }, written: written + count };
}

export const STATE_SHAPE = '{revision, items: [[revision, key, value], …]}';

export const UPDATE_CONTRACTS: readonly OperationContract[] = [
  {
    f: 'write',
    access: 'write',
    takes: 'a list of [key, value]: integers, with unique values',
    gives: 'the revision of the change',
    doc: 'Writes these keys atomically. Each change gets its own revision, higher than all earlier ones.',
  },
  {
    f: 'delete',
    access: 'write',
    takes: 'a key',
    gives: 'the revision of the change, or null if the key did not exist',
    doc: 'Deletes the key.',
  },
];
