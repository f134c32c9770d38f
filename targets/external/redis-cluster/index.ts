/**
 * Redis Cluster. The first half of the nodes are primaries that share the hash slots, and the others are
 * their replicas. A replica is promoted when a majority of primaries considers its primary failed.
 */
import type { Redis } from 'ioredis';
import type { ServerNode, ServerTarget } from '../../../src/index.ts';
import { redis as redisRole } from '../../../src/server-sdk.ts';
import { ERRORS } from '../redis/client.ts';
import { PORT, REPLICATED, roleOf, withConnection } from '../redis/connection.ts';
import { OPERATIONS } from '../redis/operations.ts';
import { ClusterClient } from './client.ts';

const BUS_PORT = PORT + 10_000;
const SLOTS = 16_384;

const { install, command } = redisRole({
  config: ({ host, settings }) => ({
    ...REPLICATED,
    // Peers identify a node by its source address, which on loopback would default to 127.0.0.1.
    'bind-source-addr': host,
    'cluster-enabled': true,
    'cluster-node-timeout': settings.nodeTimeoutMs!,
  }),
});

/** Idempotent. Throws until every node sees the whole cluster and the replicas are connected. */
async function setUp(nodes: readonly ServerNode[]): Promise<void> {
  const primaries = nodes.slice(0, Math.ceil(nodes.length / 2));
  const slotAt = (i: number) => Math.floor((i * SLOTS) / primaries.length);
  for (const [i, node] of nodes.entries())
    await withConnection(node, async (redis) => {
      const isNew = (await redis.cluster('INFO')).includes('cluster_slots_assigned:0');
      if (isNew && i < primaries.length) await redis.cluster('ADDSLOTSRANGE', slotAt(i), slotAt(i + 1) - 1);
      if (isNew && i > 0) await redis.cluster('MEET', nodes[0]!.host, PORT);
    });
  const replicas = nodes.slice(primaries.length);
  for (const [i, replica] of replicas.entries()) {
    if ((await roleOf(replica)) === 'replica') continue;
    const id = await withConnection(primaries[i]!, (redis) => redis.cluster('MYID'));
    await withConnection(replica, (redis) => redis.cluster('REPLICATE', id));
  }
  for (const node of nodes)
    if (!(await withConnection(node, (redis) => isReady(redis, replicas.length))))
      throw new Error(`${node.id} does not see the whole cluster yet`);
}

async function isReady(redis: Redis, replicas: number): Promise<boolean> {
  const known = String(await redis.cluster('NODES')).match(/slave/g) ?? [];
  return (
    known.length === replicas &&
    (await redis.cluster('INFO')).includes('cluster_state:ok') &&
    !(await redis.info('replication')).includes('master_link_status:down')
  );
}

const redisCluster: ServerTarget = {
  name: 'redis-cluster',
  summary: 'Redis Cluster: keys sharded over primaries, each with a replica for failover',
  nodeCount: 6,
  install,
  ports: [PORT, BUS_PORT],
  command,
  setUp,
  role: roleOf,
  clients: {
    set: (node) => new ClusterClient(node, OPERATIONS.set),
    register: (node) => new ClusterClient(node, OPERATIONS.register),
  },
  errors: { ...ERRORS, CLUSTERDOWN: 'unavailable', MOVED: 'not-leader' },
  settings: {
    nodeTimeoutMs: {
      doc: 'cluster-node-timeout: time without a reply before a node is considered failed',
      default: 1000,
      min: 1,
    },
  },
};

export default redisCluster;
