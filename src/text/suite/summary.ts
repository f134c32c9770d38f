/** Phrases about a suite that the console and Markdown share. */
import {
  type CellChange,
  failureLabel,
  type SuiteFailure,
  type SuiteOutcome,
  trackedIn,
} from '../../views/suite.ts';
import { historyText } from '../../views/suite-history.ts';
import { duration, plural, verdictWord } from '../format.ts';

export function headlineOf({ name, night, shard }: SuiteOutcome): string {
  return `suite ${name}, ${night}${shard ? `, shard ${shard.number} of ${shard.count}` : ''}`;
}

/** `raft register / kill: recoveryMs 102 → 400, worse` */
export function changeText({ cell, name, from, to, isWorse }: CellChange): string {
  const digits = (value: number) => Number(value.toPrecision(3));
  return `${cell}: ${name} ${digits(from)} → ${digits(to)}, ${isWorse ? 'worse' : 'better'}`;
}

/** `24 cells (22 valid, 2 invalid), 480 seeds, 36,000 operations, 1,200 faults in 2 min 40 s …` */
export function sumOf({ cells, totals }: SuiteOutcome): string {
  const words = cells.map((cell) =>
    cell.isAcknowledged ? 'acknowledged' : verdictWord(cell.valid).toLowerCase(),
  );
  const counts = ['valid', 'invalid', 'unknown', 'acknowledged']
    .map((word) => [words.filter((each) => each === word).length, word] as const)
    .filter(([count]) => count > 0)
    .map((pair) => pair.join(' '));
  const { seeds, operations, probes, faults, ownMs } = totals;
  const load = probes === undefined ? plural(operations, 'operation') : plural(probes, 'probe');
  const sums = [plural(seeds, 'seed'), load, plural(faults, 'fault')];
  const own = `in ${duration(ownMs)} of run time`;
  return `${plural(cells.length, 'cell')} (${counts.join(', ')}), ${sums.join(', ')} ${own}`;
}

/** `Needs power. First seen in mon, …` */
export function historyOf({ id }: SuiteFailure, outcome: SuiteOutcome): string {
  const tracked = trackedIn(outcome, id);
  return tracked === undefined ? '' : historyText(tracked);
}

/** `acknowledged (a fix is planned). Needs power. …` */
export function statusText(failure: SuiteFailure, outcome: SuiteOutcome): string {
  const why = failure.acknowledged ? ` (${failure.acknowledged})` : '';
  return `${failureLabel(failure)}${why}. ${historyOf(failure, outcome)}`;
}
