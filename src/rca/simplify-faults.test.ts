import { expect, it } from 'vitest';
import type { Reproduction } from '../core/reproduction.ts';
import { milderFaults, simplerFaults } from './simplify-faults.ts';

function milder(value: object): unknown[] {
  const run = { plan: { version: 1, ops: [{ thread: -1, timeNs: 0, f: 'bump', value }] } };
  const pairs = [{ begin: 'bump', end: 'reset', strengths: ['offsetMs'] }];
  return [...milderFaults(run as unknown as Reproduction, pairs)].map(({ plan }) => plan.ops[0]!.value);
}

it('a fault is tried at each power of ten below its strength, the mildest first', () => {
  expect(milder({ offsetMs: -730, periodMs: 50 })).toEqual(
    [-1, -10, -100].map((offsetMs) => ({ offsetMs, periodMs: 50 })),
  );
  expect(milder({ shape: { offsetMs: 10 } })).toEqual([{ shape: { offsetMs: 1 } }]);
  expect(milder({ ratio: 5 })).toEqual([]);
});

it('a fault is tried without the nodes that are on none of its links', () => {
  const links = [['n3', 'n2']];
  const simpler = (nodes: string[]) => {
    const run = { plan: { ops: [{ thread: -1, timeNs: 0, f: 'cut', value: { nodes, links } }] } };
    const candidates = simplerFaults(run as unknown as Reproduction, [{ begin: 'cut', end: 'heal' }]);
    return [...candidates].map(({ plan }) => plan.ops[0]!.value);
  };
  expect(simpler(['n1', 'n2'])).toEqual([{ nodes: ['n2'], links }]);
  expect(simpler(['n2'])).toEqual([]);
});

it('a stall is tried with fewer call sites, and without its crash', () => {
  const value = { nodes: ['n1'], sites: ['a', 'b'], crash: 'kill' };
  const run = { plan: { ops: [{ thread: -1, timeNs: 0, f: 'stall', value }] } } as unknown as Reproduction;
  const candidates = simplerFaults(run, [{ begin: 'stall', end: 'heal', kind: 'stall' }]);
  expect([...candidates].map(({ plan }) => plan.ops[0]!.value)).toEqual([
    { ...value, sites: ['b'] },
    { ...value, sites: ['a'] },
    { nodes: ['n1'], sites: ['a', 'b'] },
  ]);
});

it('a step fault is tried in place of the one before it', () => {
  const pairs = ['hold', 'reset'].map((begin) => ({ begin, end: 'stop', kind: 'step' }));
  const ops = ['hold', 'add', 'reset', 'stop'].map((f, timeNs) => ({
    thread: f === 'add' ? 0 : -1,
    timeNs,
    f,
    value: {},
  }));
  const plans = [...simplerFaults({ plan: { ops } }, pairs)].map(({ plan }) => plan.ops);
  expect(plans).toEqual([[{ ...ops[2], timeNs: 0 }, ops[1], ops[3]]]);
});
