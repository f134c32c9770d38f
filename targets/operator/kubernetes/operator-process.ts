/** Entry point of the operator as a standalone process, for any Kubernetes: see `USAGE`. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { RealEnv } from '../../../src/env/real/real-env.ts';
import type { ClusterFile } from '../../../src/host/cluster-file.ts';
import { BadInputError, messageOf } from '../../../src/index.ts';
import { Informer } from '../api/informer.ts';
import { Candidate } from '../controller/candidate.ts';
import { KIND } from '../databases.ts';
import { type Message, protocol } from '../messages.ts';
import { DiskVault } from '../vault/vault.ts';
import { loadApi } from './load-api.ts';
import { ADDRESS_SLOTS, envFor } from './pod-env.ts';
import { onCrash, onLog, onTerminate } from './pod-process.ts';

const USAGE = 'operator-process.js --backups DIR [--image NAME] [--kubeconfig FILE] [--bundled CLUSTER.json]';
const TEXT = { type: 'string' } as const;
const TIMES = { leaseMs: 15_000, resyncMs: 60_000 } as const;

/** With `--bundled`, members are reached through the nodes of the bundled Kubernetes instead of DNS. */
function optionsOf(args: string[]) {
  try {
    const { values } = parseArgs({
      args,
      options: { backups: TEXT, image: TEXT, kubeconfig: TEXT, bundled: TEXT },
    });
    const { backups, image = 'faultline', kubeconfig, bundled } = values;
    if (backups === undefined) throw new Error('--backups is missing');
    const cluster =
      bundled === undefined ? undefined : (JSON.parse(readFileSync(bundled, 'utf8')) as ClusterFile);
    return { backups, image, kubeconfig, cluster };
  } catch (error) {
    throw new BadInputError('bad-argument', `${messageOf(error)}; usage: ${USAGE}`);
  }
}

async function main(args: string[]): Promise<void> {
  process.on('SIGTERM', onTerminate);
  const { backups, image, kubeconfig, cluster } = optionsOf(args);
  const id = `operator@${randomBytes(6).toString('hex')}`;
  const env = envFor('', { id, dataDirectory: backups, onLog, onCrash });
  const { KubernetesApi, kubeconfigOf } = await loadApi();
  const api = new KubernetesApi(kubeconfigOf(kubeconfig), (fn) => env.enter(fn));
  await api.check();
  const vault = new DiskVault(env.disk);
  const common = { env, api, namespace: api.namespace };
  const networks = new Map<string, RealEnv<Message>>();
  const connect = (database: string) => {
    const own = { id: `${id}+${networks.size}`, onLog, onCrash };
    const network =
      cluster === undefined
        ? envFor(database, own)
        : new RealEnv({ ...cluster, ...own, protocol, addressOf: (node) => cluster.addresses[node] });
    network.attach({ onMessage: (_, message) => message.kind === 'pod' && candidate.onMessage(message) });
    networks.set(database, network);
    return network;
  };
  const candidate: Candidate = new Candidate({
    ...common,
    ...TIMES,
    id,
    vault,
    image,
    slots: cluster?.nodes.length ?? ADDRESS_SLOTS,
    networkOf: (database) => networks.get(database) ?? connect(database),
    newKey: () => randomBytes(16).toString('base64url'),
  });
  const stored: Informer = new Informer({
    ...common,
    kinds: [KIND.backup],
    onChange: () => vault.clear(stored),
  });
  stored.start();
  candidate.start();
}

main(process.argv.slice(2)).catch(onCrash);
