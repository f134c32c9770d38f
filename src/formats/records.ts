/**
 * Turns the records of a file into well-formed events, whatever its format. A record is an event (an
 * invocation or a completion), a completion without its invocation, or a whole call with its two times. Each
 * assumption is reported, and a record that could mean two things is rejected.
 */
import type { History } from '../core/history/history.ts';
import type { OpType, ProcessId } from '../core/history/op.ts';
import { TxnBuffer } from '../core/history/txn-buffer.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { indexField, isRecord, type OpFields, typeField } from '../store/op-parser.ts';
import {
  type FieldMapping,
  FieldNames,
  missingField,
  type NamedFields,
  type ResolvedRecord,
} from './field-names.ts';
import type { PlainTxn, RecordSink } from './format.ts';
import { Intake } from './intake.ts';
import type { KeyCandidate } from './key-candidates.ts';
import type { KeyTuplesOption } from './key-tuples.ts';
import type { Lessons } from './lessons.ts';
import { EarlierLineError, LineOrder, type LineRule } from './line-order.ts';
import { Operations, type Request } from './operations.ts';
import { type OutcomeName, wordOf } from './outcome-words.ts';
import { Outcomes, type UnclearWord, unknownEventType } from './outcomes.ts';
import { type Clients, Processes } from './processes.ts';
import { inTimeOrder, separateFiles } from './time-order.ts';
import type { TimePointsOption } from './time-points.ts';
import { type Durations, rescale, Times, type TimeUnit, unitNs } from './times.ts';
import { argumentOf, checkSuccess, functionOf, isKnownFunction, isRead, typeNamed } from './vocabulary.ts';

export interface RecordOptions extends LineRule {
  readonly fields: FieldMapping;
  readonly ignoreFields: readonly string[];
  readonly outcomes: ReadonlyMap<string, OutcomeName>;
  readonly keyTuples: KeyTuplesOption;
  /** What decides the order of events: the lines and their times together, only the lines, or only times. */
  readonly order: 'both' | 'lines' | 'times';
  readonly timeUnit: TimeUnit | undefined;
  readonly timePoints?: TimePointsOption | undefined;
  /** Receives the index in the history and the line of each event. */
  readonly onEvent?: ((index: number, line: number) => void) | undefined;
  readonly realtime: boolean;
  /** The records are those of several files. */
  readonly isMerged: boolean;
  readonly lessons: Lessons;
  /** The line of the current record, counted over all files. */
  line(): number;
}

export interface RecordedHistory {
  readonly history: History;
  readonly notes: string[];
  readonly realtime: boolean;
  readonly durations: Durations;
  readonly finalReadsFrom: number | undefined;
  readonly clients: Clients;
  /** The initial state that the file declares beside its operations. */
  readonly initial?: unknown;
  /** Outcome words that were taken as `info`, but may mean something else. */
  readonly unclear: readonly UnclearWord[];
  /** The values were not split, but may be [key value] tuples. */
  readonly mayHaveTuples: boolean;
  readonly keyCandidate: KeyCandidate | undefined;
  /** The first operation without a key, if others have one. */
  readonly keylessLine: number | undefined;
}

interface Event {
  readonly type: OpType;
  process: ProcessId;
  readonly f: unknown;
  readonly value: unknown;
  readonly key: unknown;
  readonly error: unknown;
  readonly node?: unknown;
  time: number;
  /** Set only on events that wait to be sorted. */
  line?: number;
  file?: number;
  readonly isFinal?: boolean;
}

/** A record that only wraps the history has one of these fields. */
const WRAPPERS: readonly string[] = ['history', 'operations', 'ops', 'events'];
const INITIAL_STATE = /^init(ial)?[-_]?(val|values?|state)?$/i;
/** Go programs give an operation that never returned the largest int64 as its end. */
const NEVER = 9e18;
const NO_RESPONSE = { type: 'info', result: undefined, error: undefined } as const;

export class Records implements RecordSink {
  readonly #options: RecordOptions;
  readonly #names: FieldNames;
  readonly #processes = new Processes();
  readonly #times: Times;
  readonly #order: LineOrder;
  readonly #intake: Intake;
  readonly #outcomes: Outcomes;
  readonly #operations: Operations;
  /** The pending invocation of each process, for completions that do not repeat it. */
  readonly #requests = new Map<unknown, Request>();
  readonly #notes: string[] = [];
  /** Decided by the first client record. */
  #shape: 'events' | 'completions' | 'calls' | undefined;
  #hasTimes: boolean | undefined;
  /** For a file that seems to have only completions: the error to raise if it has an invocation after all. */
  #orphan: LineError | undefined;
  readonly #unsorted: Event[] = [];
  readonly #calls: (readonly [invocation: Event, completion: Event | undefined])[] = [];
  #isFinalPhase = false;
  #finalReadsFrom: number | undefined;
  #initial: unknown;
  #file = 0;
  #withoutProcess = 0;
  #keylessLine: number | undefined;
  /** The line of the first value that is not a [key value] tuple. */
  #misfitLine: number | undefined;
  #hasValues = false;
  #readsWithResult = 0;
  #readsWithoutResult = 0;

  constructor(options: RecordOptions) {
    this.#options = options;
    this.#names = new FieldNames(options.fields, options.ignoreFields);
    const { outcomes: words, lessons, line } = options;
    this.#times = new Times(lessons);
    this.#outcomes = new Outcomes({ words, names: this.#names, lessons, line });
    this.#operations = new Operations(this.#names, this.#outcomes, lessons);
    this.#order = new LineOrder(options.line);
    this.#intake = new Intake({ keyTuples: options.keyTuples, mayReuseProcesses: true });
  }

  note(message: string): void {
    if (!this.#notes.includes(message)) this.#notes.push(message);
  }

  get lessons(): Lessons {
    return this.#options.lessons;
  }

  get timePoints(): TimePointsOption | undefined {
    return this.#options.timePoints;
  }

  isTime(name: string): boolean {
    return this.#names.isTime(name);
  }

  /** The records that follow are those of another file. */
  nextFile(): void {
    this.#file++;
    this.#times.endFile();
    this.#isFinalPhase = false;
    this.#requests.clear();
  }

  startFinalPhase(): void {
    this.#isFinalPhase = true;
  }

  /** Not while events are held back, or while their values are still being inspected. */
  get takesTxnBuffers(): boolean {
    const isDirect = this.#shape === 'events' && this.#options.order !== 'times' && !this.#names.isMapped;
    return isDirect && this.#intake.ignoresValues;
  }

  addStandard(fields: OpFields): void {
    const { type } = fields;
    const isPlain = type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info';
    if (isPlain && !this.#names.isMapped && this.#shape !== 'calls') {
      if (this.#requests.size > 0) this.#requests.delete(fields.process);
      this.#addEvent(type, fields, undefined);
    } else this.add(withoutAbsent(fields));
  }

  get takesPlainTxns(): boolean {
    return this.#times.areNumbers && this.#processes.areNumbers && !this.#intake.hasKeys;
  }

  addPlainTxn(event: PlainTxn, index: number | undefined): void {
    const { process, timeNs: time } = event;
    const isCompletion = event.type !== 'invoke';
    if (index !== undefined) this.#order.addIndex(index);
    if (this.#requests.size > 0) this.#requests.delete(process);
    this.#processes.addNumber(process);
    this.#times.include(time);
    this.#hasValues = true;
    this.#order.addClientEvent(process, isCompletion, time);
    const timeNs = this.#order.monotonic(time, isCompletion);
    this.#intake.addParsed(timeNs === time ? event : { ...event, timeNs });
    this.#options.onEvent?.(this.#intake.length - 1, this.#options.line());
  }

  add(record: OpFields): void {
    const fields = this.#names.resolve(record);
    const { outcomes } = this.#options;
    const givenType = outcomes.size === 0 ? undefined : outcomes.get(wordOf(fields.type));
    if (givenType === 'invoke' || givenType === 'return') fields.type = givenType;
    if (this.#shape === undefined && fields.type === undefined && fields.start === undefined) {
      const wrapped = wrappedRecords(record);
      if (wrapped !== undefined) {
        this.#names.forget();
        for (const name in record) if (record[name] !== wrapped) this.#addWrapperField(name, record[name]);
        for (const each of wrapped) this.add(each);
        return;
      }
    }
    if (this.#shape === undefined && isCall(fields)) this.#shape = 'calls';
    if (this.#shape === 'calls') this.#addCall(fields, record);
    else this.#addRecord(fields, record);
  }

  #addWrapperField(name: string, value: unknown): void {
    if (INITIAL_STATE.test(name) && !this.#options.ignoreFields.includes(name)) {
      this.#initial = value;
      this.note(
        `"${name}" declares the initial state ${excerpt(JSON.stringify(value))}, which only check applies`,
      );
    } else this.#names.ignore(name);
  }

  /** An event with any field names. */
  #addRecord(fields: ResolvedRecord, record: OpFields): void {
    if (fields.type === undefined)
      throw missingField('type', 'one of invoke, ok, fail, info, unless there are "start" and "end"', record);
    const named = typeNamed(fields.type);
    if (named === undefined && fields.names.type === 'type' && !this.#outcomes.isWord(String(fields.type))) {
      if (typeof fields.type === 'object' || fields.type === '') typeField(fields.type);
      throw unknownEventType({ path: 'type', value: fields.type });
    }
    const invoked = named === 'invoke' ? undefined : this.#takeRequest(fields.process);
    if (/nemesis/i.test(String(fields.process))) {
      this.#outcomes.skip(fields.rest);
      this.#addEvent(named === 'return' ? 'info' : (named ?? 'info'), fields, record);
      return;
    }
    const own = this.#operations.requestOf(fields);
    if (named === 'invoke') this.#requests.set(fields.process, own);
    const { f = invoked?.f, key, isStructure } = own;
    const request = { ...own, f, argument: own.argument ?? invoked?.argument };
    // Porcupine's events have the input, and then the output, in the same field.
    const isOutput = invoked?.isStructure === true && !isStructure && fields.output === undefined;
    const [returned, asked] = isOutput
      ? [asOutput(fields), { ...request, argument: invoked.argument, isStructure: true }]
      : [fields, request];
    let [type, value, error] = [named as OpType, own.argument, fields.error];
    if (named === 'ok') {
      value = this.#operations.resultOf(returned, asked);
      type = this.#operations.typeOfSuccess(returned, f);
    } else if (named === 'return' || named === undefined)
      ({ type, result: value, error } = this.#operations.responseOf(returned, asked));
    else this.#outcomes.skip(own.rest);
    // Jepsen's Kafka workload keeps this argument beside the value.
    if (record['seek-to-beginning?'] === true && Array.isArray(value))
      value = { keys: value, seek: 'beginning' };
    // Adding fields to a spread copy would give every record its own hidden class in V8, which is very slow.
    const { index, process, time } = fields;
    this.#addEvent(type, { index, process, time, f, key, value, error }, record);
  }

  /** The invocation that a completion belongs to, which may have taken a fast path. */
  #takeRequest(process: unknown): Pick<Request, 'f' | 'argument' | 'isStructure'> | undefined {
    const request = this.#requests.get(process);
    this.#requests.delete(process);
    if (request !== undefined || typeof process !== 'number') return request;
    const pending = this.#intake.pending(process);
    return pending && { f: pending.f, argument: pending.value, isStructure: false };
  }

  /** `record` is the original, unless that has only standard names. */
  #addEvent(type: OpType, fields: NamedFields, record: OpFields | undefined): void {
    const index = fields.index === null || fields.index === -1 ? undefined : indexField(fields.index);
    const isSession = this.#shape === 'completions' || (this.#shape === undefined && type !== 'invoke');
    if (index !== undefined && this.#options.order !== 'times') {
      if (!isSession || (typeof fields.process === 'string' && /nemesis/i.test(fields.process)))
        this.#order.addIndex(index);
      else if (fields.process !== undefined) this.#order.addSessionIndex(fields.process, index);
    }
    // In Jepsen, only operations with a numeric process are client operations.
    if (fields.process === null && type === 'invoke') {
      this.#withoutProcess++;
      return;
    }
    if (fields.process === undefined && this.#shape !== undefined && !this.#processes.areAbsent)
      throw missingField('process', 'a number or a name', record ?? fields);
    const process = this.#processes.idOf(fields.process, type);
    const isClient = typeof process === 'number';
    const f = isClient ? functionOf(fields.f) : faultName(fields.f);
    if (isClient && type === 'info' && this.#isRemark(process, f, fields)) {
      this.note(`info lines of ${excerpt(f)} have no invocation and no value, and are skipped`);
      return;
    }
    const event: Event = {
      type,
      process,
      f,
      value: fields.value,
      key: fields.key,
      error: fields.error,
      node: (record ?? (fields as OpFields)).node,
      time: this.#timeOf(fields.time),
      isFinal: record?.['final?'] === true || this.#isFinalPhase,
    };
    if (isClient) this.#inspect(event, fields, record);
    if (this.#options.order === 'times') {
      event.line = this.#options.line();
      event.file = this.#file;
      this.#unsorted.push(event);
    } else this.#addInLineOrder(event);
  }

  /** Older Jepsen tests let a client log a step of the set-up as an `info` that completes nothing. */
  #isRemark(process: ProcessId, f: unknown, { value, error }: NamedFields): f is string {
    if (this.#shape === 'completions' || this.#options.order === 'times') return false;
    const isBare = typeof f === 'string' && (value ?? error ?? null) === null;
    return (
      isBare &&
      !isKnownFunction(f) &&
      !this.#intake.hasFunction(f) &&
      this.#intake.pending(process) === undefined
    );
  }

  /** Looks for signs that a client's record does not mean what it seems to. */
  #inspect({ type, process, f, key, value }: Event, fields: NamedFields, record: OpFields | undefined): void {
    const isSorted = this.#options.order === 'times';
    if (this.#shape === undefined) {
      this.#shape = type === 'invoke' || isSorted ? 'events' : 'completions';
      const message = `process ${process} ends ${excerpt(String(f ?? 'txn'))} (${type}), which it never invoked`;
      if (this.#shape === 'completions') this.#orphan = new EarlierLineError(message, this.#options.line());
    }
    if (value !== undefined) this.#hasValues = true;
    if (type === 'invoke') {
      if (this.#orphan !== undefined) throw this.#orphan;
      if (fields.process === undefined && this.#intake.pending(process) !== undefined)
        throw missingField('process', 'given where operations overlap', record ?? fields);
      if (f === undefined && !Array.isArray(value))
        throw missingField('f', 'the name of a function', record ?? fields);
      this.#inspectKey(f, key);
    } else if (type === 'ok' && isRead(f))
      value === undefined ? this.#readsWithoutResult++ : this.#readsWithResult++;
  }

  #inspectKey(f: unknown, key: unknown): void {
    if (this.#keylessLine === undefined && (key ?? null) === null && f !== 'txn' && f !== undefined)
      this.#keylessLine = this.#options.line();
  }

  #timeOf(time: unknown): number {
    const { order } = this.#options;
    const parsed = order === 'lines' || this.#hasTimes === false ? undefined : this.#times.parse(time);
    this.#hasTimes ??= parsed !== undefined || order === 'times';
    if (parsed !== undefined || !this.#hasTimes) return parsed ?? Number.NaN;
    const why =
      order === 'times'
        ? `${this.#options.isMerged ? '--merge' : '--sort-by-time'} needs it`
        : 'the lines above have one (--ignore-times takes the order of the lines instead)';
    throw new LineError(`"time" is missing, and ${why}`);
  }

  #addInLineOrder(event: Event): void {
    const { type, process, time } = event;
    const isClient = typeof process === 'number';
    if (this.#shape === 'completions' && isClient) {
      this.#acceptCompletion(event);
      return;
    }
    if (this.#hasTimes) {
      if (isClient) this.#order.addClientEvent(process, type !== 'invoke', time);
      event.time = this.#order.monotonic(time, isClient && type !== 'invoke');
    }
    this.#accept(event);
  }

  /** Without invocations, times order nothing. */
  #acceptCompletion(event: Event): void {
    const own = this.#processes.areAbsent ? this.#processes.fresh() : event.process;
    const whole = { ...event, process: own, time: Number.NaN };
    this.#accept({ ...whole, type: 'invoke', value: argumentOf(event.f, event.value), error: undefined });
    this.#accept(whole);
  }

  #accept(event: Event): void {
    const intake = this.#intake;
    const { value } = event;
    if (event.type === 'ok' && (value === false || (!(value instanceof TxnBuffer) && isRecord(value)))) {
      const invocation = intake.pending(event.process);
      if (invocation !== undefined) checkSuccess(invocation.f, invocation.value, event.value);
    }
    if (event.isFinal && event.type === 'invoke' && isRead(event.f)) this.#finalReadsFrom ??= intake.length;
    intake.add(event);
    this.#options.onEvent?.(intake.length - 1, event.line ?? this.#options.line());
    if (intake.tuples.hasMisfit) this.#misfitLine ??= event.line ?? this.#options.line();
  }

  #addCall(fields: ResolvedRecord, record: OpFields): void {
    if (this.#options.order === 'lines')
      throw new LineError(
        'call/return records are ordered only by their times, so --ignore-times does not apply',
      );
    const start = this.#times.parse(fields.start, 'start');
    if (start === undefined) throw missingField('start', 'the time of the call', record);
    const isOpen = fields.end === 0 ? start > 0 : Number(fields.end) >= NEVER;
    const end = isOpen ? undefined : this.#times.parse(fields.end, 'end');
    if (end !== undefined && end < start)
      throw new LineError(`the call starts at ${fields.start} and ends earlier, at ${fields.end}`);
    if (typeNamed(fields.type) === 'invoke')
      throw new LineError('a call/return record cannot have the type invoke');
    const request = this.#operations.callOf(fields, record);
    const { f, key, argument } = request;
    if (end === undefined) this.#outcomes.skip(request.rest);
    const {
      type: outcome,
      result,
      error,
    } = end !== undefined ? this.#operations.responseOf(fields, request) : NO_RESPONSE;
    this.#inspectKey(f, key);
    const process = this.#processes.idOf(fields.process ?? undefined, 'invoke');
    const line = this.#options.line();
    const invocation: Event = {
      type: 'invoke',
      process,
      f,
      key,
      value: argument,
      error: undefined,
      time: start,
      line,
      file: this.#file,
    };
    const completion = { ...invocation, type: outcome, value: result, error, time: end! };
    this.#calls.push([invocation, end === undefined ? undefined : completion]);
    if (argument !== null || (result ?? null) !== null) this.#hasValues = true;
    if (isRead(f) && outcome === 'ok')
      result === undefined ? this.#readsWithoutResult++ : this.#readsWithResult++;
  }

  /** Draws the conclusions that need the whole file. Call it before `finish`. */
  learn(): void {
    if (this.#order.needsSorting(this.#options)) this.lessons.learn('sort-by-time');
    this.#outcomes.learn();
    this.#operations.learn();
  }

  /** Throws `LineError`. */
  finish(): RecordedHistory {
    const clients = this.#processes.clients();
    this.#checkFields();
    if (this.#options.isMerged) this.#times.endFile();
    const outcomeNotes = this.#outcomes.finish();
    this.#addSorted();
    const { problem } = this.#intake.tuples;
    if (problem !== undefined) throw new EarlierLineError(problem, this.#misfitLine!);
    const { order, timeUnit } = this.#options;
    const hasOnlyCompletions = this.#shape === 'completions';
    const realtime = this.#options.realtime && !hasOnlyCompletions;
    const times = hasOnlyCompletions ? new Times(this.lessons) : this.#times;
    const scale = times.scale(timeUnit ?? (this.#names.timeUnit as TimeUnit | undefined));
    const orderNotes = order === 'times' ? [] : this.#order.accept(this.#options, unitNs(scale.unit), times);
    const hasKeyFields = this.#intake.hasKeys && this.#options.keyTuples !== 'yes';
    const { history, notes, mayHaveTuples } = this.#intake.finish();
    const assumed = [
      ...this.#notes,
      ...this.#names.notes(),
      ...outcomeNotes,
      ...this.#operations.notes(),
      ...this.#processes.notes(),
      ...this.#shapeNotes(),
    ];
    if (scale.durations === 'absent' && realtime && history.length > 0) {
      const why = order === 'lines' ? 'recorded times are ignored' : 'there are no times';
      assumed.push(`${why}: the order of the operations is taken as time, 1 ms each`);
    }
    assumed.push(...rescale(history, scale), ...orderNotes, ...notes);
    return {
      history,
      notes: assumed,
      realtime,
      durations: scale.durations,
      finalReadsFrom: this.#finalReadsFrom,
      clients,
      initial: this.#initial,
      unclear: this.#outcomes.unclear,
      mayHaveTuples,
      keyCandidate: this.#operations.keyCandidates.first,
      keylessLine: hasKeyFields ? this.#keylessLine : undefined,
    };
  }

  /** A value under an unknown name would be read as null, and a history of nulls is valid. */
  #checkFields(): void {
    if (this.#shape === undefined) return;
    this.#names.checkAllSeen();
    const { ignored } = this.#names;
    const reject = (what: string, field: string) => {
      const others = ignored === '' ? '' : `; the other fields are ${ignored}`;
      throw new EarlierLineError(`${what}${others}: map one with --fields ${field}=NAME`, 1);
    };
    if (this.#shape === 'calls' && this.#calls.every(([, completion]) => completion === undefined))
      reject('no call/return record has an "end"', 'end');
    const candidate = this.#operations.resultCandidate;
    if (candidate !== undefined && this.#readsWithResult === 0) {
      const choice = `name it, as in --fields output=${excerpt(candidate)}, or pass --ignore-fields ${excerpt(candidate)}`;
      throw new EarlierLineError(
        `no read has a "value" in its output; if another field is the result, ${choice}`,
        1,
      );
    }
    if (ignored === '' || this.#names.isGiven('value')) return;
    if (!this.#hasValues)
      reject('no operation has a "value" (if that is right, pass --fields value=)', 'value');
    if (this.#readsWithoutResult > 0 && this.#readsWithResult === 0) reject('no read has a result', 'output');
  }

  #addSorted(): void {
    const fresh = () => this.#processes.fresh();
    if (this.#options.isMerged)
      separateFiles([...this.#calls.map(([call]) => call), ...this.#unsorted], fresh);
    if (
      this.#unsorted.length > 0 &&
      !this.#unsorted.some(({ type, process }) => type === 'invoke' && process !== 'nemesis')
    )
      this.#shape = 'completions';
    // Porcupine allows calls of one client to overlap, and to follow one whose outcome is unknown.
    const clients = new Map<ProcessId, { readonly id: ProcessId; readonly idleFrom: number }>();
    for (const [invocation, completion] of this.#calls.sort(([a], [b]) => a.time - b.time)) {
      const { process, time } = invocation;
      const client = clients.get(process) ?? { id: process, idleFrom: 0 };
      const isIdle = client.idleFrom <= time && !this.#processes.areAbsent;
      const id = isIdle || process === 'nemesis' ? client.id : fresh();
      const isDefinite = completion !== undefined && completion.type !== 'info';
      clients.set(process, { id, idleFrom: isDefinite ? completion.time : Number.POSITIVE_INFINITY });
      for (const event of [invocation, completion]) if (event) this.#unsorted.push({ ...event, process: id });
    }
    for (const event of inTimeOrder(this.#unsorted, fresh)) {
      try {
        if (this.#shape !== 'completions') this.#accept(event);
        else if (event.process === 'nemesis') this.#accept({ ...event, time: Number.NaN });
        else this.#acceptCompletion(event);
      } catch (thrown) {
        throw thrown instanceof LineError ? new EarlierLineError(thrown.message, event.line!) : thrown;
      }
    }
  }

  #shapeNotes(): string[] {
    const notes: string[] = [];
    if (this.#shape === 'completions')
      notes.push('there are only completions, so there is no real-time order between processes');
    else if (this.#shape === 'calls')
      notes.push('each record is a call with its start and end; calls that touch are concurrent');
    else if (this.#options.order === 'times') notes.push('the lines are sorted by their times');
    if (this.#shape === 'events' && this.#processes.areAbsent && !this.#options.isMerged)
      notes.push('there are no processes, and no operations overlap: they are taken as those of one client');
    if (this.#withoutProcess > 0)
      notes.push(`invocations whose process is null are skipped, as in Jepsen: ${this.#withoutProcess}`);
    return notes;
  }
}

function withoutAbsent(fields: OpFields): OpFields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

function asOutput(fields: ResolvedRecord): ResolvedRecord {
  const { value: name = 'value' } = fields.names;
  return { ...fields, value: undefined, output: fields.value, names: { ...fields.names, output: name } };
}

function isCall({ type, start, time, end }: NamedFields): boolean {
  if (typeNamed(type) === 'invoke') return false;
  return start !== undefined && (time === undefined || end !== undefined);
}

function wrappedRecords(record: OpFields): readonly OpFields[] | undefined {
  const [, list] = Object.entries(record).find(([name]) => WRAPPERS.includes(name.toLowerCase())) ?? [];
  return Array.isArray(list) && list.every(isRecord) ? list : undefined;
}

/** A composed nemesis has a vector as its function, such as `[:db :pause]`. */
function faultName(f: unknown): unknown {
  if (Array.isArray(f)) return f.flat(2).join('-');
  return isRecord(f) ? JSON.stringify(f) : f;
}
