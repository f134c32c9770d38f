/**
 * Throughput of `kv` for strongly consistent operations and for those that one replica serves. Half are
 * reads. Every write is durable before it is acknowledged; a strong one on a majority.
 */
import kv from '../../targets/kv/index.ts';
import type { Message } from '../../targets/kv/messages.ts';
import type { Bench, Row } from './main.ts';
import { drive, type Issue, medianPace, type Pace } from './shared/closed-loop.ts';
import { KvLoad } from './shared/kv-load.ts';
import { Nodes } from './shared/nodes.ts';
import { isRead } from './shared/put-load.ts';
import { StrongLoad } from './shared/strong-load.ts';

const REPEATS = 3;
const SECONDS = 3;
const WINDOWS = [64, 1024, 4096];
/** Warm-up for the JIT compiler. */
const WARM_UP = { window: 1024, seconds: 10 };

type Load = (nodes: Nodes<Message>) => { readonly get: Issue; readonly put: Issue };

const LOADS: Readonly<Record<string, Load>> = {
  strong: (nodes) => nodes.client((env) => new StrongLoad(env)),
  eventual: (nodes) => nodes.client((env) => new KvLoad(env)),
};

async function once(nodes: Nodes<Message>, load: Load, options: typeof WARM_UP): Promise<Pace> {
  const { get, put } = load(nodes);
  const issue: Issue = (number, done) => (isRead(number) ? get : put)(number, done);
  return drive({ ...options, issue, cpuMs: nodes.cpuMs });
}

async function row(nodes: Nodes<Message>, name: string, window: number): Promise<Row> {
  const paces: Pace[] = [];
  for (let i = 0; i < REPEATS; i++) paces.push(await once(nodes, LOADS[name]!, { window, seconds: SECONDS }));
  return { what: `${name}, window ${window}`, figures: medianPace(paces) };
}

const bench: Bench = {
  about:
    'Reads and writes of 16 + 100 bytes, half and half, batched on arrival, three nodes, fdatasync before a ' +
    `write is acknowledged; ${SECONDS} s each, medians of ${REPEATS}, client included.`,
  async measure() {
    const nodes = await Nodes.start({ target: kv, targetPath: 'dist/targets/kv/index.js' });
    try {
      await nodes.withRole('leader');
      const rows: Row[] = [];
      for (const [name, load] of Object.entries(LOADS)) {
        await once(nodes, load, WARM_UP);
        for (const window of WINDOWS) rows.push(await row(nodes, name, window));
      }
      return rows;
    } finally {
      await nodes.close();
    }
  },
};

export default bench;
