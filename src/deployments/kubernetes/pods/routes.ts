/**
 * Where the connections of clients go. Each node has a host under `.invalid`, which no resolver knows, and
 * which leads to its present pod. Servers may also advertise the addresses and DNS names of the run.
 */
import type { NodeId } from '../../../core/node.ts';
import type { Address } from '../../../env/real/dialler.ts';
import type { Routes } from '../../docker/tunnel/redirect.ts';
import type { ServiceEntry } from '../manifests/application.ts';
import { ipv4Of, type Pod } from '../objects.ts';
import { hasEnded, isReady, isRunning } from './pod-state.ts';
import type { PodSlots } from './slots.ts';

export class PodRoutes implements Routes {
  /** By the name of the Service. */
  readonly clusterIps = new Map<string, string>();
  readonly #namespace: string;
  readonly #slots: PodSlots;
  readonly #services: readonly ServiceEntry[];
  /** The addresses and host names that pods have had. A client must not reach their next owner. */
  readonly #known = new Set<string>();

  constructor(namespace: string, slots: PodSlots, services: readonly ServiceEntry[]) {
    this.#namespace = namespace;
    this.#slots = slots;
    this.#services = services;
    slots.onChange((_node, pod) => {
      for (const name of namesOf(pod)) this.#known.add(name);
    });
  }

  hostOf(node: NodeId): string {
    return `${node}.${this.#namespace}.invalid`;
  }

  serviceHostOf({ name }: ServiceEntry): string {
    return `${name}.${this.#namespace}.svc.invalid`;
  }

  covers(given: string): boolean {
    const host = normalized(given);
    const labels = host.split('.');
    if (labels.includes(this.#namespace) || this.#known.has(host)) return true;
    return this.#serviceAt(host) !== undefined || this.#memberAt(host) !== undefined;
  }

  destinationOf({ host: given, port }: Address): Address | undefined {
    const host = normalized(given);
    const node = this.#slots.nodes.find((each) => this.hostOf(each) === host);
    if (node !== undefined) return addressOf(this.#podOf(node), port);
    const [name = '', suffix = ''] = host.split(`.${this.#namespace}`);
    if (suffix.startsWith('.pod')) return addressOf(this.#podAt(name.replaceAll('-', '.')), port);
    const service = this.#serviceAt(name);
    if (service !== undefined) return this.#through(service, port);
    return addressOf(this.#podAt(this.#memberAt(name) ?? name), port);
  }

  /** A client may name the Service's port, or the container's. */
  #through({ name, isHeadless, owners, ports }: ServiceEntry, port: number): Address | undefined {
    if (isHeadless) {
      const nodes = this.#slots.nodes.filter((node) => owners.includes(this.#slots.ownerOf(node).name));
      return addressOf(nodes.flatMap((node) => this.#slots.podsOf(node)).find(isReady), port);
    }
    const entry = ports.find((each) => each.port === port) ?? ports.find((each) => each.targetPort === port);
    const host = this.clusterIps.get(name);
    return entry === undefined || host === undefined ? undefined : { host, port: entry.port };
  }

  #serviceAt(host: string): ServiceEntry | undefined {
    return this.#services.find(({ name }) => name === host || this.clusterIps.get(name) === host);
  }

  /** The pod's part of a name such as `redis-0.redis`. It is a host name, or an address with hyphens. */
  #memberAt(host: string): string | undefined {
    const [member = '', service = '', ...rest] = host.split('.');
    if (rest.length > 0 || this.#serviceAt(service) === undefined) return undefined;
    return [member, member.replaceAll('-', '.')].find((name) => this.#known.has(name));
  }

  /** In a surge, the old pod serves until the new one is ready. */
  #podOf(node: NodeId): Pod | undefined {
    const pods = this.#slots.podsOf(node);
    return pods.find(isReady) ?? pods.findLast(isRunning) ?? pods[0];
  }

  #podAt(name: string): Pod | undefined {
    const pods = this.#slots.nodes.flatMap((node) => this.#slots.podsOf(node));
    return pods.find((pod) => !hasEnded(pod) && namesOf(pod).includes(name));
  }
}

function normalized(host: string): string {
  return host.toLowerCase().replace(/\.$/, '');
}

function namesOf({ metadata, spec, status }: Pod): string[] {
  return [String(spec.hostname ?? metadata.name), ...(status?.podIPs ?? []).map(({ ip }) => ip)];
}

function addressOf(pod: Pod | undefined, port: number): Address | undefined {
  if (pod === undefined || hasEnded(pod)) return undefined;
  // The network faults cover only IPv4.
  const host = ipv4Of(pod) ?? pod.status?.podIPs?.[0]?.ip;
  return host === undefined ? undefined : { host, port };
}
