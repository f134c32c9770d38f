/** A suite as Markdown: the summary of a CI job, with new failures first, and an issue text per failure. */

import type { Reproduction } from '../../core/reproduction.ts';
import { warningsBesideSlowRecovery } from '../../views/run-warnings.ts';
import {
  type CellOutcome,
  cellsWithOwnRun,
  groupedByBug,
  isNews,
  ownCells,
  type SuiteFailure,
  type SuiteOutcome,
} from '../../views/suite.ts';
import {
  bisectCommand,
  failureSentences,
  foundIn,
  greenText,
  mainReport,
  wayHeading,
} from '../../views/suite-failure.ts';
import type { SuiteHistory } from '../../views/suite-history.ts';
import {
  cellName,
  namedMatrixOf,
  nightName,
  seedCount,
  subjectName,
  withShortCommits,
} from '../../views/suite-names.ts';
import { markOf, slowRecoveryParts } from '../results/markdown.ts';
import { fenced, inert } from '../results/markdown-text.ts';
import { qualifiedVerdict } from '../warnings.ts';
import { cellFailoverLines, keptBoundLines } from './cell-warnings.ts';
import { changeText, goneText, headlineOf, historyOf, sumOf, titleOf } from './summary.ts';

/** A longer reproduction is not embedded. */
const FILE_CHARS_MAX = 30_000;
const ERRORS_MAX = 10;
/** GitHub drops a job summary of more than 1 MiB. */
const LISTED_MAX = 100;
const NIGHTS_SHOWN = 14;
const STATUS_MARKS = { passed: '✅', failed: '❌', unknown: '❔', none: '➖' } as const;
const CHANGES_MAX = 20;

export function suiteMarkdown(outcome: SuiteOutcome): string {
  const { failures, gone, troubles, changes, valid, history } = outcome;
  const ownRuns = cellsWithOwnRun(outcome);
  const goneLines = (isFixed: boolean) =>
    groupedByBug(gone)
      .filter(([{ wasTested }]) => wasTested === isFixed)
      .map((ways) => `${goneText(ways[0], outcome)} (${ways.map(({ evidence }) => evidence).join('; ')})`);
  const parts = [
    `### ${markOf({ valid })} ${qualifiedVerdict(valid, ownCells(outcome))}: ${inert(headlineOf(outcome))}`,
    inert(sumOf(outcome)),
    ...slowRecoveryParts(outcome),
    ...section(
      'Warnings',
      warningsBesideSlowRecovery(outcome).map(({ message }) => message),
    ),
    ...section('Bounds that were kept', keptBoundLines(ownCells(outcome))),
    ...section('Failovers', cellFailoverLines(ownCells(outcome))),
    ...listed(groupedByBug(failures), (ways) => [
      `#### ${headingOf(ways[0])}: ${inert(titleOf(ways[0]))}`,
      ...opening(ways[0]),
      ...ways.flatMap((way) => [...wayLine(way, ways, outcome), ...details(way, outcome)]),
    ]),
    ...cellSection(
      'Other invalid test cases',
      ownRuns.filter((cell) => cell.valid === false),
    ),
    ...section('Fixed', goneLines(true)),
    ...section('Not seen, and not known to be fixed', goneLines(false)),
    ...section(
      'Could not be run',
      troubles.slice(0, ERRORS_MAX).map(({ where, sentence }) => `${cellName(where)}: ${sentence}`),
    ),
    ...cellSection(
      'Unknown',
      ownRuns.filter((cell) => cell.valid === 'unknown'),
    ),
    ...(history === undefined ? [] : propertyTable(history)),
    ...section('Changed metrics', changes.slice(0, CHANGES_MAX).map(changeText)),
    matrixTable(ownCells(outcome)),
  ];
  return `${parts.join('\n\n')}\n`;
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`#### ${title}`, lines.map((line) => `- ${inert(line)}`).join('\n')];
}

function listed<T>(items: readonly T[], partsOf: (item: T) => string[]): string[] {
  const more = items.length - LISTED_MAX;
  return [
    ...items.slice(0, LISTED_MAX).flatMap(partsOf),
    ...(more > 0 ? [`The page of the suite has ${more} more.`] : []),
  ];
}

function cellSection(title: string, cells: readonly CellOutcome[]): string[] {
  const parts = listed(cells, (cell) => [
    `**${inert(cellName(cell.id))}**${cell.isNew ? ' (new)' : ''}: ${inert(cell.reason ?? '')}`,
    ...(cell.reproduce ? [fenced(cell.reproduce)] : []),
    ...storedRun(cell.report),
  ]);
  return parts.length === 0 ? [] : [`#### ${title}`, ...parts];
}

/** Only those that have not always passed; the page has all. */
function propertyTable({ nights, properties }: SuiteHistory): string[] {
  const rows = properties
    .map((each) => ({ ...each, statuses: each.statuses.slice(-NIGHTS_SHOWN) }))
    .filter(({ statuses }) => statuses.some((status) => status === 'failed' || status === 'unknown'))
    .slice(0, LISTED_MAX)
    .map(({ subject, kind, name, statuses }) => {
      const marks = statuses.map((status) => STATUS_MARKS[status ?? 'none']).join('');
      return `| ${inert(subjectName(subject))} | ${inert(`${kind} ${name}`)} | ${marks} |`;
    });
  const head = `| | Property | Since ${inert(nightName(nights.slice(-NIGHTS_SHOWN)[0]!, nights))} |\n| --- | --- | --- |`;
  return rows.length === 0 ? [] : ['#### Properties that have not always held', [head, ...rows].join('\n')];
}

function storedRun(report: string | null | undefined): string[] {
  return report ? [`Its report is ${inert(report)} in the directory of the suite.`] : [];
}

function headingOf(failure: SuiteFailure): string {
  if (failure.acknowledged) return 'Acknowledged failure';
  if (failure.mayBeAnotherBug) return 'Same symptom as a fixed failure';
  if (failure.isNew) return failure.isRelapse ? 'Relapse' : 'New failure';
  if (failure.wronglyFixedIn !== undefined) return 'Wrongly called fixed';
  return isNews(failure) ? 'Known failure in a new test case' : 'Still failing';
}

function bisection(failure: SuiteFailure): string[] {
  const [text, command] = [greenText(failure), bisectCommand(failure)];
  return [...(text === null ? [] : [inert(text)]), ...(command ? [fenced(command)] : [])];
}

function signatureLine({ signature, needs }: SuiteFailure): string[] {
  return needs && signature ? [`Signature: ${inert(signature)}`] : [];
}

function opening(failure: SuiteFailure): string[] {
  const sentences = failureSentences(failure);
  return sentences.length === 0 ? [] : [sentences.map(inert).join(' ')];
}

function wayLine(way: SuiteFailure, ways: readonly SuiteFailure[], outcome: SuiteOutcome): string[] {
  const heading = wayHeading(way, ways, outcome);
  return heading === null ? [] : [`**${inert(heading)}**`];
}

function details(failure: SuiteFailure, outcome: SuiteOutcome): string[] {
  const { reproduce, shrunk, acknowledged, note } = failure;
  return [
    ...(acknowledged ? [`Accepted: ${inert(acknowledged)}`] : []),
    inert(`${historyOf(failure, outcome)} Found in: ${foundIn(failure).join('; ')}`),
    fenced(reproduce),
    ...(note ? [`Note: ${inert(note)}.`] : []),
    ...storedRun(mainReport(failure)),
    ...bisection(failure),
    ...signatureLine(failure),
    ...(shrunk === null || !isNews(failure)
      ? []
      : [
          `Smallest run that fails like this: ${inert(shrunk.size)}`,
          fenced(shrunk.steps.join('\n'), 'text'),
        ]),
  ];
}

function matrixTable(cells: readonly CellOutcome[]): string {
  const { columns, rows } = namedMatrixOf(cells);
  const line = (texts: readonly string[]) => `| ${texts.join(' | ')} |`;
  const regressions = cells.filter(({ isRegression }) => isRegression);
  return [
    ...(rows.length === 0
      ? []
      : [line(['', ...columns.map(inert)]), line(['---', ...columns.map(() => '---')])]),
    ...rows.map(({ name, cells: own }) =>
      line([inert(name), ...own.map((cell) => (cell === null ? '' : cellText(cell)))]),
    ),
    ...(regressions.length === 0
      ? []
      : ['', `Regressions: ${regressions.map((each) => `${markOf(each)} ${inert(each.row)}`).join(', ')}`]),
  ].join('\n');
}

function cellText(cell: CellOutcome): string {
  return `${markOf(cell)} ${seedCount(cell)}`;
}

/** The text of an issue, with each way to reproduce the failure's bug. Its first line is the title. */
export function issueText(
  failure: SuiteFailure,
  outcome: SuiteOutcome,
  reproduction: Reproduction | null,
): string {
  const { git } = outcome;
  const where = git === null ? '' : `, at commit ${inert(withShortCommits(git))}`;
  const ways = [failure, ...outcome.failures.filter(({ sameAs }) => sameAs === failure.id)];
  const parts = [
    `# ${inert(titleOf(failure))}`,
    ...opening(failure),
    ...wayLine(failure, ways, outcome),
    `${inert(historyOf(failure, outcome))} To reproduce it${where}:`,
    fenced(failure.reproduce),
    ...storedRun(mainReport(failure)),
    ...smallest(failure, reproduction),
    ...bisection(failure),
    `Found in: ${inert(foundIn(failure).join('; '))}`,
    ...signatureLine(failure),
    ...ways.slice(1).flatMap((way) => [...wayLine(way, ways, outcome), ...details(way, outcome)]),
  ];
  return `${parts.join('\n\n')}\n`;
}

function smallest({ shrunk, note }: SuiteFailure, reproduction: Reproduction | null): string[] {
  if (shrunk === null) return note === null ? [] : [`It was not shrunk: ${inert(note)}.`];
  const compact = reproduction === null ? '' : JSON.stringify(reproduction);
  const isShort = compact !== '' && compact.length <= FILE_CHARS_MAX;
  return [
    `The smallest run that fails like this has ${inert(shrunk.size)}:`,
    fenced(shrunk.steps.join('\n'), 'text'),
    ...(note ? [`Note: ${inert(note)}.`] : []),
    ...(isShort
      ? [
          '<details><summary>As a file: save it as shrunk.json, then ' +
            '"npx --no-install faultline test shrunk.json"</summary>',
          fenced(compact, 'json'),
          '</details>',
        ]
      : []),
  ];
}
