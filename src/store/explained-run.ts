/**
 * `explained-run.json`: the run that `explain` describes, usually the shrunk one. The report takes its
 * witness from there, so that the witness and the cause tell the same story.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { BadInputError } from '../core/errors.ts';
import type { ExplainedRun } from '../views/report.ts';
import { writeContained } from './contained-file.ts';
import { guarded } from './file-errors.ts';
import { HistoryBuilder } from './history-builder.ts';
import { LineError } from './line-error.ts';
import { OpEncoder } from './op-line.ts';
import { parseOpLine } from './op-parser.ts';
import { FILES } from './run-directory.ts';
import { EXPLAINED_RUN_FORMAT } from './run-formats.ts';
import { readStored, storedText } from './stored-json.ts';

export function writeExplainedRun(dir: string, run: ExplainedRun): void {
  const { results, faults, outages, leaderships, shrunkNodeCount, logs } = run;
  const encoder = new OpEncoder();
  const history = Array.from(run.history, (op) => encoder.line(op).trimEnd());
  const { accesses, notation } = run.history;
  const ofResult = { results, faults, outages, leaderships, shrunkNodeCount };
  const text = storedText('explanation', { ...ofResult, history, accesses, notation, logs });
  writeContained(dir, FILES.explainedRun, text);
}

export function removeExplainedRun(dir: string): void {
  const path = join(dir, FILES.explainedRun);
  guarded({ verb: 'write', path }, () => rmSync(path, { force: true }));
}

/** Null if the directory has none. Throws `BadInputError` if the file is damaged. */
export function readExplainedRun(dir: string): ExplainedRun | null {
  const stored = readStored(dir, FILES.explainedRun, EXPLAINED_RUN_FORMAT);
  if (stored === null) return null;
  const builder = new HistoryBuilder();
  try {
    for (const line of stored.history) builder.add(parseOpLine(line));
  } catch (thrown) {
    if (!(thrown instanceof LineError)) throw thrown;
    const message = `${join(dir, FILES.explainedRun)} is damaged: ${thrown.message}`;
    throw new BadInputError(EXPLAINED_RUN_FORMAT.code, message, thrown);
  }
  const { accesses = {}, notation, ...run } = stored;
  builder.history.accesses = accesses;
  builder.history.notation = notation;
  return { ...run, history: builder.history };
}
