/** Builds a `History` from an array, with the same validation as a history file. */
import { BadInputError } from '../../core/errors.ts';
import { History } from '../../core/history/history.ts';
import type { CompletionType, Key, OpType, ProcessId } from '../../core/history/op.ts';
import { Intake } from '../../formats/intake.ts';
import { LineError } from '../../store/line-error.ts';
import { nonJsonPart } from './json-value.ts';

/** An invocation or a completion, as in Jepsen. The order of the array is the real-time order. */
export interface HistoryEvent {
  readonly type: OpType;
  readonly process: ProcessId;
  readonly f: string;
  /** The argument of an invocation, or the result of a completion. */
  readonly value?: unknown;
  /** Operations on different keys are checked independently. */
  readonly key?: Key;
  readonly error?: string;
  /** Nanoseconds; on all events or on none. Default: 1 ms per event. */
  readonly time?: number;
  /** The same as `time`, so that the operations of a `History` are accepted too. */
  readonly timeNs?: number;
}

/** A whole operation with its interval, as in Porcupine. The array may be in any order. */
export interface TimedOperation {
  readonly f: string;
  /** The argument. */
  readonly value?: unknown;
  /** The result. Default: `value`. */
  readonly output?: unknown;
  /** Taken before the request is sent. Checkers with time bounds read it as nanoseconds. */
  readonly start: number | bigint;
  /** Taken after the response arrives; omitted if none did. Intervals that touch are concurrent. */
  readonly end?: number | bigint;
  /** Default: `ok`, or `info` if there is no `end`. */
  readonly outcome?: CompletionType;
  /** The client; on all operations or on none. Default: the operation's index in the array. */
  readonly process?: number;
  /** Operations on different keys are checked independently. */
  readonly key?: Key;
  readonly error?: string;
}

/** A history in any of the forms that `check` accepts. */
export type Operations = History | Iterable<HistoryEvent> | Iterable<TimedOperation>;

/** An event, and the index of the array element that it came from. */
type IndexedEvent = readonly [event: HistoryEvent, index: number];

/** Validates operations and converts them to a `History`. Throws `BadInputError` with the offending index. */
export function toHistory(operations: Operations): History {
  if (operations instanceof History) return operations;
  if (typeof operations !== 'object' || operations === null || !(Symbol.iterator in operations))
    throw new BadInputError(
      'malformed-history',
      'expected an array of operations; use readHistory(path) for a file',
    );
  const items: readonly (HistoryEvent | TimedOperation)[] = [...operations];
  items.forEach(validateItem);
  const events = items.some((item) => 'type' in item)
    ? items.map((item, index): IndexedEvent => [item as HistoryEvent, index])
    : eventsOf(items as readonly TimedOperation[]);
  const intake = new Intake({ keyTuples: 'no' });
  for (const [{ type, process, f, value, key, error, time, timeNs }, index] of events) {
    if (process === null) throw malformed(index, '"process" is null');
    try {
      intake.add({ type, process, f, value, key, error, time: time ?? timeNs });
    } catch (thrown) {
      throw thrown instanceof LineError ? malformed(index, thrown.message) : thrown;
    }
  }
  return intake.finish().history;
}

function validateItem(item: HistoryEvent | TimedOperation, index: number): void {
  if (typeof item !== 'object' || item === null) throw malformed(index, 'expected an object');
  const part = nonJsonPart(item.value) ?? ('output' in item ? nonJsonPart(item.output) : undefined);
  if (part !== undefined) throw malformed(index, `a value contains ${part}; values must be JSON values`);
}

const TIMED_FIELDS: readonly string[] = [
  'f',
  'value',
  'output',
  'start',
  'end',
  'outcome',
  'process',
  'key',
  'error',
];

function eventsOf(operations: readonly TimedOperation[]): IndexedEvent[] {
  const hasProcesses = operations.some(({ process }) => process !== undefined);
  const events = operations.flatMap((operation, index): IndexedEvent[] => {
    validateTimed(operation, index, hasProcesses);
    const { start, end, outcome = 'ok', output, error, process = index, ...call } = operation;
    const invocation: HistoryEvent = { ...call, process, type: 'invoke', time: Number(start) };
    if (end === undefined) return [[invocation, index]];
    const completion: HistoryEvent = {
      ...invocation,
      ...('output' in operation ? { value: output } : {}),
      ...(error === undefined ? {} : { error }),
      type: outcome,
      time: Number(end),
    };
    return [
      [invocation, index],
      [completion, index],
    ];
  });
  // Invocations win ties: a coarse clock must not impose an order that never existed.
  const rank = ({ type }: HistoryEvent): number => (type === 'invoke' ? 0 : 1);
  events.sort(([a], [b]) => a.time! - b.time! || rank(a) - rank(b));
  rejectTouching(events);
  return events;
}

function validateTimed(operation: TimedOperation, index: number, hasProcesses: boolean): void {
  const { start, end, outcome, process } = operation;
  // A misspelt `end` would silently turn the operation into `info`, which almost any history satisfies.
  const unknown = Object.keys(operation).find((field) => !TIMED_FIELDS.includes(field));
  if (unknown !== undefined)
    throw malformed(
      index,
      `unknown field ${JSON.stringify(unknown)}; expected "type", or only ${TIMED_FIELDS.join(', ')}`,
    );
  if (!isTime(start)) throw malformed(index, '"start" must be a non-negative number');
  if (end !== undefined && !(isTime(end) && end >= start))
    throw malformed(index, '"end" must be a number that is not less than "start"');
  if (outcome !== undefined && !['ok', 'fail', 'info'].includes(outcome))
    throw malformed(index, '"outcome" must be ok, fail or info');
  if (end === undefined && (outcome ?? ('output' in operation ? 'ok' : 'info')) !== 'info')
    throw malformed(index, 'a completed operation needs "end"');
  if (hasProcesses && process === undefined)
    throw malformed(index, 'set "process" on all operations or on none');
}

function isTime(time: unknown): boolean {
  return (typeof time === 'bigint' || Number.isFinite(time)) && (time as number) >= 0;
}

/** Touching operations of one process are ordered, but concurrent with all others: no history says both. */
function rejectTouching(events: readonly IndexedEvent[]): void {
  const lastInvocation = new Map<ProcessId, IndexedEvent>();
  for (const entry of events) {
    const [{ type, process, time }, index] = entry;
    if (type === 'invoke') {
      lastInvocation.set(process, entry);
      continue;
    }
    const [invocation, next] = lastInvocation.get(process)!;
    if (next !== index && invocation.time === time)
      throw malformed(
        next,
        `starts exactly when operations[${index}] of its process ends; use a finer clock, or omit "process"`,
      );
  }
}

function malformed(index: number, message: string): BadInputError {
  return new BadInputError('malformed-history', `operations[${index}]: ${message}`);
}
