import { describe, expect, it } from 'vitest';
import { History } from '../../../src/index.ts';
import { causal } from '../../causal/index.ts';
import { readCommitted } from '../../read-committed/index.ts';
import { contextOf, historyOf, type OpSpec } from '../../testing/history.ts';
import { txnHistory } from '../transactions/testing/script.ts';

const at = (fromMs: number) => ({ fromMs, toMs: fromMs + 5 });

function summary(specs: readonly OpSpec[]): string {
  const { valid, summary } = readCommitted().check(historyOf(specs), contextOf());
  expect(valid).toBe('unknown');
  return summary;
}

describe('transactions over registers', () => {
  it('explain malformed values', () => {
    const one = (value: unknown, more: Partial<OpSpec> = {}) =>
      summary([{ process: 0, f: 'txn', value, ...more, ...at(0) }]);
    expect(one([['append', 'x', 1]])).toMatch(/^operation 1 has the micro-operation .* which is neither/);
    expect(one([['w', 'x']])).toBe(
      'operation 1 has the micro-operation ["w","x"], which is neither ["r", key, value] nor ["w", key, value]',
    );
    expect(one([['w', 'x', null]])).toBe(
      'operation 1 writes null, which is what a key holds before its first write',
    );
    expect(one(7)).toBe('operation 1 is a txn whose value is not a list of micro-operations');
    expect(one([], { key: 'x' })).toBe(
      'operation 1 is a txn with a key of its own; only read and write are known there',
    );
    expect(one([['w', 'x', 1]], { output: [['w', 'x', 2]] })).toBe(
      'operation 1 completed with different micro-operations than it was invoked with',
    );
    expect(one([['w', 'x', 'a']], { output: [['w', 'x', 'b']] })).toMatch(/different micro-operations/);
    expect(one('a', { f: 'write', key: 'x', output: 'b' })).toMatch(/different micro-operations/);
  });

  it('are unknown when nothing was read', () => {
    const nothing =
      'no transaction that succeeded read what another one could have written, so there is nothing to check';
    expect(readCommitted().check(new History(), contextOf()).summary).toBe(nothing);
    expect(summary([{ process: 0, f: 'txn', value: [['w', 'x', 1]], ...at(0) }])).toBe(nothing);
    const own = txnHistory([[0, 'w x 1, r x 1', 0, 10]]);
    expect(readCommitted().check(own, contextOf()).valid).toBe('unknown');
  });

  it('are unknown when a value was written twice, unless there is another anomaly', () => {
    const twice = [
      [0, 'w x 1', 0, 10],
      [1, 'w x 1', 0, 10],
      [2, 'r x 1', 20, 30],
    ] as const;
    expect(readCommitted().check(txnHistory(twice), contextOf())).toMatchObject({
      valid: 'unknown',
      summary:
        'operation 4 read x = 1, which two transactions wrote: each value of a key must be written once',
    });
    expect(readCommitted().check(txnHistory([...twice, [2, 'r y 9', 40, 50]]), contextOf()).valid).toBe(
      false,
    );
  });

  it('accept single reads and writes, and values of any type', () => {
    const value = { name: 'a', list: [1] };
    const write = { process: 0, f: 'write', key: 'x', value, ...at(0) };
    const read = (output: unknown) => ({ process: 1, f: 'read', key: 'x', value: null, output, ...at(10) });
    const check = (output: unknown) => causal().check(historyOf([write, read(output)]), contextOf());
    expect(check({ list: [1], name: 'a' }).valid).toBe(true);
    expect(check({ list: [2], name: 'a' }).anomalies[0]!.message).toBe(
      'T1 read x = {"list":[2],"name":"a"}, which was never written',
    );
  });
});
