/**
 * The group coordinator: assigns partitions to members and stores their committed offsets. Rebalancing is
 * cooperative: a member releases a partition before the next one gets it, and a member whose session times
 * out loses all of them. Each assignment has a new generation, which is persisted before the member starts.
 * That fences offset commits from earlier owners, even after a coordinator failover.
 */
import { type Codec, Reader, Writer, wire } from '../../../src/index.ts';
import { NO_PRODUCER } from '../batch.ts';
import type { Replica } from '../replication/replica.ts';
import { type GroupOffset, type Reply, type Request, rejected } from '../requests.ts';
import { assignPartitions, type Subscription } from './assignment.ts';
import type { CoordinatorEnv } from './coordinator.ts';
import { Standbys } from './standbys.ts';
import { StateLog, type StateOwner, type StateRecord } from './state-log.ts';

type Of<Kind extends Request['kind']> = Extract<Request, { readonly kind: Kind }>;
type Respond = (reply: Reply) => void;

const { record, uint } = wire;

export const groupOffset: Codec<GroupOffset> = record<GroupOffset>({
  partition: uint,
  offset: uint,
  generation: uint,
});

interface Member extends Subscription {
  readonly sessionTimeoutMs: number;
  readonly lastContactMs: number;
}

/** Membership is kept only in memory. A new coordinator rebuilds it from heartbeats. */
interface Group {
  readonly members: Map<string, Member>;
  readonly owners: Map<number, string>;
  /** Partitions whose new owner's generation is not yet written. */
  readonly awaitingGeneration: Set<number>;
  readonly standbys: Standbys;
}

export class Groups implements StateOwner {
  protected readonly log: StateLog;
  readonly #env: CoordinatorEnv;
  readonly #offsets = new Map<string, GroupOffset>();
  readonly #groups = new Map<string, Group>();
  /** Keys with a write in progress. */
  readonly #busy = new Set<string>();

  constructor(env: CoordinatorEnv, replica: Replica) {
    this.#env = env;
    this.log = new StateLog(replica, this);
  }

  clear(): void {
    this.#offsets.clear();
    this.#groups.clear();
    this.#busy.clear();
  }

  set({ key, value }: StateRecord): void {
    if (value === null) this.#offsets.delete(key);
    else this.#offsets.set(key, groupOffset.decode(new Reader(value)));
  }

  endTurn(): void {
    this.log.endTurn();
  }

  protected offsetOf(group: string, partition: number): GroupOffset {
    return this.#offsets.get(keyOf(group, partition)) ?? { partition, offset: 0, generation: 0 };
  }

  /** True if a write or an open transaction may still change the offset. */
  #hasPendingWrite(group: string, partition: number): boolean {
    const key = keyOf(group, partition);
    return this.#busy.has(key) || this.log.isOpen(key);
  }

  #write(
    group: string,
    offsets: readonly GroupOffset[],
    done: Parameters<StateLog['write']>[2],
    producer = NO_PRODUCER,
  ): void {
    const records = offsets.map((offset) => {
      const writer = new Writer(16);
      groupOffset.encode(offset, writer);
      return { key: keyOf(group, offset.partition), value: writer.bytesCopy() };
    });
    for (const { key } of records) this.#busy.add(key);
    const written: typeof done = (outcome) => {
      for (const { key } of records) this.#busy.delete(key);
      done(outcome);
    };
    this.log.write(records, this.#env.now(), written, producer);
  }

  // ---- members ----------------------------------------------------------------------------------

  member(
    { group: name, has, isLeaving, member, sessionTimeoutMs, wants }: Of<'member'>,
    respond: Respond,
  ): void {
    if (!this.#isReady(respond)) return;
    const group = this.#groupOf(name);
    if (isLeaving) group.members.delete(member);
    else group.members.set(member, { member, wants, sessionTimeoutMs, lastContactMs: this.#env.monotonic() });
    this.#updateOwners(name, group, { member, has: isLeaving ? [] : has });
    this.#releaseDeparted(name, group);
    if (isLeaving) {
      group.standbys.release();
      respond({ kind: 'assigned', offsets: [] });
      return;
    }
    const shares = assignPartitions([...group.members.values()], group.owners);
    const assigned = [...shares].filter(([, owner]) => owner === member).map(([partition]) => partition);
    const isFree = (partition: number) =>
      !group.owners.has(partition) && !this.#hasPendingWrite(name, partition);
    const taken = assigned.filter(isFree);
    if (taken.length === 0) {
      const reply = this.#assigned(name, group, member, assigned);
      if (assigned.length + has.length > 0) respond(reply);
      else group.standbys.respond(member, () => respond(reply));
      return;
    }
    for (const partition of taken) {
      group.owners.set(partition, member);
      group.awaitingGeneration.add(partition);
    }
    const next = taken.map((partition) => {
      const known = this.offsetOf(name, partition);
      return { ...known, generation: known.generation + 1 };
    });
    this.#write(name, next, (outcome) => {
      for (const partition of taken) {
        group.awaitingGeneration.delete(partition);
        if (outcome !== 'written') group.owners.delete(partition);
      }
      respond(outcome === 'written' ? this.#assigned(name, group, member, assigned) : rejected('busy'));
    });
  }

  #groupOf(name: string): Group {
    const known = this.#groups.get(name);
    if (known !== undefined) return known;
    const members = new Map<string, Member>();
    const standbys = new Standbys(this.#env, members);
    const group: Group = { members, owners: new Map(), awaitingGeneration: new Set(), standbys };
    this.#groups.set(name, group);
    return group;
  }

  /**
   * Accepts the member's claims that have the current generation, and releases the partitions that it omits.
   */
  #updateOwners(
    name: string,
    { owners }: Group,
    { has, member }: { member: string; has: readonly GroupOffset[] },
  ): void {
    const holds = ({ partition, generation }: GroupOffset) =>
      this.offsetOf(name, partition).generation === generation;
    const held = new Set(has.filter(holds).map(({ partition }) => partition));
    for (const [partition, owner] of owners)
      if (owner === member && !held.has(partition) && !this.#hasPendingWrite(name, partition))
        owners.delete(partition);
    for (const partition of held) if (!owners.has(partition)) owners.set(partition, member);
  }

  /** Releases the partitions of departed members, except those with a write in progress. */
  #releaseDeparted(name: string, { members, owners }: Group): void {
    for (const [partition, owner] of owners)
      if (!members.has(owner) && !this.#hasPendingWrite(name, partition)) owners.delete(partition);
  }

  /** A member that retries during the generation write must not be given its predecessor's generation. */
  #assigned(
    name: string,
    { owners, awaitingGeneration }: Group,
    member: string,
    assigned: readonly number[],
  ): Reply {
    const has = assigned.filter(
      (partition) => owners.get(partition) === member && !awaitingGeneration.has(partition),
    );
    return { kind: 'assigned', offsets: has.map((partition) => this.offsetOf(name, partition)) };
  }

  // ---- offsets ----------------------------------------------------------------------------------

  commit({ group, offsets, producer }: Of<'commit'>, respond: Respond): void {
    if (!this.#isReady(respond)) return;
    if (offsets.some(({ partition }) => this.#hasPendingWrite(group, partition))) {
      respond(rejected('busy'));
      return;
    }
    if (!offsets.every((offset) => this.mayCommit(group, offset))) {
      respond(rejected('fenced'));
      return;
    }
    const done: Parameters<StateLog['write']>[2] = (outcome) => {
      if (outcome === 'written') respond({ kind: 'done' });
      else respond(outcome === 'fenced' ? rejected('fenced') : { kind: 'unknown' });
    };
    this.#write(group, offsets, done, producer.id === 0 ? NO_PRODUCER : producer);
  }

  protected mayCommit(group: string, { generation, partition }: GroupOffset): boolean {
    return this.offsetOf(group, partition).generation === generation;
  }

  #isReady(respond: Respond): boolean {
    if (this.log.isReady) return true;
    respond(rejected(this.log.replica.leader === null ? 'not-leader' : 'busy'));
    return false;
  }

  /** Removes the members whose session has timed out. */
  tick(): void {
    const nowMs = this.#env.monotonic();
    for (const [name, group] of this.#groups) {
      for (const { member, lastContactMs, sessionTimeoutMs } of group.members.values())
        if (nowMs - lastContactMs > sessionTimeoutMs) group.members.delete(member);
      this.#releaseDeparted(name, group);
      group.standbys.release();
    }
  }
}

function keyOf(group: string, partition: number): string {
  return `${group}/${partition}`;
}
