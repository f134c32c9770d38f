import fc from 'fast-check';
import { expect, it } from 'vitest';
import { contextOf, historyOf, type Told } from '../testing/history.ts';
import { sharedLoads } from './index.ts';

interface Draft {
  readonly fromMs: number;
  readonly lastsMs: number;
  readonly load: number;
  readonly node?: string;
  readonly value?: number;
}

function readsOf(drafts: readonly Draft[]): Told[] {
  return drafts.map(({ fromMs, lastsMs, load, node = 'n1', value = 1 }, process) => {
    const gave = { value, node, load };
    return { process, f: 'read', key: 1, gave, fromMs, toMs: fromMs + lastsMs };
  });
}

const check = (drafts: readonly Draft[], loadsMax = 2) =>
  sharedLoads({ loadsMax }).check(historyOf(readsOf(drafts)), contextOf());

it('passes reads that share a load, and says how many needed none', () => {
  const result = check(Array.from({ length: 10 }, (_, i) => ({ fromMs: i, lastsMs: 20, load: 7 })));
  expect(result).toMatchObject({ valid: true, summary: '10 reads from 1 load', stats: { sharedRatio: 0.9 } });
});

it('finds reads that load the same for themselves, and names them', () => {
  const result = check([5, 6, 7].map((load, i) => ({ fromMs: i, lastsMs: 20, load })));
  expect(result.valid).toBe(false);
  expect(result.anomalies[0]).toMatchObject({ type: 'stampede', ops: [0, 1, 2] });
});

it('finds a cache that keeps nothing, and lets one be that keeps little, or not for long', () => {
  const inTurn = (gapMs: number, loadOf: (i: number) => number) =>
    check(Array.from({ length: 40 }, (_, i) => ({ fromMs: i * gapMs, lastsMs: 2, load: loadOf(i) })));
  expect(inTurn(10, (i) => i).anomalies).toMatchObject([{ type: 'nothing-kept' }]);
  expect(inTurn(10, (i) => Math.min(i, 38)).valid).toBe(true);
  expect(inTurn(500, (i) => i).valid).toBe(true);
});

it('lets nodes load for themselves, and what has changed be loaded again', () => {
  const at = { fromMs: 0, lastsMs: 20 };
  expect(check([1, 2, 3].map((load) => ({ ...at, load, node: `n${load}` }))).valid).toBe(true);
  expect(check([1, 2, 3].map((load) => ({ ...at, load, value: load }))).valid).toBe(true);
});

it('counts no reads that took long: they may have loaded at any time', () => {
  const drafts = [5, 6, 7].map((load, i) => ({ fromMs: i, lastsMs: i === 0 ? 2000 : 20, load }));
  expect(check(drafts)).toMatchObject({ valid: true, stats: { loads: 3 } });
});

it('does not judge reads that do not say where they come from', () => {
  const history = historyOf([{ process: 0, f: 'read', gave: 4, fromMs: 0, toMs: 1 }]);
  expect(sharedLoads().check(history, contextOf())).toMatchObject({ valid: 'unknown' });
});

it('agrees with a look at every moment', () => {
  const draft = fc.record({ fromMs: fc.nat(12), lastsMs: fc.integer({ min: 1, max: 8 }), load: fc.nat(4) });
  fc.assert(
    fc.property(fc.array(draft, { minLength: 1, maxLength: 9 }), (drafts) => {
      const loadsAt = (ms: number) => {
        const open = drafts.filter(({ fromMs, lastsMs }) => fromMs <= ms && ms <= fromMs + lastsMs);
        return new Set(open.map(({ load }) => load)).size;
      };
      const most = Math.max(...drafts.map(({ fromMs }) => loadsAt(fromMs)));
      expect(check(drafts).valid).toBe(most <= 2);
    }),
  );
});
