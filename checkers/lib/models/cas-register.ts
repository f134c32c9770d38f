/**
 * A compare-and-set register: `cas [old, new]` replaces the value if it equals `old`, and fails otherwise. A
 * failed CAS is an observation of the state only if it failed for that reason (`precondition-failed`).
 */
import { sameValue } from '../canonical.ts';
import {
  type Effect,
  formatValue,
  isRejection,
  kindOfEffect,
  type Model,
  type ModelOp,
  stepByEffect,
} from './model.ts';
import { register } from './register.ts';

function casOf(op: ModelOp): { old: unknown; new: unknown } | undefined {
  const pair = op.value;
  if (op.f !== 'cas' || !Array.isArray(pair) || pair.length !== 2) return undefined;
  return { old: pair[0] ?? null, new: pair[1] ?? null };
}

function effectOf(op: ModelOp): Effect | undefined {
  const cas = casOf(op);
  if (!cas) return register.effect?.(op);
  if (op.outcome === 'fail') return { denies: cas.old };
  // A CAS that sets the current value changes nothing and is equivalent to a read.
  return sameValue(cas.old, cas.new) ? { needs: cas.old } : { needs: cas.old, sets: cas.new };
}

export const casRegister: Model = {
  name: 'cas-register',
  summary: 'one value that is read, written, and compared and set; initially null',
  operations: [
    ...register.operations!,
    {
      f: 'cas',
      takes: '[expected, next]',
      gives: 'the same',
      doc: 'Replaces the value if it is `expected`, and otherwise fails with `precondition-failed`.',
    },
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
  observesFailure: (op) => op.f === 'cas' && isRejection(op),
  describe(op) {
    const cas = casOf(op);
    if (!cas) return register.describe(op);
    const change = `${formatValue(cas.old)} to ${formatValue(cas.new)}`;
    if (op.outcome !== 'fail') return { noun: `cas from ${change}`, did: `changed ${change}` };
    const old = formatValue(cas.old);
    return { noun: `failed cas from ${change}`, did: `was told that the value is not ${old}` };
  },
  describeState: register.describeState,
};
