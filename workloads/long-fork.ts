/**
 * Long fork: each key is written once, and reads return a whole group of keys. Writes go to the next key,
 * and reads to the most recent groups, because only there can two reads each observe a different half.
 */
import { longFork } from '../checkers/long-fork/index.ts';
import {
  type Asked,
  type Context,
  type Generator,
  type Invocation,
  nextOp,
  type Workload,
} from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const GROUP_SIZE = 2;
/** The number of most recent groups that are read. */
const RECENT_GROUPS = 3;
const WRITE_RATIO = 0.3;

class ForkOperations implements Generator {
  /** Writes to all smaller keys have been invoked. */
  readonly #written: number;

  constructor(written: number) {
    this.#written = written;
  }

  op(context: Context): Asked {
    const { random } = context;
    const isWrite = random.chance(WRITE_RATIO);
    const invocation: Invocation = isWrite
      ? { f: 'txn', value: [['w', this.#written, 1]] }
      : { f: 'txn', value: this.#groupRead(random.int(RECENT_GROUPS)) };
    const step = nextOp(invocation, context);
    if (!Array.isArray(step)) return step;
    return [step[0], isWrite ? new ForkOperations(this.#written + 1) : this];
  }

  #groupRead(back: number): unknown[] {
    const newest = Math.floor(this.#written / GROUP_SIZE);
    const first = GROUP_SIZE * Math.max(0, newest - back);
    return Array.from({ length: GROUP_SIZE }, (_, i) => ['r', first + i, null]);
  }

  update(): Generator {
    return this;
  }
}

const longForkWorkload: Workload = {
  name: 'long-fork',
  summary: 'all reads of a group of keys agree on the order of their writes',
  operations: [
    {
      f: 'txn',
      access: 'write',
      takes: '[["w", key, 1]], or ["r", key, null] for each key of a group',
      gives: 'the same, with the value that each read observed: 1, or null if the key was never written',
      doc: 'Writes one key, or reads several, in one transaction. Each key is written once.',
    },
  ],
  generator: () => new ForkOperations(0),
  checkers: (options) => [longFork(), ...standardCheckers(options)],
};

export default longForkWorkload;
