/** Verifies determinism: runs a scenario twice, and names the first event at which the traces differ. */
import type { RunOutcome, RunRequest } from '../run.ts';
import { run } from '../run.ts';

export interface Verification {
  readonly same: boolean;
  readonly traceHash: string;
  /** The node, program and reason as far as they are known, and the first event that differs, if one does. */
  readonly difference?: string;
}

/** Compares a run that was made with `recordTrace` to a second one of the same request. */
export async function verify(first: RunOutcome, request: RunRequest): Promise<Verification> {
  const { scenario, catalog, plan, signal } = request;
  const parts = { ...(catalog && { catalog }), ...(plan && { plan }), ...(signal && { signal }) };
  const second = await run({ scenario, recordTrace: true, ...parts });
  const [a, b] = [first.trace!, second.trace!];
  if (a.hash === b.hash) return { same: true, traceHash: a.hash };
  const at = a.firstDifference(b);
  const event = `event ${at} differs: first ${a.describe(at)}; then ${b.describe(at)}`;
  const difference = [a.explainDifference?.(b, at) ?? [], event].flat().join('; ');
  return { same: false, traceHash: a.hash, difference };
}
