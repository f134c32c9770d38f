/** The console text of a suite: new failures first, then the matrix, then the page. */
import path from 'node:path';
import { quoted } from '../../core/escaping/shell-word.ts';
import {
  type CellOutcome,
  cellsWithOwnRun,
  failureLabel,
  greenText,
  matrixOf,
  type SuiteFailure,
  type SuiteOutcome,
} from '../../views/suite.ts';
import { displayPath, labelled, plural } from '../format.ts';
import type { Painter } from '../painter.ts';
import { mark } from '../run.ts';
import { qualifiedVerdict } from '../warnings.ts';
import { titleOf } from './markdown.ts';
import { changeText, headlineOf, historyOf, sumOf } from './summary.ts';

const ERRORS_MAX = 5;
/** An interrupt leaves every cell unknown, which must not bury the failures. */
const UNKNOWN_CELLS_MAX = 10;
const UNDECIDED = 'not known to be fixed';

interface StoredSuite {
  readonly outcome: SuiteOutcome;
  readonly dir: string;
  readonly page: string | null;
}

export function suiteLines({ outcome, dir, page }: StoredSuite, paint: Painter): string[] {
  const { valid, cells, failures, gone, troubles: errors, changes, warnings = [] } = outcome;
  const ownRuns = cellsWithOwnRun(outcome);
  const unknown = ownRuns.filter((cell) => cell.valid === 'unknown');
  const unlisted = unknown.length - UNKNOWN_CELLS_MAX;
  const cellLines = (cell: CellOutcome) => [
    `  ${mark(cell.valid, paint)} ${cell.id}${cell.isNew ? ' (new)' : ''}: ${cell.reason}`,
    ...(cell.reproduce ? [labelled('    reproduce', cell.reproduce)] : []),
    ...(cell.report ? [labelled('    report', pathIn(dir, cell.report))] : []),
  ];
  return [
    `${paint.verdict(qualifiedVerdict(valid, cells), valid)}  ${headlineOf(outcome)}`,
    sumOf(outcome),
    ...warnings.map((warning) => `  warning: ${warning}`),
    ...failures.flatMap((failure) => [
      ...failureLines(failure, { outcome, dir, page }, paint),
      ...ownRuns.filter((cell) => cell.failure === failure.id).flatMap(cellLines),
    ]),
    ...(gone.length === 0 ? [] : ['']),
    ...gone.flatMap(({ subject, reason, wasTested, evidence = '' }) => [
      `${mark(wasTested || 'unknown', paint)} ${wasTested ? 'fixed' : UNDECIDED}: ${subject}: ${reason}`,
      `  ${evidence}`,
    ]),
    ...errors.slice(0, ERRORS_MAX).map(({ where, sentence }) => `  could not be run: ${where}: ${sentence}`),
    ...(errors.length > ERRORS_MAX ? [`  … and ${plural(errors.length - ERRORS_MAX, 'more run')}`] : []),
    ...changes.map((change) => `  metric changed: ${changeText(change)}`),
    ...unknown.slice(0, UNKNOWN_CELLS_MAX).flatMap(cellLines),
    ...(unlisted > 0
      ? [`  … and ${plural(unlisted, 'more unknown cell')}; the page and --json have all`]
      : []),
    '',
    ...matrixLines(cells, paint),
    ...(page === null ? [] : [labelled('page', quoted(displayPath(page)))]),
  ];
}

function pathIn(dir: string, name: string): string {
  return quoted(displayPath(path.join(dir, name)));
}

function failureLines(failure: SuiteFailure, { outcome, dir }: StoredSuite, paint: Painter): string[] {
  const { reason, reproduce, shrunk, report, note, cells, bisect, acknowledged, signature, needs } = failure;
  const pathOf = (name: string) => pathIn(dir, name);
  const run = report && pathOf(path.dirname(report));
  const optional = (label: string, text: string | null | undefined) => (text ? [labelled(label, text)] : []);
  return [
    '',
    `${mark(false, paint)} ${titleOf(failure)} (${failureLabel(failure)})`,
    `  ${reason}`,
    ...optional('  accepted', acknowledged),
    labelled('  history', historyOf(failure, outcome)),
    labelled('  found in', cells.join('; ') || 'the retry of an earlier run'),
    labelled('  reproduce', reproduce),
    ...(shrunk === null
      ? []
      : [
          labelled('  smallest', shrunk.size),
          ...shrunk.steps.map((step) => labelled('', step)),
          labelled('  as a file', `npx --no-install faultline test ${pathOf(shrunk.file)}`),
        ]),
    ...optional('  note', note),
    ...optional('  report', report && pathOf(report)),
    ...optional('  explain', run && `npx --no-install faultline explain ${run}`),
    ...optional('  keep', shrunk && `npx --no-install faultline keep ${pathOf(shrunk.file)}`),
    ...optional('  bisect', bisect),
    ...optional(bisect ? '' : '  bisect', greenText(failure)),
    ...optional('  signature', needs && signature),
  ];
}

/** The verdict and the number of seeds of each cell, under the column names. */
function matrixLines(outcomes: readonly CellOutcome[], paint: Painter): string[] {
  const { columns, rows } = matrixOf(outcomes);
  const nameWidth = Math.max(0, ...rows.map(({ name }) => name.length));
  const widths = columns.map((column) => Math.max(column.length, 6));
  const cellText = (cell: CellOutcome | null, i: number) =>
    cell === null
      ? ' '.repeat(widths[i]!)
      : `${mark(cell.valid, paint)} ${String(cell.ran).padEnd(widths[i]! - 2)}`;
  const line = (name: string, texts: readonly string[]) =>
    [name.padEnd(nameWidth), ...texts].join('  ').trimEnd();
  const header = line(
    '',
    columns.map((column, i) => column.padEnd(widths[i]!)),
  );
  return [
    ...(rows.length === 0 ? [] : [header]),
    ...rows.map(({ name, cells }) => line(name, cells.map(cellText))),
    ...outcomes
      .filter(({ isRegression }) => isRegression)
      .map(
        ({ row, valid, variants }) =>
          `${mark(valid, paint)} regression ${row}${variants ? `: ${variants}` : ''}`,
      ),
  ];
}
