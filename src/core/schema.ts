/**
 * Error messages and common building blocks for valibot, the schema library that validates all structured
 * input. The message of a schema says what a value must be ("a positive number"); `findProblem` turns the
 * library's issues into one sentence with the field's name and its value.
 *
 * Nodes run without npm packages, so nothing that they load may import this module.
 */
import * as v from 'valibot';
import type { Range } from './limits.ts';
import { nearest } from './nearest.ts';
import { DURATION_EXAMPLES, parseDuration } from './quantity.ts';
import { clipped } from './wording.ts';

export type Path = readonly (string | number)[];

export interface Problem {
  /** The offending field. For a missing field, the object that lacks it. */
  readonly path: Path;
  readonly message: string;
  readonly isMissing?: true;
  /** The field is not in the schema. The message then does not name the object that has it. */
  readonly isUnknown?: true;
}

/** Names a field in a message. */
export type FieldNamer = (path: Path) => string;

const QUOTED_CHARS_MAX = 80;

export const text = v.pipe(v.string('a string'), v.minLength(1, 'a non-empty string'));
export const flag = v.boolean('true or false');

export function integerFrom(min: number) {
  const expected = `an integer from ${min}`;
  return v.pipe(
    v.number(expected),
    v.integer(expected),
    v.minValue(min, expected),
    v.maxValue(Number.MAX_SAFE_INTEGER, expected),
  );
}

export function inRange({ min, max, isInteger }: Range) {
  const expected = `${isInteger ? 'an integer' : 'a number'} from ${min} to ${max}`;
  return v.pipe(
    v.number(expected),
    v.check((value) => value >= min && value <= max && (!isInteger || Number.isInteger(value)), expected),
  );
}

export function finiteNumber(expected = 'a number') {
  return v.pipe(v.number(expected), v.finite(expected));
}

/** A duration with a unit, or a number of seconds. `secondsOf` converts a value that conforms. */
export function duration(least: 'above 0' | 'at least 0' | 'at least 1 s') {
  const isLongEnough = (seconds: number): boolean =>
    ({ 'above 0': seconds > 0, 'at least 0': seconds >= 0, 'at least 1 s': seconds >= 1 })[least];
  return v.pipe(
    v.union([v.number(), v.string()], DURATION_EXAMPLES.s),
    v.check((given) => parseDuration(given, 's') !== undefined, DURATION_EXAMPLES.s),
    v.check((given) => isLongEnough(secondsOf(given)), least),
    // The generator of the JSON Schemas cannot read a check.
    v.metadata({ isDuration: true }),
  );
}

export function secondsOf(given: string | number): number {
  return parseDuration(given, 's') ?? Number.NaN;
}

export function listOf<Item extends v.GenericSchema>(item: Item, expected = 'a list') {
  return v.array(item, expected);
}

/** An object that rejects unknown fields and suggests the nearest known one. */
export function strictFields<Entries extends v.ObjectEntries>(
  entries: Entries,
  { expected = 'an object', noun = 'field', hint = `known: ${Object.keys(entries).join(', ')}` } = {},
) {
  return v.strictObject(entries, (issue) => {
    if (issue.expected !== 'never' || Array.isArray(issue.path?.[0].input)) return expected;
    const name = String(issue.input);
    const near = name.length > QUOTED_CHARS_MAX ? undefined : nearest(name, Object.keys(entries));
    return `unknown ${noun} ${quote(name)}; ${near === undefined ? hint : `did you mean "${near}"?`}`;
  });
}

/** `plan.ops[3].f` */
export function dottedPath(path: Path): string {
  return path
    .map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`))
    .join('')
    .replace(/^\./, '');
}

/** The most useful problem with the value, or undefined if it conforms. */
export function findProblem(
  schema: v.GenericSchema,
  value: unknown,
  nameOf: FieldNamer = dottedPath,
): Problem | undefined {
  const { issues } = v.safeParse(schema, value, { message: defaultExpectation });
  if (issues === undefined) return undefined;
  // A misspelled field is also a missing field, and the misspelling is the one to report.
  return describe(issues.find(isUnknownField) ?? issues[0], nameOf);
}

type Issue = v.BaseIssue<unknown>;

const TYPE_NAMES: Readonly<Record<string, string>> = {
  array: 'a list',
  boolean: 'true or false',
  function: 'a function',
  loose_object: 'an object',
  number: 'a number',
  object: 'an object',
  record: 'an object',
  string: 'a string',
};

function defaultExpectation({ type, expected }: Issue): string {
  return TYPE_NAMES[type] ?? expected ?? type;
}

function isUnknownField(issue: Issue): boolean {
  return issue.type === 'strict_object' && issue.expected === 'never';
}

function isQuotedNumber({ type, input }: Issue): boolean {
  return type === 'number' && typeof input === 'string' && /^-?\d+(?:\.\d+)?$/.test(input);
}

function describe(issue: Issue, nameOf: FieldNamer): Problem {
  const path = (issue.path ?? []).map(({ key }) => key as string | number);
  const last = issue.path?.at(-1);
  const advice = isQuotedNumber(issue) ? '; remove the quotes' : '';
  const mustBe = (at: Path, expected: string, actual: unknown): Problem => ({
    path: at,
    message: `${nameOf(at) || 'the content'} must be ${expected}, not ${quote(actual)}${advice}`,
  });
  if (last?.origin !== 'key' || last.type !== 'object') return mustBe(path, issue.message, issue.input);
  const parent = path.slice(0, -1);
  // valibot treats an array as an object whose fields are its indices.
  if (Array.isArray(last.input)) return mustBe(parent, issue.message, last.input);
  if (isUnknownField(issue)) return { path, message: issue.message, isUnknown: true };
  if (issue.type === 'record') return mustBe(path, issue.message, issue.input);
  const name = nameOf(path).replaceAll('"', '');
  return { path: parent, message: `"${name}" is missing`, isMissing: true };
}

/** The value as JSON, shortened. */
function quote(value: unknown): string {
  let quoted: string;
  try {
    quoted = typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? typeof value);
  } catch {
    // Cyclic, or nested too deeply.
    quoted = typeof value;
  }
  return clipped(quoted, QUOTED_CHARS_MAX);
}
