/** A worker process that checks a fix, or measures a baseline. */
import { shrunkRunLines } from '../../text/history-lines.ts';
import type { FixSummary } from '../../views/fix-check.ts';
import type { RecordedRun } from '../../views/seed.ts';
import { quietContext } from '../context.ts';
import type { JobHandler } from '../pool/worker.ts';
import { recordedRun } from '../recorded-run.ts';
import { noteUncheckedInvariants } from '../unchecked-invariants.ts';
import { measureWith } from './baseline.ts';
import type { FixJob, FixResults } from './in-worker.ts';
import { searchVariants, verdictOfCheck } from './search.ts';
import { VariantRunner } from './variant-runner.ts';

async function test({ known, recording }: FixJob<'test'>, signal: AbortSignal): Promise<FixResults['test']> {
  const notes: string[] = [];
  const context = quietContext(signal, (note) => notes.push(note));
  const { shown, outcome: _, ...search } = await searchVariants(known, context);
  const summary: FixSummary = search;
  const { dir, result, report, replayed } = await recordedRun({ ...shown, ...recording }, context);
  await noteUncheckedInvariants(known.scenario, context);
  const run: RecordedRun = {
    dir,
    report,
    replayed,
    result: { ...result, ...verdictOfCheck(summary, result) },
  };
  return { summary, run, notes };
}

async function baseline({ known }: FixJob<'baseline'>, signal: AbortSignal): Promise<FixResults['baseline']> {
  const runner = await VariantRunner.start(known, quietContext(signal));
  const { outcome } = runner.exact;
  const measurement = await measureWith(runner, known);
  return { baseline: measurement?.baseline ?? null, steps: shrunkRunLines(outcome.history, outcome) };
}

export function createHandler(): JobHandler<
  FixJob<'test'> | FixJob<'baseline'>,
  FixResults[keyof FixResults]
> {
  return (job, signal) => (job.kind === 'test' ? test(job, signal) : baseline(job, signal));
}
