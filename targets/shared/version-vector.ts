/**
 * A version vector says what has been seen: by the number of a node, its place in `env.nodes`, the highest
 * sequence number of a write that this node has made. It covers that write and all earlier ones of the node.
 */
import { MalformedError, type Reader, type Writer } from '../../src/index.ts';

export type VersionVector = readonly number[];

export const NOTHING_SEEN: VersionVector = [];

/** Whether the write of `node` with this number has been seen. */
export function hasSeen(vector: VersionVector, node: number, seq: number): boolean {
  return node < vector.length && vector[node]! >= seq;
}

/** Whether `a` has seen all that `b` has. */
export function covers(a: VersionVector, b: VersionVector): boolean {
  for (let node = 0; node < b.length; node++) {
    if (b[node]! > (node < a.length ? a[node]! : 0)) return false;
  }
  return true;
}

/** What either has seen. */
export function joined(a: VersionVector, b: VersionVector): VersionVector {
  if (covers(a, b)) return a;
  if (covers(b, a)) return b;
  const both = new Array<number>(Math.max(a.length, b.length));
  for (let node = 0; node < both.length; node++) both[node] = Math.max(a[node] ?? 0, b[node] ?? 0);
  return both;
}

/** The vector, with a write of `node` that is later than all that it has of it. */
export function advanced(vector: VersionVector, node: number, seq: number): VersionVector {
  const next = new Array<number>(Math.max(vector.length, node + 1));
  for (let i = 0; i < next.length; i++) next[i] = i < vector.length ? vector[i]! : 0;
  next[node] = seq;
  return next;
}

/** The highest number in it. */
export function latestIn(vector: VersionVector): number {
  let latest = 0;
  for (let node = 0; node < vector.length; node++) if (vector[node]! > latest) latest = vector[node]!;
  return latest;
}

export function writeVector(vector: VersionVector, to: Writer): void {
  to.varint(vector.length);
  for (let node = 0; node < vector.length; node++) to.varint(vector[node]!);
}

export function readVector(from: Reader): VersionVector {
  const length = from.varint();
  if (length === 0) return NOTHING_SEEN;
  if (length > from.remaining) throw new MalformedError(`${length} nodes in ${from.remaining} bytes`);
  // Of its size: a list that is pushed to takes room for seventeen.
  const vector = new Array<number>(length);
  for (let node = 0; node < length; node++) vector[node] = from.varint();
  return vector;
}
