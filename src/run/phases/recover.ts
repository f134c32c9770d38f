/**
 * The fourth phase of a run: let the healed system settle, probe its nodes, and compare the records that it
 * had before. No step adds anything to the history.
 */
import type { Comparison } from '../../clients/resources/watch/comparison.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { compareRecords } from '../changed-records.ts';
import { healthResult, nounOf, standstillResult } from '../cluster-results.ts';
import { healthAfterEarlyExits } from '../early-exits.ts';
import {
  asClient,
  endingAfter,
  endingNow,
  isExternal,
  isStandstill,
  type RunEnd,
  type System,
  testStartNs,
} from '../system.ts';
import type { Load } from './drive.ts';

export interface RecoverOptions {
  /** Set if only this checker's result matters, which may save the wait for liveness invariants. */
  readonly soughtChecker?: string;
}

/** One load with its faults, and the state in which it has left the system. */
export interface Round {
  readonly load: Load;
  readonly end: RunEnd;
  /** How the records that existed before the load differ after it. */
  readonly records?: Comparison | undefined;
}

export async function recover(system: System, load: Load, options: RecoverOptions): Promise<Round> {
  const round = await settle(system, load, options);
  const hasLoad = system.journal.history.length > 0;
  return hasLoad ? { ...round, records: await asClient(system, () => compareRecords(system)) } : round;
}

async function settle(system: System, load: Load, { soughtChecker }: RecoverOptions): Promise<Round> {
  if (load.earlyEnd !== undefined) return { load, end: load.earlyEnd };
  const end = endingNow(system);
  const isDecided = system.parts.checkers.some(({ name, readsLogs }) => name === soughtChecker && !readsLogs);
  if (isDecided || system.signal?.aborted) return { load, end };
  try {
    return { load, end: { ...end, observed: await settledHealth(system) } };
  } catch (error) {
    if (isStandstill(error)) return { load, end: { ...end, observed: [standstillResult(error)] } };
    return { load, end: system.userErrors.accept(error) ? end : endingAfter(system, error) };
  }
}

async function settledHealth(system: System): Promise<CheckResult[]> {
  const { cluster, parts, journal } = system;
  const endNs = cluster.time.nowNs();
  // After a violation, settling would show only the consequences.
  if (cluster.invariants?.valid === true) await cluster.settle?.();
  const nodes = await cluster.health?.();
  if (nodes === undefined) return [];
  const health = healthAfterEarlyExits(nodes, cluster.exits, testStartNs(system));
  // The heal of the last fault has already waited for the nodes.
  const lastFault = journal.faults().at(-1);
  const span = { fromNs: lastFault ? lastFault.atMs * 1e6 : endNs, untilNs: cluster.time.nowNs() };
  const result = healthResult(health, endNs, nounOf(parts.target.plugin), span);
  return result.valid === true && !isExternal(system) ? [] : [result];
}
