/** Escapes untrusted text for Markdown, so that it renders as itself. */
import { visibleText } from '../../core/escaping/visible-text.ts';
import { clipped } from '../../core/wording.ts';

/** A job summary has a size limit, and a value can be arbitrarily long. */
const TEXT_CHARS_MAX = 1000;
const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };

/** One line in which no character has a meaning in Markdown or HTML. Escapes in one pass, so never twice. */
export function inert(text: string): string {
  const line = visibleText(text.replace(/\s+/g, ' ').trimStart());
  return clipped(line, TEXT_CHARS_MAX)
    .replace(/[&<>\\`*_{}[\]()#+!|~@$]/g, (character) => ENTITIES[character] ?? `\\${character}`)
    .replace(/^-|(?<=^\d+)\.(?= |$)/, '\\$&');
}

/** A code block whose fence is longer than any run of backticks in it. */
export function fenced(code: string, language = 'sh'): string {
  const longest = (code.match(/`+/g) ?? []).reduce((max, ticks) => Math.max(max, ticks.length), 2);
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${visibleText(code)}\n${fence}`;
}
