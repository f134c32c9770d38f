/** Runs the variants of a command in a worker, whose V8 options save a quarter of the CPU time. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { FaultlineError } from '../../core/errors.ts';
import type { Baseline } from '../../core/reproduction.ts';
import type { FixSummary } from '../../views/fix-check.ts';
import type { RecordedRun } from '../../views/seed.ts';
import type { Context } from '../context.ts';
import { WorkerPool } from '../pool/worker-pool.ts';
import type { Recording } from '../recorded-run.ts';
import type { KnownFailure } from './variant-runner.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const MODULE = fileURLToPath(new URL(`./fix-worker${EXTENSION}`, import.meta.url));

export interface FixResults {
  /**
   * The invalid run or else the exact one is stored; the result returned has the verdict of the whole check.
   */
  readonly test: {
    readonly summary: FixSummary;
    readonly run: RecordedRun;
    readonly notes: readonly string[];
  };
  /** `steps` are those of the exact run. */
  readonly baseline: { readonly baseline: Baseline | null; readonly steps: readonly string[] };
}

export type FixJob<Kind extends keyof FixResults> = {
  readonly kind: Kind;
  readonly known: KnownFailure;
} & (Kind extends 'test' ? { readonly recording: Recording } : unknown);

/** At the signal, the worker stops and returns what it has. */
export async function inWorker<Kind extends keyof FixResults>(
  job: FixJob<Kind>,
  { signal, launcher }: Context,
): Promise<FixResults[Kind]> {
  const pool = new WorkerPool<FixJob<Kind>, FixResults[Kind]>({
    module: MODULE,
    launcher,
    size: 1,
    purpose: 'runs variants',
  });
  const results: FixResults[Kind][] = [];
  await pool
    .run({ jobs: [job], deadline: signal, inOrder: (result) => results.push(result) > 0 })
    .finally(() => pool.close());
  if (results.length === 0) throw new FaultlineError('interrupted', 'interrupted before the run started');
  return results[0]!;
}
