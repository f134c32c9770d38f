/**
 * The strongly consistent part of a node: one Raft group per shard, each on a subset of the nodes. A shard is
 * an unmodified `raft` server with its own files and messages.
 */
import { type Env, hashString, type NodeId, scopedEnv } from '../../../src/index.ts';
import { type RaftMessage, StoreServer } from '../../raft/system.ts';
import type { Message } from '../messages.ts';
import { nextChange } from './placement.ts';

/** Voters per shard, capped at the number of nodes. */
export const REPLICAS = 3;

export function shardCount({ settings }: Pick<Env<Message>, 'settings'>): number {
  return Number(settings.shards);
}

export function shardOf(key: string, count: number): number {
  return (hashString(key) >>> 0) % count;
}

/** The `Env` of one shard's server or client. */
export function shardEnv(env: Env<Message>, shard: number): Env<RaftMessage> {
  return scopedEnv(env, {
    files: `shard${shard}-`,
    wrap: (message: RaftMessage): Message => ({ kind: 'strong', shard, message }),
  });
}

export class Shards {
  readonly #env: Env<Message>;
  #servers: readonly StoreServer[] = [];

  constructor(env: Env<Message>) {
    this.#env = env;
  }

  get count(): number {
    return shardCount(this.#env);
  }

  get hasStarted(): boolean {
    return this.#servers.length > 0;
  }

  /**
   * Call once this node is known to be a member. A node that joined later may have an empty disk and must not
   * act as a bootstrap voter: two such nodes could bootstrap the group again.
   */
  start(isBootstrapMember: boolean): void {
    const { nodes } = this.#env;
    this.#servers = Array.from({ length: this.count }, (_, shard) => {
      const bootstrapVoters = isBootstrapMember ? bootstrapVotersOf(shard, nodes) : [];
      return new StoreServer(shardEnv(this.#env, shard), { bootstrapVoters: bootstrapVoters });
    });
    for (const server of this.#servers) server.onStart();
  }

  server(shard: number): StoreServer | undefined {
    return this.#servers[shard];
  }

  onMessage(from: NodeId, shard: number, message: RaftMessage): void {
    this.#servers[shard]?.onMessage(from, message);
  }

  endTurn(): void {
    for (const server of this.#servers) server.onTurnEnd();
  }

  /**
   * Aligns the groups that this node leads with the cluster's membership. Returns, for each shard, the
   * leaving nodes that have been removed from it.
   */
  follow(staying: readonly NodeId[], leaving: readonly NodeId[]): { shard: number; node: NodeId }[] {
    return this.#servers.flatMap(({ group }, shard) => {
      const stable = group.isLeader ? group.stableMembers() : null;
      if (stable === null) return [];
      const { voters, learners } = stable.members;
      const preferred = rotated(staying, shard);
      const replicas = Math.min(REPLICAS, staying.length);
      const change = nextChange({ voters, learners, staying: preferred, replicas });
      if (change !== null) group.changeMember({ ...change, since: stable.since }, () => {});
      const free = leaving.filter((node) => !voters.includes(node) && !learners.includes(node));
      return free.map((node) => ({ shard, node }));
    });
  }

  /** True if this node leads at least one shard. */
  get isLeader(): boolean {
    return this.#servers.some((server) => server.group.isLeader);
  }

  status(): Readonly<Record<string, number>> {
    return {
      shards: this.#servers.length,
      shardsLed: this.#servers.filter(({ group }) => group.isLeader).length,
    };
  }
}

function bootstrapVotersOf(shard: number, nodes: readonly NodeId[]): NodeId[] {
  return rotated(nodes, shard).slice(0, REPLICAS);
}

/** Each shard prefers different nodes, to spread the load. */
function rotated(nodes: readonly NodeId[], shard: number): NodeId[] {
  return nodes.map((_, i) => nodes[(shard + i) % nodes.length]!);
}
