import { describe, expect, it } from 'vitest';
import { ClientEvidence } from './client-evidence.ts';

const ok = (f, value) => ({ f, type: 'ok', value });
const MISMATCH = { f: 'cas', type: 'fail', error: 'precondition-failed' };
const UNCOVERED = { f: 'read', type: 'info', error: 'client-error' };
const FAULT = { f: 'kill', type: 'invoke', process: 'nemesis' };
const REGISTER = [ok('write', 3), ok('read', 3)];
const list = (length) => Array.from({ length }, (_, i) => i);

function after(workload, ops) {
  const evidence = ClientEvidence.of(workload);
  const { onOp, signal } = evidence.watch();
  for (const op of ops) onOp({ process: 0, timeNs: 0, ...op });
  return { isComplete: evidence.isComplete, isStopped: signal.aborted };
}

describe('a run', () => {
  it.each([
    ['register', REGISTER],
    ['register', [...REGISTER, ok('cas', [3, 4]), MISMATCH]],
    ['register', [...REGISTER, { f: 'read', type: 'info', error: 'timeout', timeNs: 60e9 }]],
    ['counter', [ok('add', 2), ok('read', 2)]],
    ['set', [ok('add', 0), ok('read', list(130))]],
    ['effects', [ok('submit', 0), ok('effects', list(130))]],
    ['queue', [ok('enqueue', 1), ok('dequeue', 1)]],
    ['append', [ok('txn', [['r', 0, [1]]])]],
  ])('of %s can stand in for the check: case %#', (workload, ops) => {
    expect(after(workload, ops)).toEqual({ isComplete: true, isStopped: false });
  });

  it.each([
    ['has read only the initial value', 'counter', [ok('add', 2), ok('read', 0)]],
    ['has read no list', 'append', [ok('txn', [['append', 0, 1]]), ok('txn', [['r', 0, null]])]],
    ['has never succeeded in one function', 'register', [...REGISTER, MISMATCH]],
    ['has never seen a cas rejected', 'register', [...REGISTER, ok('cas', [3, 4])]],
    ['has read no more than a page', 'set', [ok('add', 0), ok('read', list(100))]],
    ['has met an uncovered response under faults', 'register', [...REGISTER, FAULT, UNCOVERED]],
  ])('is followed by the check if it %s', (_, workload, ops) => {
    expect(after(workload, ops)).toEqual({ isComplete: false, isStopped: false });
  });

  it.each([
    ['meets an uncovered response without faults', [...REGISTER, UNCOVERED]],
    ['reads nothing that it has written for 10 s', [ok('write', 3), { ...ok('read', null), timeNs: 10e9 }]],
  ])('stops if it %s', (_, ops) => {
    expect(after('register', ops)).toEqual({ isComplete: false, isStopped: true });
  });

  it('of bank never stands in, because its checker accepts transfers without an effect', () => {
    expect(ClientEvidence.of('bank')).toBeUndefined();
  });
});
