import { describe, expect, it } from 'vitest';
import { History, type NewOp } from '../core/history/history.ts';
import type { Change } from './change.ts';
import { nearestPassingRun } from './nearest-passing-run.ts';
import type { RecordedReplay } from './recorded-replay.ts';

const sent = { number: 3, from: 'n1', to: 'n2', sentNs: 5, arrivesNs: 6, message: {} };
const LOST: Change = { kind: 'lost', message: sent };
const DELIVERED: Change = { kind: 'delivered', message: sent };
const DURABLE: Change = { kind: 'durable', nodes: ['n1'] };

/** One client reads; with `result` null it gets no response. A node logs a line at `loggedNs`. */
function reads(result: number | null, loggedNs = 50, valid: RecordedReplay['valid'] = true): RecordedReplay {
  const ops: NewOp[] = [{ type: 'invoke', process: 4, f: 'read', key: 1, value: null, timeNs: 100 }];
  const end: NewOp = { type: 'ok', process: 4, f: 'read', key: 1, value: result, timeNs: 200 };
  return {
    history: History.of(result === null ? ops : [...ops, end]),
    lines: [{ node: 'n1', timeNs: loggedNs, text: 'leads' }],
    messages: [],
    events: [],
    faults: [],
    witness: [],
    valid,
  };
}

const failing = reads(1, 50, false);

describe('the nearest passing run', () => {
  it('lists the responses that differ, and when the runs diverge', () => {
    const nearest = nearestPassingRun(failing, [{ change: LOST, replay: reads(2, 70) }], 4);
    expect(nearest).toMatchObject({
      divergesNs: 50,
      differences: [{ f: 'read', key: 1, client: 4, fails: { value: 1 }, passes: { value: 2 } }],
    });
  });

  it('prefers responses, then avoiding a fault, then late divergence', () => {
    const silent = { change: DURABLE, replay: reads(null) };
    const early = { change: DELIVERED, replay: reads(2, 20) };
    const late = { change: DURABLE, replay: reads(2) };
    const faulty = { change: LOST, replay: reads(2) };
    const nearest = (...candidates: Parameters<typeof nearestPassingRun>[1]) =>
      nearestPassingRun(failing, candidates, 4)?.change;
    expect(nearest(silent, faulty)).toBe(LOST);
    expect(nearest(silent, faulty, early)).toBe(DELIVERED);
    expect(nearest(silent, faulty, early, late)).toBe(DURABLE);
  });

  it('is never one that fails in another way', () => {
    expect(nearestPassingRun(failing, [{ change: LOST, replay: reads(2, 50, false) }], 4)).toBeNull();
  });
});
