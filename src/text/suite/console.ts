/** The console text of a suite: new failures first, then the matrix, then the page. */

import path from 'node:path';
import { quoted } from '../../core/escaping/shell-word.ts';
import { failoverText, mergedFailoverNotes } from '../../core/failover/summary.ts';
import {
  type CellOutcome,
  cellsWithOwnRun,
  groupedByBug,
  ownCells,
  type SuiteFailure,
  type SuiteOutcome,
  trackedIn,
} from '../../views/suite.ts';
import {
  bisectCommand,
  failureLabel,
  failureSentences,
  failureTitle,
  foundIn,
  greenText,
  historySentences,
  mainReport,
  wayHeading,
} from '../../views/suite-failure.ts';
import { cellName, namedMatrixOf, seedCount } from '../../views/suite-names.ts';
import { displayPath, grouped, labelled, plural } from '../format.ts';
import type { Painter } from '../painter.ts';
import { mark } from '../run.ts';
import { qualifiedVerdict } from '../warnings.ts';
import { keptBoundLines } from './cell-warnings.ts';
import { changeText, goneText, headlineOf, sumOf } from './summary.ts';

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
  const cells = ownCells(outcome);
  const { valid, failures, gone, troubles: errors, changes, warnings = [] } = outcome;
  const unknown = cellsWithOwnRun(outcome).filter((cell) => cell.valid === 'unknown');
  // A known failure that turns another cell red may be another bug, so that cell shows its own run.
  const turnedRed = cellsWithOwnRun(outcome).filter(
    (cell) => cell.isNew && failures.some(({ id, isNew }) => id === cell.failure && !isNew),
  );
  const unlisted = unknown.length - UNKNOWN_CELLS_MAX;
  const cellLines = (cell: CellOutcome) => [
    `  ${mark(cell.valid, paint)} ${cellName(cell.id)}${cell.isNew ? ' (new)' : ''}: ${cell.reason}`,
    ...(cell.reproduce ? [labelled('    reproduce', cell.reproduce)] : []),
    ...(cell.report ? [labelled('    report', pathIn(dir, cell.report))] : []),
  ];
  return [
    `${paint.verdict(qualifiedVerdict(valid, cells), valid)}  ${headlineOf(outcome)}`,
    sumOf(outcome),
    ...warnings.map((warning) => `  warning: ${warning}`),
    ...groupedByBug(failures).flatMap((ways) => bugLines(ways, { outcome, dir, page }, paint)),
    ...turnedRed.flatMap((cell) => ['', ...cellLines(cell)]),
    ...(gone.length + errors.length + changes.length + unknown.length === 0 ? [] : ['']),
    ...groupedByBug(gone).flatMap((ways) => [
      `${mark(ways[0].wasTested || 'unknown', paint)} ${ways[0].wasTested ? 'fixed' : UNDECIDED}: ` +
        goneText(ways[0], outcome),
      ...ways.map(({ evidence = '' }) => `  ${evidence}`),
    ]),
    ...errors
      .slice(0, ERRORS_MAX)
      .map(
        ({ where, sentence, isShard }) =>
          `  ${isShard ? '' : 'could not be run: '}${cellName(where)}: ${sentence}`,
      ),
    ...(errors.length > ERRORS_MAX ? [`  … and ${plural(errors.length - ERRORS_MAX, 'more run')}`] : []),
    ...changes.map((change) => `  metric changed: ${changeText(change)}`),
    ...unknown.slice(0, UNKNOWN_CELLS_MAX).flatMap(cellLines),
    ...(unlisted > 0
      ? [`  … and ${plural(unlisted, 'more unknown test case')}; the page and --json have all`]
      : []),
    '',
    ...matrixLines(cells, paint),
    ...keptBoundLines(cells).map((line) => `  ${line}`),
    ...failoverLines(cells),
    ...neverRanLines(outcome),
    ...(page === null ? [] : [labelled('page', quoted(displayPath(page)))]),
  ];
}

/** One line for all cells. The Markdown summary and the JSON have each cell's own. */
function failoverLines(cells: readonly CellOutcome[]): string[] {
  const { failoverSummary } = mergedFailoverNotes(cells);
  return failoverSummary === undefined ? [] : [`  ${failoverText(failoverSummary)}`];
}

function neverRanLines({ coverage }: SuiteOutcome): string[] {
  const functions = coverage?.code.find(({ kind }) => kind === 'function');
  if (functions === undefined || functions.neverRan.length === 0) return [];
  const { total, reached } = functions;
  const count = `${grouped(total - reached)} of ${plural(total, 'function')}`;
  return [labelled('coverage', `${count} never ran; the page lists them`)];
}

/** Only a simulated run can become a regression. `latest` does not name a run of a suite. */
function keepCommand(failure: SuiteFailure, { outcome, dir }: StoredSuite): string | null {
  const { id, isNew, cells, shrunk, report } = failure;
  const isKept = !isNew && outcome.cells.some((cell) => cell.isRegression && cells.includes(cell.id));
  if (isKept || !trackedIn(outcome, id)?.run) return null;
  const source = shrunk?.file ?? (report && path.dirname(report));
  return source && `npx --no-install faultline keep ${pathIn(dir, source)}`;
}

function pathIn(dir: string, name: string): string {
  return quoted(displayPath(path.join(dir, name)));
}

function bugLines(ways: readonly SuiteFailure[], suite: StoredSuite, paint: Painter): string[] {
  const failure = ways[0]!;
  return [
    '',
    `${mark(false, paint)} ${failureTitle(failure)} (${failureLabel(failure, suite.outcome)})`,
    ...failureSentences(failure).map((sentence) => `  ${sentence}`),
    ...ways.flatMap((way) => {
      const heading = wayHeading(way, ways, suite.outcome);
      return [...(heading === null ? [] : ['', `  ${heading}`]), ...wayLines(way, suite)];
    }),
  ];
}

function wayLines(failure: SuiteFailure, suite: StoredSuite): string[] {
  const { outcome, dir } = suite;
  const { reproduce, shrunk, note, acknowledged, signature, needs } = failure;
  const report = mainReport(failure);
  const field = (label: string, ...texts: (string | null | undefined)[]): string[] =>
    texts.flatMap((text) => text || []).map((text, i) => labelled(i === 0 ? `  ${label}` : '', text));
  return [
    ...field('accepted', acknowledged),
    ...field('found in', ...foundIn(failure)),
    ...field('history', ...historySentences(failure.id, outcome), greenText(failure)),
    ...field('smallest', shrunk?.size),
    ...field('note', note),
    ...field('signature', needs && signature),
    // The reader of a CI log may not have the directory that the next command needs.
    ...field('reproduce', reproduce),
    ...field('keep', keepCommand(failure, suite)),
    ...field('bisect', bisectCommand(failure)),
    ...field('next', report && `npx --no-install faultline explain ${pathIn(dir, path.dirname(report))}`),
    ...field('report', report && pathIn(dir, report)),
  ];
}

/** The verdict and the number of seeds of each cell, under the column names. */
function matrixLines(outcomes: readonly CellOutcome[], paint: Painter): string[] {
  const { columns, rows } = namedMatrixOf(outcomes);
  const nameWidth = Math.max(0, ...rows.map(({ name }) => name.length));
  const widths = columns.map((column, i) =>
    Math.max(column.length, 6, ...rows.map(({ cells }) => (cells[i] ? seedCount(cells[i]).length + 2 : 0))),
  );
  const cellText = (cell: CellOutcome | null, i: number) =>
    cell === null
      ? ' '.repeat(widths[i]!)
      : `${mark(cell.valid, paint)} ${seedCount(cell).padEnd(widths[i]! - 2)}`;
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
