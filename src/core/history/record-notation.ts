/** Words the operations of `src/core/resources.ts` as their witnesses do: by resource, id and marks. */
import type { History } from './history.ts';
import type { Key } from './op.ts';

/** An operation in the terms of its workload, in place of its key and its JSON values. */
export interface OperationWording {
  /** What the operation is about: `/notes id 7`. */
  readonly subject: string;
  /** What follows the name of the function: `/notes id 7 with title #2`. */
  readonly argument: string;
  /** What an `ok` completion adds, such as `not found`. It may be empty. */
  readonly result: string;
}

const LISTED_MAX = 4;

/** The first id of each key, among the first `length` events of a history. */
export interface KnownIds {
  length: number;
  readonly byKey: Map<Key | undefined, string>;
}

/** Undefined if the invocation names no resource. A stored history may have values of any form. */
export function recordWording(history: History, op: number, known: KnownIds): OperationWording | undefined {
  const request = properties(history.valueAt(op));
  const { resource } = request;
  if (typeof resource !== 'string') return undefined;
  const [key, completion] = [history.keyAt(op), history.pairOf(op)];
  const response = properties(completion < 0 ? null : history.valueAt(completion));
  const isOk = history.outcomeOf(op) === 'ok';
  if (key === undefined)
    return { subject: resource, argument: resource, result: isOk ? listedRecords(response.records) : '' };
  const id = typeof response.id === 'string' ? response.id : firstId(history, key, known);
  const subject = id === undefined ? resource : `${resource} id ${id}`;
  const written = markedFields(request.fields);
  const { version } = properties(response.ifMatch);
  const condition = typeof version === 'string' ? ` if its version is ${version}` : '';
  const seen = response.fields === null ? 'not found' : markedFields(response.fields);
  return {
    subject,
    argument: `${subject}${written && ` with ${written}`}${condition}`,
    result: isOk && written === '' ? seen : '',
  };
}

function properties(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

/** An operation that timed out has no id of its own, but another operation on its record may have one. */
function firstId(history: History, key: Key, known: KnownIds): string | undefined {
  for (; known.length < history.length; known.length++) {
    const { id } = properties(history.valueAt(known.length));
    const owner = history.keyAt(known.length);
    if (typeof id === 'string' && !known.byKey.has(owner)) known.byKey.set(owner, id);
  }
  return known.byKey.get(key);
}

function unquoted(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function markedFields(fields: unknown): string {
  return Object.entries(properties(fields))
    .map(([name, value]) => `${name} ${typeof value === 'number' ? '#' : ''}${unquoted(value)}`)
    .join(', ');
}

function listedRecords(records: unknown): string {
  if (!Array.isArray(records)) return '';
  const entries = records.slice(0, LISTED_MAX).map((record) => {
    const { id, fields } = properties(record);
    const marks = markedFields(fields);
    return `id ${unquoted(id)}${marks && ` with ${marks}`}`;
  });
  if (records.length > LISTED_MAX) return `${records.length} records: ${entries.join('; ')}; …`;
  return entries.join('; ') || 'no records';
}
