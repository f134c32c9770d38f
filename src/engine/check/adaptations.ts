/** Restates the operations of a file in the form that the checkers know. */
import { type Catalog, isPath } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import { History } from '../../core/history/history.ts';
import type { Op } from '../../core/history/op.ts';
import { parseCheckerOption } from '../../core/verdict/checker.ts';
import { wordOf } from '../../formats/outcome-words.ts';
import { displayName } from '../../text/format.ts';
import type { LoadedHistory } from '../history-source.ts';
import { type CheckerRequest, clientFs, fittingNames, REGISTER_TXN_CHECKERS } from './checker-selection.ts';

export interface Adapted {
  readonly subject: LoadedHistory;
  readonly request: CheckerRequest;
}

/** For each kind of object, the other names of its functions. A history must fit one kind entirely. */
const VOCABULARIES: readonly Readonly<Record<string, readonly string[]>>[] = [
  {
    read: ['get', 'r', 'load'],
    write: ['put', 'set', 'w', 'store', 'delete', 'del'],
    cas: ['compareandset', 'compareandswap'],
  },
  { get: ['read'], put: ['write', 'set'], append: [], delete: ['del', 'remove'] },
  { read: ['get', 'finalread'], add: [], increment: ['inc', 'incr'], decrement: ['dec', 'decr'] },
  { read: ['get', 'finalread', 'readall'], add: ['insert'] },
  { enqueue: ['enq', 'offer'], dequeue: ['deq', 'poll'], drain: [] },
  { acquire: ['lock'], release: ['unlock'] },
  { transfer: [], read: ['readall'] },
];

export async function adapted(
  file: LoadedHistory,
  request: CheckerRequest,
  catalog: Catalog,
): Promise<Adapted> {
  if (file.run !== undefined) return { subject: file, request };
  const renamed = await withKnownFunctions(file, request, catalog);
  if ((request.model ?? request.checkerOptions?.model) === 'multi-register')
    return { subject: asConcurrent(asSessions(renamed)), request };
  const mayBeTxns =
    request.model === undefined &&
    (request.checkers ?? []).every((name) => REGISTER_TXN_CHECKERS.includes(name));
  if (!mayBeTxns) return { subject: renamed, request };
  const subject = asSessions(renamed);
  // Causal consistency is not one of Elle's models, but has its own checker.
  const isCausal = request.checkers === undefined && request.consistencyModels?.join() === 'causal';
  if (isCausal && (await fittingNames({ ...subject, realtime: false }, catalog)).includes('causal'))
    return adapted(subject, { ...request, checkers: ['causal'], consistencyModels: undefined }, catalog);
  const { init, ...checkerOptions } = request.checkerOptions ?? {};
  if (init === undefined) return { subject, request };
  const names = request.checkers ?? (await fittingNames(subject, catalog));
  if (!names.every((name) => REGISTER_TXN_CHECKERS.includes(name))) return { subject, request };
  return { subject: startingAs(subject, init), request: { ...request, checkerOptions } };
}

function mapped(history: History, change: (op: Op) => Op): History {
  const changed = new History();
  for (const op of history) changed.append(op.process === 'nemesis' ? op : change(op));
  return changed;
}

/** Functions are renamed only if no checker fits their own names, and one fits the new names. */
async function withKnownFunctions(
  subject: LoadedHistory,
  { checkers }: CheckerRequest,
  catalog: Catalog,
): Promise<LoadedHistory> {
  const fs = clientFs(subject.history);
  for (const vocabulary of VOCABULARIES) {
    const nameOf = (word: string) =>
      Object.keys(vocabulary).find((name) => name === word || vocabulary[name]!.includes(word));
    const names = new Map(fs.map((f) => [f, nameOf(wordOf(f))]));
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

const MICRO_NAMES: ReadonlyMap<string, string> = new Map([
  ['read', 'r'],
  ['get', 'r'],
  ['write', 'w'],
  ['put', 'w'],
]);

/** Without real time, only the transaction checkers can check reads and writes. */
function asSessions(subject: LoadedHistory): LoadedHistory {
  if (subject.realtime || subject.history.length === 0) return subject;
  for (const { process, f, value } of subject.history) {
    const isScalar = value === null || typeof value !== 'object';
    if (process !== 'nemesis' && !(MICRO_NAMES.has(f) && isScalar)) return subject;
  }
  const history = mapped(subject.history, ({ key = 'register', ...op }) => ({
    ...op,
    value: [[MICRO_NAMES.get(op.f), key, op.value]],
  }));
  const notes = [...subject.notes, 'each read and each write is checked as a transaction of its own'];
  return { ...subject, history, notes, isOfSessions: true };
}

/** Transactions that all overlap are linearizable exactly if they are serializable. */
function asConcurrent(subject: LoadedHistory): LoadedHistory {
  if (subject.realtime) return subject;
  const events = [...subject.history].filter(({ process }) => process !== 'nemesis');
  if (!events.every(({ type, value }) => type !== 'invoke' || Array.isArray(value))) return subject;
  const overlapping = events.map((op) => ({
    ...op,
    f: 'txn',
    process: op.type === 'invoke' ? op.index : subject.history.pairOf(op.index),
    timeNs: op.type === 'invoke' ? 0 : 1e9,
  }));
  const history = History.of(overlapping.sort((a, b) => a.timeNs - b.timeNs));
  const note =
    'all transactions are taken as concurrent, each with its own process, so serializability is checked';
  return { ...subject, history, realtime: true, notes: [...subject.notes, note] };
}

/** The transaction checkers know the initial value only as null. */
function startingAs(subject: LoadedHistory, init: string): LoadedHistory {
  if (init === 'null') return subject;
  const { value: initial } = parseCheckerOption('init', init);
  const isAccess = (micro: unknown, f: string): micro is unknown[] =>
    Array.isArray(micro) && micro[0] === f && micro[2] === initial;
  const history = mapped(subject.history, (op) => {
    if (!Array.isArray(op.value)) return op;
    if (op.value.some((micro) => isAccess(micro, 'w'))) {
      const message = `-o init=${init}: operation ${op.index} writes that value too, so a read of it cannot be traced`;
      throw new BadInputError('bad-option', `${message}; add --model multi-register`);
    }
    return { ...op, value: op.value.map((micro) => (isAccess(micro, 'r') ? ['r', micro[1], null] : micro)) };
  });
  return {
    ...subject,
    history,
    notes: [...subject.notes, `reads of the initial value ${init} are shown as reads of null`],
  };
}
