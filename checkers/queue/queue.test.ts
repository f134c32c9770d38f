import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckContext, History } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { type QueueOptions, queue } from './index.ts';
import fuzz from './testing/queue.fuzz.ts';

type Span = readonly [fromMs: number, toMs: number];

const enqueue = (value: unknown, [fromMs, toMs]: Span, more: Partial<OpSpec> = {}): OpSpec => {
  return { process: Number(value), f: 'enqueue', value, fromMs, toMs, ...more };
};

const dequeue = (output: unknown, [fromMs, toMs]: Span, more: Partial<OpSpec> = {}): OpSpec => {
  return { process: 100 + fromMs, f: 'dequeue', output, fromMs, toMs, ...more };
};

const drain = (output: unknown, span: Span): OpSpec => dequeue(output, span, { f: 'drain' });

function check(specs: readonly OpSpec[], options: QueueOptions = {}, context: Partial<CheckContext> = {}) {
  return queue(options).check(historyOf(specs), contextOf(context));
}

describe('queue', () => {
  it('accepts dequeues of enqueued values in any order', () => {
    const specs = [enqueue(1, [0, 10]), enqueue(2, [20, 30]), dequeue(2, [40, 50]), dequeue(1, [60, 70])];
    expect(check(specs)).toMatchObject({
      valid: true,
      summary: '2 values taken: all were enqueued before, and dequeued once each',
    });
  });

  it('accepts a dequeue whose enqueue is pending or indeterminate', () => {
    expect(check([enqueue(1, [0, 30]), dequeue(1, [10, 20])]).valid).toBe(true);
    expect(check([enqueue(1, [0, 5], { outcome: 'info' }), dequeue(1, [10, 20])]).valid).toBe(true);
  });

  it('finds values that cannot have been enqueued', () => {
    const result = check([
      enqueue(1, [0, 10], { outcome: 'fail' }),
      drain([1, 9], [20, 30]),
      dequeue(5, [31, 35]),
      enqueue(5, [40, 50]),
    ]);
    expect(result.summary).toBe('3 values taken: 3 unexpected');
    expect(result.anomalies.map(({ type, message, ops }) => [type, message, ops])).toEqual([
      [
        'unexpected',
        "process 120's drain (op 2) returned 1, but its enqueue, operation 0, had failed",
        [0, 2],
      ],
      ['unexpected', "process 120's drain (op 2) returned 9, but it was never enqueued", [2]],
      [
        'unexpected',
        "process 131's dequeue (op 4) returned 5, but the first enqueue of it, operation 6, " +
          'began only at 0.040 s, after that had completed',
        [4, 6],
      ],
    ]);
  });

  it('finds values dequeued more often than enqueued', () => {
    const result = check([enqueue(7, [0, 10]), dequeue(7, [20, 30]), drain([7, 7], [40, 50])]);
    expect(result.anomalies).toHaveLength(2);
    expect(result.anomalies[0]).toMatchObject({
      type: 'duplicated',
      message:
        "process 140's drain (op 4) returned 7, which operation 2 had also returned, but there was only 1 enqueue of it",
      ops: [0, 2, 4],
    });
    const twice = check([enqueue(7, [0, 10]), drain([7, 7], [40, 50])]);
    expect(twice.anomalies[0]!.message).toMatch(
      /returned 7, twice in one list, but there was only 1 enqueue of it$/,
    );
    expect(
      check([enqueue(7, [0, 9]), enqueue(7, [0, 9], { process: 8 }), drain([7, 7], [40, 50])]).valid,
    ).toBe(true);
  });

  it('rejects reorderings proven by real time in a FIFO queue', () => {
    const specs = [enqueue(1, [0, 10]), enqueue(2, [20, 30]), dequeue(2, [40, 50]), dequeue(1, [60, 70])];
    const result = check(specs, { order: 'fifo' });
    expect(result.valid).toBe(false);
    expect(result.anomalies[0]).toMatchObject({
      type: 'overtaken',
      message:
        "process 140's dequeue (op 4) returned 2, although 1 was enqueued before it and was still in " +
        'the queue',
      ops: [0, 2, 4, 6],
      detail: { overtaken: 1, overtaker: 2 },
    });
    const touching = [enqueue(1, [0, 25]), enqueue(2, [20, 30]), dequeue(2, [40, 50]), dequeue(1, [60, 70])];
    expect(check(touching, { order: 'fifo' }).valid).toBe(true);
  });

  it('uses the order within a drain, and values that were never dequeued', () => {
    const inside = [enqueue(1, [0, 10]), enqueue(2, [20, 30])];
    const list = check([...inside, drain([2, 1], [40, 50])], { order: 'fifo' });
    expect(list.anomalies[0]!.message).toMatch(
      /\(op 4\) returned 2, although 1 was enqueued before it and was still in/,
    );
    const three = [enqueue(1, [0, 10]), enqueue(2, [20, 30]), enqueue(3, [32, 34])];
    const last = check([...three, drain([1, 3, 2], [40, 50])], { order: 'fifo' });
    expect(last.anomalies.map(({ ops }) => ops)).toEqual([[2, 4, 6]]);
    const never = check([...inside, dequeue(2, [40, 50])], { order: 'fifo' });
    expect(never.anomalies[0]!.message).toMatch(
      /returned 2, although 1 was enqueued before it and never dequeued/,
    );
    const unseen = dequeue(null, [35, 36], { outcome: 'info' });
    expect(check([...inside, unseen, dequeue(2, [40, 50])], { order: 'fifo' }).valid).toBe(true);
  });

  it('uses process order when there is no real-time order', () => {
    const specs = [enqueue(1, [0, 10]), enqueue(2, [20, 30]), dequeue(2, [40, 50]), dequeue(1, [60, 70])];
    expect(check(specs, { order: 'fifo' }, { realtime: false }).valid).toBe(true);
    const same = specs.map((op) => ({ ...op, process: op.f === 'enqueue' ? 1 : 2 }));
    expect(check(same, { order: 'fifo' }, { realtime: false }).valid).toBe(false);
    const early = [dequeue(1, [0, 5]), enqueue(1, [10, 20])];
    expect(check(early).valid).toBe(false);
    expect(check(early, {}, { realtime: false }).valid).toBe(true);
  });

  it('checks keys independently', () => {
    const specs = [enqueue(1, [0, 10], { key: 'a' }), dequeue(1, [20, 30], { key: 'b' })];
    expect(check(specs).anomalies[0]!.message).toMatch(/^key b: process 120's dequeue/);
  });

  it('is unknown for malformed values, or when nothing was dequeued', () => {
    expect(check([enqueue(1, [0, 10])]).summary).toBe('nothing was dequeued, so there is nothing to check');
    expect(check([dequeue(1, [0, 10], { outcome: 'fail' })]).summary).toBe(
      'nothing was dequeued, so there is nothing to check',
    );
    expect(check([drain(3, [0, 10])]).summary).toBe('operation 0, a drain, returned 3, which is not a list');
    expect(check([{ process: 0, f: 'peek', fromMs: 0, toMs: 1 }]).summary).toMatch(/is neither an enqueue/);
    expect(check([{ process: 0, f: 'enqueue', fromMs: 0, toMs: 1 }]).summary).toMatch(/names no value$/);
  });

  it('is suggested for queues', () => {
    expect(plugin.suggest!(historyOf([enqueue(1, [0, 1]), dequeue(1, [2, 3])]))).toEqual({});
    expect(plugin.suggest!(historyOf([enqueue(1, [0, 1])]))).toBeUndefined();
    expect(plugin.suggest!(new History())).toBeUndefined();
    expect(() => plugin.create({ order: 'lifo' })).toThrow(BadInputError);
  });

  it('agrees with the reference', () => expectAgreement(fuzz, { runs: 500 }));
});
