/**
 * Parses operations on a store that assigns a revision to each change; shared by `watch` and `backup`. A
 * change is a triple [revision, key, value], in which a null value means that the key was deleted.
 *
 * - `write` takes [[key, value], …], applies it atomically and returns the revision. Values are unique.
 * - `delete` takes a key and returns the revision, or null if there was nothing to delete.
 * - `read` and `backup` return a state, {revision, items}, with the last change of each existing key.
 * - `watch` takes {from, key} (omit the key to watch all keys). It returns {events, next}, the changes from
 *   that revision on and the revision to resume from, or {compacted}, the oldest revision still available.
 * - `restore` returns the state after a backup has replaced all data. The first restore starts a separate
 *   history, of which only the restores are parsed here.
 */

import { type History, type Key, NONE } from '../../../src/index.ts';
import { type ClientOp, eachClientOp } from '../client-ops.ts';
import { formatValue, malformed } from '../findings.ts';
import type { Response } from '../malformed-responses.ts';

export type Change = readonly [revision: number, key: Key, value: unknown];

/** History indices of a successful operation. */
export interface Completed {
  readonly index: number;
  readonly completion: number;
}

/** A write or a delete that may have taken effect. */
export interface Update {
  readonly index: number;
  /** A null value deletes the key. */
  readonly pairs: readonly (readonly [key: Key, value: unknown])[];
  /** The revision returned to the client; undefined if none was. */
  readonly revision: number | undefined;
  readonly completion: number;
}

export interface State extends Completed {
  readonly revision: number;
  readonly items: readonly Change[];
}

export interface Watch extends Completed {
  readonly from: number;
  /** Undefined for all keys. */
  readonly key: Key | undefined;
  readonly events: readonly Change[];
  readonly next: number;
}

/** A watch that was rejected because its start revision had been compacted. */
export interface RejectedWatch extends Completed {
  readonly from: number;
  readonly compacted: number;
}

export class Operations {
  readonly updates: Update[] = [];
  readonly states: State[] = [];
  readonly watches: Watch[] = [];
  readonly rejected: RejectedWatch[] = [];
  readonly restores: State[] = [];
}

/** Returns an error message if the history cannot be checked. */
export function operationsOf(history: History): Operations | string {
  const all = new Operations();
  const end = firstRestore(history);
  let inputError: string | undefined;
  eachClientOp(history, (op) => {
    const isRestore = history.fAt(op.index) === 'restore';
    if (inputError !== undefined || op.outcome === 'fail' || (op.index > end && !isRestore)) return;
    const isOpen = !isRestore && op.completion > end;
    const problem = new OperationReader(history, isOpen ? { ...op, outcome: 'info' } : op).addTo(all);
    if (problem !== undefined) inputError = malformed({ index: op.index, f: history.fAt(op.index) }, problem);
  });
  return inputError ?? all;
}

function firstRestore(history: History): number {
  let first = history.length;
  eachClientOp(history, ({ index, outcome }) => {
    if (outcome !== 'fail' && history.fAt(index) === 'restore') first = Math.min(first, index);
  });
  return first;
}

/** Parses one operation, yielding its contribution or an error message. */
class OperationReader {
  readonly #op: ClientOp;
  readonly #f: string;
  readonly #takes: unknown;
  readonly #gives: unknown;

  constructor(history: History, op: ClientOp) {
    this.#op = op;
    this.#f = history.fAt(op.index);
    this.#takes = history.valueAt(op.index);
    this.#gives = op.outcome === 'ok' ? history.valueAt(op.completion) : undefined;
  }

  addTo(all: Operations): string | undefined {
    if (this.#f === 'write' || this.#f === 'delete') return this.#addUpdate(all);
    if (this.#op.outcome !== 'ok') return undefined;
    if (this.#f === 'watch') return this.#addWatch(all);
    if (this.#f === 'restore') return this.#addState(all.restores);
    return this.#f === 'read' || this.#f === 'backup' ? this.#addState(all.states) : undefined;
  }

  #addUpdate(all: Operations): string | undefined {
    const { index, completion, outcome } = this.#op;
    const pairs = this.#pairs();
    if (pairs === undefined) return `takes ${formatValue(this.#takes)}`;
    if (outcome !== 'ok') all.updates.push({ index, completion: NONE, pairs, revision: undefined });
    else if (isRevision(this.#gives)) all.updates.push({ index, completion, pairs, revision: this.#gives });
    // There was nothing to delete.
    else if (this.#f !== 'delete' || this.#gives !== null)
      return `returned ${formatValue(this.#gives)}, which has no revision`;
    return undefined;
  }

  #pairs(): Update['pairs'] | undefined {
    if (this.#f === 'delete') return isKey(this.#takes) ? [[this.#takes, null]] : undefined;
    return isList(this.#takes, isPut) ? this.#takes : undefined;
  }

  #addState(states: State[]): string | undefined {
    const { revision, items } = recordOf(this.#gives);
    if (!isRevision(revision) || !isList(items, isItem))
      return `returned ${formatValue(this.#gives)}, which is not a state`;
    states.push({ ...this.#completed(), revision, items });
    return undefined;
  }

  #addWatch(all: Operations): string | undefined {
    const { from, key } = recordOf(this.#takes);
    const { events, next, compacted } = recordOf(this.#gives);
    if (!isRevision(from) || !(key === undefined || isKey(key))) return `takes ${formatValue(this.#takes)}`;
    if (isRevision(compacted)) all.rejected.push({ ...this.#completed(), from, compacted });
    else if (!isRevision(next) || !isList(events, isChange))
      return `returned ${formatValue(this.#gives)}, which does not list its changes`;
    else all.watches.push({ ...this.#completed(), from, key, events, next });
    return undefined;
  }

  #completed(): Completed {
    return { index: this.#op.index, completion: this.#op.completion };
  }
}

function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

function isList<T>(value: unknown, isElement: (element: unknown) => element is T): value is readonly T[] {
  return Array.isArray(value) && value.every(isElement);
}

function isRevision(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

function isKey(value: unknown): value is Key {
  return typeof value === 'number' || typeof value === 'string';
}

/** A [key, value] pair with a non-null value; null would delete the key. */
function isPut(value: unknown): value is readonly [Key, unknown] {
  return Array.isArray(value) && value.length === 2 && isKey(value[0]) && value[1] != null;
}

function isChange(value: unknown): value is Change {
  return Array.isArray(value) && value.length === 3 && isRevision(value[0]) && isKey(value[1]);
}

/** A change that leaves the key present. */
function isItem(value: unknown): value is Change {
  return isChange(value) && value[2] != null;
}

export function isMalformed(response: Response): boolean {
  return new OperationReader(response.history, response).addTo(new Operations()) !== undefined;
}
