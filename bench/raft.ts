/**
 * How many durable writes does `raft` acknowledge, and how soon? Beside it the same for etcd, in the same
 * minutes on the same disk: keys of 16 bytes, values of 100, and every write on the disks of a majority
 * before it is acknowledged.
 */

import raft from '../targets/raft/index.ts';
import type { Bench, Row } from './main.ts';
import { type Drive, drive, medianPace, type Pace } from './shared/drive.ts';
import { EtcdCluster, etcdVersion } from './shared/etcd.ts';
import { Nodes } from './shared/nodes.ts';
import { keyOf, VALUE } from './shared/put-load.ts';
import { BatchedLoad, RaftLoad } from './shared/raft-load.ts';
import { steady } from './shared/steady.ts';

const REPEATS = 3;
const SECONDS = 3;
const WINDOWS = [1, 48, 256, 1024];
/** As fast as clients ask that do not wait for each other. */
const STEADY = { perS: 10_000, underWayMax: 2048, seconds: 10 };
/** Fresh processes run code that is not compiled yet. */
const WARM_UP = { window: 256, seconds: 5 };

/** A system that writes can be put to. */
interface Store {
  readonly name: string;
  load(window: number): Pick<Drive, 'issue' | 'cpuMs'>;
  close(): Promise<void>;
}

/** The same nodes twice: each write a request of its own, and in batches. */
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

/** Whether it keeps up, and who has to wait for how long. */
async function steadyRows(of: readonly Store[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const store of of) {
    const paces: Pace[] = [];
    for (let i = 0; i < REPEATS; i++)
      paces.push(await steady({ ...store.load(STEADY.underWayMax), ...STEADY }));
    rows.push({ what: `${store.name}, ${STEADY.perS} writes due each second`, figures: medianPace(paces) });
  }
  return rows;
}

/** One after the other, again and again, so that whatever else runs on the machine strikes both. */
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
  const figures = { opsPerS: ratio('opsPerS'), p50Ms: ratio('p50Ms'), p99Ms: ratio('p99Ms') };
  return [...found, { what: `raft : etcd, window ${window}`, figures }];
}

const bench: Bench = {
  about:
    'Writes of 16 + 100 bytes to three nodes, fdatasync on a majority before the acknowledgement; in batches: what ' +
    `comes while two are under way; ${SECONDS} s each, medians of ${REPEATS}, client included.`,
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
      const found: Row[] = [];
      for (const window of WINDOWS) found.push(...(await rows(all, window)));
      return [...found, ...(await steadyRows(all))];
    } finally {
      for (const store of all) await store.close();
    }
  },
};

export default bench;
