/**
 * Throughput and accuracy of `limiter`, beside Redis with the common GCRA script, which decides on one
 * machine what the limiter decides for a cluster.
 */
import type { Env, NodeId } from '../../src/index.ts';
import { LimiterClient } from '../../targets/limiter/client/limiter-client.ts';
import { LocalLimiter } from '../../targets/limiter/client/local-limiter.ts';
import limiter from '../../targets/limiter/index.ts';
import type { BucketLimit } from '../../targets/limiter/limits.ts';
import type { Message } from '../../targets/limiter/messages.ts';
import type { Bench, Row } from './main.ts';
import { drive, type Issue, medianPace, type Pace } from './shared/closed-loop.ts';
import { GcraPeer } from './shared/gcra-peer.ts';
import { accuracy, localPace, memoryOf, rebalance } from './shared/limiter-measures.ts';
import { Nodes } from './shared/nodes.ts';
import { measureParts } from './shared/system-bench.ts';
import { isInstalled, REDIS } from './shared/text-peer.ts';

const REPEATS = 3;
const SECONDS = 3;
const WARM_UP_SECONDS = 6;
const WINDOW = 4096;
/** A few hot keys, and many keys that are each used rarely. */
const HOT_KEYS = 100;
const COLD_KEYS = 1_000_000;
/** High enough never to reject: the cost of deciding is measured, not the limit. */
const LIMIT: BucketLimit = { kind: 'bucket', ratePerS: 1e6, burst: 1e6 };

interface Asked {
  readonly issue: Issue;
  readonly cpuMs: () => number;
}

async function row(what: string, { issue, cpuMs }: Asked): Promise<Row> {
  await drive({ issue, cpuMs, window: WINDOW, seconds: WARM_UP_SECONDS });
  const paces: Pace[] = [];
  for (let i = 0; i < REPEATS; i++)
    paces.push(await drive({ issue, cpuMs, window: WINDOW, seconds: SECONDS }));
  return { what, figures: medianPace(paces) };
}

function byNodes(nodes: Nodes<Message>, keys: number): Asked {
  const clients = nodes.ids.map((id) => nodes.client((env: Env<Message>) => new LimiterClient(env, id)));
  const issue: Issue = (number, done) => {
    const claims = [{ key: `k${(number * 7919) % keys}`, limit: LIMIT }];
    clients[number % clients.length]!.take({ cost: 1, claims }, done);
  };
  return { issue, cpuMs: nodes.cpuMs };
}

function byRedis(redis: GcraPeer, keys: number): Asked {
  const { ratePerS, burst } = LIMIT;
  const issue: Issue = (number, done) =>
    redis.take({ key: `k${(number * 7919) % keys}`, ratePerS, burst }, () => done());
  return { issue, cpuMs: redis.cpuMs };
}

async function redisRows(): Promise<Row[]> {
  if (!isInstalled(REDIS)) return [];
  const redis = await GcraPeer.start();
  try {
    return [
      await row('Redis, hot keys', byRedis(redis, HOT_KEYS)),
      await row('Redis, a million keys', byRedis(redis, COLD_KEYS)),
    ];
  } finally {
    redis.close();
  }
}

async function withNodes(
  measure: (nodes: Nodes<Message>, coordinator: NodeId) => Promise<Row[]>,
): Promise<Row[]> {
  const nodes = await Nodes.start({ target: limiter, targetPath: 'dist/targets/limiter/index.js' });
  try {
    return await measure(nodes, await nodes.withRole('coordinator'));
  } finally {
    await nodes.close();
  }
}

async function decisions(): Promise<Row[]> {
  const own = await withNodes(async (nodes, coordinator) => {
    const local = nodes.client((env) => new LocalLimiter(env, coordinator));
    return [
      { what: 'hot keys, decided by the client', figures: await localPace(local, nodes.cpuMs) },
      await row('hot keys, decided by three nodes', byNodes(nodes, HOT_KEYS)),
      await row('a million keys, decided by three nodes', byNodes(nodes, COLD_KEYS)),
    ];
  });
  const peer = await redisRows();
  if (peer.length === 0) return own;
  const ratio = (ownAt: number, peerAt: number) =>
    own[ownAt]!.figures.opsPerS! / peer[peerAt]!.figures.opsPerS!;
  const figures = { clientHot: ratio(0, 0), nodesHot: ratio(1, 0), nodesMillion: ratio(2, 1) };
  return [...own, ...peer, { what: 'limiter / Redis, times', figures }];
}

function budgets(): Promise<Row[]> {
  return withNodes(async (nodes) => [
    { what: 'a bucket of 5,000/s, asked for 20,000/s', figures: await accuracy(nodes) },
    { what: 'demand that moves to another node', figures: await rebalance(nodes) },
    { what: 'a million buckets in use', figures: memoryOf(COLD_KEYS) },
  ]);
}

const bench: Bench = {
  about:
    `Requests for one permit each, ${WINDOW} of them in flight, batched on arrival, client included; medians of ` +
    `${REPEATS} times ${SECONDS} s. Three nodes on this machine, which all share; Redis keeps nothing on the disk.`,
  measure: () => measureParts({ decisions, budgets }),
};

export default bench;
