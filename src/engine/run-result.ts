/** Builds the result of a run, as it is stored in `result.json`. */

import { recoveryNotes } from '../core/liveness/declared-bounds.ts';
import { DISK_MODEL } from '../core/reproduction.ts';
import { isSimulated, type Scenario } from '../core/scenario.ts';
import { findLeadingRound } from '../core/verdict/failing-round.ts';
import { RESULT_VERSION, type RunResult } from '../core/verdict/run-result.ts';
import { warningFields } from '../core/warnings/warning.ts';
import { learnedFields } from '../run/learned-resources.ts';
import { fallbackFields } from '../run/native-fallback.ts';
import { reproduceCommand } from '../run/reproduce.ts';
import type { RunOutcome } from '../run.ts';
import type { Replayed } from '../views/seed.ts';
import { afterReplay } from './determinism-check.ts';
import { fingerprintField } from './fingerprint.ts';
import { provenanceOf } from './provenance.ts';
import { warningsOfRun } from './run-warnings.ts';

export interface FinishedRun {
  readonly scenario: Scenario;
  readonly outcome: RunOutcome;
  readonly startedAt: Date;
  readonly wallMs: number;
  readonly replayed: Replayed | null;
}

export async function resultOf(run: FinishedRun): Promise<RunResult> {
  const { scenario, outcome } = run;
  const { valid, reasons, causes, evidence } = afterReplay(outcome, run.replayed);
  const failingRound = findLeadingRound(outcome.results, outcome.history, evidence.rounds);
  return {
    version: RESULT_VERSION,
    valid,
    reasons,
    causes,
    evidence,
    ...warningFields(warningsOfRun(valid, outcome)),
    ...recoveryNotes(outcome),
    scenario: { ...scenario, ...learnedFields(outcome.scenario), ...fallbackFields(outcome.scenario) },
    traceHash: outcome.trace?.hash ?? null,
    counts: outcome.counts,
    faults: outcome.faults,
    ...(outcome.outages && { outages: outcome.outages }),
    ...(outcome.failovers && { failovers: outcome.failovers }),
    results: outcome.results,
    ...(failingRound && { failingRound }),
    durationMs: outcome.durationMs,
    wallMs: Math.round(run.wallMs),
    reproduce: reproduceCommand(scenario),
    provenance: await provenanceOf(run.startedAt),
    ...fingerprintField(outcome.nativeFiles, outcome.hostLookups),
    ...(isSimulated(scenario) && { diskModel: DISK_MODEL }),
  };
}
