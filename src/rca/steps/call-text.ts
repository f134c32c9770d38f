/** Shows decoded calls and their outcomes as text: queries as SQL, results as rows, commands as words. */
import type {
  Call,
  CallError,
  HttpMessage,
  Outcome,
  RedisValue,
  SqlResult,
  Value,
} from '../../protocols/call.ts';
import type { RedisFacts } from '../../protocols/redis-facts.ts';
import { isRedisError } from '../../protocols/resp.ts';
import { sqlFacts } from '../../protocols/sql/sql-facts.ts';
import { joinedTokens, type SqlDialect } from '../../protocols/sql/tokens.ts';
import { byteCount } from './draft.ts';
import { limited, payloadText } from './payload.ts';

const ROWS_MAX = 20;
/** Leaves room for the parameters within the limit of a body. */
const STATEMENT_LENGTH_MAX = 700;
/** Reports are shared. The pattern applies to text, because such a statement may be inside a string. */
const SQL_CREDENTIAL =
  /(\bPASSWORD\s+(?=E?'|\$)|IDENTIFIED (?:BY|WITH|VIA) |(?:^SET |; ?SET |MASTER_|SOURCE_)PASSWORD).*/is;
const ROUTINE_HEADER =
  /^(host|connection|keep-alive|upgrade|date|user-agent|te|origin|(content|transfer|accept|sec)(-.*)?)$/;
const QUEUED: Outcome = { value: Buffer.from('QUEUED') };

/** The statement on one line, without comments and passwords. `values` replace its placeholders. */
export function sqlText({ text, protocol }: Call, values: readonly string[] = []): string {
  const { tokens } = sqlFacts(text, protocol as SqlDialect);
  const line = joinedTokens(tokens, (token) => values[token.parameter ?? -1] ?? token.text);
  return payloadText(Buffer.from(line.replace(SQL_CREDENTIAL, '$1…')));
}

export interface RequestText {
  readonly text: string;
  /** The number of characters at the end of `text` that show the parameters. */
  readonly parametersLength?: number;
}

export function sqlRequestText(call: Call): RequestText {
  const sql = sqlText(call);
  if (call.command !== 'query') return { text: `${call.command} ${sql}`.trim() };
  if (sql === '') return { text: call.facts.kind === 'write' ? '(unknown statement)' : '(empty query)' };
  if (call.parameters.length === 0 || SQL_CREDENTIAL.test(call.text)) return { text: sql };
  const half = STATEMENT_LENGTH_MAX / 2;
  const short = sql.length > STATEMENT_LENGTH_MAX ? `${sql.slice(0, half)}…${sql.slice(-half)}` : sql;
  const text = limited(`${short} [${call.parameters.map(sqlValueText).join(', ')}]`);
  return { text, parametersLength: text.length - short.length };
}

export function sqlValueText(value: Value): string {
  return value === null ? 'NULL' : payloadText(value) || "''";
}

export function sqlReplyText({ outcome, facts }: Call): string {
  const { results = [], error, isSkipped } = outcome ?? {};
  const parts = results.map((result) => resultText(result, facts.writes.length > 0));
  if (error !== undefined) parts.push(`${isSkipped ? 'skipped after ' : ''}${sqlErrorText(error)}`);
  return limited(parts.join('; ')) || 'ready';
}

export function sqlErrorText({ severity = 'ERROR', code, message }: CallError): string {
  return payloadText(Buffer.from(`${severity} ${code}: ${message}`));
}

function resultText({ tag, count, rows }: SqlResult, isWrite: boolean): string {
  const shown = (rows ?? []).map((row, i) => (i < ROWS_MAX ? `(${row.map(sqlValueText).join(', ')})` : '…'));
  if (tag !== undefined && !tag.startsWith('SELECT '))
    return [payloadText(Buffer.from(tag)), ...shown].join(' ');
  if (rows !== undefined) return shown.join(' ') || 'no rows';
  return isWrite ? `${count} ${count === 1 ? 'row' : 'rows'} affected` : 'OK';
}

/** The source of a script would hide its arguments, so an outline such as `{LPOP a; SET b}` replaces it. */
export function redisRequestText({ command, parameters, facts }: Call): string {
  const commands = (facts as RedisFacts).script?.map((each) => `${each.command} ${each.key ?? '…'}`);
  const words = [Buffer.from(command), ...parameters];
  if (commands !== undefined) words[1] = Buffer.from(`{${[...new Set(commands)].join('; ')}}`);
  return limited(words.map(redisValueText).join(' '));
}

/** The reply to the command itself. The result of a queued command is part of the reply to EXEC. */
export function directOutcome(call: Call): Outcome | undefined {
  const { begin, end } = call.transaction ?? {};
  return Array.isArray(end?.outcome?.value) && call !== begin && call !== end ? QUEUED : call.outcome;
}

export function redisValueText(value: RedisValue): string {
  if (value === null) return '(nil)';
  if (value instanceof Uint8Array) return payloadText(value) || '""';
  if (isRedisError(value)) return payloadText(Buffer.from(`${value.code} ${value.message}`));
  return `[${limited(value.map(redisValueText).join(', '))}]`;
}

export function httpBodyText({ headers }: HttpMessage, data: Uint8Array): string {
  const encoding = headers.get('content-encoding');
  return encoding === undefined || data.length === 0
    ? payloadText(data)
    : `(${encoding}, ${byteCount(data.length)})`;
}

export function notableHeaders({ headers, status }: HttpMessage): string[] {
  return [...headers]
    .filter(([name]) => (status === undefined ? !ROUTINE_HEADER.test(name) : name === 'location'))
    .map(([name, value]) => `[${name}: ${value}]`);
}
