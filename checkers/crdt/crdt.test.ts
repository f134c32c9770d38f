import { describe, expect, it } from 'vitest';
import { BadInputError, History } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { crdt } from './index.ts';
import fuzz from './testing/crdt.fuzz.ts';
import { anomaliesOf, CONVERGENCE_MS, checkCrdt, lost, op } from './testing/script.ts';

const added = [op(1, 'add', 'a', 0), op(2, 'add', 'b', 0)];

describe('convergence', () => {
  it('is timed from the last update and the last fault', () => {
    const specs = [
      ...added,
      op(1, 'read', ['a'], 10),
      op(2, 'read', ['a', 'b'], 10),
      op(1, 'read', ['a'], 40),
      op(1, 'read', ['a', 'b'], 60),
      op(2, 'read', ['b', 'a'], 60),
    ];
    expect(checkCrdt(specs)).toMatchObject({ valid: true, stats: { convergedMs: 40 } });
    const faults = [faultOf(0, 30)];
    expect(checkCrdt(specs, {}, { faults })).toMatchObject({ valid: true, stats: { convergedMs: 12 } });
    expect(checkCrdt(specs, {}, { faults: [faultOf(0, 50)] })).toMatchObject({ stats: { convergedMs: 0 } });
  });

  it('is unknown when replicas may need more time, and the summary lists their values', () => {
    const specs = [...added, op(1, 'read', ['a'], 10), op(2, 'read', ['b'], 10), op(3, 'read', ['a'], 10)];
    expect(checkCrdt(specs)).toMatchObject({
      valid: 'unknown',
      summary: 'the final reads disagree: n1 and n3 returned "a", but n2 did not',
      stats: { convergedMs: null },
    });
  });

  it('fails when replicas differ long after the last fault', () => {
    const specs = [...added, op(1, 'read', ['a'], 200), op(2, 'read', ['a', 'b'], 200)];
    expect(checkCrdt(specs).summary).toBe(
      '2 updates and 2 reads of 1 object: 1 lost-update; the final reads disagree: n2 returned ' +
        '"b", but n1 did not',
    );
    expect(checkCrdt(specs, {}, { faults: [faultOf(0, 120)] }).valid).toBe('unknown');
    expect(checkCrdt(specs, {}, { faults: [faultOf(0, 90)] }).valid).toBe(false);
    expect(checkCrdt(specs, {}, { faults: [faultOf(0, null)] })).toMatchObject({
      valid: 'unknown',
      summary: 'no read began after the last update and the last fault',
    });
  });

  it('is not required when the faults are unknown', () => {
    const differ = [...added, op(1, 'read', ['a'], 200), op(2, 'read', ['a', 'b'], 200)];
    const agree = [...added, op(1, 'read', ['a', 'b'], 200), op(2, 'read', ['a', 'b'], 200)];
    const check = (specs: readonly OpSpec[], faultMs: number) => {
      const fault = { type: 'info', process: 'nemesis', f: 'start', value: null } as const;
      const ops = [...historyOf(specs)];
      const at = ops.findIndex(({ timeNs }) => timeNs > 1e6 * faultMs);
      ops.splice(
        at,
        0,
        ...[{ ...fault, type: 'invoke' as const }, fault].map((f) => ({
          ...f,
          index: 0,
          timeNs: 1e6 * faultMs,
        })),
      );
      return crdt({ convergenceMs: CONVERGENCE_MS }).check(History.of(ops), contextOf()).valid;
    };
    expect([check(differ, 50), check(agree, 50), check(agree, 201)]).toEqual(['unknown', true, 'unknown']);
  });

  it('needs a read of each replica', () => {
    expect(checkCrdt([...added, op(1, 'read', ['a', 'b'], 10)])).toMatchObject({
      valid: 'unknown',
      summary: 'replica "n2" has no final read',
    });
    expect(checkCrdt([...added, op(1, 'read', ['a'], 1, { process: 3 })]).summary).toBe(
      'no read began after the last update and the last fault',
    );
  });

  it('is checked per process when reads do not name a replica', () => {
    const plain = (process: number, f: string, value: unknown, fromMs: number): OpSpec =>
      op(process, f, f === 'read' ? null : value, fromMs, { output: value });
    const specs = [plain(1, 'add', 'a', 0), plain(1, 'read', ['a'], 10)];
    expect(checkCrdt([...specs, plain(2, 'read', [], 10)]).summary).toBe(
      'the final reads disagree: process 1 returned "a", but process 2 did not',
    );
    expect(checkCrdt([...specs, plain(2, 'read', [], 10), plain(2, 'read', ['a'], 20)]).valid).toBe(true);
    // Without its replica a read may come from one that is behind.
    expect(anomaliesOf([...specs, plain(1, 'read', [], 20)])).toEqual([]);
    expect(anomaliesOf([...specs, plain(1, 'read', [], 110)])).toHaveLength(1);
  });

  it('is strong: replicas that have seen the same updates return the same value', () => {
    const seeing = (process: number, value: unknown, seen: unknown) =>
      op(process, 'read', null, 10, { output: { value, replica: `n${process}`, seen } });
    const specs = [op(1, 'write', 1, 0), op(2, 'write', 2, 0), seeing(1, 1, { n1: 1, n2: 1 })];
    expect(checkCrdt([...specs, seeing(2, 2, { n2: 1, n1: 1 })]).anomalies).toMatchObject([
      {
        type: 'strong-convergence',
        message: 'n1 and n2 had seen the same updates by 0.01 s, but n1 returned 1 and n2 returned 2',
        steps: [
          'Operations 4 and 5 both reported these updates as seen: {"n2":1,"n1":1}.',
          'Replicas that have seen the same updates, in any order, must have the same state.',
        ],
        ops: [4, 5],
      },
    ]);
    expect(checkCrdt([...specs, seeing(2, 2, { n2: 1 })]).valid).toBe('unknown');
  });
});

describe('crdt', () => {
  it('infers the type of each key from its operations', () => {
    const specs = [
      op(1, 'increment', 1, 0, { key: 'g' }),
      op(1, 'read', 1, 10, { key: 'g' }),
      op(1, 'decrement', 1, 20, { key: 'pn' }),
      op(1, 'read', -1, 30, { key: 'pn' }),
      op(1, 'write', 1, 40, { key: 'mv' }),
      op(1, 'read', [1], 50, { key: 'mv' }),
      op(1, 'remove', 1, 60, { key: 'or' }),
      op(1, 'read', [], 70, { key: 'or' }),
    ];
    expect(checkCrdt(specs)).toMatchObject({ valid: true, stats: { objects: 4 } });
    const wrong = checkCrdt([...specs, op(1, 'read', 0, 80, { key: 'g' })]);
    expect(wrong.anomalies).toMatchObject([{ key: 'g', type: 'counter-out-of-bounds' }, { key: 'g' }]);
    expect(wrong.anomalies[0]!.message).toMatch(/^key g: a read on n1 at 0\.08 s returned 0/);
    expect(checkCrdt([...specs, op(1, 'add', 1, 80, { key: 'g' })]).summary).toBe(
      'key g: add, increment are not updates of one g-set',
    );
  });

  it('takes the type of each key from the workload', () => {
    const specs = [op(1, 'write', 1, 0, { key: 'mv' }), op(1, 'read', 1, 10, { key: 'mv' })];
    expect(checkCrdt(specs).valid).toBe(true);
    expect(checkCrdt(specs, { type: () => 'mv-register' }).summary).toMatch(/which is not a list of values$/);
    expect(checkCrdt(specs, { type: 'or-set' }).summary).toBe('key mv: write are not updates of one or-set');
  });

  it('is unknown without operations or without real-time order', () => {
    expect(checkCrdt([op(1, 'add', 1, 0)]).summary).toBe('no read succeeded, so there is nothing to check');
    expect(checkCrdt([lost(1, 'add', 1, 0), op(1, 'read', [], 10)]).summary).toBe(
      'no update was acknowledged, so there is nothing to check',
    );
    expect(checkCrdt(added, {}, { realtime: false }).valid).toBe('unknown');
  });

  it('treats objects as values', () => {
    const value = { value: 1, unit: 's' };
    const specs = [op(1, 'write', value, 0), op(1, 'read', value, 10, { output: value })];
    expect(checkCrdt(specs)).toMatchObject({ valid: true });
    expect(checkCrdt([...specs, op(1, 'read', value, 20)])).toMatchObject({ valid: true });
  });

  it('is suggested when reads name their replica', () => {
    const specs = [op(1, 'add', 1, 0), op(1, 'read', [1], 10)];
    expect(plugin.suggest!(historyOf(specs))).toEqual({});
    expect(plugin.suggest!(historyOf(specs), { realtime: false })).toBeUndefined();
    expect(plugin.suggest!(historyOf([specs[0]!, op(1, 'read', null, 10, { output: [1] })]))).toBeUndefined();
    expect(plugin.suggest!(historyOf([...specs, op(1, 'cas', 1, 20)]))).toBeUndefined();
  });

  it('rejects invalid options', () => {
    expect(() => plugin.create({ type: 'rga' })).toThrow(BadInputError);
    expect(() => plugin.create({ convergenceMs: -1 })).toThrow(BadInputError);
    expect(plugin.create({ type: 'or-set', convergenceMs: 5 }).name).toBe('crdt');
  });

  it('agrees with all pairs of operations', () => expectAgreement(fuzz, { runs: 400 }));
});
