import { expect, it } from 'vitest';
import type { FaultRecord } from '../core/faults/faults.ts';
import { History } from '../core/history/history.ts';
import type { MessageEvent } from '../core/message-event.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';
import { messageDiagram } from './message-diagram.ts';

const history = History.of([
  { type: 'invoke', process: 0, f: 'broadcast', value: 7, timeNs: 10e6 },
  { type: 'ok', process: 0, f: 'broadcast', value: 7, timeNs: 12e6, node: 'n0' },
]);
const PARTITION = { nemesis: 'partition', nodes: ['n2'], atMs: 15, untilMs: 50 } as unknown as FaultRecord;

/** Sender, receiver, body, and the times of the send and the receipts in milliseconds. */
const MESSAGES = [
  ['n0', 'n1', 'earlier', 5, 6],
  ['c0', 'n0', 'request', 10, 11],
  ['n0', 'n1', 'first hop', 11, 20, 21],
  ['n1', 'n2', 'before n1 knows', 13, 14],
  ['n1', 'n2', 'second hop', 22],
  ['n0', 'n1', 'same link again', 30, 31],
] as const;
const EVENTS = MESSAGES.flatMap(([at, to, body, sentMs, ...arrivals], id): MessageEvent[] => [
  { id, at, to, body, timeNs: sentMs * 1e6 },
  ...arrivals.map((ms) => ({ id, at: to, timeNs: ms * 1e6 })),
]).sort((a, b) => a.timeNs - b.timeNs);

function diagramOf(fields: Partial<Anomaly>, faults = [PARTITION]) {
  return messageDiagram({
    history,
    faults,
    nodes: ['n0', 'n1', 'n2', 'n3'],
    anomaly: { type: 'lost', message: '', ops: [], ...fields },
    read: (isWanted) => EVENTS.filter(({ timeNs, id }) => isWanted(timeNs, id)),
  });
}

it('follows an operation from node to node, to the message that a fault dropped', () => {
  const { lanes, rows } = diagramOf({ ops: [0] })!;
  expect(lanes).toEqual(['process 0', 'n0', 'n1', 'n2']);
  expect(rows).toMatchObject([
    { kind: 'operation', text: 'broadcast 7' },
    { lanes: ['n0', 'n1'], text: 'first hop (delivered twice)', arrivesMs: 20 },
    { kind: 'result', node: 'n0' },
    { text: 'partition of n2' },
    { text: 'second hop', isStopped: true, hit: ['n2'] },
    { text: 'partition healed' },
  ]);
});

it('marks every node for a fault of the whole network, as the other diagrams do', () => {
  const { rows } = diagramOf({ ops: [0] }, [{ ...PARTITION, nodes: [] }])!;
  expect(rows.find(({ text }) => text === 'second hop')!.hit).toEqual(['n0', 'n1', 'n2']);
  expect(rows.at(-1)!.hit).toBeUndefined();
});

it('shows the last messages of a node that failed', () => {
  const { rows } = diagramOf({ atNs: 12e6, detail: { node: 'n0' } })!;
  expect(rows.map(({ lanes }) => lanes.join('>'))).toEqual(['n0>n1', 'process 0>n0', 'n0>n1']);
});

it('is null for an anomaly without operations or a time', () => expect(diagramOf({})).toBeNull());
