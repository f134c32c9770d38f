/**
 * Recognizes a patch that hides a failure by disabling a feature. Runs that pass without the patch show what
 * the system is meant to do, and a fix leaves those kinds of outcomes as they are.
 *
 * For example, a server leaks the slots of its admission control until it rejects everything. A patch that
 * admits every request ends that failure, loses no response, and skips hardly any code. But the passing seeds
 * reject hundreds of requests without the patch and a handful with it, so the patch has removed the
 * admission control.
 */
import type { Outcome, OutcomeCounts } from './experiment.ts';

/** A kind of outcome that is rarer in the passing runs may vanish by chance. */
const COUNT_MIN = 20;
/** A fix may make an outcome much rarer, because the bug also affects runs that pass. */
const SHARE_KEPT_MIN = 0.1;

/** One run without and with a patch. */
export interface ComparedRun {
  readonly plain: Outcome;
  readonly patched: Outcome;
}

/** Whether the patch gives clients an error that a passing run without faults does not have. */
export function addsError({ plain, patched }: ComparedRun): boolean {
  const known = errorCodes(plain);
  return plain.isClean && errorCodes(patched).some((code) => !known.includes(code));
}

function errorCodes({ observed }: Outcome): string[] {
  return Object.keys({ ...observed?.rejected, ...observed?.indeterminate });
}

/** Whether the patch all but removes a response or a rejection that most passing runs have. */
export function removesOutcome(runs: readonly ComparedRun[]): boolean {
  const passing = runs.filter(({ plain }) => plain.isClean);
  const before = passing.map(({ plain }) => definiteOutcomes(plain));
  const after = passing.map(({ patched }) => definiteOutcomes(patched));
  return [...new Set(before.flatMap(Object.keys))].some((kind) => {
    const count = totalCount(before, kind);
    const isUsual = count >= COUNT_MIN && 2 * before.filter((each) => kind in each).length > before.length;
    return isUsual && totalCount(after, kind) < SHARE_KEPT_MIN * count;
  });
}

/** An indeterminate outcome, such as a timeout, is no decision of the system. */
function definiteOutcomes({ observed }: Outcome): OutcomeCounts {
  const served = Object.entries(observed?.served ?? {}).map(([f, count]) => [`${f} served`, count]);
  return { ...observed?.rejected, ...Object.fromEntries(served) };
}

function totalCount(runs: readonly OutcomeCounts[], kind: string): number {
  return runs.reduce((sum, counts) => sum + (counts[kind] ?? 0), 0);
}
