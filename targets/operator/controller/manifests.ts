/**
 * Manifests for the objects that make up a database, valid on any Kubernetes. They are garbage collected with
 * the database.
 */
import { type NewObject, ownedBy, timeOf } from '../api/objects.ts';
import { DATABASE_LABEL, type DatabaseCluster, KIND } from '../databases.ts';
import { dataOf, type Keys, secretName } from '../keys.ts';
import { claimName, memberName, slotOf } from '../members.ts';
import type { EventSpec, Observed } from './steps.ts';

/** Ports and mount paths in a member's pod. */
export const POD = { port: 7000, probePort: 7001, data: '/data', keys: '/keys' } as const;
const PROGRAM = '/opt/faultline/dist/targets/operator/kubernetes/member-process.js';
const USER = 1000;

function labelsOf({ metadata }: DatabaseCluster): Readonly<Record<string, string>> {
  return { [DATABASE_LABEL]: metadata.name };
}

function owned(cluster: DatabaseCluster, kind: string, name: string): NewObject {
  const { namespace } = cluster.metadata;
  const metadata = { name, namespace, labels: labelsOf(cluster), ownerReferences: [ownedBy(cluster)] };
  return { apiVersion: 'v1', kind, metadata };
}

/**
 * A headless service that gives each address slot a DNS name, such as `db-0.db`. It publishes unready
 * addresses because members must find each other to become ready.
 */
export function serviceFor(cluster: DatabaseCluster): NewObject {
  const spec = {
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: labelsOf(cluster),
    ports: [{ port: POD.port }],
  };
  return { ...owned(cluster, KIND.service, cluster.metadata.name), spec };
}

export function secretFor(cluster: DatabaseCluster, keys: Keys): NewObject {
  return { ...owned(cluster, KIND.secret, secretName(cluster.metadata.name)), data: dataOf(keys) };
}

export function budgetFor(cluster: DatabaseCluster, minAvailable: number): NewObject {
  const spec = { minAvailable, selector: { matchLabels: labelsOf(cluster) } };
  return { ...owned(cluster, KIND.budget, cluster.metadata.name), apiVersion: 'policy/v1', spec };
}

export function claimFor(cluster: DatabaseCluster, member: string): NewObject {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: cluster.spec!.storage } },
  };
  return { ...owned(cluster, KIND.claim, claimName(member)), spec };
}

export function podFor(
  { cluster, image, slots }: Observed,
  { name, version }: { name: string; version: string },
): NewObject {
  const database = cluster.metadata.name;
  const probe = (path: string) => ({ httpGet: { path, port: POD.probePort }, periodSeconds: 2 });
  const container = {
    name: 'member',
    image: `${image}:${version}`,
    command: ['node', PROGRAM],
    args: [name, ...cluster.status!.founders!],
    readinessProbe: probe('/ready'),
    livenessProbe: { ...probe('/alive'), failureThreshold: 30 },
    volumeMounts: [
      { name: 'data', mountPath: POD.data },
      { name: 'keys', mountPath: POD.keys },
    ],
  };
  const spread = { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' };
  const spec = {
    hostname: memberName(database, slotOf(name, slots)),
    subdomain: database,
    serviceAccountName: 'database-member',
    securityContext: { runAsUser: USER, fsGroup: USER },
    topologySpreadConstraints: [{ ...spread, labelSelector: { matchLabels: labelsOf(cluster) } }],
    containers: [container],
    volumes: [
      { name: 'data', persistentVolumeClaim: { claimName: claimName(name) } },
      { name: 'keys', secret: { secretName: secretName(database) } },
    ],
  };
  return { ...owned(cluster, KIND.pod, name), spec };
}

/** An event has no owner, so it outlives the database. `suffix` must be unique among events. */
export function eventFor(
  { cluster, nowMs }: Observed,
  { reason, message, isWarning }: EventSpec,
  suffix: string,
): NewObject {
  const { name, namespace, uid } = cluster.metadata;
  const event = {
    apiVersion: 'v1',
    kind: KIND.event,
    metadata: { name: `${name}.${suffix}`, namespace, labels: labelsOf(cluster) },
    involvedObject: { apiVersion: cluster.apiVersion, kind: cluster.kind, name, namespace, uid },
    source: { component: 'database-operator' },
    type: isWarning ? 'Warning' : 'Normal',
    reason,
    message,
    firstTimestamp: timeOf(nowMs),
    lastTimestamp: timeOf(nowMs),
  };
  return event;
}
