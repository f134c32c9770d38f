/**
 * Whether the cost of a write depends on the number of keys. A cluster is filled, and then its keys are
 * overwritten. Filling lasts long enough to include a representative share of checkpoints. Takes about five
 * minutes, 8 GB of memory and 15 GB of disk.
 */
import kv from '../../targets/kv/index.ts';
import raft from '../../targets/raft/index.ts';
import type { Bench, Row } from './main.ts';
import { drive, driveAll, type Issue, medianPace, type Pace } from './shared/closed-loop.ts';
import { KvLoad } from './shared/kv-load.ts';
import { Nodes } from './shared/nodes.ts';
import { BatchedLoad } from './shared/raft-load.ts';
import { measureParts } from './shared/system-bench.ts';

const SIZES = [10_000, 10_000_000];
/** Fewer would measure the JIT compiler. */
const FILL_MIN = 500_000;
const WINDOW = 4096;
const REPEATS = 3;
const SECONDS = 3;

interface System {
  readonly nodes: Pick<Nodes<never>, 'cpuMs' | 'memoryMb' | 'close'>;
  readonly put: Issue;
}

const SYSTEMS: Readonly<Record<string, (keys: number) => Promise<System>>> = {
  async kv(keys) {
    const nodes = await Nodes.start({ target: kv, targetPath: 'dist/targets/kv/index.js' });
    await nodes.withRole('leader');
    return { nodes, put: nodes.client((env) => new KvLoad(env, keys)).put };
  },
  async raft(keys) {
    const nodes = await Nodes.start({ target: raft, targetPath: 'dist/targets/raft/index.js' });
    const leader = await nodes.withRole('leader');
    return { nodes, put: nodes.client((env) => new BatchedLoad(env, leader, keys)).put };
  },
};

async function figuresOf({ nodes, put }: System, keys: number): Promise<Row['figures']> {
  const { cpuMs } = nodes;
  let writes = 0;
  const issue: Issue = (_, done) => put(++writes, done);
  const beforeMs = cpuMs();
  await driveAll(issue, { count: Math.max(keys, FILL_MIN), window: WINDOW });
  const fillCpuUs = (1000 * (cpuMs() - beforeMs)) / writes;
  const paces: Pace[] = [];
  for (let i = 0; i < REPEATS; i++)
    paces.push(await drive({ issue, window: WINDOW, seconds: SECONDS, cpuMs }));
  const { opsPerS, opsPerCpuS, p99Ms } = medianPace(paces);
  return { fillCpuUs, writeCpuUs: 1e6 / opsPerCpuS, opsPerS, p99Ms, memoryMb: nodes.memoryMb() };
}

async function rowsOf(name: string): Promise<Row[]> {
  const rows: Row[] = [];
  for (const keys of SIZES) {
    const system = await SYSTEMS[name]!(keys);
    try {
      rows.push({ what: `${name}, ${keys} keys`, figures: await figuresOf(system, keys) });
    } finally {
      await system.nodes.close();
    }
  }
  const ratio = (figure: string) => rows.at(-1)!.figures[figure]! / rows[0]!.figures[figure]!;
  const figures = { fillTimes: ratio('fillCpuUs'), writeTimes: ratio('writeCpuUs') };
  return [...rows, { what: `${name}, ${SIZES.at(-1)} : ${SIZES[0]} keys`, figures }];
}

const bench: Bench = {
  about:
    `Durable writes of 16 + 100 bytes to three nodes, in batches, window ${WINDOW}; CPU time of all nodes and ` +
    `the client for one write; ${SECONDS} s each, medians of ${REPEATS}.`,
  measure: () => measureParts({ kv: () => rowsOf('kv'), raft: () => rowsOf('raft') }),
};

export default bench;
