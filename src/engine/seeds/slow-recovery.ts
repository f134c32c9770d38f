/**
 * After some faults a correct system may need minutes to recover. Most need a second, and waiting for minutes
 * would be most of a seed's cost. So a seed runs with the default recovery period first, which for a server
 * ends once it has recovered. If the seed fails, and waiting may change that, its run continues with longer
 * periods. Only the last verdict counts, and the seed's result names the recovery that was excused.
 */

import type { Catalog } from '../../catalog.ts';
import type { Capability } from '../../core/cluster.ts';
import { lastHealMs } from '../../core/faults/fault-record.ts';
import type { SlowRecovery } from '../../core/liveness/declared-bounds.ts';
import { isSimulated, lastRecovery, type RecoveryPeriod, type Scenario } from '../../core/scenario.ts';
import { roundScenarios } from '../../core/scenario-rounds.ts';
import { isIdle } from '../../core/verdict/reason.ts';
import { assemble } from '../../run/assemble.ts';
import { checkersOf } from '../../run/checkers.ts';
import { finalAnomaliesOf } from '../../run/final-anomalies.ts';
import { waitsForData } from '../../run/recovery-extension.ts';
import { reproduceCommand } from '../../run/reproduce.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { RunOutcome } from '../../run.ts';
import { isServer } from '../../target/kinds.ts';
import { anomaliesOf } from '../../views/seed.ts';
import { areOpen } from '../search/open-options.ts';
import { LONG_LOAD, VERY_LONG_LOAD } from '../search/recipes.ts';

/** A program finds out only when its heartbeat or timeout expires, and defaults take up to two minutes. */
const SILENT: readonly Capability[] = [
  'net.drop',
  'net.proxy',
  'disk.power-failure',
  'disk.crash-point',
  'process.stall',
];
/**
 * These faults make a server's own calls fail. The server then retries on a timer, whose period does not
 * depend on how long the fault lasted: Valkey waits a minute after three failed rewrites of its AOF.
 */
const RETRIED: readonly Capability[] = ['disk.full', 'disk.error', 'resource.memory'];
const SILENT_RECOVERY_S = 130;
/** A fault lasts up to twice the interval, and exponential backoff can wait as long again after the heal. */
const BACKOFF_RECOVERIES = [
  { intervalS: VERY_LONG_LOAD.nemesisIntervalS, recoveryS: 130 },
  { intervalS: LONG_LOAD.nemesisIntervalS, recoveryS: 30 },
] as const;
/**
 * A system gets this long to work off a backlog. A real one may be overloaded until `FittedRate` has lowered
 * the load. Under adaptive faults, any system may be down for the whole time limit while its input grows.
 */
const BACKLOG_RECOVERY_S = 30;
/** A system that narrowly missed the default period passes with this one, at a fraction of the cost. */
const FIRST_STEP_S = 20;
/** Real time is expensive, so a real run is checked more often. */
export const REAL_STEPS_S: readonly number[] = [FIRST_STEP_S, 40, 70];
/** Keeps a long recovery period cheap. */
const LONG_RECOVERY_RATE_MAX = 5;
const SHORT_RECOVERY_RATE_MAX = 25;
/** A short seed has a few hundred operations, and its longest period must not add many more. */
const SHORT_SEED_RECOVERY_RATE = 1;

/** Rounds and schedules have their own fault-free periods, which must fit the bound. */
export function isRecoveryOpen({
  recoveryS,
  recoveryRate,
  quiet,
  rotates,
  schedule,
}: ScenarioInput): boolean {
  return areOpen(recoveryS, recoveryRate, quiet, rotates, schedule);
}

/** After a brief fault or a step fault, a job whose worker was stopped may have to wait for its lease. */
async function isShortSeed(scenario: Scenario, catalog: Catalog): Promise<boolean> {
  const found = await Promise.all(scenario.nemeses.map((name) => catalog.find('nemesis', name)));
  const isBrief = roundScenarios(scenario).some(({ pace }) => pace === 'brief');
  return isBrief || found.some(({ plugin }) => plugin.awaitsRequests);
}

/** The longest recovery period that the faults of the scenario justify, or 0. */
export async function longRecoveryS(scenario: Scenario, catalog: Catalog): Promise<number> {
  const { plugin: target } = await catalog.target(scenario.target);
  if (scenario.nemeses.length === 0) return 0;
  if (scenario.rounds !== undefined) {
    const ofRounds = roundScenarios(scenario).map((each) => longRecoveryS(each, catalog));
    return Math.max(...(await Promise.all(ofRounds)));
  }
  // The schedule of a recipe or a failover seed has outages that outlast sessions and leases.
  if (scenario.schedule !== undefined) return SILENT_RECOVERY_S;
  const nemeses = await Promise.all(scenario.nemeses.map((name) => catalog.find('nemesis', name)));
  const needs = nemeses.flatMap(({ plugin }) => plugin.needs);
  const waitsForTimer = needs.some((need) => SILENT.includes(need) || RETRIED.includes(need));
  // Adaptive faults can follow one another without a gap, and so keep a link down for the whole time limit.
  const mayBeSlow = scenario.pace !== undefined || (await isShortSeed(scenario, catalog));
  if (isServer(target) && (waitsForTimer || mayBeSlow)) return SILENT_RECOVERY_S;
  return BACKOFF_RECOVERIES.find(({ intervalS }) => scenario.nemesisIntervalS >= intervalS)?.recoveryS ?? 0;
}

/**
 * Whether a real recovery may end once the system responds. If a checker also waits for data, such as the
 * effect of a job, an early end could cause an anomaly. A real run cannot be replayed to rule that out, so it
 * must be able to resume its load and read again, or have final reads that wait for the data.
 */
export async function canResumeRecovery(scenario: Scenario, catalog: Catalog): Promise<boolean> {
  if (scenario.nemeses.length === 0) return false;
  if (!(await checkersOf(scenario, catalog)).some(waitsForData)) return true;
  const { workload } = await assemble(scenario, catalog);
  const canWait = workload.hasRepeatableFinalReads === true || workload.finalReadsAwaitData === true;
  return canWait && !scenario.extraCheckers?.length;
}

/** Shortens the recovery period where possible, and lowers its load if the period may have to be extended. */
export async function withCheapRecovery(scenario: Scenario, catalog: Catalog): Promise<Scenario> {
  if (!isSimulated(scenario))
    return (await canResumeRecovery(scenario, catalog)) ? { ...scenario, shortRecovery: true } : scenario;
  const { plugin: target } = await catalog.target(scenario.target);
  const isShort = isServer(target) && scenario.nemeses.length > 0;
  const mayBeLong = (await longRecoveryS(scenario, catalog)) > scenario.recoveryS;
  const rateMax = mayBeLong ? LONG_RECOVERY_RATE_MAX : isShort ? SHORT_RECOVERY_RATE_MAX : Infinity;
  return {
    ...scenario,
    ...(isShort && { shortRecovery: true }),
    ...((scenario.recoveryRate ?? scenario.rate) > rateMax && { recoveryRate: rateMax }),
  };
}

/** Each longer recovery period that the faults or the machine justify, the shortest first. */
export async function longerRecoveries(scenario: Scenario, catalog: Catalog): Promise<RecoveryPeriod[]> {
  const mayHaveBacklog = !isSimulated(scenario) || scenario.pace === 'adaptive';
  const backlogS = mayHaveBacklog && scenario.nemeses.length > 0 ? BACKLOG_RECOVERY_S : 0;
  const longestS = Math.max(await longRecoveryS(scenario, catalog), backlogS);
  // At this rate, the longest period costs too little more than the first step for both to pay.
  if (
    isSimulated(scenario) &&
    longestS === SILENT_RECOVERY_S &&
    longestS > scenario.recoveryS &&
    (await isShortSeed(scenario, catalog))
  ) {
    const recoveryRate = Math.min(scenario.recoveryRate ?? scenario.rate, SHORT_SEED_RECOVERY_RATE);
    return [{ recoveryS: longestS, recoveryRate }];
  }
  return [...(isSimulated(scenario) ? [FIRST_STEP_S] : REAL_STEPS_S), longestS]
    .filter((recoveryS) => recoveryS > scenario.recoveryS && recoveryS <= longestS)
    .map((recoveryS) => ({ ...lastRecovery(scenario), recoveryS }));
}

/** A final anomaly stands, but the curable ones beside it may be due to the short period alone. */
export async function hasDoubtfulAnomalies(outcome: RunOutcome, catalog: Catalog): Promise<boolean> {
  if (outcome.shortRecoveryEndNs === undefined) return false;
  return (await finalAnomaliesOf(outcome, catalog)).length < anomaliesOf(outcome.results).length;
}

/** Whether the run has not passed, but might with a longer recovery period. */
export async function mayPassLater(outcome: RunOutcome, catalog: Catalog): Promise<boolean> {
  const { valid, causes, evidence, isTooSlow } = outcome;
  const lacksOnlyFaults = causes.every((cause) => isIdle(cause) || cause.code === 'missed-aim');
  if (lacksOnlyFaults || evidence.notReady !== undefined) return false;
  if (valid !== false) return !evidence.interrupted && !isTooSlow;
  return (await finalAnomaliesOf(outcome, catalog)).length === 0;
}

/**
 * What a longer run excuses if it passes where this one has failed. The delay need not be an outage: a job
 * may have waited for its lease. A run that `--short-recovery` has ended early shows no slow recovery.
 */
export function recoveryBeyondPeriod(outcome: RunOutcome): SlowRecovery | undefined {
  const { valid, scenario, faults, reasons, shortRecoveryEndNs } = outcome;
  const durationMs = scenario.recoveryS * 1000;
  const isEarly = shortRecoveryEndNs !== undefined && outcome.durationMs < lastHealMs(faults) + durationMs;
  if (valid !== false || isEarly) return undefined;
  const reproduce = reproduceCommand(scenario);
  return { seed: scenario.seed, durationMs, isLowerBound: true, part: null, error: reasons[0]!, reproduce };
}
