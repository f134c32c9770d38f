import { describe, expect, it } from 'vitest';
import { anomaliesOf, checkCrdt, lost, op } from './testing/script.ts';

describe('a g-set', () => {
  it('is valid when replicas eventually contain every added element', () => {
    const specs = [
      op(1, 'add', 'a', 0),
      lost(2, 'add', 'b', 0),
      op(1, 'read', ['a'], 10),
      op(2, 'read', [], 10),
      op(1, 'read', ['a', 'b'], 20),
      op(2, 'read', ['b', 'a'], 20),
    ];
    expect(checkCrdt(specs, { type: 'g-set' })).toMatchObject({ valid: true, stats: { convergedMs: 10 } });
  });

  it('is invalid when a replica loses an acknowledged update', () => {
    expect(checkCrdt([op(1, 'add', 'a', 0), op(1, 'read', [], 10)]).anomalies).toMatchObject([
      {
        type: 'lost-update',
        message:
          'a read on n1 at 0.01 s lacks element "a", which was added on n1 at 0.00 s and not removed since',
        steps: [
          'Operation 0 at replica "n1" added "a", and was acknowledged.',
          'No removal of "a" had begun when operation 2 completed.',
          'Operation 2 at replica "n1" began after operation 0 at replica "n1" had completed: a replica must not lose updates.',
        ],
        ops: [0, 2],
      },
    ]);
  });

  it('is invalid when an element never reaches the other replicas', () => {
    const specs = [op(1, 'add', 'a', 0), op(2, 'read', [], 60), op(2, 'read', [], 110)];
    expect(anomaliesOf(specs)).toEqual([
      'lost-update: a read on n2 at 0.11 s lacks element "a", which was added on n1 at 0.00 s and ' +
        'not removed since',
    ]);
    expect(checkCrdt(specs).anomalies[0]!.steps).toContain(
      'Operation 4 at replica "n2" began 108 ms after operation 0 at replica "n1" had completed, and long enough after ' +
        'the last fault: by then all replicas must have converged.',
    );
  });

  it('is invalid when an observed element disappears', () => {
    expect(anomaliesOf([lost(1, 'add', 'a', 0), op(2, 'read', ['a'], 10), op(2, 'read', [], 20)])).toEqual([
      'non-monotonic-read: a read on n2 at 0.02 s lacks element "a", which was read on n2 at 0.01 ' +
        's and not removed since',
    ]);
    expect(anomaliesOf([lost(1, 'add', 'a', 0), op(2, 'read', ['a'], 10), op(3, 'read', [], 120)])).toEqual([
      'divergent: a read on n3 at 0.12 s lacks element "a", which was read on n2 at 0.01 s and not ' +
        'removed since',
    ]);
  });

  it('is invalid when it contains an element that was never added', () => {
    const failed = op(1, 'add', 'b', 4, { outcome: 'fail' });
    const specs = [op(1, 'add', 'a', 0), op(1, 'read', ['a', 'b'], 10)];
    expect(checkCrdt(specs).anomalies).toMatchObject([
      {
        type: 'unwritten-value',
        message: 'a read on n1 at 0.01 s has element "b", which had not been added',
        ops: [2],
      },
    ]);
    expect(checkCrdt([...specs, failed]).anomalies[0]).toMatchObject({
      type: 'unwritten-value',
      ops: [2, 4],
    });
    expect(anomaliesOf([...specs, op(2, 'add', 'b', 11)])).toEqual([]);
  });
});

describe('an or-set', () => {
  it('is valid when an add wins over a concurrent remove', () => {
    const specs = [
      op(1, 'add', 'a', 0),
      op(1, 'remove', 'a', 5),
      op(2, 'add', 'a', 5),
      op(1, 'read', [], 10),
      op(2, 'read', ['a'], 10),
      op(1, 'read', ['a'], 20),
      op(2, 'read', ['a'], 20),
    ];
    expect(checkCrdt(specs, { type: 'or-set' })).toMatchObject({ valid: true });
  });

  it('is invalid when a removed element reappears', () => {
    const specs = [op(1, 'add', 'a', 0), op(1, 'remove', 'a', 5), op(1, 'read', ['a'], 10)];
    expect(checkCrdt(specs).anomalies).toMatchObject([
      {
        type: 'resurrected',
        message:
          'a read on n1 at 0.012 s has element "a", which was removed on n1 at 0.007 s and not added since',
        steps: [
          'Operation 2 at replica "n1" removed "a": when it began, its replica must have had all adds of it.',
          'Operation 4 at replica "n1" began after operation 2 at replica "n1" had completed: a replica must not lose updates.',
          'No new add of "a" had begun when operation 4 completed, and it shows it.',
        ],
        ops: [0, 2, 4],
      },
    ]);
    // The other replica need not know of the removal yet, nor the removal of an add elsewhere.
    expect(anomaliesOf([...specs.slice(0, 2), op(2, 'read', ['a'], 10)])).toEqual([]);
    expect(anomaliesOf([...specs, lost(2, 'add', 'a', 0)])).toEqual([]);
  });

  it('is invalid when an element is missing that no remove can have observed', () => {
    const specs = [
      op(1, 'add', 'a', 0),
      op(1, 'remove', 'a', 5),
      op(2, 'add', 'a', 10),
      op(2, 'read', [], 20),
    ];
    expect(anomaliesOf(specs)).toEqual([
      'lost-update: a read on n2 at 0.02 s lacks element "a", which was added on n2 at 0.01 s and ' +
        'not removed since',
    ]);
    expect(checkCrdt(specs).anomalies[0]!.steps).toContain(
      'All removals of "a" that had begun when operation 6 completed had ended before it was added.',
    );
    expect(anomaliesOf([...specs, lost(3, 'remove', 'a', 1)])).toEqual([]);
  });

  it('is invalid when replicas never agree on a concurrent add and remove', () => {
    const specs = (ms: number) => [
      op(1, 'add', 'a', 0),
      op(2, 'remove', 'a', 0),
      op(1, 'read', ['a'], ms),
      op(2, 'read', [], ms),
    ];
    expect(anomaliesOf(specs(90))).toEqual([]);
    expect(checkCrdt(specs(110)).anomalies).toMatchObject([
      {
        type: 'divergent',
        message:
          'a read on n1 at 0.11 s has element "a", but a read on n2 at 0.11 s lacks it, long after its ' +
          'last update',
        ops: [0, 1, 4, 5],
      },
    ]);
  });

  it('is unknown when a read does not return a list', () => {
    expect(checkCrdt([op(1, 'add', 1, 0), op(1, 'read', 1, 10)]).summary).toBe(
      'operation 2, a read, returned 1, which is not a list of elements',
    );
  });
});

describe('a remove of an element that its replica has returned', () => {
  const removed = [op(2, 'read', ['a'], 10), op(2, 'remove', 'a', 20), op(2, 'read', ['a'], 30)];

  it('has observed the only add', () => {
    expect(checkCrdt([lost(1, 'add', 'a', 0), ...removed]).anomalies).toMatchObject([
      { type: 'resurrected', ops: [0, 2, 4, 6] },
    ]);
  });

  it('may have missed one of two adds', () => {
    expect(anomaliesOf([lost(1, 'add', 'a', 0), lost(3, 'add', 'a', 0), ...removed])).toEqual([]);
  });
});

it('warns if indeterminate removes account for most of the added elements', () => {
  const result = checkCrdt([op(1, 'add', 'a', 0), lost(2, 'remove', 'a', 10), op(1, 'read', [], 200)]);
  expect(result).toMatchObject({ valid: true, warnings: [expect.stringContaining('1 of 1 acknowledged')] });
});
