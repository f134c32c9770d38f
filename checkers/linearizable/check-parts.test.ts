import { describe, expect, it } from 'vitest';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type Line, lines, type OpSpec } from '../testing/history.ts';
import plugin, { linearizable } from './index.ts';
import fuzz from './testing/verdict.fuzz.ts';

describe('checking the parts of a history', () => {
  it('agrees with the reference, whichever procedure decides', () => expectAgreement(fuzz, { runs: 1000 }));

  it('reports which procedure decided, and can be limited to the search', () => {
    const stale: readonly Line[] = [
      [1, 'write 1', 0, 10],
      [2, 'write 2', 20, 30],
      [3, 'read 1', 40, 50],
    ];
    const checked = (...[list, fast]: [readonly Line[], boolean?]) =>
      linearizable({ model: 'register', ...(fast === undefined ? {} : { fast }) }).check(
        historyOf(lines(list)),
        contextOf(),
      );
    const fast = checked(stale);
    const searched = checked(stale, false);
    expect(fast.stats).toMatchObject({ procedures: { 'register-zones': 1 }, steps: 0 });
    expect(searched.stats).toMatchObject({ procedures: { search: 1 } });
    expect(fast.anomalies).toEqual(searched.anomalies);
    expect(fast.anomalies[0]!.message).toBe(
      "process 3 read 1 at 0.05 s, but process 2's write of 2 had completed at 0.03 s, " +
        "before process 3's read began, and no write of 1 came after it",
    );
    const twice = checked([...stale, [4, 'write 1', 60, 70]]);
    expect(twice).toMatchObject({ valid: false, stats: { procedures: { search: 1 } } });
    const created = plugin.create({ model: 'register', fast: false });
    expect(created.check(historyOf(lines(stale)), contextOf()).stats).toEqual(searched.stats);
  });

  it('splits off only the elements of a set that are invalid or undecided', () => {
    const checked = (list: readonly OpSpec[]) =>
      linearizable({ model: 'set' }).check(historyOf(list), contextOf());
    const on = (f: string, value: number, fromMs: number, output: unknown = value): OpSpec => {
      return { process: fromMs, f, value, output, fromMs, toMs: fromMs + 5 };
    };
    const right = [on('add', 1, 0), on('add', 2, 10), on('contains', 1, 20, true)];
    expect(checked(right).stats).toMatchObject({ parts: 1, procedures: { set: 1 } });
    const wrong = checked([...right, on('add', 3, 30), on('contains', 2, 40, false)]);
    expect(wrong.stats).toMatchObject({ parts: 2, procedures: { set: 2 } });
    expect(wrong.anomalies[0]!.ops).toEqual([2, 8]);
    const twice = checked([...right, on('add', 3, 30), on('add', 2, 40)]);
    expect(twice).toMatchObject({ valid: true, stats: { parts: 2, procedures: { set: 1, search: 1 } } });
  });

  it('blames two reads of a counter, however many increments precede them', () => {
    const added = Array.from({ length: 4000 }, (_, i) => ({ process: 1, f: 'add', value: 1, ...span(i) }));
    const reads = [4000, 3999].map((output, i) => ({ process: 2, f: 'read', output, ...span(4000 + i / 4) }));
    const history = historyOf([...added, ...reads]);
    const { anomalies } = linearizable({ model: 'counter' }).check(history, contextOf());
    expect(anomalies[0]!.message).toBe(
      "process 2 read 3999 at 40.004 s, but process 2's read of 4000 had completed at 40.001 s, " +
        "before process 2's read began",
    );
    expect(anomalies[0]!.detail).toMatchObject({ minimal: true });
  });

  it('reports how many increments prove a total too small, and lists the last ones', () => {
    const added = Array.from({ length: 4000 }, (_, i) => ({ process: 1, f: 'add', value: 1, ...span(i) }));
    const history = historyOf([...added, { process: 2, f: 'read', output: 2999, ...span(4000) }]);
    const { anomalies } = linearizable({ model: 'counter' }).check(history, contextOf());
    const [{ message, steps, ops, detail }] = anomalies as [(typeof anomalies)[0]];
    expect(message).toBe(
      "process 2 read 2999 at 40.001 s, but 3000 increments had completed before process 2's read began",
    );
    expect(steps).toContain('It takes all 3001 operations to show that; the last 100 are listed.');
    expect(ops).toHaveLength(100);
    expect(detail).toMatchObject({ minimal: true, size: 3001 });
  });
});

function span(i: number) {
  return { fromMs: 10 * i, toMs: 10 * i + 1 };
}
