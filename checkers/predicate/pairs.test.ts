import { describe, expect, it } from 'vitest';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { predicate } from './index.ts';

type Ids = readonly [a: number | null, b: number | null];

function insert(process: number, key: number, ids: Ids, outcome?: OpSpec['outcome']): OpSpec {
  const ends = outcome === undefined ? {} : { toMs: 10, outcome };
  return { process, f: 'insert', value: [key, ids], fromMs: 0, ...ends };
}

function check(specs: readonly OpSpec[], consistencyModels = ['strict-serializable']) {
  return predicate({ consistencyModels }).check(historyOf(specs), contextOf());
}

describe("predicate, Jepsen's test of G2", () => {
  const both = [insert(0, 1, [5, null], 'ok'), insert(1, 1, [null, 6], 'ok')];

  it('G2: both of a pair inserted', () => {
    const [found] = check(both).anomalies;
    expect(found).toEqual({
      type: 'G2',
      message:
        'T1 inserted 5 into table a and T2 inserted 6 into table b, each because there was no row of key 1',
      steps: [
        'T1 is operation 0 of process 0 (insert 5 into table a).',
        'T2 is operation 1 of process 1 (insert 6 into table b).',
        'T1 saw no row of key 1, and T2 inserted 6, so T1 came before T2.',
        'But T2 saw no row of key 1, and T1 inserted 5, so T2 came before T1.',
        'So each transaction precedes itself: a contradiction.',
      ],
      mismatch: {
        subject:
          'the number of successful inserts for key 1, ' +
          "among them process 0's insert (op 0) and process 1's insert (op 1)",
        expected: { kind: 'range', max: 1 },
        observed: { kind: 'value', value: 2 },
      },
      ops: [0, 1],
      key: 1,
      edges: [
        {
          from: 0,
          to: 1,
          type: 'rw',
          why: 'T1 saw no row of key 1, and T2 inserted 6, so T1 came before T2.',
        },
        {
          from: 1,
          to: 0,
          type: 'rw',
          why: 'T2 saw no row of key 1, and T1 inserted 5, so T2 came before T1.',
        },
      ],
      rulesOut: ['serializable'],
      detail: { succeeded: 2 },
    });
    expect(check(both).summary).toBe('2 transactions with G2 (1): not serializable');
    expect(check(both, ['snapshot-isolation']).valid).toBe(true);
  });

  it('accepts the key of the operation, as with independent keys', () => {
    const keyed = both.map(({ value, ...rest }) => ({ ...rest, value: (value as unknown[])[1], key: 'k' }));
    expect(check(keyed).anomalies[0]).toMatchObject({ type: 'G2', key: 'k' });
  });

  it('accepts one insert of a pair, or one and an indeterminate other', () => {
    const losers = ['fail', 'info', undefined] as const;
    for (const outcome of losers) {
      const specs = [insert(0, 1, [5, null], 'ok'), insert(1, 1, [null, 6], outcome)];
      expect(check(specs)).toMatchObject({
        valid: true,
        summary: '2 transactions show nothing that strict-serializable rules out',
      });
    }
    expect(
      check([insert(0, 1, [5, null], 'ok'), insert(1, 2, [null, 6], 'ok'), ...losersOf(1, 2)]).valid,
    ).toBe(true);
  });

  function losersOf(...keys: readonly number[]): OpSpec[] {
    return keys.map((key) => insert(10 + key, key, [null, 90 + key], 'fail'));
  }

  it('is unknown when no inserts competed or succeeded', () => {
    const alone = check([insert(0, 1, [5, null], 'ok'), insert(1, 2, [null, 6], 'ok')]);
    expect(alone).toMatchObject({
      valid: 'unknown',
      summary: 'no key had two insert attempts of which one succeeded, so nothing was tested',
    });
    expect(check([insert(0, 1, [5, null], 'info'), insert(1, 1, [null, 6], 'fail')]).valid).toBe('unknown');
  });

  it('names the operation whose value is not a pair', () => {
    const odd: readonly unknown[] = [[1, [5, 6]], [1, [null, null]], [1, 5], 7, [1, [5]], [[1], [5, null]]];
    for (const value of odd) {
      const specs: OpSpec[] = [...both, { process: 3, f: 'insert', value, fromMs: 20, toMs: 30 }];
      const { valid, summary } = check(specs);
      expect(valid, JSON.stringify(value)).toBe('unknown');
      expect(summary).toContain('operation 4');
    }
  });

  it('is suggested for it', () => {
    expect(plugin.suggest!(historyOf(both))).toEqual({});
    expect(plugin.suggest!(historyOf([{ process: 0, f: 'insert', value: 5, fromMs: 0 }]))).toBeUndefined();
  });
});
