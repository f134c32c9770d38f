/** An endless series of operations that carry the integers from 0. */
import { type Generator, type Invocation, nextOpThen } from '../../src/index.ts';

export function counting(operation: (number: number) => Invocation, next = 0): Generator {
  const generator: Generator = {
    op: (context) => nextOpThen(operation(next), context, counting(operation, next + 1)),
    update: () => generator,
  };
  return generator;
}
