/**
 * Monotonic counters: no process may observe a counter decrease, whichever node it contacts. Every `inc`
 * returns the new value, so a node that regresses is detected at once.
 */
import { monotonic } from '../checkers/monotonic/index.ts';
import {
  type Context,
  firstKeys,
  type Invocation,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { finalReads } from './shared/final-reads.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 3;
const READ_RATIO = 0.6;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

function operation(keyCount: number) {
  return ({ random }: Context): Invocation => {
    const f = random.chance(READ_RATIO) ? 'read' : 'inc';
    return { f, key: random.int(keyCount), value: null };
  };
}

const monotonicWorkload: Workload = {
  name: 'monotonic',
  summary: 'no process ever observes an increment-only counter decrease',
  operations: [
    {
      f: 'inc',
      access: 'write',
      takes: 'null',
      gives: 'the new value',
      doc: 'Increments the counter of the key, which starts at 0, and returns the new value.',
    },
    {
      f: 'read',
      access: 'read',
      takes: 'null',
      gives: 'the value',
      doc:
        'Returns the value. It may lag behind other processes, but not behind what this process has ' +
        'observed.',
    },
  ],
  generator: (options) => operation(keyCountOf(options)),
  finalGenerator: (options) => finalReads(options, { keyCount: keyCountOf(options) }),
  simplifiers: [firstKeys],
  checkers: (options) => [monotonic(), ...standardCheckers(options)],
};

export default monotonicWorkload;
