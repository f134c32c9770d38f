/** A read/write register, initially null. */
import { type Effect, formatValue, kindOfEffect, type Model, type ModelOp, stepByEffect } from './model.ts';
import { deletionEffect, deletionWording, TEST_AND_DELETE } from './test-and-delete.ts';

function effectOf(op: ModelOp): Effect | undefined {
  if (op.f === 'write') return { sets: op.value ?? null };
  if (op.f === TEST_AND_DELETE.f) return deletionEffect(op, null);
  if (op.f !== 'read') return undefined;
  return op.outcome === 'ok' ? { needs: op.output ?? null } : {};
}

export const register: Model = {
  name: 'register',
  summary: 'one value that is read and written; initially null',
  operations: [
    { f: 'read', takes: 'null', gives: 'the value', doc: 'Returns the value that was written last.' },
    { f: 'write', takes: 'any value', gives: 'the same', doc: 'Replaces the value.' },
    { ...TEST_AND_DELETE, takes: 'null' },
  ],
  init: null,
  effect: effectOf,
  kind(op) {
    const effect = effectOf(op);
    return effect && kindOfEffect(effect);
  },
  step(state, op) {
    const effect = effectOf(op);
    return effect && stepByEffect(state, effect);
  },
  describe(op) {
    if (op.f === TEST_AND_DELETE.f) return deletionWording(op);
    if (op.f === 'write') {
      const value = formatValue(op.value);
      return { noun: `write of ${value}`, did: `wrote ${value}` };
    }
    const value = formatValue(op.output);
    return op.outcome === 'ok'
      ? { noun: `read of ${value}`, did: `read ${value}` }
      : { noun: 'read', did: 'read' };
  },
  describeState: formatValue,
};
