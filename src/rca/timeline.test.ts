import { describe, expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import { templatesOf } from './log-templates.ts';
import { timelineOf } from './timeline.ts';

const history = History.of([
  { type: 'invoke', process: 1, f: 'write', key: 1, value: 7, timeNs: 9e9 },
  { type: 'ok', process: 1, f: 'write', key: 1, value: 7, timeNs: 9.1e9 },
  { type: 'invoke', process: 2, f: 'read', key: 1, value: null, timeNs: 9.2e9 },
  { type: 'ok', process: 2, node: 'n3', f: 'read', key: 1, value: null, timeNs: 9.3e9 },
  { type: 'invoke', process: 2, f: 'read', key: 2, value: null, timeNs: 12e9 },
]);
const NO_RERUNS = { failing: [], passing: [] };
const fault = { nemesis: 'kill', f: 'kill', nodes: ['n1'], effectCount: 1, evidence: {} };
const faults = [
  { ...fault, atMs: 1000, untilMs: 2000 },
  { ...fault, atMs: 6000, untilMs: 9250 },
];
const logs = [1, 8, 11].map((s) => ({
  node: 'n2',
  timeNs: s * 1e9,
  text: s === 8 ? '{"t":8,"name":"leads","term":2}' : `line of ${s} s`,
}));

it('lists the operations of an anomaly, and the faults and log lines around them', () => {
  const anomaly = { type: 'nonlinearizable', message: '', ops: [0, 2] };
  const rows = timelineOf({ history, logs, faults }, anomaly, NO_RERUNS);
  expect(rows.map(({ text }) => text)).toEqual([
    'kill',
    'leads term 2',
    'write 7 on key 1',
    'ok 7',
    'read key 1 at n3',
    'end of the kill fault',
    'ok null',
  ]);
});

it('uses the time of an anomaly without operations', () => {
  const anomaly = { type: 'node-exit', message: '', ops: [], atNs: 1.5e9 };
  const rows = timelineOf({ history, logs, faults }, anomaly, NO_RERUNS);
  expect(rows.map(({ text }) => text)).toEqual(['kill', '(2 times) line of 1 s', 'end of the kill fault']);
});

it.each([
  ['isolated node', ['n1'], ['n1']],
  ['nodes that a bridge separates', ['n2'], ['n1', 'n3']],
])('shows a partition on the %s', (_, nodes, lanes) => {
  const partition = { ...faults[1], nemesis: 'partition', nodes, links: [['n3', 'n1']] };
  const rows = timelineOf({ history, logs: [], faults: [partition] }, { ops: [], atNs: 7e9 }, NO_RERUNS);
  expect(rows.map((row) => row.lanes)).toEqual([lanes, lanes]);
});

it('names a heal by its operation', () => {
  const power = { ...faults[1], nemesis: 'power', f: 'cut-power', healedBy: 'restore-power' };
  const rows = timelineOf({ history, logs: [], faults: [power] }, { ops: [], atNs: 7e9 }, NO_RERUNS);
  expect(rows.map(({ text }) => text)).toEqual(['cut-power', 'restore-power']);
});

it.each([
  [true, 8000],
  [false, 8250],
])('ends a partition before its heal waits for nodes; simulated: %s', (isSimulated, healedMs) => {
  const cut = { nemesis: 'partition', f: 'cut', healedBy: 'join', evidence: { startupMs: 1000 } };
  const heal = (type, timeNs) => ({ process: 'nemesis', type, f: 'join', value: {}, timeNs });
  const [invocation, completion] = [...history].map(({ index: _, ...op }) => op);
  const waited = History.of([heal('invoke', 8e9), invocation, completion, heal('info', 9.25e9)]);
  const run = { history: waited, logs: [], faults: [{ ...faults[1], ...cut }], isSimulated };
  expect(timelineOf(run, { ops: [1] }, NO_RERUNS).map(({ text, atMs, hit }) => [text, atMs, hit])).toEqual([
    ['cut', 6000, ['n1']],
    ['join', healedMs, undefined],
    ['write 7 on key 1', 9000, undefined],
    ['ok 7', 9100, undefined],
  ]);
});

describe('log lines', () => {
  const anomaly = { type: 'nonlinearizable', message: '', ops: [0, 2] };
  const linesOf = (...texts: string[]) => texts.map((text, i) => ({ node: 'n1', timeNs: 8e9 + i, text }));
  const polls = [1, 2, 3, 4].map((port) => `connection from 10.0.0.1:${port}`);
  const logs = linesOf(
    ...polls,
    '77:M 1 Jan 2026 10:00:00.123 lost leader 3fa9c2e1',
    'checkpoint 7',
    'slow disk',
  );
  const shown = (others: Parameters<typeof timelineOf>[2]) =>
    timelineOf({ history, logs, faults: [] }, anomaly, others).flatMap(({ kind, text }) =>
      kind === 'said' ? text : [],
    );

  it('are those that no passing run has and most failing runs do, whatever their numbers', () => {
    const passing = [templatesOf(linesOf('connection from 10.9.9.9:5', 'checkpoint 12'))];
    const failing = templatesOf(linesOf('9:M 2 Jan 2026 11:11:11.999 lost leader abcdefab'));
    expect(shown({ passing, failing: [failing, failing] })).toEqual(['lost leader 3fa9c2e1']);
  });

  it('are the rare ones if no run passed, so that polling is omitted', () => {
    expect(shown(NO_RERUNS)).toEqual(['lost leader 3fa9c2e1', 'checkpoint 7', 'slow disk']);
  });
});

it.each([
  [
    ['Error: reset', 'Abort: lost', '    at f (a.js:1) {', '  args: [', '  ],', '}', 'exited {"code":1}'],
    ['Error: reset', 'Abort: lost', 'exited code 1'],
  ],
  [
    ['job failed', 'Traceback:', '  File "a.py"', '    run()', '    ^^^^^', 'KeyError: id'],
    ['job failed', 'KeyError: id'],
  ],
  [['  Ready', '', '  Home', '  Help'], ['  Ready']],
  [
    ['voted', 'elected', 'serving'],
    ['voted', 'elected', 'serving'],
  ],
])('shows the telling lines of %j, which a node logged at one instant', (texts, expected) => {
  const logs = texts.map((text) => ({ node: 'n1', timeNs: 1e9, text }));
  const anomaly = { type: 'node-exit', message: '', ops: [], atNs: 1e9 };
  const rows = timelineOf({ history, logs, faults: [] }, anomaly, NO_RERUNS);
  expect(rows.map(({ text }) => text)).toEqual(expected);
});

it('prefers what a former leader logged as it stepped down to what it, or every node, logs anyway', () => {
  const line = (node, s, text) => ({ node, timeNs: s * 1e9, text });
  const logs = [
    line('n1', 0, 'flushing old data'),
    line('n1', 2, 'health check'),
    ...['n1', 'n2'].map((node) => line(node, 7.5, 'peer is down')),
    line('n2', 7.6, 'promoted'),
    ...['health check', 'turning into a replica', 'flushing old data'].map((text) => line('n1', 9.2, text)),
  ];
  const lostTerm = { node: 'n1', fromMs: 1000, lastSeenMs: 9150, untilMs: 9250 };
  const said = (others) =>
    timelineOf({ history, logs, faults: [], lostTerm }, { ops: [0, 2] }, others).flatMap(
      ({ kind, text, isKey }) => (kind === 'said' ? `${isKey ? '! ' : ''}${text}` : []),
    );
  const key = ['! turning into a replica', '! flushing old data'];
  expect(said(NO_RERUNS)).toEqual(['promoted', ...key]);
  expect(said({ failing: [], passing: [templatesOf(logs)] })).toEqual(key);
});
