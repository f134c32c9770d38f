/** Disk faults injected through agents. */
import type { DiskDamage, DiskFaults, Effect, Repair } from '../../core/cluster.ts';
import { damageEffect } from '../../core/faults/corruption/damaged-files.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentClient } from './agent-client.ts';
import type { AgentNode } from './agent-node.ts';
import type { AgentCalls } from './protocol.ts';

/** A disk counts as slow if a sync exceeds its baseline by this fraction of the requested stall. */
const SLOWER_RATIO = 0.5;
/** ext4 computes the stall in nanoseconds with 32 bits, so a stall of over 4.29 s would wrap around. */
const STALL_MS_MAX = 4000;

type DiskCalls = Pick<AgentCalls, 'damage' | 'repair' | 'fill' | 'free' | 'slow' | 'unslow'>;

interface DiskNode extends Pick<AgentNode, 'view' | 'pause' | 'cutPower'> {
  readonly agent: Pick<AgentClient<DiskCalls>, 'call'>;
}

export class AgentDiskFaults
  implements Required<Omit<DiskFaults, 'crashAt' | 'crashRest' | 'fail' | 'unfail'>>
{
  readonly #nodes: ReadonlyMap<NodeId, DiskNode>;
  readonly #slow = new Set<NodeId>();

  constructor(nodes: ReadonlyMap<NodeId, DiskNode>) {
    this.#nodes = nodes;
  }

  async corrupt(nodes: readonly NodeId[], damage: DiskDamage, file?: string): Promise<Effect> {
    const down = nodes.filter((id) => this.#nodes.get(id)!.view.state === 'down');
    return damageEffect(await this.#each(down, ({ agent }) => agent.call('damage', { damage, file })));
  }

  async repair(nodes: readonly NodeId[]): Promise<Repair> {
    const all = await this.#each(nodes, ({ agent }) => agent.call('repair', undefined));
    const repaired = all.filter(([, files]) => files.length > 0);
    return {
      count: 0,
      evidence: { repaired: Object.fromEntries(repaired) },
      nodes: repaired.map(([node]) => node),
    };
  }

  async fill(nodes: readonly NodeId[]): Promise<Effect> {
    const errors = await this.#each(nodes, ({ agent }) => agent.call('fill', undefined));
    const refused = errors.filter(([, error]) => error === 'ENOSPC');
    return { count: refused.length, evidence: { writesRefusedWith: Object.fromEntries(errors) } };
  }

  async free(nodes: readonly NodeId[]): Promise<Effect> {
    await this.#each(nodes, ({ agent }) => agent.call('free', undefined));
    return { count: 0, evidence: {} };
  }

  async slow(nodes: readonly NodeId[], requestedMs: number): Promise<Effect> {
    const stallMs = Math.min(requestedMs, STALL_MS_MAX);
    for (const id of nodes) this.#slow.add(id);
    const all = await this.#each(nodes, ({ agent }) => agent.call('slow', stallMs));
    const slower = all.filter(([, { usualSyncMs, syncMs }]) => syncMs > usualSyncMs + stallMs * SLOWER_RATIO);
    const rounded = (pick: (each: (typeof all)[number][1]) => number) =>
      Object.fromEntries(all.map(([id, each]) => [id, Math.round(pick(each))]));
    return {
      count: slower.length,
      evidence: { usualSyncMs: rounded((each) => each.usualSyncMs), syncMs: rounded((each) => each.syncMs) },
    };
  }

  async unslow(nodes: readonly NodeId[]): Promise<Effect> {
    await this.#each(nodes, ({ agent }) => agent.call('unslow', undefined));
    for (const id of nodes) this.#slow.delete(id);
    return { count: 0, evidence: {} };
  }

  /** Pause all nodes before the first disk loses power, so that the failure is simultaneous. */
  async cutPower(nodes: readonly NodeId[]): Promise<Effect> {
    // On a slow disk, a pause would wait until the stalled sync has made its data durable.
    const fast = nodes.filter((id) => !this.#slow.has(id));
    await this.#each(fast, (node) => node.pause());
    const all = await this.#each(nodes, (node) => node.cutPower());
    const cut = all.filter(([, { pid }]) => pid !== null).map(([id]) => id);
    const lost = all.reduce((sum, [, { lostBytes }]) => sum + lostBytes, 0);
    const isSilent = all.every(([, each]) => each.isSilent);
    const unsupported = isSilent
      ? {}
      : { unsupported: 'silence on the network (it needs iptables and an own address)' };
    return { count: cut.length, evidence: { cut, unsyncedBytesLost: lost, ...unsupported } };
  }

  #each<T>(
    nodes: readonly NodeId[],
    ask: (node: DiskNode) => Promise<T>,
  ): Promise<readonly (readonly [NodeId, T])[]> {
    return Promise.all(nodes.map(async (id) => [id, await ask(this.#nodes.get(id)!)] as const));
  }
}
