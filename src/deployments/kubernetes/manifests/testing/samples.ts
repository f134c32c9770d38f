/** Small Kubernetes objects, and functions that isolate them as if each stood on a line of `app.yaml`. */
import { isolate } from '../isolation.ts';

export const RUN = 'faultline-1234';

const VERSIONS = {
  Deployment: 'apps/v1',
  ReplicaSet: 'apps/v1',
  StatefulSet: 'apps/v1',
  Job: 'batch/v1',
  CronJob: 'batch/v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  Role: 'rbac.authorization.k8s.io/v1',
  RoleBinding: 'rbac.authorization.k8s.io/v1',
};

export function object(kind, name, { metadata = {}, ...fields } = {}) {
  return { apiVersion: VERSIONS[kind] ?? 'v1', kind, metadata: { name, ...metadata }, ...fields };
}

export const POD_KINDS = ['Pod', 'Deployment', 'ReplicaSet', 'StatefulSet', 'Job', 'CronJob'];

/** An object whose pods have the label `app: NAME`. */
export function workload(kind, name, { pod = {}, container = {}, spec = {}, metadata = {} } = {}) {
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'main', image: 'app:1', ...container }], ...pod },
  };
  if (kind === 'Pod') return object(kind, name, { ...template, metadata: { labels, ...metadata } });
  const own = { template, ...spec };
  return object(kind, name, { metadata, spec: kind === 'CronJob' ? { jobTemplate: { spec: own } } : own });
}

export function service(name, spec = {}, metadata = {}) {
  return object('Service', name, {
    metadata,
    spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
  });
}

export const WEB = workload('Deployment', 'web');

export function isolated(objects, exceptions = {}, cluster = undefined) {
  const documents = objects.map((each, i) => ({ object: each, placeOf: () => `app.yaml, line ${i + 1}` }));
  const application = isolate(documents, exceptions, cluster);
  return { ...application, objects: application.objectsIn(RUN) };
}

/** The message with which the objects are rejected. */
export function rejection(objects, exceptions = {}, cluster = undefined) {
  try {
    isolated(objects, exceptions, cluster);
  } catch (error) {
    if (error.code === 'bad-manifests') return error.message;
    throw error;
  }
  throw new Error('the manifests were accepted');
}
