/** Builds the table from a history, ignoring operations that are not log operations. */

import { type History, NONE } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';
import { ANY_LARGE_OFFSET, LargeOffsets } from './large-offsets.ts';
import { LogTable, type Outcome } from './log-table.ts';
import { eachMicroOp, isKeyList } from './micro-ops.ts';

const DATA_FS: ReadonlySet<string> = new Set(['send', 'poll', 'txn']);
const ASSIGNING_FS: ReadonlySet<string> = new Set(['assign', 'subscribe']);

/** Returns an error message if the history cannot be checked. */
export function readLog(history: History): LogTable | string {
  const table = new LogTable(new LargeOffsets(history));
  for (const { index, outcome } of inOrderOfCompletion(history)) {
    const inputError = readOp({ history, table, index, outcome });
    if (inputError !== undefined) return malformed({ index, f: history.fAt(index) }, inputError);
  }
  if (table.twice === NONE) return table;
  const { messages, sends, index } = table;
  const message = sends.message.at(table.twice);
  const op = index.at(sends.op.at(table.twice));
  const value = formatValue(messages.valueOf(message));
  const where = `to key ${messages.keyNameOf(message)}`;
  return `operation ${op} sends ${value} ${where}, which was sent there before, so the two cannot be distinguished`;
}

interface LogOp {
  readonly index: number;
  readonly outcome: Outcome;
}

function inOrderOfCompletion(history: History): LogOp[] {
  const done: LogOp[] = [];
  const open: LogOp[] = [];
  const fs = history.fs.map((f) => DATA_FS.has(f) || ASSIGNING_FS.has(f));
  const { f, pair } = history.columns();
  eachClientOp(history, ({ index, completion, outcome }) => {
    if (fs[f[index]!]) (completion === NONE ? open : done).push({ index, outcome });
  });
  done.sort((a, b) => pair[a.index]! - pair[b.index]!);
  return done.concat(open);
}

interface Reading extends LogOp {
  readonly history: History;
  readonly table: LogTable;
}

function readOp({ history, table, index, outcome }: Reading): string | undefined {
  const f = history.fAt(index);
  const requested = history.valueAt(index);
  const isUnrecorded =
    outcome === 'ok' && f === 'poll' && lacksResult(history.valueAt(history.pairOf(index)));
  table.beginOp({ index, outcome: isUnrecorded ? 'info' : outcome, isTxn: f === 'txn' });
  if (ASSIGNING_FS.has(f)) {
    const keys = isKeyList(requested) ? requested : (requested as { keys?: unknown } | null)?.keys;
    if (!isKeyList(keys))
      return `takes ${formatValue(requested)}, which is neither a list of keys nor {keys, seek}`;
    const { seek } = requested as { readonly seek?: unknown };
    const keyCodes = new Set(keys.map((key) => table.messages.keyCode(key)));
    table.assign({ keyCodes, isSubscription: f === 'subscribe', isFromBeginning: seek === 'beginning' });
    return undefined;
  }
  const completion = history.pairOf(index);
  const output = completion === NONE ? null : history.valueAt(completion);
  // Failed and indeterminate operations often complete with no value.
  return eachMicroOp(outcome === 'ok' || Array.isArray(output) ? output : requested, table);
}

/** A poll that completes as `["poll"]` may have received anything; an empty one is `["poll", {}]`. */
function lacksResult(value: unknown): boolean {
  return Array.isArray(value) && value.length === 1 && Array.isArray(value[0]) && value[0].length === 1;
}

export function isMalformed({ f, value }: Response): boolean {
  if (!DATA_FS.has(f)) return false;
  const ignore = (): void => {};
  const visitor = { sent: ignore, pollBegins: ignore, polled: ignore, rebalanced: ignore };
  return eachMicroOp(value, { ...visitor, largeOffsets: ANY_LARGE_OFFSET }) !== undefined;
}
