/**
 * Throughput and acknowledgement latency of `log`, beside a NATS JetStream stream on the same disk in the
 * same run. Messages have 100 bytes.
 */
import { type Bench, median, type Row } from './main.ts';
import { type Drive, drive, driveAll, medianPace, type Pace } from './shared/closed-loop.ts';
import { type LogLoad, oneTopic } from './shared/log-load.ts';
import { NatsStream, natsVersion } from './shared/nats.ts';
import { steady } from './shared/open-loop.ts';
import { measureParts } from './shared/system-bench.ts';

const REPEATS = 3;
const SECONDS = 2;
const BATCH = 600;
const WARM_UP_SECONDS = 3;
/** Batches of 100 messages. */
const STEADY = { perS: 1000, inFlightMax: 4, seconds: 6 };
const CONSUMED_MESSAGES = 6e6;
const RESTART_MESSAGES = [1e5, 1e6, 1e7];

interface Case {
  readonly what: string;
  readonly nodes: number;
  readonly flush: 'background' | 'before-ack';
  readonly window: number;
  readonly batch: number;
}

const PAGE_CACHE: readonly Case[] = [
  { what: 'one node, page cache', nodes: 1, flush: 'background', window: 4, batch: BATCH },
  { what: 'one node, page cache, large batches', nodes: 1, flush: 'background', window: 5, batch: 4000 },
];

const OTHER_MODES: readonly Case[] = [
  {
    what: 'one node, page cache, one batch at a time',
    nodes: 1,
    flush: 'background',
    window: 1,
    batch: BATCH,
  },
  { what: 'one node, fdatasync', nodes: 1, flush: 'before-ack', window: 16, batch: BATCH },
  { what: 'three nodes, page cache', nodes: 3, flush: 'background', window: 8, batch: BATCH },
  { what: 'three nodes, fdatasync', nodes: 3, flush: 'before-ack', window: 16, batch: BATCH },
  { what: 'three nodes, fdatasync, single messages', nodes: 3, flush: 'before-ack', window: 256, batch: 1 },
];

/** Rates count messages; latencies are per batch. */
function inMessages({ opsPerCpuS, opsPerS, ...latencies }: Pace, batch: number): Row['figures'] {
  return { messagesPerS: opsPerS * batch, ...latencies, messagesPerCpuS: opsPerCpuS * batch };
}

async function paceOf(load: Omit<Drive, 'seconds'>): Promise<Pace> {
  await drive({ ...load, seconds: WARM_UP_SECONDS });
  const paces: Pace[] = [];
  for (let i = 0; i < REPEATS; i++) paces.push(await drive({ ...load, seconds: SECONDS }));
  return medianPace(paces);
}

async function measured({ batch, flush, nodes: count, what, window }: Case): Promise<Row> {
  const { nodes, load } = await oneTopic({ count, batch, settings: { flush } });
  try {
    const pace = await paceOf({ issue: load.send, window, cpuMs: nodes.cpuMs });
    const batches = batch === 1 ? '' : ` in batches of ${batch}`;
    return { what: `${what}: ${window}${batches} in flight`, figures: inMessages(pace, batch) };
  } finally {
    await nodes.close();
  }
}

async function allOf(cases: readonly Case[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const each of cases) rows.push(await measured(each));
  return rows;
}

async function consumer(): Promise<Row[]> {
  const { nodes, load } = await oneTopic({ count: 1, batch: BATCH, settings: { flush: 'background' } });
  try {
    await driveAll(load.send, { count: CONSUMED_MESSAGES / BATCH, window: 4 });
    return [await consumed(load, nodes.cpuMs)];
  } finally {
    await nodes.close();
  }
}

async function consumed(load: LogLoad, cpuMs: () => number): Promise<Row> {
  const rates: number[] = [];
  const perCpu: number[] = [];
  for (let i = 0; i < REPEATS; i++) {
    const [startMs, startCpuMs] = [performance.now(), cpuMs()];
    const count = await load.readAll();
    rates.push((count * 1000) / (performance.now() - startMs));
    perCpu.push((count * 1000) / (cpuMs() - startCpuMs));
  }
  const figures = { messagesPerS: median(rates), messagesPerCpuS: median(perCpu) };
  return { what: `a consumer reads ${CONSUMED_MESSAGES} messages from the beginning`, figures };
}

/** Latencies count from when a batch is sent, because timers have a resolution of one millisecond. */
async function atFixedRate(): Promise<Row> {
  const { nodes, load } = await oneTopic({ count: 1, batch: 100, settings: { flush: 'background' } });
  try {
    await drive({ issue: load.send, window: 4, seconds: WARM_UP_SECONDS, cpuMs: nodes.cpuMs });
    const pace = await steady({ ...STEADY, since: 'begun', issue: load.send, cpuMs: nodes.cpuMs });
    return { what: 'one node, page cache: a batch of 100 each millisecond', figures: inMessages(pace, 100) };
  } finally {
    await nodes.close();
  }
}

function sent(load: LogLoad): Promise<void> {
  return new Promise((done) => load.send(0, done));
}

async function untilAcknowledged(what: string, load: LogLoad, act: () => Promise<unknown>): Promise<Row> {
  const startMs = performance.now();
  await act();
  await sent(load);
  return {
    what: `${what}, until the next acknowledgement, once`,
    figures: { tookMs: performance.now() - startMs },
  };
}

async function restarts(): Promise<Row[]> {
  const batch = 5000;
  const { nodes, load } = await oneTopic({ count: 1, batch, settings: {} });
  const node = nodes.of(nodes.ids[0]!);
  try {
    const rows: Row[] = [];
    let count = 0;
    for (const messages of RESTART_MESSAGES) {
      for (; count < messages; count += batch) await sent(load);
      await node.kill();
      rows.push(await untilAcknowledged(`restart with ${messages} messages`, load, () => node.start()));
    }
    return rows;
  } finally {
    await nodes.close();
  }
}

async function failover(): Promise<Row> {
  const { nodes, load } = await oneTopic({ count: 3, batch: BATCH, settings: {} });
  try {
    await sent(load);
    return await untilAcknowledged('the leader of three killed', load, () => nodes.of(load.leader).kill());
  } finally {
    await nodes.close();
  }
}

async function peer(version: string): Promise<Row[]> {
  const stream = await NatsStream.start();
  try {
    const payload = new Uint8Array(100).fill(120);
    const rows: Row[] = [];
    for (const window of [1, 1000]) {
      const issue = (_number: number, done: () => void) => stream.publish(payload, done);
      const pace = await paceOf({ issue, window, cpuMs: stream.cpuMs });
      rows.push({
        what: `NATS JetStream ${version}, page cache: ${window} in flight`,
        figures: inMessages(pace, 1),
      });
    }
    return rows;
  } finally {
    await stream.close();
  }
}

async function pageCache(): Promise<Row[]> {
  const own = await allOf(PAGE_CACHE);
  const version = natsVersion();
  if (version === null) {
    console.error('nats-server is not installed: no peer to compare with');
    return own;
  }
  const peers = await peer(version);
  const peerPerS = Math.max(...peers.map(({ figures }) => figures.messagesPerS!));
  const ratios = own.map(({ what, figures }) => ({
    what: `${what} : JetStream`,
    figures: { times: figures.messagesPerS! / peerPerS },
  }));
  return [...own, ...peers, ...ratios];
}

const bench: Bench = {
  about: `Messages of 100 bytes, acknowledged by all replicas; ${SECONDS} s each, medians of ${REPEATS}, client included.`,
  measure: () =>
    measureParts({
      'page-cache': pageCache,
      modes: () => allOf(OTHER_MODES),
      consumer,
      latency: async () => [await atFixedRate()],
      recovery: async () => [...(await restarts()), await failover()],
    }),
};

export default bench;
