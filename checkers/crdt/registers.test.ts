import { describe, expect, it } from 'vitest';
import { anomaliesOf, checkCrdt, lost, op } from './testing/script.ts';

describe('an lww-register', () => {
  it('is valid when all replicas converge on the same write', () => {
    const specs = [
      op(1, 'write', 1, 0),
      op(2, 'write', 2, 0),
      op(1, 'read', 1, 10),
      op(2, 'read', 2, 10),
      op(1, 'read', 1, 20),
      op(2, 'read', 1, 20),
    ];
    expect(checkCrdt(specs, { type: 'lww-register' })).toMatchObject({
      valid: true,
      stats: { convergedMs: 10 },
    });
  });

  it('is invalid when it returns a value that was never written', () => {
    expect(anomaliesOf([op(1, 'write', 1, 0), op(2, 'read', 7, 10)])).toEqual([
      'unwritten-value: a read on n2 at 0.01 s returned 7, which had not been written',
    ]);
    const failed = op(1, 'write', 7, 4, { outcome: 'fail' });
    expect(checkCrdt([op(1, 'write', 1, 0), failed, op(2, 'read', 7, 10)]).anomalies[0]).toMatchObject({
      ops: [2, 4],
    });
  });

  it('is invalid when it becomes empty again', () => {
    expect(anomaliesOf([op(1, 'write', 1, 0), op(1, 'read', null, 10)])).toEqual([
      'lost-update: a read on n1 at 0.01 s returned nothing, although 1 was written on n1 at 0.00 s',
    ]);
    const specs = (process: number, ms: number) => [
      lost(1, 'write', 1, 0),
      op(2, 'read', 1, 10),
      op(process, 'read', null, ms),
    ];
    expect(anomaliesOf(specs(2, 20))).toEqual([
      'non-monotonic-read: a read on n2 at 0.02 s returned nothing, although 1 was read on n2 at 0.01 s',
    ]);
    expect(anomaliesOf(specs(3, 20))).toEqual([]);
    expect(anomaliesOf(specs(3, 120))).toEqual([
      'divergent: a read on n3 at 0.12 s returned nothing, although 1 was read on n2 at 0.01 s',
    ]);
  });

  it('is invalid when a replica regresses', () => {
    const specs = [op(1, 'write', 1, 0), lost(2, 'write', 2, 0), op(1, 'read', 2, 10), op(1, 'read', 1, 20)];
    expect(checkCrdt(specs).anomalies).toMatchObject([
      {
        type: 'non-monotonic-read',
        message:
          'a read on n1 at 0.02 s returned the old value 1, after a read on n1 at 0.01 s had returned ' +
          '2 in its place',
        steps: [
          'Operation 0 at replica "n1" wrote 1.',
          'Operation 4 at replica "n1" began after operation 0 at replica "n1" had completed: a replica must not lose updates.',
          'It returned 2, which therefore wins over 1.',
          'Operation 6 at replica "n1" began after operation 4 at replica "n1" had completed: a replica must not lose updates.',
          'It returned 1 again. All replicas must pick the same winner of two writes.',
        ],
        ops: [0, 1, 4, 6],
      },
    ]);
    // What replica 2 gave first need not have been there already.
    expect(anomaliesOf([...specs.slice(0, 2), op(3, 'read', 2, 10), op(3, 'read', 1, 20)])).toEqual([]);
  });

  it('is invalid when replicas prefer different writes', () => {
    const specs = [op(1, 'write', 1, 0), op(2, 'write', 2, 0), op(1, 'read', 2, 110), op(2, 'read', 1, 110)];
    expect(checkCrdt(specs).anomalies).toMatchObject([
      {
        type: 'divergent',
        message:
          'n1 and n2 still disagreed at 0.11 s, long after the writes: n1 returned 2 and n2 returned 1',
        steps: [
          'Operations 0 and 1 wrote these values, early enough to have reached all replicas before both reads.',
          'Operation 4 at replica "n1" returned 2, and operation 5 at replica "n2" returned 1.',
          'All replicas must pick the same winner of two writes.',
        ],
        ops: [0, 1, 4, 5],
      },
    ]);
    const late = [op(1, 'write', 1, 0), op(2, 'write', 2, 0), op(1, 'read', 2, 10), op(2, 'read', 1, 120)];
    expect(anomaliesOf(late)).toEqual([
      'divergent: a read on n2 at 0.12 s returned the old value 1, after a read on n1 at 0.01 s ' +
        'had returned 2 in its place',
    ]);
  });

  it('is unknown when a value does not identify one write', () => {
    const specs = [
      op(1, 'write', 1, 0),
      op(2, 'write', 1, 10),
      op(1, 'write', 2, 10),
      op(1, 'read', 1, 20),
      op(2, 'read', 1, 20),
    ];
    expect(checkCrdt(specs)).toMatchObject({
      valid: 'unknown',
      summary: '1 value was written more than once, so reads are ambiguous',
    });
    expect(checkCrdt([op(1, 'write', null, 0)], { type: 'lww-register' }).summary).toBe(
      'operation 0, a write, takes null, which is reserved for an empty register',
    );
  });
});

describe('an mv-register', () => {
  it('is valid when it returns every write that was not superseded', () => {
    const specs = [
      op(1, 'write', 1, 0),
      op(2, 'write', 2, 0),
      op(1, 'read', [1], 10),
      op(1, 'read', [2, 1], 20),
      op(1, 'write', 3, 30),
      op(1, 'read', [3], 40),
      op(2, 'read', [3], 40),
    ];
    expect(checkCrdt(specs, { type: 'mv-register' })).toMatchObject({
      valid: true,
      stats: { convergedMs: 0 },
    });
  });

  it('is invalid when it returns a superseded value', () => {
    const specs = [op(1, 'write', 1, 0), op(1, 'write', 2, 5), op(1, 'read', [1, 2], 10)];
    expect(checkCrdt(specs).anomalies).toMatchObject([
      {
        type: 'resurrected',
        message: 'a read on n1 at 0.012 s returned 1, which was overwritten on n1 at 0.007 s',
        steps: [
          'Operation 0 at replica "n1" wrote 1, and had completed there when operation 2 at replica "n1" began.',
          'So that overwrote 1.',
          'Operation 4 at replica "n1" began after operation 2 at replica "n1" had completed: a replica must not lose updates.',
          'It still returned 1.',
        ],
        ops: [0, 2, 4],
      },
    ]);
    expect(anomaliesOf([op(1, 'write', 1, 0), op(2, 'write', 2, 5), op(1, 'read', [1, 2], 10)])).toEqual([]);
  });

  it('is invalid when it lost a write', () => {
    const specs = [op(1, 'write', 1, 0), op(2, 'write', 2, 5), op(1, 'read', [1], 120)];
    expect(anomaliesOf(specs)).toEqual([
      'lost-update: a read on n1 at 0.12 s lacks the latest value 2, which was written on n2 at 0.01 s',
    ]);
    expect(checkCrdt(specs).anomalies[0]?.steps?.[0]).toBe(
      'Operation 2 at replica "n2" wrote 2 when all other writes that may have taken effect had ended: none of them can ' +
        'have overwritten it.',
    );
    expect(anomaliesOf([...specs, lost(3, 'write', 3, 1)])).toEqual([]);
    expect(anomaliesOf([specs[0]!, op(1, 'read', [], 10)])).toEqual([
      'lost-update: a read on n1 at 0.01 s returned nothing, although 1 was written on n1 at 0.00 s',
    ]);
  });

  it('is unknown when a read does not return a list', () => {
    const specs = [op(1, 'write', 1, 0), op(1, 'read', 1, 10)];
    expect(checkCrdt(specs, { type: 'mv-register' }).summary).toBe(
      'operation 2, a read, returned 1, which is not a list of values',
    );
  });
});
