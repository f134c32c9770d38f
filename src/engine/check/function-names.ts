/** Gives the functions of a file the names that the checkers know. */
import { type Catalog, isPath } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import { unknownName } from '../../core/nearest.ts';
import { stemOf, VOCABULARIES } from '../../formats/vocabulary.ts';
import { displayName } from '../../text/format.ts';
import type { LoadedHistory } from '../history-source.ts';
import { type CheckerRequest, clientFs, fittingNames } from './checker-selection.ts';
import { mapped } from './client-events.ts';

/** Fewer distinct numbers than these may be the values of a register. */
const TIMESTAMPS_MIN = 10;

/** `--functions` may name a function as the file does, or by its usual name. Throws `BadInputError`. */
export async function withFunctionNames(
  file: LoadedHistory,
  request: CheckerRequest,
  catalog: Catalog,
): Promise<LoadedHistory> {
  const { statementFs = [] } = file;
  // The reader has already renamed the statements, when it joined them into transactions.
  const given = Object.entries(request.functions ?? {}).filter(([f]) => !statementFs.includes(f));
  const own = given.filter(([f]) => file.history.fs.includes(f));
  // The reader has already renamed the functions of such a store, when it joined its keys.
  const isStoreWithRanges = file.history.fs.includes('range');
  const usual = given.filter((pair) => !own.includes(pair) && !isStoreWithRanges);
  const known = await withKnownFunctions(renamed(file, own), request, catalog);
  for (const [f] of usual)
    if (!known.history.fs.includes(f))
      throw new BadInputError(
        'bad-option',
        `--functions: ${unknownName('function', f, [...statementFs, ...clientFs(file.history)])}`,
      );
  return renamed(known, usual);
}

/** The history as increments, if its calls return timestamps. */
export function asTimestamps(known: LoadedHistory, request: CheckerRequest): LoadedHistory | undefined {
  if ((request.checkers ?? request.model) !== undefined || !isOfTimestamps(known.history)) return undefined;
  const note = 'every call returns another number, so the numbers are checked as timestamps that must rise';
  return renamed({ ...known, notes: [...known.notes, note] }, [[clientFs(known.history)[0]!, 'increment']]);
}

function renamed(subject: LoadedHistory, pairs: readonly (readonly [string, string])[]): LoadedHistory {
  if (pairs.length === 0) return subject;
  const names = new Map(pairs);
  return { ...subject, history: mapped(subject.history, (op) => ({ ...op, f: names.get(op.f) ?? op.f })) };
}

function isOfTimestamps(history: History): boolean {
  const fs = clientFs(history);
  if (fs.length !== 1 || !/^read$|timestamp$/.test(stemOf(fs[0]!))) return false;
  const seen = new Set<number>();
  for (const { type, process, key, value } of history) {
    if (process === 'nemesis' || type !== 'ok') continue;
    if (key !== undefined || typeof value !== 'number' || seen.has(value)) return false;
    seen.add(value);
  }
  return seen.size >= TIMESTAMPS_MIN;
}

/** Functions are renamed only if no checker fits their own names, and one fits the new names. */
async function withKnownFunctions(
  subject: LoadedHistory,
  { checkers }: CheckerRequest,
  catalog: Catalog,
): Promise<LoadedHistory> {
  const fs = clientFs(subject.history);
  for (const checker of checkers ?? []) if (await knowsFunctions(checker, fs, catalog)) return subject;
  for (const vocabulary of VOCABULARIES) {
    const nameOf = (word: string) =>
      Object.keys(vocabulary).find((name) => name === word || vocabulary[name]!.includes(word));
    const names = new Map(fs.map((f) => [f, nameOf(stemOf(f))]));
    const changed = [...names].filter(([f, name]) => f !== name);
    if (changed.length === 0 || changed.some(([, name]) => name === undefined)) continue;
    if ((await fittingNames(subject, catalog)).length > 0) break;
    // Reads and writes alone are those of a register.
    if ('put' in vocabulary && new Set(names.values()).size < 3) continue;
    if ('write' in vocabulary && mayHaveKeysInValues(subject.history, names)) continue;
    const isOfStrings = 'write' in vocabulary && names.has('get');
    const writesNull = (f: string) => names.get(f) === 'write' && /^del/i.test(f);
    const history = mapped(subject.history, (op) => ({
      ...op,
      f: names.get(op.f)!,
      value: writesNull(op.f) ? null : isOfStrings ? withoutEmptyText(op.value) : op.value,
    }));
    const fitting = await fittingNames({ ...subject, history }, catalog);
    // A checker that the user has written knows the names in the file.
    if (fitting.length === 0 || checkers?.some(isPath)) continue;
    const pairs = changed.map(
      ([f, name]) => `${displayName(f)} as ${writesNull(f) ? 'a write of null' : name}`,
    );
    return {
      ...subject,
      history,
      notes: [...subject.notes, `functions are read by their usual names: ${pairs.join(', ')}`],
    };
  }
  return subject;
}

/** A checker knows the functions of the workload that has its name, such as `remove` for `siblings`. */
async function knowsFunctions(checker: string, fs: readonly string[], catalog: Catalog): Promise<boolean> {
  if (!catalog.names('workload').includes(checker)) return false;
  const { operations = [] } = (await catalog.find('workload', checker)).plugin;
  return fs.every((name) => operations.some(({ f }) => f === name));
}

/** A key-value store returns the empty string for a missing key, as the model `kv` assumes too. */
function withoutEmptyText(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmptyText);
  return value === '' ? null : value;
}

/** A read that has an argument and no key, such as `get "x"`, is not the read of a single register. */
function mayHaveKeysInValues(history: History, names: ReadonlyMap<string, string | undefined>): boolean {
  for (const { type, f, key, value } of history)
    if (type === 'invoke' && names.get(f) === 'read' && key === undefined && value !== null) return true;
  return false;
}
