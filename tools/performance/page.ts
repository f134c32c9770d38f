/** Renders a page from the results of one measurement. */
import { markdownTable } from '../docs/marked-table.ts';
import {
  type Figure,
  formatReading,
  goalOutcome,
  type Page,
  type Section,
  type StoredRow,
  stepCommand,
} from './figure.ts';
import type { Measurement } from './measurement.ts';

type Results = Pick<Measurement, 'origin' | 'rows'>;

const NOT_MEASURED = 'Not measured';
const HEADER: readonly string[] = ['Case', 'Result', 'Peer', 'Goal'];

function figureCells(figure: Figure, rows: readonly StoredRow[]): string[] {
  const goals = (figure.goals ?? []).map((goal) => {
    const outcome = goalOutcome(figure, goal, rows);
    return `${goal.text}: ${outcome === 'missed' ? '**missed**' : outcome}`;
  });
  const peer = figure.peer === undefined ? '' : (formatReading(figure.peer, rows) ?? NOT_MEASURED);
  return [figure.label, formatReading(figure, rows) ?? NOT_MEASURED, peer, goals.join('; ')];
}

function figureTable({ steps }: Section, results: Results): string {
  const lines = steps.flatMap((step) =>
    step.figures.map((figure) => figureCells(figure, results.rows(step))),
  );
  const isUsed = (_: string, column: number) => lines.some((cells) => cells[column] !== '');
  return markdownTable(
    HEADER.filter(isUsed),
    lines.map((cells) => cells.filter(isUsed)),
  ).trimEnd();
}

function hasResults({ steps }: Section, results: Results): boolean {
  return steps.some((step) => results.rows(step).length > 0);
}

function sectionBlocks(section: Section, results: Results): string[] {
  const { name, title, method, steps } = section;
  // The heading stays, because other pages link to it.
  if (!hasResults(section, results))
    return [`## ${title}`, `This section is not measured. \`npm run performance -- ${name}\` measures it.`];
  const commands = ['```text', ...steps.map(stepCommand), '```'].join('\n');
  return [`## ${title}`, method, figureTable(section, results), commands];
}

export function performancePage(page: Page, results: Results): string {
  const { sections } = page;
  const { commit, machine } = results.origin;
  const absent = sections.filter((section) => !hasResults(section, results)).map(({ title }) => `- ${title}`);
  const blocks = [
    `# ${page.title}`,
    '<!-- `npm run performance` writes this page. Its figures are declared in tools/performance. -->',
    page.introduction,
    `All figures are from commit ${commit}, on one machine: ${machine}.\n` +
      '[Benchmarks](reference/benchmarks.md) has the full methods, and says how to repeat a measurement.',
    ...(absent.length === 0 ? [] : ['These sections are **not measured**:', absent.join('\n')]),
    ...sections.flatMap((section) => sectionBlocks(section, results)),
  ];
  return `${blocks.join('\n\n')}\n`;
}
