/**
 * Linearizability of a register with unique writes (Gibbons and Korach, "Testing shared memories", SIAM
 * Journal on Computing 1997). The write of a value and all reads of it form a cluster, and clusters do not
 * interleave in any linearization. A cluster's zone lies between its first return and its last invocation. If
 * the return comes first (a forward zone), the register must hold the value throughout; otherwise (a backward
 * zone) any moment in the zone suffices. The history is linearizable iff each write is invoked before any
 * read of its value returns, no two forward zones overlap, and no backward zone lies within a forward zone.
 * The initial value counts as written before everything else. Linear, because ticks are already sorted.
 *
 * An indeterminate write took effect if its value was read; its return stays open. If the value was not read,
 * its zone ends after everything else and so lies within no other zone.
 */
import { ILLEGAL } from '../semantics.ts';
import { ABSENT, type Decision, illegal, LEGAL } from './decision.ts';
import { isIdle, type Timeline } from './timeline.ts';

/** All arrays are indexed by the value's state number and hold call positions or `ABSENT`. */
interface Clusters {
  readonly write: Int32Array;
  readonly firstRead: Int32Array;
  /** The call that returns first, and the call invoked last. */
  readonly first: Int32Array;
  readonly last: Int32Array;
}

export function checkRegister(timeline: Timeline): Decision | undefined {
  const clusters = clustersOf(timeline);
  return clusters && (unwritten(timeline, clusters) ?? crossed(timeline, clusters) ?? LEGAL);
}

/** Undefined if a call is neither a read nor a write, or a value was written twice. */
function clustersOf(timeline: Timeline): Clusters | undefined {
  const { semantics, calls, begins, returns } = timeline;
  const states = statesOf(timeline);
  if (states === undefined) return undefined;
  const column = () => new Int32Array(states).fill(ABSENT);
  const [write, firstRead, first, last] = [column(), column(), column(), column()];
  for (let i = 0; i < calls.length; i++) {
    if (isIdle(timeline, i)) continue;
    const { cls } = calls[i]!;
    const set = semantics.setsOf(cls);
    const state = set === ILLEGAL ? semantics.needsOf(cls) : set;
    if (state === ILLEGAL) continue;
    if (set === ILLEGAL) {
      if (firstRead[state] === ABSENT || returns[i]! < returns[firstRead[state]!]!) firstRead[state] = i;
    } else if (write[state] !== ABSENT || state === semantics.init) return undefined;
    else write[state] = i;
    if (first[state] === ABSENT || returns[i]! < returns[first[state]!]!) first[state] = i;
    if (last[state] === ABSENT || begins[i]! > begins[last[state]!]!) last[state] = i;
  }
  return { write, firstRead, first, last };
}

/** The highest state number plus one. Undefined if some call is not a plain read or write, e.g. a CAS. */
function statesOf({ semantics, calls }: Timeline): number | undefined {
  let states = semantics.init + 1;
  for (const { cls } of calls) {
    if (!semantics.hasEffect(cls) || semantics.deniesOf(cls) !== ILLEGAL) return undefined;
    const needs = semantics.needsOf(cls);
    const sets = semantics.setsOf(cls);
    if (needs !== ILLEGAL && sets !== ILLEGAL) return undefined;
    states = Math.max(states, needs + 1, sets + 1);
  }
  return states;
}

/** Detects a read of a value that had not been written yet. */
function unwritten({ semantics, begins, returns }: Timeline, clusters: Clusters): Decision | undefined {
  const { write, firstRead } = clusters;
  for (let state = 0; state < write.length; state++) {
    const read = firstRead[state]!;
    if (read === ABSENT || state === semantics.init) continue;
    const writer = write[state]!;
    if (writer === ABSENT || begins[writer]! > returns[read]!) return illegal([writer, read]);
  }
  return undefined;
}

/** Sweeps the ticks, tracking the latest forward zone, to find a zone that overlaps it or lies within it. */
function crossed(timeline: Timeline, clusters: Clusters): Decision | undefined {
  const { begins, returns, end } = timeline;
  const { first, last } = clusters;
  const { init } = timeline.semantics;
  const zoneAt = zonesByTick(timeline, clusters);
  let forward = init;
  let until = last[init] === ABSENT ? ABSENT : begins[last[init]!]!;
  for (let tick = 0; tick < end; tick++) {
    const zone = zoneAt[tick]!;
    if (zone === ABSENT) continue;
    const firstReturn = returns[first[zone]!]!;
    if (firstReturn < until) return illegal([forward, zone].flatMap((state) => endsOf(clusters, state)));
    if (firstReturn !== tick) continue;
    forward = zone;
    until = begins[last[zone]!]!;
  }
  return undefined;
}

/**
 * Zones indexed by starting tick: the first return of a forward zone, the last invocation of a backward zone.
 * The initial value's zone has no starting tick.
 */
function zonesByTick(timeline: Timeline, clusters: Clusters): Int32Array {
  const { semantics, begins, returns, end } = timeline;
  const { write, first, last } = clusters;
  const zoneAt = new Int32Array(end).fill(ABSENT);
  for (let state = 0; state < write.length; state++) {
    if (write[state] === ABSENT || state === semantics.init) continue;
    zoneAt[Math.min(returns[first[state]!]!, begins[last[state]!]!)] = state;
  }
  return zoneAt;
}

/** The write and the calls that bound its zone. For the initial value, the read invoked last. */
function endsOf({ write, first, last }: Clusters, state: number): number[] {
  return write[state] === ABSENT ? [last[state]!] : [write[state]!, first[state]!, last[state]!];
}
