/**
 * Reads through a cache, most of them of very few keys and many at once, while these are written now and
 * then: each write takes all copies away, and what comes then must not all go to the store behind. Reads tell
 * which node has answered, and from which of its loads the value is.
 */
import { sharedLoads } from '../checkers/shared-loads/index.ts';
import {
  type Context,
  firstKeys,
  type Invocation,
  renumbered,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { finalReads } from './shared/final-reads.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 6;
/** So much of the load is for the first key. */
const HOT_RATIO = 0.7;
const WRITE_RATIO = 0.05;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

function operation(keyCount: number) {
  return ({ random }: Context): Invocation => {
    const key = random.chance(HOT_RATIO) ? 0 : random.int(keyCount);
    if (random.chance(WRITE_RATIO)) return { f: 'write', key, value: random.int(1_000_000) };
    return { f: 'read', key, value: null };
  };
}

const hotReads: Workload = {
  name: 'hot-reads',
  summary: 'many reads of few keys at once share what the cache loads for them',
  operations: [
    {
      f: 'read',
      takes: 'null',
      gives: '{ value, node, load }: the value, who answered, and the number of the load that it is from',
      doc: 'Reads through the cache. Whoever answers from a copy names the load that brought it.',
    },
    {
      f: 'write',
      takes: 'a whole number',
      gives: 'the same',
      doc: 'Replaces the value of the key, and takes its copies away.',
    },
  ],
  generator: (options) => operation(keyCountOf(options)),
  finalGenerator: (options) => finalReads({ keyCount: keyCountOf(options) }),
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [sharedLoads(), ...usualCheckers(options)],
};

export default hotReads;
