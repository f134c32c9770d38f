/** The value that an operation returned, and the replica that served it. */

export type ReplicaName = string | number;

export interface ReplicaRead {
  readonly value: unknown;
  readonly replica: ReplicaName | undefined;
  /** What the replica had seen: a version vector, a list of dots, or the like. */
  readonly seen: unknown;
}

interface Envelope {
  readonly value?: unknown;
  readonly replica?: unknown;
  readonly seen?: unknown;
}

const NAMES: readonly string[] = ['value', 'replica', 'seen'];

/** Reads `{value, replica, seen}` or a plain value. */
export function parseReplicaRead(given: unknown): ReplicaRead {
  if (!isEnvelope(given) || !('value' in given)) return { value: given, replica: undefined, seen: undefined };
  return { value: given.value, replica: parseReplica(given), seen: given.seen };
}

/** Reads `{replica}`; undefined if it is absent. */
export function parseReplica(given: unknown): ReplicaName | undefined {
  if (!isEnvelope(given)) return undefined;
  const { replica } = given;
  return typeof replica === 'string' || typeof replica === 'number' ? replica : undefined;
}

/** Excludes objects that are themselves values. */
function isEnvelope(given: unknown): given is Envelope {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) return false;
  return ('replica' in given || 'seen' in given) && Object.keys(given).every((name) => NAMES.includes(name));
}
