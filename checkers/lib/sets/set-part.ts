/**
 * Parses a set history, per key: the elements added, the outcomes of the adds, and the successful reads. An
 * add inserts an element if it is absent; elements are never removed.
 */

import { assert, type History, type Key, NONE } from '../../../src/index.ts';
import { eachClientOp } from '../client-ops.ts';
import { ElementCodes } from '../element-codes.ts';
import { formatValue, malformed } from '../findings.ts';
import type { Response } from '../malformed-responses.ts';

/** One set. All numeric lists are indexed by element code and hold history indices or `NONE`. */
export class SetPart {
  readonly key: Key | undefined;
  readonly elements = new ElementCodes();
  /** Invocation of the first add that may have taken effect. */
  readonly firstAdd: number[] = [];
  /** Invocation of the add that succeeded first. */
  readonly okAdd: number[] = [];
  readonly failedAdd: number[] = [];
  /** Invocations of the further adds that may have taken effect. Few elements have any. */
  readonly repeatedAdds = new Map<number, number[]>();
  /** Invocations of the successful reads, in order. */
  readonly reads: number[] = [];

  constructor(key: Key | undefined) {
    this.key = key;
  }

  add(history: History, index: number): void {
    const code = this.elements.code(history.valueAt(index));
    if (code === this.firstAdd.length) {
      this.firstAdd.push(NONE);
      this.okAdd.push(NONE);
      this.failedAdd.push(NONE);
    }
    const outcome = history.outcomeOf(index);
    if (outcome === 'fail') {
      this.failedAdd[code] = index;
      return;
    }
    if (this.firstAdd[code] === NONE) this.firstAdd[code] = index;
    else if (this.repeatedAdds.has(code)) this.repeatedAdds.get(code)!.push(index);
    else this.repeatedAdds.set(code, [index]);
    if (outcome === 'info') return;
    const done = history.pairOf(index);
    const before = this.okAdd[code]!;
    if (before === NONE || done < history.pairOf(before)) this.okAdd[code] = index;
  }

  /** Number of elements definitely added. */
  acknowledged(): number {
    return count(this.okAdd);
  }

  /** Number of elements that may have been added. */
  attempted(): number {
    return count(this.firstAdd);
  }

  /** The result of a successful read. Null is empty, as in Jepsen: that is how Go encodes a nil slice. */
  readAt(history: History, index: number): readonly unknown[] {
    const list = history.valueAt(history.pairOf(index)) ?? [];
    assert(Array.isArray(list), `read ${index} is a list`);
    return list;
  }
}

function count(indices: readonly number[]): number {
  return indices.reduce((sum, index) => (index === NONE ? sum : sum + 1), 0);
}

/** Maelstrom's broadcast workload is a set whose adds are called `broadcast`. */
export function isAdd(f: string): boolean {
  return f === 'add' || f === 'broadcast';
}

/** All sets in order of appearance, or an error message if the history cannot be checked. */
export function setsOf(history: History): readonly SetPart[] | string {
  const parts = new Map<number, SetPart>();
  const { key: keys } = history.columns();
  let inputError: string | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    inputError ??= inputErrorOf(history, { index, f, completion, outcome });
    if (inputError !== undefined || (!isAdd(f) && f !== 'read')) return;
    let part = parts.get(keys[index]!);
    if (part === undefined) {
      part = new SetPart(history.keyAt(index));
      parts.set(keys[index]!, part);
    }
    if (isAdd(f)) part.add(history, index);
    else if (outcome === 'ok') part.reads.push(index);
  });
  return inputError ?? [...parts.values()];
}

interface SetOp {
  readonly index: number;
  readonly f: string;
  readonly completion: number;
  readonly outcome: 'ok' | 'fail' | 'info';
}

function inputErrorOf(history: History, op: SetOp): string | undefined {
  const { index, f, completion, outcome } = op;
  if (isAdd(f)) {
    const value = history.valueAt(index) ?? null;
    return value === null ? malformed(op, 'names no element') : undefined;
  }
  if (f !== 'read') return outcome === 'fail' ? undefined : malformed(op, 'is neither an add nor a read');
  if (outcome !== 'ok') return undefined;
  const value = history.valueAt(completion) ?? [];
  return Array.isArray(value)
    ? undefined
    : malformed({ index, f }, `returned ${formatValue(value)}, which is not a list`);
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'read' && !Array.isArray(value ?? []);
}
