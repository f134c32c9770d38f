/**
 * Holds a partition of a group alone for a while: a lock that fences. What is committed under it is refused
 * when somebody else has got the partition since, so it needs no clock.
 */
import { GROUPS } from '../coordinators/coordinator.ts';
import type { GroupOffset, Request } from '../requests.ts';
import type { Link, NewTopic, Whom } from './link.ts';
import { SILENT_MS } from './member.ts';

const PAUSE_MS = 20;

export interface HoldOptions {
  readonly group: string;
  readonly topics: NewTopic;
}

export class Hold {
  readonly #link: Link;
  readonly #options: HoldOptions;
  #mayHave = false;

  constructor(link: Link, options: HoldOptions) {
    this.#link = link;
    this.#options = options;
  }

  get coordinatorPartition(): number {
    return this.#link.partitionOf(GROUPS, this.#options.group);
  }

  readonly coordinator: Whom = () => this.#link.leaderOf(this.coordinatorPartition)();

  /** Calls back when this client has the partition, with how far the group has consumed it. */
  take(partition: number, done: (offset: GroupOffset) => void): void {
    this.#link.open([GROUPS], { ...this.#options.topics, cleanup: 'compact' }, () =>
      this.#try(partition, done),
    );
  }

  #try(partition: number, done: (offset: GroupOffset) => void): void {
    this.#ask([partition], (offsets) => {
      const mine = offsets.find((offset) => offset.partition === partition);
      if (mine !== undefined) done(mine);
      else this.#link.env.after(PAUSE_MS, () => this.#try(partition, done));
    });
  }

  /** Gives it back. */
  release(done: () => void): void {
    this.#ask([], () => {
      this.#mayHave = false;
      done();
    });
  }

  /** Gives back what it may have, so that nobody has to wait until it is taken for dead. */
  close(): void {
    if (this.#mayHave) this.#link.tell(this.coordinator, this.#request([]));
  }

  #ask(wants: readonly number[], done: (offsets: readonly GroupOffset[]) => void): void {
    if (wants.length > 0) this.#mayHave = true;
    this.#link.ask(this.coordinator, this.#request(wants), (reply) => {
      if (reply.kind === 'assigned') done(reply.offsets);
    });
  }

  #request(wants: readonly number[]): Request {
    const { group } = this.#options;
    const member = this.#link.env.id;
    const isLeaving = wants.length === 0;
    return { kind: 'member', group, member, wants, has: [], silentMs: SILENT_MS, isLeaving };
  }

  /**
   * The group has consumed so far. `fenced`: somebody else has the partition by now. `unknown`: the same, but
   * an attempt that got no answer may have come in time.
   */
  commit(offset: GroupOffset, done: (outcome: 'committed' | 'fenced' | 'unknown') => void): void {
    const { group } = this.#options;
    const member = this.#link.env.id;
    const producer = { id: 0, epoch: 0 };
    this.#link.ask(
      this.coordinator,
      { kind: 'commit', group, member, offsets: [offset], producer },
      (reply, isCertain) => {
        if (reply.kind === 'done') done('committed');
        else done(isCertain ? 'fenced' : 'unknown');
      },
    );
  }
}
