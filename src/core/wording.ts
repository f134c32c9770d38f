/** Formats the counts, lists and long texts that messages of every layer contain. */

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
