/**
 * The versions of each register: their writers, their readers, and since when each definitely existed. Values
 * must be unique per key, so that a value identifies its version; a key with a repeated value is skipped.
 *
 * A version *exists* at the latest when its write, or any read of it, has completed: its `since`. Version v
 * is definitely *older* than v' if v existed before the write of v' was invoked. No other order is assumed.
 */
import { type History, type Key, NONE } from '../../src/index.ts';
import { type ClientOp, eachClientOp } from '../lib/client-ops.ts';
import { ElementCodes } from '../lib/element-codes.ts';
import { formatValue, malformed } from '../lib/findings.ts';

/** One register. Version 0 is the initial state, which reads as null. */
export interface Register {
  readonly key: Key | undefined;
  readonly values: ElementCodes;
  /** By version: history index of the write's invocation; `NONE` if it was never written. */
  readonly write: number[];
  /** By version: history index of the first completion that proves it; `NONE` if there is none. */
  readonly observedBy: number[];
  /** Successful reads: history index of the invocation, and the version. */
  readonly reads: number[];
  readonly readVersions: number[];
  /** Invocation of the second write of a value, which makes the register uncheckable. */
  twice: number;
}

/** The `since` of the initial state. */
export const ALWAYS_NS = -1;

/** Returns an error message if the history cannot be checked. */
export function registersOf(history: History): readonly Register[] | string {
  const byKey = new Map<Key | undefined, Register>();
  let inputError: string | undefined;
  eachClientOp(history, (op) => {
    if (inputError !== undefined) return;
    const key = history.keyAt(op.index);
    let register = byKey.get(key);
    if (register === undefined) {
      register = emptyRegister(key);
      byKey.set(key, register);
    }
    inputError = added(history, register, op);
  });
  return inputError ?? [...byKey.values()];
}

function emptyRegister(key: Key | undefined): Register {
  const values = new ElementCodes();
  values.code(null);
  return { key, values, write: [NONE], observedBy: [NONE], reads: [], readVersions: [], twice: NONE };
}

function added(history: History, register: Register, op: ClientOp): string | undefined {
  const { index, completion, outcome } = op;
  const f = history.fAt(index);
  if (f === 'read') {
    if (outcome === 'ok') addRead(history, register, op);
    return undefined;
  }
  if (outcome === 'fail') return undefined;
  if (f !== 'write') return malformed({ index, f }, 'is neither a read nor a write');
  const value = history.valueAt(index);
  if (value === null)
    return malformed({ index, f }, `writes ${formatValue(value)}, which is the initial state`);
  const version = versionOf(register, value);
  if (register.write[version] !== NONE) register.twice = index;
  register.write[version] = index;
  if (outcome === 'ok') showsAt(register, version, completion);
  return undefined;
}

function addRead(history: History, register: Register, { index, completion }: ClientOp): void {
  const version = versionOf(register, history.valueAt(completion));
  register.reads.push(index);
  register.readVersions.push(version);
  showsAt(register, version, completion);
}

function versionOf({ values, write, observedBy }: Register, value: unknown): number {
  const version = values.code(value);
  if (version === write.length) {
    write.push(NONE);
    observedBy.push(NONE);
  }
  return version;
}

function showsAt({ observedBy }: Register, version: number, completion: number): void {
  if (observedBy[version] === NONE || completion < observedBy[version]!) observedBy[version] = completion;
}

/** The time since which a version definitely existed; infinity if nothing proves it. */
export function sinceNs(history: History, { observedBy }: Register, version: number): number {
  if (version === 0) return ALWAYS_NS;
  const completion = observedBy[version]!;
  return completion === NONE ? Number.POSITIVE_INFINITY : history.timeNsAt(completion);
}

/**
 * False if the version was never written, or was read before its write was invoked; it then proves nothing.
 */
export function isWritten({ write, observedBy }: Register, version: number): boolean {
  if (version === 0) return true;
  const index = write[version]!;
  return index !== NONE && (observedBy[version] === NONE || index < observedBy[version]!);
}
