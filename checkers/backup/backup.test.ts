import { describe, expect, it } from 'vitest';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import { backup } from './index.ts';
import fuzz from './testing/backup.fuzz.ts';

type Step = Pick<OpSpec, 'f' | 'value' | 'output' | 'outcome'> & { readonly process?: number };
type Item = readonly [revision: number, key: number, value: number];

const write = (output: number, ...value: [key: number, value: number][]): Step => ({
  f: 'write',
  value,
  output,
});
const state = (f: 'backup' | 'restore', revision: number, ...items: Item[]): Step => ({
  f,
  output: { revision, items },
});

/** Sequential operations, by one process by default. */
function check(steps: readonly Step[]) {
  const specs = steps.map((step, i): OpSpec => ({ process: 0, ...step, fromMs: 10 * i, toMs: 10 * i + 5 }));
  return backup().check(historyOf(specs), contextOf());
}

const WRITES = [write(1, [0, 10]), write(2, [0, 11], [1, 12])];
const ITEMS: Item[] = [
  [2, 0, 11],
  [2, 1, 12],
];

describe('backup', () => {
  it('accepts consistent backups, and systems restored from them', () => {
    const steps = [
      ...WRITES,
      state('backup', 2, ...ITEMS),
      write(3, [0, 13]),
      state('restore', 2, ...ITEMS.toReversed()),
      // A new history starts.
      write(3, [0, 14]),
      state('restore', 2, ...ITEMS),
    ];
    expect(check(steps)).toMatchObject({
      valid: true,
      summary: '1 backup of 4 changes, 2 restores: all are complete and consistent',
    });
  });

  it.each<[type: string, steps: Step[], ops: number[], says: string]>([
    ['stale-state', [state('backup', 1, [1, 0, 10])], [2, 4], 'had seen revision 2 before it began'],
    ['wrong-state', [state('backup', 2, ITEMS[0]!)], [2, 4], 'with nothing in key 1'],
    [
      'phantom-change',
      [state('backup', 3, ...ITEMS, [3, 2, 14]), write(3, [2, 14])],
      [4],
      'which had not been written',
    ],
    ['split-history', [state('backup', 3, [3, 0, 11], [3, 1, 12])], [2, 4], 'at revision 3, but operation 2'],
    ['revision-order', [state('backup', 4, ...ITEMS), write(3, [3, 15])], [4, 6], 'had seen revision 4'],
    [
      'wrong-restore',
      [state('backup', 2, ...ITEMS), state('restore', 2, ITEMS[0]!)],
      [4, 6],
      'shows nothing in key 1',
    ],
    ['wrong-restore', [{ ...state('restore', 0), process: 1 }], [4], 'has no backup'],
  ])('finds %s', (type, steps, ops, text) => {
    const { valid, anomalies } = check([...WRITES, ...steps]);
    expect(valid).toBe(false);
    const found = anomalies.find((anomaly) => anomaly.type === type);
    expect(found).toMatchObject({ ops });
    expect(found!.message).toContain(text);
  });

  it('lets only indeterminate operations take effect after a restore', () => {
    const late: Step = { ...write(3, [0, 20]), outcome: 'info', process: 1 };
    const checkOps = (...items: Item[]) =>
      check([...WRITES, late, state('backup', 2, ...ITEMS), state('restore', 3, ...items)]).valid;
    expect(checkOps([3, 0, 20], ITEMS[1]!)).toBe(true);
    expect(checkOps([3, 0, 21], ITEMS[1]!)).toBe(false);
    expect(checkOps(ITEMS[0]!)).toBe(false);
  });

  it('skips a restore that may overlap another restore', () => {
    const two = [ITEMS[0]!, ITEMS[1]!].map((item, process): OpSpec[] => [
      { process, fromMs: 30 + process, toMs: 40, ...state('backup', 2, ...ITEMS) },
      { process, fromMs: 50 + process, toMs: 60, ...state('restore', 2, item) },
    ]);
    const writes = WRITES.map(
      (step, i): OpSpec => ({ process: 2, ...step, fromMs: 10 * i, toMs: 10 * i + 5 }),
    );
    const specs = [...writes, ...two.flat()].toSorted((a, b) => a.fromMs - b.fromMs);
    expect(backup().check(historyOf(specs), contextOf()).valid).toBe(true);
  });

  it('is unknown when no backup was taken', () => {
    expect(check(WRITES)).toMatchObject({ valid: 'unknown' });
  });

  it('agrees with the definition', () => expectAgreement(fuzz, { runs: 500 }));
});
