/** A generator that depends on what has happened before its turn. */
import type { Context } from '../context.ts';
import type { Generator, GeneratorLike } from '../generator.ts';
import { nextOp } from './ask.ts';

/** Creates the generator only when its first operation is due. */
export function lazy(create: (context: Context) => GeneratorLike): Generator {
  const generator: Generator = { op: (context) => nextOp(create(context), context), update: () => generator };
  return generator;
}
