/** etcd from Debian. Clients use the JSON gateway. */
import type { ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { CLIENT_PORT, EtcdApi, PEER_PORT } from './api.ts';
import { CLUSTER } from './cluster.ts';
import { RegisterClient } from './register.ts';
import { SetClient } from './set.ts';

function command({ id, host, nodes, rejoin }: ServerNode): ServerCommand {
  const members = nodes.filter((each) => !rejoin?.absent.includes(each.id));
  const clients = `http://${host}:${CLIENT_PORT}`;
  const peers = `http://${host}:${PEER_PORT}`;
  const options = {
    name: id,
    'data-dir': 'etcd',
    'listen-client-urls': clients,
    'advertise-client-urls': clients,
    'listen-peer-urls': peers,
    'initial-advertise-peer-urls': peers,
    'initial-cluster': members.map((each) => `${each.id}=http://${each.host}:${PEER_PORT}`).join(','),
    'initial-cluster-state': rejoin === undefined ? 'new' : 'existing',
    logger: 'zap',
    'log-outputs': 'stderr',
    'log-level': 'warn',
  };
  return { run: ['etcd', ...Object.entries(options).map(([name, value]) => `--${name}=${value}`)] };
}

async function withApi<T>({ host }: ServerNode, use: (api: EtcdApi) => Promise<T>): Promise<T> {
  const api = new EtcdApi(host);
  try {
    return await use(api);
  } finally {
    api.close();
  }
}

const etcd: ServerTarget = {
  name: 'etcd',
  summary: 'etcd from Debian: a Raft-based key-value store',
  nodeCount: 3,
  install: { programs: ['etcd'], packages: ['etcd-server'] },
  // The peer port opens at once, the client port only after a leader is elected.
  ports: [PEER_PORT, CLIENT_PORT],
  command,
  setUp: async (nodes) => {
    await Promise.all(nodes.map((node) => withApi(node, (api) => api.get('readiness'))));
  },
  cluster: CLUSTER,
  clients: { register: (node) => new RegisterClient(node), set: (node) => new SetClient(node) },
  // Definite because these clients never retry, and the write is the last request that can fail.
  errors: { ECONNREFUSED: 'connection-refused' },
  settings: {
    locks: {
      doc: 'fenced: a write is conditional on still holding the lock; trusted: it is not',
      default: 'fenced',
      choices: ['fenced', 'trusted'],
    },
    reads: {
      doc: 'linearizable: reads are confirmed by a quorum; serializable: a member serves its local state',
      default: 'linearizable',
      choices: ['linearizable', 'serializable'],
    },
  },
};

export default etcd;
