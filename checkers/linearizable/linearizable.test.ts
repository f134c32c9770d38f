import { describe, expect, it } from 'vitest';
import type { Anomaly, CheckResult } from '../../src/index.ts';
import type { Model } from '../lib/models/model.ts';
import { contextOf, historyOf, type Line, lines, type OpSpec } from '../testing/history.ts';
import plugin, { linearizable } from './index.ts';

function check(list: readonly Line[], options: { model?: string; failObserves?: boolean } = {}): CheckResult {
  const { model = 'cas-register', ...rest } = options;
  return linearizable({ model, ...rest }).check(historyOf(lines(list)), contextOf());
}

/** The only anomaly, with its operations as the test wrote them. */
function anomalyOf(list: readonly Line[], options: { model?: string; failObserves?: boolean } = {}) {
  const result = check(list, options);
  expect(result.valid).toBe(false);
  expect(result.anomalies).toHaveLength(1);
  const anomaly = result.anomalies[0] as Anomaly & { detail: { shape: string; minimal: boolean } };
  expect(anomaly.type).toBe('nonlinearizable');
  expect(anomaly.detail.minimal).toBe(true);
  const history = historyOf(lines(list));
  const ops = anomaly.ops.map((index) => `${history.processAt(index)} ${history.fAt(index)}`);
  return { ...anomaly, specs: ops };
}

describe('linearizable', () => {
  it('accepts operations that overlap in any order that explains them', () => {
    const result = check([
      [1, 'write 1', 0, 100],
      [2, 'write 2', 0, 100],
      [3, 'read 2', 10, 20],
      [4, 'read 1', 30, 40],
    ]);
    expect(result.valid).toBe(true);
    expect(result.summary).toBe('1 key with 4 operations is linearizable');
  });

  it('counts keys and operations, failed ones too', () => {
    const keys = [1, 2].flatMap((key) =>
      lines(
        [
          [key, 'write 1', 0, 10],
          [key, 'write 2', 20, 30, 'fail'],
          [key, 'read 1', 40, 50],
        ],
        key,
      ),
    );
    const result = linearizable({ model: 'register' }).check(historyOf(keys), contextOf());
    expect(result.summary).toBe('2 keys with 6 operations are linearizable');
  });

  it('explains a stale read with values, processes and times', () => {
    const anomaly = anomalyOf([
      [3, 'write 4', 0, 10],
      [5, 'read 4', 11, 12],
      [7, 'write 6', 20, 30],
      [12, 'read 4', 40, 50],
      [9, 'read 6', 60, 70],
    ]);
    expect(anomaly.message).toBe(
      "process 12 read 4 at 0.05 s, but process 7's write of 6 had completed at 0.03 s, " +
        "before process 12's read began, and no write of 4 came after it",
    );
    expect(anomaly.specs).toEqual(['3 write', '7 write', '12 read']);
    expect(anomaly.steps).toContain(
      "6 was seen later, by process 9's read of 6, so that value was missing only temporarily.",
    );
  });

  it.each([
    ['began later', [[8, 'write 6', 55, 58]], undefined],
    ['was pending', [[8, 'write 6', 25, 65]], undefined],
    ['began after that read', [[8, 'write 6', 80, 90]], 'hidden'],
    ['had completed before', [[8, 'write 6', 12, 15]], 'hidden'],
  ])('says whether a value has reappeared, if another write of it %s', (_, other, fate) => {
    const { detail, steps } = anomalyOf([
      [3, 'write 4', 0, 10],
      [7, 'write 6', 20, 30],
      [12, 'read 4', 40, 50],
      [9, 'read 6', 60, 70],
      ...other,
    ]);
    expect([detail.fate, steps.join().includes('only temporarily')]).toEqual([fate, fate === 'hidden']);
  });

  it('explains a lost write, after which only the first value is read', () => {
    const anomaly = anomalyOf([
      [1, 'write 5', 0, 10],
      [2, 'read null', 20, 30],
      [2, 'read null', 40, 50],
    ]);
    expect(anomaly.message).toContain(
      "process 2 read null at 0.03 s, but process 1's write of 5 had completed at 0.01 s",
    );
    expect(anomaly.message).toContain('nothing could set the state to null after it');
    expect(anomaly.steps).toContain(
      "No operation that began after the end of process 2's read saw 5: it looks lost.",
    );
    expect(anomaly.specs).toEqual(['1 write', '2 read']);
  });

  it('explains a value that was never written, failed, or was written later', () => {
    const never = anomalyOf([
      [1, 'write 5', 0, 10],
      [2, 'read 9', 20, 30],
    ]);
    expect(never.message).toBe('process 2 read 9 at 0.03 s, but no operation ever set 9');
    expect(never.specs).toEqual(['2 read']);
    const failed = anomalyOf([
      [1, 'write 9', 0, 10, 'fail'],
      [2, 'read 9', 20, 30],
    ]);
    expect(failed.message).toBe(
      "process 2 read 9 at 0.03 s, but nothing had set 9: process 1's write of 9 had failed, at 0.01 s",
    );
    expect([never.failedOps, failed.failedOps, failed.ops]).toEqual([undefined, [0], [2]]);
    const later = anomalyOf([
      [2, 'read 9', 20, 30],
      [1, 'write 9', 40, 50],
    ]);
    expect(later.message).toContain("nothing had set 9 by then: process 1's write of 9 began only at 0.04 s");
  });

  it('explains a cas that succeeded on a value that was not there', () => {
    const anomaly = anomalyOf([
      [1, 'write 1', 0, 10],
      [2, 'write 2', 20, 30],
      [3, 'cas 1 5', 40, 50],
      [4, 'read 5', 60, 70],
    ]);
    expect(anomaly.message).toContain('process 3 changed 1 to 5 at 0.05 s');
    expect(anomaly.message).toContain(
      "process 2's write of 2 had completed at 0.03 s, before process 3's cas began",
    );
  });

  it('explains two concurrent cas operations that consume the same value', () => {
    const anomaly = anomalyOf([
      [1, 'write 1', 0, 10],
      [2, 'cas 1 2', 20, 40],
      [3, 'cas 1 3', 20, 45],
    ]);
    expect(anomaly.message).toBe(
      "process 2's cas from 1 to 2 and process 3's cas from 1 to 3 each consumed 1, but it was set " +
        "at most once: process 1's write of 1",
    );
    // The write is no part of the contradiction: even if it may come at any time, it comes once.
    expect(anomaly.specs).toEqual(['2 cas', '3 cas']);
  });

  it('explains a write that took effect twice', () => {
    const anomaly = anomalyOf([
      [1, 'write 6', 0, 200],
      [9, 'read 6', 10, 20],
      [7, 'write 7', 30, 40],
      [9, 'read 7', 45, 48],
      [12, 'read 6', 50, 60],
    ]);
    expect(anomaly.message).toBe(
      "process 12 read 6 at 0.06 s, but process 7's write of 7 had completed at 0.04 s, and every " +
        'operation that could restore 6 had already taken effect',
    );
    expect(anomaly.specs).toEqual(['9 read', '7 write', '12 read']);
  });

  it('explains why a pending cas cannot have restored the value', () => {
    const anomaly = anomalyOf([
      [1, 'write 1', 0, 10],
      [2, 'cas 8 1', 5, 15, 'info'],
      [3, 'write 2', 20, 30],
      [4, 'read 1', 40, 50],
    ]);
    expect(anomaly.message).toContain('nothing could set the state to 1 after it');
    expect(anomaly.steps).toContain(
      "process 2's cas from 8 to 1 was still pending, but nothing could set what it needs.",
    );
  });

  it('names a cas that raced with a write, and does not call the write lost', () => {
    const anomaly = anomalyOf([
      [1, 'write 1', 0, 10],
      [1, 'write 2', 20, 40],
      [2, 'cas 1 3', 25, 35],
      [2, 'read 3', 50, 60],
      [2, 'read 3', 70, 80],
    ]);
    expect(anomaly.specs).toEqual(expect.arrayContaining(['1 write', '2 cas', '2 read']));
    expect(anomaly.detail).toMatchObject({ unable: [3] });
    expect(anomaly.steps.join()).not.toMatch(/lost|hidden/);
  });

  it('counts how often a value reappeared', () => {
    const anomaly = anomalyOf([
      [1, 'write 1', 0, 100],
      [2, 'write 2', 0, 100],
      [3, 'write 1', 0, 100],
      [4, 'write 2', 0, 100],
      [5, 'read 1', 10, 11],
      [5, 'read 2', 12, 13],
      [5, 'read 1', 14, 15],
      [5, 'read 2', 16, 17],
      [5, 'read 1', 18, 19],
    ]);
    expect(anomaly.message).toContain('every operation that could restore 1 had already taken effect');
    expect(anomaly.steps.filter((step) => step.includes('shows that it was 1'))).toHaveLength(2);
    expect(anomaly.specs).toHaveLength(5);
  });

  it('lists the operations when no simple argument applies', () => {
    // Both cas could bring back 1, but the second one finds no 5.
    const anomaly = anomalyOf([
      [1, 'write 5', 0, 5],
      [3, 'cas 5 2', 10, 20],
      [4, 'write 5', 0, 25, 'info'],
      [5, 'cas 5 1', 0, 25, 'info'],
      [6, 'cas 5 1', 0, 25, 'info'],
      [7, 'write 9', 0, 25, 'info'],
      [8, 'read 1', 30, 40],
      [8, 'read 9', 50, 60],
      [8, 'read 1', 70, 80],
    ]);
    expect(anomaly.detail.shape).toBe('contradiction');
    expect(anomaly.message).toBe(
      "process 8 read 1 at 0.08 s, which is impossible in any order with process 3's cas from 5 to " +
        "2, process 8's read of 1 and process 8's read of 9",
    );
    expect(anomaly.steps!.at(-1)).toMatch(
      /^The longest valid linearization is .* the state is then 9, where /,
    );
  });

  it('lets an indeterminate operation take effect at any later time, once, or never', () => {
    const late: Line[] = [
      [1, 'write 1', 0, 10],
      [2, 'write 2', 20, 30, 'info'],
      [3, 'read 1', 40, 50],
      [4, 'read 2', 60, 70],
    ];
    expect(check(late).valid).toBe(true);
    expect(check([...late, [5, 'read 2', 80, 90]]).valid).toBe(true);
    expect(check([...late, [5, 'write 3', 80, 90], [6, 'read 2', 95, 99]]).valid).toBe(false);
    expect(
      check([
        [2, 'write 2', 20],
        [3, 'read 2', 40, 50],
      ]).valid,
    ).toBe(true);
  });

  it('treats a failed cas as an observation only if configured to', () => {
    const list: Line[] = [
      [1, 'write 1', 0, 10],
      [2, 'cas 1 5', 20, 30, 'fail'],
    ];
    expect(check(list).valid).toBe('unknown');
    const anomaly = anomalyOf(list, { failObserves: true });
    expect(anomaly.message).toContain('process 2 was told that the value is not 1 at 0.03 s');
  });

  it('checks locks', () => {
    const list: Line[] = [
      [1, 'acquire', 0, 10],
      [1, 'release', 20, 30],
      [1, 'acquire', 40, 50],
      [2, 'acquire', 60, 70],
    ];
    expect(check(list.slice(0, 3), { model: 'mutex' }).valid).toBe(true);
    const anomaly = anomalyOf(list, { model: 'mutex' });
    expect(anomaly.message).toBe(
      "process 2 acquired the lock at 0.07 s, but process 1's acquire had completed at 0.05 s, " +
        "before process 2's acquire began, and no release came after it",
    );
  });

  it('names the key, and reports the earliest failing key first', () => {
    const stale: Line[] = [
      [1, 'write 1', 0, 10],
      [1, 'write 2', 20, 30],
      [1, 'read 1', 40, 50],
    ];
    const later = stale.map(([, what, fromMs, toMs]): Line => [2, what, fromMs + 100, toMs! + 100]);
    const fine: Line[] = [[3, 'write 1', 0, 10]];
    const history = historyOf([...lines(later, 'b'), ...lines(stale, 'a'), ...lines(fine, 'c')]);
    const result = linearizable({ model: 'register' }).check(history, contextOf());
    expect(result.summary).toBe('2 of 3 keys with 7 operations are not linearizable');
    expect(result.anomalies.map((anomaly) => anomaly.key)).toEqual(['a', 'b']);
    expect(result.anomalies[0]!.message).toMatch(/^key a: process 1 read 1/);
  });

  it('is unknown when nothing succeeded, the steps run out, or the model does not apply', () => {
    const nothing = check([
      [1, 'write 1', 0, 10, 'info'],
      [2, 'read 1', 20],
    ]);
    expect(nothing.valid).toBe('unknown');
    expect(nothing.summary).toContain('no operation succeeded');
    const hard = lines([
      [1, 'write 1', 0, 100],
      [2, 'write 2', 0, 100],
      [3, 'read 2', 10, 20],
      [4, 'read 1', 30, 40],
      [5, 'write 2', 30, 40],
    ]);
    const result = linearizable({ model: 'register' }).check(historyOf(hard), contextOf({ stepsMax: 1 }));
    expect(result.valid).toBe('unknown');
    expect(result.summary).toMatch(
      /ran out of steps on 1 part, of which it explained \d+ % at least, of 1 key with 5 operations$/,
    );
    const mismatched = check([[1, 'cas 1', 0, 10]]);
    expect(mismatched.valid).toBe('unknown');
    expect(mismatched.summary).toBe(
      'the model cas-register does not support operation 0: cas of [1] ' +
        '(expected argument: [expected, next]; expected result: the same)',
    );
  });

  it('is built by name and model, and rejects models that do not exist', () => {
    expect(plugin.create({ model: 'mutex' }).name).toBe('linearizable');
    expect(() => plugin.create({ model: 'regster' })).toThrow(
      /^unknown model "regster"; did you mean "register"\? \(there are: append-list, bank, cas-register, /,
    );
  });

  it('partitions keys by footprint, and blames only operations in the same part', () => {
    const put = (
      process: number,
      key: string,
      text: string,
      fromMs: number,
      more: Partial<OpSpec> = {},
    ): OpSpec => ({
      process,
      f: 'put',
      value: [key, text],
      fromMs,
      toMs: fromMs + 5,
      ...more,
    });
    const get = (process: number, key: string, output: string, fromMs: number): OpSpec => ({
      process,
      f: 'get',
      value: key,
      output,
      fromMs,
      toMs: fromMs + 5,
    });
    const right = [put(0, 'a', 'x', 0), put(1, 'b', 'y', 0), get(2, 'a', 'x', 10), get(3, 'b', 'y', 10)];
    const checked = linearizable({ model: 'kv' }).check(historyOf(right), contextOf());
    expect(checked).toMatchObject({ valid: true, stats: { keys: 2, parts: 2 } });
    const failed = put(5, 'b', 'z', 0, { outcome: 'fail', error: 'unavailable' });
    const wrong = linearizable({ model: 'kv' }).check(
      historyOf([...right, failed, get(4, 'a', 'z', 20)]),
      contextOf(),
    );
    expect(wrong.anomalies[0]!.message).toBe(
      'process 4 got "z" at "a" at 0.03 s, but no operation ever set "z"',
    );
  });

  it('honours the options for nil reads and the initial state', () => {
    const list: readonly Line[] = [
      [1, 'write 1', 0, 10],
      [2, 'read null', 20, 30],
    ];
    const history = historyOf(lines(list));
    expect(linearizable({ model: 'register' }).check(history, contextOf()).valid).toBe(false);
    expect(linearizable({ model: 'register', nilReads: 'unknown' }).check(history, contextOf()).valid).toBe(
      'unknown',
    );
    const zero = historyOf(lines([[1, 'read 0', 0, 10]]));
    expect(linearizable({ model: 'register' }).check(zero, contextOf()).valid).toBe(false);
    expect(linearizable({ model: 'register', init: 0 }).check(zero, contextOf()).valid).toBe(true);
    expect(plugin.create({ model: 'multi-register', init: '{"x":0}' }).name).toBe('linearizable');
    expect(() => plugin.create({ model: 'multi-register', init: true })).toThrow(
      'option "init" of checker linearizable: the model multi-register cannot start with the state true',
    );
    expect(() => plugin.create({ model: 'kv', init: '{' })).toThrow(/is not valid JSON: \{$/);
    expect(() => plugin.create({ nilReads: 'x' })).toThrow(/must be one of initial, unknown/);
  });

  it('is unknown without real-time order', () => {
    const history = historyOf(lines([[1, 'read null', 0, 10]]));
    expect(linearizable({ model: 'register' }).check(history, contextOf({ realtime: false })).valid).toBe(
      'unknown',
    );
  });

  it('checks against a custom model', () => {
    const light: Model = {
      name: 'light',
      summary: 'a light that is toggled, and gives how it is afterwards',
      init: 'off',
      kind: ({ f }) => (f === 'toggle' ? 'strict' : undefined),
      step(state, { output, outcome }) {
        const next = state === 'off' ? 'on' : 'off';
        return outcome === 'ok' && output !== next ? undefined : next;
      },
      describe: ({ output }) => ({ noun: `toggle to ${output}`, did: `toggled it to ${output}` }),
      describeState: String,
    };
    const toggle = (process: number, output: string, fromMs: number): OpSpec => ({
      process,
      f: 'toggle',
      output,
      fromMs,
      toMs: fromMs + 10,
    });
    const checkOps = (...specs: readonly OpSpec[]) =>
      linearizable({ model: light }).check(historyOf(specs), contextOf());
    expect(checkOps(toggle(1, 'off', 0), toggle(2, 'on', 5)).valid).toBe(true);
    const wrong = checkOps(toggle(1, 'off', 0), toggle(2, 'on', 20));
    expect(wrong.anomalies[0]!.message).toBe(
      'process 1 toggled it to off at 0.01 s, which no order of the operations explains',
    );
  });
});
