/** A mapping says what each column of a file means. Under a mapping, a record can be read in only one way. */

import { isRecord } from '../../core/record.ts';
import type { OpFields } from '../../store/op-parser.ts';
import { FIELDS, type Field, quotedNames } from '../field-names.ts';
import { type OutcomeName, outcomeMappingOf, type Role, wordOf } from '../outcome-words.ts';
import type { MappingOptions } from '../read-options.ts';
import type { TimeUnit } from '../times.ts';
import { type EventType, functionOf, TEST_AND_DELETE, typeNamed, usualFunction } from '../vocabulary.ts';
import { type Column, isBlank } from './profile.ts';
import { asFlags, type Question } from './question.ts';

export const JEPSEN_FIELDS = ['type', 'process', 'f', 'value', 'key', 'time', 'index', 'error'] as const;

/** A column that may say how an operation ended. One without a role only looks as if it did. */
export interface OutcomeColumn {
  readonly column: Column;
  readonly role: Role | undefined;
  readonly isOutput: boolean;
  /** Go writes every field of a structure, also for the functions that do not set it. */
  readonly isForCas?: boolean;
  /** The functions whose successes set this flag. Recorders omit a flag that is false or unknown. */
  readonly expectedFor?: ReadonlySet<unknown>;
}

/** What the results in the whole file show about the meaning of a single one. */
export interface ResultConventions {
  /** Outcome words that operations write, and that are therefore data. */
  readonly writtenWords: ReadonlySet<unknown>;
  /** The result that stands for no value, such as `"empty"`, if the user has confirmed one. */
  readonly noValue: unknown;
  readonly readsHaveOutput: boolean;
  readonly readsReturnText: boolean;
  /** Some cas returns a number other than 0 and 1, so those are no flags. */
  readonly casReturnsValues: boolean;
  /** The functions that return something other than null. */
  readonly withResults: ReadonlySet<unknown>;
  /** The functions that return a counter's new total. */
  readonly withTotals: ReadonlySet<unknown>;
}

const SAFE_INTEGER = /^(0|-?[1-9]\d{0,14})$/;

export class Mapping {
  readonly options: MappingOptions;
  /** A record is an invocation or a completion, a call with its interval, or a call without one. */
  shape: 'events' | 'calls' | 'list' = 'events';
  /** The columns of each field. The first that has a value in a record counts. */
  readonly columns = Object.fromEntries(FIELDS.map((field) => [field, [] as Column[]])) as Record<
    Field,
    Column[]
  >;
  /** Columns whose maps only hold other columns, as Porcupine's `Input` and `Output`. */
  readonly envelopes = new Set<Column>();
  readonly outcomeColumns: OutcomeColumn[] = [];
  readonly words: Map<string, OutcomeName>;
  /** The names that clients call. A record with another name, and without a client, may be a marker. */
  readonly clientFunctions = new Set<unknown>();
  readonly ignored = new Set<string>();
  /** The names that the parser has met, and a partial profile has not. */
  readonly lateNames = new Set<string>();
  readonly assumptions: string[] = [];
  /** The mapping assumes the literal answers to these. The others matter only if it is not valid. */
  readonly deferredQuestions: Question[] = [];
  /** The value is the argument, a list of arguments, such a list after the key, or a list of accesses. */
  argumentForm: 'value' | 'list' | 'key-first' | 'accesses' = 'value';
  /** The key consists of all its columns. */
  isKeyComposite = false;
  /** In a completion, the column of the function holds the kind of result, such as `ok`. */
  hasResultTags = false;
  /** The operations are those of a counter, whose amounts and totals may be text, as in Redis. */
  isOfCounters = false;
  hasProcesses = false;
  /** Some client has no process number, such as -1 or a random id, so every number is only a name. */
  areProcessesNames = false;
  /** The calls of a list ran one after another. */
  isSequential = false;
  timeUnit: TimeUnit | undefined;
  /** Clock times before this hour belong to the next day. */
  firstHour = 0;
  /** The columns of outcomes that hold HTTP statuses. */
  readonly httpStatusPaths = new Set<string>();
  /** The cells of the field `unacknowledged` that mark an update. */
  unacknowledgedCodes: readonly string[] = [];
  /** One unit of a duration, and the error of a rounded timestamp, in the unit of the times. */
  durationScale = { unit: 1, slack: 0 };
  results!: ResultConventions;
  readonly #functions: ReadonlyMap<unknown, string>;

  constructor(options: MappingOptions) {
    this.options = options;
    this.words = new Map(outcomeMappingOf(options.outcomes ?? {}));
    this.timeUnit = options.timeUnit;
    this.#functions = new Map(Object.entries(options.functions ?? {}));
  }

  has(field: Field): boolean {
    return this.columns[field].length > 0;
  }

  isGiven(field: Field): boolean {
    return this.options.fields?.[field] !== undefined;
  }

  /** The field's name in the file. */
  path(field: Field): string {
    return this.columns[field][0]?.path ?? field;
  }

  paths(...fields: readonly Field[]): string[] {
    return fields.flatMap((field) => this.columns[field].map(({ path }) => path));
  }

  /** The field's value in a record; undefined if the record has none of its columns. */
  get(field: Field, record: OpFields): unknown {
    if (this.isKeyComposite && field === 'key') {
      const parts = this.columns.key.map((column) => column.in(record));
      return parts.includes(undefined) ? undefined : JSON.stringify(parts);
    }
    const isNumber = this.isOfCounters && (field === 'output' || field === 'value');
    let blank: unknown;
    for (const column of this.columns[field]) {
      const value = column.in(record);
      if (isNumber && typeof value === 'string' && SAFE_INTEGER.test(value)) return Number(value);
      if (value === null || value === '') blank ??= value;
      else if (value !== undefined && !(isRecord(value) && this.envelopes.has(column))) return value;
    }
    return blank;
  }

  /** The kind of event that a word names, if any. */
  eventType(word: unknown): EventType | undefined {
    const given = this.words.size === 0 ? undefined : this.words.get(wordOf(word));
    return given === 'invoke' || given === 'return' ? given : typeNamed(word);
  }

  /** The name of a record's function. */
  functionIn(record: OpFields): unknown {
    if (this.argumentForm === 'accesses' && Array.isArray(this.get('value', record))) return 'txn';
    if (this.options.fields?.f === '' && this.has('output') && !Array.isArray(this.get('value', record)))
      return isBlank(this.get('value', record)) ? 'read' : 'write';
    if (this.hasResultTags && this.eventType(this.get('type', record)) !== 'invoke') return undefined;
    const f = variantName(this.get('f', record));
    return typeof f === 'number' && this.#functions.has(String(f)) ? String(f) : (functionOf(f) ?? undefined);
  }

  /** The function that checkers know, and that this name stands for; otherwise the name itself. */
  kindOf(f: unknown): unknown {
    const renamed = this.#functions.get(f) ?? f;
    return renamed === TEST_AND_DELETE ? 'delete' : (usualFunction(renamed) ?? renamed);
  }

  /** Whether the records are events whose fields have Jepsen's names. */
  get hasJepsenForm(): boolean {
    return (
      this.shape === 'events' &&
      this.has('type') &&
      JEPSEN_FIELDS.every((field) => this.path(field) === field)
    );
  }

  /** Whether a record that has only Jepsen's fields means what it does in Jepsen. */
  get keepsStandardRecords(): boolean {
    const { fields = {}, ignoreFields = [] } = this.options;
    return (
      this.shape === 'events' &&
      this.argumentForm === 'value' &&
      Object.keys(fields).length + ignoreFields.length + this.words.size + this.results.withTotals.size ===
        0 &&
      !this.has('upper') &&
      !this.has('transaction') &&
      !this.areProcessesNames &&
      !this.columns.value.some((column) => this.envelopes.has(column)) &&
      this.path('process') === 'process'
    );
  }

  notes(): string[] {
    const renamed = FIELDS.filter((field) => !this.isGiven(field) && this.path(field) !== field).map(
      (field) => [field, this.path(field)],
    );
    const outcomes = this.outcomeColumns.filter(({ role }) => role).map(({ column }) => column.path);
    const notes = [...this.assumptions];
    if (renamed.length > 0)
      notes.push(`fields are read as with ${asFlags({ fields: Object.fromEntries(renamed) })}`);
    if (outcomes.length > 0) notes.push(`outcomes are read from ${quotedNames(outcomes)}`);
    if (this.ignored.size > 0)
      notes.push(
        `ignored fields: ${quotedNames([...this.ignored])}; --fields maps one, as in --fields key=NAME`,
      );
    return notes;
  }
}

/** Rust writes a variant with its data as `{"Put": …}`. Any other value is returned as it is. */
export function variantName(value: unknown): unknown {
  const names = isRecord(value) ? Object.keys(value) : [];
  return names.length === 1 ? names[0] : value;
}
