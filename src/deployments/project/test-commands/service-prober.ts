/** The client of the workload `test-commands` in a project that has none: it probes the services. */
import type { AsyncClient } from '../../../core/client.ts';
import type { Completion, Invocation } from '../../../core/history/op.ts';
import type { NodeId } from '../../../core/node.ts';
import type { CommandListing, ServiceProbe } from '../../../core/test-command.ts';
import type { ProbedService } from '../health.ts';

export class ServiceProber {
  readonly #nodes: ReadonlyMap<NodeId, ProbedService>;
  readonly #readyTimeoutS: number | undefined;
  /** A health check can be slow and costly, so concurrent probes of a node share one. */
  readonly #pending = new Map<NodeId, Promise<Completion>>();

  constructor(nodes: ReadonlyMap<NodeId, ProbedService>, readyTimeoutS: number | undefined) {
    this.#readyTimeoutS = readyTimeoutS;
    this.#nodes = nodes;
  }

  client(): AsyncClient {
    const client = {
      servingNode: undefined as NodeId | undefined,
      invoke: async ({ f, value }: Invocation): Promise<Completion> => {
        const readyTimeoutS = this.#readyTimeoutS;
        const setup = { services: [...this.#nodes.keys()], ...(readyTimeoutS && { readyTimeoutS }) };
        const listing: CommandListing = { template: '', commands: [], ...(f === 'setup' && setup) };
        if (f === 'setup' || f === 'list-final') return { type: 'ok', value: listing };
        const node = f === 'probe' ? this.#nodes.get((value as ServiceProbe).service) : undefined;
        client.servingNode = node?.id;
        if (node === undefined) return { type: 'fail', error: 'not-supported' };
        const probe =
          this.#pending.get(node.id) ?? probeOf(node).finally(() => this.#pending.delete(node.id));
        this.#pending.set(node.id, probe);
        return probe;
      },
    };
    return client;
  }

  async idle(): Promise<void> {
    await Promise.allSettled(this.#pending.values());
  }
}

async function probeOf(node: ProbedService): Promise<Completion> {
  const { probe, problem } = await node.probe({ trustsEngine: true });
  if (problem !== undefined) return { type: 'fail', error: 'unavailable' };
  const found = node.hasFinished
    ? 'finished'
    : probe === 'healthcheck'
      ? 'healthy'
      : probe === 'port'
        ? 'listening'
        : 'running';
  const tcpOnlyPorts = node.ports?.tcpOnly ?? [];
  const loopbackPorts = node.ports?.loopbackOnly ?? [];
  const value: ServiceProbe = {
    service: node.id,
    found,
    ...(tcpOnlyPorts.length > 0 && { tcpOnlyPorts }),
    ...(loopbackPorts.length > 0 && { loopbackPorts }),
  };
  return { type: 'ok', value };
}
