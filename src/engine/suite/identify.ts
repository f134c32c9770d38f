/** Decides which failure a run shows, however far its shrink got. */
import type { FailureNeeds } from '../../views/suite-history.ts';
import { type Identified, isSameKind, signatureAs, signatureOf } from './failure-kind.ts';
import type { Cause } from './needs.ts';

export interface ShrinkResult {
  readonly isMinimal: boolean;
  /** Those that its smallest run still has. */
  readonly nemeses: readonly string[];
  needs(): Promise<FailureNeeds>;
}

export interface Evidence {
  /** Null if the shrink failed. */
  readonly shrink: ShrinkResult | null;
  /** The failures whose needs are known. */
  readonly causes: readonly Cause[];
  /** Finds by experiment the one that accounts for the run. */
  causeAmong(candidates: readonly Cause[]): Promise<Cause | undefined>;
}

export async function identify(
  found: Identified,
  { shrink, causes, causeAmong }: Evidence,
): Promise<Pick<Identified, 'signature' | 'needs' | 'isUnexplained'>> {
  // Once no fault is left, further shrinking could not change which faults it needs.
  if (shrink !== null && (shrink.isMinimal || shrink.nemeses.length === 0)) {
    const needs = await shrink.needs();
    return { signature: signatureOf(found, needs, found.cell), needs };
  }
  const candidates = causes.filter((each) => isSameKind(each, found));
  const cause = candidates.length === 0 ? undefined : await causeAmong(candidates);
  if (cause !== undefined) return { signature: signatureAs(cause, found), needs: cause.needs };
  return { signature: signatureOf(found, null, found.cell), needs: null, isUnexplained: true };
}
