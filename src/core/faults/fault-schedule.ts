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
  /** Set for each fault of a line that repeats: the `at` of that line. */
  readonly firstAtS?: number;
}

/** A line with these fields stands for `repeat` faults, which begin `everyS` apart. */
export interface Repetition {
  readonly repeat: number;
  readonly everyS: number;
}

/** The faults that a line stands for. Everything after the parser sees only single faults. */
export function repeatedEntries(entry: ScheduledFault, repetition?: Repetition): ScheduledFault[] {
  if (repetition === undefined) return [entry];
  return Array.from({ length: repetition.repeat }, (_, i) => ({
    ...entry,
    atS: Math.round((entry.atS + i * repetition.everyS) * 1e9) / 1e9,
    firstAtS: entry.atS,
  }));
}

/** Whether the two are the same fault, or repetitions of one line. */
export function areOfSameLine(a: ScheduledFault, b: ScheduledFault): boolean {
  const isAlike = a.line === b.line && a.fault === b.fault && a.on.join() === b.on.join();
  return a === b || (a.firstAtS !== undefined && a.firstAtS === b.firstAtS && isAlike);
}

export interface FaultSchedule {
  /** The value of `--schedule`: a path, or the list itself. */
  readonly file: string;
  readonly faults: readonly ScheduledFault[];
}

/** A schedule without a file, whose text `--schedule` accepts. The repetition applies to every entry. */
export function inlineSchedule(
  entries: readonly (Pick<ScheduledFault, 'atS' | 'forS' | 'fault' | 'on'> &
    Partial<Pick<ScheduledFault, 'settings' | 'texts'>>)[],
  repetition?: Repetition,
): FaultSchedule {
  const repeats = repetition && { repeat: repetition.repeat, every: repetition.everyS };
  const items = entries.map(({ atS, forS, fault, on, settings, texts }) => {
    const more = Object.entries({ ...settings, ...texts, ...repeats }).map(
      ([name, value]) => `, ${name}: ${JSON.stringify(value)}`,
    );
    return `{at: ${atS}, fault: ${fault}, on: ${JSON.stringify(on)}, for: ${forS}${more.join('')}}`;
  });
  return {
    file: `[${items.join(', ')}]`,
    faults: entries.flatMap((entry) =>
      repeatedEntries({ ...entry, settings: entry.settings ?? {}, line: 1 }, repetition),
    ),
  };
}

export function isInlineSchedule(given: string): boolean {
  return /^\s*\[\s*[{\]]/.test(given);
}

/** What messages call an entry of the schedule. */
export function entryLocation({ file }: FaultSchedule, { line, atS, firstAtS }: ScheduledFault): string {
  return isInlineSchedule(file) ? `--schedule, at ${firstAtS ?? atS} s` : `${file}, line ${line}`;
}

/** When the fault is due to be healed. Unlike a sum of seconds, the result can be compared exactly. */
export function scheduledEndNs({ atS, forS }: ScheduledFault): number {
  return Math.round(atS * 1e9) + Math.round(forS * 1e9);
}

export const WAS_SKIPPED = 'was skipped, because its nemesis could not inject it at that time';
