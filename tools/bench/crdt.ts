/**
 * Throughput of `crdt`, and the cost of its updates over a WAN and in memory. Nodes respond from local state.
 * An update is durable on its node before it is acknowledged, and is then broadcast.
 */
import { Writer } from '../../src/index.ts';
import { writeObject } from '../../targets/crdt/data/object-codec.ts';
import crdt from '../../targets/crdt/index.ts';
import type { Message } from '../../targets/crdt/messages.ts';
import { MiniReplica } from '../../targets/crdt/testing/mini-replica.ts';
import { type Bench, median, type Row } from './main.ts';
import { drive, type Issue, medianPace, type Pace } from './shared/closed-loop.ts';
import { CrdtLoad } from './shared/crdt-load.ts';
import { Nodes } from './shared/nodes.ts';
import { isRead } from './shared/put-load.ts';
import { wanMetrics } from './shared/wan-metrics.ts';

const REPEATS = 3;
const SECONDS = 2;
const WINDOWS = [1, 32, 4096];
/** Warm-up for the JIT compiler. */
const WARM_UP = { window: 1024, seconds: 5 };
const SEEDS = [1, 2, 3, 4, 5];
const ELEMENTS = 10_000;

function issuesOf(load: CrdtLoad): Readonly<Record<string, Issue>> {
  return {
    reads: load.read,
    'reads and increments': (number, done) => (isRead(number) ? load.read : load.increment)(number, done),
    'adds to sets': load.add,
  };
}

async function served(): Promise<Row[]> {
  const nodes = await Nodes.start<Message>({ target: crdt, targetPath: 'dist/targets/crdt/index.js' });
  try {
    await nodes.withRoles(['relay', 'replica']);
    const issues = issuesOf(nodes.client((env) => new CrdtLoad(env)));
    const { cpuMs } = nodes;
    const rows: Row[] = [];
    for (const [what, issue] of Object.entries(issues)) {
      await drive({ ...WARM_UP, issue, cpuMs });
      for (const window of WINDOWS) {
        const paces: Pace[] = [];
        for (let i = 0; i < REPEATS; i++) paces.push(await drive({ window, seconds: SECONDS, issue, cpuMs }));
        rows.push({ what: `${what}, window ${window}`, figures: medianPace(paces) });
      }
    }
    return rows;
  } finally {
    await nodes.close();
  }
}

async function overWan(): Promise<Row> {
  const all = await Promise.all(SEEDS.map(wanMetrics));
  const figures = {
    convergedMsMax: Math.max(...all.map(({ convergedMs }) => convergedMs)),
    bytesPerUpdate: median(all.map(({ bytesPerUpdate }) => bytesPerUpdate)),
    idleBytesPerS: median(all.map(({ idleBytesPerS }) => idleBytesPerS)),
  };
  return { what: 'simulated: six nodes in three regions, 200 ms apart, 5 % of the messages lost', figures };
}

/** The metadata per element, as stored and sent. */
function metadata(): Row {
  const replica = new MiniReplica(0, 3);
  const place = { type: 'or-set', key: 'k', path: [], value: '' };
  let elementBytes = 0;
  for (let i = 0; i < ELEMENTS; i++) {
    const at = String(i);
    elementBytes += at.length;
    replica.update({ ...place, f: 'add', at });
  }
  const object = replica.store.get('or-set/k')!;
  const writer = new Writer();
  writeObject(object.name, object.slots, writer);
  for (let i = 0; i < ELEMENTS; i++) replica.update({ ...place, f: 'remove', at: String(i) });
  const figures = {
    metadataBytesPerElement: (writer.length - elementBytes) / ELEMENTS,
    entriesAfterAllIsRemoved: replica.store.entries,
  };
  return { what: `a set of ${ELEMENTS} elements`, figures };
}

const bench: Bench = {
  about:
    'Three nodes, one request for each operation, batched on arrival, fdatasync before an update is ' +
    `acknowledged; ${SECONDS} s each, medians of ${REPEATS}, client included. Bytes are those between nodes.`,
  measure: async () => [...(await served()), await overWan(), metadata()],
};

export default bench;
