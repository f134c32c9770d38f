/** Pairs the entries of a schedule with the faults that a run injected for them. */
import type { FaultRecord } from '../core/faults/fault-record.ts';
import { entryLocation, type FaultSchedule, type ScheduledFault } from '../core/faults/fault-schedule.ts';

export interface ScheduleOutcome {
  readonly entry: ScheduledFault;
  /** The entry's file, line and fault, as the subject of a message. */
  readonly name: string;
  /** A rolling fault has a record for each step, and a skipped entry has none. */
  readonly records: readonly FaultRecord[];
}

/** The outcomes in time order. An entry whose faults cannot be identified is left out. */
export function scheduleOutcomes(
  schedule: FaultSchedule | undefined,
  faults: readonly FaultRecord[],
): ScheduleOutcome[] {
  if (schedule === undefined) return [];
  const hasIndices = faults.some(({ scheduleIndex }) => scheduleIndex !== undefined);
  const byTime = schedule.faults.toSorted((a, b) => a.atS - b.atS);
  return byTime.flatMap((entry) => {
    const index = schedule.faults.indexOf(entry);
    const records = hasIndices
      ? faults.filter(({ scheduleIndex }) => scheduleIndex === index)
      : recordsByOrder(entry, byTime, faults);
    const name = `${entryLocation(schedule, entry)}: the ${entry.fault} fault`;
    return records === undefined ? [] : [{ entry, name, records }];
  });
}

/** Runs of 0.2.0 and earlier have no indices. Their order suffices if each entry injected one fault. */
function recordsByOrder(
  entry: ScheduledFault,
  byTime: readonly ScheduledFault[],
  faults: readonly FaultRecord[],
): FaultRecord[] | undefined {
  const peers = byTime.filter(({ fault }) => fault === entry.fault);
  const records = faults.filter(({ nemesis, f }) => nemesis === entry.fault || f === entry.fault);
  return records.length === peers.length ? [records[peers.indexOf(entry)]!] : undefined;
}
