/**
 * Computes the outcome of a suite from its results. It is a pure function, so a suite that ran in one piece,
 * was resumed, or was merged from shards has the same outcome.
 */

import path from 'node:path';
import { quoted } from '../../core/escaping/shell-word.ts';
import { mergedRecoveryNotes } from '../../core/liveness/declared-bounds.ts';
import { mergeVerdicts } from '../../core/verdict/verdict.ts';
import { type Warning, warning, warningFields, warningsIn } from '../../core/warnings/warning.ts';
import { FILES } from '../../store/run-directory.ts';
import { displayPath } from '../../text/format.ts';
import { cellWarnings } from '../../text/suite/cell-warnings.ts';
import { changesIn, medians, trendWith } from '../../views/metrics.ts';
import { probesOfAll } from '../../views/probes.ts';
import { recoveryWarnings, warningsBesideSlowRecovery } from '../../views/run-warnings.ts';
import { totalsOf } from '../../views/seed.ts';
import { summarizeSeeds } from '../../views/seeds-summary.ts';
import {
  bisectableOf,
  type CellChange,
  type CellOutcome,
  isNews,
  SUITE_VERSION,
  type SuiteError,
  type SuiteFailure,
  type SuiteOutcome,
} from '../../views/suite.ts';
import type { TrackedFailure } from '../../views/suite-history.ts';
import { cellName } from '../../views/suite-names.ts';
import { type Baseline, isCleanCommit } from './baseline.ts';
import { type CellVerdict, cellVerdicts, resultsIn, type StoredResults } from './cell-outcome.ts';
import { coverageOf } from './coverage.ts';
import {
  afterAbsence,
  afterOccurrence,
  bounded,
  isOpen,
  NIGHTS_MAX,
  type Occurrence,
  occurrencesOf,
  type Tonight,
  withFixRefuted,
  withResemblance,
} from './failure-history.ts';
import { isInvalid } from './failure-kind.ts';
import { bareFinding } from './finding.ts';
import {
  acknowledgementOf,
  inForce,
  KNOWN_SEEDS_MAX,
  legacySignatureNote,
  unacknowledgedNote,
  withExactSignatures,
  withLapse,
} from './known.ts';
import { isSameBug, withSameAs } from './mechanism.ts';
import { propertiesOf } from './properties.ts';
import type { FailureRecord } from './suite-store.ts';
import type { Finding } from './triage.ts';
import { identityOf, isError, keyOf, type UnitError, type UnitLine } from './unit.ts';

const NOT_STORED = 'the suite was interrupted before it could store and shrink this run; --resume does both';

export interface SuiteResults extends StoredResults {
  /** Commands name the files in it. */
  readonly dir: string;
}

export interface Circumstances {
  readonly previous: Baseline | null;
  /** The failures that an earlier version has investigated. */
  readonly records: readonly FailureRecord[];
  /** Errors that belong to no single seed. */
  readonly errors: readonly SuiteError[];
  /** Work remains, and the suite can be resumed. */
  readonly interrupted: boolean;
  /** The seeds had their whole budget, so an interrupt does not affect the verdicts of the cells. */
  readonly isExplored?: boolean;
  /** False if the suite is known to have continued after a failure. Merged shards do not record that. */
  readonly failFast?: boolean;
}

export function outcomeOf(given: SuiteResults, circumstances: Circumstances): SuiteOutcome {
  const { previous, records, errors, interrupted, isExplored = false, failFast = true } = circumstances;
  const earlier = previous?.history.failures ?? [];
  const investigated = [...given.triage.findings, ...(given.triage.provisional ?? [])];
  const written = withExactSignatures(given.head.acknowledged ?? [], earlier, investigated);
  const head = { ...given.head, acknowledged: inForce(written, earlier) };
  const stored = { head, dir: given.dir, lines: given.lines, triage: given.triage };
  const verdicts = cellVerdicts(stored, interrupted && !isExplored);
  const all = verdicts.flatMap((each) => each.lines);
  const results = resultsIn(all);
  const findings = findingsOf(stored, all, records);
  const found = occurrencesOf(findings, earlier);
  // Another suite, such as the nightly one for a pull request, only tells which failures are known.
  const own = previous?.name === head.name ? previous.history : { nights: [], failures: [], properties: [] };
  const tonight: Tonight = {
    ...tonightOf(stored, { verdicts, findings, previous, earlierNights: own.nights.length }),
    isIncomplete: interrupted || head.lacksShards === true,
  };
  const occurrences = found.map((each) => withFixRefuted(withResemblance(each, tonight), tonight));
  const tracked = occurrences.map((each) => afterOccurrence(each, tonight));
  const absent = own.failures
    .filter((each) => !found.some(({ before }) => before === each))
    .map((each) => afterAbsence(each, tonight));
  const failures = occurrences.map((each, i) => failureOf(each, tracked[i]!, stored, interrupted));
  const cells = verdicts.map((each) => cellOutcome(each, { stored, occurrences, failures, previous }));
  const remembered = bounded([...tracked, ...absent.flatMap(({ next }) => next ?? [])]).map((each) =>
    withLapse(each, written),
  );
  const earlierById = new Map(earlier.map((each) => [each.id, each]));
  const retried = findings.filter(({ place }) => place === null);
  const { counts, faults, ownMs } = totalsOf(results);
  const { slowestRecovery } = mergedRecoveryNotes(cells);
  const probes = probesOfAll(results);
  const wasStopped =
    interrupted ||
    errors.length > 0 ||
    (failFast && failures.some(({ acknowledged }) => acknowledged === null));
  const rank = (each: SuiteFailure) =>
    each.acknowledged !== null ? 3 : each.isNew ? 0 : isNews(each) ? 1 : 2;
  return {
    version: SUITE_VERSION,
    name: head.name,
    ...(head.file !== undefined && { file: head.file }),
    ...(head.givenBudgetS !== undefined && { givenBudgetS: head.givenBudgetS }),
    night: head.night,
    shard: head.shard,
    git: head.provenance.git,
    startedAt: head.provenance.startedAt,
    valid: mergeVerdicts([
      ...verdicts.map(({ valid }) => valid),
      failures.every(({ acknowledged }) => acknowledged !== null),
      errors.length > 0 ? 'unknown' : true,
    ]),
    cells,
    // An acknowledgement covers one signature, and must not seem to cover another.
    failures: withSameAs(
      failures.toSorted((a, b) => rank(a) - rank(b)),
      (a, b) => isSameBug(a, b) && (a.acknowledged === null) === (b.acknowledged === null),
    ),
    troubles: [...errors, ...all.filter(isError).map(errorOf)],
    ...warningFields([
      ...warningsOf(stored, verdicts, remembered),
      ...(interrupted ? [warning('suite-interrupted', {})] : []),
      ...(wasStopped ? [] : budgetWarning(verdicts)),
      ...recoveryWarnings({ slowestRecovery }),
      ...cellWarnings(cells.map((cell) => ({ id: cell.id, warnings: warningsBesideSlowRecovery(cell) }))),
    ]),
    ...(slowestRecovery && { slowestRecovery }),
    previous: previous?.night ?? null,
    gone: withSameAs(
      absent.flatMap(({ gone }) => gone ?? []),
      (a, b) => a.wasTested === b.wasTested && isSameBug(earlierById.get(a.id)!, earlierById.get(b.id)!),
    ),
    changes: changesOf(cells),
    totals: {
      seeds: all.length,
      operations: counts.ok + counts.fail + counts.info,
      ...(probes && { probes: probes.ok + probes.fail + probes.info }),
      faults,
      ownMs,
    },
    coverage: coverageOf(results, resultsIn(stored.lines)),
    history: {
      nights: [...own.nights, tonight.night].slice(-NIGHTS_MAX),
      failures: remembered,
      properties: propertiesOf(own.properties, { results, retried, extend: tonight.extend }),
    },
  };
}

/** Those of the seeds that count, in their order, and then those of the retries. */
function findingsOf(
  { triage }: SuiteResults,
  lines: readonly UnitLine[],
  records: readonly FailureRecord[],
): Finding[] {
  const { provisional = [], retries } = triage;
  const examined = new Set(triage.examined.map(({ cell, place }) => keyOf(cell, place)));
  const ofSeeds = lines.filter(isInvalid).flatMap((line) => {
    if (examined.has(keyOf(line.cell, line.place)))
      return triage.findings.filter(({ cell, place }) => cell === line.cell && place === line.place);
    const stored = provisional.findLast(({ cell, place }) => cell === line.cell && place === line.place);
    if (stored !== undefined) return stored;
    const bare = bareFinding(line);
    const { report, shrunk, note } = records.find(({ reproduce }) => reproduce === line.reproduce) ?? bare;
    return { ...bare, report, shrunk, note };
  });
  const ofOpenRetries = provisional.filter(
    ({ retryOf }) => retryOf !== undefined && !retries.some(({ signature }) => signature === retryOf),
  );
  return [...ofSeeds, ...triage.findings.filter(({ place }) => place === null), ...ofOpenRetries];
}

function tonightOf(
  { head, triage }: SuiteResults,
  night: { verdicts: CellVerdict[]; findings: Finding[]; previous: Baseline | null; earlierNights: number },
): Omit<Tonight, 'isIncomplete'> {
  const { verdicts, findings, previous, earlierNights } = night;
  const { git, startedAt } = head.provenance;
  const shown = new Map(
    findings.map(({ cell, place, signature }) => [keyOf(cell, place ?? -1), [signature]]),
  );
  for (const { cell, place, signatures } of triage.examined) shown.set(keyOf(cell, place), [...signatures]);
  return {
    night: { night: head.night, git, startedAt },
    retries: triage.retries,
    origins: triage.origins,
    cells: new Set(head.cells.map(({ id }) => id)),
    seedsOf(cells, signatures) {
      const seeds = verdicts.flatMap(({ cell, lines }) => (cells.includes(cell.id) ? resultsIn(lines) : []));
      const has = ({ cell, place }: UnitLine) =>
        shown.get(keyOf(cell, place))?.some((s) => signatures.includes(s));
      return { failing: seeds.filter(has).length, runs: seeds.length };
    },
    passedAt(cells) {
      const wasValid = previous?.cells.some(({ id, valid }) => valid === true && cells.includes(id));
      const commit = previous?.git ?? null;
      return wasValid && isCleanCommit(commit) && commit !== git ? commit : null;
    },
    extend(statuses, status) {
      const before = Array.from({ length: earlierNights }, (_, i) => statuses.at(i - earlierNights) ?? null);
      return [...before, status].slice(-NIGHTS_MAX);
    },
  };
}

function failureOf(
  occurrence: Occurrence,
  tracked: TrackedFailure,
  stored: SuiteResults,
  interrupted: boolean,
): SuiteFailure {
  const { findings, before, wronglyFixedIn, resemblesFixedIn } = occurrence;
  const { id, subject, signature, needs, since, lastGreen, lastPassed } = tracked;
  const { reason, headline, conclusion, mechanism, report, shrunk } = findings[0]!;
  const notes = findings.map((each) => unacknowledgedNote(each, stored.head.acknowledged));
  const legacyNote = legacySignatureNote(findings[0]!, stored.head.acknowledged ?? []);
  const ownNote = [...new Set([findings[0]!.note, ...notes, legacyNote])].filter(Boolean).join('; ');
  const note = ownNote || (interrupted && report === null ? NOT_STORED : null);
  const cells = [...new Set(findings.flatMap(({ cell, place }) => (place === null ? [] : cell)))];
  const reasons = findings.map((each) => acknowledgementOf(each, stored.head.acknowledged));
  const origin = stored.triage.origins.find((each) => each.signature === signature);
  const failure = {
    ...{ id, signature, subject, ...identityOf(tracked), needs, reason },
    ...(headline !== undefined && { headline }),
    ...(conclusion !== undefined && { conclusion }),
    ...(mechanism !== undefined && { mechanism }),
    ...{ reproduce: commandOf(findings[0]!, stored), cells, report, shrunk, note, since },
    isNew: !isOpen(before),
    isRelapse: before !== undefined && before.fixedIn !== null,
    ...(wronglyFixedIn !== undefined && { wronglyFixedIn }),
    ...(resemblesFixedIn !== undefined && { mayBeAnotherBug: true as const }),
    newCells: cells.filter((cell) => !isOpen(before) || !before.cells.includes(cell)),
    acknowledged: reasons.includes(null) ? null : reasons[0]!,
    ...{ lastGreen, lastPassed, greenNote: isOpen(before) ? null : (origin?.note ?? null) },
  };
  const from = bisectableOf(failure);
  const bisect =
    from && `npx --no-install faultline bisect ${pathIn(stored, from.run)} --good ${quoted(from.good)}`;
  return { ...failure, bisect };
}

function commandOf({ file, reproduce }: Finding, stored: SuiteResults): string {
  return file === undefined ? reproduce : `npx --no-install faultline test ${pathIn(stored, file)}`;
}

function pathIn({ dir }: SuiteResults, name: string): string {
  return quoted(displayPath(path.join(dir, name)));
}

function cellOutcome(
  { cell, lines, valid, reason, witness }: CellVerdict,
  night: {
    stored: SuiteResults;
    occurrences: Occurrence[];
    failures: SuiteFailure[];
    previous: Baseline | null;
  },
): CellOutcome {
  const { stored, occurrences, failures, previous } = night;
  const { id, row, column, isRegression, seeds } = cell;
  const own = failures.flatMap((failure, i) => {
    const finding = occurrences[i]!.findings.find((each) => each.cell === id && each.place !== null);
    return finding === undefined ? [] : [{ failure, finding, isNew: failure.newCells!.includes(id) }];
  });
  const rank = ({ failure, isNew }: (typeof own)[number]) =>
    failure.acknowledged !== null ? 2 : isNew ? 0 : 1;
  // What leaves the cell unknown matters more than an acknowledged failure.
  const [lead] = valid === 'unknown' ? [] : own.toSorted((a, b) => rank(a) - rank(b));
  const results = resultsIn(lines);
  const before = previous?.cells.find((each) => each.id === id);
  const totalMs = (field: 'downMs' | 'underFaultsMs'): number =>
    results.reduce((sum, { faultCoverage }) => sum + (faultCoverage?.[field] ?? 0), 0);
  const { warningDetails, slowestRecovery, keptBounds, failoverSummary } = summarizeSeeds({
    // A regression tests only its own failure, so its other weaknesses do not matter either.
    valid: lead || isRegression ? false : valid,
    seeds: results,
    downtime: { downMs: totalMs('downMs'), underFaultsMs: totalMs('underFaultsMs') },
    drawsFaults: cell.drawsFaults,
  });
  const evidence = lead
    ? {
        valid: false,
        reason: lead.finding.reason,
        reproduce: commandOf(lead.finding, stored),
        report: lead.finding.report,
      }
    : valid === true
      ? { valid, reason, reproduce: null, report: null }
      : {
          valid,
          reason,
          reproduce: witness?.reproduce ?? null,
          report: unknownReport(witness, stored),
        };
  return {
    ...{ id, row, column, isRegression, seeds },
    ...evidence,
    ...(warningDetails.length > 0 && warningFields(warningDetails)),
    ...(slowestRecovery && { slowestRecovery }),
    ...(keptBounds && { keptBounds }),
    ...(failoverSummary && { failoverSummary }),
    isNew: lead?.isNew === true && lead.failure.acknowledged === null,
    isAcknowledged: lead !== undefined && valid === true,
    ...(results[0]?.variants !== undefined && { variants: results[0].variants }),
    ran: lines.length,
    failing: lines.filter(isInvalid).length,
    ownMs: results.reduce((sum, { durationMs }) => sum + durationMs, 0),
    failure: lead?.failure.id ?? null,
    trend: isRegression ? [] : trendWith(before?.trend ?? [], medians(results.map(({ figures }) => figures))),
  };
}

function unknownReport(witness: UnitLine | undefined, { triage }: SuiteResults): string | null {
  if (witness === undefined || isError(witness)) return null;
  if (witness.run !== undefined) return `runs/${witness.run}/${FILES.report}`;
  return triage.unknownRuns.find(({ reproduce }) => reproduce === witness.reproduce)?.report ?? null;
}

function warningsOf(
  { head }: SuiteResults,
  verdicts: readonly CellVerdict[],
  tracked: readonly TrackedFailure[],
): Warning[] {
  return [
    ...warningsIn(head),
    ...(head.acknowledged ?? []).flatMap(({ legacy, failure: exact }) =>
      legacy === undefined ? [] : warning('legacy-signature', { subject: legacy, exact }),
    ),
    ...tracked
      .filter(({ lapsedReason }) => lapsedReason !== undefined)
      .map(({ signature: subject, fixedIn }) =>
        warning('acknowledgement-lapsed', { subject, isFixed: fixedIn !== null }),
      ),
    ...verdicts
      .filter(({ isCutShort }) => isCutShort)
      .map(({ cell }) =>
        warning('case-stopped-early', { subject: cellName(cell.id), seeds: KNOWN_SEEDS_MAX }),
      ),
  ];
}

function budgetWarning(verdicts: readonly CellVerdict[]): Warning[] {
  const cases = verdicts.filter(({ isUnfinished }) => isUnfinished).length;
  const hasRegressions = verdicts.some(({ cell }) => cell.isRegression);
  return cases === 0 ? [] : [warning('budget-spent', { cases, hasRegressions })];
}

function errorOf({ cell, place, trouble, reproduce }: UnitLine & UnitError): SuiteError {
  return { where: `${cell}, seed number ${place + 1}`, sentence: trouble, reproduce };
}

function changesOf(cells: readonly CellOutcome[]): CellChange[] {
  const changes = cells.flatMap(({ id, trend }) =>
    changesIn(trend).map((change) => ({ ...change, cell: id })),
  );
  return changes.toSorted((a, b) => Number(b.isWorse) - Number(a.isWorse));
}
