/**
 * The follower role of a replica: appends what the current leader sends, and reports its durable end offset.
 * It first finds the point of divergence by leader epoch. Truncating to its high watermark instead could lose
 * committed records (KIP-101).
 */
import { headsOf, isIntact } from '../batch.ts';
import type { Append, Diverged, Restart } from './messages.ts';
import type { ReplicaContext } from './replica-context.ts';

const STREAM_TIMEOUT_MS = 300;
const STREAMS = 0x1_0000_0000_0000;

export class Follower {
  protected readonly replica: ReplicaContext;
  readonly #epoch: number;
  #stream = 0;
  /** The registration under which the stream was requested. */
  #registration = 0;
  #lastContactMs = 0;
  /** The durable end offset last reported to the leader. */
  #reportedEnd = 0;
  /** The leader expects an acknowledgement, even if only as a sign of liveness. */
  #isAckDue = false;

  constructor(replica: ReplicaContext) {
    this.replica = replica;
    this.#epoch = replica.state.epoch;
    this.follow();
  }

  get #streamFields() {
    return { partition: this.replica.state.partition, epoch: this.#epoch, stream: this.#stream };
  }

  protected follow(): void {
    const { env, log, state, send } = this.replica;
    this.#stream = 1 + env.random.int(STREAMS);
    this.#lastContactMs = env.monotonic();
    const { end, lastEpoch } = log;
    const synced = this.durableEnd;
    this.#reportedEnd = synced;
    const registration = this.replica.ownRegistration();
    this.#registration = registration;
    send(state.leader, { kind: 'follow', ...this.#streamFields, registration, end, lastEpoch, synced });
  }

  /** True if the message belongs to the stream that this replica last requested. */
  #isExpected({ epoch, stream }: Append | Diverged | Restart): boolean {
    if (epoch !== this.#epoch || stream !== this.#stream) return false;
    this.#lastContactMs = this.replica.env.monotonic();
    return true;
  }

  onDiverged(message: Diverged): void {
    if (!this.#isExpected(message)) return;
    const { log } = this.replica;
    this.truncateTo(Math.min(message.end, log.endOfEpoch(message.lastEpoch).end));
    this.follow();
  }

  protected truncateTo(end: number): void {
    const { env, log, state, settings } = this.replica;
    // A power failure may have taken committed records from the leader.
    if (settings.flush === 'background') this.replica.committed = Math.min(this.replica.committed, end);
    const { committed } = this.replica;
    if (end < log.start) {
      log.reset(end);
      return;
    }
    if (end < committed)
      this.replica.invariantViolated(`offset ${end} would be truncated, although ${committed} was committed`);
    env.log({ name: 'truncated', partition: state.partition, from: log.end, to: end });
    log.truncate(end);
  }

  onRestart(message: Restart): void {
    if (!this.#isExpected(message)) return;
    this.replica.log.reset(message.start);
    this.replica.committed = message.start;
    this.follow();
  }

  onAppend(message: Append): void {
    if (!this.#isExpected(message)) return;
    const { log } = this.replica;
    const { batches, from, committed } = message;
    if (from > log.end) {
      this.follow();
      return;
    }
    this.#isAckDue = true;
    if (from === log.end && batches.length > 0) this.#appendVerified(batches);
    this.replica.committed = Math.max(this.replica.committed, Math.min(committed, log.end));
  }

  /** Verifies checksums, so that corruption on the leader's disk does not spread. */
  #appendVerified(batches: Uint8Array): void {
    for (const { at } of headsOf(batches)) if (!isIntact(batches, at)) return;
    this.replica.log.append(batches);
  }

  /** The offset that this replica reports as durable. */
  protected get durableEnd(): number {
    return this.replica.log.synced;
  }

  /** Call at the end of each turn. */
  endTurn(): void {
    const { send, state } = this.replica;
    const synced = this.durableEnd;
    if (synced === this.#reportedEnd && !this.#isAckDue) return;
    this.#reportedEnd = synced;
    this.#isAckDue = false;
    send(state.leader, { kind: 'append-ack', ...this.#streamFields, synced });
  }

  /**
   * Requests a new stream if the leader has gone silent, or if this broker has had to register again after a
   * late heartbeat of its previous process. The controller rejects any ISR with an outdated registration.
   */
  tick(): void {
    const { env, ownRegistration } = this.replica;
    const isSilent = env.monotonic() - this.#lastContactMs > STREAM_TIMEOUT_MS;
    if (isSilent || ownRegistration() !== this.#registration) this.follow();
  }
}
