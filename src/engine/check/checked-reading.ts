/** One reading of a file with its verdict, and the ways to qualify that verdict. */
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import type { CheckVerdict } from './check-verdict.ts';

export interface CheckedReading {
  readonly subject: LoadedHistory;
  readonly found: CheckVerdict;
}

export function undecided(found: CheckVerdict, reason: string, hint: string): CheckVerdict {
  return { ...found, valid: 'unknown', results: [], reasons: [reason], hint };
}

export function withoutNotes(context: Context): Context {
  return { ...context, observer: { ...context.observer, note() {} } };
}

export function withWarnings(found: CheckVerdict, warnings: readonly string[]): CheckVerdict {
  if (warnings.length === 0) return found;
  const first = found.results[0]!;
  const results = found.results.with(0, { ...first, warnings: [...(first.warnings ?? []), ...warnings] });
  return { ...found, results };
}
