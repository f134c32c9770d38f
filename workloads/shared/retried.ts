/**
 * Retries a final operation until it succeeds, with one attempt in flight at a time. A final read may poll
 * for half a minute, and overlapping attempts would multiply that work.
 */
import {
  type Asked,
  type Context,
  delay,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Invocation,
  nextOp,
  untilOk,
} from '../../src/index.ts';

export interface RetryOptions {
  /** The shortest time between the starts of two attempts. */
  readonly gapNs: number;
  readonly attemptsMax: number;
}

interface State {
  readonly attemptCount: number;
  /** How much of `attemptsMax` is left. */
  readonly budget: number;
  readonly latest?: { readonly thread: number; readonly timeNs: number };
}

class Attempts implements Generator {
  readonly #invocation: Invocation;
  readonly #gapNs: number;
  readonly #state: State;

  constructor(invocation: Invocation, gapNs: number, state: State) {
    this.#invocation = invocation;
    this.#gapNs = gapNs;
    this.#state = state;
  }

  op(context: Context): Asked {
    const { attemptCount, latest } = this.#state;
    if (latest !== undefined && !context.isFree(latest.thread)) return 'pending';
    const step = nextOp(this.#invocation, context);
    if (!Array.isArray(step)) return step;
    // Consecutive threads use different nodes.
    const threads = context.threads();
    const thread = latest ? (threads.find((each) => each > latest.thread) ?? threads[0]!) : step[0].thread;
    if (!context.isFree(thread)) return 'pending';
    const op = { ...step[0], thread };
    return [op, this.#with({ attemptCount: attemptCount + 1, latest: op })];
  }

  update({ threadCount, cluster }: Context, { op, thread }: GeneratorEvent): GeneratorLike {
    const { attemptCount, budget, latest } = this.#state;
    if (op.type === 'invoke' || thread !== latest?.thread) return this;
    // A slow attempt also uses up those that the idle threads could have made, so that a hung system does
    // not cost one timeout after another.
    const gapCount = Math.floor((op.timeNs - latest.timeNs) / this.#gapNs);
    const left = budget - Math.max(1, Math.min(threadCount, gapCount));
    const hasUntriedNode = attemptCount < Math.min(threadCount, cluster.nodes.length);
    return left > 0 || hasUntriedNode ? this.#with({ budget: left }) : null;
  }

  #with(changes: Partial<State>): Attempts {
    return new Attempts(this.#invocation, this.#gapNs, { ...this.#state, ...changes });
  }
}

/** Each retry goes to the next node. Inside `eachThread`, every thread retries on its own node instead. */
export function retried(invocation: Invocation, { gapNs, attemptsMax }: RetryOptions): GeneratorLike {
  return delay(gapNs, untilOk(new Attempts(invocation, gapNs, { attemptCount: 0, budget: attemptsMax })));
}
