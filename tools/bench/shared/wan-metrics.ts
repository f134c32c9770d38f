/**
 * The cost of `crdt` updates over a simulated WAN: the time to converge, and the bytes sent between nodes.
 * There are three regions with two nodes each, 200 ms apart.
 */
import type { Codec, Link } from '../../../src/index.ts';
import crdt from '../../../targets/crdt/index.ts';
import type { Message } from '../../../targets/crdt/messages.ts';
import { distanceMs } from '../../../targets/crdt/regions.ts';
import { RawClient } from '../../../targets/crdt/testing/raw-client.ts';
import { TestCluster } from '../../../targets/shared/testing/test-cluster.ts';

const NODES = 6;
const WAN_MS = 200;
const LOSS_RATIO = 0.05;
const LOAD_MS = 10_000;
const GAP_MS = 10;
const LOOK_MS = 10;
const COUNTER = { type: 'g-counter' };

/** Counts the bytes between nodes. */
class Counting implements Codec<Message> {
  bytes = 0;
  readonly decode = crdt.protocol.decode;

  readonly encode: Codec<Message>['encode'] = (message, to) => {
    const before = to.length;
    crdt.protocol.encode(message, to);
    if (message.kind === 'peer') this.bytes += to.length - before;
  };
}

export interface WanMetrics {
  readonly convergedMs: number;
  readonly bytesPerUpdate: number;
  readonly idleBytesPerS: number;
}

function wanLinks({ cluster }: TestCluster): Link[] {
  const settings = { regions: 3, wanMs: WAN_MS };
  const { nodes } = cluster;
  return nodes.flatMap((from) =>
    nodes.filter((to) => distanceMs([from, to], { nodes, settings }) > 0).map((to) => ({ from, to })),
  );
}

/** One update every 10 ms, round-robin over the nodes, with packet loss between regions. */
export async function wanMetrics(seed: number): Promise<WanMetrics> {
  const counting = new Counting();
  const clients = {
    raw: (...[env, node]: ConstructorParameters<typeof RawClient>) => new RawClient(env, node),
  };
  const settings = { regions: 3, wanMs: WAN_MS };
  const stage = new TestCluster(
    { ...crdt, protocol: counting, clients },
    { workload: 'raw', nodes: NODES, seed, settings },
  );
  await stage.advance(2000);
  const idleBytes = counting.bytes;
  await stage.advance(LOAD_MS);
  const idleBytesPerS = ((counting.bytes - idleBytes) * 1000) / LOAD_MS;
  stage.cluster.faults.net.shape!(wanLinks(stage), { lossRatio: LOSS_RATIO });
  const loadBytes = counting.bytes;
  const count = LOAD_MS / GAP_MS;
  for (let i = 0; i < count; i++) {
    void stage.client(stage.cluster.nodes[i % NODES]!)('increment', 'k', { ...COUNTER, value: '1' });
    await stage.advance(GAP_MS);
  }
  const convergedMs = await untilAllHave(stage, count);
  const seconds = (LOAD_MS + convergedMs) / 1000;
  const bytesPerUpdate = (counting.bytes - loadBytes - idleBytesPerS * seconds) / count;
  return { convergedMs, bytesPerUpdate, idleBytesPerS };
}

async function untilAllHave(stage: TestCluster, count: number): Promise<number> {
  const clients = stage.cluster.nodes.map((node) => stage.client(node));
  const startNs = stage.cluster.time.nowNs();
  for (const ask of clients) {
    while ((await ask('read', 'k', COUNTER)).value !== count) await stage.advance(LOOK_MS);
  }
  return (stage.cluster.time.nowNs() - startNs) / 1e6;
}
