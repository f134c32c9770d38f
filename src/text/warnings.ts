/** The console text of a verdict and its warnings. */
import type { Verdict } from '../core/verdict/verdict.ts';
import { isLivenessOnly, type Warned } from '../core/warnings/warning.ts';
import { verdictWord } from './format.ts';
import type { Painter } from './painter.ts';

/** `VALID`, or `VALID (liveness only)` if none of the runs checked more than that. */
export function qualifiedVerdict(valid: Verdict, runs: readonly Warned[]): string {
  const isLimited = valid === true && runs.length > 0 && runs.every(isLivenessOnly);
  return `${verdictWord(valid)}${isLimited ? ' (liveness only)' : ''}`;
}

export function warningLines({ warnings = [] }: Warned, paint: Painter): string[] {
  return warnings.map((warning) => `  ${paint.verdict('warning', 'unknown')}: ${warning}`);
}
