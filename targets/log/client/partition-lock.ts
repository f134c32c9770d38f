/**
 * A fencing lock built on exclusive assignment of a partition in a consumer group. Commits are rejected once
 * another member has been assigned the partition, so its safety does not depend on clocks.
 */
import { Timers } from '../../shared/timers.ts';
import { GROUPS } from '../coordinators/coordinator.ts';
import type { GroupOffset, Request } from '../requests.ts';
import type { BrokerClient, Destination, NewTopic } from './broker-client.ts';
import { SESSION_TIMEOUT_MS } from './group-member.ts';

const PAUSE_MS = 20;

export interface PartitionLockOptions {
  readonly group: string;
  readonly topics: NewTopic;
  /**
   * How long `acquire` waits; 0 or omitted for no limit. Waiters are served in order, so without a limit a
   * long line gives the lock only to clients that are about to time out.
   */
  readonly timeoutMs?: number;
}

export class PartitionLock {
  readonly #link: BrokerClient;
  readonly #timers: Timers;
  readonly #options: PartitionLockOptions;
  #mayHold = false;

  constructor(link: BrokerClient, options: PartitionLockOptions) {
    this.#link = link;
    this.#timers = new Timers(link.env);
    this.#options = options;
  }

  get coordinatorPartition(): number {
    return this.#link.partitionOf(GROUPS, this.#options.group);
  }

  readonly coordinator: Destination = () => this.#link.leaderOf(this.coordinatorPartition)();

  /** Calls back with the group's committed offset once this client has the partition, or null on timeout. */
  acquire(partition: number, done: (offset: GroupOffset | null) => void): void {
    const deadlineMs = this.#link.env.monotonic() + (this.#options.timeoutMs || Infinity);
    this.#link.open([GROUPS], { ...this.#options.topics, cleanup: 'compact' }, () =>
      this.#attempt(partition, deadlineMs, done),
    );
  }

  #attempt(partition: number, deadlineMs: number, done: (offset: GroupOffset | null) => void): void {
    this.#heartbeat([partition], (offsets) => {
      const mine = offsets.find((offset) => offset.partition === partition);
      if (mine !== undefined) done(mine);
      else if (this.#link.env.monotonic() >= deadlineMs) this.release(() => done(null));
      else this.#timers.after(PAUSE_MS, () => this.#attempt(partition, deadlineMs, done));
    });
  }

  /** Releases the lock. */
  release(done: () => void): void {
    this.#heartbeat([], () => {
      this.#mayHold = false;
      done();
    });
  }

  /** Releases the lock without waiting, so that others need not wait for the session timeout. */
  close(): void {
    this.#timers.cancelAll();
    if (this.#mayHold) this.#link.sendOnce(this.coordinator, this.#request([]));
  }

  #heartbeat(wants: readonly number[], done: (offsets: readonly GroupOffset[]) => void): void {
    if (wants.length > 0) this.#mayHold = true;
    this.#link.request(this.coordinator, this.#request(wants), (reply) => {
      if (reply.kind === 'assigned') done(reply.offsets);
    });
  }

  #request(wants: readonly number[]): Request {
    const { group } = this.#options;
    const member = this.#link.env.id;
    const isLeaving = wants.length === 0;
    return { kind: 'member', group, member, wants, has: [], sessionTimeoutMs: SESSION_TIMEOUT_MS, isLeaving };
  }

  /**
   * Commits the offset. `fenced`: another member holds the partition. `unknown`: the same, but an earlier
   * attempt that timed out may have succeeded.
   */
  commit(offset: GroupOffset, done: (outcome: 'committed' | 'fenced' | 'unknown') => void): void {
    const { group } = this.#options;
    const member = this.#link.env.id;
    const producer = { id: 0, epoch: 0 };
    this.#link.request(
      this.coordinator,
      { kind: 'commit', group, member, offsets: [offset], producer },
      (reply, isCertain) => {
        if (reply.kind === 'done') done('committed');
        else done(isCertain ? 'fenced' : 'unknown');
      },
    );
  }
}
