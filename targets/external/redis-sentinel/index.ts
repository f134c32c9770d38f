/**
 * Redis with a Sentinel next to each server. The Sentinels promote a replica when a majority of them cannot
 * reach the primary. A client asks its node's Sentinel for the primary, and stays connected to it until an
 * error.
 */
import type { Redis } from 'ioredis';
import type { ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { redis as redisRole } from '../../../src/server-sdk.ts';
import { ERRORS, type Operation, RedisClient } from '../redis/client.ts';
import { connect, PORT, REPLICATED, withConnection } from '../redis/connection.ts';
import { OPERATIONS } from '../redis/operations.ts';
import { nodeAt } from '../shared/node-at.ts';

const SENTINEL_PORT = 26379;
/** Sentinel's name for the primary and its replicas. */
const GROUP = 'main';

const server = redisRole({
  config: ({ host, nodes: [first] }) => ({
    ...REPLICATED,
    // Peers identify a node by its source address, which on loopback would default to 127.0.0.1.
    'replica-announce-ip': host,
    ...(host !== first!.host && { replicaof: `${first!.host} ${PORT}` }),
  }),
});

/** Both programs persist their state by rewriting their configuration files. */
function command(node: ServerNode): ServerCommand {
  const { host, nodes, settings } = node;
  const [first] = nodes;
  const { run, files } = server.command(node);
  const sentinel = [
    `bind ${host}`,
    `port ${SENTINEL_PORT}`,
    'protected-mode no',
    `sentinel announce-ip ${host}`,
    `sentinel monitor ${GROUP} ${first!.host} ${PORT} ${Math.floor(nodes.length / 2) + 1}`,
    `sentinel down-after-milliseconds ${GROUP} ${settings.downAfterMs}`,
    `sentinel failover-timeout ${GROUP} 3000`,
  ];
  return {
    run,
    beside: [['redis-sentinel', 'sentinel.conf']],
    files: { ...files, 'sentinel.conf': `${sentinel.join('\n')}\n` },
  };
}

async function primary({ host }: ServerNode): Promise<Redis> {
  const found = await withConnection({ host, port: SENTINEL_PORT }, (sentinel) =>
    sentinel.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', GROUP),
  );
  if (!Array.isArray(found)) throw Object.assign(new Error('no primary is known'), { code: 'NOPRIMARY' });
  return connect(String(found[0]), Number(found[1]));
}

/** Throws until every Sentinel has discovered all other Sentinels and all replicas. */
async function setUp(nodes: readonly ServerNode[]): Promise<void> {
  for (const { id, host } of nodes) {
    const state = (await withConnection({ host, port: SENTINEL_PORT }, (sentinel) =>
      sentinel.call('SENTINEL', 'MASTER', GROUP),
    )) as string[];
    for (const field of ['num-slaves', 'num-other-sentinels']) {
      const count = Number(state[state.indexOf(field) + 1]);
      if (count < nodes.length - 1) throw new Error(`the Sentinel of ${id} reports ${field} ${count}`);
    }
  }
}

const client = (operation: Operation) => async (node: ServerNode) => {
  const redis = await primary(node);
  return Object.assign(new RedisClient(redis, operation), { servingNode: nodeAt(node, redis.options.host) });
};

const redisSentinel: ServerTarget = {
  name: 'redis-sentinel',
  summary: 'Redis with replicas, and Sentinels for failover',
  nodeCount: 3,
  install: {
    programs: ['redis-server', 'redis-sentinel'],
    packages: ['redis-server', 'redis-sentinel'],
  },
  ports: [PORT, SENTINEL_PORT],
  command,
  setUp,
  // A server's log lines start with its process id and its role. Those of a Sentinel have an X there.
  cluster: { leader: { log: '^\\d+:M ', until: '^\\d+:S ' } },
  clients: {
    set: client(OPERATIONS.set),
    register: client(OPERATIONS.register),
    append: client(OPERATIONS.append),
  },
  errors: ERRORS,
  settings: {
    downAfterMs: {
      doc: 'time without a reply before a Sentinel considers a server down',
      default: 1000,
      min: 1,
    },
  },
};

export default redisSentinel;
