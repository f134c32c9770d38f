/** Some characters cannot appear in XML at all, even escaped. */

const FORBIDDEN = /[^\t\n\r\u{20}-\u{D7FF}\u{E000}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu;

/** Replaces each such character with a placeholder. */
export function knownToXml(text: string): string {
  return text.replace(FORBIDDEN, '\u{FFFD}');
}
