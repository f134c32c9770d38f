/** Operations on one object, as seen during the sweep over a history. */
import type { ReplicaName } from '../lib/replica-read.ts';

interface Operation {
  /** Indices of the invocation and completion; the latter is infinity if the outcome is indeterminate. */
  readonly begin: number;
  readonly end: number;
  readonly beginNs: number;
  readonly endNs: number;
  readonly process: number;
  /** The responding replica; undefined if not reported. */
  readonly replica: ReplicaName | undefined;
}

/** An update that did not fail. */
export interface Update extends Operation {
  readonly f: string;
  readonly isOk: boolean;
  readonly value: unknown;
}

/** A successful read. */
export interface Read extends Operation {
  readonly value: unknown;
  readonly seen: unknown;
}

/** An update that definitely did not take effect. */
export interface FailedUpdate {
  readonly begin: number;
  readonly f: string;
  readonly value: unknown;
}

export function isUpdate(operation: Update | Read): operation is Update {
  return 'f' in operation;
}

/** The signed amount; null counts as one. Undefined if the value is not a valid amount. */
export function amountOf({ f, value }: Pick<Update, 'f' | 'value'>): number | undefined {
  const amount = value === null || value === undefined ? 1 : value;
  if (typeof amount !== 'number' || !Number.isSafeInteger(amount) || amount < 0) return undefined;
  return f === 'decrement' ? -amount : amount;
}
