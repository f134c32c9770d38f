import { describe, expect, it } from 'vitest';
import { readCommitted } from '../../read-committed/index.ts';
import { contextOf } from '../../testing/history.ts';
import { type TxnLine, txnHistory } from '../transactions/testing/script.ts';
import { FAULT_EXAMPLES } from './testing/fault-examples.ts';

function only(lines: readonly TxnLine[]) {
  const { anomalies } = readCommitted().check(txnHistory(lines), contextOf());
  expect(anomalies).toHaveLength(1);
  return anomalies[0]!;
}

describe('individually invalid reads', () => {
  const MESSAGES = {
    'thin-air-read': 'T1 read x = 2, which was never written',
    'aborted-read': 'T1 read x = 1, which only T2 wrote, and that failed',
    'future-read': 'T1 read x = 1 before it wrote that itself',
    'not-my-own-write': 'T1 read x = 1, which T2 wrote, although it had written x = 2 before',
    'not-my-last-write': 'T1 read x = 1 although it had written x = 2 before',
    'intermediate-read': 'T1 read x = 1, which T2 wrote and then overwrote with x = 2',
  } as const;

  it.each(Object.entries(MESSAGES))('are reported as %s', (type, message) => {
    expect(only(FAULT_EXAMPLES[type as keyof typeof MESSAGES])).toMatchObject({ type, message, key: 'x' });
  });

  it('name their operations and what they rule out', () => {
    expect(only(FAULT_EXAMPLES['intermediate-read'])).toMatchObject({
      steps: [
        'T1 is operation 2 of process 1 (r x = 1).',
        'T2 is operation 0 of process 0 (w x = 1, w x = 2).',
        'T1 read x = 1, which T2 wrote and then overwrote with x = 2.',
      ],
      ops: [0, 2],
      rulesOut: ['read-committed'],
      detail: { value: 1, writer: 0 },
    });
  });

  it('are absent when an indeterminate transaction may have committed', () => {
    const lines: TxnLine[] = [
      [0, 'w x 1', 0, 10, 'info'],
      [1, 'w x 2', 0],
      [2, 'r x 1', 20, 30],
      [2, 'r x 2', 40, 50],
    ];
    expect(readCommitted().check(txnHistory(lines), contextOf()).valid).toBe(true);
  });

  it('are absent when a failed and a committed transaction wrote the same value', () => {
    const lines: TxnLine[] = [
      [0, 'w x 1', 0, 10, 'fail'],
      [1, 'w x 1', 0, 10],
      [2, 'r x 1', 20, 30],
    ];
    expect(readCommitted().check(txnHistory(lines), contextOf()).valid).toBe(true);
  });
});
