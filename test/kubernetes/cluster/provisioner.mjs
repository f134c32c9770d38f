/**
 * The provisioner of the default StorageClass. It runs on the node, makes a directory for each claim that the
 * scheduler has placed, and deletes it when the claim is gone.
 */
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import https from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

const NAME = 'local.invalid/directories';
const VOLUMES = '/var/lib/volumes';
const { clusters, users } = JSON.parse(readFileSync('node.kubeconfig', 'utf8'));
const ca = readFileSync('server.crt');

async function request(method, path, body) {
  const headers = { authorization: `Bearer ${users[0].user.token}`, 'content-type': 'application/json' };
  const sent = https.request(`${clusters[0].cluster.server}${path}`, { method, headers, ca });
  const [response] = await once(sent.end(JSON.stringify(body)), 'response');
  // An event can repeat, so the object may exist, or be gone, already.
  if (response.statusCode < 300 || [404, 409].includes(response.statusCode)) return response;
  throw new Error(`${method} ${path}: ${await text(response)}`);
}

/**
 * A watch without a version begins with the existing objects, so a restart of this program misses nothing.
 */
async function watch(resource, onObject) {
  for (;;) {
    const input = await request('GET', `/api/v1/${resource}?watch=true`);
    for await (const line of createInterface({ input })) {
      const { type, object } = JSON.parse(line);
      if (type === 'ADDED' || type === 'MODIFIED') await onObject(object);
    }
  }
}

async function provision({ metadata: { name, namespace, uid, annotations = {} }, spec }) {
  if (spec.volumeName || annotations['volume.kubernetes.io/storage-provisioner'] !== NAME) return;
  const path = `${VOLUMES}/pvc-${uid}`;
  mkdirSync(path, { recursive: true });
  chmodSync(path, 0o777);
  const node = annotations['volume.kubernetes.io/selected-node'];
  const onNode = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] };
  const volume = {
    metadata: { name: `pvc-${uid}`, annotations: { 'pv.kubernetes.io/provisioned-by': NAME } },
    spec: {
      accessModes: spec.accessModes,
      capacity: spec.resources.requests,
      claimRef: { kind: 'PersistentVolumeClaim', name, namespace, uid },
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
      persistentVolumeReclaimPolicy: 'Delete',
      storageClassName: spec.storageClassName,
    },
  };
  (await request('POST', '/api/v1/persistentvolumes', volume)).resume();
}

async function reclaim({ metadata: { name, annotations = {} }, spec, status }) {
  if (annotations['pv.kubernetes.io/provisioned-by'] !== NAME) return;
  if (status.phase !== 'Released' || spec.persistentVolumeReclaimPolicy !== 'Delete') return;
  rmSync(`${VOLUMES}/${name}`, { recursive: true, force: true });
  (await request('DELETE', `/api/v1/persistentvolumes/${name}`)).resume();
}

await Promise.all([watch('persistentvolumeclaims', provision), watch('persistentvolumes', reclaim)]);
