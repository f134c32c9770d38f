/**
 * Decides whether a run continues with a longer recovery period, by checking its history so far.
 * An outage extends the load before the final reads. Data that the final reads lack extends it after them.
 * These checks only choose the length of the run: its verdict comes from the usual checks at its end.
 */
import type { Catalog } from '../catalog.ts';
import { lastHealMs } from '../core/faults/fault-record.ts';
import { clientRequests, showsProgress } from '../core/liveness/requests.ts';
import { isSimulated, type RecoveryPeriod, type Scenario } from '../core/scenario.ts';
import { NS_PER_MS, NS_PER_S } from '../core/time.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { Anomaly, CheckResult } from '../core/verdict/verdict.ts';
import { type CheckInput, runCheckers } from './analysis.ts';
import { checkersOf } from './checkers.ts';
import { type Checks, loadChecks } from './checks.ts';
import { finalAnomalies, type TimedRecord } from './final-anomalies.ts';
import { analyze } from './phases/analyze.ts';
import { UnsettledLoss } from './unsettled-loss.ts';

/** A run in progress. Its results are those of the cluster, such as exits and state invariants. */
export type RunSoFar = TimedRecord & Pick<CheckInput, 'logs'>;

export interface ExtensionDecision {
  readonly period: RecoveryPeriod;
  /** The checks that have failed, and that the period may cure. */
  readonly failed: readonly CheckResult[];
}

export class RecoveryExtension {
  /** The periods that the run may still get, the shortest first. */
  #periods: readonly RecoveryPeriod[];
  /** By the length of the period, which is the bound of the liveness checks. */
  readonly #checks: ReadonlyMap<number, Checks>;
  readonly #unsettledLoss = new UnsettledLoss();
  /** The first final anomaly that a check has found. */
  firstAnomaly: Anomaly | undefined;

  /** Loads the checkers in advance, because a generator cannot wait for a promise. */
  static async create(
    scenario: Scenario,
    periods: readonly RecoveryPeriod[],
    isExternal: boolean,
    catalog: Catalog,
  ): Promise<RecoveryExtension> {
    const checks = new Map<number, Checks>();
    for (const { recoveryS } of [scenario, ...periods]) {
      const bounded = { ...scenario, recoveryS };
      const checkers = await checkersOf(bounded, catalog);
      checks.set(recoveryS, await loadChecks({ scenario: bounded, checkers, isExternal }, catalog));
    }
    return new RecoveryExtension(periods, checks);
  }

  private constructor(periods: readonly RecoveryPeriod[], checks: ReadonlyMap<number, Checks>) {
    this.#periods = periods;
    this.#checks = checks;
  }

  decide(run: RunSoFar, hasFinalReads: boolean): ExtensionDecision | undefined {
    const period = hasFinalReads ? this.#periodAfterReads(run) : this.#periodAfterLoad(run);
    if (period === undefined) return undefined;
    const checkers = this.#checkersOf(run);
    const ofOutages = checkers.filter(findsOutages);
    const ofData = checkers.filter(waitsForData);
    // A real seed does not run again for an unknown verdict, so its run waits until a doubt has cleared.
    const awaitsProof = !hasFinalReads && !isSimulated(run.scenario);
    // Most runs pass, so the other checkers, which may be slow, run only after one of these has failed.
    const failed = runCheckers(hasFinalReads ? ofData : ofOutages, run).filter(({ valid }) =>
      awaitsProof ? valid !== true : valid === false,
    );
    if (failed.length === 0) return undefined;
    // A real run is not repeated, so what it lacks after a short period must not count.
    const isOwedTime = !isSimulated(run.scenario) && run.shortRecoveryEndNs !== undefined;
    // The load has paused for the final reads, so a longer run could not tell when such an outage ended.
    if (hasFinalReads && !isOwedTime && runCheckers(ofOutages, run).some(({ valid }) => valid !== true))
      return undefined;
    const results = this.#resultsOf(run);
    if (this.#isDecidedBy(run, results)) return undefined;
    if (hasFinalReads) this.#unsettledLoss.noteFinalReads(results);
    this.#periods = this.#periods.slice(this.#periods.indexOf(period) + 1);
    return { period, failed };
  }

  hasFinalAnomaly(run: RunSoFar): boolean {
    return this.#hasFinalAnomalyIn(run, this.#resultsOf(run));
  }

  /** Whether the run has failed, and waiting would not change what its report says. */
  isDecided(run: RunSoFar): boolean {
    return this.#isDecidedBy(run, this.#resultsOf(run));
  }

  #isDecidedBy(run: RunSoFar, results: readonly CheckResult[]): boolean {
    return this.#hasFinalAnomalyIn(run, results) && !this.#unsettledLoss.isIn(results);
  }

  #resultsOf(run: RunSoFar): readonly CheckResult[] {
    const checks = this.#checks.get(run.scenario.recoveryS)!;
    return analyze({ ...run, checks, observed: run.results }).results;
  }

  #hasFinalAnomalyIn(run: RunSoFar, results: readonly CheckResult[]): boolean {
    const [anomaly] = finalAnomalies({ ...run, results }, this.#checkersOf(run));
    this.firstAnomaly ??= anomaly;
    return anomaly !== undefined;
  }

  /** Whether the run has had its longest period, and nothing has been served since its last heal. */
  hasOutlastedAllPeriods(run: RunSoFar): boolean {
    if (this.#periodAfterLoad(run) !== undefined) return false;
    const healedNs = lastHealMs(run.faults) * NS_PER_MS;
    const responses = clientRequests(run.history).filter(showsProgress);
    if (responses.some(({ invokedNs }) => invokedNs >= healedNs)) return false;
    return runCheckers(this.#checkersOf(run).filter(findsOutages), run).some(({ valid }) => valid === false);
  }

  /**
   * For a real run that has ended. An outage that lasted into the final reads came too late to extend the
   * load. If the system has ended it by itself, the run gets the period that would have excused it earlier.
   */
  coveringPeriod(run: RunSoFar): RecoveryPeriod | undefined {
    if (run.scenario.recoverWithinS !== undefined) return undefined;
    const checkers = this.#checkersOf(run);
    const spans = runCheckers(checkers.filter(findsOutages), run).flatMap(({ anomalies }) =>
      anomalies.map(({ span }) => span),
    );
    if (spans.length === 0) return undefined;
    const responses = clientRequests(run.history).filter(showsProgress);
    const lengthsNs = spans.map((span) =>
      span && responses.some(({ completedNs }) => completedNs === span.untilNs)
        ? span.untilNs - span.fromNs
        : Infinity,
    );
    const period = this.#periods.find(({ recoveryS }) => lengthsNs.every((ns) => ns < recoveryS * NS_PER_S));
    // A longer period would also give more time to the checkers of the data, which this run has not observed.
    const others = period && runCheckers(checkers.filter(waitsForData), run);
    return others?.every(({ valid }) => valid !== false) ? period : undefined;
  }

  #checkersOf({ scenario }: RunSoFar): readonly Checker[] {
    const { listed, partialOutages } = this.#checks.get(scenario.recoveryS)!;
    return partialOutages === undefined ? listed : [...listed, partialOutages];
  }

  #periodAfterLoad({ scenario }: RunSoFar): RecoveryPeriod | undefined {
    return this.#periods.find(({ recoveryS }) => recoveryS > scenario.recoveryS);
  }

  /** Skips the periods that have passed while the reads waited. */
  #periodAfterReads({ scenario, faults, durationMs }: RunSoFar): RecoveryPeriod | undefined {
    // The workload vouches only for its own checkers. Another one may hold the earlier reads against the run.
    if (scenario.extraCheckers?.length) return undefined;
    const elapsedS = (durationMs - lastHealMs(faults)) / 1000;
    return this.#periods.find(({ recoveryS }) => recoveryS > elapsedS) ?? this.#periods.at(-1);
  }
}

/** Whether more time may cure an anomaly of this checker in a system that already responds. */
export function waitsForData(checker: Checker): boolean {
  return !findsOutages(checker) && checker.curableByWaiting?.length !== 0;
}

function findsOutages({ anomalyTraits = {} }: Checker): boolean {
  return Object.values(anomalyTraits).some((traits) => traits.symptom === 'outage');
}
