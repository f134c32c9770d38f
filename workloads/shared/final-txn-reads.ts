/**
 * Final reads for transactional workloads: every key that any transaction tried to write is read once more
 * after the last heal. Without them, the last writes to most keys would never be observed.
 */
import {
  type Asked,
  type Context,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type History,
  nextOpThen,
  type WorkloadOptions,
} from '../../src/index.ts';

const RETRY_DELAY_NS = 250_000_000;
const DEFAULT_RECOVERY_S = 10;

type MicroOp = readonly [f: string, key: number, value: unknown];
type Txn = readonly MicroOp[];

export interface FinalTxnReads {
  /** The name of the micro-operation that reads a key. All others are writes. */
  readonly read: string;
  /** No more than the workload's own transactions have, so that every client supports it. */
  readonly keysPerTxn: number;
}

interface State {
  readonly txns: readonly Txn[];
  /** Index of the first transaction that was not invoked yet. */
  readonly next: number;
  readonly retries: readonly { readonly txn: Txn; readonly dueNs: number }[];
  /** By thread. */
  readonly inFlight: ReadonlyMap<number, Txn>;
  /** Without a success for this long the reads stop, and the availability checker reports the outage. */
  readonly timeoutNs: number;
  /** Time of the latest success, or of the first invocation. */
  readonly progressNs?: number;
}

class ReadAll implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  op(context: Context): Asked {
    const { txns, next, retries, inFlight, timeoutNs, progressNs = context.timeNs } = this.#state;
    if (context.timeNs > progressNs + timeoutNs) return null;
    const invoke = (value: Txn, changes: Partial<State>) =>
      nextOpThen({ f: 'txn', value }, context, this.#with({ ...changes, progressNs }));
    if (next < txns.length) return invoke(txns[next]!, { next: next + 1 });
    const [retry] = retries;
    if (retry === undefined) return inFlight.size > 0 ? 'pending' : null;
    return retry.dueNs > context.timeNs ? retry.dueNs : invoke(retry.txn, { retries: retries.slice(1) });
  }

  update(_context: Context, { op, thread }: GeneratorEvent): Generator {
    const inFlight = new Map(this.#state.inFlight);
    if (op.type === 'invoke') return this.#with({ inFlight: inFlight.set(thread, op.value as Txn) });
    const txn = inFlight.get(thread);
    if (txn === undefined) return this;
    inFlight.delete(thread);
    if (op.type === 'ok') return this.#with({ inFlight, progressNs: op.timeNs });
    return this.#with({
      inFlight,
      retries: [...this.#state.retries, { txn, dueNs: op.timeNs + RETRY_DELAY_NS }],
    });
  }

  #with(changes: Partial<State>): ReadAll {
    return new ReadAll({ ...this.#state, ...changes });
  }
}

/** A workload's `finalGenerator`. Each read is retried until it succeeds. */
export function finalTxnReads({ read, keysPerTxn }: FinalTxnReads) {
  return ({ recoveryS }: WorkloadOptions, history?: History): GeneratorLike => {
    if (history === undefined) return null;
    const reads = writtenKeys(history, read).map((key): MicroOp => [read, key, null]);
    const txns = Array.from({ length: Math.ceil(reads.length / keysPerTxn) }, (_, i) =>
      reads.slice(i * keysPerTxn, (i + 1) * keysPerTxn),
    );
    const timeoutNs = Math.max(recoveryS ?? 0, DEFAULT_RECOVERY_S) * 1e9;
    return new ReadAll({ txns, next: 0, retries: [], inFlight: new Map(), timeoutNs });
  };
}

/** Includes failed writes: if one of them is visible, that is an aborted read. */
function writtenKeys(history: History, read: string): number[] {
  const keys = new Set<number>();
  for (let i = 0; i < history.length; i++) {
    if (history.typeAt(i) !== 'invoke' || history.fAt(i) !== 'txn') continue;
    for (const [f, key] of history.valueAt(i) as Txn) if (f !== read) keys.add(key);
  }
  return [...keys].sort((a, b) => a - b);
}
