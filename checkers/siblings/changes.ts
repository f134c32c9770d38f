/**
 * The writes and removes of one key, as a graph. Each names the values that its client had read and therefore
 * supersedes. The relation is transitive.
 */

import { type History, type Key, NONE, type ProcessId } from '../../src/index.ts';
import { type ClientOp, eachClientOp } from '../lib/client-ops.ts';
import { ElementCodes } from '../lib/element-codes.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';

/** A write or a remove. A failed one did not take effect and supersedes nothing. */
export interface Change {
  /** History index of the invocation. */
  readonly index: number;
  /** Undefined for a remove. */
  readonly value: unknown;
  readonly hasFailed: boolean;
  /** Writes whose values it supersedes. */
  readonly over: Change[];
  /** Non-failed changes that supersede its value. */
  readonly replacedBy: Change[];
}

export interface KeyChanges {
  readonly key: Key | undefined;
  /** By invocation index. */
  readonly changes: ReadonlyMap<number, Change>;
  /** By value code: its write. */
  readonly writers: ReadonlyMap<number, Change>;
  readonly codes: ElementCodes;
  /** Some change does not say what it replaces, and so replaces what its process read last. */
  readonly dependsOnReads: boolean;
}

interface RequestArgs {
  readonly value?: unknown;
  readonly over?: readonly unknown[];
}

/** Changes by key, or an error message if the history cannot be checked. */
export function changesOf(history: History): ReadonlyMap<Key | undefined, KeyChanges> | string {
  const keys = new Map<Key | undefined, Draft>();
  let inputError: string | undefined;
  eachClientOp(history, (op) => {
    const f = history.fAt(op.index);
    if (inputError !== undefined || (f !== 'read' && f !== 'write' && f !== 'remove')) return;
    const key = history.keyAt(op.index);
    const draft = keys.get(key) ?? new Draft(key);
    keys.set(key, draft);
    const problem = f === 'read' ? draft.read(history, op) : draft.add(history, op, f);
    if (problem !== undefined) inputError = malformed({ index: op.index, f }, problem);
  });
  return inputError ?? keys;
}

class Draft implements KeyChanges {
  readonly key: Key | undefined;
  readonly changes = new Map<number, Change>();
  readonly writers = new Map<number, Change>();
  readonly codes = new ElementCodes();
  dependsOnReads = false;
  /** Each process's last read result. */
  readonly #read = new Map<ProcessId, readonly unknown[]>();

  constructor(key: Key | undefined) {
    this.key = key;
  }

  read(history: History, { index, completion, outcome }: ClientOp): string | undefined {
    if (outcome !== 'ok' || completion === NONE) return undefined;
    const value = history.valueAt(completion);
    if (!Array.isArray(value)) return `returned ${formatValue(value)}, which is not a list of values`;
    this.#read.set(history.processAt(index), value);
    return undefined;
  }

  /** A value is read only after it was written, so every superseded write has already been added. */
  add(history: History, { index, outcome }: ClientOp, f: string): string | undefined {
    const requested = parseRequest(history.valueAt(index), f);
    if (requested === undefined)
      return `takes ${formatValue(history.valueAt(index))}, which does not say what it replaces`;
    const hasFailed = outcome === 'fail';
    this.dependsOnReads ||= (requested.over ?? null) === null;
    const replaced = requested.over ?? this.#read.get(history.processAt(index)) ?? [];
    const over = replaced.flatMap((value) => this.writers.get(this.codes.code(value)) ?? []);
    const change = { index, value: requested.value, hasFailed, over, replacedBy: [] };
    this.changes.set(index, change);
    if (!hasFailed) for (const each of over) each.replacedBy.push(change);
    if (f === 'remove') return undefined;
    const code = this.codes.code(requested.value);
    if (this.writers.has(code)) return `writes ${formatValue(requested.value)}, which was written before`;
    this.writers.set(code, change);
    return undefined;
  }
}

function parseRequest(value: unknown, f: string): RequestArgs | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const requested = value as RequestArgs;
  if (!Array.isArray(requested.over ?? []) || (f === 'write') !== (requested.value !== undefined))
    return undefined;
  return requested;
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'read' && !Array.isArray(value);
}
