/**
 * Takes the request and the response of an operation from a record, which may be flat or have them in
 * structures, as Porcupine's `Input` and `Output`. Porcupine leaves those to the user, so only their common
 * shapes are understood. Every field that is not data goes to `Outcomes`, which uses or reports it.
 */
import type { CompletionType } from '../core/history/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields } from '../store/op-parser.ts';
import { type Cell, type FieldNames, fieldNamed, missingField, type ResolvedRecord } from './field-names.ts';
import { KeyCandidates } from './key-candidates.ts';
import type { Lessons } from './lessons.ts';
import { isStrongWord, meaningOfWord, roleOfName, wordOf } from './outcome-words.ts';
import type { Outcomes } from './outcomes.ts';
import { checkSuccess, functionOf, isRead, typeNamed } from './vocabulary.ts';

export interface Request {
  readonly f: unknown;
  readonly key: unknown;
  readonly argument: unknown;
  /** The function and its arguments were in one structure, so `value` holds no result. */
  readonly isStructure: boolean;
  /** The record's fields that are not part of the request. */
  readonly rest: readonly Cell[];
}

export interface Response {
  readonly type: CompletionType;
  /** Undefined if the record has none. */
  readonly result: unknown;
  readonly error: unknown;
}

const EXPECTED = /^(old|expected|expect|from|prev)(_?val(ue)?)?$/i;
const REPLACEMENT = /^(new|to|next)(_?val(ue)?)?$/i;
const ERROR_PREFIX = /^err(or)?\b/i;
const KEY_VALUE_SYNONYMS: ReadonlyMap<unknown, string> = new Map([
  ['set', 'put'],
  ['del', 'delete'],
]);
/** These complete with their argument; what else they return, such as the previous value, is not checked. */
const WRITES: readonly unknown[] = ['write', 'put', 'append', 'delete', 'cas'];
/** A store may refuse these by returning 0 or null, as Redis does. */
const CONDITIONAL: readonly unknown[] = ['cas', 'acquire', 'release'];

/** For `--outcomes`: as a `value`, what an add returns is the counter's new total. */
const ADD_RESULT = 'addresult';
/** These functions return the new total by convention, as in Redis. */
const COUNTER_STEP = /^(inc|dec)(r|rement)?([-_]?by)?$/i;

export class Operations {
  readonly keyCandidates = new KeyCandidates();
  /** A field of a read's output that may be its result under an unknown name. */
  resultCandidate: string | undefined;
  readonly #names: FieldNames;
  readonly #outcomes: Outcomes;
  readonly #lessons: Lessons;
  /** Outcome words that occur as arguments, and as results. One that is both is data. */
  readonly #written = new Set<unknown>();
  readonly #returned = new Set<unknown>();
  #hasTextResults = false;
  /** Increments or decrements have been read as `add-and-get`. */
  #hasSteps = false;
  /** Conditional updates that have returned null, and something else. */
  readonly #withNull = new Set<unknown>();
  readonly #withResult = new Set<unknown>();
  readonly #casNumbers = new Set<'flag' | 'other'>();
  /** Of `add` and `read`, those that have returned a number. */
  readonly #withNumbers = new Set<'add' | 'read'>();
  /** Updates with a result that no checker looks at. */
  readonly #unchecked = new Set<unknown>();

  constructor(names: FieldNames, outcomes: Outcomes, lessons: Lessons) {
    this.#names = names;
    this.#outcomes = outcomes;
    this.#lessons = lessons;
  }

  /** The request of a call/return record. Throws `LineError`. */
  callOf(fields: ResolvedRecord, record: OpFields): Request {
    const request = this.requestOf(fields);
    const f = functionNamed(request.f, record);
    return { ...request, f, argument: isRead(f) || f === 'delete' ? null : (request.argument ?? null) };
  }

  /** The request of an invocation. */
  requestOf(fields: ResolvedRecord): Request {
    let { f, key, value } = fields;
    let rest = fields.rest;
    const isStructure = isRecord(value) && !this.#names.isGiven('value') && holdsRequest(fields, value);
    if (isStructure) {
      const cells: Cell[] = [];
      const input = value as OpFields;
      value = undefined;
      for (const name in input) {
        const [part, path] = [partOf(name), `${fields.names.value}.${name}`];
        if (this.#names.isTaken(path)) continue;
        if (part === 'f' && f === undefined) f = input[name];
        else if (part === 'key' && key === undefined) key = input[name];
        else if (part === 'value' && value === undefined) value = input[name];
        else cells.push({ path, value: input[name], role: 'label' });
      }
      rest = [...rest, ...cells];
    }
    f = functionOf(f);
    if (f === 'add' && this.#outcomes.isValue(ADD_RESULT)) f = 'add-and-get';
    if (typeof f === 'string' && this.#lessons.has('returns-totals', f)) {
      this.#hasSteps = true;
      const amount = value ?? 1;
      value = typeof amount === 'number' && /^dec/i.test(f) ? -amount : amount;
      f = 'add-and-get';
    }
    if (!Array.isArray(value) && !this.#names.isGiven('key')) this.keyCandidates.see(f, key, fields);
    const [expected, replacement] = [EXPECTED, REPLACEMENT].map((pattern) =>
      rest.find(({ path }) => pattern.test(path.slice(path.lastIndexOf('.') + 1))),
    );
    if (f === 'cas' && expected !== undefined && !Array.isArray(value)) {
      value = [expected.value, replacement?.value ?? value ?? null];
      for (const cell of [expected, replacement]) if (cell !== undefined) this.#names.take(cell.path);
    }
    // A table with the columns `old` and `new` has the value of a write in the second.
    if (f !== 'cas' && WRITES.includes(f) && (value ?? null) === null && replacement !== undefined) {
      value = replacement.value;
      this.#names.take(replacement.path);
    }
    if (expected !== undefined || replacement !== undefined)
      rest = rest.filter((cell) => cell !== expected && cell !== replacement);
    for (const cell of [expected, replacement]) if (cell !== undefined) this.#names.ignore(cell.path);
    if (!isRead(f))
      for (const each of Array.isArray(value) ? value : [value])
        if (this.#looksLikeOutcome(each)) this.#written.add(each);
    return { f, key, argument: value, isStructure, rest };
  }

  /** The response of a record whose fields decide the outcome. Throws `LineError`. */
  responseOf(fields: ResolvedRecord, request: Request): Response {
    const { f, argument } = request;
    const { returned, cells } = this.#outputOf(fields, request);
    const { type, error, names } = fields;
    if (type !== undefined && typeNamed(type) !== 'return')
      cells.push({
        path: names.type!,
        value: type,
        role: 'status',
        isType: true,
        isEventType: fields.start === undefined,
      });
    if (error !== undefined) cells.push({ path: names.error!, value: error, role: 'error' });
    let outcome = this.#outcomes.of(f, [...request.rest, ...cells]);
    if (f === 'cas' && outcome.isAssumed && this.#isThirdValue(returned, argument)) {
      const value = `cas returned ${JSON.stringify(returned)}`;
      outcome = this.#outcomes.of(f, [{ path: names.output!, value, role: 'error' }]);
    }
    const isPlain = outcome.isAssumed || !isRecord(fields.output);
    if (outcome.type === 'ok' && isPlain) outcome = { ...outcome, type: this.typeOfSuccess(fields, f) };
    if (outcome.type === 'ok') this.#inspectResult(fields, request, returned);
    const response = (result: unknown): Response => ({ type: outcome.type, result, error: outcome.error });
    if (outcome.type !== 'ok' || WRITES.includes(f)) return response(argument);
    if (outcome.isAbsent) return response(null);
    if (this.#ignoresTotals && (f === 'add' || COUNTER_STEP.test(String(f)))) return response(argument);
    if (!isRead(f)) return response(returned ?? argument);
    // A flat record has one value column, for what is written and for what is read.
    return response(returned === undefined && !request.isStructure ? fields.value : returned);
  }

  /**
   * A cas may return the value that it found, or something else, such as a version. 0 and 1 are a flag,
   * unless another cas returns a larger number.
   */
  #isThirdValue(returned: unknown, argument: unknown): boolean {
    const isFlag = returned === 0 || returned === 1;
    if (typeof returned === 'number') this.#casNumbers.add(isFlag ? 'flag' : 'other');
    if (isFlag && !this.#lessons.has('cas-returns-values')) return false;
    const isValue = typeof returned === 'number' || (typeof returned === 'string' && returned !== '');
    return isValue && Array.isArray(argument) && !argument.includes(returned);
  }

  /** The type of an operation that nothing but its output may show to have been refused. */
  typeOfSuccess({ output, names }: ResolvedRecord, f: unknown): CompletionType {
    if (!CONDITIONAL.includes(f) || output === undefined) return 'ok';
    (output === null ? this.#withNull : this.#withResult).add(f);
    if (output !== 0 && (output !== null || !this.#lessons.has('sometimes-null', String(f)))) return 'ok';
    const cell = { path: names.output!, value: output };
    this.#names.use(cell.path);
    const meaning = this.#outcomes.choose(`result${output}`, cell, ['fail', 'ok']);
    return meaning === 'fail' || meaning === 'info' ? meaning : 'ok';
  }

  #inspectResult({ value, names }: ResolvedRecord, { f, argument }: Request, returned: unknown): void {
    if (isRead(f) && typeof (returned ?? value) === 'number') this.#withNumbers.add('read');
    if (f === 'add' && typeof returned === 'number') {
      this.#withNumbers.add('add');
      if (this.#lessons.has('add-returns-numbers'))
        this.#outcomes.choose(ADD_RESULT, { path: names.output!, value: returned }, ['value', 'ok']);
    }
    if (typeof argument === 'number' && typeof returned === 'number' && !this.#ignoresTotals) {
      if (COUNTER_STEP.test(String(f))) this.#lessons.learn('returns-totals', String(f));
      // An increment that returns 0 may return the previous total, or a status code.
      if (f === 'add-and-get' && this.#hasSteps && argument > 0 && returned === 0)
        this.#outcomes.choose(ADD_RESULT, { path: names.output!, value: returned }, ['value', 'ok']);
    }
    const isData = Boolean(returned) && returned !== true && f !== 'cas';
    if (isData && (f === 'add' || (WRITES.includes(f) && returned !== argument))) this.#unchecked.add(f);
  }

  get #ignoresTotals(): boolean {
    return this.#outcomes.isDefined(ADD_RESULT) && !this.#outcomes.isValue(ADD_RESULT);
  }

  notes(): string[] {
    const notes: string[] = [];
    if (this.#hasSteps)
      notes.push(
        `increments and decrements are taken to return the new total, unless --outcomes ${ADD_RESULT}=ok`,
      );
    if (this.#unchecked.size > 0)
      notes.push(`results that are not checked: of ${[...this.#unchecked].join(', ')}`);
    return notes;
  }

  /** The value of an event of type `ok`. Throws `LineError` if another field contradicts that type. */
  resultOf(fields: ResolvedRecord, request: Request): unknown {
    const { f } = request;
    const { value, output, names } = fields;
    if (typeof f === 'string' && output !== undefined) checkSuccess(f, request.argument, output);
    const { returned, cells } = this.#outputOf(fields, request);
    if (this.#outcomes.confirm(f, [...request.rest, ...cells]) && isRead(f)) return null;
    this.#inspectResult(fields, request, returned);
    if (request.isStructure) return WRITES.includes(f) ? request.argument : (returned ?? request.argument);
    if (returned === undefined) return value;
    if (this.#names.isGiven('output') || isRead(f))
      return returned ?? (names.value === 'value' ? value : null) ?? null;
    if (f === 'add-and-get') return returned;
    if (!WRITES.includes(f) && (f !== 'txn' || Array.isArray(returned)) && names.value !== 'value')
      return returned;
    if ((value ?? request.argument ?? null) === null) return returned;
    this.#names.ignore(names.output!);
    return value ?? request.argument;
  }

  /** Splits the output into the returned value and the fields that may hold the outcome. */
  #outputOf(fields: ResolvedRecord, request: Request): { returned: unknown; cells: Cell[] } {
    const { f, isStructure } = request;
    const { output } = fields;
    const path = fields.names.output!;
    if (output === undefined || this.#names.isGiven('output')) return { returned: output, cells: [] };
    if (isRecord(output) && (fields.start !== undefined || isStructure || holdsResponse(output)))
      return this.#partsOf(output, path, f);
    const hasValue = !isStructure && (fields.value ?? '') !== '' && typeof fields.value !== 'boolean';
    const cell = { path, value: output, isOutput: true };
    if (
      typeof output === 'boolean' &&
      f !== 'contains' &&
      (isRead(f) ? hasValue : request.argument !== output)
    )
      return { returned: isRead(f) || !output ? undefined : output, cells: [{ ...cell, role: 'success' }] };
    const mayBeData = !(isRead(f) && hasValue) && !WRITES.includes(f);
    if (!this.#looksLikeOutcome(output) || (mayBeData && this.#isData(f, cell))) {
      this.#hasTextResults ||= isRead(f) && typeof output === 'string' && output !== '';
      return { returned: output, cells: [] };
    }
    if (mayBeData) this.#returned.add(output);
    return { returned: undefined, cells: [{ ...cell, role: 'status' }] };
  }

  /** Among reads that return text, a word such as `pending` may be a value that was never written. */
  #isData(f: unknown, cell: Cell): boolean {
    const word = wordOf(cell.value);
    if (this.#lessons.has('written-word', cell.value as string) || this.#outcomes.isValue(word)) return true;
    const meaning = meaningOfWord(word);
    const isEveryday = meaning !== undefined && (meaning === 'failed' || !isStrongWord(word));
    if (isEveryday && isRead(f) && this.#lessons.has('text-results'))
      this.#outcomes.choose(word, cell, [meaning === 'absent' ? meaning : 'info', 'value']);
    return false;
  }

  #partsOf(output: OpFields, path: string, f: unknown): { returned: unknown; cells: Cell[] } {
    const cells: Cell[] = [];
    const names = Object.keys(output).filter((name) => !this.#names.isTaken(`${path}.${name}`));
    const isResult = (name: string) =>
      fieldNamed(name) === 'output' &&
      !this.#outcomes.isWord(output[name]) &&
      (f !== 'cas' || typeof output[name] !== 'boolean');
    const valueName = names.find((name) => fieldNamed(name) === 'value') ?? names.find(isResult);
    for (const name of names) {
      const [value, own] = [output[name], `${path}.${name}`];
      if (name === valueName) continue;
      if (f === 'cas' && fieldNamed(name) === 'output' && typeof value === 'boolean')
        cells.push({ path: own, value, role: 'swapped', isOutput: true });
      else this.#names.addCells(cells, own, value, true, 2);
    }
    // Go omits an empty value, so an output without one is suspect only if no read has a result.
    if (valueName === undefined && isRead(f))
      this.resultCandidate ??= cells.find((cell) => this.#outcomes.isData(cell) && cell.value !== null)?.path;
    return { returned: valueName === undefined ? undefined : output[valueName], cells };
  }

  #looksLikeOutcome(value: unknown): boolean {
    return this.#outcomes.isWord(value) || (typeof value === 'string' && ERROR_PREFIX.test(value));
  }

  /** Draws the conclusions that need the whole file. */
  learn(): void {
    for (const word of this.#returned)
      if (this.#written.has(word)) this.#lessons.learn('written-word', word as string);
    if (this.#hasTextResults && this.#returned.size > 0) this.#lessons.learn('text-results');
    if (this.#withNumbers.size === 2) this.#lessons.learn('add-returns-numbers');
    if (this.#casNumbers.size === 2) this.#lessons.learn('cas-returns-values');
    for (const f of this.#withNull)
      if (this.#withResult.has(f)) this.#lessons.learn('sometimes-null', String(f));
  }
}

function partOf(name: string): 'f' | 'key' | 'value' | undefined {
  const field = /^(type|kind)$/i.test(name) ? 'f' : fieldNamed(name);
  return field === 'f' || field === 'key' || field === 'value' ? field : undefined;
}

/** A value may itself be a map, so one beside a function is a structure only under a name such as `input`. */
function holdsRequest({ f, names, start }: ResolvedRecord, input: OpFields): boolean {
  const parts = Object.keys(input).map(partOf);
  if (f === undefined) return start !== undefined || parts.includes('f');
  return !/^v/i.test(names.value!) && (parts.includes('key') || parts.includes('value'));
}

function holdsResponse(output: OpFields): boolean {
  const names = Object.keys(output);
  return (
    names.every((name) => fieldNamed(name) === 'value') ||
    names.some((name) => roleOfName(name) !== undefined)
  );
}

function functionNamed(name: unknown, record: OpFields): unknown {
  if (name === undefined) throw missingField('f', 'the name of a function', record);
  if (name === null || name === '')
    throw new LineError('the operation is empty; write a name such as "get" or "put"');
  if (typeof name === 'string') return KEY_VALUE_SYNONYMS.get(name.toLowerCase()) ?? name;
  const why = 'the numbers of operations differ between programs';
  throw new LineError(
    `the operation is ${excerpt(JSON.stringify(name))}; ${why}, so write a name such as "get" or "put"`,
  );
}
