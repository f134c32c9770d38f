import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckResult } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { type SetFullOptions, setFull } from './index.ts';
import fuzz from './testing/set-full.fuzz.ts';

function check(specs: readonly OpSpec[], options: SetFullOptions = {}): CheckResult {
  return setFull(options).check(historyOf(specs), contextOf());
}

/** Five milliseconds, by a process of its own. */
function op(f: string, value: unknown, fromMs: number, more: Partial<OpSpec> = {}): OpSpec {
  const values = f === 'read' ? { output: value } : { value };
  return { process: fromMs, f, ...values, fromMs, toMs: fromMs + 5, ...more };
}

describe('set-full', () => {
  it('tells an element that another node still shows from one that no node shows', () => {
    const reads = [op('read', [1], 20, { node: 'n1' }), op('read', [], 30, { node: 'n2' })];
    const { anomalies } = check([op('add', 1, 0), op('add', 2, 10), ...reads]);
    expect(Object.fromEntries(anomalies.map(({ detail }) => [detail.element, detail.otherNode]))).toEqual({
      1: 'n1',
      2: undefined,
    });
  });

  it('is valid when every element stays present once it is known', () => {
    const result = check([op('add', 1, 0), op('read', [1], 10), op('add', 2, 20), op('read', [1, 2], 30)]);
    expect(result).toMatchObject({ valid: true, summary: '2 elements, 2 visible at the end' });
    expect(result.stats).toEqual({
      sets: 1,
      reads: 2,
      attempted: 2,
      known: 2,
      stable: 2,
      stale: 0,
      lost: 0,
      neverRead: 0,
      stableLatencyMs: { p0: 0, p50: 0, p95: 0, p99: 0, max: 0 },
      lostLatencyMs: null,
    });
  });

  it('is invalid when an element is lost, and reports how long it was present', () => {
    const specs = [
      op('add', 1, 0),
      op('add', 2, 0, { process: 1 }),
      op('read', [1, 2], 10),
      op('read', [2], 30),
    ];
    const result = check(specs);
    expect(result.summary).toBe('2 elements, 1 visible at the end: 1 lost');
    expect(result.anomalies).toEqual([
      {
        type: 'lost',
        message:
          'the last read by process 30 at 0.04 s lacks element 1, which was added by process 0 at 0.01 s',
        steps: [
          'Operation 0, the add of it, completed at 0.005 s, so 1 was in the set from then on.',
          'Operation 4 is the latest read that shows it; it began at 0.010 s.',
          'The latest read, operation 6, began at 0.030 s, and does not show it. Elements are never removed.',
        ],
        mismatch: {
          subject: "the result of process 30's read (op 6)",
          expected: { kind: 'elements', present: [1] },
          observed: { kind: 'elements', absent: [1], size: 1 },
        },
        ops: [0, 4, 6],
        edges: [
          {
            from: 0,
            to: 6,
            type: 'realtime',
            why: 'operation 0 completed at 0.005 s, before operation 6 began at 0.030 s',
          },
          { from: 6, to: 0, type: 'rw', why: 'operation 6 does not show 1' },
        ],
        detail: { element: 1, lostLatencyMs: 5 },
      },
    ]);
    expect(result.stats).toMatchObject({ lost: 1, lostLatencyMs: { max: 5 } });
    expect(check([op('add', 1, 0), op('read', [], 10)]).anomalies[0]!.message).toBe(
      'the last read by process 10 at 0.015 s lacks element 1, which was added by process 0 at 0.005 s',
    );
  });

  it('reports how long an element was stale, which is invalid in a linearizable set', () => {
    const specs = [op('add', 1, 0), op('read', [], 20), op('read', [1], 30), op('read', [1], 40)];
    const result = check(specs);
    expect(result).toMatchObject({
      valid: true,
      summary: '1 element, 1 visible at the end, 1 of them only after up to 15 ms',
      stats: { stable: 1, stale: 1, stableLatencyMs: { p50: 15, max: 15 } },
    });
    const strict = check(specs, { linearizable: true });
    expect(strict.anomalies).toMatchObject([
      {
        type: 'stale',
        message:
          'a read by process 20 at 0.03 s lacks element 1, which was added by process 0 at 0.01 s, ' +
          'before that read began',
        ops: [0, 2],
        rulesOut: ['linearizable'],
        detail: { element: 1, staleMs: 15 },
      },
    ]);
  });

  it.each([
    ['n1', 'began; no later read on n2 was checked, so its final state is unknown'],
    ['n2', 'before that read began'],
  ])('after a stale read on n2 and a complete one on %s, the message ends with "%s"', (node, ending) => {
    const specs = [op('add', 1, 0), op('read', [], 20, { node: 'n2' }), op('read', [1], 40, { node })];
    expect(check(specs, { linearizable: true }).anomalies).toMatchObject([
      { type: 'stale', message: expect.stringMatching(`${ending}$`) },
    ]);
  });

  it('says that a missing element came back only after it was added again', () => {
    const witness = (againMs: number) => {
      const specs = [op('add', 1, 0), op('read', [], 20), op('read', [1], 40), op('read', [1], 60)];
      return check([...specs, op('add', 1, againMs)], { linearizable: true }).anomalies[0];
    };
    expect(witness(30).message).toMatch(/; it came back only after it was added again$/);
    expect(witness(30).steps.slice(2)).toEqual([
      'Operation 4, which began at 0.03 s, added it again.',
      expect.stringContaining('may have been lost'),
    ]);
    for (const againMs of [10, 50]) expect(witness(againMs).steps.at(-1)).toContain('still existed');
  });

  it('treats an element as known from its first read, whatever the outcome of its add', () => {
    const specs = [op('add', 1, 0, { outcome: 'info' }), op('read', [1], 10), op('read', [], 20)];
    const { anomalies } = check(specs);
    expect(anomalies).toMatchObject([{ type: 'lost', ops: [2, 4] }]);
    expect(anomalies[0]!.message).toMatch(
      /^the last read .* lacks element 1, which was read by process 10 at 0\.01 s/,
    );
    expect(check([specs[0]!, specs[2]!])).toMatchObject({ valid: 'unknown' });
  });

  it('infers nothing from a read concurrent with the add', () => {
    const beside = [op('add', 1, 0, { toMs: 50 }), op('read', [], 10)];
    expect(check(beside)).toMatchObject({
      valid: 'unknown',
      summary: 'no read shows an element: 1 element, 0 visible at the end',
      stats: { neverRead: 1 },
    });
    const shown = [op('add', 2, 0, { process: 9 }), op('read', [2], 10)];
    const more = check([...shown, beside[0]!]);
    expect(more.summary).toBe('2 elements, 1 visible at the end; 1 more not covered by a later read');
    expect(check([...beside, op('read', [1], 60)], { linearizable: true }).valid).toBe(true);
  });

  it('is invalid when any read contains an unexpected or duplicate element', () => {
    const result = check([
      op('add', 1, 0),
      op('read', [1, 9], 10),
      op('read', [1, 1, 1, 9], 20),
      op('read', [1], 30),
    ]);
    expect(result.anomalies.map(({ type, message, ops }) => [type, message, ops])).toEqual([
      ['unexpected', 'a read by process 10 at 0.01 s has element 9, but no operation tried to add it', [2]],
      [
        'duplicated',
        'element 1 appears 3 times in a read by process 20 at 0.03 s, although clients added it only once',
        [0, 4],
      ],
    ]);
    expect(result.stats!.anomalies).toEqual({ unexpected: 1, duplicated: 1 });
  });

  it('checks each key independently', () => {
    const specs = [
      op('add', 1, 0, { key: 'a' }),
      op('add', 1, 10, { key: 'b' }),
      op('read', [1], 20, { key: 'a' }),
      op('read', [], 30, { key: 'b' }),
    ];
    expect(check(specs).anomalies).toMatchObject([{ type: 'lost', key: 'b', ops: [2, 6] }]);
    expect(check(specs).anomalies[0]!.message).toMatch(/^key b: .* added by process 10/);
  });

  it('is unknown when nothing was read', () => {
    expect(check([op('add', 1, 0)]).summary).toBe('no read succeeded, so there is nothing to check');
    expect(check([op('read', 7, 0)]).summary).toBe('operation 0, a read, returned 7, which is not a list');
    const unordered = contextOf({ realtime: false });
    expect(setFull().check(historyOf([op('add', 1, 0), op('read', [1], 10)]), unordered).valid).toBe(
      'unknown',
    );
  });

  it('agrees with a check of every read and element', () => expectAgreement(fuzz, { runs: 300 }));

  it('is suggested when reads return lists of added elements', () => {
    expect(plugin.suggest!(historyOf([op('add', 1, 0), op('read', [1], 10)]))).toEqual({});
    expect(plugin.suggest!(historyOf([op('add', 1, 0), op('read', 1, 10)]))).toBeUndefined();
    expect(() => plugin.create({ linearizable: 'yes' })).toThrow(BadInputError);
    expect(plugin.create({ linearizable: true }).name).toBe('set-full');
  });
});

it('calls an element stale, and not lost, if a run was cut short with its last read under a fault', () => {
  const history = historyOf([
    { process: 0, f: 'add', value: 1, fromMs: 0, toMs: 1 },
    { process: 1, f: 'read', output: [], fromMs: 10, toMs: 11 },
  ]);
  const typesOf = (isCutShort, untilMs) =>
    setFull({ linearizable: true })
      .check(history, contextOf({ isCutShort, faults: [faultOf(2, untilMs)] }))
      .anomalies.map(({ type }) => type);
  expect([typesOf(true, 20), typesOf(true, 5), typesOf(false, 20)]).toEqual([['stale'], ['lost'], ['lost']]);
});
