/**
 * The report of a check: the same page as for a run. A history file has no scenario, so its page describes
 * the file instead.
 */

import { statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Catalog } from '../../catalog.ts';
import type { Scenario } from '../../core/scenario.ts';
import { findLeadingRound } from '../../core/verdict/failing-round.ts';
import { RESULT_VERSION, type RunResult } from '../../core/verdict/run-result.ts';
import { checkerWarnings } from '../../core/warnings/of-results.ts';
import { type Warning, warningFields } from '../../core/warnings/warning.ts';
import { countOutcomes } from '../../run/analysis.ts';
import { createDirectory } from '../../store/create-directory.ts';
import { guarded } from '../../store/file-errors.ts';
import { checkOutput } from '../../store/output-file.ts';
import type { LoadedHistory } from '../history-source.ts';
import { provenanceOf } from '../provenance.ts';
import { renderReport } from '../report.ts';
import { warningsOfRun } from '../run-warnings.ts';
import type { CheckVerdict } from './check-verdict.ts';

export interface CheckReportRequest {
  readonly subject: LoadedHistory;
  readonly found: CheckVerdict;
  readonly elapsedMs: number;
  readonly runsDir: string;
  readonly out?: string | undefined;
  /** The name of the report in `runsDir`, without its extension. */
  readonly stem: string;
  /** The command that repeats the check. */
  readonly reproduce: string;
}

/** Returns the path of the report; null for a stored run without `out`, which has its own. */
export async function writeCheckReport(
  checked: CheckReportRequest,
  catalog: Catalog,
): Promise<string | null> {
  const { subject, runsDir, out } = checked;
  if (out === undefined && subject.run !== undefined) return null;
  const result = await resultOf(checked);
  const input = { result, history: subject.history, logs: subject.run?.logs ?? [] };
  const source = subject.run === undefined ? { source: { file: subject.name, notes: notesOf(checked) } } : {};
  const { text } = await renderReport({ ...input, ...source }, catalog);
  const file = out ?? path.join(runsDir, `${checked.stem}.report.html`);
  checkOutput(file, 'report');
  guarded({ verb: 'write', path: file }, () => {
    if (out === undefined) createDirectory(path.dirname(file));
    writeFileSync(file, text);
  });
  return file;
}

/** Everything that was assumed about the history, in reading it and in checking it. */
export function notesOf({ subject, found }: Pick<CheckReportRequest, 'subject' | 'found'>): string[] {
  return [...subject.notes, ...[found.note, found.hint].filter((note) => note !== undefined)];
}

export function warningsOf({
  subject: { run },
  found,
}: Pick<CheckReportRequest, 'subject' | 'found'>): Warning[] {
  const { valid, results, faults } = found;
  return run === undefined
    ? checkerWarnings(valid, results)
    : warningsOfRun(valid, { ...run.result, ...run, results, faults });
}

async function resultOf({ subject, found, reproduce, elapsedMs }: CheckReportRequest): Promise<RunResult> {
  const { history, run } = subject;
  const { valid, reasons, results, faults } = found;
  const warnings = warningsOf({ subject, found });
  const verdict = {
    valid,
    reasons,
    ...warningFields(warnings),
    ...(found.causes && { causes: found.causes }),
    results,
    faults,
  };
  const failingRound = findLeadingRound(results, history, run?.result?.evidence?.rounds);
  if (run?.result) return { ...run.result, ...verdict, failingRound };
  return {
    version: RESULT_VERSION,
    ...verdict,
    scenario: run?.scenario ?? scenarioOfFile(subject.name),
    traceHash: null,
    counts: countOutcomes(history),
    durationMs: history.length === 0 ? 0 : history.timeNsAt(history.length - 1) / 1e6,
    wallMs: elapsedMs,
    reproduce,
    provenance: await provenanceOf(startOf(subject.name)),
  };
}

/** The modification time is the best available estimate. */
function startOf(file: string): Date {
  return statSync(file, { throwIfNoEntry: false })?.mtime ?? new Date();
}

/** A placeholder: the scenario of a history file is unknown, and the report does not show it. */
function scenarioOfFile(file: string): Scenario {
  return {
    target: file,
    workload: 'history file',
    nemeses: [],
    nemesisTargets: [],
    nemesisIntervalS: 0,
    on: 'file',
    bug: null,
    settings: {},
    nodes: 0,
    concurrency: 0,
    rate: 0,
    timeLimitS: 0,
    recoveryS: 0,
    opTimeoutS: 0,
    opsPerKey: 0,
    keyCount: 0,
    consistencyModels: [],
    seed: 0,
  };
}
