/** The fields of an operation, and the names that other tools commonly give them. */
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { OpFields } from '../store/op-parser.ts';
import type { TimeUnit } from './times.ts';

/** Synonyms in lower case, without `_` and `-`. `start` and `end` are those of call/return records. */
const SYNONYMS = {
  type: ['status', 'outcome', 'event', 'eventtype', 'phase'],
  process: ['client', 'clientid', 'processid', 'proc', 'pid', 'thread', 'threadid', 'worker', 'workerid'],
  f: ['op', 'operation', 'optype', 'fn', 'func', 'function', 'method', 'command', 'cmd', 'action'],
  value: ['val', 'v', 'input', 'arg', 'args', 'argument'],
  output: ['result', 'response', 'ret', 'retval', 'returnvalue', 'actual'],
  key: ['k', 'register'],
  time: ['timestamp', 'ts', 't'],
  index: [],
  error: ['err'],
  start: ['call', 'calltime', 'starttime', 'invoke', 'invoked', 'invoketime', 'begin'],
  end: ['return', 'returntime', 'endtime', 'finish', 'complete', 'completed', 'completetime'],
  duration: [],
} as const satisfies Readonly<Record<string, readonly string[]>>;

/** Fields that are found by their values, or that only the user names. */
const UNNAMED_FIELDS = [
  'old',
  'new',
  'lower',
  'upper',
  'last',
  'limit',
  'outcome',
  'previous',
  'ttl',
  'revision',
  'removed',
  'unacknowledged',
  'transaction',
  'statement',
  'run',
] as const;

type NamedField = keyof typeof SYNONYMS;
export type Field = NamedField | (typeof UNNAMED_FIELDS)[number];
const NAMED_FIELDS = Object.keys(SYNONYMS) as readonly NamedField[];
export const FIELDS: readonly Field[] = [...NAMED_FIELDS, ...UNNAMED_FIELDS];

/** For each field, its name in the file: a path such as `request.key`, or empty if the file has none. */
export type FieldMapping = { readonly [field in Field]?: string };

const TIME_FIELDS: readonly NamedField[] = ['time', 'start', 'end', 'duration'];
const UNIT_SUFFIX = /(ns|us|ms)$/;
/** Names such as `invoke_ts` and `finishedAtMs`. Databases use `start_ts` for a transaction's snapshot. */
const CALL_TIME = new RegExp(
  '^(?!startts)(?:(start|call|invoke|invocation|begin)|(end|return|complete|completion|finish))' +
    '(?:e?d)?(at|ts|time|timestamp)?(ns|us|ms)?$',
);
/** The names of the two arguments of a cas. */
export const EXPECTED = /^(old|expected|expect|from|prev)(_?val(ue)?)?$/i;
export const REPLACEMENT = /^(new|to|next)(_?val(ue)?)?$/i;
const NAMES_SHOWN_MAX = 40;
const NAMES_IN_ERROR_MAX = 12;
/** A file may use data as field names; the cache must not grow with it. */
const NAMES_CACHED_MAX = 1000;

interface Meaning {
  readonly field: Field;
  /** Lower wins: the standard name, the same in another case, a synonym, a name that is a last resort. */
  readonly rank: 0 | 1 | 2 | 3;
  readonly unit?: string;
}

/** Validates the names that the user maps. Throws `BadInputError`. */
export function fieldMappingOf(pairs: Readonly<Record<string, string>>): FieldMapping {
  const unknown = Object.keys(pairs).find((name) => !FIELDS.includes(name as Field));
  if (unknown === undefined) return pairs;
  const usage = 'write FIELD=NAME, where NAME is the name in the file';
  throw new BadInputError('bad-option', `--fields: ${unknownName('field', unknown, FIELDS)} (${usage})`);
}

const fieldsByName = new Map<string, Field | undefined>();

/** The field that a name stands for by default. */
export function fieldNamed(name: string): Field | undefined {
  if (fieldsByName.has(name)) return fieldsByName.get(name);
  const field = meaningOf(name)?.field;
  if (fieldsByName.size < NAMES_CACHED_MAX) fieldsByName.set(name, field);
  return field;
}

/** Of several names for one field, the one with the lowest rank counts. */
export function nameRank(name: string): number {
  return meaningOf(name)!.rank;
}

/** `invokeTimeNs`, `invoke_time_ns` and `invoke.time_ns` have the same words. */
export function nameWords(name: string): string[] {
  return (
    name
      .replace(/([a-z])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z]+/g) ?? []
  );
}

/** The unit with which a name ends, as in `time_ms`. */
export function unitInName(name: string): TimeUnit | undefined {
  return (meaningOf(name)?.unit ??
    /(?:^|,)([num]s)$|,(s)$/.exec(nameWords(name).join())?.slice(1).find(Boolean)) as TimeUnit | undefined;
}

function meaningOf(name: string): Meaning | undefined {
  if (Object.hasOwn(SYNONYMS, name)) return { field: name as Field, rank: 0 };
  const plain = name.toLowerCase().replace(/[-_: ]/g, '');
  if (Object.hasOwn(SYNONYMS, plain)) return { field: plain as Field, rank: 1 };
  const has = (field: NamedField, word: string) => (SYNONYMS[field] as readonly string[]).includes(word);
  const field = NAMED_FIELDS.find((each) => has(each, plain));
  if (field !== undefined) return { field, rank: 2 };
  const unit = UNIT_SUFFIX.exec(plain)?.[0];
  const stem = plain.replace(UNIT_SUFFIX, '');
  const timed = TIME_FIELDS.find((each) => each === stem || has(each, stem));
  if (timed !== undefined && unit !== undefined) return { field: timed, rank: 2, unit };
  if (/^session(id)?$/.test(plain)) return { field: 'process', rank: 3 };
  const [, start, end, suffix, ownUnit] = CALL_TIME.exec(plain) ?? [];
  if ((start ?? end) === undefined || (suffix ?? ownUnit) === undefined) return undefined;
  return { field: start === undefined ? 'end' : 'start', rank: 3, ...(ownUnit && { unit: ownUnit }) };
}

/** The error for a record that lacks a required field. */
export function missingField(field: Field, expected: string, record: OpFields): LineError {
  const has = `the record has ${
    quotedNames(
      Object.keys(record).filter((name) => record[name] !== undefined),
      NAMES_IN_ERROR_MAX,
    ) || 'no fields'
  }`;
  return new LineError(
    `"${field}" is missing; it must be ${expected} (${has}; map one with --fields ${field}=NAME)`,
  );
}

export function quotedNames(names: readonly string[], max = NAMES_SHOWN_MAX): string {
  const first = names.slice(0, max).map((name) => `"${excerpt(name)}"`);
  return [...first, ...(names.length > max ? [`and ${names.length - max} more`] : [])].join(', ');
}
