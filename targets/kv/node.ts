/** The node program. Dispatches messages to the eventual replica, the strong shards and the ring manager. */
import type { Env, NodeId, NodeProgram } from '../../src/index.ts';
import type { RaftGroup, StoreServer } from '../raft/system.ts';
import { Replica } from './eventual/replica.ts';
import type { Message } from './messages.ts';
import { RingManager } from './ring-manager.ts';
import { Shards } from './strong/shards.ts';

/** Creates the eventual replica. Planted bugs substitute their own. */
export type ReplicaFactory = (env: Env<Message>) => Replica;

export class KvNode implements NodeProgram<Message> {
  readonly #eventual: Replica;
  readonly #ring: RingManager;
  readonly #strong: Shards;

  constructor(env: Env<Message>, replica: ReplicaFactory = (part) => new Replica(part)) {
    this.#eventual = replica(env);
    this.#strong = new Shards(env);
    this.#ring = new RingManager(env, { replica: this.#eventual, shards: this.#strong });
  }

  onStart(): void {
    this.#eventual.start();
    this.#ring.start();
  }

  onMessage(from: NodeId, message: Message): void {
    switch (message.kind) {
      case 'requests':
        this.#eventual.onRequests(from, message.items);
        return;
      case 'eventual':
        this.#eventual.onPeerItems(from, message.epoch, message.items);
        return;
      case 'strong':
        this.#strong.onMessage(from, message.shard, message.message);
        return;
      case 'ring':
        this.#ring.onMessage(from, message.message);
        return;
      case 'step':
        this.#ring.onStep(message.step);
        return;
      case 'free':
        this.#ring.onFree(message.shard, message.epoch);
        return;
      case 'operator':
        this.#ring.onOperator(from, message);
        return;
      case 'standing':
        this.#ring.onStanding(message);
        return;
      default:
        // Only clients receive replies.
        return;
    }
  }

  onTurnEnd(): void {
    this.#ring.endTurn();
    this.#eventual.endTurn();
    this.#strong.endTurn();
  }

  /** For invariants. */
  get ringGroup(): RaftGroup {
    return this.#ring.group;
  }

  /** For invariants. */
  get replica(): Replica {
    return this.#eventual;
  }

  /** For invariants. Undefined until this node is known to be a member. */
  shard(number: number): StoreServer | undefined {
    return this.#strong.server(number);
  }

  role(): string {
    return this.#strong.isLeader ? 'leader' : this.#eventual.role();
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return { ...this.#eventual.status(), ...this.#strong.status() };
  }
}

/** The readiness probe, on what a node reports. */
export function isReady({ role }: Readonly<Record<string, unknown>>): boolean {
  return role !== 'starting';
}
