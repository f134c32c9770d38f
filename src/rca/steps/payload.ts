/** Shows the data of a message or a file as one line of text. */

import { clipped } from '../../core/wording.ts';
import { byteCount } from './draft.ts';

const TEXT_BYTES_MAX = 1000;
const HEX_BYTES_MAX = 48;
/** Data with less text than this is shown in hexadecimal. */
const TEXT_RATIO_MIN = 0.4;
const UNPRINTABLE = /(?:(?![\n\r\t])[\p{Cc}\ufffd])+/gu;
const RESP_COMMAND = /^(?:\*\d+\r\n(?:\$\d+\r\n[^\r]*\r\n)+)+/;

/** Its start, or its end. Line breaks become `⏎`, and runs of other control characters `·`. */
export function payloadText(data: Uint8Array, part: 'start' | 'end' = 'start'): string {
  const cut = (count: number) => (part === 'start' ? data.subarray(0, count) : data.subarray(-count));
  const marked = (text: string, count: number) => {
    if (data.length <= count) return text;
    return part === 'start' ? `${text}… (${byteCount(data.length)})` : `…${text}`;
  };
  const text = new TextDecoder().decode(cut(TEXT_BYTES_MAX));
  const printable = text.replace(UNPRINTABLE, '');
  if (printable.length < text.length * TEXT_RATIO_MIN || (printable !== text && !/[\w ]{3}/.test(text))) {
    const digits = Array.from(cut(HEX_BYTES_MAX), (byte) => byte.toString(16).padStart(2, '0'));
    return marked(`0x${digits.join('')}`, HEX_BYTES_MAX);
  }
  const words = text.replace(RESP_COMMAND, (commands) =>
    commands.replace(/(?:\r\n)?\*\d+\r\n\$\d+\r\n/g, '\n').replace(/\r\n\$\d+\r\n/g, ' '),
  );
  const line = words
    .trim()
    .replace(UNPRINTABLE, '·')
    .replace(/\r?\n\s*/g, ' ⏎ ')
    .replace(/[\r\t]/g, ' ');
  return marked(line, TEXT_BYTES_MAX);
}

/** False if a result of `payloadText` or `limited` may not show all of its data. */
export function isWholeText(text: string): boolean {
  return !text.includes('…') && !text.startsWith('0x');
}

/** Limits a text that is joined from many payloads. */
export function limited(text: string): string {
  return clipped(text, TEXT_BYTES_MAX);
}

export function concatenated(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}
