/** The control process's view of the links that agents intercept: their steps, and their faults. */
import { CLIENTS, type Effect, type Faults, type Link } from '../../../core/cluster.ts';
import { BadInputError, FaultlineError } from '../../../core/errors.ts';
import type { ProtocolStep } from '../../../core/faults/protocol-step.ts';
import type { ProxyOutage } from '../../../core/faults/proxy-outage.ts';
import type { ClusterSpec } from '../../deployment.ts';
import { type AgentNetworkOptions, Hosts } from '../agent-net.ts';
import { LINK_CAPABILITIES } from './protocol.ts';
import { type LinkHost, RealStepFaults, type RealStepParts } from './real-step-faults.ts';
import { TrafficLog } from './traffic-log.ts';

interface LinkSpec extends Pick<ClusterSpec, 'needs' | 'onNote' | 'recordsTraffic'> {
  readonly events: { onFailure(error: unknown): void };
}

type HostOptions = Omit<AgentNetworkOptions, 'hosts'>;

interface Outage {
  readonly links: readonly Link[];
  readonly outage: ProxyOutage;
}

export class InterceptedLinks {
  readonly traffic: TrafficLog | undefined;
  readonly #spec: LinkSpec;
  readonly #hosts: Hosts<LinkHost>;
  /** The list that `#hosts` reads. */
  readonly #attached: LinkHost[] = [];
  readonly #seen = new Map<LinkHost, readonly ProtocolStep[]>();
  readonly #undecoded = new Map<string, Required<Link>>();
  #outages: Outage[] = [];
  #stepFaults: RealStepFaults | undefined;
  #acceptedCount = 0;
  #isClosed = false;

  private constructor(spec: LinkSpec, options: HostOptions) {
    this.#spec = spec;
    this.#hosts = new Hosts({ ...options, hosts: this.#attached });
    this.traffic = spec.recordsTraffic ? new TrafficLog() : undefined;
  }

  /** Returns links without hosts, or undefined if the run does not need interception. */
  static create(spec: LinkSpec, options: HostOptions): InterceptedLinks | undefined {
    if (!LINK_CAPABILITIES.some((each) => spec.needs.includes(each))) return undefined;
    return new InterceptedLinks(spec, options);
  }

  /** As `create`, for hosts that last as long as the run. */
  static async open(
    spec: LinkSpec,
    options: AgentNetworkOptions<LinkHost>,
  ): Promise<InterceptedLinks | undefined> {
    const links = InterceptedLinks.create(spec, options);
    await Promise.all(options.hosts.map((host) => links?.attach(host)));
    return links;
  }

  /**
   * The host's agent is prepared, and its node has not started. The host gets the active faults in the same
   * turn in which it joins, so that it misses no change. Throws `BadInputError` if it cannot intercept.
   */
  async attach(host: LinkHost): Promise<void> {
    const decodes = this.#spec.needs.includes('net.steps');
    this.#attached.push(host);
    await Promise.all([
      host.agent.call('intercept', { node: host.id, decodes, records: this.traffic !== undefined }),
      this.#stepFaults?.armHost(host),
      ...this.#outages.map((each) => beginOutage(new Hosts({ hosts: [host] }), each)),
    ]).catch((error: unknown) => {
      throw interceptionError(host, error);
    });
    this.traffic?.follow(host.id, async (isLast) =>
      this.#attached.includes(host) ? host.agent.call('takeTraffic', { isLast }) : null,
    );
    if (this.#stepFaults !== undefined) this.#followReports(host, this.#stepFaults).catch(this.#onFailure);
  }

  /** The host must be attached. Its steps stay listed, because its successor will have them too. */
  detach(host: LinkHost): void {
    this.#attached.splice(this.#attached.indexOf(host), 1);
  }

  /** See `RunEvidence.undecodedLinks`. */
  get undecoded(): Required<Link>[] {
    return [...this.#undecoded.values()];
  }

  /** See `ClusterView.steps`. */
  get steps(): readonly ProtocolStep[] | undefined {
    return this.#stepFaults && this.#seenSteps().filter(({ isHandshake }) => !isHandshake);
  }

  /** The cluster calls this once. Step faults pause and kill nodes through its process faults. */
  faultsFor(cluster: RealStepParts['cluster']): Pick<Faults, 'steps' | 'proxy'> {
    const proxy = { fail: this.#failProxy.bind(this), heal: this.#healProxy.bind(this) };
    if (!this.#spec.needs.includes('net.steps')) return { proxy };
    const [hosts, onFailure] = [this.#hosts, this.#onFailure];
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

  readonly #onFailure = (error: unknown): void => {
    if (!this.#isClosed) this.#spec.events.onFailure(error);
  };

  /** Several pods may have seen the same step of their caller. */
  #seenSteps(): ProtocolStep[] {
    const steps = new Map<string, ProtocolStep>();
    for (const step of [...this.#seen.values()].flat()) {
      const key = JSON.stringify({ ...step, isTransient: undefined, pattern: undefined });
      if (!steps.has(key) || !step.isTransient) steps.set(key, step);
    }
    return [...steps.values()];
  }

  async #followReports(host: LinkHost, faults: RealStepFaults): Promise<void> {
    while (this.#attached.includes(host)) {
      const report = await host.agent.call('linkReport', undefined);
      if (report === null || this.#isClosed) return;
      this.#seen.set(host, report.steps);
      for (const match of report.matches) faults.onMatch(host, match);
      for (const link of report.undecoded) this.#noteUndecoded(link);
    }
  }

  #noteUndecoded(link: Required<Link>): void {
    const key = JSON.stringify(link);
    if (!this.#undecoded.has(key)) this.#spec.onNote?.(undecodedNote(link));
    this.#undecoded.set(key, link);
  }

  async #failProxy(links: readonly Link[], outage: ProxyOutage): Promise<Effect> {
    const counts = await this.#hosts.inject(() => {
      this.#outages.push({ links, outage });
      return beginOutage(this.#hosts, { links, outage });
    });
    const count = (counts ?? []).reduce((sum, each) => sum + each, 0);
    return { count, evidence: { links: links.length, connectionsEnded: count } };
  }

  async #liftProxy(): Promise<void> {
    this.#outages = [];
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

function beginOutage(hosts: Hosts<LinkHost>, { links, outage }: Outage): Promise<number[]> {
  return hosts.along(links, ({ agent }, flows) => agent.call('failProxy', { flows, outage }));
}

/** An agent that is lost or silent shows nothing about its machine, so its error stays as it is. */
function interceptionError({ id }: LinkHost, error: unknown): unknown {
  if (!(error instanceof FaultlineError) || ['agent-lost', 'agent-silent'].includes(error.code)) return error;
  const message =
    `the nemeses "step" and "proxy" cannot run on ${id}. They need the agent of this release, perl, ` +
    `iptables, and a kernel with NFQUEUE, CONNMARK and the security table: ${error.message}`;
  return new BadInputError('no-interception', message, error);
}

function undecodedNote({ from, to, port }: Link): string {
  const link = `${from === CLIENTS ? 'the clients' : from} to ${to}`;
  return (
    `traffic from ${link} (port ${port}) is encrypted or of an unknown protocol; ` +
    'it passes unchanged, unless a fault names the step "data"'
  );
}
