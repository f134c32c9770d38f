/**
 * A program's time zone is UTC, or that of its `TZ`, whatever the machine's zone is. Setting the real `TZ`
 * would apply to all programs, and have no effect in a worker thread.
 */
type Method = (this: Date, ...args: unknown[]) => unknown;

const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const REAL = Object.getOwnPropertyDescriptors(Date.prototype) as Record<
  string,
  { value: Method } | undefined
>;
const { DateTimeFormat } = Intl;
const DAY_MS = 86_400_000;
const TIME_MS_MAX = 8.64e15;
const OFFSETS_MAX = 10_000;

/** Of two dates half a year apart, one is in summer time. */
export function isMachineInUtc(): boolean {
  return [0, 182 * DAY_MS].every((ms) => new Date(1.7e12 + ms).getTimezoneOffset() === 0);
}

const zones = new Map<string, TimeZone>();

export class TimeZone {
  static readonly UTC: TimeZone = new TimeZone('UTC');
  readonly name: string;
  /** At the start of each day that has been looked at. */
  readonly #offsetsMs = new Map<number, number>();
  #format: Intl.DateTimeFormat | undefined;

  /** Undefined unless `TZ` is empty or names a zone of the IANA database. */
  static of(variable: string | undefined): TimeZone | undefined {
    const name = variable?.replace(/^:/, '') ?? '';
    if (/^((Etc\/)?UTC0?)?$/.test(name)) return TimeZone.UTC;
    try {
      if (!zones.has(name))
        zones.set(
          name,
          new TimeZone(new DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone),
        );
    } catch {
      return undefined;
    }
    return zones.get(name);
  }

  private constructor(name: string) {
    this.name = name;
  }

  /** What to add to a time to get what the zone's clocks show. */
  offsetMs(timeMs: number): number {
    if (this === TimeZone.UTC) return 0;
    const day = Math.floor(timeMs / DAY_MS);
    const atStart = this.#offsetAtDay(day);
    return atStart === this.#offsetAtDay(day + 1) ? atStart : this.#lookUp(timeMs);
  }

  #offsetAtDay(day: number): number {
    if (this.#offsetsMs.size > OFFSETS_MAX) this.#offsetsMs.clear();
    if (!this.#offsetsMs.has(day)) this.#offsetsMs.set(day, this.#lookUp(day * DAY_MS));
    return this.#offsetsMs.get(day)!;
  }

  #lookUp(timeMs: number): number {
    if (!(Math.abs(timeMs) <= TIME_MS_MAX)) return 0;
    this.#format ??= new DateTimeFormat('en', { timeZone: this.name, timeZoneName: 'longOffset' });
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+−-])(\d+):(\d+)(?::(\d+))?/.exec(this.#format.format(timeMs)) ?? [];
    return (sign === '+' ? 1000 : -1000) * ((+hours * 60 + +minutes) * 60 + +seconds) + 0;
  }

  /** A clock reading that a change of offset skips or repeats is taken with the offset before the change. */
  toTime(localMs: number): number {
    const [before, after] = [this.offsetMs(localMs - DAY_MS), this.offsetMs(localMs + DAY_MS)];
    const fits = (offsetMs: number) => this.offsetMs(localMs - offsetMs) === offsetMs;
    return localMs - (fits(before) || !fits(after) ? before : after);
  }

  /** `Date.parse`, with a time that names no zone read in this one. */
  parse(text: string): number {
    if (/^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?$/.test(text))
      return this.toTime(Date.parse(`${text}Z`));
    const hasZone = /^[+-]?\d{4,6}(-\d\d){0,2}$|(Z|\b(UTC?|GMT|[ECMP][SD]T))\b|:[\d.]+ ?[+-]\d\d/i.test(text);
    return hasZone || Number.isNaN(Date.parse(text))
      ? Date.parse(text)
      : this.toTime(Date.parse(`${text} UTC`));
  }

  /** The methods of `Date.prototype` that depend on the zone. */
  dateMethods(): Record<string, Method> {
    const zone = this;
    const local = (date: Date): Date => new Date(date.getTime() + zone.offsetMs(date.getTime()));
    const offsetMinutes = (date: Date): number => Math.trunc(zone.offsetMs(date.getTime()) / 60_000);
    const methods: Record<string, Method> = {
      getTimezoneOffset() {
        return Number.isNaN(this.getTime()) ? Number.NaN : 0 - offsetMinutes(this);
      },
    };
    for (const field of FIELDS) {
      const [get, set] = [REAL[`getUTC${field}`]!.value, REAL[`setUTC${field}`]?.value];
      methods[`get${field}`] = function () {
        return get.call(local(this));
      };
      if (set === undefined) continue;
      methods[`set${field}`] = function (...args) {
        return this.setTime(zone.toTime(set.apply(local(this), args) as number));
      };
    }
    const words = (date: Date): string[] => local(date).toUTCString().split(/,? /);
    const dateText = (date: Date): string => {
      const [weekday, day, month, year] = words(date);
      return `${weekday} ${month} ${day} ${year}`;
    };
    const timeText = (date: Date): string => {
      const minutes = Math.abs(offsetMinutes(date));
      const digits = String(Math.floor(minutes / 60) * 100 + (minutes % 60)).padStart(4, '0');
      return `${words(date)[4]} GMT${offsetMinutes(date) < 0 ? '-' : '+'}${digits} (${longName(zone, date)})`;
    };
    const texts = { toDateString: [dateText], toTimeString: [timeText], toString: [dateText, timeText] };
    for (const [name, parts] of Object.entries(texts))
      methods[name] = function () {
        return Number.isNaN(this.getTime()) ? 'Invalid Date' : parts.map((part) => part(this)).join(' ');
      };
    for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'])
      methods[name] = function (locales, options) {
        return REAL[name]!.value.call(this, locales, zone.asDefault(options));
      };
    return methods;
  }

  /** Formatting options that have this zone, unless they name another. */
  asDefault(options: unknown): Intl.DateTimeFormatOptions {
    const given = options as Intl.DateTimeFormatOptions | undefined;
    return given?.timeZone === undefined ? { ...given, timeZone: this.name } : given;
  }
}

function longName(zone: TimeZone, date: Date): string {
  if (zone === TimeZone.UTC) return 'Coordinated Universal Time';
  const format = new DateTimeFormat('en', { timeZone: zone.name, timeZoneName: 'long' });
  return format.formatToParts(date).at(-1)!.value;
}
