/** Renders the report of a run from what its directory holds. The renderer is loaded on first use. */

import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { resourcesYaml } from '../catalog/resources-yaml.ts';
import type { Catalog } from '../catalog.ts';
import { conclusionOfRun } from '../rca/conclusion/story-conclusion.ts';
import { writeContained } from '../store/contained-file.ts';
import { createDirectory } from '../store/create-directory.ts';
import { readExplainedRun } from '../store/explained-run.ts';
import { guarded } from '../store/file-errors.ts';
import { checkOutput, outputError } from '../store/output-file.ts';
import { suiteLinksOf } from '../store/suite-links.ts';
import { displayPath } from '../text/format.ts';
import { withKnownCauseFirst } from '../views/best-cause.ts';
import type { ReportInput } from '../views/report.ts';
import { preliminaryCause } from './explain/anomaly-cause.ts';
import { recordedMessages } from './recorded-messages.ts';

const REPORT = 'html';

/** Writes each chart as SVG and PNG, and returns the paths. */
export async function writeCharts(input: ReportInput, dir: string, catalog: Catalog): Promise<string[]> {
  const { plugin } = await catalog.find('report', REPORT);
  const charts = (await plugin.charts?.(input)) ?? [];
  for (const { name } of charts) checkChartFiles(path.join(dir, name));
  return guarded({ verb: 'write', path: dir }, () => {
    createDirectory(dir);
    return charts.flatMap(({ name, svg, png }) =>
      [['svg', svg] as const, ['png', png] as const].map(([extension, data]) =>
        writeContained(dir, `${name}.${extension}`, data),
      ),
    );
  });
}

/** Nothing in a PNG says who drew it, so the SVG beside it decides for both. */
function checkChartFiles(stem: string): void {
  checkOutput(`${stem}.svg`, 'chart');
  if (existsSync(`${stem}.png`) && !existsSync(`${stem}.svg`))
    throw outputError(`${stem}.png`, 'it exists without the SVG of a chart; name another path');
}

/** Writes the report into the run directory, or to `out`, and returns its path. */
export async function writeReport(
  input: ReportInput & { readonly dir: string },
  catalog: Catalog,
  out?: string,
): Promise<string> {
  if (out !== undefined) checkOutput(out, 'report');
  const { fileName, text } = await renderReport(out === undefined ? withSuite(input) : input, catalog);
  if (out === undefined) return writeContained(input.dir, fileName, text);
  guarded({ verb: 'write', path: out }, () => writeFileSync(out, text));
  return out;
}

/** The links to a suite are relative, so they suit only a report in the run's directory. */
export function withSuite(input: ReportInput & { readonly dir: string }): ReportInput {
  const suite = suiteLinksOf(input.dir);
  return suite === undefined ? input : { ...input, suite };
}

export async function reportHeadline(input: ReportInput, catalog: Catalog): Promise<string | null> {
  const { plugin } = await catalog.find('report', REPORT);
  return plugin.headline?.(input) ?? null;
}

export interface RenderedReport {
  readonly fileName: string;
  readonly text: string;
}

export async function renderReport(input: ReportInput, catalog: Catalog): Promise<RenderedReport> {
  const { plugin } = await catalog.find('report', REPORT);
  const messages = input.dir === undefined ? null : recordedMessages(input.dir, input.result, input.history);
  const explained =
    input.explained ??
    (input.dir === undefined || input.cause === undefined ? null : readExplainedRun(input.dir));
  const isFailedRun = input.result.valid === false && input.source === undefined;
  const cause =
    input.cause ??
    (isFailedRun && input.dir !== undefined ? preliminaryCause({ ...input, dir: input.dir }) : undefined);
  const { resources } = input.result.scenario;
  // A relative path keeps the suggested commands valid when the project moves.
  const dir = input.dir === undefined ? {} : { dir: displayPath(input.dir) };
  return {
    fileName: plugin.fileName,
    text: await plugin.render({
      ...input,
      ...dir,
      ...(resources && { resourcesYaml: await resourcesYaml(resources) }),
      ...(isFailedRun && { conclusion: conclusionOfRun(input) }),
      ...(cause && { cause: withKnownCauseFirst(cause) }),
      ...(messages && { messages }),
      ...(explained && { explained }),
    }),
  };
}
