/**
 * The verdict rule for a set of seeds: a `test` run, a soak, a call of the library, or a cell of a suite.
 * One invalid seed makes the set invalid. Otherwise it is valid only if all planned seeds ran to their end,
 * none is unknown, and every requested nemesis took effect in at least one of them.
 *
 * In a soak or suite, chance sometimes gives a seed only faults that hit nothing. Such a seed does not count.
 * If the nemeses are sampled too, the user requested no particular one, and a nemesis is held against the set
 * only if it misses again and again, and not because the nodes never talk to each other.
 *
 * Chance may also let the system reject every request of a rare function, such as a compare-and-set. In a
 * campaign, such a seed does not count either, as long as most seeds of its workload are valid. Nor does
 * one that lacked the situation which a checker looks at, if another seed had it, or a burst that the
 * system did not serve, if another seed is valid.
 *
 * An assertion that must hold at least once, such as `sometimes`, must do so in some seed of the whole soak
 * or suite. A single run is not held to that. Nor must it fail over, as a campaign must in some seed if the
 * target declares its leader, and faults have hit that node.
 */
import { assertionOutcome, mergeAssertions } from '../core/assertion.ts';
import { mergedFailoverNotes, untestedFailoverText } from '../core/failover/summary.ts';
import { isIdle, type Reason, type ReasonCode, reasoned } from '../core/verdict/reason.ts';
import { plural } from '../text/format.ts';
import {
  isOnlyUntested,
  isVoidBurst,
  neverEffective,
  type SeedResult,
  type SeedsVerdict,
} from '../views/seed.ts';

/** A sampled nemesis that had no effect in this many seeds does not work on the target. */
export const SAMPLED_ATTEMPTS_MAX = 10;

/** A soak gives up if the system failed to start in each of its first seeds. */
const FAILED_STARTS_MAX = 5;

/** What the rule needs to know of a seed. */
export type CheckedSeed = Omit<SeedResult, 'anomalies'>;

export interface SeedSet {
  readonly results: readonly CheckedSeed[];
  /** Messages of seeds that could not be run. */
  readonly errors?: readonly string[];
  /** The number of seeds that were to run; null: as many as the budget allows, and at least one. */
  readonly planned: number | null;
  /** The user stopped the work. */
  readonly interrupted?: boolean;
  /** The soak stopped because of `neverStarts`. */
  readonly isAbandoned?: boolean;
  /** All seeds of the soak or suite, any of which may meet an assertion. Omitted for a single run. */
  readonly campaign?: readonly CheckedSeed[];
  /** Faults were to be sampled per seed, so at least one must take effect. */
  readonly drawsFaults?: boolean;
  /** A shard. What any seed may show is left to the merge, which sees them all. */
  readonly isPartial?: boolean;
}

export function verdictOf(set: SeedSet): SeedsVerdict {
  const { results, errors = [], campaign, drawsFaults = false, isPartial = false } = set;
  const isSampled = drawsFaults || new Set(results.map(({ scenario }) => scenario.nemeses.join())).size > 1;
  const mayMiss = isSampled || campaign !== undefined;
  const skipped = new Set(results.filter((each) => (mayMiss && isOnlyIdle(each)) || isUnlucky(each, set)));
  const skippedSeeds = [...skipped].map(({ seed }) => seed);
  const invalid = results.find(({ valid }) => valid === false);
  if (invalid !== undefined) return { ...reasoned(causesOf(invalid)), gaps: [], skippedSeeds };
  const counted = results.filter((result) => !skipped.has(result));
  const idle = neverEffective(results).flatMap(({ name, isSilent }) => {
    const message = `the nemesis "${name}" had no proven effect in any seed`;
    // The user has aimed it, so it counts as requested even if the nemeses are sampled.
    const missedAim = results.map(({ missedAims }) => missedAims?.[name]).findLast(Boolean);
    if (missedAim !== undefined) return `${message} (${missedAim})`;
    return !isSampled || (attemptsOf(name, results) >= SAMPLED_ATTEMPTS_MAX && !isSilent) ? message : [];
  });
  const hasNoEffect = ({ scenario, idleNemeses }: CheckedSeed) =>
    idleNemeses.length === scenario.nemeses.length;
  if (
    idle.length === 0 &&
    results.length > 0 &&
    (counted.length === 0 || (drawsFaults && counted.every(hasNoEffect)))
  )
    idle.push('no fault had a proven effect in any seed');
  const untriggered = neverTriggered(results).map(
    (name) => `the trigger "${name}" injected no fault in any seed`,
  );
  const gaps = [
    ...coded('idle-nemesis', idle),
    ...coded('idle-trigger', untriggered),
    ...coded('missing-seeds', incompleteness(set)),
    ...coded('unmet-assertion', unmetAssertions(set)),
    ...coded('untested-failover', untestedFailover(set)),
  ].filter(({ code }) => !isPartial || code === 'missing-seeds');
  const unknown = counted.filter(({ valid }) => valid === 'unknown').map((seed) => causesOf(seed)[0]!);
  const verdict = reasoned([...coded('seed-error', errors), ...unknown, ...gaps]);
  return { ...verdict, gaps: gaps.map(({ message }) => message), skippedSeeds };
}

/** Whether enough seeds have run, and each has ended before any success and any fault. */
export function neverStarts(results: readonly CheckedSeed[]): boolean {
  return (
    results.filter((each) => !isVoidBurst(each)).length >= FAILED_STARTS_MAX &&
    results.every(({ valid, counts, faultCount }) => valid === 'unknown' && counts.ok + faultCount === 0)
  );
}

function coded(code: ReasonCode, messages: readonly string[]): Reason[] {
  return messages.map((message) => ({ code, message }));
}

/**
 * Why a seed is not valid; never empty. Releases up to 3f510be7 stored no codes. Their reasons end with one
 * for each idle nemesis and trigger.
 */
function causesOf({
  valid,
  causes,
  reasons,
  idleNemeses,
  idleTriggers = [],
}: CheckedSeed): readonly Reason[] {
  if (causes !== undefined && reasoned(causes).valid === valid) return causes;
  const code = valid === false ? 'anomaly' : 'recorded-unknown';
  if (reasons.length === 0) return coded(code, ['no reason was given']);
  const idleFrom = valid === false ? Infinity : reasons.length - idleNemeses.length - idleTriggers.length;
  return reasons.map((message, i) => ({ code: i < idleFrom ? code : 'idle-nemesis', message }));
}

function incompleteness(set: SeedSet): string[] {
  const { results, errors = [], planned, interrupted = false, isAbandoned = false } = set;
  if (isAbandoned)
    return [`the soak stopped early: the system served no operation in its first ${FAILED_STARTS_MAX} seeds`];
  const ran = results.length + errors.length;
  const cause = interrupted ? 'interrupted: ' : '';
  if (planned === null && ran === 0) return [`${cause}no seed finished`];
  if (planned !== null && ran < planned) return [`${cause}${ran} of ${plural(planned, 'seed')} finished`];
  return interrupted && planned === null ? [`${cause}the budget was not used up`] : [];
}

/** Assertions of these seeds that no seed of the same target has met. */
function unmetAssertions({ results, campaign }: SeedSet): string[] {
  const own = mergeAssertions(results.flatMap(({ assertions = [] }) => assertions));
  if (campaign === undefined || own.every(({ status }) => status !== 'unmet')) return [];
  const peers = campaign.filter(({ scenario }) => scenario.target === results[0]!.scenario.target);
  return mergeAssertions(peers.flatMap(({ assertions = [] }) => assertions))
    .filter(({ status }) => status === 'unmet')
    .filter(({ kind, message }) => own.some((each) => each.kind === kind && each.message === message))
    .map((each) => `no seed met the assertion ${each.kind} "${each.message}": ${assertionOutcome(each)}`);
}

/** In a suite, the test case of one nemesis may rely on another case of the same target. */
function untestedFailover({ results, campaign }: SeedSet): string[] {
  const { untestedFailover: untested } = mergedFailoverNotes(results);
  if (campaign === undefined || !untested?.isDeclared) return [];
  const peers = campaign.filter(({ scenario }) => scenario.target === results[0]!.scenario.target);
  return peers.some(({ failoverSummary }) => failoverSummary) ? [] : [untestedFailoverText(untested)];
}

function neverTriggered(results: readonly CheckedSeed[]): string[] {
  const named = results[0]?.idleTriggers ?? [];
  return named.filter((name) => results.every(({ idleTriggers }) => idleTriggers?.includes(name)));
}

/** The seed is unknown for the sole reason that none of its faults had an effect. */
function isOnlyIdle(seed: CheckedSeed): boolean {
  return seed.valid === 'unknown' && causesOf(seed).every(isIdle);
}

function isUnlucky(seed: CheckedSeed, { results, campaign }: SeedSet): boolean {
  const needsOneValid = isOnlyUntested(seed) || isVoidBurst(seed);
  if (campaign === undefined || (seed.isOnlyRejected !== true && !needsOneValid)) return false;
  // A soak of all workloads looks for test commands in every project, and probes a project that has none.
  if (seed.probes !== undefined && isOnlyUntested(seed)) return results.some(({ valid }) => valid === true);
  const peers = results.filter((each) => each.scenario.workload === seed.scenario.workload);
  if (needsOneValid) return peers.some(({ valid }) => valid === true);
  return 2 * peers.filter(({ valid }) => valid === true).length > peers.length;
}

function attemptsOf(name: string, results: readonly CheckedSeed[]): number {
  return results.filter(({ scenario }) => scenario.nemeses.includes(name)).length;
}
