/**
 * Turns the records of a file into well-formed events, strictly under its mapping. A record that does not fit
 * the mapping is rejected, and each assumption is reported.
 */
import type { History } from '../core/history/history.ts';
import type { OpType, ProcessId } from '../core/history/op.ts';
import { TxnBuffer } from '../core/history/txn-buffer.ts';
import { isRecord } from '../core/record.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { indexField, type OpFields, typeField } from '../store/op-parser.ts';
import { type CellReader, likelyValue, quantityReader, type Spellings } from './csv-cells.ts';
import { missingField, quotedNames } from './field-names.ts';
import type { HistoryFormat, PlainTxn, RecordSink } from './format.ts';
import { Intake } from './intake.ts';
import { EarlierLineError, LineOrder } from './line-order.ts';
import { valueId } from './mapping/data-columns.ts';
import { mapLateColumns } from './mapping/derive.ts';
import type { Mapping } from './mapping/mapping.ts';
import { isBlank, type Profile } from './mapping/profile.ts';
import { asFlags, type Question } from './mapping/question.ts';
import { Operations, type Request } from './operations.ts';
import { looksLikeOutcome, wordOf } from './outcome-words.ts';
import { Outcomes, unknownEventType } from './outcomes.ts';
import { type Clients, Processes } from './processes.ts';
import { withKeysInValues } from './ranges.ts';
import { SkippedLines } from './skipped-lines.ts';
import { inTimeOrder, pipeliningClients, separateFiles } from './time-order.ts';
import { type Durations, isOpenEnd, numericTime, rescale, spanNs, Times, unitNs } from './times.ts';
import { type StatementSource, Transactions } from './transactions.ts';
import {
  argumentOf,
  checkSuccess,
  functionOf,
  isError,
  isKnownFunction,
  isNemesis,
  isOpType,
  isRead,
} from './vocabulary.ts';

export interface RecordOptions {
  readonly format: HistoryFormat;
  readonly profile: Profile;
  readonly spellings: Spellings;
  /** Receives the index in its history, the line and the run of each event. */
  readonly onEvent?: ((index: number, line: number, run?: string) => void) | undefined;
  /** The records are those of several files. */
  readonly isMerged: boolean;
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
  /** What only the whole history shows to be open, such as its order. */
  readonly questions: readonly Question[];
  /** The first operation without a key, if others have one. */
  readonly keylessLine: number | undefined;
}

interface Event {
  readonly type: OpType;
  process: ProcessId;
  readonly f: unknown;
  readonly value: unknown;
  /** The argument of a completion that has no invocation in the file. */
  readonly argument?: unknown;
  readonly key: unknown;
  readonly error: unknown;
  readonly node?: unknown;
  readonly exchanges?: unknown;
  time: number;
  /** Set only on events that wait to be sorted. */
  line?: number;
  file?: number;
  readonly isFinal?: boolean;
  readonly statement?: Omit<StatementSource, 'line'> | undefined;
}

type Interval = readonly [start: number, end: number | undefined];

const INITIAL_STATE = /^init(ial)?[-_]?(val|values?|state)?$/i;

export class Records implements RecordSink {
  readonly #options: RecordOptions;
  readonly #mapping: Mapping;
  /** What decides the order of events: the lines and their times together, only the lines, or only times. */
  readonly #orderedBy: 'both' | 'lines' | 'times';
  readonly #keepsStandardRecords: boolean;
  readonly #skipped: SkippedLines;
  /** For a file of several runs: the records of each. Undefined for those records themselves. */
  readonly #runs: Map<string, Records> | undefined;
  #run: Records | undefined;
  /** For a file of statements: the source of each event. */
  readonly #statements: StatementSource[] | undefined;
  readonly #processes: Processes;
  readonly #times: Times;
  readonly #order: LineOrder;
  readonly #intake: Intake;
  readonly #outcomes: Outcomes;
  readonly #operations: Operations;
  /** The pending invocation of each process, for completions that do not repeat it. */
  readonly #requests = new Map<unknown, Request>();
  readonly #notes: string[];
  /** Decided by the first client record. */
  #shape: 'events' | 'completions' | 'calls' | undefined;
  #hasTimes: boolean | undefined;
  /** For a file that seems to have only completions: the error to raise if it has an invocation after all. */
  #orphan: LineError | undefined;
  readonly #unsorted: Event[] = [];
  readonly #calls: (readonly [invocation: Event, completion: Event | undefined])[] = [];
  /**
   * The records above all calls that have neither a client nor a start, such as the first state of a
   * database.
   */
  readonly #setUp: { readonly record: OpFields; readonly line: number }[] = [];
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

  /** The records of one run share the notes and the skipped lines of the `whole` file. */
  constructor(mapping: Mapping, options: RecordOptions, whole?: Records) {
    const { ignoreTimes, sortByTime, keyTuples = 'auto' } = mapping.options;
    this.#options = options;
    this.#mapping = mapping;
    this.#times = new Times(mapping.firstHour);
    this.#orderedBy = ignoreTimes ? 'lines' : sortByTime || options.isMerged ? 'times' : 'both';
    this.#keepsStandardRecords = mapping.keepsStandardRecords;
    this.#processes = new Processes({ areNames: mapping.areProcessesNames });
    this.#skipped = whole === undefined ? new SkippedLines(mapping, options.line) : whole.#skipped;
    this.#notes = whole === undefined ? [] : whole.#notes;
    this.#runs = mapping.has('run') && whole === undefined ? new Map() : undefined;
    this.#statements = mapping.has('transaction') ? [] : undefined;
    this.#outcomes = new Outcomes(mapping, options.line);
    this.#operations = new Operations(mapping, this.#outcomes);
    this.#order = new LineOrder(options.line);
    this.#intake = new Intake({ keyTuples, mayReuseProcesses: true });
  }

  note(message: string): void {
    if (!this.#notes.includes(message)) this.#notes.push(message);
  }

  skipComment(): void {
    this.#skipped.add();
  }

  skipText(word: string, problem: string): void {
    if (this.#mapping.words.get(wordOf(word)) !== 'skip')
      throw new LineError(`${problem}; ${asFlags({ outcomes: { [word]: 'skip' } })} skips such lines`);
    this.#skipped.add();
  }

  startWithoutHeader(): void {
    this.note('the table has no header, so its columns are named column1, column2 and so on');
  }

  skipCutLine(text: string): void {
    this.#skipped.addCut(text);
  }

  cellReader(name: string): CellReader {
    const mapping = this.#mapping;
    if (mapping.paths('time', 'start', 'end').includes(name))
      return quantityReader(mapping.options.timePoints);
    if (mapping.paths('index', 'duration').includes(name)) return quantityReader('decimal');
    const groups = [
      mapping.paths('value', 'output', 'old', 'new'),
      mapping.paths('key', 'lower', 'upper', 'last'),
    ];
    const compared = groups.find((names) => names.includes(name));
    return compared === undefined ? likelyValue : this.#options.spellings.dataReader(compared);
  }

  /** The records that follow are those of another file. */
  nextFile(): void {
    this.#file++;
    this.#times.endFile();
    this.#isFinalPhase = false;
    this.#requests.clear();
    for (const run of this.#runs?.values() ?? []) run.nextFile();
  }

  startFinalPhase(): void {
    this.#isFinalPhase = true;
  }

  /** Not while events are held back, or while their values are still being inspected. */
  get takesTxnBuffers(): boolean {
    const isDirect = this.#shape === 'events' && this.#orderedBy !== 'times' && this.#keepsStandardRecords;
    return isDirect && this.#intake.ignoresValues;
  }

  addStandard(fields: OpFields): void {
    const { type, process, f, value } = fields;
    const isPlain =
      process !== undefined &&
      f !== 'nemesis' &&
      (f !== 'cas' || value === null || Array.isArray(value)) &&
      (f !== 'range' || fields.key === undefined);
    if (isOpType(type) && isPlain && this.#keepsStandardRecords) {
      if (this.#requests.size > 0) this.#requests.delete(fields.process);
      this.#addEvent(type, fields, undefined);
    } else this.add(fields);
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
    const mapping = this.#mapping;
    if (!this.#options.profile.isComplete) mapLateColumns(mapping, this.#options.profile, record);
    if (this.#runs !== undefined && this.#addToRun(this.#runs, record)) return;
    if (isNemesis(mapping.get('process', record)) || mapping.get('f', record) === 'nemesis')
      this.#addFault(record);
    else if (this.#skipped.isMarker(record)) this.#skipped.add();
    else if (mapping.shape === 'events') this.#addRecord(record);
    else if (this.#hasIntervals) this.#addCall(record);
    else this.#addListed(record);
  }

  /** A record without a run, such as a fault, belongs to that of the record above. False for a marker. */
  #addToRun(runs: Map<string, Records>, record: OpFields): boolean {
    const id = this.#mapping.get('run', record);
    if (this.#skipped.isMarker(record) && !isNemesis(this.#mapping.get('process', record))) return false;
    if (!isBlank(id)) {
      const name = valueId(id);
      const onEvent = (index: number, line: number) => this.#options.onEvent?.(index, line, name);
      this.#run = runs.get(name) ?? new Records(this.#mapping, { ...this.#options, onEvent }, this);
      runs.set(name, this.#run);
    }
    if (this.#run === undefined) throw missingField('run', 'the number or the name of a run', record);
    this.#run.add(record);
    return true;
  }

  /** Each client may number its own transactions. */
  #statementOf(record: OpFields | undefined): Event['statement'] {
    if (this.#statements === undefined || record === undefined) return undefined;
    const [id, number] = [this.#mapping.get('transaction', record), this.#mapping.get('statement', record)];
    if (isBlank(id)) return undefined;
    const transaction = valueId([this.#file, this.#mapping.get('process', record), id]);
    if (isBlank(number)) return this.#mapping.has('statement') ? undefined : { transaction };
    if (!Number.isFinite(Number(number)))
      throw new LineError(`"statement" is ${excerpt(JSON.stringify(number))}; it must be a number`);
    return { transaction, number: Number(number) };
  }

  /** The timestamp of a call that ran on its own serves as its start and its end. */
  get #hasIntervals(): boolean {
    const mapping = this.#mapping;
    return (
      mapping.shape === 'calls' ||
      (mapping.isSequential && mapping.has('time') && this.#orderedBy !== 'lines')
    );
  }

  ignores(name: string): boolean {
    return this.#mapping.options.ignoreFields?.includes(name) ?? false;
  }

  addMetadata(fields: OpFields): void {
    for (const [name, value] of Object.entries(fields)) {
      if (INITIAL_STATE.test(name) && !this.ignores(name)) {
        this.#initial = value;
        this.note(`"${name}" declares the initial state ${excerpt(JSON.stringify(value))}`);
      } else this.#mapping.ignored.add(name);
    }
  }

  #addFault(record: OpFields): void {
    const mapping = this.#mapping;
    const [f, value] = [mapping.get('f', record) ?? record.f, mapping.get('value', record)];
    const [index, time] = [mapping.get('index', record), mapping.get('time', record)];
    if (mapping.shape === 'events') {
      const named = mapping.eventType(mapping.get('type', record));
      // The faults of several clients may overlap, which only events of type info can express.
      const type = isOpType(named) && (f !== 'nemesis' || named === 'invoke') ? named : 'info';
      const [key, error] = [mapping.get('key', record), mapping.get('error', record)];
      this.#addEvent(type, { index, process: 'nemesis', time, f, key, value, error }, record);
    } else if (this.#hasIntervals && f !== undefined && !isBlank(mapping.get('start', record) ?? time)) {
      const [start, end = start] = this.#interval(record);
      const fault = {
        process: 'nemesis',
        f: faultName(f),
        value,
        key: undefined,
        error: undefined,
        line: this.#options.line(),
      } as const;
      this.#calls.push([
        { ...fault, type: 'invoke', time: start },
        { ...fault, type: 'info', time: end },
      ]);
    } else this.#skipped.add();
  }

  /** An invocation or a completion. */
  #addRecord(record: OpFields): void {
    const mapping = this.#mapping;
    const [word, process] = [mapping.get('type', record), mapping.get('process', record)];
    if (
      word === undefined &&
      !mapping.outcomeColumns.some(({ column, role }) => role === 'status' && column.in(record))
    )
      throw missingField('type', 'one of invoke, ok, fail, info, unless there are "start" and "end"', record);
    const named = mapping.eventType(word);
    if (named === undefined && word !== undefined && mapping.path('type') === 'type') {
      if (typeof word === 'object' || word === '') typeField(word);
      if (!looksLikeOutcome(String(word), mapping.words))
        throw unknownEventType({ path: 'type', value: word });
    }
    const request = this.#operations.request(
      record,
      named === 'invoke' ? undefined : this.#takeRequest(process),
    );
    if (named === 'invoke') this.#requests.set(process, request);
    const { f, key } = request;
    let [type, value, error] = [named as OpType, request.argument, mapping.get('error', record)];
    // In Jepsen, a read that fails has observed nothing. Other recorders let the read of a missing key fail.
    const mayReportNoKey =
      named !== 'invoke' && isError(error) && isRead(request.kind) && !mapping.hasJepsenForm;
    if (named === 'ok') ({ type, result: value, error } = this.#operations.success(record, request));
    else if (named === 'return' || named === undefined || mayReportNoKey)
      ({ type, result: value, error } = this.#operations.response(record, request));
    else if (named !== 'invoke' && isBlank(mapping.get('value', record)))
      value = mapping.get('value', record);
    // Jepsen's Kafka workload keeps this argument beside the value.
    if (record['seek-to-beginning?'] === true && Array.isArray(value))
      value = { keys: value, seek: 'beginning' };
    const [index, time] = [mapping.get('index', record), mapping.get('time', record)];
    this.#addEvent(type, { index, process, time, f, key, value, error }, record);
  }

  /** A call without an interval. */
  #addListed(record: OpFields): void {
    const mapping = this.#mapping;
    const [{ f, key, argument }, { type, result, error }] = this.#operations.call(record, true);
    const [index, process] = [mapping.get('index', record), mapping.get('process', record)];
    const time = this.#orderedBy === 'times' ? mapping.get('time', record) : undefined;
    this.#inspectKey(f, key);
    this.#addEvent(type, { index, process, time, f, key, argument, value: result, error }, record);
  }

  /** The invocation that a completion belongs to, which may have taken a fast path. */
  #takeRequest(process: unknown): Request | undefined {
    const request = this.#requests.get(process);
    this.#requests.delete(process);
    if (request !== undefined || typeof process !== 'number') return request;
    const pending = this.#intake.pending(process);
    return pending && { f: pending.f, kind: pending.f, key: pending.key, argument: pending.value };
  }

  /** `record` is the original, unless that has only standard names. */
  #addEvent(type: OpType, fields: OpFields, record: OpFields | undefined): void {
    const index = fields.index === null || fields.index === -1 ? undefined : indexField(fields.index);
    const isSession = this.#shape === 'completions' || (this.#shape === undefined && type !== 'invoke');
    if (index !== undefined && this.#orderedBy !== 'times') {
      if (!isSession || isNemesis(fields.process)) this.#order.addIndex(index);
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
    const isAbsent = type === 'fail' && isClient && this.#outcomes.readErrors.isAbsence(f, fields.error);
    const event: Event = {
      type: isAbsent ? 'ok' : type,
      process,
      f,
      value: isAbsent ? (fields.value ?? null) : fields.value,
      argument: fields.argument,
      key: fields.key,
      error: fields.error,
      node: (record ?? fields).node,
      exchanges: record?.exchanges,
      time: this.#timeOf(fields.time),
      isFinal: record?.['final?'] === true || this.#isFinalPhase,
      statement: this.#statementOf(record),
    };
    if (isClient) this.#inspect(event, fields, record);
    if (this.#orderedBy === 'times') {
      event.line = this.#options.line();
      event.file = this.#file;
      this.#unsorted.push(event);
    } else this.#addInLineOrder(event);
  }

  /** Older Jepsen tests let a client log a step of the set-up as an `info` that completes nothing. */
  #isRemark(process: ProcessId, f: unknown, { value, error }: OpFields): f is string {
    if (this.#shape === 'completions' || this.#orderedBy === 'times') return false;
    const isBare = typeof f === 'string' && (value ?? error ?? null) === null;
    return (
      isBare &&
      !isKnownFunction(f) &&
      !this.#intake.hasFunction(f) &&
      this.#intake.pending(process) === undefined
    );
  }

  /** Looks for signs that a client's record does not mean what it seems to. */
  #inspect({ type, process, f, key, value }: Event, fields: OpFields, record: OpFields | undefined): void {
    const isSorted = this.#orderedBy === 'times';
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
    const order = this.#orderedBy;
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
    const own =
      this.#processes.areAbsent && !this.#mapping.isSequential ? this.#processes.fresh() : event.process;
    const whole = { ...event, process: own, time: Number.NaN };
    this.#accept({
      ...whole,
      type: 'invoke',
      value: event.argument === undefined ? argumentOf(event.f, event.value) : event.argument,
      error: undefined,
    });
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
    // A fault may add two events.
    while (this.#statements !== undefined && this.#statements.length < intake.length)
      this.#statements.push({ ...event.statement, line: event.line ?? this.#options.line() });
    this.#options.onEvent?.(intake.length - 1, event.line ?? this.#options.line());
    if (intake.tuples.hasMisfit) this.#misfitLine ??= event.line ?? this.#options.line();
  }

  /** The start of a call, and its end if it has one. */
  #interval(record: OpFields): Interval {
    const mapping = this.#mapping;
    const anchor = mapping.has('start') ? 'start' : mapping.has('end') ? 'end' : 'time';
    const time = this.#times.parse(mapping.get(anchor, record), anchor);
    if (time === undefined) throw missingField(anchor, 'the time of the call', record);
    if (anchor === 'time') return [time, time];
    if (mapping.has('duration')) {
      const duration = mapping.get('duration', record);
      if ((isBlank(duration) || duration === -1) && anchor === 'start') return [time, undefined];
      const { unit, slack } = mapping.durationScale;
      const length = (spanNs(duration) ?? numericTime(duration) ?? Number.NaN) * unit;
      if (!Number.isFinite(length))
        throw new LineError(
          `"duration" is ${excerpt(JSON.stringify(duration ?? null))}; it must be a number from 0`,
        );
      return anchor === 'start' ? [time, time + length + slack] : [time - length, time + slack];
    }
    const given = mapping.get('end', record);
    const end = given === '' || isOpenEnd(given, time) ? undefined : this.#times.parse(given, 'end');
    if (end !== undefined && end < time)
      throw new LineError(`the call starts at ${mapping.get('start', record)} and ends earlier, at ${given}`);
    return [time, end];
  }

  #addCall(record: OpFields): void {
    if (this.#orderedBy === 'lines')
      throw new LineError(
        'call/return records are ordered only by their times, so --ignore-times does not apply',
      );
    this.#shape = 'calls';
    const mapping = this.#mapping;
    const line = this.#options.line();
    const isUntimed = mapping.has('start') && isBlank(mapping.get('start', record));
    if (
      isUntimed &&
      this.#calls.length === 0 &&
      mapping.hasProcesses &&
      isBlank(mapping.get('process', record))
    )
      this.#setUp.push({ record, line });
    else {
      const interval = this.#interval(record);
      this.#addInterval(record, interval, line, () =>
        this.#processes.idOf(mapping.get('process', record) ?? undefined, 'invoke'),
      );
    }
  }

  /** The set-up runs before the first call starts, unless it has a later end. */
  #addSetUp(): void {
    const first = this.#calls.reduce((min, [{ time }]) => Math.min(min, time), Number.POSITIVE_INFINITY);
    for (const [i, { record, line }] of this.#setUp.entries()) {
      const start = first - (this.#setUp.length - i);
      try {
        if (!Number.isFinite(start)) throw missingField('start', 'the time of the call', record);
        const end = this.#times.parse(this.#mapping.get('end', record) || undefined, 'end') ?? start;
        this.#addInterval(record, [start, end < first ? start : end], line, () => this.#processes.fresh());
      } catch (thrown) {
        throw thrown instanceof LineError ? new EarlierLineError(thrown.message, line) : thrown;
      }
      this.note('records without a client and a start, above all calls, are taken to start before them');
    }
  }

  #addInterval(record: OpFields, [start, end]: Interval, line: number, client: () => ProcessId): void {
    const [{ f, key, argument }, { type: outcome, result, error }] = this.#operations.call(
      record,
      end !== undefined,
    );
    this.#inspectKey(f, key);
    const invocation: Event = {
      type: 'invoke',
      process: client(),
      f,
      key,
      value: argument,
      error: undefined,
      time: start,
      line,
      file: this.#file,
      statement: this.#statementOf(record),
    };
    const completion = { ...invocation, type: outcome, value: result, error, time: end! };
    this.#calls.push([invocation, end === undefined ? undefined : completion]);
    if (argument !== null || (result ?? null) !== null) this.#hasValues = true;
    if (isRead(f) && outcome === 'ok')
      result === undefined ? this.#readsWithoutResult++ : this.#readsWithResult++;
  }

  /** The history of each run, by its id. Throws `LineError`. */
  finish(): Map<string, RecordedHistory> {
    const runs = this.#runs?.size ? [...this.#runs] : [['', this] as const];
    const all = runs.map(([, run]) => run);
    // A run without any result is no sign of an unmapped field, if another run has results.
    const [hasValues, results] = [
      all.some((run) => run.#hasValues),
      all.some((run) => run.#readsWithResult > 0),
    ];
    for (const run of all) {
      run.#initial = this.#initial;
      run.#hasValues = hasValues;
      if (results) run.#readsWithoutResult = 0;
    }
    return new Map(runs.map(([id, run]) => [id, run.#finishRun()]));
  }

  #finishRun(): RecordedHistory {
    const clients = this.#processes.clients();
    this.#addSetUp();
    this.#outcomes.rejectUnknownWords();
    this.#checkFields();
    if (this.#options.isMerged) this.#times.endFile();
    const outcomeNotes = this.#outcomes.finish();
    this.#addSorted();
    const { problem } = this.#intake.tuples;
    if (problem !== undefined) throw new EarlierLineError(problem, this.#misfitLine!);
    const [mapping, order, { format }] = [this.#mapping, this.#orderedBy, this.#options];
    const hasOnlyCompletions = this.#shape === 'completions';
    const realtime = format.realtime && (!hasOnlyCompletions || mapping.isSequential);
    const times = hasOnlyCompletions ? new Times() : this.#times;
    const scale = times.scale(mapping.timeUnit);
    // Jepsen's allowance for late timestamps does not extend to other recorders of JSON.
    const isJepsen = format.isInOrder === true && mapping.hasJepsenForm;
    const rule = { isJepsen, isJepsenOnly: format.isJepsenOnly === true };
    const orderQuestion = this.#order.question(rule, unitNs(scale.unit), times);
    const orderNotes = order === 'times' || orderQuestion ? [] : this.#order.accept(unitNs(scale.unit));
    const { history: parsed, notes, mayHaveTuples } = this.#intake.finish();
    const keyed = this.#statements
      ? new Transactions(parsed, this.#statements, (f) => mapping.kindOf(f)).joined(this.#options.onEvent)
      : this.#operations.withSwaps(parsed);
    if (this.#statements) notes.push('the statements of each transaction are checked as one operation');
    const joined = withKeysInValues(keyed, (f) => mapping.kindOf(f));
    if (!joined && (mapping.has('limit') || mapping.has('last')))
      throw new EarlierLineError(
        'limits and inclusive bounds need a column of keys; map it with --fields key=NAME',
        1,
      );
    const history = joined ?? keyed;
    if (joined) notes.push('ranges span keys, so all keys are checked as one store');
    const hasKeyFields =
      this.#intake.hasKeys && mapping.options.keyTuples !== 'yes' && !joined && !this.#statements;
    const questions = [
      orderQuestion,
      ...this.#outcomes.questions(),
      mayHaveTuples ? tupleQuestion(hasOnlyCompletions) : undefined,
      this.#skipped.question(this.#shape === 'events' && order !== 'times'),
    ].filter((each) => each !== undefined);
    const assumed = [
      ...this.#notes,
      ...this.#skipped.notes(),
      ...mapping.notes(),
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
      questions,
      keylessLine: hasKeyFields ? this.#keylessLine : undefined,
    };
  }

  /** A value under an unknown name would be read as null, and a history of nulls is valid. */
  #checkFields(): void {
    if (this.#shape === undefined) return;
    const ignored = quotedNames([...this.#mapping.ignored]);
    const reject = (what: string, field: string) => {
      const others = ignored === '' ? '' : `; the other fields are ${ignored}`;
      throw new EarlierLineError(`${what}${others}: map one with --fields ${field}=NAME`, 1);
    };
    if (this.#shape === 'calls' && this.#calls.every(([, completion]) => completion === undefined))
      reject('no call/return record has an "end"', 'end');
    if (ignored === '' || this.#mapping.isGiven('value')) return;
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
    const pipelining = pipeliningClients(this.#calls.sort(([a], [b]) => a.time - b.time));
    for (const [invocation, completion] of this.#calls) {
      const { process, time } = invocation;
      const client = clients.get(process) ?? { id: process, idleFrom: Number.NEGATIVE_INFINITY };
      const hasEnded = client.idleFrom < time || (client.idleFrom === time && !pipelining.has(process));
      const isIdle = hasEnded && !this.#processes.areAbsent;
      const id = isIdle || process === 'nemesis' ? client.id : this.#processes.successor(process);
      const isDefinite = completion !== undefined && completion.type !== 'info';
      clients.set(process, { id, idleFrom: isDefinite ? completion.time : Number.POSITIVE_INFINITY });
      for (const event of [invocation, completion]) if (event) this.#unsorted.push({ ...event, process: id });
    }
    const sorted = inTimeOrder(this.#unsorted, (process) => this.#processes.successor(process));
    // A call may start before the origin, which the first record has set.
    const earliest = Math.min(0, sorted[0]?.time ?? 0);
    for (const event of sorted) {
      event.time -= earliest;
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
    if (this.#mapping.isSequential) notes.push('the calls are taken to have run one after another');
    else if (this.#shape === 'completions')
      notes.push('there are only completions, so there is no real-time order between processes');
    else if (this.#shape === 'calls')
      notes.push(
        'each record is a call with its start and end; calls that touch are concurrent, unless their client makes one call at a time',
      );
    else if (this.#orderedBy === 'times') notes.push('the lines are sorted by their times');
    if (this.#shape === 'events' && this.#processes.areAbsent && !this.#options.isMerged)
      notes.push('there are no processes, and no operations overlap: they are taken as those of one client');
    if (this.#withoutProcess > 0)
      notes.push(`invocations whose process is null are skipped, as in Jepsen: ${this.#withoutProcess}`);
    return notes;
  }
}

/**
 * The doubt comes from reads that are invoked without a key, and a file of completions has no invocations.
 */
function tupleQuestion(hasOnlyCompletions: boolean): Question {
  const whole = { options: { keyTuples: 'no' }, isLiteral: true, isAssumed: true } as const;
  const split = { options: { keyTuples: 'yes' }, isLiteral: hasOnlyCompletions } as const;
  return {
    message: 'every value is a pair, which may be a key and its value',
    answers: hasOnlyCompletions ? [split] : [whole, split],
  };
}

/** A composed nemesis has a vector as its function, such as `[:db :pause]`. */
function faultName(f: unknown): unknown {
  if (Array.isArray(f)) return f.flat(2).join('-');
  return isRecord(f) ? JSON.stringify(f) : f;
}
