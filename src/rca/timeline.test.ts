import { expect, it } from 'vitest';
import { History } from '../core/history.ts';
import { timelineOf } from './timeline.ts';

const history = History.of([
  { type: 'invoke', process: 1, f: 'write', key: 1, value: 7, timeNs: 9e9 },
  { type: 'ok', process: 1, f: 'write', key: 1, value: 7, timeNs: 9.1e9 },
  { type: 'invoke', process: 2, f: 'read', key: 1, value: null, timeNs: 9.2e9 },
  { type: 'ok', process: 2, f: 'read', key: 1, value: null, timeNs: 9.3e9 },
  { type: 'invoke', process: 2, f: 'read', key: 2, value: null, timeNs: 12e9 },
]);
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
  const rows = timelineOf({ history, logs, faults }, anomaly);
  expect(rows.map(({ text }) => text)).toEqual([
    'kill',
    'leads {"term":2}',
    'write key 1 7',
    'ok 7',
    'read key 1',
    'end of kill',
    'ok null',
  ]);
});

it('uses the time of an anomaly without operations', () => {
  const anomaly = { type: 'node-exit', message: '', ops: [], atNs: 1.5e9 };
  const rows = timelineOf({ history, logs, faults }, anomaly);
  expect(rows.map(({ text }) => text)).toEqual(['kill', 'line of 1 s', 'end of kill']);
});
