/**
 * Read throughput and latency of one cache, beside Debian's Redis and memcached with the same keys and the
 * same number of reads in flight. The load comes from one process over one connection. The requests of an
 * event-loop turn are sent together, so the window is the pipelining depth.
 */
import cache from '../../targets/cache/index.ts';
import type { Message } from '../../targets/cache/messages.ts';
import type { Bench, Row } from './main.ts';
import { CacheLoad } from './shared/cache-load.ts';
import { type Drive, drive, type Issue, medianPace, type Pace } from './shared/closed-loop.ts';
import { Nodes } from './shared/nodes.ts';
import { steady } from './shared/open-loop.ts';
import { keyOf, VALUE } from './shared/put-load.ts';
import { measureParts } from './shared/system-bench.ts';
import { isInstalled, MEMCACHED, REDIS, TextPeer } from './shared/text-peer.ts';
import { zipf } from './shared/zipf.ts';

const REPEATS = 3;
const SECONDS = 1;
const WINDOWS = [16, 100, 1024];
/** Warm-up for the JIT compiler. */
const WARM_UP = { window: 256, seconds: 3 };
const KEYS = 50_000;
const EXPONENT = 0.99;
const GROUP = 100;
const GROUP_WINDOWS = [4000, 32_000];
/** The window, in groups. */
const STEADY = { perS: 1000, inFlightMax: 40, seconds: 2, since: 'begun' } as const;
/** Reads of one key, to let its cache detect that it is hot. */
const HOT = { window: 64, timeoutMs: 5000 };

const keys = Array.from({ length: KEYS }, (_, number) => keyOf(number, KEYS));
const order = zipf({ keys: KEYS, exponent: EXPONENT, count: 1 << 20 });

type Load = Pick<Drive, 'issue' | 'cpuMs'> & { readonly name: string };

/** Reads that are sent and timed as a group: timing each would cost more than serving it. */
function inGroups({ name, issue, cpuMs }: Load): Load {
  const group: Issue = (number, done) => {
    let left = GROUP;
    const one = () => {
      if (--left === 0) done();
    };
    for (let i = 0; i < GROUP; i++) issue(number * GROUP + i, one);
  };
  return { name: `${name} in groups of ${GROUP}`, issue: group, cpuMs };
}

function inReads(pace: Pace, reads: number): Pace {
  return { ...pace, opsPerS: pace.opsPerS * reads, opsPerCpuS: pace.opsPerCpuS * reads };
}

/** `reads`: the number of reads in one operation of the load. */
async function row(loads: readonly Load[], window: number, reads = 1): Promise<Row[]> {
  const paces = loads.map((): Pace[] => []);
  for (let i = 0; i < REPEATS; i++)
    for (const [at, load] of loads.entries())
      paces[at]!.push(inReads(await drive({ ...load, window: window / reads, seconds: SECONDS }), reads));
  const medians = paces.map(medianPace);
  const rows = loads.map(({ name }, at) => ({ what: `${name}, window ${window}`, figures: medians[at]! }));
  const ratios = loads.slice(1).map(({ name }, at) => {
    const ratio = medians[0]!.opsPerS / medians[at + 1]!.opsPerS;
    return { what: `cache : ${name}, window ${window}`, figures: { times: ratio } };
  });
  return [...rows, ...ratios];
}

async function steadyRows(loads: readonly Load[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const load of loads) {
    const paces: Pace[] = [];
    for (let i = 0; i < REPEATS; i++) paces.push(await steady({ ...load, ...STEADY }));
    rows.push({ what: `${load.name}, one each millisecond`, figures: inReads(medianPace(paces), GROUP) });
  }
  return rows;
}

/** How long a key is read before clients learn that other caches should share it. */
async function hotRow(nodes: Nodes<Message>): Promise<Row> {
  const load = nodes.client((env) => new CacheLoad(env, keys, Uint32Array.of(0)));
  const startMs = performance.now();
  let reads = 0;
  await new Promise<void>((resolve, reject) => {
    const next = (): void => {
      if (load.replicas > 1) resolve();
      else if (performance.now() - startMs > HOT.timeoutMs) reject(new Error('the key was never hot'));
      else load.get(reads++, next);
    };
    for (let i = 0; i < HOT.window; i++) next();
  });
  return { what: 'until a key is known to be hot', figures: { ms: performance.now() - startMs, reads } };
}

async function reads(): Promise<Row[]> {
  const nodes = await Nodes.start({ target: cache, targetPath: 'dist/targets/cache/index.js', count: 3 });
  const peers: TextPeer[] = [];
  try {
    const load = nodes.client((env) => new CacheLoad(env, keys, order));
    await load.fill(new TextEncoder().encode(VALUE));
    for (const server of [REDIS, MEMCACHED].filter(isInstalled))
      peers.push(await TextPeer.start(server, { keys, value: VALUE, order }));
    const loads: Load[] = [
      { name: 'cache', issue: load.get, cpuMs: nodes.cpuMs },
      ...peers.map((peer) => ({ name: peer.name, issue: peer.get, cpuMs: peer.cpuMs })),
    ];
    for (const each of loads) await drive({ ...each, ...WARM_UP });
    const rows: Row[] = [];
    for (const window of WINDOWS) rows.push(...(await row(loads, window)));
    const groups = loads.map(inGroups);
    for (const window of GROUP_WINDOWS) rows.push(...(await row(groups, window, GROUP)));
    return [...rows, ...(await steadyRows(groups)), await hotRow(nodes)];
  } finally {
    for (const peer of peers) await peer.close();
    await nodes.close();
  }
}

const bench: Bench = {
  about:
    `Reads of ${KEYS} Zipfian keys (s = ${EXPONENT}), 16 + 100 bytes, all in memory; one client, two caches or one peer, ` +
    `${SECONDS} s each, medians of ${REPEATS}. The window is the number of requests in flight, sent as one batch.`,
  measure: () => measureParts({ reads }),
};

export default bench;
