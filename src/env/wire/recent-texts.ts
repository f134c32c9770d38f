/**
 * Keys and names come again and again. A recent string of the same bytes costs less than a new one, and a map
 * finds it sooner: it has its hash already, and is the very string that is there.
 */
import { textOfUtf8 } from './utf8.ts';

const SHORT_MAX = 24;
const SLOTS_MIN = 1 << 8;
const SLOTS_MAX = 1 << 16;
/** After so many misses for each slot there are so many times the slots. */
const GROWTH = 16;

export class RecentTexts {
  #texts = new Array<string>(SLOTS_MIN).fill('');
  #misses = 0;

  /** The text that `bytes[start, end)` are in UTF-8. */
  of(bytes: Uint8Array, start: number, end: number): string {
    if (end - start > SHORT_MAX) return textOfUtf8(bytes, start, end);
    const texts = this.#texts;
    let hash = 0;
    for (let i = start; i < end; i++) hash = (Math.imul(hash, 31) + bytes[i]!) | 0;
    const slot = (hash ^ (hash >>> 16)) & (texts.length - 1);
    const known = texts[slot]!;
    if (known.length === end - start && sameAscii(known, bytes, start)) return known;
    const text = textOfUtf8(bytes, start, end);
    texts[slot] = text;
    if (texts.length < SLOTS_MAX && ++this.#misses > GROWTH * texts.length)
      this.#texts = new Array<string>(GROWTH * texts.length).fill('');
    return text;
  }
}

function sameAscii(text: string, bytes: Uint8Array, at: number): boolean {
  for (let i = 0; i < text.length; i++) {
    const code = bytes[at + i]!;
    // From 0x80 on a byte is only a part of a character.
    if (code >= 0x80 || text.charCodeAt(i) !== code) return false;
  }
  return true;
}
