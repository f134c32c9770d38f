/**
 * The leader role of a replica. It assigns offsets, replicates to the followers, and advances the high
 * watermark: the offset up to which all in-sync replicas (the ISR) are durable. It proposes removing a
 * lagging follower from the ISR, and adding it back once it has caught up. The controller decides both.
 */
import { assignOffset, type BatchHead, headsOf, readHead, trimBefore } from '../batch.ts';
import type { Validation } from '../storage/producer-states.ts';
import type { AppendAck, Follow, ReplicaMessage } from './messages.ts';
import type { ReplicaContext } from './replica-context.ts';

/** Limits per follower: bytes in one append, and appends in flight. */
const APPEND_BYTES = 1 << 18;
const IN_FLIGHT_MAX = 16;
/** A follower that has not caught up for this long is removed from the ISR. */
const MAX_LAG_MS = 600;
const NOTHING = new Uint8Array(0);

/** The outcome of an append. `unknown`: leadership changed, and the new leader may or may not have it. */
export type Appended = { readonly offset: number } | 'unknown';
export type AppendDone = (outcome: Appended) => void;

interface Stream {
  readonly node: number;
  readonly stream: number;
  readonly registration: number;
  /** `PartitionLog.purgeCount` when the follower started from the log's start; -1 if it resumed elsewhere. */
  readonly since: number;
  /** The next offset to send. */
  next: number;
  synced: number;
  /** The end offsets of the appends in flight, in order. */
  readonly inFlight: number[];
  isReading: boolean;
  /** When the follower was last caught up. */
  caughtUpMs: number;
}

interface Waiting {
  readonly offset: number;
  readonly end: number;
  readonly done: AppendDone;
}

export class Leader {
  protected readonly replica: ReplicaContext;
  readonly epoch: number;
  /** The log end offset at election. Everything that earlier leaders committed is below it. */
  readonly epochStartOffset: number;
  readonly #streams = new Map<number, Stream>();
  /** Appends waiting for the high watermark, ordered by end offset. */
  #waiting: Waiting[] = [];
  /** Appends with `acks: leader`, which complete on the local fsync. */
  #waitingForLocalSync: Waiting[] = [];
  #sinceMs: number;
  /** The log end offset at the last tick, and its time. */
  #lastTick: { readonly end: number; readonly ms: number };
  /**
   * The replicas in any ISR proposed for this metadata version. Any of those proposals may have committed.
   */
  #proposedIsr = { version: 0, nodes: new Set<number>() };
  #isDeposed = false;

  constructor(replica: ReplicaContext) {
    this.replica = replica;
    this.epoch = replica.state.epoch;
    this.epochStartOffset = replica.log.end;
    this.#sinceMs = replica.env.monotonic();
    this.#lastTick = { end: this.epochStartOffset, ms: this.#sinceMs };
  }

  /**
   * True once the high watermark covers everything that was ever acknowledged. A new leader has those
   * records, but does not know that until its followers report their positions.
   */
  get knowsHighWatermark(): boolean {
    return this.replica.committed >= this.epochStartOffset;
  }

  /** True if the ISR is large enough to commit. */
  get hasMinIsr(): boolean {
    const { minIsr, isr } = this.replica.state;
    return isr.length >= minIsr;
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  /** Appends the batch and takes ownership of its bytes. Calls `done` when `acks` is satisfied. */
  append(batch: Uint8Array, done: AppendDone, acks: 'leader' | 'all' = 'all'): void {
    const { log } = this.replica;
    const offset = log.end;
    assignOffset(batch, { baseOffset: offset, epoch: this.epoch });
    const end = offset + readHead(batch).span;
    log.append(batch);
    this.replica.wake();
    if (acks === 'all') this.await({ offset, end, done });
    else this.#waitingForLocalSync.push({ offset, end, done });
  }

  /** Checks the batch's producer epoch and sequence number, and detects duplicates. */
  validate(head: BatchHead): Validation {
    return this.replica.log.producers.validate(head);
  }

  /** Waits for a batch that is already in the log to commit. */
  await({ offset, end, done }: Waiting): void {
    if (end <= this.replica.committed) {
      done({ offset });
      return;
    }
    const last = this.#waiting.at(-1);
    if (last === undefined || last.end <= end) this.#waiting.push({ offset, end, done });
    else
      this.#waiting.splice(
        this.#waiting.findIndex((each) => each.end > end),
        0,
        { offset, end, done },
      );
  }

  // ---- followers --------------------------------------------------------------------------------

  onFollow(node: number, { stream, registration, end, lastEpoch, synced }: Follow): void {
    const { env, log, state } = this.replica;
    const of = { partition: state.partition, epoch: this.epoch, stream };
    const known = this.#streams.get(node);
    const isSame = known?.registration === registration;
    const since = end === log.start ? log.purgeCount : isSame ? known.since : -1;
    // An empty log has no epoch. It starts at a committed offset, so it cannot diverge.
    const same = lastEpoch === 0 ? { epoch: 0, end: log.end } : log.endOfEpoch(lastEpoch);
    const isEpochDropped = lastEpoch > 0 && same.epoch === 0 && log.start > 0;
    if (end < log.start || isEpochDropped || log.hasPurged(end, since)) {
      this.replica.send(node, { kind: 'restart', ...of, start: log.start });
      return;
    }
    if (same.epoch !== lastEpoch || same.end < end) {
      this.replica.send(node, { kind: 'diverged', ...of, lastEpoch: same.epoch, end: same.end });
      return;
    }
    const to: Stream = {
      node,
      stream,
      registration,
      since,
      next: end,
      synced,
      inFlight: [],
      isReading: false,
      caughtUpMs: known?.caughtUpMs ?? env.monotonic(),
    };
    this.#streams.set(node, to);
    this.#send(to, NOTHING);
  }

  onAppendAck(node: number, { stream, synced }: AppendAck): void {
    const known = this.#streams.get(node);
    if (known?.stream !== stream || synced < known.synced) return;
    known.synced = synced;
    while (known.inFlight.length > 0 && known.inFlight[0]! <= synced) known.inFlight.shift();
    if (synced >= this.#lastTick.end) known.caughtUpMs = this.#lastTick.ms;
  }

  #send(to: Stream, batches: Uint8Array): void {
    const { committed, send, state } = this.replica;
    const { partition } = state;
    const message: ReplicaMessage = {
      kind: 'append',
      partition,
      epoch: this.epoch,
      stream: to.stream,
      from: to.next,
      committed,
      batches,
    };
    send(to.node, message);
  }

  #pump(to: Stream): void {
    const { log } = this.replica;
    while (!to.isReading && to.next < log.end && to.inFlight.length < IN_FLIGHT_MAX) {
      if (to.next < log.start) {
        this.#restart(to);
        return;
      }
      to.isReading = true;
      log.read(to.next, { bytesMax: APPEND_BYTES, below: log.end }, (batches) => {
        to.isReading = false;
        if (this.#isDeposed || this.#streams.get(to.node) !== to || batches.length === 0) return;
        if (log.hasPurged(to.next, to.since)) {
          this.#restart(to);
          return;
        }
        this.#send(to, trimBefore(batches, to.next));
        to.next = endOf(batches);
        to.inFlight.push(to.next);
        this.replica.wake();
      });
    }
  }

  /** Compaction or retention has removed something that the follower needs, so it must start over. */
  #restart({ node, stream }: Stream): void {
    const { log, send, state } = this.replica;
    this.#streams.delete(node);
    send(node, { kind: 'restart', partition: state.partition, epoch: this.epoch, stream, start: log.start });
  }

  // ---- high watermark ---------------------------------------------------------------------------

  /** First step at the end of a turn: completes waiting appends, which may cause further ones. */
  completeAppends(): void {
    this.#commit();
    while (
      this.#waitingForLocalSync.length > 0 &&
      this.#waitingForLocalSync[0]!.end <= this.replica.log.synced
    ) {
      const { done, offset } = this.#waitingForLocalSync.shift()!;
      done({ offset });
    }
  }

  /** Second step: sends new records to the followers. */
  endTurn(): void {
    for (const stream of this.#streams.values()) this.#pump(stream);
  }

  #commit(): void {
    if (this.hasMinIsr) {
      const committed = this.committableOffset();
      if (committed > this.replica.committed) this.replica.committed = committed;
    }
    const { committed } = this.replica;
    let count = 0;
    while (count < this.#waiting.length && this.#waiting[count]!.end <= committed) count++;
    if (count === 0) return;
    const completed = this.#waiting.slice(0, count);
    this.#waiting = this.#waiting.slice(count);
    for (const { done, offset } of completed) done({ offset });
  }

  /** The offset durable on every possible next leader: the ISR, and the replicas proposed for it. */
  protected committableOffset(): number {
    const { state } = this.replica;
    let lowest = this.syncedAt(this.replica.brokerId);
    for (const node of state.isr) lowest = Math.min(lowest, this.syncedAt(node));
    if (this.#proposedIsr.version === state.version)
      for (const node of this.#proposedIsr.nodes) lowest = Math.min(lowest, this.syncedAt(node));
    return lowest;
  }

  protected syncedAt(node: number): number {
    if (node === this.replica.brokerId) return this.replica.log.synced;
    return this.#streams.get(node)?.synced ?? 0;
  }

  // ---- ISR maintenance --------------------------------------------------------------------------

  /** Sends heartbeats and updates the ISR. */
  tick(): void {
    const { env, log } = this.replica;
    for (const stream of this.#streams.values()) this.#send(stream, NOTHING);
    this.#updateIsr();
    this.#lastTick = { end: log.end, ms: env.monotonic() };
  }

  #updateIsr(): void {
    const { submit, brokerId, registrationOf, state } = this.replica;
    const isr = state.replicas.filter((node) => node === brokerId || this.belongsInIsr(node));
    const isSame = isr.length === state.isr.length && isr.every((node) => state.isr.includes(node));
    const isProposed = this.#proposedIsr.version === state.version;
    if (isSame && !isProposed) return;
    if (!isProposed) this.#proposedIsr = { version: state.version, nodes: new Set() };
    for (const node of isr) this.#proposedIsr.nodes.add(node);
    const { epoch, partition, version } = state;
    const registrations = isr.map((node) => this.#streams.get(node)?.registration ?? registrationOf(node));
    submit({ kind: 'in-sync', partition, epoch, version, isr, registrations });
  }

  /** A member of the ISR may lag briefly. Any other replica must be fully caught up to join. */
  protected belongsInIsr(node: number): boolean {
    const { committed, registrationOf, state } = this.replica;
    const known = this.#streams.get(node);
    if (!state.isr.includes(node)) {
      const hasAll =
        known !== undefined && known.synced >= Math.max(committed, this.epochStartOffset, this.#lastTick.end);
      return hasAll && registrationOf(node) === known.registration;
    }
    return this.isKeepingUp(node);
  }

  /** True if the replica has caught up within `MAX_LAG_MS`. */
  protected isKeepingUp(node: number): boolean {
    const caughtUpMs = this.#streams.get(node)?.caughtUpMs ?? this.#sinceMs;
    return node === this.replica.brokerId || this.replica.env.monotonic() - caughtUpMs <= MAX_LAG_MS;
  }

  /** Called when the leader epoch changes. Pending appends end as `unknown`. */
  depose(): void {
    this.#isDeposed = true;
    const waiting = [...this.#waiting, ...this.#waitingForLocalSync];
    this.#waiting = [];
    this.#waitingForLocalSync = [];
    for (const { done } of waiting) done('unknown');
  }
}

function endOf(batches: Uint8Array): number {
  let end = 0;
  for (const { head } of headsOf(batches)) end = head.baseOffset + head.span;
  return end;
}
