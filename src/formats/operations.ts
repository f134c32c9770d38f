/** Takes the request and the response of an operation from a record, as the file's mapping prescribes. */

import { History, NONE } from '../core/history/history.ts';
import type { CompletionType } from '../core/history/op.ts';
import { isRecord } from '../core/record.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { OpFields } from '../store/op-parser.ts';
import { accessesIn } from './accesses.ts';
import { EXPECTED, missingField, REPLACEMENT } from './field-names.ts';
import { observes } from './mapping/data-columns.ts';
import type { Mapping } from './mapping/mapping.ts';
import { isBlank } from './mapping/profile.ts';
import { codeOf } from './mapping/refusals.ts';
import { ADD_RESULT, isCounterStep, WRITE_RESULT } from './mapping/result-conventions.ts';
import { flagOf, isStrongWord, looksLikeOutcome, meaningOfWord, wordOf } from './outcome-words.ts';
import type { Cell, Outcomes } from './outcomes.ts';
import { BOUNDS_ADVICE, rangeEntries } from './ranges.ts';
import { argumentOf, checkSuccess, falseFlagOf, isOverwrite, isRead, KEY_FOUND } from './vocabulary.ts';

export interface Request {
  readonly f: unknown;
  /** The function that checkers know, and that `f` stands for. */
  readonly kind: unknown;
  readonly key: unknown;
  readonly argument: unknown;
  /** The request names a revision, so it need not see the latest state. */
  readonly isOfPast?: boolean | undefined;
}

export interface Response {
  readonly type: CompletionType;
  /** Undefined if the record has none. */
  readonly result: unknown;
  readonly error: unknown;
}

/** These complete with their argument; what else they return, such as a revision, is not checked. */
const WRITES: readonly unknown[] = ['write', 'put', 'append', 'delete', 'cas'];
/** A store may refuse these by returning 0 or null, as Redis does. */
const CONDITIONAL: readonly unknown[] = ['cas', 'acquire', 'release'];
const NO_RESPONSE: Response = { type: 'info', result: undefined, error: undefined };

export class Operations {
  readonly #mapping: Mapping;
  readonly #outcomes: Outcomes;
  /** Updates with a result that no checker looks at. */
  readonly #unchecked = new Set<unknown>();
  /** The value column holds results too, and not only arguments. */
  readonly #isValueShared: boolean;
  /** Writes return the value that they replaced. */
  readonly #hasSwaps: boolean;
  #excusedReads = 0;

  constructor(mapping: Mapping, outcomes: Outcomes) {
    this.#mapping = mapping;
    this.#outcomes = outcomes;
    const { columns, shape, argumentForm } = mapping;
    this.#hasSwaps = mapping.has('previous') || mapping.words.get(WRITE_RESULT) === 'value';
    const isInput = shape !== 'events' && mapping.has('output') && columns.value[0]?.parent !== undefined;
    this.#isValueShared = !isInput && argumentForm !== 'key-first' && argumentForm !== 'list';
  }

  /** Both halves of a record that holds a whole call. Throws `LineError`. */
  call(record: OpFields, hasEnded: boolean): readonly [Request, Response] {
    const own = this.request(record);
    const { kind, key } = own;
    const isTxn = kind === 'txn' || (own.f === undefined && Array.isArray(own.argument));
    const f = isTxn ? (own.f ?? 'txn') : callName(own.f, record);
    // Without a key, the argument of a read or a delete may say what it is about.
    const mayNameObject = () =>
      key === undefined &&
      Boolean(own.argument) &&
      this.#mapping.results.readsHaveOutput &&
      JSON.stringify(own.argument) !== JSON.stringify(this.#mapping.get('output', record));
    const argument = (isRead(kind) || kind === 'delete') && !mayNameObject() ? null : (own.argument ?? null);
    const request = { f, kind, key, argument, isOfPast: own.isOfPast };
    const response = hasEnded ? this.response(record, request) : NO_RESPONSE;
    if (isTxn) return [{ f, kind, key, argument: argumentOf(f, argument) }, response];
    return [request, response];
  }

  /** Restates each write that returned the previous value as a cas. Only its completion has both values. */
  withSwaps(history: History): History {
    if (!this.#hasSwaps) return history;
    const restated = new History();
    for (const op of history) {
      const end = op.type === 'invoke' ? history.pairOf(op.index) : op.index;
      const isSwap = isOverwrite(this.#mapping.kindOf(op.f)) && end !== NONE && history.typeAt(end) === 'ok';
      restated.append(isSwap ? { ...op, f: 'cas', value: history.valueAt(end) } : op);
    }
    return restated;
  }

  /** Applies a missing acknowledgement, a count, a previous value, a revision or a TTL to a response. */
  #qualified(record: OpFields, request: Request, response: Response): Response {
    const mapping = this.#mapping;
    if (response.type !== 'ok') return response;
    const [mark] = mapping.columns.unacknowledged;
    if (
      mark !== undefined &&
      !observes(request) &&
      mapping.unacknowledgedCodes.includes(codeOf(mark.in(record)))
    )
      return { type: 'info', result: request.argument, error: 'unacknowledged' };
    if (request.kind === 'delete' && response.error === undefined && this.#hasFoundKey(record))
      return { ...response, error: KEY_FOUND };
    if (this.#hasSwaps && isOverwrite(request.kind)) {
      if (mapping.shape === 'events' && request.key === undefined && Array.isArray(request.argument))
        throw new LineError('previous values cannot be checked if the written value may hold a key');
      const previous = mapping.has('previous')
        ? mapping.get('previous', record)
        : this.#output(record, request).returned;
      this.#unchecked.delete(request.f);
      return { ...response, result: [previous ?? null, request.argument] };
    }
    const isExcused = request.isOfPast || (mapping.has('ttl') && isBlank(response.result));
    if (!isExcused || !isRead(request.kind)) return response;
    this.#excusedReads++;
    return { type: 'fail', result: request.argument, error: 'unchecked' };
  }

  /** What a delete says about its key, if anything. */
  #hasFoundKey(record: OpFields): boolean | undefined {
    const { columns, outcomeColumns } = this.#mapping;
    const cell = columns.removed[0]?.in(record);
    if (!isBlank(cell)) return flagOf(cell);
    return (
      outcomeColumns.some(({ column, role }) => role === 'found' && flagOf(column.in(record))) || undefined
    );
  }

  /** The request of a record. A completion takes what it omits from its invocation. Throws `LineError`. */
  request(record: OpFields, invoked?: Request): Request {
    const mapping = this.#mapping;
    const named = mapping.functionIn(record);
    const f = isBlank(named) && invoked !== undefined ? invoked.f : named;
    const kind = mapping.kindOf(f);
    let key = mapping.get('key', record);
    let argument = this.#value(record);
    if (invoked !== undefined && key === '') key = undefined;
    if (kind === 'range')
      return { f, kind, key, argument: invoked?.argument ?? this.#bounds(record, key, argument) };
    if (mapping.argumentForm === 'list' || mapping.argumentForm === 'key-first') {
      const list = Array.isArray(argument) ? [...argument] : [argument];
      if (mapping.argumentForm === 'key-first') key = list.shift();
      argument = list.length > 1 ? list : list[0];
    }
    if (mapping.results.withTotals.has(f)) {
      const amount = argument ?? 1;
      const change = typeof amount === 'number' && kind === 'decrement' ? -amount : amount;
      return { f: 'add-and-get', kind: 'add-and-get', key, argument: change };
    }
    if (kind === 'cas' && !Array.isArray(argument)) argument = this.#casPair(record, argument, invoked);
    // A table with the columns `old` and `new` has the value of a write in the second.
    else if (mapping.has('new') && WRITES.includes(kind)) argument ??= mapping.get('new', record);
    const isOfPast = invoked?.isOfPast ?? mapping.columns.revision.some((column) => column.in(record));
    return { f, kind, key, argument: argument ?? invoked?.argument ?? argument, isOfPast };
  }

  /**
   * The old and the new value of a cas, from two columns or from a map. The value stands in for one of them.
   */
  #casPair(record: OpFields, value: unknown, invoked: Request | undefined): unknown {
    const mapping = this.#mapping;
    const hasColumns = mapping.has('old') || mapping.has('new');
    if (invoked !== undefined && (hasColumns || typeof value === 'boolean' || falseFlagOf(value)))
      return invoked.argument;
    const [old, replacement] = [mapping.get('old', record), mapping.get('new', record)];
    if (mapping.has('old')) return [old ?? null, replacement ?? value ?? null];
    if (hasColumns) return [value ?? null, replacement ?? null];
    const entries = isRecord(value) ? Object.entries(value) : [];
    const [from, to] = [EXPECTED, REPLACEMENT].map((pattern) => entries.find(([name]) => pattern.test(name)));
    return entries.length === 2 && from && to ? [from[1], to[1]] : value;
  }

  #value(record: OpFields): unknown {
    const value = this.#mapping.get('value', record);
    if (this.#mapping.argumentForm !== 'accesses' || isBlank(value)) return value;
    const accesses = accessesIn(value);
    if (accesses !== undefined) return accesses;
    throw new LineError(
      `not a list of reads and writes, like those above: ${excerpt(JSON.stringify(value))}`,
    );
  }

  #bounds(record: OpFields, key: unknown, value: unknown): unknown {
    const mapping = this.#mapping;
    const own = rangeEntries(value) === undefined ? value : undefined;
    const isInclusive = mapping.has('last');
    const hasUpper = isInclusive || mapping.has('upper') || mapping.isGiven('upper');
    const lower = mapping.get('lower', record) ?? key;
    if (!hasUpper && !mapping.has('limit') && isBlank(lower))
      return mapping.has('output') || mapping.shape === 'events' ? value : own;
    if (!hasUpper && !isBlank(lower) && typeof own !== typeof lower && !Array.isArray(own))
      throw new LineError(
        'the range has a first key and no end; pass --fields upper=NAME, or --fields upper= if it reads all later keys',
      );
    // The model reads an omitted bound as open, so no part of the argument may be lost.
    const isLost = (name: string) => {
      const path = `${mapping.path('value')}.${name}`;
      return (
        !mapping.paths('lower', 'upper', 'last', 'limit', 'key').includes(path) &&
        !mapping.options.ignoreFields?.includes(path)
      );
    };
    const lost =
      isRecord(value) &&
      (mapping.has('output') || mapping.shape === 'events') &&
      Object.keys(value).find(isLost);
    if (lost) throw new LineError(`the range has the argument "${excerpt(lost)}"; ${BOUNDS_ADVICE}`);
    const upper = hasUpper ? mapping.get(isInclusive ? 'last' : 'upper', record) : own;
    const bounds = Array.isArray(own) ? own : [lower ?? (hasUpper ? own : null) ?? null, upper ?? null];
    const limit = mapping.get('limit', record);
    return isInclusive || limit ? [bounds[0], bounds[1], { limit, isInclusive }] : bounds;
  }

  /** The response of a record whose fields decide the outcome. Throws `LineError`. */
  response(record: OpFields, request: Request): Response {
    const mapping = this.#mapping;
    const { kind, argument } = request;
    const { returned, cells } = this.#output(record, request);
    const [status, error] = [mapping.get('type', record), mapping.get('error', record)];
    if (status !== undefined && mapping.eventType(status) !== 'return')
      cells.push({ path: mapping.path('type'), value: status, role: 'status', isType: true });
    if (error !== undefined) cells.push({ path: mapping.path('error'), value: error, role: 'error' });
    const result = this.#result(record, request, returned);
    let outcome = this.#outcomes.of(kind, cells, result);
    if (kind === 'cas' && outcome.isAssumed && this.#isThirdValue(returned, argument)) {
      const value = `cas returned ${JSON.stringify(returned)}`;
      outcome = this.#outcomes.of(kind, [{ path: mapping.path('output'), value, role: 'error' }]);
    }
    const isPlain = outcome.isAssumed || mapping.columns.output[0]?.parent === undefined;
    const type = outcome.type === 'ok' && isPlain ? this.#typeOfSuccess(record, kind) : outcome.type;
    if (type === 'ok') this.#noteUnchecked(request, returned);
    const found = outcome.isAbsent ? null : this.#orNull(request, result);
    const value = type !== 'ok' || WRITES.includes(kind) ? argument : found;
    return this.#qualified(record, request, { type, result: value, error: outcome.error });
  }

  /** The response of an event of type `ok`. Throws `LineError` if its result contradicts that type. */
  success(record: OpFields, request: Request): Response {
    const mapping = this.#mapping;
    const { kind, argument } = request;
    const { returned, cells } = this.#output(record, request);
    if (typeof kind === 'string' && kind !== 'cas')
      checkSuccess(kind, argument, mapping.get('output', record));
    // `ok` may say only that the call returned, and another field whether it swapped or found its key.
    if (mapping.get('error', record) === true || this.#outcomes.qualifySuccess(kind, cells))
      return this.response(record, request);
    this.#noteUnchecked(request, returned);
    const isJepsen = mapping.path('value') === 'value' && this.#isValueShared && !mapping.isGiven('output');
    const value = isJepsen ? this.#value(record) : undefined;
    let result = this.#result(record, request, returned);
    // Jepsen has the result in the value, and tests attach the raw response under other names.
    if (
      isJepsen &&
      !isRead(kind) &&
      kind !== 'range' &&
      kind !== 'add-and-get' &&
      (kind !== 'txn' || !accessesIn(mapping.get('output', record)))
    )
      result =
        returned === undefined && (kind !== 'cas' || Array.isArray(value) || isBlank(value))
          ? value
          : (argument ?? returned);
    else if (WRITES.includes(kind)) result = argument;
    const type = this.#typeOfSuccess(record, kind);
    const error = mapping.get('error', record);
    return this.#qualified(record, request, { type, result: this.#orNull(request, result), error });
  }

  #orNull(request: Request, result: unknown): unknown {
    return result !== undefined && result === this.#mapping.results.noValue && observes(request)
      ? null
      : result;
  }

  #result(record: OpFields, { kind, argument }: Request, returned: unknown): unknown {
    const { words, results, columns } = this.#mapping;
    if (isRead(kind) || kind === 'range') {
      const isInOutput = returned !== undefined && (!isBlank(returned) || results.readsHaveOutput);
      if (isInOutput || !this.#isValueShared) return returned;
      const isPartOfValue = columns.value.some((each) => each === columns.output[0]?.parent);
      const value = this.#mapping.get('value', record);
      if (isPartOfValue && isRecord(value)) return null;
      return value === undefined ? returned : value;
    }
    const ignoresTotals = (words.get(ADD_RESULT) ?? 'value') !== 'value';
    if (ignoresTotals && (kind === 'add' || isCounterStep(kind))) return argument;
    if (kind === 'txn') return Array.isArray(returned) ? (accessesIn(returned) ?? returned) : argument;
    return returned ?? argument;
  }

  /** A cas may return the value that it found, or something else, such as a version. */
  #isThirdValue(returned: unknown, argument: unknown): boolean {
    if ((returned === 0 || returned === 1) && !this.#mapping.results.casReturnsValues) return false;
    const isValue = typeof returned === 'number' || (typeof returned === 'string' && returned !== '');
    return isValue && Array.isArray(argument) && !argument.includes(returned);
  }

  /** The type of an operation that nothing but its output may show to have been refused. */
  #typeOfSuccess(record: OpFields, kind: unknown): CompletionType {
    if (!CONDITIONAL.includes(kind)) return 'ok';
    const mapping = this.#mapping;
    const value = mapping.get('output', record);
    if (value !== 0 && (value !== null || !mapping.results.withResults.has(kind))) return 'ok';
    const meaning = this.#outcomes.choose(`result${value}`, { path: mapping.path('output'), value }, [
      'fail',
      'ok',
    ]);
    return meaning === 'fail' || meaning === 'info' ? meaning : 'ok';
  }

  #noteUnchecked({ f, kind, argument }: Request, returned: unknown): void {
    const isData = Boolean(returned) && returned !== true && kind !== 'cas';
    if (kind === 'delete' && this.#mapping.has('removed')) return;
    if (isData && (kind === 'add' || (WRITES.includes(kind) && returned !== argument)))
      this.#unchecked.add(f);
  }

  notes(): string[] {
    const notes: string[] = [];
    if (this.#unchecked.size > 0)
      notes.push(`results that are not checked: of ${[...this.#unchecked].join(', ')}`);
    if (this.#excusedReads > 0)
      notes.push(`reads that are not checked, because of a TTL or a revision: ${this.#excusedReads}`);
    return notes;
  }

  /** Splits a response into the returned value and the cells that may hold the outcome. */
  #output(record: OpFields, { kind, argument }: Request): { returned: unknown; cells: Cell[] } {
    const mapping = this.#mapping;
    const cells: Cell[] = [];
    for (const { column, role, isOutput, isForCas, expectedFor } of mapping.outcomeColumns) {
      const value = column.in(record);
      if (isBlank(value) && expectedFor?.has(kind) && (kind === 'cas' || !mapping.has('type')))
        cells.push({ path: column.path, value: null, role: 'success', isOmitted: true });
      if (value !== undefined && (!isForCas || kind === 'cas'))
        cells.push({ path: column.path, value, role, isOutput });
    }
    if (kind === 'delete' && this.#hasFoundKey(record) === false)
      cells.push({ path: mapping.path('removed'), value: 'absent', role: 'status', isOutput: true });
    const value = this.#isValueShared ? mapping.get('value', record) : undefined;
    let output = mapping.get('output', record);
    if (kind === 'range') output ??= mapping.columns.output.at(-1)?.in(record);
    if (kind === 'cas' && mapping.shape === 'events' && (typeof value === 'boolean' || falseFlagOf(value)))
      output ??= value === true;
    // In the column that the user has named, only an error with its message is not a result.
    const isError = typeof output === 'string' && /^err(or)?\b./i.test(output);
    if (output === undefined || (mapping.isGiven('output') && kind !== 'cas' && !isError))
      return { returned: output, cells };
    const path = mapping.path('output');
    const hasValue = !isBlank(value) && typeof value !== 'boolean' && value !== output;
    if (
      typeof output === 'boolean' &&
      kind !== 'contains' &&
      (isRead(kind) ? hasValue : argument !== output)
    ) {
      cells.push({ path, value: output, role: 'success', isOutput: true });
      return { returned: isRead(kind) || !output ? undefined : output, cells };
    }
    if (!looksLikeOutcome(output, mapping.words) || output === argument) return { returned: output, cells };
    const cell: Cell = { path, value: output, role: 'status', isOutput: true };
    const mayBeData = !(isRead(kind) && hasValue) && !WRITES.includes(kind);
    if (mayBeData && this.#isData(kind, cell)) return { returned: output, cells };
    cells.push(cell);
    return { returned: undefined, cells };
  }

  /** Among reads that return text, a word such as `pending` may be a value that was never written. */
  #isData(kind: unknown, cell: Cell): boolean {
    const { results, words } = this.#mapping;
    const word = wordOf(cell.value);
    if (results.writtenWords.has(cell.value) || words.get(word) === 'value') return true;
    const meaning = meaningOfWord(word);
    const isEveryday = meaning !== undefined && (meaning === 'failed' || !isStrongWord(word));
    if (isEveryday && isRead(kind) && results.readsReturnText)
      this.#outcomes.choose(word, cell, [meaning === 'absent' ? meaning : 'info', 'value']);
    return false;
  }
}

function callName(name: unknown, record: OpFields): string {
  if (name === undefined) throw missingField('f', 'the name of a function', record);
  if (name === '') throw new LineError('the operation is empty; write a name such as "get" or "put"');
  if (typeof name === 'string') return /^set$/i.test(name) ? 'put' : /^del$/i.test(name) ? 'delete' : name;
  if (typeof name === 'object' && name !== null)
    throw new LineError(
      `the operation is ${excerpt(JSON.stringify(name))}, which is no name; map the name with ` +
        '--fields f=NAME, or the list of a transaction with --fields value=NAME',
    );
  const choice =
    'so write a name such as "get" or "put", or pass one to check, as in --functions 0=get,1=put';
  throw new LineError(
    `the operation is ${excerpt(JSON.stringify(name))}; the numbers of operations differ between programs, ${choice}`,
  );
}
