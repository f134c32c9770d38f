/**
 * The names that release 0.3.0 gave to requests. Stored faults wait for these names, so the rules here must
 * never change, although they leave some comments and values in a name.
 */
import type { Call } from './call.ts';
import { cachedByText } from './text-cache.ts';

const SQL_BYTES_MAX = 1000;
const NAME_CHARACTERS_MAX = 90;
const COMMENT = /\/\*.*?\*\/|--[^\n]*/gs;
const VALUE = /'(?:[^'\\]|\\.|'')*(?:'|$)|\$(\w*)\$.*?(?:\$\1\$|$)|(?<!\w)[$-]?\d[\w.]*/gs;
const VALUE_LIST = /\?(?:\s*,\s*\?)+/g;
const WRITE =
  /(?<!FOR |KEY )\b(?:INSERT(?: IGNORE)? INTO|REPLACE INTO|MERGE INTO|UPDATE|DELETE FROM) [\w."`]+/i;
const COMMIT = /(?:^|; ?)(?:COMMIT|END)\b/i;
const ROLLBACK = /^(?:ROLLBACK|ABORT)\b(?! TO)/i;
const REDIS_SCRIPT = /^(EVAL|FCALL)/;
const KEY_PREFIX = /^[A-Za-z_.-]{1,24}(?=:|$)/;

const strippedSql = cachedByText((sql) =>
  Buffer.from(sql)
    .toString('latin1', 0, SQL_BYTES_MAX)
    .replace(VALUE, '?')
    .replace(COMMENT, ' ')
    .replace(VALUE_LIST, '?')
    .replace(/[^!-~]+/g, ' ')
    .trim(),
);

/** Takes the requests of one connection, in order. */
export class FormerNamer {
  /** The latest write since a transaction last ended, such as `UPDATE accounts`. */
  #write: string | undefined;

  nextName(call: Call): string {
    if (call.isControl || call.protocol === 'http') return call.name;
    return call.protocol === 'redis' ? redisName(call) : this.#sqlName(strippedSql(call.text));
  }

  #sqlName(text: string): string {
    const [earlier, write] = [this.#write, WRITE.exec(text)?.[0]];
    const isCommit = COMMIT.test(text);
    if (isCommit) this.#write = undefined;
    else if (write !== undefined || ROLLBACK.test(text)) this.#write = write;
    if (isCommit && write === undefined && earlier !== undefined) return `COMMIT after ${earlier}`;
    return text.slice(0, NAME_CHARACTERS_MAX).trim();
  }
}

function redisName({ command, parameters }: Call): string {
  const key = Buffer.from(parameters[REDIS_SCRIPT.test(command) ? 2 : 0] ?? []).toString();
  const prefix = KEY_PREFIX.exec(key)?.[0];
  return prefix === undefined ? command : `${command} ${prefix}${prefix === key ? '' : ':*'}`;
}
