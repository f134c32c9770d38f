/** A mapping that is being derived, with the sampled operations and the columns that have no meaning yet. */

import { isRecord } from '../../core/record.ts';
import type { OpFields } from '../../store/op-parser.ts';
import { type Field, fieldNamed } from '../field-names.ts';
import { EarlierLineError } from '../line-order.ts';
import { roleOfName } from '../outcome-words.ts';
import type { MappingOptions } from '../read-options.ts';
import { endsTransaction } from '../transactions.ts';
import { isNemesis, usualFunction } from '../vocabulary.ts';
import { Mapping } from './mapping.ts';
import { type Column, isBlank, type Profile } from './profile.ts';
import { type Question, whichColumn } from './question.ts';

/** Jepsen and faultline add these to operations; they never bear on a verdict. */
export const JEPSEN_EXTRAS: readonly string[] = [
  'node',
  'exchanges',
  'exception',
  'final?',
  'seek-to-beginning?',
  'poll-ms',
];

/** The column of such a field may also hold another one, such as the results of reads. */
const SHARING_FIELDS: readonly string[] = ['outcome', 'unacknowledged', 'removed'];

/** A sampled operation. A call has one record as its request and its response. */
export interface SampledCall {
  readonly f: unknown;
  readonly kind: unknown;
  readonly request: OpFields;
  response: OpFields | undefined;
}

export class Draft {
  readonly mapping: Mapping;
  readonly profile: Profile;
  /** The sampled records of clients, without markers and faults. */
  readonly records: readonly OpFields[];
  /** Those of them between which none is missing. */
  readonly head: readonly OpFields[];
  /** Columns that behave as a start and an end, though the second has the name of a result. */
  readonly timePairs: (readonly [start: Column, end: Column])[] = [];
  /** Sorted by path, so that their order in the file decides nothing. */
  readonly #columns: readonly Column[];
  readonly #values = new Map<Column, unknown[]>();
  #calls: SampledCall[] | undefined;
  #consecutiveCalls: SampledCall[] | undefined;

  constructor(profile: Profile, options: MappingOptions) {
    this.profile = profile;
    this.mapping = new Mapping(options);
    this.records = clientRecords([...profile.sample.keys()], profile, this.mapping);
    this.head = this.records.filter((record) => profile.head.has(record));
    const isExcluded = (column: Column | undefined): boolean =>
      column !== undefined && (options.ignoreFields?.includes(column.path) || isExcluded(column.parent));
    this.#columns = profile.columns
      .filter((column) => !isExcluded(column) && this.records.some((each) => column.in(each) !== undefined))
      .sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  /** The column's sampled values that are not blank. */
  values(column: Column): readonly unknown[] {
    if (!this.#values.has(column))
      this.#values.set(
        column,
        this.records.map((each) => column.in(each)).filter((each) => !isBlank(each)),
      );
    return this.#values.get(column)!;
  }

  /** The fraction of the column's values that match. */
  share(column: Column, matches: (value: unknown) => unknown): number {
    const values = this.values(column);
    return values.filter((each) => matches(each)).length / Math.max(1, values.length);
  }

  /** Whether the field has no column yet, and the user has not said that it has none. */
  lacks(field: Field): boolean {
    return !this.mapping.has(field) && !this.mapping.isGiven(field);
  }

  /** The columns that belong to no field, and are not part of a field's data. */
  unbound(): Column[] {
    const { columns, envelopes } = this.mapping;
    const bound = new Set(
      Object.entries(columns).flatMap(([field, own]) => (SHARING_FIELDS.includes(field) ? [] : own)),
    );
    for (const { isElement, parent } of bound) if (isElement) bound.add(parent!);
    const isOpen = (column: Column | undefined): boolean =>
      column === undefined ||
      envelopes.has(column) ||
      (!bound.has(column) && roleOfName(column.name) !== 'error' && isOpen(column.parent));
    return this.#columns.filter((column) => !bound.has(column) && isOpen(column.parent));
  }

  /** The unbound columns that hold values themselves, and that nothing else explains. */
  spare(): Column[] {
    const { columns, outcomeColumns, shape } = this.mapping;
    return this.unbound().filter(
      (column) =>
        (!JEPSEN_EXTRAS.includes(column.path) || (column.path === 'exception' && shape === 'calls')) &&
        (column.children.size === 0 ||
          roleOfName(column.name) === 'error' ||
          this.share(column, isRecord) < 1) &&
        !columns.unacknowledged.includes(column) &&
        !columns.removed.includes(column) &&
        !outcomeColumns.some((each) => each.column === column && each.role !== undefined),
    );
  }

  /** Gives the field its only candidate, or asks which of several it is. */
  bindOne(field: Field, candidates: readonly Column[]): Question | undefined {
    if (candidates.length > 1) return whichColumn(field, candidates);
    this.mapping.columns[field].unshift(...candidates);
    return undefined;
  }

  isInvocation(record: OpFields): boolean {
    return this.mapping.eventType(this.mapping.get('type', record)) === 'invoke';
  }

  /** The sampled operations. Use it only after the type, the process and the function have their columns. */
  get calls(): readonly SampledCall[] {
    // After the head, the sample may lack the invocation of a completion.
    this.#calls ??= this.#paired(this.records, (record) => this.profile.head.has(record));
    return this.#calls;
  }

  /** Like `calls`, for the head and the stretches, in which each call has its neighbours. */
  get consecutiveCalls(): readonly SampledCall[] {
    const { profile, mapping } = this;
    if (this.#consecutiveCalls === undefined) {
      const [next = [], ...later] = profile.stretches.map((each) => clientRecords(each, profile, mapping));
      const parts = [[...this.head, ...next], ...later];
      this.#consecutiveCalls = parts.flatMap((each) => this.#paired(each, () => true));
    }
    return this.#consecutiveCalls;
  }

  #paired(records: readonly OpFields[], mayPair: (record: OpFields) => boolean): SampledCall[] {
    const { mapping } = this;
    const pending = new Map<unknown, SampledCall>();
    const calls: SampledCall[] = [];
    for (const record of records) {
      const [process, f] = [mapping.get('process', record), mapping.functionIn(record)];
      const isInvocation = this.isInvocation(record);
      const invoked = isInvocation || !mayPair(record) ? undefined : pending.get(process);
      pending.delete(process);
      if (invoked !== undefined) invoked.response = record;
      else {
        const call = {
          f,
          kind: mapping.kindOf(f),
          request: record,
          response: isInvocation ? undefined : record,
        };
        calls.push(call);
        if (isInvocation) pending.set(process, call);
      }
    }
    return calls;
  }

  line(record: OpFields | undefined = this.records[0]): number {
    return (record && this.profile.sample.get(record)) ?? 1;
  }

  rejection(message: string, record?: OpFields): EarlierLineError {
    return new EarlierLineError(message, this.line(record));
  }
}

/** The columns of markers and faults must not compete with those of operations. */
function clientRecords(all: readonly OpFields[], { columns }: Profile, mapping: Mapping): OpFields[] {
  const named = (field: Field) =>
    columns.filter(({ path }) => fieldNamed(path) === field || mapping.options.fields?.[field] === path);
  const fs = named('f');
  const actors = [...named('process'), ...fs];
  const signs = (['process', 'key', 'value', 'output', 'end'] as const).flatMap(named);
  const records = all.filter((each) => !actors.some((column) => isNemesis(column.in(each))));
  const isOperationWord = (value: unknown) =>
    usualFunction(value) !== undefined ||
    // Where calls have clients, a commit without one is a remark of the server.
    (named('process').length === 0 && endsTransaction(value)) ||
    (mapping.eventType(value) ?? 'info') !== 'info';
  // The reads may have none of the signs, and without them no question about keys or results would arise.
  const hasGivenFunction = (record: OpFields) =>
    (fs.length > 0 ? fs.map((column) => column.in(record)) : Object.values(record)).some(
      (value) => typeof value !== 'object' && Object.hasOwn(mapping.options.functions ?? {}, String(value)),
    );
  const operations = records.filter(
    (record) =>
      signs.some((column) => !isBlank(column.in(record))) ||
      hasGivenFunction(record) ||
      Object.values(record).some(isOperationWord),
  );
  // Records that look like no operation are markers only if they also lack the columns of operations.
  const common = Object.keys(operations[0] ?? {}).filter((name) =>
    operations.every((each) => !isBlank(each[name])),
  );
  const certain = new Set(operations);
  return records.filter((each) => certain.has(each) || common.every((name) => !isBlank(each[name])));
}
