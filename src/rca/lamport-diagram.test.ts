import { expect, it } from 'vitest';
import type { FaultRecord } from '../core/faults/faults.ts';
import { History } from '../core/history/history.ts';
import type { NodeEvent } from '../core/node-event.ts';
import { type DiagramInput, diagramOf } from './lamport-diagram.ts';

const NODES = ['n1', 'n2'];
const history = History.of([
  { type: 'invoke', process: 3, f: 'write', key: 1, value: 7, timeNs: 2e6 },
  { type: 'invoke', process: 'nemesis', f: 'kill', value: { nodes: ['n2'], target: 'leader' }, timeNs: 4e6 },
  { type: 'info', process: 'nemesis', f: 'kill', value: { nodes: ['n2'] }, timeNs: 4e6 },
  { type: 'ok', process: 3, f: 'write', key: 1, value: 7, timeNs: 6e6 },
]);
const quiet: DiagramInput = { history, lines: [], messages: [], events: [], faults: [], witness: [] };
const vote = { kind: 'vote', term: 2, granted: true, entries: [], pre: false };
const sentAt = (number: number, sentNs: number, arrivesNs: number | null = sentNs + 1) => {
  return { number, from: 'n2', to: 'n1', sentNs, arrivesNs, message: vote };
};

it('lists events in time order, and non-decisive messages only at the highest zoom level', () => {
  const lines = [{ node: 'n1', timeNs: 5e6, text: 'leads' }];
  const messages = [sentAt(8, 1e6, null), sentAt(9, 3e6)];
  const { lanes, rows, leftOut } = diagramOf({ ...quiet, lines, messages }, NODES, messages.slice(1));
  expect(lanes).toEqual(['process 3', 'n1', 'n2']);
  expect(leftOut).toBe(0);
  expect(rows.map(({ kind, detail, text }) => `${detail} ${kind}: ${text}`)).toEqual([
    'all message: vote term 2, granted true',
    'outline operation: write key 1 7',
    'steps message: vote term 2, granted true',
    'outline fault: kill {"target":"leader"}',
    'steps said: leads',
    'outline result: ok 7',
  ]);
  expect(rows.filter(({ isStopped }) => isStopped)).toEqual([rows[0]]);
});

it('marks the nodes that are under a fault or down, and the last sync before a crash', () => {
  const events: NodeEvent[] = [
    { kind: 'started', node: 'n2', timeNs: 0 },
    { kind: 'synced', file: 'old', node: 'n2', timeNs: 1e6 },
    { kind: 'synced', file: 'log', node: 'n2', timeNs: 3e6 },
    { kind: 'killed', node: 'n2', timeNs: 4.5e6 },
    { kind: 'lost-writes', bytes: 12, node: 'n2', timeNs: 4.5e6 },
    { kind: 'started', node: 'n2', timeNs: 7e6 },
  ];
  const faults = [{ nodes: ['n2'], atMs: 4, untilMs: 5 } as unknown as FaultRecord];
  const { rows } = diagramOf({ ...quiet, events, faults }, NODES, []);
  const shown = rows.filter(({ detail }) => detail !== 'all');
  expect(shown.map(({ text, hit = [], down = [] }) => [text.slice(0, 14), `${hit}`, `${down}`])).toEqual([
    ['write key 1 7', '', ''],
    ['has synced log', '', ''],
    ['kill {"target"', 'n2', ''],
    ['is killed', 'n2', 'n2'],
    ['loses 12 unsyn', 'n2', 'n2'],
    ['ok 7', '', 'n2'],
    ['starts', '', ''],
  ]);
});

it('marks both ends of an operation of the witness', () => {
  const { rows } = diagramOf({ ...quiet, witness: [0] }, NODES, []);
  expect(rows.map(({ isWitness }) => isWitness)).toEqual([true, undefined, true]);
});

it('keeps the end of a long run, where the witness is', () => {
  const messages = Array.from({ length: 900 }, (_, number) => sentAt(number, number * 1e3));
  const { rows, leftOut, leftOutOfAll } = diagramOf({ ...quiet, messages }, NODES, messages.slice(0, 200));
  expect(rows.at(-1)!.text).toBe('ok 7');
  expect(leftOut + rows.filter(({ detail }) => detail !== 'all').length).toBe(203);
  expect(leftOutOfAll! + rows.length).toBe(903);
  expect(rows.length).toBeLessThan(500);
});
