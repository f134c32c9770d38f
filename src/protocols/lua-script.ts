/** Finds the Redis commands in the source of a Lua script. */
import { cachedByText } from './text-cache.ts';

export interface ScriptCall {
  readonly command: string;
  /** The first argument: a literal, or an index into the caller's keys. Undefined if it is computed. */
  readonly key: string | number | undefined;
}

const CHARACTERS_MAX = 256 * 1024;
const COMMENT_OR_STRING = /(?:--)?\[(=*)\[.*?(?:\]\1\]|$)|--[^\n]*|"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?/;
/** Any use of the API that may run a command, which `redis.log` does not. */
const API_USE = /\b(?<api>redis|server|_G|loadstring)\b(?!\.(?!p?call\b))/;
const TOKEN = new RegExp(`${COMMENT_OR_STRING.source}|${API_USE.source}`, 'gs');
const LITERAL_CALL =
  /\w+\.p?call\s*\(\s*['"]([\w.]+)['"]\s*(?=[,)])(?:,\s*(?:['"]([^'"\s\\]+)['"]|KEYS\[(\d+)\])\s*[,)])?/y;

/** Undefined unless the source names every command that it may run. */
export const scriptCalls = cachedByText((source): readonly ScriptCall[] | undefined => {
  if (source.length > CHARACTERS_MAX) return undefined;
  const calls = new Map<string, ScriptCall>();
  for (const use of source.matchAll(TOKEN)) {
    if (use.groups!.api === undefined) continue;
    LITERAL_CALL.lastIndex = use.index;
    const [, name, literal, position] = LITERAL_CALL.exec(source) ?? [];
    if (name === undefined) return undefined;
    const call = {
      command: name.toUpperCase(),
      key: position === undefined ? literal : Number(position) - 1,
    };
    calls.set(JSON.stringify(call), call);
  }
  return calls.size === 0 ? undefined : [...calls.values()];
});
