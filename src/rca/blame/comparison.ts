/**
 * A run with a patch beside the same run without it. Most patches that save a run do so by switching
 * something off: a cache that never has a copy never serves an old one. No checker minds that, but the code
 * that served copies does not run any more. The mend of a mistake leaves at work what was.
 */
import { isBroken, type Outcome } from './probe.ts';

type Ending = Omit<Outcome, 'usage'>;

export interface Comparison {
  readonly patched: Ending;
  readonly plain: Ending;
  /** From 0 to 1: how much of the program runs only without the patch, and how much only with it. */
  readonly lost: number;
  readonly gained: number;
}

const ANSWERS_KEPT = 0.9;
/** The `weightOf` the ways of a small feature. */
const FEATURE = 30;

/** Compares patched runs with this one. */
export function comparer({ usage: usual, ...plain }: Outcome): (patched: Outcome) => Comparison {
  const before = new Set(usual.ways);
  return ({ usage, ...patched }) => {
    // What is done once in a process, such as making a buffer larger, is in one of two equal runs only.
    if (patched.traceHash === plain.traceHash) return { patched, plain, lost: 0, gained: 0 };
    return { patched, plain, lost: beyond(usual, new Set(usage.ways)), gained: beyond(usage, before) };
  };
}

function beyond({ ways, counts }: Outcome['usage'], others: ReadonlySet<number>): number {
  const weight = ways.reduce((sum, way, i) => (others.has(way) ? sum : sum + weightOf(counts[i]!)), 0);
  return weight / (weight + FEATURE);
}

/** A way that is taken once may be so by chance. */
function weightOf(count: number): number {
  return Math.log2(1 + count) / 2;
}

/** A system that stands still does nothing wrong: a cure leaves clients their answers. */
export function isCured({ patched, plain }: Comparison): boolean {
  return patched.isSound && patched.answered >= ANSWERS_KEPT * plain.answered;
}

/** The run comes to its end, and fails as it did. */
export function isInVain({ patched }: Comparison): boolean {
  return patched.fails && !isBroken(patched);
}

export function isSame({ patched, plain }: Comparison): boolean {
  return patched.traceHash === plain.traceHash;
}
