/** Phrases about a suite that the console and Markdown share. */
import {
  type CellChange,
  type GoneFailure,
  ownCells,
  type SuiteFailure,
  type SuiteOutcome,
  trackedIn,
} from '../../views/suite.ts';
import {
  anomalyMessage,
  failureLabel,
  failureTitle,
  faultNouns,
  historySentences,
} from '../../views/suite-failure.ts';
import { cellCount, cellName, nightName, subjectName, withShortCommits } from '../../views/suite-names.ts';
import { duration, plural, verdictWord } from '../format.ts';

/** `suite nightly, 2026-12-30, commit 48c15246b9` */
export function headlineOf(outcome: SuiteOutcome): string {
  const { name, git, shard, history } = outcome;
  return [
    `suite ${name}`,
    nightName(outcome, history?.nights),
    ...(git ? [`commit ${withShortCommits(git)}`] : []),
    ...(shard ? [`shard ${shard.number} of ${shard.count}`] : []),
  ].join(', ');
}

/** `Stale read (raft register)` */
export function titleOf(failure: SuiteFailure): string {
  return `${failureTitle(failure)} (${subjectName(failure.subject)})`;
}

/** `Stale read (raft register, with a power failure)`. The faults tell failures with one title apart. */
export function goneText(gone: GoneFailure, outcome: SuiteOutcome): string {
  const faults = outcome.gone
    .filter(({ id, sameAs }) => id === gone.id || sameAs === gone.id)
    .map(({ id }) => faultNouns(trackedIn(outcome, id)?.needs?.faults ?? []));
  const needs = faults.includes('') ? '' : `, with ${faults.join(' or ')}`;
  return `${gone.title ?? anomalyMessage(gone)} (${subjectName(gone.subject)}${needs})`;
}

/** `raft register / kill: recoveryMs 102 → 400, worse` */
export function changeText({ cell, name, from, to, isWorse }: CellChange): string {
  const digits = (value: number) => Number(value.toPrecision(3));
  return `${cellName(cell)}: ${name} ${digits(from)} → ${digits(to)}, ${isWorse ? 'worse' : 'better'}`;
}

/** `24 test cases (22 valid, 2 invalid), 480 seeds, 36,000 operations, 1,200 faults in 2 min 40 s …` */
export function sumOf(outcome: SuiteOutcome): string {
  const cells = ownCells(outcome);
  if (cells.length === 0 && outcome.shard) return 'All seeds of the suite belong to other shards';
  const words = cells.map((cell) =>
    cell.isAcknowledged ? 'acknowledged' : verdictWord(cell.valid).toLowerCase(),
  );
  const counts = ['valid', 'invalid', 'unknown', 'acknowledged']
    .map((word) => [words.filter((each) => each === word).length, word] as const)
    .filter(([count]) => count > 0)
    .map((pair) => pair.join(' '));
  const { seeds, operations, probes, faults, ownMs } = outcome.totals;
  const load = probes === undefined ? plural(operations, 'operation') : plural(probes, 'probe');
  const sums = [plural(seeds, 'seed'), load, plural(faults, 'fault')];
  const own = `in ${duration(ownMs)} of run time`;
  return `${cellCount(cells)} (${counts.join(', ')}), ${sums.join(', ')} ${own}`;
}

export function historyOf({ id }: SuiteFailure, outcome: SuiteOutcome): string {
  return historySentences(id, outcome).join(' ');
}

/** `acknowledged (a fix is planned). The shrunk run needs no fault. …` */
export function statusText(failure: SuiteFailure, outcome: SuiteOutcome): string {
  const why = failure.acknowledged ? ` (${failure.acknowledged})` : '';
  return `${failureLabel(failure, outcome)}${why}. ${historyOf(failure, outcome)}`;
}
