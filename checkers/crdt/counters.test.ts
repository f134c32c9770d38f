import { describe, expect, it } from 'vitest';
import { anomaliesOf, checkCrdt, lost, op } from './testing/script.ts';

describe('a g-counter', () => {
  it('is valid when replicas eventually count each increment once', () => {
    const specs = [
      op(1, 'increment', 2, 0),
      op(2, 'increment', null, 0),
      op(1, 'read', 2, 10),
      op(2, 'read', 1, 10),
      op(1, 'read', 3, 20),
      op(2, 'read', 3, 20),
    ];
    const result = checkCrdt(specs, { type: 'g-counter' });
    expect(result).toMatchObject({
      valid: true,
      stats: { updates: 2, reads: 4, replicas: 2, convergedMs: 10 },
    });
    expect(result.summary).toBe(
      '2 updates and 4 reads of 1 object: all within their bounds, replicas agreed within 10 ms',
    );
  });

  it('is invalid when a replica loses an acknowledged update', () => {
    const result = checkCrdt([op(1, 'increment', 2, 0), op(1, 'increment', 3, 10), op(1, 'read', 2, 20)]);
    expect(result.valid).toBe(false);
    expect(result.anomalies).toMatchObject([
      {
        type: 'counter-out-of-bounds',
        message: 'a read on n1 at 0.02 s returned 2, but the updates until then put the counter at 5 or more',
        steps: [
          'Operation 4 at replica "n1" had to see increments totaling 5, among them operation 2 (3).',
          'Operation 4 at replica "n1" began after operation 2 at replica "n1" had completed: a replica must not lose updates.',
          'No decrements could have taken effect before it completed.',
          'So it must return at least 5, but it returned 2.',
        ],
        ops: [2, 4],
        detail: { read: 2, bound: 5 },
      },
    ]);
  });

  it('is invalid when it counts twice', () => {
    expect(anomaliesOf([op(1, 'increment', 2, 0), op(2, 'read', 4, 10)])).toEqual([
      'counter-out-of-bounds: a read on n2 at 0.01 s returned 4, but the updates until then put ' +
        'the counter at 2 or less',
    ]);
  });

  it('never decreases, even with indeterminate increments', () => {
    expect(anomaliesOf([lost(1, 'increment', 2, 0), op(2, 'read', 2, 10), op(2, 'read', 0, 20)])).toEqual([
      'non-monotonic-read: a read on n2 at 0.02 s returned 0, after a read on n2 at 0.01 s had ' +
        'returned 2, and no decrements explain the change',
    ]);
    const elsewhere = (ms: number) => [
      lost(1, 'increment', 2, 0),
      op(2, 'read', 2, 10),
      op(3, 'read', 0, ms),
    ];
    expect(anomaliesOf(elsewhere(20))).toEqual([]);
    expect(anomaliesOf(elsewhere(120))).toEqual([
      'divergent: a read on n3 at 0.12 s returned 0, after a read on n2 at 0.01 s had returned 2, ' +
        'and no decrements explain the change',
    ]);
  });
});

describe('a pn-counter', () => {
  it('is valid when each replica counts the updates that it has', () => {
    const specs = [
      op(1, 'increment', 5, 0),
      op(2, 'decrement', 2, 0),
      op(2, 'read', -2, 10),
      op(1, 'read', 3, 20),
      op(2, 'read', 3, 20),
    ];
    expect(checkCrdt(specs, { type: 'pn-counter' })).toMatchObject({
      valid: true,
      stats: { convergedMs: 10 },
    });
  });

  it('is invalid when a missing increment is not offset by a decrement', () => {
    const specs = [op(1, 'increment', 5, 0), op(2, 'decrement', 2, 5), op(1, 'read', 2, 20)];
    expect(checkCrdt(specs).anomalies[0]).toMatchObject({
      type: 'counter-out-of-bounds',
      message: 'a read on n1 at 0.02 s returned 2, but the updates until then put the counter at 3 or more',
      ops: [0, 2, 4],
    });
    expect(checkCrdt(specs).anomalies[0]!.steps).toContain(
      'The decrements that had begun when it completed, and not failed, total 2: operation 2 (2).',
    );
    expect(anomaliesOf([specs[0]!, { ...specs[1]!, outcome: 'fail' }, op(1, 'read', 3, 20)])).toHaveLength(1);
  });

  it('is invalid when a decrement is missing', () => {
    expect(anomaliesOf([op(1, 'increment', 5, 0), op(1, 'decrement', 2, 5), op(1, 'read', 4, 20)])).toEqual([
      'counter-out-of-bounds: a read on n1 at 0.02 s returned 4, but the updates until then put ' +
        'the counter at 3 or less',
    ]);
  });

  it('changes by at most the updates possible since the previous read', () => {
    const specs = (last: number) => [
      op(1, 'increment', 1, 0),
      lost(2, 'increment', 5, 0),
      lost(3, 'decrement', 2, 5),
      op(4, 'read', 6, 20),
      op(4, 'read', last, 30),
    ];
    expect(anomaliesOf(specs(4))).toEqual([]);
    expect(checkCrdt(specs(3)).anomalies).toMatchObject([
      {
        type: 'non-monotonic-read',
        message:
          'a read on n4 at 0.03 s returned 3, after a read on n4 at 0.02 s had returned 6, and ' +
          'decrements explain a change of at most 2',
        ops: [0, 1, 4, 6, 8],
        steps: [
          'Operation 6 at replica "n4" returned 6: operations 0 (1) and 1 (5) may account for that.',
          'Operation 8 at replica "n4" began after operation 6 at replica "n4" had completed: a replica must not lose updates.',
          'Of the decrements that had begun when it completed, and not failed (operation 4 (2)), those that ' +
            'operation 6 at replica "n4" need not have seen total 2.',
          'So it must return at least 4, but it returned 3.',
        ],
      },
    ]);
  });

  it('applies the same bound across replicas after convergence', () => {
    const specs = (ms: number) => [
      lost(1, 'decrement', 5, 0),
      lost(2, 'increment', 2, 5),
      op(3, 'read', -5, 20),
      op(4, 'read', 0, ms),
    ];
    expect(anomaliesOf(specs(30))).toEqual([]);
    expect(anomaliesOf(specs(130))).toEqual([
      'divergent: a read on n4 at 0.13 s returned 0, after a read on n3 at 0.02 s had returned -5, ' +
        'and increments explain a change of at most 2',
    ]);
  });

  it('is unknown when amounts or results are malformed', () => {
    expect(checkCrdt([op(1, 'increment', 0.5, 0)]).summary).toBe(
      'operation 0, an increment, takes 0.5, which is neither null nor a non-negative integer',
    );
    expect(checkCrdt([op(1, 'increment', 1, 0), op(1, 'read', 0.5, 10)]).summary).toBe(
      'operation 2, a read, returned 0.5, which is not an integer',
    );
  });
});

describe('a counter with indeterminate updates', () => {
  const updates = [op(1, 'increment', 10, 0), lost(2, 'increment', 100, 0), lost(3, 'decrement', 7, 0)];

  it.each([3, 10, 103, 110])('may include any subset of them: %i', (value) => {
    const { valid, warnings } = checkCrdt([...updates, op(1, 'read', value, 200)]);
    expect({ valid, warnings }).toEqual({ valid: true, warnings: undefined });
  });

  it.each([
    ['lost', 100],
    ['repeated', 20],
  ])('is invalid if an acknowledged update was %s', (_, value) => {
    const type = 'impossible-count';
    expect(anomaliesOf([...updates, op(1, 'read', value, 200)])).toEqual([
      expect.stringMatching(`^${type}: .* total 10, and .* totals the other ${value - 10}$`),
    ]);
  });

  it('may lack an acknowledged update until the replicas must have converged', () => {
    expect(anomaliesOf([...updates, op(4, 'read', 100, 20)])).toEqual([]);
  });

  it('warns if they could stand in for most acknowledged updates', () => {
    const result = checkCrdt([op(1, 'increment', 1, 0), lost(2, 'increment', 1, 0), op(1, 'read', 2, 200)]);
    expect(result).toMatchObject({ valid: true, warnings: [expect.stringContaining('1 of 1 acknowledged')] });
  });
});
