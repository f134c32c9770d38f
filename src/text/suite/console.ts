/** The console text of a suite: new failures first, then the matrix, then the page. */
import path from 'node:path';
import { quoted } from '../../core/escaping/shell-word.ts';
import {
  bisectableOf,
  type CellOutcome,
  matrixOf,
  type SuiteFailure,
  type SuiteOutcome,
} from '../../views/suite.ts';
import { displayPath, labelled, plural, verdictWord } from '../format.ts';
import type { Painter } from '../painter.ts';
import { mark } from '../run.ts';
import { titleOf } from './markdown.ts';
import { changeText, headlineOf, sumOf } from './summary.ts';

const ERRORS_MAX = 5;

interface StoredSuite {
  readonly outcome: SuiteOutcome;
  readonly dir: string;
  readonly page: string | null;
}

export function suiteLines({ outcome, dir, page }: StoredSuite, paint: Painter): string[] {
  const { valid, cells, failures, gone, troubles: errors, changes, warnings = [] } = outcome;
  return [
    `${paint.verdict(verdictWord(valid), valid)}  ${headlineOf(outcome)}`,
    sumOf(outcome),
    ...warnings.map((warning) => `  warning: ${warning}`),
    ...failures.flatMap((failure) => failureLines(failure, dir, paint)),
    ...gone.map(
      ({ subject, reason, wasTested }) =>
        `  gone${wasTested ? '' : ', or not tested'}: ${subject}: ${reason}`,
    ),
    ...errors.slice(0, ERRORS_MAX).map(({ where, sentence }) => `  could not be run: ${where}: ${sentence}`),
    ...(errors.length > ERRORS_MAX ? [`  … and ${plural(errors.length - ERRORS_MAX, 'more run')}`] : []),
    ...changes.map((change) => `  metric changed: ${changeText(change)}`),
    ...cells
      .filter((cell) => cell.valid === 'unknown')
      .flatMap(({ id, reason, reproduce }) => [
        `  ${mark('unknown', paint)} ${id}: ${reason}`,
        ...(reproduce ? [labelled('    reproduce', reproduce)] : []),
      ]),
    '',
    ...matrixLines(cells, paint),
    ...(page === null ? [] : [labelled('page', quoted(displayPath(page)))]),
  ];
}

function failureLines(failure: SuiteFailure, dir: string, paint: Painter): string[] {
  const { reason, reproduce, shrunk, report, isNew, since, note } = failure;
  const bisectable = bisectableOf(failure);
  const pathOf = (name: string) => quoted(displayPath(path.join(dir, name)));
  return [
    '',
    `${mark(false, paint)} ${titleOf(failure)} (${isNew ? 'new' : `since ${since}`})`,
    `  ${reason}`,
    labelled('  reproduce', reproduce),
    ...(shrunk === null
      ? []
      : [
          labelled('  smallest', shrunk.size),
          ...shrunk.steps.map((step) => labelled('', step)),
          labelled('  as a file', `npx faultline test ${pathOf(shrunk.file)}`),
        ]),
    ...(note === null ? [] : [labelled('  note', note)]),
    ...(report === null ? [] : [labelled('  report', pathOf(report))]),
    ...(bisectable === null
      ? []
      : [
          labelled(
            '  bisect',
            `npx faultline bisect ${pathOf(bisectable.run)} --good ${quoted(bisectable.good)}`,
          ),
        ]),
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
      .map(({ row, valid }) => `${mark(valid, paint)} regression ${row}`),
  ];
}
