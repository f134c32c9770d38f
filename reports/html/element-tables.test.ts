import { expect, it } from 'vitest';
import { History, type NewOp } from '../../src/index.ts';
import { elementTables } from './element-tables.ts';
import type { Evidence } from './explained.ts';

/** An add, a read that the witness does not need, and one that lacks the element; two seconds apart. */
function rowAfter(between: readonly number[]): string {
  const ops = [
    ['add', 7],
    ['read', between],
    ['read', []],
  ] as const;
  const history = History.of(
    ops.flatMap(([f, value], i): NewOp[] => [
      { type: 'invoke', process: 0, f, value: f === 'add' ? value : null, timeNs: 2e9 * i },
      { type: 'ok', process: 0, f, value, timeNs: 2e9 * i + 1e9 },
    ]),
  );
  const anomaly = { type: 'lost', message: '', ops: [0, 4], detail: { element: 7 } };
  return JSON.stringify(
    elementTables({ anomaly, check: { anomalies: [] }, history } as unknown as Evidence, 'element'),
  );
}

it('a lost element is "never seen" only if no read contains it', () => {
  expect(rowAfter([])).toContain('never');
  expect(rowAfter([7])).not.toContain('never');
  expect(rowAfter([7])).toContain('read at 2.000');
});
