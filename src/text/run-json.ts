/** A run as `--json` gives it; docs/reference/json.md is its schema. */

import path from 'node:path';
import { recoveryNotes } from '../core/liveness/declared-bounds.ts';
import { anomaliesOf, type RecordedRun } from '../views/seed.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

export function runJson({ dir, result, report, replayed }: RecordedRun): JsonObject {
  const { valid, reasons, traceHash, scenario, counts, faults, results } = result;
  return {
    valid,
    reasons,
    causes: result.causes ?? [],
    warnings: result.warnings ?? [],
    ...recoveryNotes(result),
    run: path.resolve(dir),
    report: report === null ? null : path.resolve(report),
    traceHash,
    replayed,
    seed: scenario.seed,
    counts,
    faults,
    anomalies: anomaliesOf(results),
    checkers: results.map(({ checker, valid, summary, stats }) => ({ checker, valid, summary, stats })),
    durationMs: result.durationMs,
    wallMs: result.wallMs,
    scenario,
    reproduce: result.reproduce,
  };
}
