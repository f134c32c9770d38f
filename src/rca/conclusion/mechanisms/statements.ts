/** What a diagnosis needs to know about a request and its outcome, whatever its protocol. */
import type { Call as DecodedCall } from '../../../protocols/call.ts';
import type { Access } from '../../../protocols/facts.ts';
import type { Message } from '../../steps/messages.ts';
import { type RedisDetails, redisStatement } from './redis-statement.ts';
import { type SqlDetails, sqlStatement } from './sql-statement.ts';

export interface Statement extends Pick<Access, 'kind' | 'change'>, SqlDetails, RedisDetails {
  /** `other` is a message that is no decoded call. */
  readonly protocol: 'sql' | 'redis' | 'http' | 'file' | 'other';
  /** The first word of the SQL, the Redis command or the HTTP method, in uppercase. */
  readonly command?: string | undefined;
  /** The request as a sentence quotes it. SQL has its parameters filled in. */
  readonly text: string;
  /** The table, the key or the path. */
  readonly resource: string;
  /** The part of the statement that may contain a client's value. */
  readonly data: string;
  /** The part of the reply that may contain a client's value. */
  readonly returned?: string;
  /** The first condition of a WHERE clause, if that is an equality, or the field of a Redis hash. */
  readonly row?: { readonly column: string; readonly value: string } | undefined;
  /** The reply is an error. */
  readonly isRejected?: boolean;
  /** The reply says that the write changed nothing. */
  readonly isVoid?: boolean;
  /** The reply counts no rows, keys or elements. */
  readonly isZero?: boolean;
  readonly isFarewell?: boolean | undefined;
  /** See `Frame`. A notification or a farewell is no call either, but its meaning is known. */
  readonly isOpaque?: boolean | undefined;
}

export function statementOf({
  call,
  session,
  title,
  body,
  isFarewell,
  isOpaque,
  response,
}: Message): Statement {
  const text = `${title} ${body}`.replaceAll(' ⏎', '').trim();
  if (call?.protocol === 'http') return { ...httpStatement(call, text), returned: response?.body ?? '' };
  if (call?.protocol === 'redis') return redisStatement(call, text);
  if (call !== undefined) return sqlStatement(call, text.replace(`[${session}] `, ''));
  return { protocol: 'other', kind: 'other', text, resource: '', data: body, isFarewell, isOpaque };
}

function httpStatement({ command, facts, httpResponse }: DecodedCall, text: string): Statement {
  const resource = facts.writes[0] ?? facts.reads[0] ?? '';
  const isRead = facts.kind === 'read';
  const status = httpResponse?.status ?? 0;
  return {
    protocol: 'http',
    kind: isRead ? 'read' : 'write',
    command,
    text,
    resource,
    data: text,
    change: facts.change,
    isRejected: status >= 400 && !(isRead && status === 404),
  };
}
