/**
 * Paces the members that wait in line for one partition, such as those of a `PartitionLock`. Each polls again
 * as soon as it has a response, and a long line would leave the coordinator no time for the owner. So the
 * response to a member far back is delayed until it nears the front, or for `standbyDelayMs`. That is as safe
 * as a slow network, because a member gains a partition only through its own heartbeat.
 */
import type { Subscription } from './assignment.ts';
import type { CoordinatorEnv } from './coordinator.ts';

/** So many members at the front of a line are not delayed, which keeps a handover fast. */
const FRONT = 4;

type StandbyEnv = Pick<CoordinatorEnv, 'monotonic' | 'standbyDelayMs'>;

interface Delayed {
  readonly member: string;
  readonly untilMs: number;
  send(): void;
}

export class Standbys {
  readonly #env: StandbyEnv;
  readonly #members: ReadonlyMap<string, Subscription>;
  #delayed: Delayed[] = [];

  /** `members` is the group's live membership, in order of arrival. */
  constructor(env: StandbyEnv, members: ReadonlyMap<string, Subscription>) {
    this.#env = env;
    this.#members = members;
  }

  /** Calls `send` now or later, for a member that has no partition and is assigned none. */
  respond(member: string, send: () => void): void {
    const { standbyDelayMs } = this.#env;
    if (standbyDelayMs === 0 || !this.#isFarBack(member)) send();
    else this.#delayed.push({ member, untilMs: this.#env.monotonic() + standbyDelayMs, send });
  }

  /** Sends the responses that are due. Call when a member has left, and periodically. */
  release(): void {
    if (this.#delayed.length === 0) return;
    const nowMs = this.#env.monotonic();
    const all = this.#delayed;
    this.#delayed = [];
    for (const each of all)
      if (nowMs < each.untilMs && this.#isFarBack(each.member)) this.#delayed.push(each);
      else each.send();
  }

  #isFarBack(name: string): boolean {
    const wanted = this.#members.get(name)?.wants;
    if (wanted?.length !== 1) return false;
    let ahead = 0;
    for (const { member, wants } of this.#members.values()) {
      if (member === name) break;
      if (wants.length === 1 && wants[0] === wanted[0] && ++ahead === FRONT) return true;
    }
    return false;
  }
}
