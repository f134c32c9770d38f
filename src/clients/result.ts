/**
 * Finds an operation's result in a response. A value that is not an integer is passed on as it is, so that
 * the checkers see corrupted data.
 */
import { nearest } from '../core/nearest.ts';
import type { ResultKind } from './contracts.ts';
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
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Throws `Unexpected` if the response lacks a field of the path. */
export function valueAt(path: string, { body, headers }: Response): unknown {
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
  if (isObject(value) && Object.hasOwn(value, name)) return follow(value[name], rest);
  const known = isObject(value) ? Object.keys(value) : [];
  const near = nearest(name, known);
  const listed = known.length === 0 ? '' : `; it has ${known.slice(0, FIELDS_SHOWN_MAX).join(', ')}`;
  const message = `the response has no ${noun} "${name}"${near ? `; did you mean "${near}"?` : listed}`;
  throw new Unexpected(message, noun === 'field' && !near ? { missingField: name } : {});
}

/** The only item of a list, such as the one row of a query. Null if there is none. */
export function single(value: unknown): unknown {
  return Array.isArray(value) && value.length <= 1 ? single(value[0] ?? null) : value;
}

/** The result of a key that was never written. */
export function initialResult(kind: ResultKind): unknown {
  if (kind === 'counter') return 0;
  return kind === 'elements' || kind === 'effects' ? [] : null;
}

export function resultOf(kind: ResultKind, step: Step, response: Response, variables: Variables): unknown {
  const found = selected(kind, step, response, variables);
  if (found === null) return initialResult(kind);
  if (kind === 'balances') return balancesOf(found);
  if (kind === 'effects' && isObject(found)) return Object.entries(found).map(integers);
  if (kind === 'list' && single(found) === null) return null;
  if (kind === 'elements' || kind === 'effects' || kind === 'list') return integers(itemsOf(found));
  const value = single(found);
  if (kind === 'message' && Array.isArray(value))
    throw new Unexpected(`the response has ${value.length} messages, but a dequeue must take only one`);
  return value === null ? initialResult(kind) : integers(value);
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

/** The checker needs the total and the number of accounts, so balances are numbered by their position. */
function balancesOf(value: unknown): unknown {
  const balances = isObject(value) ? Object.values(value) : (itemsOf(value) as unknown[]);
  return Object.fromEntries(balances.map((balance, account) => [account, integers(balance)]));
}

function integers(value: unknown): unknown {
  return mapLeaves(value, (each) =>
    typeof each === 'string' && /^\s*-?\d{1,15}(\.0+)?\s*$/.test(each) ? Number(each) : each,
  );
}

function mapLeaves(value: unknown, map: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => mapLeaves(each, map));
  return value === null ? null : map(value);
}
