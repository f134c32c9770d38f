/** Variants of the register models: with any initial value, and with numbers that equal their text. */
import { BadInputError } from '../../src/index.ts';
import { canonicalText } from '../lib/canonical.ts';
import { type Effect, type Model, type ModelOp, stepByEffect } from '../lib/models/model.ts';

interface Variant {
  readonly init?: unknown;
  readonly anyInit?: boolean;
  readonly numbersAsText?: boolean;
}

/** Throws `BadInputError` if the model is not a register. */
export function registerVariant(model: Model, { init, anyInit, numbersAsText }: Variant): Model {
  if (!anyInit && !numbersAsText) return model;
  if (!['register', 'cas-register'].includes(model.name) || model.effect === undefined) {
    const option = anyInit ? 'anyInit' : 'numbersAsText';
    const advice = anyInit && model.name === 'multi-register' ? '; give "init" one value or a JSON map' : '';
    const message = `option "${option}" is for the models register and cas-register, not for ${model.name}${advice}`;
    throw new BadInputError('bad-argument', message);
  }
  if (anyInit && init !== undefined)
    throw new BadInputError('bad-argument', 'the options "anyInit" and "init" exclude each other');
  const typed = numbersAsText ? withNumbersAsText(model) : model;
  return anyInit ? fromAnyValue(typed) : typed;
}

function withNumbersAsText(model: Model): Model {
  const unified = (value: unknown) =>
    typeof value === 'string' && Number.isFinite(+value) && String(+value) === value ? +value : value;
  const converted = (op: ModelOp): ModelOp => ({
    ...op,
    value: op.f === 'cas' && Array.isArray(op.value) ? op.value.map(unified) : unified(op.value),
    output: unified(op.output),
  });
  return {
    ...model,
    init: unified(model.init),
    effect: (op) => model.effect!(converted(op)),
    kind: (op) => model.kind(converted(op)),
    step: (state, op) => model.step(state, converted(op)),
  };
}

/** Until an operation reveals the value, only those that a failed cas has ruled out are known. */
type State = { readonly value: unknown } | { readonly excluded: readonly string[] };

function fromAnyValue({ effect: effectOf, ...model }: Model): Model {
  return {
    ...model,
    init: { excluded: [] } satisfies State,
    kind(op) {
      const kind = model.kind(op);
      // A read that reveals the value changes the state.
      return kind === 'pure' && op.outcome !== 'info' ? 'strict' : kind;
    },
    step(state, op) {
      const effect = effectOf!(op);
      return effect && stateAfter(state as State, effect);
    },
    describeState: (state) =>
      'value' in (state as State) ? model.describeState((state as { value: unknown }).value) : 'not known',
  };
}

function stateAfter(state: State, effect: Effect): State | undefined {
  if ('value' in state) {
    const value = stepByEffect(state.value, effect);
    return value === undefined ? undefined : { value };
  }
  const { needs, denies, sets } = effect;
  if (needs !== undefined && state.excluded.includes(canonicalText(needs))) return undefined;
  if (sets !== undefined || needs !== undefined) return { value: sets === undefined ? needs : sets };
  if (denies === undefined) return state;
  return { excluded: [...new Set([...state.excluded, canonicalText(denies)])].sort() };
}
