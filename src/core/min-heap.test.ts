import { expect, it } from 'vitest';
import { MinHeap } from './min-heap.ts';

it('pops in order after a refill and pushes, at every size', () => {
  for (let size = 0; size < 40; size++) {
    const items = Array.from({ length: size }, (_, i) => (i * 17 + size) % 23);
    const heap = new MinHeap((a, b) => a > b);
    heap.refill(items.slice(0, size >> 1));
    for (const item of items.slice(size >> 1)) heap.push(item);
    expect(items.map(() => heap.pop())).toEqual(items.toSorted((a, b) => b - a));
    expect([heap.size, heap.first]).toEqual([0, undefined]);
  }
});
