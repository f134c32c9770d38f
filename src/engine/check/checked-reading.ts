/** One reading of a file with its verdict, and the ways to qualify that verdict. */

import type { Verdict } from '../../core/verdict/verdict.ts';
import { type Warning, warningFields, warningsIn } from '../../core/warnings/warning.ts';
import { verdictWord } from '../../text/format.ts';
import type { Context } from '../context.ts';
import type { LoadedHistory } from '../history-source.ts';
import type { CheckVerdict } from './check-verdict.ts';
import type { CheckerRequest } from './checker-selection.ts';

export interface CheckedReading {
  readonly subject: LoadedHistory;
  readonly found: CheckVerdict;
  /** For one of several runs: its id, and the number of events in the runs before it and in all of them. */
  readonly extent?: { readonly id: string; readonly before: number; readonly total: number };
}

/** Plausible choices that give different verdicts. */
export interface Disagreement {
  readonly about:
    | 'how the file is read'
    | 'how the registers start'
    | 'how the counters start'
    | 'what is checked';
  /** Each choice is given as the options that select it. */
  readonly verdicts: readonly { readonly valid: Verdict; readonly choice: string }[];
  readonly hint: string;
}

export interface Doubt {
  readonly about: Disagreement['about'];
  /** The check without the default. */
  readonly request: CheckerRequest;
  /** The options that confirm the default, and those that drop it. */
  readonly choices: readonly [strict: string, lenient: string];
  readonly evidence: string;
  /** A more specific hint than the evidence, for verdicts that differ. */
  readonly hint?: string | undefined;
}

/** Of more choices than these, a message shows one for each verdict. */
export const CHOICES_SHOWN_MAX = 4;

export function shownChoices(verdicts: Disagreement['verdicts']): Disagreement['verdicts'] {
  return verdicts.filter(
    (each) =>
      verdicts.length <= CHOICES_SHOWN_MAX || each === verdicts.find(({ valid }) => valid === each.valid),
  );
}

export function disputed(
  found: Pick<CheckVerdict, 'faults'>,
  { about, verdicts, hint }: Disagreement,
): CheckVerdict {
  const shown = shownChoices(verdicts);
  const count =
    shown.length < verdicts.length ? ` (${shown.length} of ${verdicts.length} readings are shown)` : '';
  const listed = shown.map(({ valid, choice }) => `${verdictWord(valid)} with ${choice}`).join(', ');
  // Choices that agree leave the verdict open only because the right one may be none of them.
  const { valid: first } = verdicts[0]!;
  const problem = verdicts.every(({ valid }) => valid === first)
    ? `the history is ${verdictWord(first)} under every reading that was tried, but the right choice may ` +
      `be none of these, so there is no verdict until an option confirms ${about}`
    : `the verdict depends on ${about}`;
  return {
    ...undecided(found, `${problem}${count}: ${listed}`, hint),
    alternatives: verdicts,
  };
}

export function undecided(found: Pick<CheckVerdict, 'faults'>, reason: string, hint: string): CheckVerdict {
  return { ...found, valid: 'unknown', results: [], reasons: [reason], hint };
}

/**
 * Of readings that are all invalid, the one that explains the longest start of its history. A reading that
 * takes two keys for one fails at the first read of the older key. The right one fails only at the real
 * defect.
 */
export function leastBlaming<Reading extends CheckedReading>(readings: readonly Reading[]): Reading {
  return readings.reduce((best, each) => (explainedShare(each) > explainedShare(best) ? each : best));
}

/** The fraction of the events that precede the last operation of the earliest witness. */
function explainedShare({ subject, found, extent }: CheckedReading): number {
  const { before, total } = extent ?? { before: 0, total: subject.history.length };
  let explained = subject.history.length;
  for (const { ops } of found.results.flatMap(({ anomalies }) => anomalies))
    explained = Math.min(
      explained,
      ops.reduce((last, index) => Math.max(last, index), 0),
    );
  return (before + explained) / total;
}

export function withoutNotes(context: Context): Context {
  return { ...context, observer: { ...context.observer, note() {} } };
}

export function withWarnings(found: CheckVerdict, warnings: readonly Warning[]): CheckVerdict {
  if (warnings.length === 0) return found;
  const first = found.results[0]!;
  const results = found.results.with(0, { ...first, ...warningFields([...warningsIn(first), ...warnings]) });
  return { ...found, results };
}
