/** The nodes of an application, and the Services and ports through which clients reach them. */
import { SCENARIO_RANGES } from '../../../core/limits.ts';
import { AGENT_CONTAINER } from '../own-pods.ts';
import type { PodOwner, ServiceEntry } from './application.ts';
import type { Findings } from './findings.ts';
import { grantsWrite } from './grants.ts';
import { containersOf, type Manifest, ofKind, type Part, podsOf, titleOf, valueAt } from './manifest.ts';
import type { PodShape, ResourceOf } from './shapes.ts';

const NODES_MAX = SCENARIO_RANGES.nodes.max;
const RESERVED = /^faultline(-|$)/;

export interface Topology {
  readonly owners: readonly PodOwner[];
  readonly jobs: readonly string[];
  readonly services: readonly ServiceEntry[];
  /** The TCP ports of the containers, by owner. */
  readonly ports: Readonly<Record<string, readonly number[]>>;
}

export function topologyOf(manifests: readonly Manifest[], findings: Findings): Topology {
  const pods = podsOf(ofKind(manifests, 'Deployment', 'StatefulSet', 'ReplicaSet', 'Pod'));
  const owners = pods.map(({ manifest }) => ownerOf(manifest));
  checkNames(pods, owners, findings);
  for (const container of podsOf(manifests).flatMap(containersOf))
    if (container.value.name === AGENT_CONTAINER)
      findings.reject(
        container,
        `has a container named "${AGENT_CONTAINER}", as faultline's agent is; rename it`,
      );
  const services = ofKind(manifests, 'Service').map(({ object }) => serviceOf(object, pods, manifests));
  const ports = pods.map((pod) => {
    const selecting = services.filter((service) => service.owners.includes(nameOf(pod)));
    const targets = (entries: readonly ServiceEntry[]): number[] =>
      entries.flatMap((service) => service.ports.map(({ targetPort }) => targetPort));
    const declared = portsOf(pod).map(({ containerPort }) => containerPort);
    const certain = [...targets(selecting.filter(({ isDynamic }) => !isDynamic)), ...declared];
    return [nameOf(pod), [...new Set(certain.length > 0 ? certain : targets(selecting))]];
  });
  const jobs = ofKind(manifests, 'Job').flatMap(({ object }) =>
    object.spec.suspend ? [] : object.metadata.name,
  );
  return { owners, jobs, services, ports: Object.fromEntries(ports) };
}

function nameOf({ manifest }: Part<PodShape>): string {
  return manifest.object.metadata.name;
}

function ownerOf({ object }: Manifest): PodOwner {
  const { name } = object.metadata;
  const kind = object.kind as PodOwner['kind'];
  const count = Math.min(Number(valueAt(object, ['spec', 'replicas']) ?? 1), NODES_MAX + 1);
  const first = kind === 'StatefulSet' ? Number(valueAt(object, ['spec', 'ordinals', 'start']) ?? 0) : 1;
  if (kind !== 'StatefulSet' && count === 1) return { kind, name, nodes: [name] };
  return { kind, name, nodes: Array.from({ length: count }, (_, i) => `${name}-${first + i}`) };
}

function checkNames(pods: readonly Part<PodShape>[], owners: readonly PodOwner[], findings: Findings): void {
  const taken = new Map<string, Manifest>();
  for (const [i, { name, nodes }] of owners.entries()) {
    const { manifest } = pods[i]!;
    const place = { manifest, path: ['metadata', 'name'] };
    const names = [name, ...nodes];
    const clash = names.find((each) => taken.has(each));
    if (RESERVED.test(name))
      findings.reject(place, "has a name that is reserved for faultline's own pods; rename it");
    if (clash !== undefined)
      findings.reject(
        place,
        `and ${titleOf(taken.get(clash)!)} both have a node or role "${clash}"; rename one`,
      );
    for (const each of names) taken.set(each, manifest);
  }
  if (owners.flatMap(({ nodes }) => nodes).length > NODES_MAX)
    findings.rejectInput(`the manifests have more than ${NODES_MAX} pods, which is the limit of a run`);
}

function isTcp({ protocol }: { readonly protocol?: string | undefined }): boolean {
  return !protocol || protocol === 'TCP';
}

/** An init container that is restarted is a sidecar, and may serve too. */
function portsOf(pod: Part<PodShape>): { name?: string | undefined; containerPort: number }[] {
  return containersOf(pod)
    .filter(({ path, value }) => path.at(-2) === 'containers' || value.restartPolicy === 'Always')
    .flatMap(({ value }) => value.ports ?? [])
    .filter(isTcp);
}

function serviceOf(
  service: ResourceOf<'Service'>,
  pods: readonly Part<PodShape>[],
  manifests: readonly Manifest[],
): ServiceEntry {
  const { metadata, spec } = service;
  const selector = Object.entries(spec.selector ?? {});
  const labelled = pods.filter(
    (pod) => selector.length > 0 && selector.every(([key, value]) => mayHaveLabel(pod, key, value)),
  );
  const isHeadless = (spec.clusterIP ?? spec.clusterIPs?.[0]) === 'None';
  const hasClusterIp = !isHeadless && spec.type !== 'ExternalName';
  const roles = ofKind(manifests, 'Role', 'RoleBinding').map(({ object }) => object);
  const written = selector.length > 0 ? /^pods$/ : /^(endpoints|endpointslices)$/;
  const isDynamic =
    hasClusterIp && labelled.length === 0 && grantsWrite(roles, /^(create|patch|update)$/, written);
  const selected = isDynamic ? likelyEndpoints(service, pods) : labelled;
  const named = selected.flatMap(portsOf);
  const ports = (spec.ports ?? []).filter(isTcp).flatMap(({ port, targetPort: given }) => {
    const target = given || port;
    const targetPort =
      typeof target === 'number' ? target : named.find(({ name }) => name === target)?.containerPort;
    return targetPort === undefined ? [] : { port, targetPort };
  });
  return {
    name: metadata.name,
    isHeadless,
    owners: selected.map(nameOf),
    ports,
    ...(isDynamic && { isDynamic }),
  };
}

/** The pods that have the most of the Service's labels and target ports. */
function likelyEndpoints(
  { metadata, spec }: ResourceOf<'Service'>,
  pods: readonly Part<PodShape>[],
): Part<PodShape>[] {
  const labels = Object.entries({ ...metadata.labels, ...spec.selector });
  const targets = (spec.ports ?? []).map(({ port, targetPort }) => targetPort || port);
  const scores = pods.map(
    (pod) =>
      labels.filter(([key, value]) => mayHaveLabel(pod, key, value)).length +
      portsOf(pod).filter(
        ({ name = '', containerPort }) => targets.includes(name) || targets.includes(containerPort),
      ).length,
  );
  return pods.filter((_, i) => scores[i] === Math.max(...scores));
}

/** A StatefulSet adds two labels that tell its pods apart. */
function mayHaveLabel({ manifest, value: pod }: Part<PodShape>, key: string, value: string): boolean {
  const { kind, name, nodes } = ownerOf(manifest);
  if (kind === 'StatefulSet' && key === 'statefulset.kubernetes.io/pod-name') return nodes.includes(value);
  if (kind === 'StatefulSet' && key === 'apps.kubernetes.io/pod-index')
    return nodes.includes(`${name}-${value}`);
  return pod.metadata?.labels?.[key] === value;
}
