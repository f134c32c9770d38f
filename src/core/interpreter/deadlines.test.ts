import { expect, it } from 'vitest';
import { Deadlines } from './deadlines.ts';

it('finds the earliest deadline if some operations have a longer timeout', () => {
  const deadlines = new Deadlines();
  const all = [5, 30, 6, 31, 7].map((deadlineNs) => ({ deadlineNs, isOpen: true }));
  for (const open of all.slice(0, 4)) deadlines.push(open);
  all[3].isOpen = false;
  deadlines.push(all[4]);
  const order = [];
  for (let open = deadlines.first(); open !== undefined; open = deadlines.first()) {
    order.push(open.deadlineNs);
    open.isOpen = false;
  }
  expect(order).toEqual([5, 6, 7, 30]);
});
