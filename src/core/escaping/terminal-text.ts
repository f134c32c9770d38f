/**
 * Escapes text for terminals and CI logs. Keys, operation names, errors and file names come from the system
 * under test or from a stored file, and must not move the cursor or issue a command to the CI runner.
 */

/** Control characters other than newline and tab, line separators, and bidirectional overrides. */
const CONTROL = /(?![\n\t])[\p{Cc}\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;
/** GitHub Actions reads a line as a command if it starts with `::` after any whitespace. */
const LINE_COMMAND = /^([^\S\n]*):(?=:)/gm;
/** GitHub Actions, Azure Pipelines and TeamCity recognize these anywhere in a line. */
const INLINE_COMMAND = /#(?=#(?:vso|teamcity)?\[)/gi;

function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** Text that prints as itself, on one or more lines. Escapes use JSON's notation. Idempotent. */
export function terminalText(text: string): string {
  return terminalJson(text.replaceAll('\r\n', '\n')).replace(LINE_COMMAND, '$1\\u003a');
}

/** Like `terminalText`, but a newline is shown as `\n`, so that the text cannot imitate other output. */
export function terminalLine(text: string): string {
  return terminalText(text.replaceAll('\n', '\\n'));
}

/** Makes the output of `JSON.stringify` safe to print. It parses to the same value. */
export function terminalJson(json: string): string {
  return json.replace(CONTROL, unicodeEscape).replace(INLINE_COMMAND, unicodeEscape);
}
