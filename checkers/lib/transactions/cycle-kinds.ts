/**
 * Classifies a cycle by its dependencies. The names are Adya's and Elle's:
 * - `G0`: a write cycle (ww only).
 * - `G1c`: circular information flow (ww and wr).
 * - `G-single-item`: exactly one anti-dependency (rw), as in read skew.
 * - `G-nonadjacent-item`: several rw edges, no two of them adjacent.
 * - `G2-item`: several rw edges, two of them adjacent, as in write skew.
 *
 * The suffixes `-process` and `-realtime` mark cycles that need process order or real-time order.
 * Sources: Adya, "Weak Consistency" (MIT 1999), 3.2 and 4.2; Kingsbury and Alvaro, "Elle" (VLDB 2021), 5; for
 * nonadjacent: Cerone and Gotsman, "Analysing Snapshot Isolation" (PODC 2016), theorem 9.
 */
import { EDGE } from './edge-types.ts';

export const CYCLE_SHAPES = ['G0', 'G1c', 'G-single-item', 'G-nonadjacent-item', 'G2-item'] as const;
export type CycleShape = (typeof CYCLE_SHAPES)[number];

export const CYCLE_SUFFIXES = ['', '-process', '-realtime'] as const;
export type CycleSuffix = (typeof CYCLE_SUFFIXES)[number];

export type CycleKind = `${CycleShape}${CycleSuffix}`;

/** A dependency between two transactions, given as table rows. */
export interface CycleStep {
  readonly from: number;
  readonly to: number;
  /** A bit of `EDGE`. */
  readonly type: number;
}

export interface Cycle {
  readonly kind: CycleKind;
  /** Consecutive steps of a simple cycle. */
  readonly steps: readonly CycleStep[];
}

/** The kind of a closed walk by the types of its edges, in order. */
export function kindOf(types: readonly number[]): CycleKind {
  return `${shapeOf(types)}${suffixOf(types)}`;
}

function shapeOf(types: readonly number[]): CycleShape {
  const rwCount = types.filter((type) => type === EDGE.rw).length;
  if (rwCount === 1) return 'G-single-item';
  if (rwCount > 1) return hasAdjacent(types) ? 'G2-item' : 'G-nonadjacent-item';
  return types.includes(EDGE.wr) ? 'G1c' : 'G0';
}

function suffixOf(types: readonly number[]): CycleSuffix {
  if (types.includes(EDGE.realtime)) return '-realtime';
  return types.includes(EDGE.process) ? '-process' : '';
}

/** Whether two anti-dependencies are adjacent; the last edge is adjacent to the first. */
export function hasAdjacent(types: readonly number[]): boolean {
  return types.some((type, i) => type === EDGE.rw && types[(i + 1) % types.length] === EDGE.rw);
}
