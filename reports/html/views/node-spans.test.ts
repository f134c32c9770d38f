import { expect, it } from 'vitest';
import { nodeSpansOf } from './node-spans.ts';

const fault = (atMs: number, untilMs: number, evidence: Record<string, unknown>) => ({
  nemesis: 'any',
  f: 'any',
  nodes: ['n1'],
  atMs,
  untilMs,
  effectCount: 1,
  evidence,
});

const spansOf = (...faults: ReturnType<typeof fault>[]) =>
  nodeSpansOf({ logs: [], faults, endMs: 100 }).map(({ label, fromMs, untilMs }) => [label, fromMs, untilMs]);

it('a node is not down while it waits for a crash point', () => {
  expect(spansOf(fault(1, 9, { crashed: [], crashedLate: ['n1'] }))).toEqual([]);
  expect(spansOf(fault(1, 9, { crashed: ['n1'] }))).toEqual([['crashed at some point', 1, 9]]);
});

it('a pause or an outage ends when another fault restarts or kills the node', () => {
  const pause = fault(2, 20, { paused: ['n1'] });
  expect(spansOf(pause, fault(1, 9, { crashed: [], crashedLate: ['n1'] }))).toEqual([['paused', 2, 9]]);
  expect(spansOf(pause, fault(5, 30, { killed: ['n1'] }), fault(6, 8, { cut: [], started: ['n1'] }))).toEqual(
    [
      ['paused', 2, 5],
      ['down', 5, 8],
      ['down', 6, 8],
    ],
  );
});
