/**
 * Compares the shape of what is read with that of what was written. A system that returns wrong values still
 * returns the kind of value that it was given, so a difference in kind points to how the file was recorded.
 */
import { quoted } from '../../core/escaping/shell-word.ts';
import type { History } from '../../core/history/history.ts';
import { isRecord } from '../../core/record.ts';
import { fieldNamed } from '../../formats/field-names.ts';
import { excerpt } from '../../store/line-error.ts';
import type { LoadedHistory } from '../history-source.ts';
import { clientFs } from './checker-selection.ts';
import { hasEvent, mapped } from './client-events.ts';

/** These checkers expect a result to be one of the written values. */
export const ECHO_CHECKERS: readonly string[] = ['linearizable', 'queue', 'total-queue'];
const STORES: readonly string[] = ['write', 'put', 'cas', 'enqueue', 'push'];
const RETURNS: readonly string[] = ['read', 'get', 'dequeue', 'pop'];

export interface ShapeMismatch {
  readonly written: readonly unknown[];
  readonly results: readonly unknown[];
}

function shape(value: unknown): string {
  if (typeof value === 'string') return Number.isNaN(Number(value)) ? 'string' : 'number';
  return Array.isArray(value) ? 'list' : typeof value;
}

/**
 * Undefined if some result has the shape of a written value, or if the user has named the results' column.
 */
export function shapeMismatch({ history, resultColumn }: LoadedHistory): ShapeMismatch | undefined {
  const isKnown = (f: string) => STORES.includes(f) || RETURNS.includes(f) || f === 'delete';
  if (resultColumn === undefined || !clientFs(history).every(isKnown)) return undefined;
  const [written, results]: [unknown[], unknown[]] = [[], []];
  const [writtenShapes, resultShapes] = [new Set<string>(), new Set<string>()];
  for (const { type, process, f, key, value } of history) {
    if (process === 'nemesis' || value === null || value === '') continue;
    if (type === 'invoke' && STORES.includes(f)) {
      const isPair = Array.isArray(value) && (f === 'cas' || (f === 'put' && key === undefined));
      written.push(isPair ? value[1] : value);
      writtenShapes.add(shape(written.at(-1)));
    } else if (type === 'ok' && RETURNS.includes(f)) {
      results.push(value);
      // A read that returns the tuple of another key has the right shape, and the wrong key.
      const isTuple =
        Array.isArray(value) && value.length === 2 && value[0] !== key && history.keys.includes(value[0]);
      resultShapes.add(shape(isTuple ? value[1] : value));
    }
    for (const each of resultShapes) if (writtenShapes.has(each)) return undefined;
  }
  return written.length > 0 && results.length > 0 ? { written, results } : undefined;
}

/**
 * The fields of the results that may hold the value: one with that name, or else those with written values.
 */
function valueFields({ written, results }: ShapeMismatch): string[] {
  if (!results.every(isRecord)) return [];
  const values = new Set(written.map((each) => JSON.stringify(each)));
  const names = [...new Set(results.slice(0, 100).flatMap((each) => Object.keys(each)))].sort();
  const named = names.filter((name) => fieldNamed(name) === 'value' && name.length > 1);
  return named.length > 0
    ? named
    : names.filter((name) => results.some((each) => values.has(JSON.stringify(each[name]))));
}

/** Takes the value out of results such as `{"value": 4, "version": 1}`, if only one field can hold it. */
export function withUnwrappedResults(subject: LoadedHistory, mismatch: ShapeMismatch): LoadedHistory {
  const [name, ...others] = valueFields(mismatch);
  if (name === undefined || others.length > 0) return subject;
  // Small numbers, such as versions, equal written values by chance.
  const hasRival = (result: unknown) =>
    Object.entries(result as object).some(
      ([other, value]) => other !== name && (value === null || shape(value) === shape(mismatch.written[0])),
    );
  if (fieldNamed(name) !== 'value' && mismatch.results.some(hasRival)) return subject;
  const history = mapped(subject.history, (op) =>
    op.type === 'ok' && RETURNS.includes(op.f) && isRecord(op.value)
      ? { ...op, value: op.value[name] ?? null }
      : op,
  );
  const note = `results are maps, unlike the written values, so only their field ${excerpt(JSON.stringify(name))} is checked`;
  return { ...subject, history, notes: [...subject.notes, note] };
}

/** Why an anomaly among such results proves nothing, and the options that decide. */
export function mismatchAdvice(
  { resultColumn }: LoadedHistory,
  mismatch: ShapeMismatch,
): [reason: string, hint: string] {
  const [written, result] = [mismatch.written[0], mismatch.results[0]].map((each) =>
    excerpt(JSON.stringify(each)),
  );
  const option = (path: string) => `--fields ${quoted(`output=${path}`)}`;
  const parts = valueFields(mismatch).map((name) => option(`${resultColumn}.${name}`));
  return [
    `no result has the shape of a written value: ${written} was written, and ${result} was read`,
    `${parts.slice(0, 3).join(' or ') || option('NAME')} reads the results from another field; ` +
      `with ${option(resultColumn!)}, they count as they are`,
  ];
}

/**
 * The checkers of register transactions take a list for the result of appends, so such values become text.
 */
export function withOpaqueValues(subject: LoadedHistory): LoadedHistory {
  if (!writesStructures(subject.history)) return subject;
  const asText = (micro: unknown) =>
    Array.isArray(micro) && (micro[2] ?? null) !== null
      ? [micro[0], micro[1], JSON.stringify(micro[2])]
      : micro;
  const history = mapped(subject.history, (op) =>
    Array.isArray(op.value) ? { ...op, value: op.value.map(asText) } : op,
  );
  return {
    ...subject,
    history,
    notes: [...subject.notes, 'registers hold lists, which are compared and shown as text'],
  };
}

/** Unpacking every transaction of a long history would take as long as checking it. */
const SAMPLED_EVENTS_MAX = 1000;

function writesStructures(history: History): boolean {
  const hasAccess = (value: unknown, matches: (micro: unknown[]) => boolean) =>
    Array.isArray(value) && value.some((micro) => Array.isArray(micro) && matches(micro));
  for (let i = 0; i < Math.min(history.length, SAMPLED_EVENTS_MAX); i++)
    if (
      history.fAt(i) === 'txn' &&
      hasAccess(history.valueAt(i), ([f, , value]) => f === 'w' && Array.isArray(value))
    )
      return !hasEvent(history, ({ value }) => hasAccess(value, ([f]) => f !== 'r' && f !== 'w'));
  return false;
}
