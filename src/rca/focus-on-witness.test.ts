import { expect, it } from 'vitest';
import type { Reproduction } from '../core/reproduction.ts';
import { focusedOnWitness } from './focus-on-witness.ts';

const PAIRS = [{ begin: 'kill', end: 'start' }];

function op(s: number, f: string, node?: string) {
  return { thread: node === undefined ? 0 : -1, timeNs: s * 1e9, f, value: node && { nodes: [node] } };
}

function focused(ops: readonly ReturnType<typeof op>[], witness: readonly number[]) {
  const endNs = ops.at(-1)!.timeNs;
  const scenario = { seed: 1, nemeses: ['kill'], timeLimitS: 20, recoveryS: 10 };
  const run = { scenario, plan: { ops, endNs } } as unknown as Reproduction;
  return [...focusedOnWitness(run, { witness, provenNs: endNs }, PAIRS)].map(({ plan }) => plan.ops);
}

it('keeps the seconds around the witness, the faults that reach into them, and the final reads', () => {
  const ops = [
    op(2, 'kill', 'n1'),
    op(3, 'kill', 'n2'),
    op(4, 'start', 'n1'),
    op(5, 'write'),
    op(10, 'write'),
    op(10.5, 'start', 'n2'),
    op(20, 'read'),
    op(31, 'poll'),
    op(34, 'poll'),
  ];
  expect(focused(ops, [4, 8])[0]).toEqual([
    op(0.5, 'kill', 'n2'),
    op(1.5, 'write'),
    op(2, 'start', 'n2'),
    op(3.5, 'poll'),
    op(6.5, 'poll'),
  ]);
});

it('proposes nothing that saves little', () => {
  expect(focused([op(1, 'write'), op(3, 'write'), op(5, 'read')], [0, 1, 2])).toEqual([]);
});
