/**
 * Maps the field names of a record to the fields of an operation. The user's mapping wins, then the standard
 * name in any case, then a well-known synonym. Whatever is renamed or ignored is reported.
 */
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields } from '../store/op-parser.ts';

/** Synonyms in lower case, without `_` and `-`. `start` and `end` are those of call/return records. */
const SYNONYMS = {
  type: ['status', 'outcome', 'event', 'eventtype', 'phase'],
  process: ['client', 'clientid', 'processid', 'proc', 'pid', 'thread', 'threadid', 'worker', 'workerid'],
  f: ['op', 'operation', 'optype', 'fn', 'func', 'function', 'method', 'command', 'cmd', 'action'],
  value: ['val', 'v', 'input', 'arg', 'args', 'argument'],
  output: ['result', 'response', 'ret', 'retval', 'returnvalue'],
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

const TIME_FIELDS: readonly Field[] = ['time', 'start', 'end'];
const UNIT_SUFFIX = /(ns|us|ms)$/;
/** Jepsen adds these to operations; they never bear on a verdict. */
const JEPSEN_EXTRAS: readonly string[] = ['node', 'exception', 'final?', 'seek-to-beginning?', 'poll-ms'];
const NAMES_SHOWN_MAX = 8;
/** A file may use data as field names; the cache must not grow with it. */
const NAMES_CACHED_MAX = 1000;

interface Meaning {
  readonly field: Field;
  /** Lower wins: the standard name, the same in another case, a synonym. */
  readonly rank: 0 | 1 | 2;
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
  return timed === undefined || unit === undefined ? undefined : { field: timed, rank: 2, unit };
}

export class FieldNames {
  /** The unit in the name of a time field, as in `time_ms`. */
  timeUnit: string | undefined;
  readonly #given: readonly (readonly [Field, string])[];
  readonly #meanings = new Map<string, Meaning | undefined>();
  readonly #renamed = new Map<Field, string>();
  readonly #ignored = new Set<string>();
  /** Fields of the user's mapping that no record has had yet. */
  readonly #unseen: Set<Field>;

  constructor(mapping: FieldMapping) {
    this.#given = Object.entries(mapping) as [Field, string][];
    this.#unseen = new Set(this.#given.filter(([, name]) => name !== '').map(([field]) => field));
  }

  get isMapped(): boolean {
    return this.#given.length > 0;
  }

  isGiven(field: Field): boolean {
    return this.#given.some(([each]) => each === field);
  }

  /** The names that have been ignored, as a list for a message; empty if there are none. */
  get ignored(): string {
    return listOf([...this.#ignored]);
  }

  /** The record under the standard names. Throws `LineError` if two names could be the same field. */
  resolve(record: OpFields): NamedFields {
    const names: { [field in Field]?: string } = {};
    let rivals: string[] | undefined;
    for (const name in record) {
      const meaning = this.#meaningOf(name);
      if (meaning === undefined) this.#ignore(name);
      else if (names[meaning.field] === undefined) names[meaning.field] = name;
      else rivals = [...(rivals ?? []), name];
    }
    if (rivals !== undefined) this.#settle(names, rivals);
    const fields: NamedFields = {};
    for (const field in names) {
      const name = names[field as Field]!;
      fields[field as Field] = record[name];
      if (name === field) continue;
      this.#renamed.set(field as Field, name);
      this.timeUnit ??= this.#meaningOf(name)!.unit;
    }
    for (const [field, name] of this.#given) {
      const value = name === '' ? undefined : valueAt(record, name);
      if (value === undefined) continue;
      fields[field] = value;
      this.#unseen.delete(field);
    }
    return fields;
  }

  /** Chooses among several names for one field. */
  #settle(names: { [field in Field]?: string }, rivals: readonly string[]): void {
    const rankOf = (name: string) => this.#meaningOf(name)!.rank;
    for (const name of rivals.toSorted((a, b) => rankOf(a) - rankOf(b))) {
      const { field, rank } = this.#meaningOf(name)!;
      const other = names[field]!;
      if (rank === rankOf(other)) {
        const both = `"${excerpt(other)}" or "${excerpt(name)}"`;
        throw new LineError(`"${field}" could be ${both}; choose with --fields ${field}=${excerpt(other)}`);
      }
      if (rank < rankOf(other)) names[field] = name;
      this.#ignore(rank < rankOf(other) ? other : name);
    }
  }

  #meaningOf(name: string): Meaning | undefined {
    const cached = this.#meanings.get(name);
    if (cached !== undefined || this.#meanings.has(name)) return cached;
    const standard = meaningOf(name);
    const isTaken = this.#given.some(([field, given]) => field === standard?.field || given === name);
    const meaning = isTaken ? undefined : standard;
    if (this.#meanings.size < NAMES_CACHED_MAX) this.#meanings.set(name, meaning);
    return meaning;
  }

  #ignore(name: string): void {
    if (this.#ignored.size > NAMES_SHOWN_MAX || JEPSEN_EXTRAS.includes(name)) return;
    if (!this.#given.some(([, given]) => given === name || given.startsWith(`${name}.`)))
      this.#ignored.add(name);
  }

  /** Forgets the names seen so far, which were not those of an operation. */
  forget(): void {
    this.#ignored.clear();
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
    const renamed = [...this.#renamed].map(([field, name]) => `${field}=${excerpt(name)}`).join(',');
    return [
      ...(renamed === '' ? [] : [`fields are read as with --fields ${renamed}`]),
      ...(this.ignored === ''
        ? []
        : [`ignored fields: ${this.ignored}; --fields maps one, as in --fields key=NAME`]),
    ];
  }
}

/** The error for a record that lacks a required field. */
export function missingField(field: Field, expected: string, record: OpFields): LineError {
  const has = `the record has ${listOf(Object.keys(record).filter((name) => record[name] !== undefined)) || 'no fields'}`;
  return new LineError(
    `"${field}" is missing; it must be ${expected} (${has}; map one with --fields ${field}=NAME)`,
  );
}

function listOf(names: readonly string[]): string {
  const first = names.slice(0, NAMES_SHOWN_MAX).map((name) => `"${excerpt(name)}"`);
  return [...first, ...(names.length > NAMES_SHOWN_MAX ? ['…'] : [])].join(', ');
}

function valueAt(record: OpFields, path: string): unknown {
  if (Object.hasOwn(record, path)) return record[path];
  let value: unknown = record;
  for (const name of path.split('.'))
    value = isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  return value;
}
