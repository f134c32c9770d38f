/** Columnar table of each ledger's submissions by id, and the operations that read its effects. */
import { type History, type Key, NONE } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { ElementCodes } from '../lib/element-codes.ts';
import { formatValue, malformed } from '../lib/findings.ts';

export type EffectId = string | number;

/** The submissions of one key. Columns are indexed by id code; `NONE` if there is no such operation. */
export interface Ledger {
  readonly key: Key | undefined;
  readonly ids: ElementCodes;
  /** The first attempt that did not fail. */
  readonly attempt: number[];
  /** The first attempt to succeed. */
  readonly okAttempt: number[];
  /** The first attempt that failed. */
  readonly failedAttempt: number[];
  /** Invocations of the successful `effects` reads, in order. */
  readonly reads: number[];
}

export function isEffectId(value: unknown): value is EffectId {
  return typeof value === 'string' || (typeof value === 'number' && Number.isFinite(value));
}

/** Returns an error message if the history cannot be checked. Other operations are ignored. */
export function ledgersOf(history: History): readonly Ledger[] | string {
  const byKey = new Map<Key | undefined, Ledger>();
  let inputError: string | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    if (inputError !== undefined || (f !== 'submit' && f !== 'effects')) return;
    const ledger = ledgerOf(byKey, history.keyAt(index));
    if (f === 'effects') {
      if (outcome === 'ok') ledger.reads.push(index);
      return;
    }
    const id = idOf(history.valueAt(index));
    if (id === undefined) {
      const value = formatValue(history.valueAt(index));
      inputError = malformed(
        { index, f },
        `takes ${value}, which is not an id: a string, a number, or an object with an id`,
      );
      return;
    }
    submit(history, ledger, { id, index, completion, outcome });
  });
  return inputError ?? [...byKey.values()];
}

/** Every submission of an id. This scans the history, so call it only for reported anomalies. */
export function attemptsOf(history: History, { key }: Ledger, id: EffectId): number[] {
  const attempts: number[] = [];
  eachClientOp(history, ({ index }) => {
    if (history.fAt(index) !== 'submit' || history.keyAt(index) !== key) return;
    if (idOf(history.valueAt(index)) === id) attempts.push(index);
  });
  return attempts;
}

function ledgerOf(byKey: Map<Key | undefined, Ledger>, key: Key | undefined): Ledger {
  let ledger = byKey.get(key);
  if (ledger === undefined) {
    ledger = { key, ids: new ElementCodes(), attempt: [], okAttempt: [], failedAttempt: [], reads: [] };
    byKey.set(key, ledger);
  }
  return ledger;
}

function idOf(value: unknown): EffectId | undefined {
  if (isEffectId(value)) return value;
  if (typeof value !== 'object' || value === null) return undefined;
  const { id } = value as { readonly id?: unknown };
  return isEffectId(id) ? id : undefined;
}

interface Attempt {
  readonly id: EffectId;
  readonly index: number;
  readonly completion: number;
  readonly outcome: 'ok' | 'fail' | 'info';
}

function submit(history: History, ledger: Ledger, { id, index, completion, outcome }: Attempt): void {
  const code = ledger.ids.code(id);
  if (code === ledger.attempt.length) {
    ledger.attempt.push(NONE);
    ledger.okAttempt.push(NONE);
    ledger.failedAttempt.push(NONE);
  }
  if (outcome === 'fail') {
    if (ledger.failedAttempt[code] === NONE) ledger.failedAttempt[code] = index;
    return;
  }
  if (ledger.attempt[code] === NONE) ledger.attempt[code] = index;
  const earlier = ledger.okAttempt[code]!;
  if (outcome === 'ok' && (earlier === NONE || completion < history.pairOf(earlier))) {
    ledger.okAttempt[code] = index;
  }
}
