/**
 * Maps the field names of a record to the fields of an operation. The user's mapping wins, then the standard
 * name in any case, then a well-known synonym. Whatever is renamed or ignored is reported.
 */
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields } from '../store/op-parser.ts';
import { meaningOfWord, type Role, roleOfName, wordOf } from './outcome-words.ts';
import { isKnownFunction, typeNamed } from './vocabulary.ts';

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
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type Field = keyof typeof SYNONYMS;
const FIELDS = Object.keys(SYNONYMS) as readonly Field[];

/** For each field, its name in the file: a path such as `request.key`, or empty if the file has none. */
export type FieldMapping = { readonly [field in Field]?: string };

export type NamedFields = { [field in Field]?: unknown };

/** A field that is not an operation's data, and so may hold its outcome. */
export interface Cell {
  /** As in `Output.Err`. */
  readonly path: string;
  readonly value: unknown;
  /** By default, what its name suggests. */
  readonly role?: Role;
  readonly isType?: boolean;
  /** The field is the type of an event, so an unknown word in it may mean an invocation. */
  readonly isEventType?: boolean;
  readonly isOutput?: boolean;
}

export interface ResolvedRecord extends NamedFields {
  /** The name in the file of each field. */
  readonly names: { readonly [field in Field]?: string };
  /** All other fields, nested ones one by one. */
  readonly rest: readonly Cell[];
}

const TIME_FIELDS: readonly Field[] = ['time', 'start', 'end'];
const UNIT_SUFFIX = /(ns|us|ms)$/;
/** Names such as `invoke_ts` and `finishedAtMs`. Databases use `start_ts` for a transaction's snapshot. */
const CALL_TIME = new RegExp(
  '^(?!startts)(?:(start|call|invoke|invocation|begin)|(end|return|complete|completion|finish))' +
    '(?:e?d)?(at|ts|time|timestamp)?(ns|us|ms)?$',
);
/** Jepsen adds these to operations; they never bear on a verdict. */
const JEPSEN_EXTRAS: readonly string[] = ['node', 'exception', 'final?', 'seek-to-beginning?', 'poll-ms'];
const NAMES_SHOWN_MAX = 40;
const NAMES_IN_ERROR_MAX = 12;
/** Fields below this level are reported under the name of their parent. */
const NESTING_MAX = 3;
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
  const unknown = Object.keys(pairs).find((name) => !Object.hasOwn(SYNONYMS, name));
  if (unknown === undefined) return pairs;
  const usage = 'write FIELD=NAME, where NAME is the name in the file';
  throw new BadInputError('bad-option', `--fields: ${unknownName('field', unknown, FIELDS)} (${usage})`);
}

/** The field that a name stands for by default. */
export function fieldNamed(name: string): Field | undefined {
  return meaningOf(name)?.field;
}

function meaningOf(name: string): Meaning | undefined {
  if (Object.hasOwn(SYNONYMS, name)) return { field: name as Field, rank: 0 };
  const plain = name.toLowerCase().replace(/[-_: ]/g, '');
  if (Object.hasOwn(SYNONYMS, plain)) return { field: plain as Field, rank: 1 };
  const has = (field: Field, word: string) => (SYNONYMS[field] as readonly string[]).includes(word);
  const field = FIELDS.find((each) => has(each, plain));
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

export class FieldNames {
  /** The unit in the name of a time field, as in `time_ms`. */
  timeUnit: string | undefined;
  readonly #given: readonly (readonly [Field, string])[];
  readonly #meanings = new Map<string, Meaning | undefined>();
  readonly #renamed = new Map<Field, string>();
  readonly #ignored = new Set<string>();
  /** Fields that the outcome was read from. */
  readonly #used = new Set<string>();
  readonly #taken = new Set<string>();
  /** The fields that the user excludes. */
  readonly #excluded: readonly string[];
  /** Fields of the user's mapping that no record has had yet. */
  readonly #unseen: Set<Field>;

  constructor(mapping: FieldMapping, excluded: readonly string[]) {
    this.#given = Object.entries(mapping) as [Field, string][];
    this.#excluded = excluded;
    this.#unseen = new Set(this.#given.filter(([, name]) => name !== '').map(([field]) => field));
  }

  get isMapped(): boolean {
    return this.#given.length > 0 || this.#excluded.length > 0;
  }

  isGiven(field: Field): boolean {
    return this.#given.some(([each]) => each === field);
  }

  isTime(name: string): boolean {
    const field = this.#given.find(([, given]) => given === name)?.[0] ?? this.#meaningOf(name)?.field;
    return field !== undefined && TIME_FIELDS.includes(field);
  }

  /** The names that have been ignored, as a list for a message; empty if there are none. */
  get ignored(): string {
    return listOf([...this.#ignored].filter((path) => !this.#used.has(path) && !this.#taken.has(path)));
  }

  /** The record under the standard names. Throws `LineError` if two names could be the same field. */
  resolve(record: OpFields): ResolvedRecord {
    const names: { [field in Field]?: string } = {};
    const others: string[] = [];
    const types: string[] = [];
    let rivals: string[] | undefined;
    for (const name in record) {
      const meaning = this.#meaningOf(name);
      if (meaning === undefined) others.push(name);
      else if (meaning.field === 'type') types.push(name);
      else if (names[meaning.field] === undefined) names[meaning.field] = name;
      else rivals = [...(rivals ?? []), name];
    }
    if (rivals !== undefined) others.push(...this.#settle(names, rivals));
    others.push(...this.#settleType(names, types, record));
    this.#settleKind(names, others, record);
    const rest: Cell[] = [];
    for (const name of others) {
      const field = this.isMapped ? fieldNamed(name) : undefined;
      if (this.#given.some(([each, given]) => each === field && given === '')) this.ignore(name);
      else if (!JEPSEN_EXTRAS.includes(name) || (name === 'exception' && names.start !== undefined))
        this.addCells(rest, name, record[name]);
    }
    const fields: NamedFields & ResolvedRecord = { names, rest };
    for (const field in names) {
      const name = names[field as Field]!;
      fields[field as Field] = record[name];
      if (name === field) continue;
      this.#renamed.set(field as Field, name);
      this.timeUnit ??= this.#meaningOf(name)?.unit;
    }
    for (const [field, name] of this.#given) {
      const value = name === '' ? undefined : valueAt(record, name);
      if (value === undefined) continue;
      fields[field] = value;
      names[field] = name;
      this.#unseen.delete(field);
    }
    return fields;
  }

  /** Chooses among several names for one field, and returns the others. */
  #settle(names: { [field in Field]?: string }, rivals: readonly string[]): string[] {
    const rankOf = (name: string) => this.#meaningOf(name)!.rank;
    return rivals
      .toSorted((a, b) => rankOf(a) - rankOf(b))
      .map((name) => {
        const { field, rank } = this.#meaningOf(name)!;
        const other = names[field]!;
        if (rank === rankOf(other)) {
          const both = `"${excerpt(other)}" or "${excerpt(name)}"`;
          throw new LineError(`"${field}" could be ${both}; choose with --fields ${field}=${excerpt(other)}`);
        }
        if (rank > rankOf(other)) return name;
        names[field] = name;
        return other;
      });
  }

  /**
   * `type`, `event` and `status` may hold the kind of event, the outcome or the function, so their values
   * decide. Returns the names that are left.
   */
  #settleType(names: { [field in Field]?: string }, types: readonly string[], record: OpFields): string[] {
    const isCall = names.start !== undefined || this.isGiven('start');
    const rankOf = (name: string) => {
      const value = record[name];
      const type = typeNamed(value);
      if (type !== undefined) return type === 'invoke' || name === 'type' ? 0 : type === 'return' ? 1 : 2;
      if (roleOfName(name) === 'status' || meaningOfWord(wordOf(value)) !== undefined) return 3;
      return isCall || isKnownFunction(value) ? 5 : 4;
    };
    const left = types.length < 2 ? [...types] : types.toSorted((a, b) => rankOf(a) - rankOf(b));
    const hasF = names.f !== undefined || this.isGiven('f');
    if (left.length > 0 && rankOf(left[0]!) < (hasF && !isCall ? 6 : 5)) names.type = left.shift()!;
    const f = hasF ? -1 : left.findIndex((name) => rankOf(name) > 3);
    if (f >= 0) names.f = left.splice(f, 1)[0]!;
    return left;
  }

  /** `kind` may mean anything, so it counts only if it holds a function or a type that no other field has. */
  #settleKind(names: { [field in Field]?: string }, others: string[], record: OpFields): void {
    const name = others.find((each) => each === 'kind' || each === 'Kind');
    if (name === undefined || this.isTaken(name)) return;
    const field = typeNamed(record[name]) === undefined ? 'f' : 'type';
    const isFunction = isKnownFunction(record[name]) || this.#renamed.get('f') === name;
    if (names[field] !== undefined || this.isGiven(field) || (field === 'f' && !isFunction)) return;
    names[field] = name;
    others.splice(others.indexOf(name), 1);
  }

  /** Adds a field, or the fields nested in it, unless the user has mapped or excluded them. */
  addCells(cells: Cell[], path: string, value: unknown, isOutput = false, depth = 1): void {
    if (this.isTaken(path)) return;
    const isOpened = isRecord(value) && roleOfName(path.slice(path.lastIndexOf('.') + 1)) !== 'error';
    if (!isOpened || depth === NESTING_MAX) cells.push({ path, value, isOutput });
    else for (const name in value) this.addCells(cells, `${path}.${name}`, value[name], isOutput, depth + 1);
  }

  isTaken(path: string): boolean {
    if (!this.isMapped) return false;
    const isGiven = this.#given.some(([, name]) => name === path || name.split('+').includes(path));
    return isGiven || this.#excluded.includes(path);
  }

  #meaningOf(name: string): Meaning | undefined {
    const cached = this.#meanings.get(name);
    if (cached !== undefined || this.#meanings.has(name)) return cached;
    const standard = meaningOf(name);
    const isTaken = this.isTaken(name) || this.#given.some(([field]) => field === standard?.field);
    const meaning = isTaken ? undefined : standard;
    if (this.#meanings.size < NAMES_CACHED_MAX) this.#meanings.set(name, meaning);
    return meaning;
  }

  ignore(path: string): void {
    if (this.#ignored.size < NAMES_CACHED_MAX) this.#ignored.add(path);
  }

  /** Records that a field is part of an argument, even if some records have no use for it. */
  take(path: string): void {
    this.#taken.add(path);
  }

  /** Records that a field bears on the outcome. */
  use(path: string): void {
    this.#used.add(path);
  }

  /** Forgets the names seen so far, which were not those of an operation. */
  forget(): void {
    this.#renamed.clear();
  }

  /** Throws `LineError` for a name in the user's mapping that the file does not have. */
  checkAllSeen(): void {
    const [field, name] = this.#given.find(([each]) => this.#unseen.has(each)) ?? [];
    if (field === undefined) return;
    const others = this.ignored === '' ? '' : `; its other fields are ${this.ignored}`;
    throw new LineError(`--fields ${field}=${name}: no operation has a field "${name}"${others}`);
  }

  notes(): string[] {
    const renamed = [...this.#renamed]
      .filter(([, name]) => !this.#used.has(name))
      .map(([field, name]) => `${field}=${excerpt(name)}`)
      .join(',');
    const used = [...this.#used].filter((path) => path !== 'type' && path !== 'error');
    return [
      ...(renamed === '' ? [] : [`fields are read as with --fields ${renamed}`]),
      ...(used.length === 0 ? [] : [`outcomes are read from ${listOf(used)}`]),
      ...(this.ignored === ''
        ? []
        : [`ignored fields: ${this.ignored}; --fields maps one, as in --fields key=NAME`]),
    ];
  }
}

/** The error for a record that lacks a required field. */
export function missingField(field: Field, expected: string, record: OpFields): LineError {
  const has = `the record has ${
    listOf(
      Object.keys(record).filter((name) => record[name] !== undefined),
      NAMES_IN_ERROR_MAX,
    ) || 'no fields'
  }`;
  return new LineError(
    `"${field}" is missing; it must be ${expected} (${has}; map one with --fields ${field}=NAME)`,
  );
}

function listOf(names: readonly string[], max = NAMES_SHOWN_MAX): string {
  const first = names.slice(0, max).map((name) => `"${excerpt(name)}"`);
  return [...first, ...(names.length > max ? [`and ${names.length - max} more`] : [])].join(', ');
}

function valueAt(record: OpFields, path: string): unknown {
  if (Object.hasOwn(record, path)) return record[path];
  if (path.includes('+')) {
    const parts = path.split('+').map((each) => valueAt(record, each));
    return parts.includes(undefined) ? undefined : JSON.stringify(parts);
  }
  let value: unknown = record;
  for (const name of path.split('.'))
    value = isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  return value;
}
