/** Calls `op` and `update` on anything that can be a generator; for writing your own combinators. */
import type { Context } from '../context.ts';
import type { Asked, GeneratorEvent, GeneratorLike } from '../generator.ts';
import { lift } from './lift.ts';

/** The next operation of anything that can be a generator. */
export function nextOp(generator: GeneratorLike, context: Context): Asked {
  return lift(generator)?.op(context) ?? null;
}

/** Like `nextOp`, but `next` replaces the rest of the generator once it has yielded an operation. */
export function nextOpThen(generator: GeneratorLike, context: Context, next: GeneratorLike): Asked {
  const result = nextOp(generator, context);
  return Array.isArray(result) ? [result[0], next] : result;
}

/** The next state of anything that can be a generator, after an event. */
export function afterEvent(generator: GeneratorLike, context: Context, event: GeneratorEvent): GeneratorLike {
  return lift(generator)?.update(context, event) ?? null;
}

/** @deprecated Use `nextOp`. */
export const asked = nextOp;

/** @deprecated Use `nextOpThen`. */
export const askedThen = nextOpThen;

/** @deprecated Use `afterEvent`. */
export const told = afterEvent;
