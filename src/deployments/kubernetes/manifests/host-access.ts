/** The fields of pods, claims and Services that reach the cluster's machines, its storage or its network. */
import { HOST_CAPABILITIES } from '../../project/host-capabilities.ts';
import type { Findings } from './findings.ts';
import {
  claimsOf,
  containersOf,
  itemsOf,
  type Manifest,
  ofKind,
  type Part,
  podsOf,
  removeFields,
  titleOf,
} from './manifest.ts';
import type { ContainerShape, PodShape, ResourceOf } from './shapes.ts';

/** The content of these volumes is new, or comes from the run's own objects. */
const HARMLESS_VOLUME =
  /^(emptyDir|configMap|secret|downwardAPI|projected|persistentVolumeClaim|ephemeral|image)$/;
/** A priority evicts the pods of others, and a fixed machine bypasses the scheduler. */
const SCHEDULING = ['priorityClassName', 'priority', 'preemptionPolicy', 'nodeName'];
const EXISTING_DATA = ['volumeName', 'selector', 'dataSource', 'dataSourceRef'];
const EXPOSURE = [
  ...['externalIPs', 'externalTrafficPolicy', 'healthCheckNodePort', 'allocateLoadBalancerNodePorts'],
  ...['loadBalancerIP', 'loadBalancerClass', 'loadBalancerSourceRanges'],
];

export function confineToNamespace(manifests: readonly Manifest[], findings: Findings): void {
  for (const pod of podsOf(manifests)) confinePod(pod, findings);
  for (const service of ofKind(manifests, 'Service')) confineService(service, findings);
  for (const { manifest, value } of claimsOf(manifests)) {
    const fields =
      value.spec.storageClassName === '' ? [...EXISTING_DATA, 'storageClassName'] : EXISTING_DATA;
    if (removeFields(value.spec, fields).length > 0)
      findings.note('given a new, empty volume instead of an existing one', titleOf(manifest));
  }
}

function confinePod(pod: Part<PodShape>, findings: Findings): void {
  const { manifest } = pod;
  const { spec } = pod.value;
  for (const field of ['hostNetwork', 'hostPID', 'hostIPC'].filter((each) => spec[each])) {
    const predicate = `has ${field}, with which faults would hit the machine itself; remove the field`;
    findings.reject({ manifest, path: [...pod.path, 'spec', field] }, predicate, { omit: titleOf(manifest) });
  }
  for (const field of SCHEDULING.filter((each) => spec[each]))
    findings.note(`created without ${field}`, titleOf(manifest));
  removeFields(spec, SCHEDULING);
  for (const volume of itemsOf(pod, ['spec', 'volumes'], spec.volumes))
    for (const source of Object.keys(volume.value).filter(
      (key) => key !== 'name' && !HARMLESS_VOLUME.test(key),
    ))
      findings.rejectUnlessShared(
        volume,
        `has the ${source} volume "${volume.value.name}", which is outside the run; use an emptyDir or a claim`,
        `${manifest.object.metadata.name}.${source}`,
      );
  for (const container of containersOf(pod)) confineContainer(container, findings);
}

function confineContainer({ manifest, path, value }: Part<ContainerShape>, findings: Findings): void {
  const reject = (field: string, predicate: string): void =>
    findings.rejectUnlessShared(
      { manifest, path: [...path, 'securityContext', field] },
      predicate,
      `${manifest.object.metadata.name}.${field}`,
    );
  const { privileged, capabilities } = value.securityContext ?? {};
  if (privileged) reject('privileged', `has the privileged container "${value.name}"`);
  const dangerous = capabilities?.add?.filter((each) => HOST_CAPABILITIES.test(each)) ?? [];
  if (dangerous.length > 0)
    reject('capabilities', `gives ${dangerous.join(' and ')} to the container "${value.name}"`);
  for (const port of value.ports ?? [])
    if (removeFields(port, ['hostPort', 'hostIP']).length > 0)
      findings.note('created without hostPort', titleOf(manifest));
}

function confineService(manifest: Manifest<ResourceOf<'Service'>>, findings: Findings): void {
  const { spec, metadata } = manifest.object;
  if (spec.type === 'ExternalName') {
    const share = `${metadata.name}.externalName`;
    findings.rejectUnlessShared(
      { manifest, path: ['spec', 'type'] },
      'is an ExternalName for a host outside the run',
      share,
    );
    findings.allowDestination(String(spec.externalName));
    return;
  }
  const isExposed = spec.type === 'LoadBalancer' || spec.type === 'NodePort';
  if (isExposed) spec.type = 'ClusterIP';
  for (const port of spec.ports ?? []) removeFields(port, ['nodePort']);
  if (removeFields(spec, EXPOSURE).includes('externalIPs') || isExposed)
    findings.note('created as ClusterIP Services, so that nothing is published', titleOf(manifest));
  if (fixedAddressesOf(manifest.object).length === 0) return;
  removeFields(spec, ['clusterIP', 'clusterIPs']);
  findings.note('given a new cluster IP', titleOf(manifest));
}

export function fixedAddressesOf({ spec }: ResourceOf<'Service'>): string[] {
  return [spec.clusterIP ?? '', ...(spec.clusterIPs ?? [])].filter((each) => each !== '' && each !== 'None');
}
