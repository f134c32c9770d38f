import { expect, it } from 'vitest';
import { historyOf } from '../../checkers/testing/history.ts';
import view from './anomalies/revisions.ts';

it('marks a write that a backup has at an earlier revision than the acknowledged one', () => {
  const output = { revision: 1, items: [[1, 4, 242]] };
  const history = historyOf([
    { process: 0, f: 'write', value: [[4, 242]], output: 2, fromMs: 0, toMs: 1 },
    { process: 1, f: 'backup', output, fromMs: 2, toMs: 3 },
  ]);
  const anomaly = { type: 'split-history', message: '', ops: [0, 2], detail: { op: 2 } };
  const [row] = view.explain({ anomaly, history }).pictures[0].rows;
  expect(row.map(({ text }) => text)).toEqual(['2', '4', '242', '242 (revision 1)', 'different revision']);
});
