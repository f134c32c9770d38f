/** Records a server's failing run before it is shrunk. Its calls suggest the cause, and what to try first. */
import type { Catalog } from '../../catalog.ts';
import { FaultlineError } from '../../core/errors.ts';
import type { FaultPair } from '../../core/faults/nemesis.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import type { Diagnosis } from '../../rca/conclusion/mechanisms/diagnosis.ts';
import { diagnose, recordingOf } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { participantRuns } from '../../rca/first-candidates.ts';
import { findParticipants } from '../../rca/participants.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { selectedSlices } from '../../run/trial-leads.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import { type ReplayRecord, recordReplay } from '../explain/record-replay.ts';
import type { TrialPool } from './trial-pool.ts';

export interface RecordedOriginal {
  /** The part of the original run that was recorded; see `FirstCandidates.prefixes`. */
  readonly prefix: Reproduction;
  /** How the prefix differs from the stored run, apart from ending earlier. Its times then differ too. */
  readonly change?: 'shorter-waits' | 'fewer-rounds' | undefined;
  readonly record: ReplayRecord & { readonly anomaly: Anomaly };
  /** The record's anomaly as the stored run has it, with the full waits. Undefined if rounds were cut out. */
  readonly storedAnomaly: Anomaly | undefined;
  /** Undefined unless its stage is known. */
  readonly diagnosis: Diagnosis | undefined;
}

/** This process makes a record only if a worker cannot send it. Null if the signal comes first. */
export async function recordWithActions(
  run: Reproduction,
  pool: TrialPool,
  signal: AbortSignal,
  catalog: Catalog,
): Promise<ReplayRecord | null> {
  const sent = await pool.record(run, signal);
  if (sent !== null || signal.aborted) return sent;
  const record = await recordReplay(run, catalog, { hasActions: true, signal });
  return signal.aborted ? null : record;
}

/**
 * Returns the first prefix that shows an anomaly of the stored run. `stored` is undefined if the prefixes
 * have only some of its rounds, and therefore other anomalies. `record` is null if the time is up.
 */
export async function recordOriginal(
  stored: StoredRun | undefined,
  prefixes: readonly Reproduction[],
  record: (run: Reproduction) => Promise<ReplayRecord | null>,
): Promise<RecordedOriginal | undefined> {
  for (const prefix of prefixes) {
    const made = await record(prefix).catch(nullIfNotRunnable);
    if (made === null) return undefined;
    const known = stored && anomaliesLike(prefix.failure, stored.result!.results);
    // With a short wait, an effect that is only late is an anomaly too.
    for (const anomaly of anomaliesLike(prefix.failure, made.results)) {
      const storedAnomaly = known && counterpart(anomaly, known);
      if (known !== undefined && storedAnomaly === undefined) continue;
      const found = diagnose({ ...made, anomaly, nodes: nodesOfScenario(prefix.scenario) });
      const diagnosis = found?.stage === 'unknown' ? undefined : found;
      return { prefix, record: { ...made, anomaly, witness: anomaly.ops }, storedAnomaly, diagnosis };
    }
  }
  return undefined;
}

/** The trials that follow report a run that no longer works, with what has changed since it was stored. */
function nullIfNotRunnable(thrown: unknown): null {
  if (thrown instanceof FaultlineError && thrown.code !== 'internal') return null;
  throw thrown;
}

/** A prefix numbers its operations as the stored run does, except for those after a shortened wait. */
function counterpart({ ops, key }: Anomaly, stored: readonly Anomaly[]): Anomaly | undefined {
  const alike = stored.filter((each) => each.key === key);
  return (
    alike.find((each) => each.ops.join() === ops.join()) ??
    alike.find((each) => each.ops[0] === ops[0]) ??
    // The witness may be a final read alone.
    alike.find((each) => each.ops.length === 1 && ops.length === 1)
  );
}

/** Runs that have only what took part in the failure, the most promising first. */
export function recordedCandidates(
  { prefix, record, diagnosis }: RecordedOriginal,
  pairs: readonly FaultPair[],
): Reproduction[] {
  const { anomaly, history, faults } = record;
  if (diagnosis === undefined && anomaly.atNs === undefined) return [];
  const recording = recordingOf({ ...record, nodes: nodesOfScenario(prefix.scenario) });
  const participants = findParticipants(recording, anomaly, diagnosis);
  return participantRuns(
    prefix,
    selectedSlices({ ...prefix, history, faults }, anomaly, participants),
    pairs,
  );
}
