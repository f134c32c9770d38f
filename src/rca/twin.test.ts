import { describe, expect, it } from 'vitest';
import { History, type NewOp } from '../core/history.ts';
import type { Change } from './change.ts';
import { nearestTwin } from './twin.ts';
import type { Watched } from './watched.ts';

const sent = { number: 3, from: 'n1', to: 'n2', sentNs: 5, arrivesNs: 6, message: {} };
const LOST: Change = { kind: 'lost', message: sent };
const DELIVERED: Change = { kind: 'delivered', message: sent };
const DURABLE: Change = { kind: 'durable', nodes: ['n1'] };

/** One client reads; `answer` null: it never gets one. A node says something at `saidNs`. */
function reads(answer: number | null, saidNs = 50, valid: Watched['valid'] = true): Watched {
  const ops: NewOp[] = [{ type: 'invoke', process: 4, f: 'read', key: 1, value: null, timeNs: 100 }];
  const end: NewOp = { type: 'ok', process: 4, f: 'read', key: 1, value: answer, timeNs: 200 };
  return {
    history: History.of(answer === null ? ops : [...ops, end]),
    lines: [{ node: 'n1', timeNs: saidNs, text: 'leads' }],
    messages: [],
    events: [],
    faults: [],
    witness: [],
    valid,
  };
}

const failing = reads(1, 50, false);

describe('the nearest passing twin', () => {
  it('tells which answers are others, and when the two part', () => {
    const twin = nearestTwin(failing, [{ change: LOST, heard: reads(2, 70) }], 4);
    expect(twin).toMatchObject({
      partsNs: 50,
      differences: [{ f: 'read', key: 1, client: 4, fails: { value: 1 }, passes: { value: 2 } }],
    });
  });

  it('answers, was spared a fault, and parts late, in this order of weight', () => {
    const silent = { change: DURABLE, heard: reads(null) };
    const early = { change: DELIVERED, heard: reads(2, 20) };
    const late = { change: DURABLE, heard: reads(2) };
    const faulty = { change: LOST, heard: reads(2) };
    const nearest = (...candidates: Parameters<typeof nearestTwin>[1]) =>
      nearestTwin(failing, candidates, 4)?.change;
    expect(nearest(silent, faulty)).toBe(LOST);
    expect(nearest(silent, faulty, early)).toBe(DELIVERED);
    expect(nearest(silent, faulty, early, late)).toBe(DURABLE);
  });

  it('is none that fails in another way', () => {
    expect(nearestTwin(failing, [{ change: LOST, heard: reads(2, 50, false) }], 4)).toBeNull();
  });
});
