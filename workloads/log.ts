/**
 * Logs, as in Jepsen's `kafka` workload. Producers send to a few keys, each a log of its own, with or
 * without transactions, and consumers poll them. Every value is sent once, so a polled message identifies
 * its send.
 *
 * A process first chooses its keys, and occasionally changes them. Even-numbered processes use `assign`, so
 * any message that they skip is an anomaly. Odd-numbered ones use `subscribe`, so keys are rebalanced as
 * nodes and clients come and go. At the end two consumers read all keys from the beginning until a poll is
 * empty, which is the only way to prove that a message was lost.
 */
import { log } from '../checkers/log/index.ts';
import {
  type Asked,
  type Context,
  eachProcess,
  fewerSteps,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  nextOp,
  nextOpThen,
  onThreads,
  type Random,
  timeLimit,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { overdueStall, polledMessages, stalledDrainAnomaly } from './shared/stalled-drain.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const KEYS = 4;
/** The probability that a process changes its keys. */
const REASSIGN_RATIO = 0.05;
/** The fraction of the remaining operations that are transactions. The rest are half sends and half polls. */
const TXN_RATIO = 0.5;
const SENDS_MAX = 2;
const TXN_LENGTH_MAX = 4;

const FINAL_CONSUMERS = 2;
/** The final consumers' delay after a failure. */
const RETRY_GAP_NS = 1e9;
const FINAL_NS = 300e9;

type MicroOp = readonly ['send', number, number] | readonly ['poll'];

const POLL: readonly MicroOp[] = [['poll']];

function keysOf({ keyCount }: WorkloadOptions): readonly number[] {
  return Array.from({ length: keyCount > 0 ? keyCount : KEYS }, (_, key) => key);
}

/** At least one of the keys. */
function someOf(keys: readonly number[], random: Random): readonly number[] {
  const chosen = keys.filter(() => random.chance(0.5));
  return chosen.length > 0 ? chosen : [random.pick(keys)];
}

class LogOperations implements Generator {
  readonly #keys: readonly number[];
  /** The next value to send. */
  readonly #next: number;
  /** By thread: the process that has chosen its keys. */
  readonly #consumers: readonly (number | undefined)[];

  constructor(keys: readonly number[], next = 0, consumers: readonly (number | undefined)[] = []) {
    this.#keys = keys;
    this.#next = next;
    this.#consumers = consumers;
  }

  op(context: Context): Asked {
    const step = nextOp({ f: 'poll', value: POLL }, context);
    if (!Array.isArray(step)) return step;
    const [op] = step;
    const process = context.processOf(op.thread);
    const isNew = this.#consumers[op.thread] !== process;
    if (!isNew && !context.random.chance(REASSIGN_RATIO)) return this.#data(op, context.random);
    const f = process % 2 === 0 ? 'assign' : 'subscribe';
    const consumers = this.#consumers.slice();
    consumers[op.thread] = process;
    const next = isNew ? new LogOperations(this.#keys, this.#next, consumers) : this;
    return [{ ...op, f, value: someOf(this.#keys, context.random) }, next];
  }

  #data(op: Exclude<Asked, number | string | null>[0], random: Random): Asked {
    const isTxn = random.chance(TXN_RATIO);
    const isPoll = !isTxn && random.chance(0.5);
    if (isPoll) return [op, this];
    const length = 1 + random.int(isTxn ? TXN_LENGTH_MAX : SENDS_MAX);
    let next = this.#next;
    const value = Array.from({ length }, (): MicroOp => {
      if (isTxn && random.chance(0.5)) return ['poll'];
      return ['send', random.pick(this.#keys), next++];
    });
    const after = new LogOperations(this.#keys, next, this.#consumers);
    return [{ ...op, f: isTxn ? 'txn' : 'send', value }, after];
  }

  update(): Generator {
    return this;
  }
}

interface DrainState {
  readonly keys: readonly number[];
  /** Whether the drains have proven that they cannot reach the end. */
  isStalled(): boolean;
  readonly isAssigned: boolean;
  /** Whether one of its operations is in flight. */
  readonly isInFlight: boolean;
  readonly notBeforeNs: number;
}

/** The final drain of one process: reads all keys from the beginning until a poll is empty. */
class Drain implements Generator {
  readonly #state: DrainState;

  constructor(state: DrainState) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { keys, isAssigned, notBeforeNs } = this.#state;
    if (context.timeNs < notBeforeNs) return notBeforeNs;
    // A failure usually ends the process, and its successor starts unassigned.
    if (!isAssigned && this.#state.isStalled()) return null;
    const assign = { f: 'assign', value: { keys, seek: 'beginning' } };
    const next = this.#with({ isInFlight: true });
    return nextOpThen(isAssigned ? { f: 'poll', value: POLL } : assign, context, next);
  }

  update({ timeNs }: Context, { op }: GeneratorEvent): GeneratorLike {
    // Ignore completions of operations that the thread invoked before the drain.
    if (!this.#state.isInFlight || op.type === 'invoke') return this;
    if (op.type !== 'ok') return this.#with({ isInFlight: false, notBeforeNs: timeNs + RETRY_GAP_NS });
    if (op.f === 'poll' && polledMessages(op.value).length === 0) return null;
    return this.#with({ isInFlight: false, isAssigned: true });
  }

  #with(change: Partial<DrainState>): Drain {
    return new Drain({ ...this.#state, ...change });
  }
}

const SENT = '["send", key, value]';
const SEND_RESULT = '["send", key, [offset, value]]; the offset is null if unknown';
const POLLED = '["poll", {key: [[offset, value], …], …}]';
const REBALANCE = 'preceded by ["rebalance", [key, …]] if the assignment of keys changed';

const logWorkload: Workload = {
  name: 'log',
  summary: 'logs retain every acknowledged message, exactly once and in order',
  operations: [
    {
      f: 'assign',
      access: 'other',
      takes: 'a list of integer keys, or {keys, seek: "beginning"}',
      gives: 'the same',
      doc:
        'Assigns exactly these keys to the process. It keeps its position in keys that it already had, ' +
        'and starts the others (with `seek`, all of them) at the earliest message.',
    },
    {
      f: 'subscribe',
      access: 'other',
      takes: 'a list of keys',
      gives: 'the same',
      doc:
        'The process joins the consumer group, whose members share the keys. It resumes each key at the ' +
        "group's committed offset: after the last successful operation that polled it.",
    },
    {
      f: 'send',
      access: 'write',
      takes: `a list of ${SENT}`,
      gives: `the list with each as ${SEND_RESULT}`,
      doc:
        'Appends the messages, in order, to the logs of their keys. Keys are created on first use. If ' +
        'it fails, no message was appended.',
    },
    {
      f: 'poll',
      access: 'read',
      takes: '[["poll"]]',
      gives: `[${POLLED}]; ${REBALANCE}`,
      doc:
        "Returns some or all of the next messages of the process's keys. It is empty only if the " +
        'process has consumed every acknowledged message. A failed poll does not change the position.',
    },
    {
      f: 'txn',
      access: 'write',
      takes: `a list of ${SENT} and ["poll"]`,
      gives: `the list with each send as ${SEND_RESULT}; each poll as ${POLLED}; ${REBALANCE}`,
      doc:
        'One transaction. Its messages become visible atomically when it commits, even to the process ' +
        'itself. Its polls return only committed messages.',
    },
  ],
  generator: (options) => new LogOperations(keysOf(options)),
  finalGenerator(options, history) {
    const isStalled = (): boolean =>
      history !== undefined && overdueStall(history, options.recoveryS ?? 0) !== undefined;
    const start = { keys: keysOf(options), isStalled, isAssigned: false, isInFlight: false, notBeforeNs: 0 };
    const drains = eachProcess(new Drain(start));
    return timeLimit(
      FINAL_NS,
      onThreads((thread) => thread < FINAL_CONSUMERS, drains),
    );
  },
  simplifiers: [fewerSteps('send', 'txn')],
  checkers: (options) => [
    log({ pollsCommit: true }),
    ...standardCheckers(options, { findStall: stalledDrainAnomaly }),
  ],
};

export default logWorkload;
