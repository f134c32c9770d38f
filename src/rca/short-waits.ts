/**
 * Some anomalies are proven by waiting: 30 s for a missing effect, or up to 130 s for the end of an outage.
 * Trials wait only a little longer than the system was seen to need. Their result counts once it also fails
 * with the full wait.
 */
import type { FaultRecord } from '../core/faults/fault-record.ts';
import type { History } from '../core/history/history.ts';
import { Liveness } from '../core/liveness/liveness.ts';
import type { Leads, Reproduction, Trial } from '../core/reproduction.ts';
import type { Scenario } from '../core/scenario.ts';

/** A trial waits this multiple of an observed delay. */
const DELAY_FACTOR = 2;
/** A shorter wait is worth its confirmation if it is at most this share of the full one. */
const SHARE_MAX = 0.5;
/** Requests at the lowest rate are up to this far apart, and one must follow the bound to prove a stall. */
const PROBE_GAP_NS = 2e9;

export type Proof = Pick<Trial, 'witness' | 'provenNs' | 'leads' | 'exit'>;
/** The fields in which the scenario of a trial differs from the original. */
export type ShortWaits = Partial<Pick<Scenario, 'recoveryS' | 'effectsWaitS'>>;

/** The longest time from a heal to the next success, among the heals that had one. */
export function longestRecoveryNs(history: History, faults: readonly FaultRecord[]): number {
  const delaysNs = new Liveness(history, faults).firstSuccessDelaysNs().filter(Number.isFinite);
  return delaysNs.reduce((a, b) => Math.max(a, b), 0);
}

/** Undefined if the anomaly needs no long wait. `replay` returns null if the time is up. */
export async function deriveShortWaits(
  original: Reproduction,
  { witness, provenNs, leads }: Proof,
  recoveryNs: number,
  replay: (run: Reproduction) => Promise<Trial | null>,
): Promise<ShortWaits | undefined> {
  const { scenario, plan } = original;
  const timeoutNs = scenario.opTimeoutS * 1e9;
  if (leads?.outage !== undefined) {
    // A single request that times out is no outage.
    const recoveryS = Math.ceil((DELAY_FACTOR * Math.max(recoveryNs, timeoutNs)) / 1e9);
    const fullS = Math.min(scenario.recoveryS, (leads.outage.untilNs - leads.outage.fromNs) / 1e9);
    return recoveryS <= SHARE_MAX * fullS ? { recoveryS } : undefined;
  }
  const ops = witness.map((index) => plan.ops[index]!);
  // Only an operation that waits for background work may outlast the timeout.
  const waitedNs = provenNs - (ops.at(-1)?.timeNs ?? provenNs);
  if (leads === undefined || waitedNs <= timeoutNs) return undefined;
  // No history shows when an effect arrived, so the witness runs once on one thread, without faults.
  const { timeNs } = plan.ops[0]!;
  const serial = ops.map((op) => ({ ...op, thread: ops[0]!.thread, timeNs }));
  const calm = await replay({ ...original, plan: { ...plan, ops: serial, endNs: timeNs } });
  if (calm?.durationNs === undefined || calm.fails) return undefined;
  const effectsWaitS = Math.round((DELAY_FACTOR * Math.max(calm.durationNs - timeNs, recoveryNs)) / 1e9);
  return effectsWaitS <= (SHARE_MAX * waitedNs) / 1e9 ? { effectsWaitS } : undefined;
}

export function withShortWaits(run: Reproduction, waits: ShortWaits): Reproduction {
  const scenario = { ...run.scenario, ...waits };
  if (waits.effectsWaitS === undefined) return { ...run, scenario };
  // A trial that passes would otherwise idle for as long as the original read has waited.
  return { ...run, scenario, plan: { ...run.plan, endNs: run.plan.ops.at(-1)?.timeNs ?? 0 } };
}

export function hasShortWaits({ scenario }: Reproduction, original: Reproduction): boolean {
  const { recoveryS, effectsWaitS } = original.scenario;
  return scenario.recoveryS !== recoveryS || scenario.effectsWaitS !== effectsWaitS;
}

/** The time until which a run must last. An outage is proven by its length, and not by its witness. */
export function proofEndNs({ scenario }: Reproduction, { provenNs, leads }: Proof): number {
  if (leads?.outage === undefined) return provenNs;
  const { fromNs, untilNs } = leads.outage;
  return Math.min(untilNs, Math.max(provenNs, fromNs + scenario.recoveryS * 1e9 + PROBE_GAP_NS));
}

/** Of the requests during an outage, keeps the few that prove it. */
export function withFewProbes(
  run: Reproduction,
  { fromNs, probes }: Required<Leads>['outage'],
): Reproduction {
  const ops = run.plan.ops.filter((op, i) => op.thread < 0 || op.timeNs < fromNs || probes.includes(i));
  return { ...run, plan: { ...run.plan, ops } };
}

/** Candidates that wait as long as the original does, the smallest first. */
export function withFullWaits(run: Reproduction, { leads }: Proof, original: Reproduction): Reproduction[] {
  const { effectsWaitS: _, ...rest } = run.scenario;
  const { recoveryS, effectsWaitS } = original.scenario;
  const scenario = { ...rest, recoveryS, ...(effectsWaitS !== undefined && { effectsWaitS }) };
  if (leads?.outage === undefined) return [{ ...run, scenario }];
  // An outage needs requests both early and late within its bound, so the time is added in the middle.
  const middleNs = leads.outage.fromNs + (run.scenario.recoveryS * 1e9) / 2;
  const addedNs = (recoveryS - run.scenario.recoveryS) * 1e9;
  const stretched = [withFewProbes(run, leads.outage), run].map(({ plan }) => {
    const ops = plan.ops.map((op) => (op.timeNs > middleNs ? { ...op, timeNs: op.timeNs + addedNs } : op));
    return { ...run, scenario, plan: { ...plan, ops, endNs: (plan.endNs ?? 0) + addedNs } };
  });
  return [...stretched, ...withOriginalProbes({ ...run, scenario }, leads.outage.fromNs, original)];
}

/**
 * A short bound may be proven by requests that hang throughout it, which leaves none for the end of the full
 * bound. This candidate therefore has the requests that followed the last heal of the original run.
 */
function withOriginalProbes(run: Reproduction, fromNs: number, { plan }: Reproduction): Reproduction[] {
  const heal = plan.ops.findLastIndex(({ thread }) => thread < 0);
  if (heal < 0) return [];
  const shiftNs = fromNs - plan.ops[heal]!.timeNs;
  const before = run.plan.ops.filter(({ timeNs }) => timeNs <= fromNs);
  const probes = plan.ops.slice(heal + 1).map((op) => ({ ...op, timeNs: op.timeNs + shiftNs }));
  return [{ ...run, plan: { ...run.plan, ops: [...before, ...probes], endNs: (plan.endNs ?? 0) + shiftNs } }];
}
