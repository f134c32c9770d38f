import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { Activity } from './activity.ts';

it('the gaps of a system that responds in batches are no outages, but a far longer one is', () => {
  const [history, processes] = [new History(), Array.from({ length: 100 }, (_, i) => i)];
  const activity = new Activity(history, ['n1'], processes.length);
  let nowNs = 0;
  const outagesAfter = (...batchesS: number[]): number => {
    const before = activity.outages.length;
    for (const batchS of batchesS)
      for (const type of ['invoke', 'ok']) {
        if (type === 'ok') nowNs += batchS * 1e9;
        for (const process of processes)
          history.append({ type, process, f: 'write', value: 1, timeNs: nowNs });
      }
    return activity.refresh().outages.length - before;
  };
  outagesAfter(0.8, 0.8);
  expect(outagesAfter(0.8, 0.9, 0.8)).toBe(0);
  expect(outagesAfter(5, 5)).toBe(2);
  expect(activity.recoveryNsMax).toBe(5e9);
});
