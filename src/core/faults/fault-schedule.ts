/** A user's schedule of faults at fixed times. */

/** One entry of a schedule: which fault is injected when, and for how long. */
export interface ScheduledFault {
  /** Seconds since the start of the load. */
  readonly atS: number;
  readonly forS: number;
  /** A nemesis, or one of the operations that start its faults. */
  readonly fault: string;
  /** Nodes or victim selectors; if empty, the nemesis chooses. */
  readonly on: readonly string[];
  /** Further fixed parameters, named as in `Nemesis.settings` or `Nemesis.parameters`. */
  readonly settings: Readonly<Record<string, number>>;
  /** Those that are not plain numbers, such as `2s`; the names in a list are joined by `+`. */
  readonly texts?: Readonly<Record<string, string>>;
  /** Its line in the file. */
  readonly line: number;
}

export interface FaultSchedule {
  /** The value of `--schedule`: a path, or the list itself. */
  readonly file: string;
  readonly faults: readonly ScheduledFault[];
}

/** A schedule without a file, whose text `--schedule` accepts. */
export function inlineSchedule(
  entries: readonly (Pick<ScheduledFault, 'atS' | 'forS' | 'fault' | 'on'> &
    Partial<Pick<ScheduledFault, 'settings' | 'texts'>>)[],
): FaultSchedule {
  const items = entries.map(({ atS, forS, fault, on, settings, texts }) => {
    const more = Object.entries({ ...settings, ...texts }).map(
      ([name, value]) => `, ${name}: ${JSON.stringify(value)}`,
    );
    return `{at: ${atS}, fault: ${fault}, on: ${JSON.stringify(on)}, for: ${forS}${more.join('')}}`;
  });
  return {
    file: `[${items.join(', ')}]`,
    faults: entries.map((entry) => ({ ...entry, settings: entry.settings ?? {}, line: 1 })),
  };
}

export function isInlineSchedule(given: string): boolean {
  return /^\s*\[\s*[{\]]/.test(given);
}

/** What messages call an entry of the schedule. */
export function entryLocation({ file }: FaultSchedule, { line, atS }: ScheduledFault): string {
  return isInlineSchedule(file) ? `--schedule, at ${atS} s` : `${file}, line ${line}`;
}

/** When the fault is due to be healed. Unlike a sum of seconds, the result can be compared exactly. */
export function scheduledEndNs({ atS, forS }: ScheduledFault): number {
  return Math.round(atS * 1e9) + Math.round(forS * 1e9);
}

export const WAS_SKIPPED = 'was skipped, because its nemesis could not inject it at that time';
