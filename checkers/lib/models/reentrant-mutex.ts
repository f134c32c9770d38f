/**
 * A reentrant lock: the owner may acquire it again, and must release it as many times. The owner is the
 * process. The lock never expires, so a crashed process holds it forever.
 */
import { isRejection, type Model, type ModelOp } from './model.ts';

interface Lock {
  readonly owner: number;
  readonly count: number;
}

const FREE = 'free';

function stepOf(state: Lock | typeof FREE, { f, outcome, process = -1 }: ModelOp): Lock | 'free' | undefined {
  const count = state === FREE ? 0 : state.count;
  const mine = state !== FREE && state.owner === process;
  if (outcome === 'fail') {
    const rejected = f === 'acquire' ? state !== FREE && !mine : !mine;
    return rejected ? state : undefined;
  }
  if (f === 'acquire') return state === FREE || mine ? { owner: process, count: count + 1 } : undefined;
  if (!mine) return undefined;
  return count === 1 ? FREE : { owner: process, count: count - 1 };
}

export const reentrantMutex: Model = {
  name: 'reentrant-mutex',
  summary: 'a lock that its owner may acquire several times; initially free',
  operations: [
    { f: 'acquire', takes: 'null', gives: 'null', doc: 'Acquires or re-enters the lock.' },
    { f: 'release', takes: 'null', gives: 'null', doc: 'Releases one hold; legal only for the owner.' },
  ],
  init: FREE,
  usesProcess: true,
  kind({ f, outcome }) {
    if (f !== 'acquire' && f !== 'release') return undefined;
    return outcome === 'fail' ? 'pure' : 'strict';
  },
  step: (state, op) => stepOf(state as Lock | typeof FREE, op),
  observesFailure: isRejection,
  describe({ f, outcome }) {
    if (outcome === 'fail') {
      const did =
        f === 'acquire' ? 'was told that another holds the lock' : 'was told that it does not hold the lock';
      return { noun: `failed ${f}`, did };
    }
    return { noun: f, did: f === 'acquire' ? 'acquired the lock' : 'released the lock' };
  },
  describeState(state) {
    if (state === FREE) return FREE;
    const { owner, count } = state as Lock;
    return `held by process ${owner}${count === 1 ? '' : `, ${count} times`}`;
  },
};
