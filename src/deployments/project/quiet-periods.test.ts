import { expect, it, onTestFinished, vi } from 'vitest';
import { QuietPeriods } from './quiet-periods.ts';

it('heals after the fault in flight, and admits none until the longest period is over', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const quiet = new QuietPeriods();
  const events: string[] = [];
  const fault = async () => {
    await new Promise((resolve) => setTimeout(resolve, 100));
    return events.push('fault');
  };
  const all = [quiet.inject(fault), ...[5, 1].map((s) => quiet.request(s, async () => events.push('heal')))];
  expect(await quiet.inject(fault)).toBeNull();
  await vi.advanceTimersByTimeAsync(5000);
  await Promise.all(all);
  expect(events).toEqual(['fault', 'heal', 'heal']);
  expect(await quiet.inject(async () => 1)).toBeNull();
  await vi.advanceTimersByTimeAsync(200);
  expect(await quiet.inject(async () => 1)).toBe(1);
});

it('reports each fault that it withholds', async () => {
  const onWithheld = vi.fn();
  const quiet = new QuietPeriods(onWithheld);
  await quiet.inject(async () => 1);
  await quiet.request(1000, async () => {});
  await quiet.inject(async () => 1);
  expect(onWithheld).toHaveBeenCalledOnce();
});
