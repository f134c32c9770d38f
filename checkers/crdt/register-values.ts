/** Tracks a register's values: the write of each, and where it is known to have been replaced. */
import { ElementCodes } from '../lib/element-codes.ts';
import type { ReplicaName } from '../lib/replica-read.ts';
import type { FailedUpdate, Read, Update } from './operations.ts';

/** A write that certainly took effect: it was acknowledged, or a read returned its value. */
export interface Known {
  readonly write: Update;
  readonly by: Update | Read;
}

/** A read that must have seen a write but did not return its value. */
export interface Replacement {
  readonly read: Read;
  /** The values it returned instead. */
  readonly values: readonly RegisterValue[];
  readonly known: Known;
}

export class RegisterValue {
  readonly value: unknown;
  /** Number of non-failed writes of the value invoked; the first of them, and a failed one. */
  writes = 0;
  write: Update | undefined;
  failedWrite: FailedUpdate | undefined;
  /** Once settled, the sequence number of the fact that the value was certainly written, and that fact. */
  settledAt = Number.POSITIVE_INFINITY;
  settled: Known | undefined;
  isSeen = false;
  /** Replacements: per replica, the first overall, and the first once it is settled. */
  readonly replaced = new Map<ReplicaName, Replacement>();
  firstReplaced: Replacement | undefined;
  settledReplaced: Replacement | undefined;
  /** Number of the last examined read that contains it. */
  mark = 0;

  constructor(value: unknown) {
    this.value = value;
  }

  /** True if written once, so that reading the value implies having seen that write. */
  get isPlain(): boolean {
    return this.writes === 1;
  }
}

export class RegisterValues {
  readonly #codes = new ElementCodes();
  readonly #all: RegisterValue[] = [];

  of(value: unknown): RegisterValue {
    const code = this.#codes.code(value);
    if (code === this.#all.length) this.#all.push(new RegisterValue(value));
    return this.#all[code]!;
  }
}

/** Writes that one replica certainly has. */
export class RegisterReplica {
  /** Values whose writes it has and that it has not replaced. */
  readonly current = new Map<RegisterValue, Known>();
  /** The latest-invoked write that it acknowledged, and likewise among the settled writes. */
  lastWrite: Update | undefined;
  settledLastWrite: Update | undefined;
  /** A write known from a read's result. */
  observation: Known | undefined;
}
