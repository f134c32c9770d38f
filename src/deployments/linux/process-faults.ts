/** Kills and pauses real nodes with signals, and verifies the effect through the kernel. */
import type { Effect, ProcessFaults, StartOptions } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import { isNodesFault } from '../server/supervised-node.ts';
import type { Supervisor } from '../server/supervisor.ts';
import type { ManagedNode } from './backend.ts';

interface Hit {
  readonly node: NodeId;
  readonly pid: number;
}

export class NodeProcessFaults implements ProcessFaults {
  readonly #nodeOf: (id: NodeId) => ManagedNode;
  readonly #supervisor: Supervisor | undefined;

  constructor(nodeOf: (id: NodeId) => ManagedNode, supervisor?: Supervisor) {
    this.#nodeOf = nodeOf;
    this.#supervisor = supervisor;
  }

  async kill(nodes: readonly NodeId[]): Promise<Effect> {
    const hit = await this.#each(nodes, (node) => node.kill());
    return effect(hit.length, { killed: names(hit), pids: pids(hit), signal: 'SIGKILL' });
  }

  /** Heals a fault, so it counts no effect. A node that fails to restart is a finding, not our error. */
  async start(nodes: readonly NodeId[], options: StartOptions = {}): Promise<Effect> {
    if (this.#supervisor !== undefined) return this.#startServers(this.#supervisor, nodes, options);
    const failed: string[] = [];
    const restart = async (node: ManagedNode) => {
      if (node.view.state !== 'down') return null;
      try {
        await node.start();
      } catch (error) {
        if (isNodesFault(error)) failed.push(error.message);
        else throw error;
      }
      return node.pid;
    };
    return startEffect(await this.#each(nodes, restart), failed);
  }

  async #startServers(
    supervisor: Supervisor,
    nodes: readonly NodeId[],
    { skipsExited }: StartOptions,
  ): Promise<Effect> {
    const down = nodes
      .filter((id) => !supervisor.isRemoved(id))
      .filter((id) => this.#nodeOf(id).view.state === 'down' && !(skipsExited && supervisor.hasExited(id)));
    supervisor.start(down);
    await supervisor.untilLaunched();
    const failed = down.flatMap((id) => supervisor.errorOf(id) ?? []);
    return startEffect(await this.#each(down, async ({ pid }) => pid), failed);
  }

  async wipe(nodes: readonly NodeId[]): Promise<Effect> {
    const down = nodes.map((id) => this.#nodeOf(id)).filter((node) => node.view.state === 'down');
    const counts = await Promise.all(down.map((node) => node.wipe()));
    const files = counts.reduce((sum, count) => sum + count, 0);
    return effect(files, { wiped: down.map(({ id }) => id), filesRemoved: files });
  }

  async pause(nodes: readonly NodeId[]): Promise<Effect> {
    const hit = await this.#each(nodes, (node) => node.pause());
    return effect(hit.length, { paused: names(hit), pids: pids(hit), signal: 'SIGSTOP' });
  }

  async resume(nodes: readonly NodeId[]): Promise<Effect> {
    const hit = await this.#each(nodes, (node) => node.resume());
    return effect(0, { resumed: names(hit), pids: pids(hit), signal: 'SIGCONT' });
  }

  async #each(
    nodes: readonly NodeId[],
    act: (node: ManagedNode) => Promise<number | null>,
  ): Promise<readonly Hit[]> {
    const all = await Promise.all(nodes.map(async (node) => ({ node, pid: await act(this.#nodeOf(node)) })));
    return all.flatMap(({ node, pid }) => (pid === null ? [] : [{ node, pid }]));
  }
}

function startEffect(hit: readonly Hit[], failed: readonly string[]): Effect {
  const evidence = { started: names(hit), pids: pids(hit) };
  return effect(0, failed.length === 0 ? evidence : { ...evidence, failed });
}

function effect(count: number, evidence: Effect['evidence']): Effect {
  return { count, evidence };
}

function names(hit: readonly Hit[]): NodeId[] {
  return hit.map(({ node }) => node);
}

function pids(hit: readonly Hit[]): number[] {
  return hit.map(({ pid }) => pid);
}
