/**
 * Names the kind of event that a log line reports, so that lines that differ only in values compare equal.
 */
import { parseLogEvent } from './log-event.ts';

const CHARACTERS_MAX = 200;
const WORDS_MAX = 6;

/**
 * For an `Env` program, the name of the event. For free text, its first words without digits, in lower case:
 * `12:00:01 Node n2 became leader` is `node-became-leader`.
 */
export function logEventName(text: string, wordsMax = WORDS_MAX): string {
  // The name of a simulated event is read without its fields, because a search names every line.
  const name = text.startsWith('{') ? parseLogEvent(text)?.name : /^[^\s{]+(?= \{)/.exec(text)?.[0];
  if (name !== undefined && !/\d/.test(name)) return name;
  const words =
    text
      .slice(0, CHARACTERS_MAX)
      .toLowerCase()
      .match(/\b[a-z_]+\b/g) ?? [];
  return words.slice(0, wordsMax).join('-');
}
