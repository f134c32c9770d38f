/**
 * Time zones as POSIX `TZ` rules (IEEE Std 1003.1-2017, section 8.3), such as `CET-1CEST,M3.5.0,M10.5.0/3`. A
 * name such as Europe/Berlin would depend on each machine's time zone database, and replicas that disagree on
 * a due time would diverge. A schedule therefore carries the rules, which are the last line of the zone's
 * file in /usr/share/zoneinfo.
 */
const DAY_S = 86_400;
const YEAR_S = 366 * DAY_S;
/** Default time of day of a transition. */
const TRANSITION_S = 2 * 3600;

/** A transition: its Unix time in seconds, and the UTC offsets before and after it. */
export interface Transition {
  readonly atS: number;
  readonly beforeS: number;
  readonly afterS: number;
}

interface Rule {
  readonly dayOf: (year: number) => number;
  readonly timeS: number;
}

export interface Zone {
  readonly standardS: number;
  readonly dst: { readonly offsetS: number; readonly begins: Rule; readonly ends: Rule } | null;
}

const NAME = '([a-z]{3,}|<[-+a-z0-9]+>)';
const TIME = '([-+]?\\d{1,3}(?::\\d{2}){0,2})';
const ZONE = new RegExp(`^${NAME}${TIME}(?:${NAME}${TIME}?(?:,([^,]+),([^,]+))?)?$`, 'i');
const RULE = new RegExp(`^(?:M(\\d+)\\.(\\d)\\.(\\d)|J(\\d+)|(\\d+))(?:/${TIME})?$`);
/** The conventional default when the rules are omitted: those of the United States. */
const DEFAULT_RULES = ['M3.2.0', 'M11.1.0'] as const;

/** Returns an error message if the zone is invalid. */
export function parseZone(text: string): Zone | string {
  const [, , west, dst, dstWest, begins, ends] = ZONE.exec(text === 'UTC' ? 'UTC0' : text) ?? [];
  if (west === undefined)
    return `"${text}" is not a valid time zone; give POSIX TZ rules, such as CET-1CEST,M3.5.0,M10.5.0/3, or UTC`;
  const standardS = -secondsOf(west);
  if (dst === undefined) return { standardS, dst: null };
  const offsetS = dstWest === undefined ? standardS + 3600 : -secondsOf(dstWest);
  const rules = [begins ?? DEFAULT_RULES[0], ends ?? DEFAULT_RULES[1]].map(parseRule);
  const invalid = rules.indexOf(undefined);
  if (invalid >= 0) return `"${text}": "${[begins, ends][invalid]}" is not a valid transition date`;
  return { standardS, dst: { offsetS, begins: rules[0]!, ends: rules[1]! } };
}

/** `1`, `-3:30`, `+2:00:05`. */
function secondsOf(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.replace(/^[-+]/, '').split(':').map(Number);
  const amount = 3600 * hours + 60 * minutes + seconds;
  return text.startsWith('-') ? -amount : amount;
}

/** The rule's `dayOf` returns days since 1970. */
function parseRule(text: string): Rule | undefined {
  const [, month, week, weekday, julian, ordinal, time] = RULE.exec(text) ?? [];
  const timeS = time === undefined ? TRANSITION_S : secondsOf(time);
  if (month !== undefined) {
    const [m, w, d] = [Number(month), Number(week), Number(weekday)];
    const fits = m >= 1 && m <= 12 && w >= 1 && w <= 5 && d <= 6;
    return fits ? { timeS, dayOf: (year) => weekdayOf(year, m, { week: w, weekday: d }) } : undefined;
  }
  if (ordinal !== undefined) return { timeS, dayOf: (year) => dayOf(year, 1, 1) + Number(ordinal) };
  if (julian === undefined) return undefined;
  // `Jn` days do not count 29 February.
  const count = Number(julian) - 1;
  return { timeS, dayOf: (year) => dayOf(year, 1, 1) + count + (count >= 59 && isLeap(year) ? 1 : 0) };
}

function dayOf(year: number, month: number, day: number): number {
  return Date.UTC(year, month - 1, day) / 1000 / DAY_S;
}

function isLeap(year: number): boolean {
  return dayOf(year, 3, 1) - dayOf(year, 2, 1) === 29;
}

/** The nth occurrence of a weekday in the month; week 5 means the last. */
function weekdayOf(year: number, month: number, at: { week: number; weekday: number }): number {
  const first = dayOf(year, month, 1);
  const next = dayOf(year, month + 1, 1);
  const firstWeekday = new Date(first * DAY_S * 1000).getUTCDay();
  const day = first + ((at.weekday - firstWeekday + 7) % 7) + 7 * (at.week - 1);
  return day < next ? day : day - 7;
}

/** The last transition at or before `atS` and the first after it. Null without daylight saving time. */
export function transitionsAround(
  { standardS, dst }: Zone,
  atS: number,
): readonly [Transition, Transition] | null {
  if (dst === null) return null;
  const year = new Date(atS * 1000).getUTCFullYear();
  const transitions: Transition[] = [];
  for (const each of [year - 1, year, year + 1]) {
    const begin = DAY_S * dst.begins.dayOf(each) + dst.begins.timeS - standardS;
    const end = DAY_S * dst.ends.dayOf(each) + dst.ends.timeS - dst.offsetS;
    transitions.push({ atS: begin, beforeS: standardS, afterS: dst.offsetS });
    transitions.push({ atS: end, beforeS: dst.offsetS, afterS: standardS });
  }
  transitions.sort((a, b) => a.atS - b.atS);
  const next = transitions.findIndex((transition) => transition.atS > atS && transition.atS <= atS + YEAR_S);
  return next < 1 ? null : [transitions[next - 1]!, transitions[next]!];
}
