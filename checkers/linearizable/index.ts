/**
 * Linearizability (Herlihy and Wing, 1990): each operation appears to take effect atomically between its
 * invocation and its completion. Independent keys are checked separately, which is sound because
 * linearizability is local. A failing key is reported with a minimal set of contradictory operations.
 */
import { BadInputError, type CheckerPlugin } from '../../src/index.ts';
import { ANY_VALUE, FLAG, oneOf, optional, parseOptions, TEXT } from '../lib/options.ts';
import { type LinearizableOptions, linearizable, NAME } from './checker.ts';
import { suggestedModel } from './suggestion.ts';

// The engine, for a checker that partitions and explains a history in its own way.
export { NEVER } from './calls.ts';
export { search } from './engine.ts';
export { problemOf } from './problem.ts';
export { Semantics } from './semantics.ts';

export { type LinearizableOptions, linearizable };

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'each operation appears to take effect atomically between its invocation and its completion',
  anomalies: {
    nonlinearizable:
      'No order of the operations, each between its invocation and its completion, explains what they returned.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      model: optional(TEXT, 'cas-register'),
      failObserves: optional(FLAG, false),
      nilReads: optional(oneOf(['initial', 'unknown']), 'initial'),
      init: optional(ANY_VALUE),
      anyInit: optional(FLAG, false),
      numbersAsText: optional(FLAG, false),
      fast: optional(FLAG, true),
    });
    return linearizable({ ...parsed, init: initOption(parsed.init) });
  },
  suggest: suggestedModel,
};
export default plugin;

/** A command line has only strings and numbers, so a map is given as JSON. */
function initOption(init: unknown): unknown {
  if (init === 'null') return undefined;
  if (typeof init !== 'string' || !init.startsWith('{')) return init;
  try {
    return JSON.parse(init);
  } catch {
    throw new BadInputError('bad-argument', `option "init" of checker ${NAME} is not valid JSON: ${init}`);
  }
}
