import { expect, it } from 'vitest';
import { diagramOfSteps } from './steps/diagram.ts';

const NODES = ['n1', 'n2'];
const step = (atMs, kind, lanes, title, more = {}) => ({ atMs, kind, lanes, title, ...more });
const vote = (atMs, more) => step(atMs, 'message', ['n2', 'n1'], 'vote', { body: 'term 2', ...more });
const write = step(2, 'operation', ['process 3', 'n1'], 'write 7', { isWitness: true });
const ok = step(6, 'result', ['n1', 'process 3'], 'write 7: ok', { isWitness: true });

it('shows a folded message only at the highest zoom level, unless it is decisive', () => {
  const steps = [
    vote(1, { isFolded: true, receivedMs: null }),
    write,
    vote(3, { isFolded: true, isDecisive: true }),
    step(5, 'log', ['n1'], 'log', { body: 'leads', isWitness: true }),
    ok,
  ];
  const { lanes, rows, leftOut } = diagramOfSteps(steps, NODES, []);
  expect(lanes).toEqual(['process 3', 'n1', 'n2']);
  expect(leftOut).toBe(0);
  expect(rows.map(({ kind, detail, text }) => `${detail} ${kind}: ${text}`)).toEqual([
    'all message: vote term 2',
    'outline operation: write 7',
    'steps message: vote term 2',
    'steps said: leads',
    'outline result: write 7: ok',
  ]);
  expect(rows.filter(({ isStopped }) => isStopped)).toEqual([rows[0]]);
  expect(rows.filter(({ isWitness }) => isWitness)).toEqual([rows[1], rows[4]]);
});

it('marks the nodes that are under a fault or down', () => {
  const steps = [
    write,
    step(4, 'fault', ['n2'], 'kill'),
    step(4.5, 'stop', ['n2'], 'is killed'),
    ok,
    step(7, 'start', ['n2'], 'starts'),
  ];
  const { rows } = diagramOfSteps(steps, NODES, [{ nodes: ['n2'], atMs: 4, untilMs: 5 }]);
  expect(rows.map(({ text, hit = [], down = [] }) => [text, `${hit}`, `${down}`])).toEqual([
    ['write 7', '', ''],
    ['kill', 'n2', ''],
    ['is killed', 'n2', 'n2'],
    ['write 7: ok', '', 'n2'],
    ['starts', '', ''],
  ]);
});

it('keeps the witness of a long run, and its end', () => {
  const votes = Array.from({ length: 900 }, (_, i) => vote(3 + i / 1000, { isFolded: i >= 200 }));
  const { rows, leftOut, leftOutOfAll } = diagramOfSteps([write, ...votes, ok], NODES, []);
  expect([rows[0].text, rows.at(-1).text]).toEqual(['write 7', 'write 7: ok']);
  expect(leftOut + rows.filter(({ detail }) => detail !== 'all').length).toBe(202);
  expect(leftOutOfAll + rows.length).toBe(902);
  expect(rows.length).toBeLessThan(500);
});
