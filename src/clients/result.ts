/**
 * Finds an operation's result in a response. A value that is not an integer is passed on as it is, so that
 * the checkers see corrupted data.
 */
import { nearest } from '../core/nearest.ts';
import type { ResultKind } from './contracts.ts';
import { ExactNumber, parseExactly } from './exact-number.ts';
import type { Response, Step } from './protocol.ts';
import { fillText, isObject, textOf, type Variables } from './template.ts';

/** The response is not one that the description covers. The operation may have taken effect. */
export class Unexpected extends Error {
  readonly details: UnexpectedDetails;

  constructor(message: string, details: UnexpectedDetails = {}) {
    super(message);
    this.details = details;
  }
}

export interface UnexpectedDetails {
  /** The HTTP status, if that is what was unexpected. */
  readonly status?: number | undefined;
  /** A field that the body lacks, and that resembles none of its fields. */
  readonly missingField?: string;
  /** The response lacks a field, but has a value in a field with a similar name. */
  readonly hasSimilarValue?: boolean;
  /** The responses hold only a part of the result. */
  readonly isPartial?: boolean;
  /** The server has announced a next page, and then rejected the request for it. */
  readonly isPageGone?: boolean;
}

const HEADER = 'header:';
const FIELDS_SHOWN_MAX = 12;

/** JSON, JSON Lines, or else the text itself. An empty text is null. */
export function parseBody(text: string): unknown {
  const trimmed = text.trim();
  if (trimmed === '') return null;
  const whole = parseJson(trimmed);
  if (whole !== undefined) return whole;
  const lines = trimmed.startsWith('{') ? trimmed.split('\n').map(parseJson) : [undefined];
  return lines.includes(undefined) ? text : lines;
}

function parseJson(text: string): unknown {
  // An exception for each item of a long list would be slow.
  if (!/^\s*([[{"\d-]|true|false|null)/.test(text)) return undefined;
  try {
    return parseExactly(text);
  } catch {
    return undefined;
  }
}

export function isBodyPath(path: string | undefined): boolean {
  return path !== undefined && !path.startsWith(HEADER);
}

/** Throws `Unexpected` if the response lacks a field of the path. */
export function valueAt(path: string, { body, headers, named }: Response): unknown {
  const [, source, name = ''] = /^(cookie|input|meta):\s*(.+)/.exec(path) ?? [];
  // A field of a JSON body may have such a name too.
  const isField = isObject(body) && Object.hasOwn(body, path.split(/[.[]/)[0]!);
  if (named && source && !isField) return follow(named[source as 'cookie'], [name], source);
  if (!path.startsWith(HEADER)) return follow(body, path.match(/[^.[\]]+/g) ?? []);
  return follow(headers ?? {}, [path.slice(HEADER.length).trim().toLowerCase()], 'header');
}

/** A name applies to each item of a list. A string that holds JSON is parsed on the way. */
function follow(given: unknown, path: readonly string[], noun = 'field'): unknown {
  const [name, ...rest] = path;
  if (name === undefined) return given;
  const value = typeof given === 'string' ? (parseJson(given) ?? given) : given;
  if (value === null) return null;
  if (name === '*' && typeof value === 'object')
    return Object.values(value).flatMap((each) => follow(each, rest));
  if (Array.isArray(value))
    return /^-?\d+$/.test(name)
      ? follow(value.at(Number(name)) ?? null, rest)
      : value.flatMap((each) => follow(each, path));
  const fields = isObject(value) ? value : {};
  // A name may have dots, as `@odata.nextLink` does, so the longest name is tried first.
  for (let length = path.length; length > 0; length--) {
    const whole = path.slice(0, length).join('.');
    if (Object.hasOwn(fields, whole)) return follow(fields[whole], path.slice(length));
  }
  throw missingName(fields, path, noun);
}

/** Names such as `@odata.count` and `@odata.nextLink` are compared without the part that they share. */
function missingName(
  fields: Readonly<Record<string, unknown>>,
  path: readonly string[],
  noun: string,
): Unexpected {
  const known = Object.keys(fields);
  const isDotted = path.length > 1 && known.some((each) => each.startsWith(`${path[0]}.`));
  const [prefix, name] = isDotted ? [`${path[0]}.`, path.slice(1).join('.')] : ['', path[0]!];
  const endings = known.filter((each) => each.startsWith(prefix)).map((each) => each.slice(prefix.length));
  const near = nearest(name, endings);
  const listed = known.length === 0 ? '' : `; it has ${known.slice(0, FIELDS_SHOWN_MAX).join(', ')}`;
  const message = `the response has no ${noun} "${prefix}${name}"${near ? `; did you mean "${prefix}${near}"?` : listed}`;
  if (near) return new Unexpected(message, { hasSimilarValue: Boolean(fields[prefix + near]) });
  return new Unexpected(message, noun === 'field' ? { missingField: prefix + name } : {});
}

/** The only item of a list, such as the one row of a query. Null if there is none. */
export function single(value: unknown): unknown {
  return Array.isArray(value) && value.length <= 1 ? single(value[0] ?? null) : value;
}

/** The result of a key that was never written. */
export function initialResult(kind: ResultKind): unknown {
  if (kind === 'counter') return 0;
  return kind === 'elements' || kind === 'effects' || kind === 'records' ? [] : null;
}

/** The value for an entry of `save`, or null if the response has none. */
export function savedValue(
  source: NonNullable<Step['save']>[string],
  response: Response,
  variables: Variables,
): unknown {
  if (typeof source === 'string') return single(valueAt(fillText(source, variables), response));
  const { from, pattern } = source;
  const value = from === undefined ? response.text : savedValue(from, response, variables);
  if (value === null) return null;
  for (const each of [value].flat()) {
    const match = new RegExp(pattern).exec(textOf(each));
    if (match !== null) return match[1] ?? match[0];
  }
  throw new Unexpected(`${from === undefined ? 'the response' : `"${from}"`} does not match /${pattern}/`);
}

/** The result in one response. Balances are a list here, since more pages may follow. */
export function resultOf(kind: ResultKind, step: Step, response: Response, variables: Variables): unknown {
  rejectEmptyBody(kind, response);
  if (kind === 'record' || kind === 'records') return recordsIn(kind, step, response, variables);
  const found = selected(kind, step, response, variables);
  if (found === null) return initialResult(kind);
  if (kind === 'balances') return integers(isObject(found) ? Object.values(found) : itemsOf(found));
  if (kind === 'effects' && isObject(found)) return Object.entries(found).map(integers);
  if (kind === 'list' && single(found) === null) return null;
  if (kind === 'elements' || kind === 'effects' || kind === 'list') return integers(itemsOf(found));
  const value = single(found);
  if (kind === 'message' && Array.isArray(value))
    throw new Unexpected(`the response has ${value.length} messages, but a dequeue must take only one`);
  return value === null ? initialResult(kind) : integers(value);
}

/** An empty body does not show that a record is missing. Only the status 204 shows that a list is empty. */
function rejectEmptyBody(kind: ResultKind, { status, body, text }: Response): void {
  if (status === undefined || body !== null || text.trim() !== '') return;
  if (kind === 'record' || (kind === 'records' && status !== 204))
    throw new Unexpected('the body is empty; if that means "not found", add "notFound: { body: null }"');
}

function recordsIn(
  kind: 'record' | 'records',
  { result }: Step,
  response: Response,
  variables: Variables,
): unknown {
  const found = result === undefined ? response.body : valueAt(fillText(result, variables), response);
  if (found === null) return initialResult(kind);
  const records = [found].flat().map((each) => (typeof each === 'string' ? parseJson(each) : each));
  if (!records.every(isObject) || (kind === 'records' && !Array.isArray(found))) {
    const expected = kind === 'record' ? 'a record' : 'a list of records';
    throw new Unexpected(`the result is not ${expected}; give its path with "result"`);
  }
  if (kind === 'records') return records;
  if (records.length > 1) throw new Unexpected(`the response has ${records.length} records, and not one`);
  return records[0] ?? null;
}

function selected(kind: ResultKind, step: Step, response: Response, variables: Variables): unknown {
  const { result, decode, pattern } = step;
  let value = response.body;
  if (result !== undefined) value = valueAt(fillText(result, variables), response);
  else if (response.rows !== undefined) value = onlyColumn(kind, value as readonly Record<string, unknown>[]);
  if (decode !== undefined) value = mapLeaves(value, (each) => Buffer.from(textOf(each), decode).toString());
  if (pattern === undefined || value === null) return value;
  const expression = new RegExp(pattern, 'g');
  const isOneText = !Array.isArray(value);
  return [value].flat().flatMap((each) => {
    const found = [...textOf(each).matchAll(expression)].map((match) => match[1] ?? match[0]);
    // A text without any element is an empty list, and any other mismatch may be corruption.
    return found.length > 0 || (isOneText && (kind === 'elements' || kind === 'effects')) ? found : [each];
  });
}

function onlyColumn(kind: ResultKind, rows: readonly Record<string, unknown>[]): unknown[] {
  const columns = Object.keys(rows[0] ?? {});
  const column = kind === 'balances' && columns.includes('balance') ? 'balance' : columns[0]!;
  if (columns.length > 1 && column !== 'balance')
    throw new Unexpected(`the rows have the columns ${columns.join(', ')}; name one with "result"`);
  return rows.flatMap((row) => row[column] ?? []);
}

/** A text lists its items between spaces, commas or line breaks. */
function itemsOf(value: unknown): unknown {
  if (isObject(value)) return value;
  return [value].flat().flatMap((each) => {
    if (typeof each !== 'string') return [each];
    const parsed = parseJson(each);
    return Array.isArray(parsed) ? parsed : each.split(/[\s,]+/).filter((item) => item !== '');
  });
}

function integers(value: unknown): unknown {
  return mapLeaves(value, (each) =>
    each instanceof ExactNumber || (typeof each === 'string' && /^\s*-?\d{1,15}(\.0+)?\s*$/.test(each))
      ? Number(each)
      : each,
  );
}

function mapLeaves(value: unknown, map: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => mapLeaves(each, map));
  return value === null ? null : map(value);
}
