/**
 * Decides the time bound exactly. A history is Δ-atomic if moving every read's invocation back by Δ makes it
 * linearizable (Golab, Li and Shah, "Analyzing consistency properties for fun and profit", PODC 2011). With
 * unique values, a register's linearizability follows from the *zones* of its versions (Gibbons and Korach,
 * "Testing shared memories", SIAM J. Comput. 1997). A zone spans from the first completion to the last
 * invocation among a version's write and reads. If the completion comes first, the zone is forward: the
 * version must be current throughout, so forward zones must not overlap. A backward zone, whose operations
 * are all concurrent, must not lie within a forward one. O(n log n).
 */
import { type History, NONE } from '../../src/index.ts';
import { isWritten, type Register, sinceNs } from './versions.ts';

/** The zone of one version, with read invocations moved back by Δ. */
export interface Zone {
  readonly version: number;
  /** The first completion. */
  readonly firstEndNs: number;
  /** The last invocation. */
  readonly lastStartNs: number;
  /** Index in the register of the read invoked last; `NONE` if the write is invoked last. */
  readonly lastRead: number;
}

/** Two versions whose zones conflict. */
export interface Conflict {
  readonly outer: Zone;
  readonly inner: Zone;
}

/** The first pair of conflicting zones, if any. */
export function conflictOf(history: History, register: Register, boundNs: number): Conflict | undefined {
  const zones = zonesOf(history, register, boundNs);
  const forward = zones.filter((zone) => zone.firstEndNs < zone.lastStartNs);
  forward.sort((a, b) => a.firstEndNs - b.firstEndNs);
  for (let i = 1; i < forward.length; i++) {
    const [outer, inner] = [forward[i - 1]!, forward[i]!];
    if (inner.firstEndNs < outer.lastStartNs) return { outer, inner };
  }
  const backward = zones.filter((zone) => zone.firstEndNs >= zone.lastStartNs);
  for (const inner of backward) {
    const outer = lastBefore(forward, inner.lastStartNs);
    if (outer !== undefined && inner.firstEndNs < outer.lastStartNs) return { outer, inner };
  }
  return undefined;
}

/** The last zone that begins before this time. */
function lastBefore(forward: readonly Zone[], timeNs: number): Zone | undefined {
  let low = 0;
  let high = forward.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (forward[middle]!.firstEndNs < timeNs) low = middle + 1;
    else high = middle;
  }
  return forward[low - 1];
}

/** The zones of all observed versions. */
function zonesOf(history: History, register: Register, boundNs: number): Zone[] {
  const { write, reads, readVersions, observedBy } = register;
  const lastStartNs = Float64Array.from(write, (index) =>
    index === NONE ? Number.NEGATIVE_INFINITY : history.timeNsAt(index),
  );
  const lastRead = new Int32Array(write.length).fill(NONE);
  for (let read = 0; read < reads.length; read++) {
    const version = readVersions[read]!;
    const invokedNs = history.timeNsAt(reads[read]!) - boundNs;
    if (invokedNs <= lastStartNs[version]!) continue;
    lastStartNs[version] = invokedNs;
    lastRead[version] = read;
  }
  const zones: Zone[] = [];
  for (let version = 0; version < write.length; version++) {
    if ((version > 0 && observedBy[version] === NONE) || !isWritten(register, version)) continue;
    zones.push({
      version,
      firstEndNs: version === 0 ? Number.NEGATIVE_INFINITY : sinceNs(history, register, version),
      lastStartNs: lastStartNs[version]!,
      lastRead: lastRead[version]!,
    });
  }
  return zones;
}
