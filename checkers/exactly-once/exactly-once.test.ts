import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckContext, type CheckResult } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { exactlyOnce } from './index.ts';
import fuzz from './testing/exactly-once.fuzz.ts';

function check(specs: readonly OpSpec[], context: Partial<CheckContext> = {}): CheckResult {
  return exactlyOnce().check(historyOf(specs), contextOf(context));
}

const submit = (id: unknown, fromMs: number, more: Partial<OpSpec> = {}): OpSpec => ({
  process: 0,
  f: 'submit',
  value: id,
  fromMs,
  toMs: fromMs + 5,
  ...more,
});
const effects = (output: unknown, fromMs: number, more: Partial<OpSpec> = {}): OpSpec => ({
  process: 9,
  f: 'effects',
  output,
  fromMs,
  toMs: fromMs + 5,
  ...more,
});

describe('exactly-once', () => {
  it('counts repeated effects if they are allowed, and still finds a lost one', () => {
    const checkLedger = (ledger) =>
      plugin
        .create({ duplicates: true })
        .check(historyOf([submit(1, 0), submit(2, 10), effects(ledger, 20)]), contextOf());
    expect(checkLedger([1, 2, 2])).toMatchObject({ valid: true, stats: { duplicates: 1 } });
    expect(checkLedger([2, 2]).anomalies.map(({ type }) => type)).toEqual(['lost-effect']);
  });

  it('is valid when each acknowledged id took effect once, and the others at most once', () => {
    const specs = [
      submit('a', 0),
      submit('b', 10, { process: 1, outcome: 'info' }),
      submit('c', 10, { process: 2, outcome: 'info' }),
      submit({ id: 'd', amount: 3 }, 10, { outcome: 'fail' }),
      submit({ id: 'd', amount: 3 }, 20),
      effects(['a', ['b', 1], ['c', 0], { id: 'd', token: 4 }], 30),
    ];
    const result = check(specs);
    expect(result).toMatchObject({ valid: true, stats: { submitted: 4, acknowledged: 2, recovered: 1 } });
    expect(result.summary).toBe(
      '2 submissions acknowledged: each took effect once; of 2 more that may have taken effect, 1 did',
    );
  });

  it('finds acknowledged submissions that were lost', () => {
    const result = check([submit('a', 0), submit('b', 10), effects(['b'], 20)]);
    expect(result.valid).toBe(false);
    expect(result.anomalies).toHaveLength(1);
    expect(result.anomalies[0]).toMatchObject({
      type: 'lost-effect',
      message: 'request "a" was acknowledged at 0.01 s but never took effect',
      ops: [0, 4],
      detail: { id: 'a', effects: 0 },
    });
  });

  it('finds duplicate effects, also of indeterminate submissions', () => {
    const specs = [submit(1, 0), submit(2, 10, { outcome: 'info' }), effects([1, 2, [2, 1]], 20)];
    expect(check(specs).anomalies).toMatchObject([
      {
        type: 'duplicated-effect',
        message: 'request #2 took effect twice; it was submitted only once, at 0.01 s',
        ops: [2, 4],
      },
    ]);
    expect(check([submit(1, 0), effects([{ id: 1, count: 3 }], 20)]).anomalies[0]!.detail).toEqual({
      id: 1,
      effects: 3,
    });
  });

  it('finds effects of failed submissions', () => {
    const specs = [submit(1, 0), submit(2, 10, { outcome: 'fail' }), effects([1, 2], 20)];
    expect(check(specs).anomalies).toMatchObject([
      {
        type: 'aborted-effect',
        message: 'request #2 was reported as failed at 0.01 s but still took effect',
        ops: [2, 4],
      },
    ]);
    // Another attempt may have done it.
    expect(check([...specs, submit(2, 12, { process: 3, outcome: 'info' })]).valid).toBe(true);
  });

  it('finds effects that were never submitted', () => {
    expect(check([submit(1, 0), effects([1, 7], 20)]).anomalies).toMatchObject([
      {
        type: 'unexpected-effect',
        message: 'request #7 had taken effect by 0.03 s, although no client had submitted it',
        ops: [2],
      },
    ]);
    const early = [submit(1, 0), effects([1, 7], 20), submit(7, 30), effects([1, 7], 40)];
    expect(check(early).anomalies[0]).toMatchObject({ type: 'unexpected-effect', ops: [2, 4] });
    expect(check(early, { realtime: false }).valid).toBe('unknown');
  });

  it('finds effects made under an expired lease', () => {
    const entry = (id: number, token: number, resource?: string) => ({ id, token, resource });
    const specs = (...entries: unknown[]) => [submit(1, 0), submit(2, 10), effects(entries, 20)];
    expect(check(specs(entry(1, 7, 'disk'), entry(2, 6, 'disk'))).anomalies).toMatchObject([
      {
        type: 'stale-effect',
        message:
          'request #2 took effect with the outdated fencing token 6, after token 7 had been accepted ' +
          'for "disk"',
        ops: [0, 2, 4],
      },
    ]);
    expect(check(specs(entry(1, 7, 'disk'), entry(2, 7, 'disk'))).valid).toBe(true);
    expect(check(specs(entry(1, 7, 'disk'), entry(2, 6, 'tape'))).valid).toBe(true);
    expect(check(specs(entry(1, 7), entry(2, 6))).valid).toBe(true);
  });

  it('checks each key independently', () => {
    const specs = [submit(1, 0, { key: 'x' }), effects([1], 20, { key: 'x' }), submit(1, 30, { key: 'y' })];
    expect(check(specs).summary).toBe('key y: no read of the effects succeeded');
    const wrong = check([...specs, effects([], 40, { key: 'y' })]);
    expect(wrong.anomalies[0]).toMatchObject({ key: 'y' });
    expect(wrong.anomalies[0]!.message).toMatch(/^key y: /);
  });

  it('is unknown when the last ledger read is too early or missing', () => {
    expect(check([submit(1, 0), effects([], 3)]).summary).toBe(
      'the last read of the effects, operation 1, began too early to determine the outcome of 1 submission',
    );
    expect(check([submit(1, 0)]).summary).toBe('no read of the effects succeeded');
    expect(check([submit(1, 0), effects([], 20, { outcome: 'info' })]).valid).toBe('unknown');
    expect(check([submit(1, 0, { outcome: 'info' }), effects([], 20)]).valid).toBe('unknown');
    expect(check([submit(1, 0), effects([1], 20)], { realtime: false }).valid).toBe('unknown');
  });

  it('is unknown for malformed values', () => {
    expect(check([submit(null, 0)]).summary).toBe(
      'operation 0, a submit, takes null, which is not an id: a string, a number, or an object with an id',
    );
    expect(check([submit(1, 0), effects(7, 10)]).summary).toBe(
      'operation 2, an effects, returned 7, which is not a list of effects',
    );
    for (const entry of [[1], [1, -1], { id: 1, token: 'x' }, null, [[1, 2]]]) {
      expect(check([submit(1, 0), effects([entry], 10)]).valid).toBe('unknown');
    }
  });

  it('is suggested for submissions and effects', () => {
    expect(plugin.suggest!(historyOf([submit(1, 0), effects([1], 10)]))).toEqual({});
    expect(plugin.suggest!(historyOf([submit(1, 0)]))).toBeUndefined();
    expect(() => plugin.create({ strict: true })).toThrow(BadInputError);
  });

  it('agrees with the definition', () => expectAgreement(fuzz, { runs: 500 }));
});
