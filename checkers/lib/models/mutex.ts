/** A lock without owners, initially free: `acquire` is legal when it is free, `release` when it is held. */
import { type Effect, isRejection, kindOfEffect, type Model, type ModelOp, stepByEffect } from './model.ts';

const FREE = 'free';
const HELD = 'held';

function effectOf(op: ModelOp): Effect | undefined {
  if (op.f === 'acquire') return op.outcome === 'fail' ? { needs: HELD } : { needs: FREE, sets: HELD };
  if (op.f === 'release') return op.outcome === 'fail' ? { needs: FREE } : { needs: HELD, sets: FREE };
  return undefined;
}

export const mutex: Model = {
  name: 'mutex',
  summary: 'a lock that is acquired and released; initially free',
  operations: [
    { f: 'acquire', takes: 'null', gives: 'null', doc: 'Acquires the lock; legal only if it is free.' },
    { f: 'release', takes: 'null', gives: 'null', doc: 'Releases the lock, regardless of its owner.' },
  ],
  init: FREE,
  effect: effectOf,
  kind(op) {
    const effect = effectOf(op);
    return effect && kindOfEffect(effect);
  },
  step(state, op) {
    const effect = effectOf(op);
    return effect && stepByEffect(state, effect);
  },
  observesFailure: isRejection,
  describe(op) {
    const held = op.f === 'acquire' ? 'held' : 'free';
    if (op.outcome === 'fail') return { noun: `failed ${op.f}`, did: `was told that the lock is ${held}` };
    return { noun: op.f, did: op.f === 'acquire' ? 'acquired the lock' : 'released the lock' };
  },
  describeState: (state) => String(state),
};
