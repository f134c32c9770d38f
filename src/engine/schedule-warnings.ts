/** Warns about the entries of a schedule that a run did not carry out as written. */
import { type FaultRecord, whyIneffective } from '../core/faults/fault-record.ts';
import { type ScheduleOutcome, scheduleOutcomes } from '../run/schedule-outcomes.ts';
import type { RunRecord } from '../run/verdict.ts';
import { duration } from '../text/format.ts';

/** Real injections and heals take time, so a smaller deviation is normal. */
const TOLERANCE_MS = 1000;

export function scheduleWarnings({
  scenario,
  history,
  faults,
}: Pick<RunRecord, 'scenario' | 'history' | 'faults'>): string[] {
  const startMs = history.timeNsAt(0) / 1e6;
  const outcomes = scheduleOutcomes(scenario.schedule, faults);
  const late = outcomes.filter((outcome) => delayMsOf(outcome, startMs) > TOLERANCE_MS);
  return [
    ...outcomes.flatMap((outcome) => effectWarning(outcome, faults) ?? []),
    ...delayWarnings(late, startMs),
  ];
}

function effectWarning(
  { entry, name, records }: ScheduleOutcome,
  faults: readonly FaultRecord[],
): string | undefined {
  const [first] = records;
  if (first === undefined) return `${name} was skipped, because its nemesis could not inject it at that time`;
  if (records.every(({ effectCount }) => effectCount === 0)) {
    const reason = whyIneffective(first);
    return `${name} had no proven effect${reason === undefined ? '' : ` (${reason})`}`;
  }
  const lastedMs = (first.untilMs ?? Infinity) - first.atMs;
  const plannedMs = 1000 * entry.forS;
  // The steps of a rolling fault are short by design, but they share no heal with another entry.
  const sharesHeal = faults.some(
    (other) => !records.includes(other) && other.nemesis === first.nemesis && other.untilMs === first.untilMs,
  );
  if (!sharesHeal || lastedMs >= plannedMs - TOLERANCE_MS) return undefined;
  return `${name} lasted ${duration(lastedMs)} instead of ${duration(plannedMs)}, because the heal of an overlapping fault ended it`;
}

function delayMsOf({ entry, records: [first] }: ScheduleOutcome, startMs: number): number {
  return first === undefined ? 0 : first.atMs - startMs - 1000 * entry.atS;
}

/** One slow injection delays all that follow, so one warning stands for them. */
function delayWarnings([first, ...others]: readonly ScheduleOutcome[], startMs: number): string[] {
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : `, and ${others.length} more also began late`;
  return [
    `${first.name} began ${duration(delayMsOf(first, startMs))} late${more}; ` +
      'a fault waits for the first successful operation, and for earlier injections and heals',
  ];
}
