/**
 * The transaction coordinator, which runs two-phase commit. It persists the participating partitions, then
 * the decision, and then writes a marker to each partition, retrying across failovers. A persisted decision
 * is final. A commit is acknowledged only after every partition has its marker.
 */
import { Reader, Writer } from '../../../src/index.ts';
import type { Calls } from '../broker/calls.ts';
import type { Replica } from '../replication/replica.ts';
import { type Reply, type Request, rejected } from '../requests.ts';
import type { CoordinatorEnv } from './coordinator.ts';
import { StateLog, type StateOwner, type StateRecord } from './state-log.ts';
import { type Transaction, transaction } from './transaction.ts';

type Of<Kind extends Request['kind']> = Extract<Request, { readonly kind: Kind }>;
type Respond = (reply: Reply) => void;

interface Completion {
  /** The partitions that have not acknowledged their marker. */
  readonly left: Set<number>;
  readonly responders: Respond[];
}

export class Transactions implements StateOwner {
  protected readonly log: StateLog;
  readonly #env: CoordinatorEnv;
  readonly #calls: Calls;
  protected readonly all = new Map<string, Transaction>();
  /** Transactional ids with a write in progress. */
  readonly #busy = new Set<string>();
  readonly #completions = new Map<string, Completion>();
  /** When this coordinator first saw each open transaction. */
  readonly #sinceMs = new Map<string, number>();

  constructor(env: CoordinatorEnv, replica: Replica, calls: Calls) {
    this.#env = env;
    this.#calls = calls;
    this.log = new StateLog(replica, this);
  }

  clear(): void {
    for (const { responders } of this.#completions.values())
      for (const respond of responders) respond({ kind: 'unknown' });
    for (const state of [this.all, this.#busy, this.#completions, this.#sinceMs]) state.clear();
  }

  set({ key, value }: StateRecord): void {
    if (value === null) this.all.delete(key);
    else this.all.set(key, transaction.decode(new Reader(value)));
  }

  endTurn(): void {
    this.log.endTurn();
  }

  /** Persists a transaction's new state. */
  protected write(name: string, next: Transaction, respond: Respond, then: () => void): void {
    const writer = new Writer(64);
    transaction.encode(next, writer);
    this.#busy.add(name);
    this.log.write([{ key: name, value: writer.bytesCopy() }], this.#env.now(), (outcome) => {
      this.#busy.delete(name);
      if (outcome === 'written') then();
      else respond({ kind: 'unknown' });
    });
  }

  /**
   * Returns the transaction, or null if there is none. If the coordinator is busy, replies and returns
   * undefined.
   */
  #lookUp(name: string, respond: Respond): Transaction | null | undefined {
    if (!this.log.isReady) respond(rejected(this.log.replica.leader === null ? 'not-leader' : 'busy'));
    else if (this.#busy.has(name)) respond(rejected('busy'));
    else return this.all.get(name) ?? null;
    return undefined;
  }

  claim({ name }: Of<'claim'>, respond: Respond): void {
    const known = this.#lookUp(name, respond);
    if (known === undefined) return;
    if (known === null) {
      const producer = { id: this.#env.newProducerId(), epoch: 1 };
      const fresh: Transaction = { status: 'idle', producer, partitions: [], last: null };
      this.write(name, fresh, respond, () => respond({ kind: 'producer', producer }));
    } else if (known.status === 'idle') {
      const producer = nextOf(known);
      this.write(name, { ...known, producer }, respond, () => respond({ kind: 'producer', producer }));
    } else {
      respond(rejected('busy'));
      if (known.status === 'open') this.#decide(name, known, { commits: false, respond: () => {} });
    }
  }

  enlist({ name, partitions, producer }: Of<'enlist'>, respond: Respond): void {
    const known = this.#lookUp(name, respond);
    if (known === undefined) return;
    if (known === null || !isSame(known, producer) || isDecided(known)) respond(rejected('fenced'));
    else if (partitions.every((each) => known.partitions.includes(each))) respond({ kind: 'done' });
    else {
      const all = [...new Set([...known.partitions, ...partitions])];
      this.write(name, { ...known, status: 'open', partitions: all }, respond, () =>
        respond({ kind: 'done' }),
      );
    }
  }

  end({ commits, name, producer }: Of<'end'>, respond: Respond): void {
    const known = this.#lookUp(name, respond);
    if (known === undefined) return;
    if (known !== null && known.last?.epoch === producer.epoch && known.producer.id === producer.id) {
      // Repeat the original reply, even if the next transaction is open or another producer has the id.
      const next = { id: producer.id, epoch: producer.epoch + 1 };
      if (known.last.commits !== commits) respond(rejected('fenced'));
      else if (!isDecided(known)) respond({ kind: 'producer', producer: next });
      else this.#sendMarkers(name, known).responders.push(respond);
    } else if (known === null || !isSame(known, producer)) respond(rejected('fenced'));
    else if (known.status === 'idle') respond({ kind: 'producer', producer });
    else this.#decide(name, known, { commits, respond });
  }

  /** Persists the decision: the commit point. */
  #decide(
    name: string,
    known: Transaction,
    { commits, respond }: { commits: boolean; respond: Respond },
  ): void {
    const next: Transaction = {
      status: commits ? 'committing' : 'aborting',
      producer: nextOf(known),
      partitions: known.partitions,
      last: { epoch: known.producer.epoch, commits },
    };
    this.write(name, next, respond, () => this.#sendMarkers(name, next).responders.push(respond));
  }

  // ---- transaction markers ----------------------------------------------------------------------

  #sendMarkers(name: string, known: Transaction): Completion {
    const running = this.#completions.get(name);
    if (running !== undefined) return running;
    const completion: Completion = { left: new Set(known.partitions), responders: [] };
    this.#completions.set(name, completion);
    for (const partition of known.partitions) this.#mark(name, known, partition);
    return completion;
  }

  #mark(name: string, known: Transaction, partition: number): void {
    const commits = known.status === 'committing';
    const completion = this.#completions.get(name);
    const marked = (reply: Reply) => {
      if (reply.kind !== 'done' || this.#completions.get(name) !== completion) return;
      completion!.left.delete(partition);
      if (completion!.left.size === 0) this.#markComplete(name, known);
    };
    this.#calls.toLeader(partition, { kind: 'mark', partition, producer: known.producer, commits }, marked);
  }

  #markComplete(name: string, known: Transaction): void {
    if (this.#busy.has(name)) return;
    const ignore: Respond = () => {};
    this.write(name, { ...known, status: 'idle', partitions: [] }, ignore, () => {
      const responders = this.#completions.get(name)?.responders ?? [];
      this.#completions.delete(name);
      this.#sinceMs.delete(name);
      for (const respond of responders) respond({ kind: 'producer', producer: known.producer });
    });
  }

  /** A new coordinator completes the transactions that its predecessor decided. */
  protected readonly resumesDecided: boolean = true;

  /** Retries the markers of decided transactions, and aborts those that have timed out. */
  tick(): void {
    if (!this.log.isReady) return;
    const nowMs = this.#env.monotonic();
    for (const [name, known] of this.all) {
      if (this.#busy.has(name) || known.status === 'idle') continue;
      if (isDecided(known)) {
        if (!this.#completions.has(name) && !this.resumesDecided) continue;
        const { left } = this.#sendMarkers(name, known);
        if (left.size === 0) this.#markComplete(name, known);
        for (const partition of left) this.#mark(name, known, partition);
        continue;
      }
      const sinceMs = this.#sinceMs.get(name) ?? nowMs;
      this.#sinceMs.set(name, sinceMs);
      if (nowMs - sinceMs > this.#env.transactionMs)
        this.#decide(name, known, { commits: false, respond: () => {} });
    }
  }
}

function isSame({ producer }: Transaction, { id, epoch }: Transaction['producer']): boolean {
  return producer.id === id && producer.epoch === epoch;
}

function isDecided({ status }: Transaction): boolean {
  return status === 'committing' || status === 'aborting';
}

function nextOf({ producer }: Transaction): Transaction['producer'] {
  return { id: producer.id, epoch: producer.epoch + 1 };
}
