/** Applies the initial state that a file declares, as updates that complete before its first operation. */
import { History } from '../../core/history/history.ts';
import type { Key } from '../../core/history/op.ts';
import { isRecord } from '../../core/record.ts';
import { highestProcess } from '../../formats/reused-processes.ts';
import type { LoadedHistory } from '../history-source.ts';
import { type CheckerRequest, clientFs, optionNamesOf } from './checker-selection.ts';
import { hasEvent } from './client-events.ts';

interface Update {
  readonly f: string;
  readonly key?: Key;
  readonly value: unknown;
}

export function withDeclaredState(
  { initial, ...subject }: LoadedHistory,
  request: CheckerRequest,
): LoadedHistory {
  const isOverridden = optionNamesOf(request).some((name) => name === 'init' || name === 'anyInit');
  if (initial === undefined || initial === null || isOverridden) return subject;
  const updates = subject.realtime ? updatesFor(subject.history, initial) : [];
  if (initial === 0 && isCounter(clientFs(subject.history))) return subject;
  if (updates.length === 0)
    return {
      ...subject,
      notes: [
        ...subject.notes,
        'the declared initial state cannot be applied to these operations, so it is ignored',
      ],
    };
  const process = highestProcess(subject.history) + 1;
  const timeNs = subject.history.timeNsAt(0);
  const history = new History();
  for (const update of updates)
    for (const type of ['invoke', 'ok'] as const) history.append({ ...update, type, process, timeNs });
  const added = history.length;
  for (const op of subject.history) history.append(op);
  const { positionOf, finalReadsFrom } = subject;
  return {
    ...subject,
    history,
    notes: [
      ...subject.notes,
      `an added process ${process} stores the initial state before the first operation`,
    ],
    ...(positionOf && { positionOf: (index: number) => positionOf(Math.max(0, index - added)) }),
    ...(finalReadsFrom !== undefined && { finalReadsFrom: finalReadsFrom + added }),
  };
}

/** The state is a map by key if it names a key of the history, and otherwise the value of every key. */
function updatesFor(history: History, initial: unknown): Update[] {
  const { keys } = history;
  if (keys.length === 0) return updatesOfObject(history, initial);
  const holdsDocuments = hasEvent(history, ({ type, value }) => type === 'ok' && isRecord(value));
  const isByKey =
    isRecord(initial) &&
    (!holdsDocuments || Object.keys(initial).length === 0 || keys.some((key) => Object.hasOwn(initial, key)));
  const fs = clientFs(history);
  return keys
    .filter((key) => !isByKey || Object.hasOwn(initial, key))
    .flatMap((key) => updatesTo(fs, isByKey ? initial[key] : initial).map((update) => ({ ...update, key })));
}

function updatesOfObject(history: History, initial: unknown): Update[] {
  if (!hasEvent(history, ({ type, f, value }) => type === 'invoke' && f === 'get' && value !== null))
    return updatesTo(clientFs(history), initial);
  // The keys of this store are in the values of its operations.
  return isRecord(initial) ? Object.entries(initial).map((value) => ({ f: 'put', value })) : [];
}

/** The updates that take one empty object with these functions to the value. */
function updatesTo(fs: readonly string[], value: unknown): Update[] {
  const insert = fs.find((f) => ['enqueue', 'push', 'add', 'append'].includes(f));
  if (Array.isArray(value) && insert !== undefined) return value.map((each) => ({ f: insert, value: each }));
  if (fs.includes('get')) return [{ f: 'put', value }];
  if (fs.length > 0 && fs.every((f) => ['read', 'write', 'cas'].includes(f))) return [{ f: 'write', value }];
  return isCounter(fs) && typeof value === 'number' && value !== 0 ? [{ f: 'add', value }] : [];
}

function isCounter(fs: readonly string[]): boolean {
  return fs.some((f) => ['add', 'add-and-get', 'inc', 'increment', 'decrement'].includes(f));
}
