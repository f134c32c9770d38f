import { expect, it } from 'vitest';
import { withRepeatsFolded } from './repeats.ts';

/** Each message is `[milliseconds, body, more fields]`. Returns the bodies that stay, with their counts. */
function folded(messages) {
  const steps = messages.map(([atMs, body, more], order) => {
    return {
      kind: 'message',
      order,
      atMs,
      lanes: ['n1', 'n2'],
      title: '',
      body,
      notes: [],
      stack: [],
      ...more,
    };
  });
  return withRepeatsFolded(steps, ({ operation }) => operation !== undefined)
    .filter(({ isRoutine }) => !isRoutine)
    .map(({ body, repeats }) => `${body} ×${1 + (repeats?.count ?? 0)}`);
}

it('ignores the counter of a heartbeat, but not a change of its term', () => {
  const beats = Array.from({ length: 10 }, (_, i) => [100 * i, `beat ${i} term ${i < 6 ? 1 : 2}`]);
  expect(folded(beats)).toEqual(['beat 0 term 1 ×6', 'beat 6 term 2 ×4']);
});

it('keeps each of a few irregular elections', () => {
  expect(folded([0, 450, 1200, 1700, 2500].map((atMs, i) => [atMs, `vote ${i}`]))).toHaveLength(5);
});

it('keeps a repetition that is lost, that gets another response, or that an operation has caused', () => {
  const lost = (s) => ({ notes: [`dropped; closed at ${s}.000 s`] });
  const more = [{}, {}, lost(1), lost(2), {}, { operation: 4 }, { laterResponse: '500' }];
  expect(folded(more.map((each, i) => [i, 'ping', each]))).toEqual([
    'ping ×2',
    'ping ×2',
    'ping ×1',
    'ping ×1',
    'ping ×1',
  ]);
});

it('folds a response with its request', () => {
  const exchange = (order) => [
    [order, 'ping', { laterResponse: 'pong' }],
    [order + 1, 'pong', { requestOrder: order }],
  ];
  expect(folded([...exchange(0), ...exchange(2)])).toEqual(['ping ×2', 'pong ×1']);
});

it('folds a log line only if it is frequent', () => {
  const lines = (count) => Array.from({ length: count }, (_, i) => [i, 'failover', { kind: 'log' }]);
  expect([folded(lines(2)), folded(lines(9))]).toEqual([['failover ×1', 'failover ×1'], ['failover ×9']]);
});
