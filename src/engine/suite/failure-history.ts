/** Relates the findings of one night to the failures of the earlier ones. */
import type { GoneFailure } from '../../views/suite.ts';
import { failureTitle } from '../../views/suite-failure.ts';
import type { Frequency, NightStatus, SuiteNight, TrackedFailure } from '../../views/suite-history.ts';
import { isCleanCommit } from './baseline.ts';
import { type Identified, isSameFailure, isSameKind, sameAmong } from './failure-kind.ts';
import type { Finding, Origin, Retry } from './triage.ts';
import { identityOf } from './unit.ts';

export const NIGHTS_MAX = 30;
const TRACKED_MAX = 200;

/** One failure, with the runs that show it in this night. */
export interface Occurrence extends Omit<Identified, 'cell'> {
  /** The first is the one to show. */
  readonly findings: Finding[];
  /** Its cells so far, in this night and before. */
  readonly cells: string[];
  readonly before: TrackedFailure | undefined;
  /** The night that wrongly called it fixed; `before` is then open again. */
  readonly wronglyFixedIn?: string;
  /** The night that fixed `before`, if the retry of `before` has passed again tonight. */
  readonly resemblesFixedIn?: SuiteNight;
}

/** The first failure of a kind keeps the short id, and others are named by their signatures. */
export function occurrencesOf(
  findings: readonly Finding[],
  tracked: readonly TrackedFailure[],
): Occurrence[] {
  const occurrences: Occurrence[] = [];
  const taken = new Set(tracked.map(({ id }) => id));
  const rank = ({ needs, place }: Finding) => 2 * Number(needs === null) + Number(place === null);
  for (const finding of findings.toSorted((a, b) => rank(a) - rank(b))) {
    // A failure that tonight shows under its own signature is not available to a guess by the cell.
    const isFree = (failure: TrackedFailure) =>
      isSameFailure(failure, finding) || !findings.some((each) => isSameFailure(failure, each));
    const unclaimed = tracked.filter((each) => !occurrences.some(({ before }) => before === each));
    const before = sameAmong(unclaimed.filter(isFree), finding);
    // Without shrunk runs, cells that start to fail in the same night and the same way count as one failure.
    const isFellow = (each: Occurrence) =>
      [each, { before, needs: finding.needs }].every(
        (one) => one.before === undefined && one.needs === null,
      ) && isSameKind(each, finding);
    const same =
      before !== undefined && isSameFailure(before, finding)
        ? undefined
        : (sameAmong(occurrences, finding) ?? occurrences.find(isFellow));
    if (same !== undefined) {
      same.findings.push(finding);
      if (!same.cells.includes(finding.cell)) same.cells.push(finding.cell);
      continue;
    }
    const { subject, reason } = finding;
    const { signature, needs } = finding.needs === null ? (before ?? finding) : finding;
    const id = before?.id ?? (taken.has(finding.id) ? signature : finding.id);
    const cells = [...new Set([...(isOpen(before) ? before.cells : []), finding.cell])];
    taken.add(id);
    occurrences.push({
      id,
      subject,
      ...identityOf(finding),
      reason,
      signature,
      needs,
      findings: [finding],
      cells,
      before,
    });
  }
  return occurrences;
}

export function isOpen(failure: TrackedFailure | undefined): failure is TrackedFailure & { fixedIn: null } {
  return failure?.fixedIn === null;
}

export interface Tonight {
  readonly night: SuiteNight;
  /** The night was interrupted or lacks shards, so it may neither fix nor forget a failure. */
  readonly isIncomplete: boolean;
  readonly retries: readonly Retry[];
  readonly origins: readonly Origin[];
  /** The ids of the suite's cells. */
  readonly cells: ReadonlySet<string>;
  /** Of the seeds of these cells, those that have one of these failures. */
  seedsOf(cells: readonly string[], signatures: readonly string[]): Frequency;
  /** The commit of the previous night, if one of these cells was valid there. */
  passedAt(cells: readonly string[]): string | null;
  /** Appends a status to those of the earlier nights. */
  extend(statuses: readonly NightStatus[], status: NightStatus): NightStatus[];
}

const NEVER: Frequency = { failing: 0, runs: 0 };

function sum(a: Frequency, b: Frequency): Frequency {
  return { failing: a.failing + b.failing, runs: a.runs + b.runs };
}

/** Two bugs can share a signature. If the runs of the fixed one still pass, this may be the other. */
export function withResemblance(occurrence: Occurrence, { retries }: Tonight): Occurrence {
  const { before } = occurrence;
  if (!before?.fixedIn) return occurrence;
  const passes = retries.some(
    ({ signature, status }) => signature === before.signature && status === 'fixed',
  );
  return passes ? { ...occurrence, resemblesFixedIn: before.fixedIn } : occurrence;
}

/** If the commit at which a failure was called fixed has it, it has been open all along. */
export function withFixRefuted(occurrence: Occurrence, { night, origins }: Tonight): Occurrence {
  if (!occurrence.before?.fixedIn) return occurrence;
  const { sinceFix = { nights: 1, seeds: 0 }, ...fixed } = occurrence.before;
  const { git, night: wronglyFixedIn } = occurrence.before.fixedIn;
  const origin = origins.find(({ signature }) => signature === occurrence.signature);
  if (!isCleanCommit(git) || (git !== night.git && git !== origin?.oldestBad)) return occurrence;
  const lastFailed = fixed.statuses.lastIndexOf('failed');
  const before: TrackedFailure = {
    ...fixed,
    fixedIn: null,
    nights: sum(fixed.nights, { failing: 0, runs: sinceFix.nights }),
    seeds: sum(fixed.seeds, { failing: 0, runs: sinceFix.seeds }),
    statuses: fixed.statuses.map((each, i) => (i > lastFailed && each === 'passed' ? 'unknown' : each)),
    // Its variants have missed the failure once.
    run: null,
  };
  const cells = [...new Set([...fixed.cells, ...occurrence.cells])];
  return { ...occurrence, cells, before, wronglyFixedIn };
}

export function afterOccurrence(occurrence: Occurrence, tonight: Tonight): TrackedFailure {
  const { findings, before, wronglyFixedIn: _, resemblesFixedIn: __, ...identity } = occurrence;
  const { night } = tonight;
  const open = isOpen(before) ? before : undefined;
  const signatures = findings.map(({ signature }) => signature);
  const origin = tonight.origins.find(({ signature }) => signatures.includes(signature));
  const retry = tonight.retries.find(({ signature }) => signature === before?.signature);
  const isFound = findings.some(({ place }) => place !== null);
  // The run that was measured stays as long as it shows the failure, unless there is a smaller one now.
  const isOutdated =
    (retry?.status ?? 'fails') !== 'fails' || (open?.needs === null && identity.needs !== null);
  const kept = isOutdated ? null : open?.run;
  const isUntested = origin?.isUntested ?? true;
  const headline = findings[0]!.headline ?? open?.headline;
  const mechanism = findings[0]!.mechanism ?? open?.mechanism;
  const resemblesFixedIn = occurrence.resemblesFixedIn ?? open?.resemblesFixedIn;
  const isRelapse = before !== undefined && open === undefined && resemblesFixedIn === undefined;
  return {
    ...identity,
    ...(headline !== undefined && { headline }),
    ...(mechanism !== undefined && { mechanism }),
    ...(resemblesFixedIn !== undefined && { resemblesFixedIn }),
    firstSeen: before?.firstSeen ?? night,
    lastSeen: night,
    since: open?.since ?? night.night,
    fixedIn: null,
    ...(before?.lapsedReason !== undefined && { lapsedReason: before.lapsedReason }),
    relapses: (before?.relapses ?? 0) + Number(isRelapse),
    nights: sum(before?.nights ?? NEVER, { failing: Number(isFound), runs: 1 }),
    seeds: sum(before?.seeds ?? NEVER, tonight.seedsOf(identity.cells, signatures)),
    lastGreen: open ? open.lastGreen : (origin?.lastGreen ?? null),
    lastPassed: open ? open.lastPassed : isUntested ? tonight.passedAt(identity.cells) : null,
    statuses: tonight.extend(before?.statuses ?? [], 'failed'),
    run: origin?.run ?? kept ?? findings[0]!.run ?? before?.run ?? null,
  };
}

/** A failure that no run showed in this night. `next` is null once it is forgotten. */
export function afterAbsence(
  before: TrackedFailure,
  tonight: Tonight,
): { readonly next: TrackedFailure | null; readonly gone: GoneFailure | null } {
  const { id, subject, checker, reason, signature, cells, run } = before;
  const retry = tonight.retries.find((each) => each.signature === signature);
  const passes = retry?.status === 'fixed';
  const wasTested = passes && !tonight.isIncomplete;
  const statuses = tonight.extend(
    before.statuses,
    retry === undefined ? null : wasTested ? 'passed' : 'unknown',
  );
  const hasCell = cells.some((cell) => tonight.cells.has(cell));
  const isKept = tonight.isIncomplete || (hasCell && statuses.includes('failed'));
  const seeds = tonight.seedsOf(cells, []);
  const earlier = before.sinceFix ?? { nights: 0, seeds: 0 };
  const sinceFix = { nights: earlier.nights + 1, seeds: earlier.seeds + seeds.runs };
  if (before.fixedIn !== null) return { next: isKept ? { ...before, sinceFix, statuses } : null, gone: null };
  const why = run === null ? 'it has no simulated run to retry' : 'it was not retried';
  const evidence = retry?.evidence ?? (hasCell ? why : 'its test cases were removed from the suite');
  const caveat = passes && !wasTested ? ', but the suite did not finish' : '';
  const change = wasTested
    ? { fixedIn: tonight.night, sinceFix }
    : { nights: sum(before.nights, { failing: 0, runs: 1 }), seeds: sum(before.seeds, seeds) };
  const next = isKept || wasTested ? { ...before, ...change, statuses } : null;
  const title = failureTitle(before);
  return { next, gone: { id, subject, title, checker, reason, wasTested, evidence: evidence + caveat } };
}

/** Keeps the open failures first, and then those that were seen last. */
export function bounded(failures: readonly TrackedFailure[]): TrackedFailure[] {
  const age = ({ lastSeen }: TrackedFailure) => -Date.parse(lastSeen.startedAt) || 0;
  return failures
    .toSorted((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || age(a) - age(b))
    .slice(0, TRACKED_MAX);
}
