/**
 * Coordinates groups of consumers: shares partitions out among the members, and keeps how far each
 * partition is consumed. A member first lets go of a partition, then the next one gets it; whoever is not
 * heard of loses all. Whoever gets a partition does so with a new generation, which is written down before
 * he begins: from then on nobody else can commit an offset there, whichever coordinator he asks.
 */
import { type Codec, Reader, Writer, wire } from '../../../src/index.ts';
import { NOBODY } from '../batch.ts';
import type { Replica } from '../replication/replica.ts';
import { type GroupOffset, type Reply, type Request, refused } from '../requests.ts';
import { shareOut, type Wish } from './assignment.ts';
import type { CoordinatorEnv } from './coordinator.ts';
import { StateLog, type StateOwner, type StateRecord } from './state-log.ts';

type Of<Kind extends Request['kind']> = Extract<Request, { readonly kind: Kind }>;
type Answer = (reply: Reply) => void;

const { record, uint } = wire;

const groupOffset: Codec<GroupOffset> = record<GroupOffset>({
  partition: uint,
  offset: uint,
  generation: uint,
});

interface Member extends Wish {
  readonly silentMs: number;
  readonly heardMs: number;
}

/** Members are known to the coordinator alone; the next one learns of them from themselves. */
interface Group {
  readonly members: Map<string, Member>;
  readonly owners: Map<number, string>;
  /** Partitions whose owner has no generation of his own yet. */
  readonly promised: Set<number>;
}

export class Groups implements StateOwner {
  protected readonly log: StateLog;
  readonly #env: CoordinatorEnv;
  readonly #offsets = new Map<string, GroupOffset>();
  readonly #groups = new Map<string, Group>();
  /** Keys that are being written. */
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

  /** What it is can change at any moment. */
  #isInMotion(group: string, partition: number): boolean {
    const key = keyOf(group, partition);
    return this.#busy.has(key) || this.log.isOpen(key);
  }

  #write(
    group: string,
    offsets: readonly GroupOffset[],
    done: Parameters<StateLog['write']>[2],
    producer = NOBODY,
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

  member({ group: name, has, isLeaving, member, silentMs, wants }: Of<'member'>, answer: Answer): void {
    if (!this.#isReady(answer)) return;
    const group = this.#groupOf(name);
    if (isLeaving) group.members.delete(member);
    else group.members.set(member, { member, wants, silentMs, heardMs: this.#env.monotonic() });
    this.#noteOwners(name, group, { member, has: isLeaving ? [] : has });
    this.#freeLeft(name, group);
    if (isLeaving) {
      answer({ kind: 'assigned', offsets: [] });
      return;
    }
    const shares = shareOut([...group.members.values()], group.owners);
    const mine = [...shares].filter(([, owner]) => owner === member).map(([partition]) => partition);
    const isFree = (partition: number) => !group.owners.has(partition) && !this.#isInMotion(name, partition);
    const taken = mine.filter(isFree);
    if (taken.length === 0) {
      answer(this.#assigned(name, group, member, mine));
      return;
    }
    for (const partition of taken) {
      group.owners.set(partition, member);
      group.promised.add(partition);
    }
    const next = taken.map((partition) => {
      const known = this.offsetOf(name, partition);
      return { ...known, generation: known.generation + 1 };
    });
    this.#write(name, next, (outcome) => {
      for (const partition of taken) {
        group.promised.delete(partition);
        if (outcome !== 'written') group.owners.delete(partition);
      }
      answer(outcome === 'written' ? this.#assigned(name, group, member, mine) : refused('busy'));
    });
  }

  #groupOf(name: string): Group {
    const known = this.#groups.get(name);
    if (known !== undefined) return known;
    const group: Group = { members: new Map(), owners: new Map(), promised: new Set() };
    this.#groups.set(name, group);
    return group;
  }

  /** What it has is what it says, if nobody else got it since; what it does not name it has let go of. */
  #noteOwners(
    name: string,
    { owners }: Group,
    { has, member }: { member: string; has: readonly GroupOffset[] },
  ): void {
    const holds = ({ partition, generation }: GroupOffset) =>
      this.offsetOf(name, partition).generation === generation;
    const held = new Set(has.filter(holds).map(({ partition }) => partition));
    for (const [partition, owner] of owners)
      if (owner === member && !held.has(partition) && !this.#isInMotion(name, partition))
        owners.delete(partition);
    for (const partition of held) if (!owners.has(partition)) owners.set(partition, member);
  }

  /** Whoever has left has nothing; what was being written for him when he left waits for its end. */
  #freeLeft(name: string, { members, owners }: Group): void {
    for (const [partition, owner] of owners)
      if (!members.has(owner) && !this.#isInMotion(name, partition)) owners.delete(partition);
  }

  /** Who asks again while his generation is being written must not be told that of his predecessor. */
  #assigned(name: string, { owners, promised }: Group, member: string, mine: readonly number[]): Reply {
    const has = mine.filter((partition) => owners.get(partition) === member && !promised.has(partition));
    return { kind: 'assigned', offsets: has.map((partition) => this.offsetOf(name, partition)) };
  }

  // ---- offsets ----------------------------------------------------------------------------------

  commit({ group, offsets, producer }: Of<'commit'>, answer: Answer): void {
    if (!this.#isReady(answer)) return;
    if (offsets.some(({ partition }) => this.#isInMotion(group, partition))) {
      answer(refused('busy'));
      return;
    }
    if (!offsets.every((offset) => this.mayCommit(group, offset))) {
      answer(refused('fenced'));
      return;
    }
    const done: Parameters<StateLog['write']>[2] = (outcome) => {
      if (outcome === 'written') answer({ kind: 'done' });
      else answer(outcome === 'fenced' ? refused('fenced') : { kind: 'unknown' });
    };
    this.#write(group, offsets, done, producer.id === 0 ? NOBODY : producer);
  }

  protected mayCommit(group: string, { generation, partition }: GroupOffset): boolean {
    return this.offsetOf(group, partition).generation === generation;
  }

  #isReady(answer: Answer): boolean {
    if (this.log.isReady) return true;
    answer(refused(this.log.replica.leader === null ? 'not-leader' : 'busy'));
    return false;
  }

  /** Several times a second: whoever is silent has left. */
  beat(): void {
    const nowMs = this.#env.monotonic();
    for (const [name, group] of this.#groups) {
      for (const { member, heardMs, silentMs } of group.members.values())
        if (nowMs - heardMs > silentMs) group.members.delete(member);
      this.#freeLeft(name, group);
    }
  }
}

function keyOf(group: string, partition: number): string {
  return `${group}/${partition}`;
}
