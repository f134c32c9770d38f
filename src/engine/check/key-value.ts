/**
 * The model `kv` holds only strings: a missing key is the empty string, and a number is its text. Where that
 * loses information, each key is checked as a register instead.
 */
import type { History } from '../../core/history/history.ts';
import type { Op } from '../../core/history/op.ts';
import { saysNoKey, wordOf } from '../../formats/outcome-words.ts';
import { KEY_FOUND, TEST_AND_DELETE } from '../../formats/vocabulary.ts';
import type { LoadedHistory } from '../history-source.ts';
import { type CheckerRequest, clientFs, optionNamesOf } from './checker-selection.ts';
import { hasEvent, mapped } from './client-events.ts';

const REGISTER_OPTIONS: readonly string[] = ['init', 'anyInit', 'numbersAsText'];

/** True if there are only gets, puts and deletes, and their values hold no keys. */
export function isPlainStore(history: History): boolean {
  const fs = clientFs(history);
  if (!fs.includes('get') || !fs.every((f) => f === 'get' || f === 'put' || f === 'delete')) return false;
  return !hasEvent(history, ({ type, f, value }) => type === 'invoke' && f === 'get' && value !== null);
}

/** True if the user asks for registers, or if the store holds values that `kv` does not support. */
export function needsRegisters({ history, realtime }: LoadedHistory, request: CheckerRequest): boolean {
  if (!realtime || request.checkers?.some((name) => name !== 'linearizable') || !isPlainStore(history))
    return false;
  const model = request.model ?? request.checkerOptions?.model;
  if (model !== undefined) return isRegisterModel(model);
  const isDocument = (value: unknown) =>
    typeof value === 'boolean' || (typeof value === 'object' && value !== null);
  return (
    optionNamesOf(request).some((name) => REGISTER_OPTIONS.includes(name)) ||
    hasEvent(history, ({ type, f, value }) => type === 'invoke' && f === 'put' && isDocument(value))
  );
}

function isRegisterModel(model: unknown): boolean {
  return model === 'register' || model === 'cas-register';
}

export function asRegisters(subject: LoadedHistory): LoadedHistory {
  const { history: store } = subject;
  const isEmptyTextAbsent = !valuesOf(store, 'put').has('');
  const history = mapped(store, (op) => {
    if (op.f === 'put') return { ...op, f: 'write' };
    if (op.f === 'get')
      return { ...op, f: 'read', value: op.value === '' && isEmptyTextAbsent ? null : op.value };
    return asRegisterDelete(store, op);
  });
  const note = 'each key is checked as a register; a delete writes null, or reads null if it found no key';
  return { ...subject, history, notes: [...subject.notes, note] };
}

/**
 * Makes deletes observe what they report: with a register model, as `asRegisters` does, and in any
 * model if the user has renamed them to `test-and-delete`.
 */
export function withObservingDeletes(subject: LoadedHistory, request: CheckerRequest): LoadedHistory {
  const { history } = subject;
  const isOfRegisters = isRegisterModel(request.model ?? request.checkerOptions?.model);
  if (!(isOfRegisters || history.fs.includes(TEST_AND_DELETE)) || !hasReportingDeletes(history))
    return subject;
  const observing = (op: Op): Op => {
    if (foundKey(completionOf(history, op)) === undefined) return op;
    if (op.f !== TEST_AND_DELETE) return asRegisterDelete(history, op);
    return op.type === 'ok' ? { ...op, value: foundKey(op) } : op;
  };
  return { ...subject, history: mapped(history, observing) };
}

function asRegisterDelete(history: History, op: Op): Op {
  const found = foundKey(completionOf(history, op));
  if (found) return { ...op, f: TEST_AND_DELETE, value: op.type === 'ok' ? true : null };
  return { ...op, f: found === false ? 'read' : 'write', value: null };
}

function completionOf(history: History, { index }: Op): Op {
  return history.op(Math.max(index, history.pairOf(index)));
}

export function hasReportingDeletes(history: History): boolean {
  return hasEvent(history, (op) => foundKey(op) !== undefined);
}

/** Undefined unless this completes a delete that says so. In a store with `cas`, that is a write of null. */
function foundKey({ type, f, value, error }: Op): boolean | undefined {
  const isDelete = f === 'delete' || f === TEST_AND_DELETE || (f === 'write' && value === null);
  if (type !== 'ok' || !isDelete || error === undefined) return undefined;
  return saysNoKey(wordOf(error)) ? false : error === KEY_FOUND || undefined;
}

/** True if the clients themselves tell apart two values that `kv` equates. */
export function distinguishesEqualTexts(history: History): boolean {
  const written = valuesOf(history, 'put');
  if (written.has('') && valuesOf(history, 'get').has(null)) return true;
  return numberWithText(written) !== undefined;
}

/** Adds a note if a value occurs both as a number and as text. */
export function withEquatedValues(subject: LoadedHistory): LoadedHistory {
  const { history } = subject;
  if (!subject.realtime || !isPlainStore(history)) return subject;
  const number = numberWithText(new Set([...valuesOf(history, 'put'), ...valuesOf(history, 'get')]));
  if (number === undefined) return subject;
  const note = `the model kv takes ${number} and "${number}" as one value; -o numbersAsText=false tells them apart`;
  return { ...subject, notes: [...subject.notes, note] };
}

function numberWithText(values: ReadonlySet<unknown>): unknown {
  return [...values].find((value) => typeof value === 'number' && values.has(String(value)));
}

/** The arguments of the puts, or the results of the gets. */
function valuesOf(history: History, f: 'put' | 'get'): Set<unknown> {
  const type = f === 'put' ? 'invoke' : 'ok';
  const values = new Set<unknown>();
  for (let i = 0; i < history.length; i++)
    if (history.fAt(i) === f && history.typeAt(i) === type) values.add(history.valueAt(i));
  return values;
}
