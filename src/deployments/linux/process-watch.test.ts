import { afterEach, expect, it, vi } from 'vitest';
import { OutageLog } from '../../core/outage.ts';
import { watchProcesses } from './process-watch.ts';

afterEach(() => vi.useRealTimers());

it('records the outages of a kill and of a restart policy, but neither a pause nor the teardown', () => {
  vi.useFakeTimers({ now: 0 });
  const node = { id: 'n1', view: { id: 'n1', state: 'up', role: 'unknown' }, hasDied: false };
  const log = new OutageLog();
  const end = watchProcesses([node], { nowNs: () => Date.now() * 1e6 }, (event) => log.add(event));
  const hold = (state, hasDied = false) => {
    node.view.state = state;
    node.hasDied = hasDied;
    vi.advanceTimersByTime(100);
  };
  for (const state of ['paused', 'down', 'up']) hold(state);
  hold('up', true);
  hold('up');
  end();
  hold('down');
  expect(log.before(1000)).toEqual([
    { node: 'n1', fromMs: 105, untilMs: 205 },
    { node: 'n1', fromMs: 305, untilMs: 405 },
  ]);
});
