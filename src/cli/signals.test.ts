import { expect, it, onTestFinished, vi } from 'vitest';
import { withoutEchoes } from './signals.ts';

it('takes a signal that arrives twice at once for one', () => {
  const now = vi.spyOn(performance, 'now');
  onTestFinished(() => now.mockRestore());
  const handled = [];
  const onSignal = withoutEchoes(() => handled.push(performance.now()));
  for (const atMs of [0, 1, 300, 301]) {
    now.mockReturnValue(atMs);
    onSignal();
  }
  expect(handled).toEqual([0, 300]);
});
