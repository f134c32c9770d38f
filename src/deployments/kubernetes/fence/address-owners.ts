/**
 * Finds out what has an address to which a pod connects. Address ranges cannot tell: namespaces share one
 * range, and many clouds take it from the network that also has the hosts outside the cluster.
 */
import { isIP } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Contact } from '../../linux/network/protocol.ts';
import type { Destination } from '../../project/egress.ts';
import { hasStatus, STATUS } from '../api.ts';
import { SHARED_NAMESPACE } from '../manifests/findings.ts';
import type { RunNamespace } from '../namespace.ts';
import type { Labels, Metadata, ObjectList, Pod } from '../objects.ts';
import { AGENT_CONTAINER } from '../own-pods.ts';
import { hasEnded } from '../pods/pod-state.ts';
import { RELAY_POD } from '../relay.ts';

const API_SERVICE = 'kubernetes.default';
const API_ENDPOINTS = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes';
const REMEMBER_MS = 30_000;
/** The cluster may give the address of a deleted pod to another namespace at any time. */
const REMEMBER_FREED_MS = 1000;
const INSIDE: Destination = { kind: 'inside' };

interface Service {
  readonly metadata: Metadata;
  readonly spec: {
    readonly clusterIPs?: readonly string[];
    readonly externalIPs?: readonly string[];
    readonly ports?: readonly { readonly nodePort?: number }[];
    readonly selector?: Labels;
  };
  readonly status?: { readonly loadBalancer?: { readonly ingress?: readonly { readonly ip?: string }[] } };
}

interface EndpointSlice {
  readonly endpoints: readonly { readonly addresses: readonly string[] }[];
  readonly ports: readonly { readonly port: number }[];
}

export class AddressOwners {
  readonly #namespace: RunNamespace;
  readonly #shared: readonly string[];
  readonly #ownServices: readonly string[];
  readonly #clusterIps: string[] = [];
  /** Every address that a pod of the run has had. */
  readonly #used = new Set<string>();
  readonly #found = new Map<string, Promise<Destination>>();
  #apiEndpoints: EndpointSlice | undefined;

  /** `shared`: see `Application.sharedDestinations`. */
  constructor(namespace: RunNamespace, shared: readonly string[], ownServices: readonly string[]) {
    this.#ownServices = ownServices;
    this.#namespace = namespace;
    this.#shared = shared.map((name) => name.replace(/\.svc(\.cluster\.local\.?)?$/, ''));
    namespace.pods.onChange((pod) => {
      if (!pod.spec.hostNetwork) for (const address of podAddresses(pod)) this.#used.add(address);
    });
  }

  /** `clusterIps` are those of the run's Services. */
  async prepare(clusterIps: Iterable<string>): Promise<void> {
    // The kubelet gives every container the address of the API server's Service.
    const apiHost = (await this.#outputInRelay('printenv', 'KUBERNETES_SERVICE_HOST')).trim();
    this.#clusterIps.push(...clusterIps, ...(isIP(apiHost) ? [apiHost] : await this.#resolve([apiHost])));
    this.#apiEndpoints = await this.#namespace.api.find<EndpointSlice>(API_ENDPOINTS).catch(ignoreForbidden);
  }

  /** The addresses that need no look-up. */
  get inside(): string[] {
    const pods = this.#namespace.pods.all.filter((pod) => !hasEnded(pod) && !pod.spec.hostNetwork);
    return [...this.#clusterIps, ...pods.flatMap(podAddresses)];
  }

  async locate({ address, port }: Contact): Promise<Destination> {
    if (this.inside.includes(address) || this.#isApiServer(address, port)) return INSIDE;
    const key = `${address} ${port}`;
    const known = this.#found.get(key);
    if (known !== undefined) return known;
    const found = this.#lookUp(address, port);
    const forget = (): boolean => this.#found.delete(key);
    this.#found.set(key, found);
    found.then(
      () => setTimeout(forget, this.#used.has(address) ? REMEMBER_FREED_MS : REMEMBER_MS).unref(),
      forget,
    );
    return found;
  }

  /** A service mesh or an eBPF network replaces a Service's address before the pod's filter sees it. */
  #isApiServer(address: string, port: number): boolean {
    const { endpoints = [], ports = [] } = this.#apiEndpoints ?? {};
    return (
      endpoints.some(({ addresses }) => addresses.includes(address)) &&
      ports.some((each) => each.port === port)
    );
  }

  async #lookUp(address: string, port: number): Promise<Destination> {
    const found = await this.#inCluster(address, port);
    if (found.kind === 'inside' || found.kind === 'shared') return found;
    const hosts = this.#shared.filter((name) => !name.startsWith(SHARED_NAMESPACE));
    return (await this.#resolve(hosts)).includes(address) ? { ...found, kind: 'shared' } : found;
  }

  async #inCluster(address: string, port: number): Promise<Destination> {
    const pod = await this.#podAt(address);
    // Nodes keep trying the address of a peer that has been replaced, and must get what the network does.
    if (pod === undefined && this.#used.has(address)) return INSIDE;
    const services = await this.#services(address);
    // A NodePort or a hostPort leads from a machine to any namespace.
    if (pod?.spec.hostNetwork || this.#namespace.pods.all.some(({ status }) => status?.hostIP === address)) {
      const exposed = services.find(({ spec }) => spec.ports?.some(({ nodePort }) => nodePort === port));
      if (exposed === undefined)
        return { kind: 'protected', owner: 'a machine of the cluster', share: address };
      const name = qualifiedName(exposed);
      return this.#inNamespace(exposed.metadata, `a NodePort of the Service ${name}`, [name]);
    }
    if (pod !== undefined) {
      const names = services.filter((each) => selects(each, pod)).map(qualifiedName);
      return this.#inNamespace(pod.metadata, `the pod ${qualifiedName(pod)}`, names);
    }
    const service = services.find((each) => serviceAddresses(each).includes(address));
    if (service === undefined) return { kind: 'outside', share: address };
    const name = qualifiedName(service);
    return name === API_SERVICE ? INSIDE : this.#inNamespace(service.metadata, `the Service ${name}`, [name]);
  }

  #inNamespace({ namespace }: Metadata, owner: string, services: readonly string[]): Destination {
    if (namespace === this.#namespace.name) return INSIDE;
    const names = [...services, SHARED_NAMESPACE + namespace];
    const isShared = names.some((name) => this.#shared.includes(name));
    const ownService = this.#ownServices.find((name) => services.includes(`${name}.${namespace}`));
    return {
      kind: isShared ? 'shared' : 'protected',
      owner,
      share: names[0]!,
      ...(ownService && { ownService }),
    };
  }

  async #podAt(address: string): Promise<Pod | undefined> {
    const { api, pods } = this.#namespace;
    // The API server selects only by the first address of a dual-stack pod.
    const isSecondary = pods.all.some((pod) => isIP(podAddresses(pod)[1] ?? '') === isIP(address));
    const selector = isSecondary ? '' : `&fieldSelector=${encodeURIComponent(`status.podIP=${address}`)}`;
    // With this version, the API server responds from its cache, and does not read every pod from etcd.
    const { items } = await api.get<ObjectList<Pod>>(`/api/v1/pods?resourceVersion=0${selector}`);
    return items.find((pod) => !hasEnded(pod) && podAddresses(pod).includes(address));
  }

  /** If the user may not list Services, the cluster's DNS names the one that has this cluster IP. */
  async #services(address: string): Promise<readonly Service[]> {
    const path = '/api/v1/services?resourceVersion=0';
    const list = await this.#namespace.api.get<ObjectList<Service>>(path).catch(ignoreForbidden);
    if (list !== undefined) return list.items;
    const entry = await this.#outputInRelay('getent', 'hosts', address);
    const [, name, namespace = ''] = /\s([\w-]+)\.([\w-]+)\.svc\./.exec(entry) ?? [];
    return name === undefined ? [] : [{ metadata: { name, namespace }, spec: { clusterIPs: [address] } }];
  }

  async #resolve(hosts: readonly string[]): Promise<string[]> {
    if (hosts.length === 0) return [];
    return (await this.#outputInRelay('getent', 'ahosts', '--', ...hosts)).match(/^\S+/gm) ?? [];
  }

  /** The relay's pod resolves names as the other pods do, and no fault affects it. */
  async #outputInRelay(...command: string[]): Promise<string> {
    return text((await this.#namespace.exec({ pod: RELAY_POD, container: AGENT_CONTAINER, command })).output);
  }
}

function ignoreForbidden(error: unknown): undefined {
  if (!hasStatus(error, STATUS.forbidden)) throw error;
}

function qualifiedName({ metadata }: Pod | Service): string {
  return `${metadata.name}.${metadata.namespace}`;
}

function podAddresses({ status }: Pod): string[] {
  return status?.podIPs?.map(({ ip }) => ip) ?? [];
}

function serviceAddresses({ spec, status }: Service): string[] {
  const balancers = status?.loadBalancer?.ingress?.flatMap(({ ip }) => ip ?? []) ?? [];
  return [...(spec.clusterIPs ?? []), ...(spec.externalIPs ?? []), ...balancers];
}

function selects({ metadata, spec }: Service, { metadata: { namespace, labels = {} } }: Pod): boolean {
  const wanted = Object.entries(spec.selector ?? {});
  return (
    metadata.namespace === namespace &&
    wanted.length > 0 &&
    wanted.every(([key, value]) => labels[key] === value)
  );
}
