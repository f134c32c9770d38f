/**
 * Reads the events that an `Env` program has logged. The simulator writes `became-leader {"term":3}`, and a
 * real node writes `{"t":1700000000000,"name":"became-leader","term":3}`. Both lines are the same event.
 */
import { isRecord } from './record.ts';

export interface LoggedEvent {
  readonly name: string;
  readonly fields: Readonly<Record<string, unknown>>;
  /** The wall clock of a real node when it wrote the line. */
  readonly wallMs?: number;
}

/** A node has taken a role, or has left its role because it voted or restarted. */
export interface RoleEvent {
  /** Such as `leader`, `candidate` or `follower`. Undefined if the event only ends a role. */
  readonly role: string | undefined;
  /** In digits. */
  readonly term: string | undefined;
  /** The group in which the node has this role; empty unless the node runs several. */
  readonly group: string;
}

const REAL_NODE_PREFIX = '{"t":';
const NAME_FIRST = /^([^\s{]+)(?: (.*))?$/s;
const BECAME = /^became-(\w+)$/;
const ENDS_ROLE: readonly string[] = ['voted', 'recovered', 'journal-recovered'];

/** The free text of another program is an event without fields, named by its first word. */
export function parseLogEvent(text: string): LoggedEvent | undefined {
  if (text.startsWith(REAL_NODE_PREFIX)) {
    const { t, name, ...fields } = parsedObject(text) ?? {};
    if (typeof name !== 'string') return undefined;
    return typeof t === 'number' ? { name, fields, wallMs: t } : { name, fields };
  }
  const [, name, json = '{}'] = NAME_FIRST.exec(text) ?? [];
  return name === undefined ? undefined : { name, fields: parsedObject(json) ?? {} };
}

export function parseRoleEvent(text: string): RoleEvent | undefined {
  // Logs are long, and few of their lines are worth parsing.
  if (!text.includes('became-') && !ENDS_ROLE.some((name) => text.includes(name))) return undefined;
  const { name = '', fields: { term, of } = {} } = parseLogEvent(text) ?? {};
  const role = BECAME.exec(name)?.[1];
  if (role === undefined && !ENDS_ROLE.includes(name)) return undefined;
  return {
    role,
    term: /^\d{1,20}$/.test(String(term)) ? String(term) : undefined,
    group: typeof of === 'string' ? of : '',
  };
}

function parsedObject(json: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(json);
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
