/**
 * Serves fetch requests. An empty response asserts that no further record was acknowledged before the
 * request. So before returning one, the broker confirms that it is still the leader and knows the high
 * watermark.
 */
import type { Env } from '../../../src/index.ts';
import type { MetadataQuorum } from '../metadata/quorum.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import { type Fetched, type Reply, type Request, rejected } from '../requests.ts';

export type Fetch = Extract<Request, { readonly kind: 'fetch' }>;

/** How long a fetch may wait for that confirmation, on top of its own `waitMs`. */
const TIMEOUT_MS = 400;

/** Upper bound on the number of purging compactions in one leader epoch. */
const PURGES_PER_EPOCH = 0x1_0000_0000;

interface Pending {
  readonly fetch: Fetch;
  readonly respond: (reply: Reply) => void;
  readonly replicas: readonly Replica[];
  readonly epochs: readonly number[];
  readonly receivedMs: number;
  /** Leadership of these replicas was confirmed after the request arrived. */
  isConfirmed: boolean;
  isConfirming: boolean;
  isReading: boolean;
}

export class Fetches {
  readonly #env: Pick<Env<never>, 'monotonic'>;
  readonly #quorum: MetadataQuorum;
  readonly #replicas: Replicas;
  #pending: Pending[] = [];

  constructor(env: Pick<Env<never>, 'monotonic'>, quorum: MetadataQuorum, replicas: Replicas) {
    this.#env = env;
    this.#quorum = quorum;
    this.#replicas = replicas;
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  fetch(fetch: Fetch, respond: (reply: Reply) => void): void {
    const replicas = fetch.positions.map(({ partition }) => this.#replicas.get(partition));
    if (!replicas.every((replica) => replica?.leader != null)) {
      respond(rejected('not-leader'));
      return;
    }
    const leaders = replicas as readonly Replica[];
    if (leaders.some(({ log }, i) => isOutside(fetch.positions[i]!.offset, log))) {
      respond(rejected('out-of-range'));
      return;
    }
    this.#pending.push({
      fetch,
      respond,
      replicas: leaders,
      epochs: leaders.map(({ state }) => state.epoch),
      receivedMs: this.#env.monotonic(),
      isConfirmed: false,
      isConfirming: false,
      isReading: false,
    });
  }

  offsets(
    { partition, timeMs }: Extract<Request, { kind: 'offsets' }>,
    respond: (reply: Reply) => void,
  ): void {
    const replica = this.#replicas.get(partition);
    if (replica?.leader == null || !replica.leader.knowsHighWatermark) respond(rejected('not-leader'));
    else {
      const { committed, log } = replica;
      const at = Math.min(log.offsetAt(timeMs), committed);
      respond({ kind: 'offsets', start: log.start, end: committed, at });
    }
  }

  /** Call at the end of each turn. Ticks ensure several turns per second. */
  endTurn(): void {
    if (this.#pending.length === 0) return;
    const pending = this.#pending;
    this.#pending = [];
    const rest = pending.filter((each) => !this.#attempt(each));
    this.#pending.push(...rest);
  }

  /** Returns true if the fetch is complete or its read has started. */
  #attempt(pending: Pending): boolean {
    const { respond, fetch, replicas, epochs, receivedMs } = pending;
    if (!replicas.every(({ leader, state }, i) => leader !== null && state.epoch === epochs[i])) {
      respond(rejected('not-leader'));
      return true;
    }
    const readable = fetch.positions.filter(
      ({ offset }, i) => offset < this.readableEnd(replicas[i]!, fetch),
    );
    if (readable.length > 0) {
      this.#read(pending);
      return true;
    }
    const waitedMs = this.#env.monotonic() - receivedMs;
    const hasAll = replicas.every((replica) => this.isAtEnd(replica, fetch));
    if (pending.isConfirmed && hasAll && waitedMs >= fetch.waitMs) {
      respond({ kind: 'fetched', partitions: [] });
      return true;
    }
    if (waitedMs > fetch.waitMs + TIMEOUT_MS) {
      respond(rejected('busy'));
      return true;
    }
    if (!pending.isConfirmed && !pending.isConfirming) this.#confirm(pending);
    return false;
  }

  #confirm(pending: Pending): void {
    pending.isConfirming = true;
    this.confirm((isLatest) => {
      pending.isConfirming = false;
      pending.isConfirmed = isLatest;
    });
  }

  /** Confirms that the local metadata includes every leader change before this call. */
  protected confirm(done: (isLatest: boolean) => void): void {
    this.#quorum.sync(done);
  }

  /** The high watermark or, with `isStable`, the last stable offset. */
  protected readableEnd({ committed, log }: Replica, { isStable }: Fetch): number {
    return isStable ? Math.min(committed, log.producers.lastStable(committed)) : committed;
  }

  /** True if every acknowledged record is readable. */
  protected isAtEnd(replica: Replica, fetch: Fetch): boolean {
    return replica.leader!.knowsHighWatermark && this.readableEnd(replica, fetch) === replica.committed;
  }

  /**
   * True if a tombstone after `offset` was purged before the consumer read it. If `seen` is 0 or from another
   * leader epoch, any purge counts, unless the consumer starts from the beginning.
   */
  protected hasMissedTombstone({ log, state }: Replica, offset: number, seen: number): boolean {
    const isOurs = Math.floor(seen / PURGES_PER_EPOCH) === state.epoch;
    return log.hasPurged(offset, isOurs ? seen % PURGES_PER_EPOCH : -1);
  }

  /** Reads partitions in order until the byte limit is reached. */
  #read({ respond, fetch, replicas }: Pending): void {
    const partitions: Fetched[] = [];
    let bytes = 0;
    const next = (i: number): void => {
      const replica = replicas[i];
      if (replica === undefined || bytes >= fetch.bytesMax) {
        respond({ kind: 'fetched', partitions });
        return;
      }
      const { offset, partition } = fetch.positions[i]!;
      const below = this.readableEnd(replica, fetch);
      if (offset >= below) {
        next(i + 1);
        return;
      }
      const seen = seenNow(replica);
      // During the read, a deposed leader may truncate its log, and forget aborts until it has replayed them.
      const aborted = fetch.isStable ? replica.log.producers.abortedIn(offset, below) : [];
      replica.log.read(offset, { bytesMax: fetch.bytesMax - bytes, below }, (batches) => {
        if (fetch.seen !== null && this.hasMissedTombstone(replica, offset, fetch.seen)) {
          respond(rejected('out-of-range'));
          return;
        }
        bytes += batches.length;
        partitions.push({ partition, batches: batches.slice(), seen, aborted });
        next(i + 1);
      });
    };
    next(0);
  }
}

function isOutside(offset: number, log: { readonly start: number; readonly end: number }): boolean {
  return offset < log.start || offset > log.end;
}

/** The `seen` token for a consumer that reads this leader's log now. */
function seenNow({ log, state }: Replica): number {
  return state.epoch * PURGES_PER_EPOCH + log.purgeCount;
}
