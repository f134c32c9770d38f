/**
 * How long a run in progress waits for its system to recover. The wait may end early (`short-recovery.ts`),
 * or go on for longer periods (`recovery-periods.ts`) while `recovery-extension.ts` finds that useful.
 * Two leaders prolong the first period (`step-down-wait.ts`).
 */
import { type RecoveryPeriod, type Scenario, withFirstRecovery } from '../core/scenario.ts';
import type { ScenarioRound } from '../core/scenario-rounds.ts';
import { NS_PER_MS } from '../core/time.ts';
import type { Reasoned } from '../core/verdict/reason.ts';
import type { Counts } from '../core/verdict/run-result.ts';
import { countOutcomes, isCheckable } from './analysis.ts';
import type { TimedRecord } from './final-anomalies.ts';
import { RecoveryExtension, type RunSoFar } from './recovery-extension.ts';
import { RecoveryPeriods } from './recovery-periods.ts';
import { type RoundOptions, RoundSequence } from './round-sequence.ts';
import { ShortRecovery } from './short-recovery.ts';
import { stepDownLimitS, stepDownWaitOf } from './step-down-wait.ts';
import { isExternal, leaderEvidence, nodeResults, type System } from './system.ts';
import { verdictOfRun } from './verdict.ts';

const NO_FINAL_READS = 'the run skipped its final reads, because it had already failed';
const NO_RECOVERY = 'the run skipped its recovery period, because it had already failed';

export interface WaitOptions extends RoundOptions {
  /** The periods to which the run may extend its recovery while it fails, the shortest first. */
  readonly longerRecoveries?: readonly RecoveryPeriod[];
  /** Called at each such extension, with the run so far and the checks that it has failed. */
  onExtend?(soFar: TimedRecord & Reasoned & { readonly counts: Counts }): void;
  /** With `longerRecoveries`: the run skips its recovery period and its final reads once it has failed. */
  readonly endsAtFailure?: boolean | undefined;
}

export class RecoveryWait {
  readonly periods: RecoveryPeriods;
  readonly shortRecovery: ShortRecovery | undefined;
  /** Set if the run generates the faults of several rounds. */
  readonly rounds: RoundSequence | undefined;
  readonly #system: System;
  readonly #options: WaitOptions;
  readonly #extension: RecoveryExtension | undefined;
  /** Undefined until the run has been checked at that point. */
  #hasFailedUnderFaults: boolean | undefined;
  #hasFailedEarly: boolean | undefined;
  #hasAnnounced = false;
  #hasAnnouncedRivals = false;

  static async create(system: System, options: WaitOptions): Promise<RecoveryWait> {
    const { scenario, parts, catalog } = system;
    const { longerRecoveries = [] } = options;
    const hasRecovery =
      scenario.recoveryS > 0 && parts.nemeses.length > 0 && !parts.workload.recoversWithoutLoad;
    const longer = hasRecovery ? longerRecoveries : [];
    const extension =
      longer.length > 0 || hasRounds(system)
        ? await RecoveryExtension.create(scenario, longer, isExternal(system), catalog)
        : undefined;
    return new RecoveryWait(system, options, extension);
  }

  private constructor(system: System, options: WaitOptions, extension: RecoveryExtension | undefined) {
    const { scenario, parts, cluster } = system;
    this.#system = system;
    this.#options = options;
    this.#extension = extension;
    const eventCount = parts.deployment.deterministic ? () => cluster.trace?.length ?? 0 : undefined;
    this.shortRecovery = scenario.shortRecovery && new ShortRecovery(withFirstRecovery(scenario), eventCount);
    this.periods = new RecoveryPeriods(scenario, (hasFinalReads) => {
      if (extension === undefined) return undefined;
      return this.#unguarded(() => this.#nextPeriod(extension, hasFinalReads));
    });
    const control = {
      mayBeginRound: (round: ScenarioRound) =>
        this.#unguarded(() => options.mayBeginRound?.(round) !== false),
      hasFailed: () => this.#unguarded(() => this.#check('hasFinalAnomaly')),
    };
    this.rounds = hasRounds(system) ? new RoundSequence(system, control) : undefined;
  }

  /** Why the run is not whole, if it has skipped its final reads or required rounds. */
  get incomplete(): string | undefined {
    if (this.#hasFailedUnderFaults) return NO_RECOVERY;
    if (this.#hasFailedEarly) return NO_FINAL_READS;
    return this.#options.requiresAllRounds ? this.rounds?.omission : undefined;
  }

  /** When the load ended, if the recovery period was cut short. */
  get shortEnd(): Pick<TimedRecord, 'shortRecoveryEndNs'> {
    const endNs = this.shortRecovery?.endedAtNs;
    return endNs === undefined || this.periods.isExtended ? {} : { shortRecoveryEndNs: endNs };
  }

  skipsRecovery(): boolean {
    if (!this.#endsAtFailure) return false;
    this.#hasFailedUnderFaults ??= this.#check('isDecided');
    return this.#hasFailedUnderFaults;
  }

  /** Until when the load continues after the first period, if two leaders have accepted updates in it. */
  stepDownDueNs(nowNs: number): number | undefined {
    const { journal, note } = this.#system;
    const { leaderships = [] } = leaderEvidence(this.#system, Infinity);
    if (leaderships.length < 2 || this.#hasFailedUnderFaults) return undefined;
    const { recoveryS } = this.periods.current;
    const run = { leaderships, faults: journal.faults(), history: journal.history };
    const wait = stepDownWaitOf(run, recoveryS, nowNs / NS_PER_MS);
    if (wait?.rivalry.isOpen && !this.#hasAnnouncedRivals) {
      this.#hasAnnouncedRivals = true;
      const text =
        `${wait.rivalry.nodes.join(' and ')} both still claim to lead, so the final reads wait for one of ` +
        `them to step down, until at most ${stepDownLimitS(recoveryS)} s after the last heal`;
      this.#afterEvent(() => note(text));
    }
    return wait && Math.round(wait.untilMs * NS_PER_MS);
  }

  /** The final reads of a system that is down would only wait for their own limit, which may be minutes. */
  skipsFinalReads(): boolean {
    if (!this.#endsAtFailure) return false;
    this.#hasFailedEarly ??= this.#hasFailedUnderFaults || this.#check('isDecided') || this.#staysDown();
    return this.#hasFailedEarly;
  }

  get #endsAtFailure(): boolean {
    const { endsAtFailure = false, longerRecoveries = [] } = this.#options;
    return this.#extension !== undefined && endsAtFailure && longerRecoveries.length > 0;
  }

  /** The scenario by which the run is checked, once it has ended. */
  finalScenario(): Scenario {
    const scenario = this.#scenario;
    const { parts, signal, note } = this.#system;
    if (this.#extension === undefined || parts.deployment.deterministic || signal?.aborted) return scenario;
    const soFar = this.#runSoFar();
    const recoveryS = soFar && this.#extension.coveringPeriod(soFar)?.recoveryS;
    if (recoveryS === undefined) return scenario;
    note(`the system was unavailable for over ${scenario.recoveryS} s, but recovered within ${recoveryS} s`);
    return { ...scenario, recoveryS };
  }

  get #scenario(): Scenario {
    return this.rounds?.shortened(this.periods.scenario) ?? this.periods.scenario;
  }

  /** A checker may take longer than the simulator allows a node for one turn. */
  #unguarded<T>(work: () => T): T {
    const { time } = this.#system.cluster;
    return time.unguarded ? time.unguarded(work) : work();
  }

  /** Asks the extension about the run so far, as if its final reads were skipped. */
  #check(question: 'hasFinalAnomaly' | 'isDecided'): boolean {
    const unread = this.#runWithoutReads();
    const answer = unread !== undefined && this.#extension![question](unread);
    this.#announceAnomaly();
    return answer;
  }

  /** The rest of a real run may take minutes, so the user gets the first anomaly when a check finds it. */
  #announceAnomaly(): void {
    const anomaly = this.#extension?.firstAnomaly;
    if (anomaly === undefined || this.#hasAnnounced) return;
    this.#hasAnnounced = true;
    this.#afterEvent(() => this.#system.note(`anomaly found, finishing the run: ${anomaly.message}`));
  }

  #afterEvent(report: () => void): void {
    const { time } = this.#system.cluster;
    if (time.afterEvent) time.afterEvent(report);
    else report();
  }

  #staysDown(): boolean {
    const unread = this.periods.isExtended ? this.#runWithoutReads() : undefined;
    return unread !== undefined && this.#extension!.hasOutlastedAllPeriods(unread);
  }

  #runWithoutReads(): RunSoFar | undefined {
    const soFar = this.#runSoFar();
    return soFar && { ...soFar, evidence: { ...soFar.evidence, incomplete: NO_FINAL_READS } };
  }

  /** Checks the run so far, and returns the longer recovery period that it gets, if any. */
  #nextPeriod(extension: RecoveryExtension, hasFinalReads: boolean): RecoveryPeriod | undefined {
    const { mask } = this.#system;
    const soFar = this.#runSoFar();
    const decision = soFar && extension.decide(soFar, hasFinalReads);
    this.#announceAnomaly();
    if (soFar === undefined || decision === undefined) return undefined;
    const { logs: _logs, ...unlogged } = soFar;
    const record = { ...unlogged, results: mask.messages(decision.failed) };
    const outcome = { ...record, ...verdictOfRun(record), counts: countOutcomes(soFar.history) };
    this.#afterEvent(() => this.#options.onExtend?.(outcome));
    return decision.period;
  }

  /** Undefined if the checkers have nothing to check. */
  #runSoFar(): RunSoFar | undefined {
    const system = this.#system;
    const { history, logs } = system.journal;
    const evidence = {
      historyLines: history.length,
      logLines: logs.length,
      isExternal: isExternal(system),
      ...leaderEvidence(system, Infinity),
    };
    if (!isCheckable(evidence, countOutcomes(history))) return undefined;
    const faults = system.journal.faults();
    return {
      scenario: this.#scenario,
      history,
      faults,
      evidence,
      durationMs: system.cluster.time.nowNs() / 1e6,
      ...this.shortEnd,
      logs,
      results: nodeResults(system, faults),
    };
  }
}

/** A plan already has the faults of its rounds. */
function hasRounds({ scenario, plan }: System): boolean {
  return scenario.rounds !== undefined && plan === undefined && scenario.nemeses.length > 0;
}
