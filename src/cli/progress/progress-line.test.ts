import { expect, it, onTestFinished, vi } from 'vitest';
import { ProgressLine } from './progress-line.ts';

it('prints to a log ever more rarely, but at least once a minute', () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => vi.useRealTimers());
  const timesS = [];
  const terminal = { isLive: false, live() {}, note: () => timesS.push(Date.now() / 1000) };
  const line = new ProgressLine(terminal, () => 'running');
  vi.advanceTimersByTime(600_000);
  line.end();
  expect(timesS.slice(0, 3)).toEqual([5, 10, 15]);
  expect(timesS.length).toBeLessThan(25);
  expect(Math.max(...timesS.map((each, i) => each - (timesS[i - 1] ?? 0)))).toBe(60);
});
