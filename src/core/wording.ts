/** Formats the counts, lists and long texts that messages of every layer contain. */

const MINUTE_S = 60;

/** `1,234,567` */
export function grouped(count: number): string {
  return Math.round(count)
    .toString()
    .replace(/\B(?=(\d{3})+$)/g, ',');
}

/** `0.42 s`, `12.3 s`, `4 min 05 s` */
export function duration(ms: number): string {
  const seconds = ms / 1000;
  if (seconds < 1) return `${seconds.toFixed(2)} s`;
  if (seconds < 2 * MINUTE_S) return `${seconds.toFixed(1)} s`;
  const rest = String(Math.floor(seconds % MINUTE_S)).padStart(2, '0');
  return `${grouped(Math.floor(seconds / MINUTE_S))} min ${rest} s`;
}

/** A time within a run, such as `0.546 s`, with the precision that witnesses and steps have. */
export function moment(atMs: number): string {
  return `${(atMs / 1000).toFixed(3)} s`;
}

/** `1 key`, `41 keys`. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** `a, b and c`. */
export function listed(items: readonly unknown[], ifEmpty = ''): string {
  if (items.length === 0) return ifEmpty;
  return items.length === 1 ? `${items[0]}` : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/** The first `charsMax` characters of the text. An ellipsis follows if the text has more. */
export function clipped(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : `${text.slice(0, charsMax)}…`;
}

/** Like `clipped`, but the ellipsis counts as one of the characters. */
export function clippedToFit(text: string, charsMax: number): string {
  return text.length <= charsMax ? text : clipped(text, charsMax - 1);
}
