import { describe, expect, it } from 'vitest';
import { BadInputError, type CheckContext } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin, { type TotalQueueOptions, totalQueue } from './index.ts';
import fuzz from './testing/total-queue.fuzz.ts';

type Span = readonly [fromMs: number, toMs: number];

const enqueue = (value: unknown, [fromMs, toMs]: Span, more: Partial<OpSpec> = {}): OpSpec => {
  return { process: Number(value), f: 'enqueue', value, fromMs, toMs, ...more };
};

const dequeue = (output: unknown, [fromMs, toMs]: Span, more: Partial<OpSpec> = {}): OpSpec => {
  return { process: 100 + fromMs, f: 'dequeue', output, fromMs, toMs, ...more };
};

const empty = (span: Span): OpSpec => dequeue(null, span, { outcome: 'fail', error: 'empty' });
const drain = (output: unknown, span: Span): OpSpec => dequeue(output, span, { f: 'drain' });
const unknown = (span: Span): OpSpec => dequeue(null, span, { outcome: 'info' });

function check(
  specs: readonly OpSpec[],
  options: TotalQueueOptions = {},
  context: Partial<CheckContext> = {},
) {
  return totalQueue(options).check(historyOf(specs), contextOf(context));
}

describe('total-queue', () => {
  it('is valid when every enqueued value is dequeued or drained', () => {
    const specs = [enqueue(1, [0, 10]), enqueue(2, [5, 15]), dequeue(1, [20, 30])];
    const result = check([...specs, drain([2], [40, 50])]);
    expect(result).toMatchObject({ valid: true, summary: '2 values enqueued: all were dequeued' });
    expect(result.stats).toEqual({
      queues: 1,
      attempted: 2,
      acknowledged: 2,
      taken: 2,
      recovered: 0,
      latencyMs: { p0: 30, p50: 30, p95: 45, p99: 45, max: 45 },
      lost: 0,
      excused: 0,
      duplicates: 0,
    });
    expect(check([...specs, dequeue(2, [40, 50])]).valid).toBe(true);
  });

  it('says so if no dequeue ran before the last fault was healed', () => {
    const specs = [enqueue(1, [0, 10]), dequeue(1, [100, 110]), empty([120, 130])];
    const summaryWith = (untilMs, effectCount = 1, later = []) => {
      const kill = {
        nemesis: 'kill',
        f: 'kill',
        nodes: ['n1'],
        atMs: 20,
        untilMs,
        effectCount,
        evidence: {},
      };
      return check(specs, {}, { faults: [kill, ...later.map((each) => ({ ...kill, ...each }))] }).summary;
    };
    const passed = '1 value enqueued: all were dequeued';
    expect(summaryWith(50)).toBe(
      `${passed}; this run dequeued only after the faults, so also try other seeds or a small --backlog`,
    );
    expect(summaryWith(105)).toBe(passed);
    expect(summaryWith(50, 0)).toBe(passed);
    expect(summaryWith(null)).toBe(passed);
    expect(summaryWith(105, 1, [{ atMs: 30, untilMs: 40 }])).toBe(passed);
  });

  it('counts recovered values of indeterminate enqueues', () => {
    const specs = [enqueue(1, [0, 10], { outcome: 'info' }), enqueue(2, [0, 10], { outcome: 'info' })];
    const result = check([...specs, enqueue(3, [0, 10]), drain([1, 3], [20, 30])]);
    expect(result).toMatchObject({ valid: true, stats: { attempted: 3, acknowledged: 1, recovered: 1 } });
  });

  it('finds lost values', () => {
    const result = check([enqueue(1, [0, 10]), enqueue(2, [0, 10]), dequeue(2, [20, 30]), empty([40, 50])]);
    expect(result.valid).toBe(false);
    expect(result.summary).toBe('2 values enqueued: 1 lost');
    expect(result.anomalies[0]).toMatchObject({
      type: 'lost',
      message:
        'element 1 was enqueued by process 1 at 0.01 s but never dequeued, although the queue was ' +
        'empty later',
      steps: [
        'The enqueue of 1, operation 0, completed at 0.01 s.',
        'Operation 6, a dequeue that found nothing, began at 0.04 s: nothing was left when it ended, and nothing was dequeued after it.',
        'No operation returned 1, or not as often as it was enqueued.',
      ],
      ops: [0, 6],
    });
    expect(check([enqueue(1, [0, 10]), drain([], [20, 30])]).anomalies[0]!.steps![1]).toMatch(
      /^Operation 2, a drain,/,
    );
  });

  it('cannot prove a loss without a complete drain', () => {
    const put = [enqueue(1, [0, 10]), enqueue(2, [0, 10])];
    expect(check([...put, dequeue(2, [20, 30])])).toMatchObject({
      valid: 'unknown',
      summary: '1 value never dequeued, and the queue was never seen empty: there was no drain',
    });
    expect(check([...put, empty([20, 30]), dequeue(2, [40, 50])]).summary).toBe(
      '1 value never dequeued, and operation 6 returned 2 after operation 4 had seen the queue empty for the last time',
    );
    expect(check([enqueue(1, [0, 25]), dequeue(null, [20, 30])]).summary).toBe(
      '1 value may have been enqueued after the queue was last seen empty',
    );
    expect(check([...put, drain([2], [20, 30])], {}, { realtime: false }).summary).toMatch(
      /^1 value never dequeued, and without a real-time order/,
    );
  });

  it('lets each indeterminate dequeue account for one missing value', () => {
    const put = [enqueue(1, [0, 10]), enqueue(2, [0, 10])];
    expect(check([...put, unknown([20, 21]), drain([2], [40, 50])])).toMatchObject({
      valid: true,
      summary:
        '2 values enqueued: all were dequeued, but for 1 that dequeues of unknown outcome may have taken',
      warnings: [expect.stringMatching(/1 of 2 acknowledged values.*unknownDequeues=take-nothing/)],
      stats: { lost: 0, excused: 1 },
    });
    expect(check([...put, drain([2], [40, 50]), unknown([60, 61])]).valid).toBe(false);
    const result = check([...put, unknown([20, 21]), drain([], [40, 50])]);
    expect(result.stats).toMatchObject({ lost: 1 });
    expect(result.anomalies[0]).toMatchObject({
      type: 'lost',
      message:
        '1 and 2 were enqueued and never dequeued, and only 1 dequeue of unknown outcome can have taken one: at least 1 is lost',
      ops: [0, 1, 4, 6],
      detail: { lost: 1, missing: 2, unknownDequeues: 1 },
    });
    const more = [enqueue(3, [11, 12]), enqueue(4, [13, 14])];
    expect(check([...put, ...more, unknown([20, 21]), drain([4, 4], [40, 50])])).toMatchObject({
      summary: '4 values enqueued: at least 2 lost, 1 duplicated',
      anomalies: [{ type: 'lost' }, { type: 'duplicated' }],
      stats: { anomalies: { lost: 2 }, lowerBounds: ['lost'] },
    });
    const crashed = dequeue(null, [20, 21], { f: 'drain', outcome: 'info' });
    expect(check([...put, crashed, drain([], [40, 50])]).summary).toBe(
      '2 values never dequeued, and the result of operation 4, a drain, is unknown',
    );
  });

  it('warns if they account for any value, and is unknown if they account for all', () => {
    const specs = [1, 2, 3].flatMap((value) => [enqueue(value, [0, 10]), unknown([20 + value, 30])]);
    expect(check([...specs, drain([1, 2, 3], [40, 50])]).warnings).toBeUndefined();
    expect(check([...specs, drain([1], [40, 50])])).toMatchObject({
      valid: true,
      warnings: [expect.stringMatching(/2 of 3 acknowledged values.*unknownDequeues=take-nothing/)],
    });
    expect(check([...specs, drain([], [40, 50])])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/3 of 3 acknowledged values.*unknownDequeues=take-nothing/),
    });
  });

  it('assumes that they took nothing if configured to', () => {
    const specs = [enqueue(1, [0, 10]), unknown([20, 21]), drain([], [40, 50])];
    expect(check(specs, { unknownDequeues: 'take-nothing' }).anomalies[0]!.type).toBe('lost');
  });

  it('finds unexpected values', () => {
    const result = check([drain([9], [20, 30])]);
    expect(result.anomalies.map(({ type }) => type)).toEqual(['unexpected']);
  });

  it('finds duplicates, unless they are allowed', () => {
    const specs = [enqueue(1, [0, 10]), dequeue(1, [20, 30]), drain([1], [40, 50])];
    expect(check(specs).anomalies.map(({ type, ops }) => [type, ops])).toEqual([['duplicated', [0, 2, 4]]]);
    expect(check(specs, { duplicates: true })).toMatchObject({
      valid: true,
      summary: '1 value enqueued: all were dequeued, 1 more than once',
      stats: { duplicates: 1 },
    });
  });

  it('checks keys independently', () => {
    const specs = [enqueue(1, [0, 10], { key: 'a' }), dequeue(null, [20, 30], { key: 'b' })];
    expect(check(specs).summary).toBe(
      'key a: 1 value never dequeued, and the queue was never seen empty: there was no drain',
    );
  });

  it('is unknown for an empty history, and rejects invalid options', () => {
    expect(check([empty([0, 1])]).summary).toBe(
      'nothing was enqueued or dequeued, so there is nothing to check',
    );
    expect(() => plugin.create({ unknownDequeues: 'maybe' })).toThrow(BadInputError);
    expect(plugin.suggest!(historyOf([enqueue(1, [0, 1]), drain([1], [2, 3])]))).toEqual({});
  });

  it('agrees with the reference', () => expectAgreement(fuzz, { runs: 500 }));
});
