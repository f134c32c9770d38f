import { expect, it } from 'vitest';
import { withBackground } from './background.ts';

it('accepts `unavailable` for a quota between its deadline and the next tick of the client', () => {
  const ids = [];
  let nowMs = 0;
  // The first draw selects the command-line client, and the second a quota.
  const draws = [false, true];
  const env = {
    nodes: ['n1'],
    settings: { background: 'requests' },
    random: { chance: () => draws.shift() ?? true, int: () => 0, pick: ([first]) => first },
    monotonic: () => nowMs,
    after: () => ({ cancel() {} }),
    send: (_, { items }) => ids.push(...items.map(({ id }) => id)),
  };
  const client = withBackground(() => ({ invoke() {} }))(env, 'n1');
  const rejectAt = (ms) => {
    nowMs = ms;
    client.onMessage('n1', { kind: 'taken', items: [{ id: 1, outcome: 'unavailable', retryMs: 0 }] });
    client.invoke();
  };
  client.invoke();
  rejectAt(2990);
  expect(ids).toEqual([1]);
  rejectAt(3010);
  expect(ids).toEqual([1, 2]);
});
