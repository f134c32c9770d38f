import { expect, it } from 'vitest';
import { History, type NewOp } from '../index.ts';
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

/** The history has the heal of each fault. */
function spansOf(...faults: ReturnType<typeof fault>[]) {
  const heals = faults
    .toSorted((a, b) => a.untilMs - b.untilMs)
    .flatMap(({ untilMs, evidence }): NewOp[] => {
      const heal = { process: 'nemesis', f: 'heal', timeNs: untilMs * 1e6 } as const;
      return [
        { ...heal, type: 'invoke', value: null },
        { ...heal, type: 'info', value: { effect: { evidence } } },
      ];
    });
  const spans = nodeSpansOf({ history: History.of(heals), logs: [], faults, endMs: 100 });
  return spans.map(({ label, fromMs, untilMs }) => [label, fromMs, untilMs]);
}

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
    ],
  );
});

it('a node runs on after its disk was corrupted, and cannot be paused while it is down', () => {
  expect(spansOf(fault(1, 9, { damaged: { n1: {} } }), fault(2, 3, { paused: [] }))).toEqual([]);
});

it('a leader that exits by itself leads no longer', () => {
  const logs = [{ node: 'n1', timeNs: 1e6, text: 'became-leader {"term":2}' }];
  const spans = nodeSpansOf({
    history: new History(),
    logs,
    faults: [],
    exits: [{ node: 'n1', atMs: 7 }],
    endMs: 100,
  });
  expect(spans.map(({ label, untilMs }) => [label, untilMs])).toEqual([
    ['leader term 2', 7],
    ['down', 100],
  ]);
});

/** The heal begins at 2 ms, and takes until 50 ms. */
const slowRestart = {
  history: History.of([
    { process: 'nemesis', f: 'start', type: 'invoke', timeNs: 2e6, value: null },
    {
      process: 'nemesis',
      f: 'start',
      type: 'info',
      timeNs: 50e6,
      value: { effect: { evidence: { started: ['n1'] } } },
    },
  ]),
  logs: [{ node: 'n1', timeNs: 45e6, text: 'became-leader {"term":2}' }],
  faults: [fault(1, 50, { killed: ['n1'] })],
  endMs: 100,
};

it('without a record of outages, a node is down until its restart is complete', () => {
  expect(nodeSpansOf(slowRestart)[0]).toMatchObject({ kind: 'down', fromMs: 1, untilMs: 50 });
});

it('a node is down exactly while its process was not running, also if no fault ended it', () => {
  const outages = [
    { node: 'n1', fromMs: 1.5, untilMs: 40 },
    { node: 'n1', fromMs: 70, untilMs: null },
  ];
  expect(nodeSpansOf({ ...slowRestart, outages })).toMatchObject([
    { kind: 'down', fromMs: 1.5, untilMs: 40 },
    { kind: 'leader', fromMs: 45, untilMs: 70 },
    { kind: 'down', fromMs: 70, untilMs: 100 },
  ]);
});
