/** Restates the operations of a file in the form that the checkers know. */

import type { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import { History } from '../../core/history/history.ts';
import { parseCheckerOption } from '../../core/verdict/checker.ts';
import { MICRO_NAMES } from '../../formats/accesses.ts';
import type { LoadedHistory } from '../history-source.ts';
import { withSplitBatches } from './batches.ts';
import { type CheckerRequest, fittingNames, REGISTER_TXN_CHECKERS } from './checker-selection.ts';
import { mapped } from './client-events.ts';
import { withDeclaredState } from './declared-state.ts';
import { asTimestamps, withFunctionNames } from './function-names.ts';
import { asRegisters, needsRegisters, withEquatedValues, withObservingDeletes } from './key-value.ts';
import { ECHO_CHECKERS, shapeMismatch, withOpaqueValues, withUnwrappedResults } from './result-shapes.ts';

export interface Adapted {
  readonly subject: LoadedHistory;
  readonly request: CheckerRequest;
}

export async function adapted(
  file: LoadedHistory,
  given: CheckerRequest,
  catalog: Catalog,
): Promise<Adapted> {
  const { functions, ...request } = given;
  if (file.run !== undefined) {
    if (functions === undefined) return { subject: file, request };
    throw new BadInputError(
      'bad-option',
      `--functions is for history files, and ${file.name} is a stored run`,
    );
  }
  const named = await withFunctionNames(file, given, catalog);
  const timestamps = asTimestamps(named, request);
  if (timestamps !== undefined) {
    // Timestamps may skip numbers, so the checkers of counters do not apply.
    const checkerOptions = {
      order: named.realtime === false ? 'process' : 'realtime',
      ...request.checkerOptions,
    };
    return { subject: timestamps, request: { ...request, checkers: ['monotonic'], checkerOptions } };
  }
  const subject = withDeclaredState(await withPlainValues(named, request, catalog), request);
  if (needsRegisters(subject, request))
    return { subject: asRegisters(subject), request: { ...request, model: request.model ?? 'register' } };
  return forTransactions(withEquatedValues(withObservingDeletes(subject, request)), request, catalog);
}

/** Other checkers, such as `crdt`, give their own meaning to results that differ in shape from the writes. */
async function withPlainValues(
  file: LoadedHistory,
  { checkers }: CheckerRequest,
  catalog: Catalog,
): Promise<LoadedHistory> {
  const expectsEcho = (name: string) => ECHO_CHECKERS.includes(name);
  if (checkers?.every(expectsEcho) === false) return file;
  const subject = withSplitBatches(file);
  const mismatch = shapeMismatch(subject);
  const isUnexpected = mismatch && (checkers ?? (await fittingNames(subject, catalog))).every(expectsEcho);
  return isUnexpected ? withUnwrappedResults(subject, mismatch) : subject;
}

async function forTransactions(
  renamed: LoadedHistory,
  request: CheckerRequest,
  catalog: Catalog,
): Promise<Adapted> {
  if ((request.model ?? request.checkerOptions?.model) === 'multi-register')
    return { subject: asConcurrent(asSessions(renamed)), request };
  const mayBeTxns =
    request.model === undefined &&
    (request.checkers ?? []).every((name) => REGISTER_TXN_CHECKERS.includes(name));
  if (!mayBeTxns) return { subject: renamed, request };
  const subject = asSessions(withOpaqueValues(renamed));
  // Causal consistency is not one of Elle's models, but has its own checker.
  const isCausal = request.checkers === undefined && request.consistencyModels?.join() === 'causal';
  if (isCausal && (await fittingNames({ ...subject, realtime: false }, catalog)).includes('causal'))
    return forTransactions(
      subject,
      { ...request, checkers: ['causal'], consistencyModels: undefined },
      catalog,
    );
  const { init, ...checkerOptions } = request.checkerOptions ?? {};
  if (init === undefined) return { subject, request };
  const names = request.checkers ?? (await fittingNames(subject, catalog));
  if (!names.every((name) => REGISTER_TXN_CHECKERS.includes(name))) return { subject, request };
  return { subject: startingAs(subject, init), request: { ...request, checkerOptions } };
}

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
