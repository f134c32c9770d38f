/**
 * The system under test within an experiment: registers behind two servers. It records the ground truth of
 * every request, response and partition. It is linearizable unless `lies` is set, which makes the final read
 * stale.
 */
import type { ObservedFault, SeenRequest } from '../../checkers/testimony/index.ts';
import type { Client, Completion, Invocation, NodeId, PlayTime, Random } from '../../src/index.ts';

export const SERVERS = ['s1', 's2'] as const;
/** The key of the final operations, which run sequentially after the fault is healed. */
export const LAST_KEY = 'last';
/** Maximum one-way latency. */
const LATENCY_NS = 1_000_000;

type Writable<T> = { -readonly [K in keyof T]: T[K] };

export interface InnerSystemOptions {
  readonly time: PlayTime;
  readonly random: Random;
  readonly lies: boolean;
}

export class InnerSystem {
  readonly requests: Writable<SeenRequest>[] = [];
  readonly faults: Writable<ObservedFault>[] = [];
  readonly #options: InnerSystemOptions;
  /** Every value of each key, newest last. */
  readonly #registers = new Map<unknown, unknown[]>();

  constructor(options: InnerSystemOptions) {
    this.#options = options;
  }

  partition(node: NodeId): void {
    this.faults.push({ node, fromNs: this.#options.time.nowNs(), untilNs: null, lost: 0 });
  }

  /** Returns the number of messages that the partition dropped. */
  heal(node: NodeId): number {
    const fault = this.#faultOf(node);
    if (fault === undefined) return 0;
    fault.untilNs = this.#options.time.nowNs();
    return fault.lost;
  }

  #faultOf(node: NodeId): Writable<ObservedFault> | undefined {
    return this.faults.find((fault) => fault.node === node && fault.untilNs === null);
  }

  client(process: number, node: NodeId): Client {
    return { invoke: (op, done) => this.#invoke(op, { process, node, done }), close() {} };
  }

  #invoke(
    { f, key = '', value }: Invocation,
    { process, node, done }: { process: number; node: NodeId; done: (completion: Completion) => void },
  ): void {
    const { time } = this.#options;
    const askedNs = time.nowNs();
    const request: Writable<SeenRequest> = {
      process,
      f,
      key,
      value: value ?? null,
      askedNs,
      isDone: false,
      answer: null,
      answeredNs: null,
    };
    this.requests.push(request);
    this.#send(node, () => {
      const completion = this.#apply(request);
      request.isDone = completion.type === 'ok';
      request.answer = completion.value ?? null;
      this.#send(node, () => {
        request.answeredNs = time.nowNs();
        done(completion);
      });
    });
  }

  /** Messages to or from a partitioned server are dropped. */
  #send(node: NodeId, arrive: () => void): void {
    const { time, random } = this.#options;
    time.after(1 + random.int(LATENCY_NS), () => {
      const fault = this.#faultOf(node);
      if (fault === undefined) arrive();
      else fault.lost++;
    });
  }

  #apply({ f, key, value }: SeenRequest): Completion {
    const values = this.#registers.get(key) ?? [null];
    this.#registers.set(key, values);
    if (f === 'read') {
      const isLie = this.#options.lies && key === LAST_KEY;
      return { type: 'ok', value: values.at(isLie ? -2 : -1) };
    }
    const [expected, next] = f === 'cas' ? (value as readonly [unknown, unknown]) : [values.at(-1), value];
    if (values.at(-1) !== expected) return { type: 'fail', error: 'precondition-failed' };
    values.push(next);
    return { type: 'ok' };
  }
}
