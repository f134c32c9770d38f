import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckContext, type CheckResult } from '../../src/index.ts';
import { setFull } from '../set-full/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { set } from './index.ts';
import fuzz from './testing/set.fuzz.ts';

function check(specs: readonly OpSpec[], context: Partial<CheckContext> = {}): CheckResult {
  return set().check(historyOf(specs), contextOf(context));
}

/** Five milliseconds, by a process of its own. */
function op(f: string, value: unknown, fromMs: number, more: Partial<OpSpec> = {}): OpSpec {
  const values = f === 'read' ? { output: value } : { value };
  return { process: fromMs, f, ...values, fromMs, toMs: fromMs + 5, ...more };
}

describe('set', () => {
  it.each([
    ['n1', ' on n1'],
    ['n2', ''],
  ])('says where and when all lost elements were added, the last on %s', (node, where) => {
    const adds = [op('add', 1, 0, { node: 'n1' }), op('add', 2, 1000), op('add', 3, 2000, { node })];
    const [anomaly] = check([...adds, op('read', [2], 3000)]).anomalies;
    expect(anomaly.extent).toMatch(`lacks 2 elements, all added${where} from 0.01 s to 2.0`);
  });

  it.each([set, setFull])('counts the lost elements that were added outside the faults', (checker) => {
    const adds = [op('add', 1, 0), op('add', 2, 1000), op('add', 3, 2000)];
    const context = contextOf({ faults: [faultOf(500, 1500)] });
    const [anomaly] = checker().check(historyOf([...adds, op('read', [], 3000)]), context).anomalies;
    expect(anomaly.extent).toMatch(
      /lacks 3 elements, .*, 1 of them before the first fault, 1 of them after a fault was healed\.$/,
    );
  });

  it('is valid when the final read contains every added element', () => {
    const result = check([
      op('add', 1, 0),
      op('add', 'x', 10),
      op('add', 3, 20, { outcome: 'info' }),
      op('add', 4, 30, { outcome: 'info' }),
      op('add', 5, 40, { outcome: 'fail' }),
      op('read', [1], 50),
      op('read', ['x', 3, 1], 60),
    ]);
    expect(result).toMatchObject({
      valid: true,
      summary:
        '2 elements added: the final read shows all of them, and 1 of 2 elements whose add had an unknown outcome',
    });
    expect(result.stats).toEqual({
      judgedSets: 1,
      attempted: 4,
      acknowledged: 2,
      shown: 3,
      recovered: 1,
      sets: 1,
    });
  });

  it('says so when a concurrent read still shows the lost element', () => {
    const messageOf = (fromMs) =>
      check([op('add', 1, 0), op('read', [1], fromMs), op('read', [], 20)]).anomalies[0].message;
    expect(messageOf(18)).toContain('; a concurrent read by process 18 at 0.02 s still shows it');
    expect(messageOf(10)).not.toContain('concurrent');
  });

  it('tells an element that another node still shows from one that no node shows', () => {
    const reads = [op('read', [1], 20, { node: 'n1' }), op('read', [], 30, { node: 'n2' })];
    const { anomalies } = check([op('add', 1, 0), op('add', 2, 10), ...reads]);
    expect(Object.fromEntries(anomalies.map(({ detail }) => [detail.element, detail.otherNode]))).toEqual({
      1: 'n1',
      2: undefined,
    });
  });

  it('is invalid when an element is lost', () => {
    const result = check([op('add', 1, 0), op('add', 2, 10), op('read', [2], 20)]);
    expect(result.summary).toBe('2 elements added: 1 lost');
    expect(result.anomalies).toEqual([
      {
        type: 'lost',
        message:
          'the final read by process 20 at 0.03 s lacks element 1, which was added by process 0 at 0.01 s',
        steps: [
          'Operation 0, the add of 1, completed at 0.01 s.',
          'Operation 4, a read, began at 0.02 s, and does not show 1.',
          'Elements are never removed, and no successful read began later.',
        ],
        mismatch: {
          subject: "the result of process 20's read (op 4)",
          expected: { kind: 'elements', present: [1] },
          observed: { kind: 'elements', absent: [1], size: 1 },
        },
        ops: [0, 4],
        detail: { element: 1 },
      },
    ]);
  });

  it('is invalid when the final read contains an unexpected element', () => {
    const result = check([
      op('add', 1, 0),
      op('add', 2, 10, { outcome: 'fail' }),
      op('read', [1, 2, 3, 4], 20),
      op('add', 3, 30),
    ]);
    expect(result.anomalies.map(({ type, message, ops }) => [type, message, ops])).toEqual([
      [
        'unexpected',
        'a read by process 20 at 0.03 s has element 2, but its add, operation 2, had failed',
        [2, 4],
      ],
      [
        'unexpected',
        'a read by process 20 at 0.03 s has element 3, but the first add of it, operation 6, began ' +
          'only at 0.030 s, after the read had completed',
        [4, 6],
      ],
      ['unexpected', 'a read by process 20 at 0.03 s has element 4, but no operation tried to add it', [4]],
    ]);
  });

  it('is invalid when the final read contains deeply equal duplicates', () => {
    const result = check([
      op('add', { a: 1, b: 2 }, 0),
      op(
        'read',
        [
          { b: 2, a: 1 },
          { a: 1, b: 2 },
        ],
        20,
      ),
    ]);
    expect(result.anomalies).toMatchObject([
      {
        type: 'duplicated',
        message:
          'element {"a":1,"b":2} appears twice in a read by process 20 at 0.03 s, although clients ' +
          'added it only once',
        ops: [0, 2],
        detail: { times: 2 },
      },
    ]);
  });

  it('ignores elements added during or after the final read, unless it contains them', () => {
    const beside = [op('add', 1, 0), op('add', 2, 10, { toMs: 40 })];
    expect(check([...beside, op('read', [1], 20)])).toMatchObject({
      valid: 'unknown',
      summary: 'the last read, operation 3, began too early to determine the outcome of 1 element',
    });
    expect(check([...beside, op('read', [1, 2], 20)]).valid).toBe(true);
    // What was there before must be shown all the same.
    expect(check([...beside, op('read', [2], 20)]).anomalies[0]).toMatchObject({ type: 'lost', ops: [0, 3] });
  });

  it('checks each key independently', () => {
    const specs = [op('add', 1, 0, { key: 'a' }), op('add', 1, 10, { key: 'b' })];
    const reads = [op('read', [1], 20, { key: 'a' }), op('read', [], 30, { key: 'b' })];
    const { anomalies } = check([...specs, ...reads]);
    expect(anomalies).toHaveLength(1);
    expect(anomalies[0]).toMatchObject({ type: 'lost', key: 'b', ops: [2, 6] });
    expect(check([...specs, reads[0]!])).toMatchObject({
      valid: 'unknown',
      summary: 'key b: no read succeeded',
    });
    expect(check([...specs]).summary).toBe('key a: no read succeeded, and so on for 2 of 2 sets');
  });

  it('is unknown for malformed values', () => {
    expect(check([op('read', 7, 0)]).summary).toBe('operation 0, a read, returned 7, which is not a list');
    expect(check([op('add', null, 0)]).summary).toBe('operation 0, an add, names no element');
    expect(check([op('remove', 1, 0)]).summary).toBe('operation 0, a remove, is neither an add nor a read');
    expect(check([op('add', 1, 0, { outcome: 'info' }), op('read', [1], 10)])).toMatchObject({
      valid: 'unknown',
      summary: 'no add succeeded, so there is nothing to check',
    });
    expect(check([op('add', 1, 0), op('read', [1], 10)], { realtime: false }).valid).toBe('unknown');
  });

  it('agrees with the definition', () => expectAgreement(fuzz, { runs: 300 }));

  it('is suggested when reads return lists of added elements', () => {
    const suggested = (specs: readonly OpSpec[]) => plugin.suggest!(historyOf(specs));
    expect(suggested([op('add', 1, 0), op('read', [1], 10)])).toEqual({});
    expect(suggested([op('add', 1, 0), op('read', 1, 10)])).toBeUndefined();
    expect(suggested([op('add', 1, 0)])).toBeUndefined();
    expect(() => plugin.create({ final: true })).toThrow(BadInputError);
  });
});
