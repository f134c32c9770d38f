/** The control process's view of the links that agents intercept: their steps, and their faults. */
import { CLIENTS, type Effect, type Faults, type Link } from '../../../core/cluster.ts';
import type { ProtocolStep } from '../../../core/faults/protocol-step.ts';
import type { ProxyOutage } from '../../../core/faults/proxy-outage.ts';
import type { NodeId } from '../../../core/node.ts';
import type { ClusterSpec } from '../../deployment.ts';
import { type AgentNetworkOptions, Hosts } from '../agent-net.ts';
import type { Flow } from '../network/protocol.ts';
import { LINK_CAPABILITIES } from './protocol.ts';
import { type LinkHost, RealStepFaults, type RealStepParts } from './real-step-faults.ts';

interface LinkSpec extends Pick<ClusterSpec, 'needs' | 'onNote'> {
  readonly events: { onFailure(error: unknown): void };
}

export class InterceptedLinks {
  readonly #spec: LinkSpec;
  readonly #hosts: Hosts<LinkHost>;
  readonly #seen = new Map<NodeId, readonly ProtocolStep[]>();
  #stepFaults: RealStepFaults | undefined;
  #acceptedCount = 0;
  #isClosed = false;

  private constructor(spec: LinkSpec, hosts: Hosts<LinkHost>) {
    this.#spec = spec;
    this.#hosts = hosts;
  }

  /** Intercepts nothing unless the run's faults need it. The agents are prepared, and no node has started. */
  static async open(
    spec: LinkSpec,
    options: AgentNetworkOptions<LinkHost>,
  ): Promise<InterceptedLinks | undefined> {
    if (!LINK_CAPABILITIES.some((each) => spec.needs.includes(each))) return undefined;
    const decodes = spec.needs.includes('net.steps');
    await Promise.all(options.hosts.map(({ id, agent }) => agent.call('intercept', { node: id, decodes })));
    return new InterceptedLinks(spec, new Hosts(options));
  }

  /** See `ClusterView.steps`. */
  get steps(): readonly ProtocolStep[] | undefined {
    return this.#stepFaults && this.#seenSteps().filter(({ isHandshake }) => !isHandshake);
  }

  /** The cluster calls this once. Step faults pause and kill nodes through its process faults. */
  faultsFor(cluster: RealStepParts['cluster']): Pick<Faults, 'steps' | 'proxy'> {
    const proxy = { fail: this.#failProxy.bind(this), heal: this.#healProxy.bind(this) };
    if (!this.#spec.needs.includes('net.steps')) return { proxy };
    const onFailure = (error: unknown): void => {
      if (!this.#isClosed) this.#spec.events.onFailure(error);
    };
    const hosts = this.#hosts;
    const steps = new RealStepFaults({ hosts, cluster, seenSteps: () => this.#seenSteps(), onFailure });
    this.#stepFaults = steps;
    for (const host of hosts.all) this.#followReports(host, steps).catch(onFailure);
    return { proxy, steps };
  }

  /** Forgets the steps of the set-up, which no fault could meet again. */
  async clearSteps(): Promise<void> {
    if (this.#stepFaults === undefined) return;
    await Promise.all(this.#hosts.all.map(({ agent }) => agent.call('clearSteps', undefined)));
    this.#seen.clear();
  }

  /** Ends all faults, and retains their counts for their nemeses. */
  async lift(): Promise<void> {
    await Promise.all([this.#liftProxy(), this.#stepFaults?.lift()]);
  }

  /** Ends all faults, and discards their counts. */
  async heal(): Promise<void> {
    await Promise.all([this.#healProxy(), this.#stepFaults?.heal()]);
  }

  close(): void {
    this.#isClosed = true;
    this.#stepFaults?.close();
  }

  #seenSteps(): ProtocolStep[] {
    return this.#hosts.all.flatMap(({ id }) => this.#seen.get(id) ?? []);
  }

  async #followReports(host: LinkHost, faults: RealStepFaults): Promise<void> {
    for (let notedCount = 0; ; ) {
      const { matches, steps, undecoded } = await host.agent.call('linkReport', undefined);
      if (this.#isClosed) return;
      this.#seen.set(host.id, steps);
      for (const match of matches) faults.onMatch(host, match);
      for (const flow of undecoded.slice(notedCount)) this.#spec.onNote?.(undecodedNote(host.id, flow));
      notedCount = undecoded.length;
    }
  }

  async #failProxy(links: readonly Link[], outage: ProxyOutage): Promise<Effect> {
    const hosts = this.#hosts;
    const counts = await hosts.inject(() =>
      hosts.along(links, ({ agent }, flows) => agent.call('failProxy', { flows, outage })),
    );
    const count = (counts ?? []).reduce((sum, each) => sum + each, 0);
    return { count, evidence: { links: links.length, connectionsEnded: count } };
  }

  async #liftProxy(): Promise<void> {
    const count = await this.#hosts.sum(({ agent }) => agent.call('healProxy', undefined));
    this.#acceptedCount += count;
  }

  async #healProxy(): Promise<Effect> {
    await this.#liftProxy();
    const count = this.#acceptedCount;
    this.#acceptedCount = 0;
    return { count, evidence: { connectionsAccepted: count } };
  }
}

function undecodedNote(node: NodeId, { peer, port }: Flow): string {
  const link = peer === CLIENTS ? `the clients to ${node}` : `${node} to ${peer}`;
  return (
    `traffic from ${link} (port ${port}) is encrypted or of an unknown protocol; ` +
    'it passes unchanged, unless a fault names the step "data"'
  );
}
