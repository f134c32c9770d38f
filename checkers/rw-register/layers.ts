/**
 * Splits the version order into *layers* by how much is assumed. The first layer holds what the transactions
 * show directly and what the user assumes. Strict serializability implies more: each key is linearizable, so
 * real time orders its versions. Two further layers therefore add what process order and real-time order
 * imply under a model that guarantees them.
 *
 * A cycle that relies on such a pair of versions proves less than its shape suggests. Either the cycle is
 * real, or the pair is in the opposite order, and the two transactions that show it form a cycle with at most
 * one rw edge together with the order they violated. Both cases rule out the models that the weaker claim
 * does.
 */
import type { CheckContext } from '../../src/index.ts';
import type { CycleKind } from '../lib/transactions/cycle-kinds.ts';
import { findVersionCycles, type VersionCycle } from './cyclic-versions.ts';
import { realTimeOf } from './real-time.ts';
import type { Registers } from './registers.ts';
import { seenNext, successorsOf, versionsReadBefore } from './successors.ts';
import type { OrderOptions, VersionOrders } from './version-orders.ts';

export type Suffix = '' | '-process' | '-realtime';

export interface Layer {
  /** Suffix for the name of a cycle that needs this layer's order. */
  readonly suffix: Suffix;
  readonly orders: () => VersionOrders;
  /** Whether the version order also yields ww dependencies. */
  readonly hasWw: boolean;
}

export interface Layers {
  /**
   * The last layer of each suffix subsumes those before it. The preceding one, without ww, exists for clearer
   * reports: a stale read is more informative than a write cycle.
   */
  readonly layers: readonly [Layer, ...Layer[]];
  /** The version orders with every assumption applied to every key. */
  readonly requested: VersionOrders;
  /** Keys whose version order is cyclic under the assumptions. */
  readonly versionCycles: readonly VersionCycle[];
}

export function layersOf(registers: Registers, options: OrderOptions, context: CheckContext): Layers {
  const all = new Uint8Array(registers.table.keyCount).fill(1);
  const hasTime = context.realtime !== false;
  const before = options.wfrKeys ? versionsReadBefore(registers) : undefined;
  const next = successorsOf(registers, before);
  const ordersOn = (seenOn: Uint8Array | undefined, timeOn: Uint8Array | undefined): VersionOrders => ({
    next,
    before,
    seen: seenOn && seenNext(registers, seenOn),
    time: timeOn && realTimeOf(registers, timeOn),
    isTimeImplied: false,
  });
  const isLinear = options.linearizableKeys && hasTime;
  const requested = ordersOn(options.sequentialKeys ? all : undefined, isLinear ? all : undefined);
  const versionCycles = findVersionCycles(registers, requested);
  // An assumption that a key contradicts is dropped for that key, so it yields no transaction dependencies.
  const sound = all.slice();
  for (const { key } of versionCycles) sound[key] = 0;
  const base =
    versionCycles.length === 0 ? requested : ordersOn(requested.seen && sound, requested.time && sound);
  const layers: [Layer, ...Layer[]] = [{ suffix: '', orders: () => base, hasWw: true }];
  const add = (suffix: Suffix, orders: () => VersionOrders) =>
    layers.push({ suffix, orders, hasWw: false }, { suffix, orders, hasWw: true });
  if (options.orderedKeys) {
    add(
      '-process',
      once(() => ({ ...base, seen: seenNext(registers, all) })),
    );
    // What a process observed after a successful transaction is also later in real time.
    if (hasTime)
      add(
        '-realtime',
        once(() => ({ ...base, seen: undefined, time: realTimeOf(registers, all), isTimeImplied: true })),
      );
  }
  return { layers, requested, versionCycles };
}

/** Lazy, because a valid history needs only the last layer. */
function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => {
    made ??= make();
    return made;
  };
}

const SUFFIXES: readonly Suffix[] = ['', '-process', '-realtime'];

/** What a cycle of this kind proves if it relies on the layer's version order. */
export function weakened(kind: CycleKind, suffix: Suffix): CycleKind {
  if (suffix === '') return kind;
  const own = SUFFIXES.find((each) => each !== '' && kind.endsWith(each)) ?? '';
  const shape = own === '' ? kind : kind.slice(0, -own.length);
  const weaker = shape === 'G0' || shape === 'G1c' ? 'G-single-item' : shape;
  const later = SUFFIXES.indexOf(own) > SUFFIXES.indexOf(suffix) ? own : suffix;
  return `${weaker}${later}` as CycleKind;
}
