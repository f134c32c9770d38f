/**
 * A data type maps updates to slot writes, and slots to the result of a read. A write replaces exactly the
 * entries of the slot that its replica has observed. All types therefore merge in the same way, and replicas
 * with the same updates have the same state.
 */
import type { Slots } from './slots.ts';

/** An operation and its arguments. Unused arguments are ''. */
export interface Update {
  readonly f: string;
  /** A set element or a list index. */
  readonly at: string;
  readonly value: string;
}

/** The replica that makes an update, and its clocks. */
export interface Author {
  readonly origin: number;
  /** The sequence number of its next update. */
  nextSeq(): number;
  /** A hybrid logical clock timestamp, later than all that this replica has observed. */
  stamp(): number;
}

/** Reserved timestamp that marks an entry as a tombstone, to be collected once it is causally stable. */
export const TOMBSTONE = 1;

/** Replaces the contents of a slot. A null value empties it. */
export interface Write {
  readonly slot: string;
  readonly value: string | null;
  readonly stamp: number;
}

export interface DataType {
  readonly fs: readonly string[];
  /** Throws `BadUpdateError` if the update is invalid. */
  check?(object: Slots, update: Update): void;
  update(object: Slots, update: Update, author: Author): readonly Write[];
  read(object: Slots): unknown;
  /** Clears the object when it is a map field. By default, every slot is emptied. */
  clear?(object: Slots): readonly Write[];
  /** Whether a map read includes the field. By default, it does while any slot has an entry. */
  exists?(object: Slots): boolean;
}

/** The update is invalid and nothing was changed. The message is returned to the client. */
export class BadUpdateError extends Error {
  override readonly name = 'BadUpdateError';
}
