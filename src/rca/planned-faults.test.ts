import { describe, expect, it } from 'vitest';
import type { PlanOp } from '../core/plan.ts';
import { missingEnds, unpairedHeals, withoutFaults } from './planned-faults.ts';

const PAIRS = [
  { begin: 'kill', end: 'start' },
  { begin: 'cut', end: 'heal' },
];
const op = (f: string, ...nodes: string[]): PlanOp => ({ thread: -1, timeNs: 0, f, value: { nodes } });
const write: PlanOp = { thread: 0, timeNs: 0, f: 'write', value: 1 };

function left(ops: readonly PlanOp[], ...gone: PlanOp[]): string[] {
  return withoutFaults(ops, new Set(gone), PAIRS).map(({ f, value }) => {
    const { nodes = [] } = value as { nodes?: string[] };
    return [f, ...nodes].join(' ');
  });
}

describe('removing a fault', () => {
  it('removes its heal, and no other', () => {
    const [first, second] = [op('kill', 'n1'), op('kill', 'n2')];
    const ops = [first, write, op('start', 'n1'), second, op('start', 'n2')];
    expect(left(ops, first)).toEqual(['write', 'kill n2', 'start n2']);
    expect(left(ops, first, second)).toEqual(['write']);
    expect(left(ops)).toHaveLength(5);
  });

  it('keeps a heal that other faults need', () => {
    const [first, second] = [op('kill', 'n1'), op('kill', 'n2')];
    const ops = [first, second, op('start', 'n1', 'n2')];
    expect(left(ops, first)).toEqual(['kill n2', 'start n1 n2']);
  });

  it('adds a heal where the run was truncated', () => {
    const ops = [op('kill', 'n1', 'n2'), op('start', 'n1'), op('cut', 'n3'), op('heal')];
    const found = missingEnds(ops, PAIRS, 7);
    expect(found).toEqual([{ thread: -1, timeNs: 7, f: 'start', value: { nodes: ['n2'] } }]);
  });

  it('removes a global heal with its last fault', () => {
    const cut = op('cut', 'n1');
    expect(left([cut, op('heal')], cut)).toEqual([]);
  });

  it('keeps a repeated heal of another fault, whose first attempt may have failed', () => {
    const [cut, again] = [op('cut', 'n2'), op('start', 'n1')];
    const ops = [op('kill', 'n1'), op('start', 'n1'), cut, op('heal'), again];
    expect(left(ops, cut)).toEqual(['kill n1', 'start n1', 'start n1']);
    expect(unpairedHeals(ops, PAIRS)).toEqual([again]);
  });
});
