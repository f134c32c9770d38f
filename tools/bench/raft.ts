/**
 * Throughput and latency of durable writes in `raft`, beside etcd on the same disk in the same run. Keys have
 * 16 bytes and values 100. Every write is durable on a majority before it is acknowledged.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import raft from '../../targets/raft/index.ts';
import type { Bench, Row } from './main.ts';
import { type Drive, drive, medianPace, type Pace } from './shared/closed-loop.ts';
import { EtcdCluster, etcdVersion } from './shared/etcd.ts';
import { Nodes } from './shared/nodes.ts';
import { steady } from './shared/open-loop.ts';
import { keyOf, VALUE } from './shared/put-load.ts';
import { BatchedLoad, RaftLoad } from './shared/raft-load.ts';
import { SyncProbe } from './shared/sync-probe.ts';
import { measureParts } from './shared/system-bench.ts';

const REPEATS = 3;
const SECONDS = 2;
const WINDOWS = [1, 48, 256, 1024];
/** The rate of the open-loop load. */
const STEADY = { perS: 10_000, inFlightMax: 2048, seconds: 10 };
/** A store that reaches less than this share of the rate has fallen behind, and is not measured again. */
const BEHIND_RATIO = 0.8;
/** Warm-up for the JIT compiler. */
const WARM_UP = { window: 256, seconds: 5 };

/** A system that accepts writes. */
interface Store {
  readonly name: string;
  load(window: number): Pick<Drive, 'issue' | 'cpuMs'>;
  close(): Promise<void>;
}

/** The same nodes twice: with one request per write, and with batches. */
async function raftStores(): Promise<Store[]> {
  const nodes = await Nodes.start({ target: raft, targetPath: 'dist/targets/raft/index.js' });
  const leader = await nodes.withRole('leader');
  const { cpuMs } = nodes;
  const single = (window: number) => nodes.client((env) => new RaftLoad(env, leader, window));
  const batched = () => nodes.client((env) => new BatchedLoad(env, leader));
  return [
    { name: 'raft', load: (window) => ({ issue: single(window).put, cpuMs }), close: () => nodes.close() },
    { name: 'raft in batches', load: () => ({ issue: batched().put, cpuMs }), close: async () => {} },
  ];
}

async function etcdStore(version: string): Promise<Store> {
  const { cluster, leader } = await EtcdCluster.start();
  return {
    name: `etcd ${version}`,
    load: () => ({
      issue: (number, done) => void leader.put(keyOf(number), VALUE).then(done),
      cpuMs: cluster.cpuMs,
    }),
    close: () => cluster.close(),
  };
}

/** Whether it keeps up with the rate, and its latency beside that of the disk's syncs meanwhile. */
async function steadyRows(of: readonly Store[]): Promise<Row[]> {
  const idle = new SyncProbe();
  await sleep(1000 * STEADY.seconds);
  const rows: Row[] = [{ what: 'the disk without load', figures: await idle.stop() }];
  for (const store of of) {
    const paces: Pace[] = [];
    const load = store.load(STEADY.inFlightMax);
    const probe = new SyncProbe();
    while (paces.length < REPEATS && paces.every(({ opsPerS }) => opsPerS > BEHIND_RATIO * STEADY.perS))
      paces.push(await steady({ ...load, ...STEADY }));
    const figures = medianPace(paces);
    const disk = await probe.stop();
    rows.push({
      what: `${store.name}, ${STEADY.perS} writes due each second`,
      figures: { ...figures, ...disk, p99TimesDisk: figures.p99Ms / disk.diskP99Ms },
    });
  }
  return rows;
}

/** Interleaved, so that background load affects both systems alike. */
async function rows(of: readonly Store[], window: number): Promise<Row[]> {
  const paces = of.map((): Pace[] => []);
  for (let i = 0; i < REPEATS; i++)
    for (const [at, store] of of.entries())
      paces[at]!.push(await drive({ ...store.load(window), window, seconds: SECONDS }));
  const medians = paces.map(medianPace);
  const found = of.map(({ name }, i) => ({ what: `${name}, window ${window}`, figures: medians[i]! }));
  const [own, , other] = medians;
  if (other === undefined) return found;
  const ratio = (figure: keyof Pace) => own![figure] / other[figure];
  const figures = { times: ratio('opsPerS'), p50Times: ratio('p50Ms'), p99Times: ratio('p99Ms') };
  return [...found, { what: `raft : etcd, window ${window}`, figures }];
}

async function windowRows(of: readonly Store[]): Promise<Row[]> {
  const found: Row[] = [];
  for (const window of WINDOWS) found.push(...(await rows(of, window)));
  return found;
}

const bench: Bench = {
  about:
    'Writes of 16 + 100 bytes to three nodes, fdatasync on a majority before the acknowledgement; in batches: what ' +
    `comes while two are in flight; ${SECONDS} s each, medians of ${REPEATS}, client included.`,
  async measure() {
    const version = etcdVersion();
    if (version === null)
      console.error(
        'etcd is not installed, so there is nothing to compare with: apt-get install etcd-server',
      );
    const all = await raftStores();
    try {
      if (version !== null) all.push(await etcdStore(version));
      for (const store of all) await drive({ ...store.load(WARM_UP.window), ...WARM_UP });
      return await measureParts({ 'closed-loop': () => windowRows(all), 'open-loop': () => steadyRows(all) });
    } finally {
      for (const store of all) await store.close();
    }
  },
};

export default bench;
