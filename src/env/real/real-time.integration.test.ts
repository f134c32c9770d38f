import { expect, test } from 'vitest';
import { RealTime } from './real-time.ts';

test('a wake is never early, and only the latest request counts', async () => {
  const time = new RealTime();
  const woken: number[] = [];
  const dueNs = time.nowNs() + 5e6;
  time.wakeAt(dueNs - 4e6, () => woken.push(-1));
  time.wakeAt(dueNs, () => woken.push(time.nowNs()));
  await time.runUntil(() => woken.length > 0);
  expect(woken.length).toBe(1);
  expect(woken[0]).toBeGreaterThanOrEqual(dueNs);
});

test('a due wake fires soon but asynchronously; Infinity cancels it', async () => {
  const time = new RealTime();
  let isWoken = false;
  time.wakeAt(0, () => {
    isWoken = true;
  });
  expect(isWoken).toBe(false);
  await time.runUntil(() => isWoken);
  let count = 0;
  time.wakeAt(0, () => count++);
  time.wakeAt(Number.POSITIVE_INFINITY, () => count++);
  await new Promise((resolve) => setTimeout(resolve, 5));
  expect(count).toBe(0);
});

test('runUntil returns at once if the condition holds, and otherwise polls it', async () => {
  const time = new RealTime();
  await time.runUntil(() => true);
  let isDone = false;
  setTimeout(() => {
    isDone = true;
  }, 5);
  await time.runUntil(() => isDone);
});

test('an error in a wake, the condition or a held promise ends the wait', async () => {
  const throwing = () => {
    throw new Error('on purpose');
  };
  const inWake = new RealTime();
  inWake.wakeAt(0, throwing);
  await expect(inWake.runUntil(() => false)).rejects.toThrow('on purpose');
  await expect(new RealTime().runUntil(throwing)).rejects.toThrow('on purpose');
  const held = new RealTime();
  held.hold(Promise.reject(new Error('held')));
  await expect(held.runUntil(() => false)).rejects.toThrow('held');
});

test('a failure before the wait is not lost', async () => {
  const time = new RealTime();
  time.fail(new Error('early'));
  await expect(time.runUntil(() => false)).rejects.toThrow('early');
});
