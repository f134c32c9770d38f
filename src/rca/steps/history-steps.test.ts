import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { HistorySteps } from './history-steps.ts';

it.each([
  [{ nodes: ['n1'], delayMs: 5 }, 'delayMs: 5'],
  ['leader', 'value: leader'],
  [['n1', 'n2'], 'value: [n1, n2]'],
  [0, 'value: 0'],
  [null, ''],
])('a fault shows its value %j whole', (value, body) => {
  const history = History.of([
    { index: 0, timeNs: 0, type: 'invoke', process: 'nemesis', f: 'evict', value },
  ]);
  const rest = { nodes: [], witness: new Set(), faults: [{ f: 'evict' }], messages: [], writes: [] };
  expect(new HistorySteps({ history, orders: [0], ...rest }).steps()).toMatchObject([
    { title: 'evict', body },
  ]);
});

it('a heal names only the nodes that are on the links of its fault', () => {
  const nodes = ['n1', 'n2'];
  const op = (f, value) => ({ timeNs: 0, type: 'invoke', process: 'nemesis', f, value });
  const start = op('start-packet', { nodes, links: [['n3', 'n2']] });
  const history = History.of([start, { ...start, type: 'info' }, op('stop-packet', { nodes })]);
  const rest = {
    nodes,
    witness: new Set(),
    faults: [{ f: start.f, healedBy: 'stop-packet' }],
    messages: [],
    writes: [],
  };
  expect(new HistorySteps({ history, orders: [0, 1, 2], ...rest }).steps()[1].lanes).toEqual(['n2']);
});

it.each([
  ['n1', 2, ['n1 sent this response at 0.001 s, before it went down']],
  ['n2', 2, []],
  ['n1', 5, []],
])('a result says if its sender went down while it was in flight: %s at step %i', (node, order, notes) => {
  const history = History.of(
    ['invoke', 'ok'].map((type) => ({ timeNs: 0, type, process: 0, f: 'add', value: 1 })),
  );
  const messages = [
    { from: 'n1', to: 'client', operation: 0, order: 1, timeNs: 1e6, received: { order: 3 } },
  ];
  const rest = { nodes: ['n1', 'n2'], witness: new Set(), stops: [{ order, lanes: [node] }] };
  expect(new HistorySteps({ history, orders: [0, 4], messages, ...rest }).steps()[1].notes).toEqual(notes);
});

it.each([
  ['add', 0, true, true],
  ['add', 0, false, false],
  ['add', 9, true, true],
  ['read', 9, true, false],
])(
  '%s (op 0) during an unsynced write of op %i, power failure %s: note %s',
  (f, operation, precedesPowerLoss, isNoted) => {
    const history = History.of(
      ['invoke', 'ok'].map((type) => ({ timeNs: 0, type, process: 0, f, value: 1 })),
    );
    const request = {
      from: 'client',
      to: 'n1',
      operation: 0,
      received: { order: 1 },
      response: { order: 3 },
    };
    const writes = [{ node: 'n1', path: 'log', order: 2, operation, precedesPowerLoss }];
    const rest = { nodes: ['n1'], witness: new Set([0]), stops: [], messages: [request, request], writes };
    expect(new HistorySteps({ history, orders: [0, 4], ...rest }).steps()[1].notes).toEqual(
      isNoted ? ['n1 responded before its write to log was synced'] : [],
    );
  },
);

it.each([
  [0, ['n1 received nothing from other nodes between this request and its response']],
  [15, []],
])("a result considers all polls of its operation: a peer's message at step %i", (order, notes) => {
  const history = History.of(['invoke', 'ok'].map((type) => ({ timeNs: 0, type, process: 0, f: 'read' })));
  const sent = (from, at) => ({ from, to: 'n1', order: at, received: { order: at + 1 } });
  const polls = [10, 20].map((at) => ({ ...sent('client', at), operation: 0, response: { order: at + 2 } }));
  const rest = { nodes: ['n1', 'n2'], witness: new Set([0]), stops: [], writes: [] };
  const messages = [...polls, sent('n2', order)];
  expect(new HistorySteps({ history, orders: [9, 30], messages, ...rest }).steps()[1].notes).toEqual(notes);
});

it("an operation that polls another node than its client's own is shown with that node", () => {
  const history = History.of(
    ['invoke', 'ok'].map((type) => ({ timeNs: 0, type, process: 0, f: 'read', node: 'api' })),
  );
  const messages = [1, 2].map((order) => ({ from: 'client', to: 'db', operation: 0, order }));
  const rest = { nodes: ['api', 'db'], witness: new Set(), stops: [] };
  const steps = new HistorySteps({ history, orders: [0, 3], messages, ...rest }).steps();
  expect(steps.map(({ lanes }) => lanes.join(' → '))).toEqual(['process 0 → db', 'db → process 0']);
});
