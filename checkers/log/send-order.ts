/**
 * Checks that a producer's messages to a key appear in the log in send order, within an operation
 * (`int-nonmonotonic-send`) and between consecutive operations of a process (`nonmonotonic-send`). It is
 * normal for other producers' messages to interleave with those of one operation (`int-send-skip`).
 */
import { NONE } from '../../src/index.ts';
import { explainPair } from './explain-pair.ts';
import type { Subject } from './subject.ts';

export function checkSendOrder(subject: Subject): void {
  const { table, history, positions } = subject;
  const { sends, messages } = table;
  /** By process, then by key code: the last row with a known position. */
  const lastRows = new Map<number, Map<number, number>>();
  for (let op = 0; op < table.count; op++) {
    const end = sends.endOf(op);
    if (table.outcome(op) === 'fail' || sends.startOf(op) === end) continue;
    const process = history.processAt(table.index.at(op)) as number;
    const lastRow = lastRows.get(process) ?? new Map<number, number>();
    lastRows.set(process, lastRow);
    for (let row = sends.startOf(op); row < end; row++) {
      if (positions.ofRow(sends, row) === NONE) continue;
      const key = messages.keyOf.at(sends.message.at(row));
      const before = lastRow.get(key);
      if (before !== undefined) checkPair(subject, { before, row });
      lastRow.set(key, row);
    }
  }
}

function checkPair(
  subject: Subject,
  { before, row }: { readonly before: number; readonly row: number },
): void {
  const { table, positions, findings } = subject;
  const { sends } = table;
  const [from, to] = [before, row].map((each) => positions.ofRow(sends, each)) as [number, number];
  const isInternal = sends.op.at(before) === sends.op.at(row);
  if (to <= from) {
    const type = isInternal ? 'int-nonmonotonic-send' : 'nonmonotonic-send';
    findings.add(type, () => explainPair(subject, { rows: sends, before, row, leftOut: NONE }));
  } else if (isInternal && to > from + 1) {
    const leftOut = from + 1;
    findings.add('int-send-skip', () => explainPair(subject, { rows: sends, before, row, leftOut }));
  }
}
