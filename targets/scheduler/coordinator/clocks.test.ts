import { expect, it } from 'vitest';
import { Clocks } from './clocks.ts';

it.each([
  [[100, 9000], null],
  [[100, 9000, 8000], 100],
  [[100, 9000, 8000, 101, 102], 102],
  [[100, 1, 2, 101, 102], 100],
])('tolerates two wrong clocks of five: %j', (times, expected) => {
  const clocks = new Clocks({ nodes: 5, freshMs: 1, monotonic: () => 0 });
  for (const [node, nowMs] of times.entries()) clocks.record(node, nowMs);
  expect(clocks.nowMs()).toBe(expected);
});
