/**
 * Checks whether a known failure is fixed. One passing run proves little, because almost any edit shifts the
 * timing that the failure needs. So the exact run is followed by variants of it, until one fails.
 */
import type { RecordedRun } from '../views/seed.ts';
import type { Context } from './context.ts';
import { searchVariants, type VariantSearch } from './fix/search.ts';
import type { KnownFailure } from './fix/variant-runner.ts';
import { type Recording, recordedRun } from './recorded-run.ts';

export { measureBaseline } from './fix/baseline.ts';
export type { KnownFailure } from './fix/variant-runner.ts';

interface FixRequest {
  readonly known: KnownFailure;
  readonly recording?: Recording;
}

export interface FixCheck extends VariantSearch {
  /** The directory of the shown run, if it is invalid and `recording` was given. */
  readonly run: RecordedRun | null;
}

/**
 * Runs a simulated failure exactly, and then its variants, in this process; it stops at the first invalid
 * run. It takes a few CPU seconds, and is deterministic. An aborted `context.signal` makes it inconclusive.
 *
 * `known` is a shrunk run, as `readShrunk` returns it, or `{ scenario, failure }`, whose variants are
 * other seeds. The status can be `fixed` only if it has a `baseline`: call `measureBaseline` while the code
 * still fails, and store the result with the failure. Throws `BadInputError` if the scenario cannot run.
 */
export async function checkFix({ known, recording }: FixRequest, context: Context): Promise<FixCheck> {
  const check = await searchVariants(known, context);
  const isStored = recording !== undefined && check.valid === false;
  return { ...check, run: isStored ? await recordedRun({ ...check.shown, ...recording }, context) : null };
}
