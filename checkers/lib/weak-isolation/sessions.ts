/**
 * Session order: the sequence of a process's transactions. Failed ones are omitted. An indeterminate one
 * follows its predecessors but has no successor, because it may still take effect later. Each session is a
 * chain, so a transaction's causal past is a prefix of every session.
 */
import { NONE, TYPE } from '../../../src/index.ts';
import type { Txns } from './transactions.ts';

export interface Sessions {
  readonly count: number;
  /** By transaction: its predecessor in its process, or NONE. */
  readonly before: Int32Array;
  /** By transaction: its session and 1-based position in it; NONE and 0 if it failed. */
  readonly session: Int32Array;
  readonly position: Int32Array;
}

export function sessionsOf({ count, outcome, process, processes }: Txns): Sessions {
  const before = new Int32Array(count).fill(NONE);
  const session = new Int32Array(count).fill(NONE);
  const position = new Int32Array(count);
  const latest = new Int32Array(processes).fill(NONE);
  /**
   * Each process's current session. A process starts a new one if it continues after an indeterminate result.
   */
  const current = new Int32Array(processes).fill(NONE);
  let sessions = 0;
  for (let txn = 0; txn < count; txn++) {
    if (outcome[txn] === TYPE.fail) continue;
    const p = process[txn]!;
    const previous = latest[p]!;
    const isFirst = current[p] === NONE;
    if (isFirst) current[p] = sessions++;
    before[txn] = previous;
    session[txn] = current[p]!;
    position[txn] = isFirst || previous === NONE ? 1 : position[previous]! + 1;
    if (outcome[txn] === TYPE.info) current[p] = NONE;
    else latest[p] = txn;
  }
  return { count: sessions, before, session, position };
}

/** Whether one precedes the other in the same session. The initial state is in no session. */
export function isEarlierInSession(
  { session, position }: Sessions,
  { before, after }: { readonly before: number; readonly after: number },
): boolean {
  return after >= 0 && session[before] === session[after] && position[before]! < position[after]!;
}
