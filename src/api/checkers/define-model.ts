/** Turns the short form of a model, an initial state and a step function, into a complete `Model`. */
import { formatValue, type Model, type ModelOp, type Wording } from '../../../checkers/lib/models/model.ts';
import { BadInputError } from '../../core/errors.ts';
import { nonJsonPart } from './json-value.ts';

/**
 * A sequential specification. Only `init` and `step` are required; the other fields of `Model` are optional.
 */
export interface ModelDefinition<State = unknown>
  extends Partial<Omit<Model, 'init' | 'step' | 'describeState'>> {
  /** The initial state, a JSON value. */
  readonly init: State;
  /**
   * Returns the state after `op`, or undefined if `op` cannot return `op.output` in `state`. `state` is a
   * copy and may be modified. If `op.outcome` is `info`, the output is unknown: return the state that
   * results if the operation takes effect.
   */
  step(state: State, op: ModelOp): State | undefined;
  /** Formats a state for witnesses. Default: JSON. */
  describeState?(state: State): string;
}

/** Fills in the optional fields of a model. Throws `BadInputError` if `init` or `step` is missing. */
export function defineModel<State>(definition: ModelDefinition<State>): Model {
  if (typeof definition?.step !== 'function' || definition.init === undefined)
    throw new BadInputError(
      'bad-argument',
      'a model needs an initial state "init" and a function "step(state, op)"',
    );
  const { name = 'custom', init } = definition;
  const validated = (state: unknown, source: string): unknown => {
    const part = nonJsonPart(state);
    if (part === undefined) return state;
    throw new BadInputError(
      'bad-argument',
      `model ${name}: ${source} contains ${part}; states must be JSON values`,
    );
  };
  // The search revisits states, so a step that modified its argument would corrupt the verdict.
  const step = (state: unknown, op: ModelOp): unknown =>
    validated(definition.step(structuredClone(state) as State, op), `the result of step for ${op.f}`);
  return {
    summary: 'a user-defined model',
    kind: () => 'strict',
    describe,
    describeState: formatValue,
    ...(definition as Partial<Model>),
    name,
    init: validated(init, 'init'),
    step,
  };
}

function describe({ f, value, output, outcome }: ModelOp): Wording {
  const call = `${f}(${value === null || value === undefined ? '' : formatValue(value)})`;
  const isEcho = output === null || output === undefined || formatValue(output) === formatValue(value);
  const noun =
    outcome !== 'ok' || (isEcho && !call.endsWith('()')) ? call : `${call} → ${formatValue(output)}`;
  return { noun, did: `called ${noun}` };
}
