/** Makes invisible characters in untrusted text visible, for pages and files. */

/** Control characters other than newline and tab, and bidirectional overrides. */
const HIDDEN = /(?![\n\t])[\p{Cc}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;

/** The text with U+FFFD in place of each such character. */
export function visibleText(text: string): string {
  return text.replace(HIDDEN, '\u{FFFD}');
}
