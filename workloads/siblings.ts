/**
 * Registers of a store that keeps what is written at the same time side by side: who writes replaces what
 * he has read, and nothing else. Half of the operations are reads, as only who has read replaces anything;
 * one change in five is a removal.
 *
 * Few keys are in use at a time, so that clients meet, and they change: a key that nobody touches for a
 * while shows what comes back too late, or was forgotten too early. At the end every node is asked for all
 * keys again and again, until replicas have had the time that they may take to converge.
 */
import { siblings as siblingsChecker } from '../checkers/siblings/index.ts';
import {
  type Asked,
  asked,
  type Context,
  concat,
  cycle,
  eachThread,
  firstKeys,
  type Generator,
  type GeneratorLike,
  onThreads,
  type PlannedOp,
  renumbered,
  sleep,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const KEYS = 24;
/**
 * Keys in use at a time, and how many operations it takes until the next key takes the place of one of
 * them.
 */
const KEYS_IN_USE = 5;
const OPS_PER_TURN = 60;
const READ_RATIO = 0.5;
const REMOVE_RATIO = 0.2;
/** After a fault the system may take some seconds to answer, and then so many until replicas agree. */
const RECOVERY_S = 10;
const CONVERGENCE_S = 5;
const ROUND_S = 2;
const NS_PER_S = 1e9;

function keyCountOf({ keyCount }: WorkloadOptions): number {
  return keyCount > 0 ? keyCount : KEYS;
}

/** No operation names what another one has answered, so that any of them can be left out of a plan. */
class Operations implements Generator {
  readonly #keyCount: number;
  readonly #ops: number;

  constructor(keyCount: number, ops = 0) {
    this.#keyCount = keyCount;
    this.#ops = ops;
  }

  op(context: Context): Asked {
    const { random } = context;
    const ops = this.#ops;
    const inUse = Math.min(KEYS_IN_USE, this.#keyCount);
    const key = (Math.floor(ops / OPS_PER_TURN) + random.int(inUse)) % this.#keyCount;
    const answer = asked({ f: 'read', key, value: null }, context);
    if (!Array.isArray(answer)) return answer;
    const [read] = answer as [PlannedOp, GeneratorLike];
    const next = new Operations(this.#keyCount, ops + 1);
    if (random.chance(READ_RATIO)) return [read, next];
    if (random.chance(REMOVE_RATIO)) return [{ ...read, f: 'remove', value: {} }, next];
    return [{ ...read, f: 'write', value: { value: ops } }, next];
  }

  update(): Generator {
    return this;
  }
}

/** How long replicas may take to converge after changes and faults. */
function convergenceS({ recoveryS = RECOVERY_S }: WorkloadOptions): number {
  return recoveryS + CONVERGENCE_S;
}

function finalGenerator(options: WorkloadOptions): GeneratorLike {
  const reads = Array.from({ length: keyCountOf(options) }, (_, key) => ({ f: 'read', key, value: null }));
  const rounds = Math.ceil(convergenceS(options) / ROUND_S) + 1;
  const all = concat(cycle(concat(...reads, sleep(ROUND_S * NS_PER_S)), rounds), ...reads);
  // Threads next to each other use different nodes.
  return onThreads((thread) => thread >= 0 && thread < options.nodeCount, eachThread(all));
}

const siblings: Workload = {
  name: 'siblings',
  summary: 'what is written at once stays side by side, nothing acknowledged gets lost, replicas converge',
  operations: [
    {
      f: 'read',
      takes: 'null',
      gives: 'the list of values, in any order; [] where there is none',
      doc: 'Gives all values that nobody has replaced, as far as the replica that answers knows.',
    },
    {
      f: 'write',
      takes: '{value}: a whole number',
      gives: 'the same',
      doc:
        'Writes the value, and replaces what the process has read last of the key; all else stays beside it. Each ' +
        'number is written once.',
    },
    {
      f: 'remove',
      takes: '{}',
      gives: 'the same',
      doc: 'Removes what the process has read last of the key; all else stays.',
    },
  ],
  generator: (options) => new Operations(keyCountOf(options)),
  finalGenerator,
  simplifiers: [firstKeys, renumbered(valuesOf('write'))],
  checkers: (options) => [
    siblingsChecker({ convergenceMs: 1000 * convergenceS(options) }),
    ...usualCheckers(options),
  ],
};

export default siblings;
