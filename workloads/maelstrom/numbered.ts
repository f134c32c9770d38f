/** An endless series of operations that carry the integers from 0. */
import { type Context, type Generator, type Invocation, nextOpThen } from '../../src/index.ts';

export function counting(operation: (number: number, context: Context) => Invocation, next = 0): Generator {
  const generator: Generator = {
    op: (context) => nextOpThen(operation(next, context), context, counting(operation, next + 1)),
    update: () => generator,
  };
  return generator;
}
