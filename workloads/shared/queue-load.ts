/**
 * The load of the `queue` workload. It enqueues 1, 2, 3, … and alternates between filling the queue and
 * emptying it, so that most faults meet a backlog.
 *
 * An indeterminate dequeue may take any value at any later time, so one that took nothing hides one loss. No
 * run can therefore both dequeue under faults and prove every loss. Half of the runs with faults defer their
 * dequeues to the final drain, and the others test dequeues under faults. With `--backlog`, every run defers.
 */
import {
  type Asked,
  type Context,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Invocation,
  NS_PER_S,
  nextOpThen,
  type Op,
  type WorkloadOptions,
} from '../../src/index.ts';

export const DEQUEUE: Invocation = { f: 'dequeue', value: null };

const DEFERRING_RUNS_RATIO = 0.5;
const ENQUEUE_RATIOS = { deferring: 1, filling: 0.8, emptying: 0.25 } as const;
/** After an indeterminate dequeue, until an operation succeeds. Further dequeues would hide losses. */
const OUTAGE_ENQUEUE_RATIO = 0.8;
/** Filling ends at a backlog in this range. The goal rises with the number of indeterminate dequeues. */
const GOAL_MIN = 32;
const GOAL_MAX = 500;
/** Some brokers drop messages from longer queues by default. */
const DEFAULT_CAPACITY = 1000;
const DEFAULT_RECOVERY_S = 10;

interface State {
  readonly phase: keyof typeof ENQUEUE_RATIOS;
  readonly nextValue: number;
  /** An upper bound on the length of the queue, unless it has reported being empty when it was not. */
  readonly backlog: number;
  /** At this backlog, only dequeues are generated. */
  readonly capacity: number;
  readonly unknownDequeues: number;
  readonly isInOutage: boolean;
  /** While deferring: the last time at which an enqueue succeeded or a node was down. */
  readonly progressNs: number;
  /** A queue that accepts nothing for this long may be full, and must be emptied to stay available. */
  readonly stallNs: number;
}

class QueueLoad implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { nextValue, backlog, capacity, isInOutage } = this.#state;
    const phase = this.#phaseAt(context.timeNs);
    const enqueueRatio = isInOutage && backlog < GOAL_MAX ? OUTAGE_ENQUEUE_RATIO : ENQUEUE_RATIOS[phase];
    if (backlog >= capacity || !context.random.chance(enqueueRatio))
      return nextOpThen(DEQUEUE, context, this.#with({ phase }));
    const next = this.#with({ phase, nextValue: nextValue + 1, backlog: backlog + 1 });
    return nextOpThen({ f: 'enqueue', value: nextValue }, context, next);
  }

  update({ cluster }: Context, { op }: GeneratorEvent): Generator {
    if (op.type === 'invoke') return this;
    const { backlog, unknownDequeues, isInOutage, progressNs } = this.#state;
    const isDequeue = op.f === 'dequeue';
    if (isDequeue && isEmpty(op)) return this.#with({ phase: 'filling', backlog: 0, isInOutage: false });
    const isOk = op.type === 'ok';
    const mayHaveTaken = isDequeue && op.type === 'info';
    const shortens = isDequeue ? isOk : op.type === 'fail';
    return this.#with({
      backlog: shortens ? Math.max(0, backlog - 1) : backlog,
      unknownDequeues: unknownDequeues + Number(mayHaveTaken),
      isInOutage: !isOk && (isInOutage || mayHaveTaken),
      progressNs: isOk || cluster.nodes.some(({ state }) => state !== 'up') ? op.timeNs : progressNs,
    });
  }

  #phaseAt(timeNs: number): State['phase'] {
    const { phase, backlog, capacity, unknownDequeues, progressNs, stallNs } = this.#state;
    const goal = Math.min(GOAL_MIN + 2 * unknownDequeues, GOAL_MAX, capacity);
    if (phase !== 'deferring') return backlog >= goal ? 'emptying' : phase;
    return backlog >= capacity || timeNs - progressNs >= stallNs ? 'emptying' : phase;
  }

  #with(changes: Partial<State>): QueueLoad {
    return new QueueLoad({ ...this.#state, ...changes });
  }
}

export function queueLoad({ backlog, isFaultFree, recoveryS }: WorkloadOptions): GeneratorLike {
  const isRequested = backlog !== undefined;
  const stallNs = isRequested ? Infinity : ((recoveryS || DEFAULT_RECOVERY_S) * NS_PER_S) / 2;
  return ({ random, timeNs }: Context) => {
    const defers = isRequested || (!isFaultFree && random.chance(DEFERRING_RUNS_RATIO));
    const phase = defers ? 'deferring' : 'filling';
    return new QueueLoad({
      phase,
      nextValue: 1,
      backlog: 0,
      capacity: backlog ?? DEFAULT_CAPACITY,
      unknownDequeues: 0,
      isInOutage: false,
      progressNs: timeNs,
      stallNs,
    });
  };
}

/** Whether this completion of a dequeue reports an empty queue. */
export function isEmpty({ type, value, error }: Op): boolean {
  return type === 'ok' ? (value ?? null) === null : type === 'fail' && error === 'empty';
}
