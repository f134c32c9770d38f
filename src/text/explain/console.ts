/** The console output of `explain` and `shrink`: the conclusion, its evidence, and what to do next. */
import { quoted } from '../../core/escaping/shell-word.ts';
import { startsOfBursts } from '../../core/log-bursts.ts';
import { withKnownCauseFirst } from '../../views/best-cause.ts';
import type { Explained } from '../../views/explained.ts';
import type { Cause, DiagramRow } from '../../views/report.ts';
import type { RecordedRun } from '../../views/seed.ts';
import type { Cutoff } from '../../views/shrinking.ts';
import { symptomFirst } from '../../views/symptom-first.ts';
import { displayPath, labelled, plural } from '../format.ts';
import { copiesLines } from './copies.ts';
import { rowLines } from './explanation.ts';
import { violationLines } from './first-violation.ts';
import { runStepLines } from './steps.ts';

const ROWS_MAX = 16;

/** Ends the lines with an empty one, unless there are none. */
export function paragraph(lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [...lines, ''];
}

export function causeLines({ conclusion = [], extent, copies }: Cause): string[] {
  return [
    ...paragraph(symptomFirst(conclusion).toSpliced(1, 0, ...(extent === undefined ? [] : [extent]))),
    ...paragraph(copies === undefined ? [] : copiesLines(copies)),
  ];
}

/** The conclusion, followed by the run that it describes. */
export function conclusionLines(given: Explained['cause']): string[] {
  const cause = withKnownCauseFirst(given);
  const { conclusion = [], anomaly, firstViolation, summary, advice = [] } = cause;
  const stated = [...conclusion, firstViolation?.message].join(' ').toLowerCase();
  const isRepeated = anomaly === undefined || stated.includes(anomaly.toLowerCase());
  return [
    ...causeLines(cause),
    ...otherCauseLines(cause.originalConclusion),
    ...paragraph([
      ...violationLines(firstViolation ?? null, conclusion),
      ...(isRepeated ? [] : [`Anomaly: ${anomaly}`]),
      ...advice,
    ]),
    summary,
    ...timelineLines(cause),
    '',
  ];
}

/** `original` is the cause of the original run, if shrinking has lost it. */
export function otherCauseLines(original: readonly string[] | undefined): string[] {
  return paragraph(otherCauseSentences(original));
}

export function otherCauseSentences(original: readonly string[] | undefined): string[] {
  return original
    ? ['The following cause was recognized only in the run before shrinking.', ...original]
    : [];
}

/** A long timeline keeps its witness, its faults and its key log lines. Other lines fill what is left. */
export function timelineLines({ steps, story }: Pick<Cause, 'steps' | 'story'>, report?: string): string[] {
  if (steps !== undefined) return runStepLines(steps, report);
  const { rows } = story;
  const rankOf = ({ isWitness, kind }: DiagramRow) => (isWitness ? 2 : Number(kind === 'fault'));
  const logged = rows.filter((row) => row.kind === 'said' && rankOf(row) === 0);
  const others = rows.filter((row) => !logged.includes(row)).sort((a, b) => rankOf(a) - rankOf(b));
  const kept = [...others.slice(-ROWS_MAX), ...logged.filter(({ isKey }) => isKey).slice(0, ROWS_MAX)];
  const lines = startsOfBursts(
    logged.filter(({ isKey }) => !isKey),
    ROWS_MAX - kept.length,
    ({ lanes, atMs }) => ({ node: lanes[0], atMs }),
  );
  const shown = new Set([...kept, ...lines]);
  const omitted = rows.length - shown.size;
  return [
    ...rowLines(rows.filter((row) => shown.has(row))),
    ...(omitted === 0 ? [] : [`  The report has ${plural(omitted, 'more row')}.`]),
  ];
}

/** Follows the first conclusion, while the command continues. */
export function readyLines(report: string): string[] {
  return ['The report is ready. Experiments now add to it; Ctrl-C stops them.', reportLine(report), ''];
}

export function cutoffLines(cutoff: Cutoff | null): string[] {
  if (cutoff === null) return [];
  return paragraph([
    cutoff === 'interrupted'
      ? 'The command was interrupted; what it had found is stored.'
      : 'The budget did not suffice for every step, since each gets only a share of it; what the command had found is stored.',
  ]);
}

export function reportLine(file: string): string {
  return labelled('report', quoted(displayPath(file)));
}

/** The path of the report, or that of the run if it has no report. */
export function locationLine({ dir, report }: Pick<RecordedRun, 'dir' | 'report'>): string {
  return report === null ? labelled('run', quoted(displayPath(dir))) : reportLine(report);
}

/** The line that suggests running a command of faultline on a run or a file. */
export function commandLine(
  command: string,
  file: string,
  options: readonly string[] = [],
  label = 'next',
): string {
  const args = [displayPath(file), ...options].map((arg) => quoted(arg));
  return labelled(label, `npx --no-install faultline ${command} ${args.join(' ')}`);
}
