/**
 * Follows the pods of a run, and keeps their agents up to date: each has the faults of its pod's node, and
 * the addresses of the other nodes. A pod's own containers start only once the pod is fenced, and every
 * agent knows it.
 */
import { isIP, isIPv4 } from 'node:net';
import { CLIENTS } from '../../../core/cluster.ts';
import { BadInputError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import type { InterceptedLinks } from '../../linux/links/intercepted-links.ts';
import type { LinkHost } from '../../linux/links/real-step-faults.ts';
import type { Contact, Peers } from '../../linux/network/protocol.ts';
import type { Fence } from '../fence/fence.ts';
import { jobOf, type Pod } from '../objects.ts';
import { AGENT_CONTAINER } from '../own-pods.ts';
import type { Placement } from '../pods/placement.ts';
import { RELAY_POD } from '../relay.ts';
import { filtersPackets } from './injection.ts';
import { interceptingPod } from './intercepting-pod.ts';
import { NodeHost } from './node-host.ts';
import { type PodAccess, PodLink } from './pod-link.ts';
import { type FaultCounts, NO_FAULTS, OUTPUT_DIRECTORY } from './protocol.ts';

/** Any number works: each pod has its own network namespace. */
const NETWORK_ID = 7000;

export interface RosterOptions {
  readonly namespace: PodAccess;
  readonly placement: Placement;
  readonly needs: BackendSpec['needs'];
  readonly fence: Pick<Fence, 'egress' | 'rulesFor'> | undefined;
  readonly intercepted: InterceptedLinks | undefined;
  /** `name` is the pod's node, or its Job. */
  onLog(name: NodeId, text: string, link: PodLink): void;
  onFailure(error: unknown): void;
}

interface Member {
  readonly link: PodLink;
  /** A pod that the placement no longer lists keeps its last node. A Job's pod has none. */
  node: NodeId | undefined;
  stage: 'waiting' | 'preparing' | 'prepared';
  /** The node whose faults the agent has. */
  adopted: NodeId | undefined;
  /** Set while the pod intercepts the links of that node. */
  linkHost?: LinkHost;
  /** The peers that the agent has, as JSON. */
  peers: string;
  /** The egress rules that the agent has, as JSON. Undefined if the pod is not fenced. */
  egress?: string;
  /** Resolves when the agent has applied every update so far. */
  updated: Promise<unknown>;
}

export class PodRoster {
  readonly hosts: ReadonlyMap<NodeId, NodeHost>;
  readonly #options: RosterOptions;
  /** By uid, in the order in which the pods appeared. */
  readonly #members = new Map<string | undefined, Member>();
  readonly #subscriptions: readonly (() => void)[];
  #isClosed = false;

  constructor(options: RosterOptions) {
    const { namespace, placement } = options;
    this.#options = options;
    this.hosts = new Map(placement.nodes.map((id) => [id, new NodeHost(id, () => this.linksOf(id))]));
    // The placement listens to the same watch, and may not have seen a change yet.
    const update = (): void => queueMicrotask(() => this.#update());
    this.#subscriptions = [namespace.pods.onChange(update), placement.onChange(update)];
    update();
  }

  /** The node's pods whose agents have its faults, the newest first. */
  linksOf(node: NodeId): PodLink[] {
    const own = [...this.#members.values()].filter(({ adopted }) => adopted === node);
    return own.flatMap(({ link }) => (link.isConnected ? link : [])).reverse();
  }

  get links(): PodLink[] {
    return [...this.#members.values()].map(({ link }) => link);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // The watch continues, because it shows whether a lost agent has ended with its pod.
    await Promise.all(this.links.map((link) => link.close()));
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }

  #update(): void {
    const { namespace, placement } = this.#options;
    const pods = new Map(namespace.pods.all.map((pod) => [pod.metadata.uid, pod]));
    for (const [uid, { link, linkHost }] of this.#members) {
      link.update(pods.get(uid));
      if (!link.isOver || pods.has(uid)) continue;
      this.#members.delete(uid);
      if (linkHost !== undefined) this.#options.intercepted?.detach(linkHost);
    }
    if (this.#isClosed) return;
    for (const [uid, pod] of pods) if (!this.#members.has(uid) && hasSidecar(pod)) this.#add(pod);
    for (const node of placement.nodes)
      for (const { metadata } of placement.podsOf(node)) {
        const member = this.#members.get(metadata.uid);
        if (member !== undefined) member.node = node;
      }
    const owners = this.#ownersOfAddresses();
    for (const member of this.#members.values()) {
      if (member.egress !== undefined) this.#updateFence(member);
      if (member.stage === 'prepared') this.#inform(member, owners);
      else if (member.stage === 'waiting' && canConnect(member.link)) this.#watch(this.#admit(member));
    }
  }

  #add(pod: Pod): void {
    const link: PodLink = new PodLink(this.#options.namespace, pod, {
      onLog: (text) => this.#options.onLog(sourceName(member), text, link),
      onContact: (contact) => this.#watch(this.#decide(member, contact)),
      onEnded: () => this.#update(),
      onFailure: (error) => this.#options.onFailure(error),
    });
    const updated = Promise.resolve();
    const member: Member = {
      link,
      node: undefined,
      stage: 'waiting',
      adopted: undefined,
      peers: '',
      updated,
    };
    this.#members.set(pod.metadata.uid, member);
  }

  async #admit(member: Member): Promise<void> {
    const { link } = member;
    member.stage = 'preparing';
    const needs = jobOf(link.pod) === undefined ? this.#options.needs : [];
    if (filtersPackets(needs)) checkIpv4(link.pod);
    await link.connect();
    const network = { needs, peers: {}, id: NETWORK_ID, isPod: true, coversIpv6: true };
    if ((await link.call('prepare', { outputDirectory: OUTPUT_DIRECTORY, network })) === undefined) return;
    void link.lastCounts().then((counts) => this.#retain(member.adopted, counts));
    if (!(await this.#fence(member))) return;
    member.stage = 'prepared';
    this.#update();
    // An agent that is still preparing gets this pod's address before its own containers start.
    await Promise.all([...this.#members.values()].map(({ updated }) => updated));
    await link.call('release', undefined);
  }

  /** Resolves to false if the pod has ended in the meantime, and must not be released. */
  async #fence(member: Member): Promise<boolean> {
    const { fence } = this.#options;
    const rules = fence?.rulesFor(member.link.pod);
    if (rules === undefined) return true;
    try {
      if ((await member.link.call('filterEgress', rules)) === undefined) return false;
      member.egress = JSON.stringify(rules);
    } catch (error) {
      fence!.egress.reportGap(sourceName(member), messageOf(error));
    }
    return true;
  }

  /** Nothing waits for the update: until it applies, the agent requests a decision for a new address. */
  #updateFence(member: Member): void {
    const rules = this.#options.fence!.rulesFor(member.link.pod)!;
    if (JSON.stringify(rules) === member.egress) return;
    member.egress = JSON.stringify(rules);
    this.#watch(member.link.call('filterEgress', rules));
  }

  async #decide(member: Member, contact: Contact): Promise<void> {
    const isAllowed = await this.#options.fence!.egress.allows(sourceName(member), contact);
    await member.link.call('decideEgress', { contact, isAllowed });
  }

  /** An agent handles its calls in order, so the faults that follow these updates find them applied. */
  #inform(member: Member, owners: ReadonlyMap<string, NodeId | undefined>): void {
    const { link, node, adopted } = member;
    if (node === undefined) return;
    const peers = this.#peersOf(node, owners);
    const updates: Promise<unknown>[] = [];
    if (JSON.stringify(peers) !== member.peers) updates.push(link.call('setPeers', peers));
    if (node !== adopted) {
      const faults = this.hosts.get(node)?.faults ?? NO_FAULTS;
      updates.push(link.call('adopt', faults).then((counts) => this.#retain(adopted, counts)));
      updates.push(this.#intercept(member, node));
    }
    if (updates.length === 0) return;
    member.peers = JSON.stringify(peers);
    member.adopted = node;
    member.updated = Promise.all([member.updated, ...updates]).then(() => {});
    this.#watch(member.updated);
  }

  async #intercept(member: Member, node: NodeId): Promise<void> {
    const { intercepted } = this.#options;
    if (intercepted === undefined) return;
    if (member.linkHost !== undefined) intercepted.detach(member.linkHost);
    member.linkHost = interceptingPod(node, member.link);
    await intercepted.attach(member.linkHost);
  }

  /** If the watch still shows an old pod with an address that has been reused, the live pod has it. */
  #ownersOfAddresses(): Map<string, NodeId | undefined> {
    const members = [...this.#members.values()].filter(({ link }) => !link.isOver);
    const rank = ({ link }: Member): number =>
      Number(link.isConnected || !link.isLeaving) + Number(!link.isLeaving);
    const relay = this.#options.namespace.pods.all.find(({ metadata }) => metadata.name === RELAY_POD);
    const claims = [
      ...members.sort((a, b) => rank(a) - rank(b)).map(({ link, node }) => [link.pod, node] as const),
      [relay, CLIENTS] as const,
    ];
    return new Map(
      claims.flatMap(([pod, owner]) => addressesOfPod(pod).map((each) => [each, owner] as const)),
    );
  }

  /** Every node is listed, because a pod may still have flows of its previous node when it gets the list. */
  #peersOf(node: NodeId, owners: ReadonlyMap<string, NodeId | undefined>): Peers {
    const addressesOf = (peer: NodeId): string[] =>
      [...owners].flatMap(([address, owner]) => (owner === peer && peer !== node ? address : [])).sort();
    return Object.fromEntries([...this.hosts.keys(), CLIENTS].map((peer) => [peer, addressesOf(peer)]));
  }

  #retain(node: NodeId | undefined, counts: FaultCounts | undefined): void {
    if (node !== undefined && counts !== undefined) this.hosts.get(node)?.retain(counts);
  }

  #watch(work: Promise<unknown>): void {
    work.catch((error: unknown) => {
      if (!this.#isClosed) this.#options.onFailure(error);
    });
  }
}

function sourceName({ node, link: { pod } }: Member): string {
  return node ?? jobOf(pod) ?? pod.metadata.name;
}

/** A pod of a dual-stack cluster has an address of each family. */
function addressesOfPod(pod: Pod | undefined): string[] {
  const { podIP, podIPs = [] } = pod?.status ?? {};
  return [podIP ?? '', ...podIPs.map(({ ip }) => ip)].filter((address) => isIP(address) !== 0);
}

function hasSidecar({ spec }: Pod): boolean {
  return spec.initContainers?.some(({ name }) => name === AGENT_CONTAINER) ?? false;
}

function canConnect({ pod: { status }, isLeaving }: PodLink): boolean {
  const sidecar = status?.initContainerStatuses?.find(({ name }) => name === AGENT_CONTAINER);
  return !isLeaving && status?.podIP !== undefined && sidecar?.state?.running !== undefined;
}

function checkIpv4({ metadata, status }: Pod): void {
  if (isIPv4(status?.podIP ?? '')) return;
  const message = `the pod ${metadata.name} uses IPv6, and network faults cover only IPv4`;
  throw new BadInputError('no-capability', message);
}
