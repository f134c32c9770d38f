/**
 * Whether disk and memory use stay proportional to the state under continuous writes. Four systems with three
 * nodes each run side by side at a fixed rate, for an hour or for `FAULTLINE_MINUTES`.
 */
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import kv from '../../targets/kv/index.ts';
import raft from '../../targets/raft/index.ts';
import type { Bench, Row } from './main.ts';
import type { Issue } from './shared/closed-loop.ts';
import { countingJob } from './shared/job-load.ts';
import { KvLoad } from './shared/kv-load.ts';
import { oneTopic } from './shared/log-load.ts';
import { Nodes } from './shared/nodes.ts';
import { KEYS } from './shared/put-load.ts';
import { BatchedLoad } from './shared/raft-load.ts';

const MINUTES = Number(process.env.FAULTLINE_MINUTES ?? 60);
const LOOKS = 6;
const PER_S = 1000;
/** Small, so that files are deleted and caches fill up within minutes. */
const RETENTION = { segmentBytes: 1 << 20, retentionBytes: 2 << 20, cacheBytes: 1 << 20 };
const BYTES_PER_MB = 1e6;

/** The total size of a node's files. One may be deleted during the scan. */
function diskMb(directory: string): number {
  const sizes = readdirSync(directory).map(
    (file) => statSync(path.join(directory, file), { throwIfNoEntry: false })?.size ?? 0,
  );
  return sizes.reduce((sum, size) => sum + size, 0) / BYTES_PER_MB;
}

interface System {
  readonly nodes: Pick<Nodes<never>, 'ids' | 'memoryMb' | 'directoryOf' | 'close'>;
  /** The writes of one second, starting with this number. */
  write(first: number): Promise<unknown>;
}

function each(issue: Issue): System['write'] {
  return (first) =>
    Promise.all(Array.from({ length: PER_S }, (_, i) => new Promise<void>((done) => issue(first + i, done))));
}

const SYSTEMS: Readonly<Record<string, () => Promise<System>>> = {
  async raft() {
    const nodes = await Nodes.start({ target: raft, targetPath: 'dist/targets/raft/index.js' });
    const leader = await nodes.withRole('leader');
    return { nodes, write: each(nodes.client((env) => new BatchedLoad(env, leader)).put) };
  },
  async kv() {
    const nodes = await Nodes.start({ target: kv, targetPath: 'dist/targets/kv/index.js' });
    await nodes.withRole('leader');
    return { nodes, write: each(nodes.client((env) => new KvLoad(env)).put) };
  },
  async log() {
    const { nodes, load } = await oneTopic({ count: 3, batch: PER_S, settings: RETENTION });
    return { nodes, write: (first) => new Promise<void>((done) => load.send(first, done)) };
  },
  async stream() {
    const { nodes, put } = await countingJob(3, { ...RETENTION, checkpointMs: 800 });
    return { nodes, write: () => put(PER_S, KEYS) };
  },
};

async function watched(name: string, { nodes, write }: System): Promise<Row[]> {
  const startMs = performance.now();
  const rows: Row[] = [];
  let writes = 0;
  for (let look = 1; look <= LOOKS; look++) {
    const minutes = (look * MINUTES) / LOOKS;
    for (; performance.now() - startMs < minutes * 60_000; writes += PER_S)
      await Promise.all([write(writes + 1), setTimeout(1000)]);
    const figures = {
      writes,
      diskMb: Math.max(...nodes.ids.map((id) => diskMb(nodes.directoryOf(id)))),
      memoryMb: nodes.memoryMb(),
    };
    rows.push({ what: `${name} after ${minutes} min`, figures });
    console.error(JSON.stringify(rows.at(-1)));
  }
  return rows;
}

const bench: Bench = {
  about: `Up to ${PER_S} writes a second to each system for ${MINUTES} minutes; the largest node of each.`,
  async measure() {
    const systems = new Map<string, System>();
    try {
      for (const [name, start] of Object.entries(SYSTEMS)) systems.set(name, await start());
      return (await Promise.all([...systems].map(([name, system]) => watched(name, system)))).flat();
    } finally {
      for (const { nodes } of systems.values()) await nodes.close();
    }
  },
};

export default bench;
