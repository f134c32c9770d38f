/**
 * Failover and restart times of `raft`. The leader is killed while a client writes, and the clock stops at
 * the first acknowledgement of a write that started after the kill. Restart is measured after a million
 * writes.
 */
import raft from '../../targets/raft/index.ts';
import type { Message } from '../../targets/raft/messages.ts';
import { type Bench, median, type Row } from './main.ts';
import { driveAll } from './shared/closed-loop.ts';
import { Nodes } from './shared/nodes.ts';
import { RaftLoad } from './shared/raft-load.ts';

const KILLS = 20;
/** Writes before each kill. */
const WRITES = 200;
const ENTRIES = 1_000_000;
const WINDOW = 1024;
const RESTARTS = 5;

async function failoverMs(nodes: Nodes<Message>): Promise<number> {
  const leader = await nodes.withRole('leader');
  const client = nodes.client((env) => new RaftLoad(env, leader, 1));
  const write = (number: number) => new Promise<void>((resolve) => client.put(number, resolve));
  for (let i = 0; i < WRITES; i++) await write(i);
  const killed = nodes.of(leader).kill();
  const startMs = performance.now();
  await write(WRITES);
  const awayMs = performance.now() - startMs;
  await killed;
  await nodes.of(leader).start();
  return awayMs;
}

async function failover(): Promise<Row> {
  const nodes = await Nodes.start({ target: raft, targetPath: 'dist/targets/raft/index.js' });
  try {
    const away: number[] = [];
    for (let i = 0; i < KILLS; i++) away.push(await failoverMs(nodes));
    return {
      what: `leader killed, ${KILLS} times`,
      figures: { medianMs: median(away), maxMs: Math.max(...away) },
    };
  } finally {
    await nodes.close();
  }
}

/** From the start of a follower's process until it has read its disk. */
async function restart(): Promise<Row> {
  let onRecovered = (): void => {};
  const onLog = (_node: string, line: string) => {
    if (line.includes('"name":"recovered"')) onRecovered();
  };
  const nodes = await Nodes.start({ target: raft, targetPath: 'dist/targets/raft/index.js', onLog });
  try {
    const leader = await nodes.withRole('leader');
    const client = nodes.client((env) => new RaftLoad(env, leader, WINDOW));
    await driveAll(client.put, { count: ENTRIES, window: WINDOW });
    const follower = nodes.of(await nodes.withRole('follower'));
    const away: number[] = [];
    for (let i = 0; i < RESTARTS; i++) {
      await follower.kill();
      const recovered = new Promise<void>((resolve) => {
        onRecovered = resolve;
      });
      const startMs = performance.now();
      await Promise.all([follower.start(), recovered]);
      away.push(performance.now() - startMs);
    }
    const figures = { medianMs: median(away), maxMs: Math.max(...away) };
    return { what: `a node restarted, ${RESTARTS} times, after ${ENTRIES / 1e6} M writes`, figures };
  } finally {
    await nodes.close();
  }
}

const bench: Bench = {
  about:
    'Three nodes, fdatasync on a majority before the acknowledgement; until the next write is acknowledged.',
  async measure() {
    return [await failover(), await restart()];
  },
};

export default bench;
