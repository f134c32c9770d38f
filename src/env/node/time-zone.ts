/**
 * Programs run in UTC whatever the machine's zone is. Setting `TZ` would have no effect in a worker thread.
 */
import type { Patches } from './patches.ts';

type Method = (this: Date, ...args: unknown[]) => unknown;

const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const REAL = Object.getOwnPropertyDescriptors(Date.prototype) as Record<
  string,
  { value: Method } | undefined
>;

/** Of two dates this far apart, one is in summer time. */
const HALF_YEAR_MS = 182 * 86_400_000;

export function pinTimeZone(patches: Patches): void {
  if ([0, HALF_YEAR_MS].every((ms) => new Date(1.7e12 + ms).getTimezoneOffset() === 0)) return;
  const patch = (name: string, method: Method) => patches.set(Date.prototype, name, method);
  for (const verb of ['get', 'set'])
    for (const field of FIELDS) {
      const utc = REAL[`${verb}UTC${field}`];
      if (utc !== undefined) patch(verb + field, utc.value);
    }
  patch('getTimezoneOffset', () => 0);
  patch('toDateString', formatted(dateText));
  patch('toTimeString', formatted(timeText));
  patch(
    'toString',
    formatted((words) => `${dateText(words)} ${timeText(words)}`),
  );
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'])
    patch(name, function (locales, options) {
      return REAL[name]!.value.call(this, locales, { timeZone: 'UTC', ...(options as object) });
    });
}

function formatted(format: (words: readonly string[]) => string): Method {
  return function () {
    return Number.isNaN(this.getTime()) ? 'Invalid Date' : format(this.toUTCString().split(/,? /));
  };
}

function dateText([weekday, day, month, year]: readonly string[]): string {
  return `${weekday} ${month} ${day} ${year}`;
}

function timeText(words: readonly string[]): string {
  return `${words[4]} GMT+0000 (Coordinated Universal Time)`;
}

/** `Date.parse`, with a time that names no zone read as UTC. */
export function parseAsUtc(text: string): number {
  if (/^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?$/.test(text)) return Date.parse(`${text}Z`);
  const hasZone = /^[+-]?\d{4,6}(-\d\d){0,2}$|(Z|\b(UTC?|GMT|[ECMP][SD]T))\b|:[\d.]+ ?[+-]\d\d/i.test(text);
  return Date.parse(hasZone || Number.isNaN(Date.parse(text)) ? text : `${text} UTC`);
}
