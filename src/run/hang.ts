/** A target that keeps a simulated run from ending has failed: a hang is a verdict, not an error. */
import { HANG, type HangError } from '../core/hang-error.ts';
import type { CheckResult } from '../core/verdict.ts';
import type { Analysis } from './analysis.ts';

/** The hang comes first: whatever else is wrong with the truncated history may follow from it. */
export function withHang(analysis: Analysis, { message, atNs, frames }: HangError): Analysis {
  const steps = frames.map((frame) => `at ${frame}`);
  const result: CheckResult = {
    checker: HANG,
    valid: false,
    summary: 'virtual time stood still',
    anomalies: [{ type: HANG, message, steps, ops: [], atNs, detail: { stack: frames } }],
  };
  const reason = `${HANG}: ${[message, ...steps.slice(0, 1)].join(', ')}`;
  return {
    ...analysis,
    valid: false,
    validIgnoringIdle: false,
    reasons: [reason, ...analysis.reasons],
    results: [result, ...analysis.results],
  };
}

export function isHung({ results }: { readonly results: readonly CheckResult[] }): boolean {
  return results.some(({ checker }) => checker === HANG);
}
