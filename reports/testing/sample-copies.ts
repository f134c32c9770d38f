/** The copies of a value in four typical failures of replicated systems. */
import type { Copies } from '../html/copies/scene.ts';

const during = (fromMs: number, untilMs: number | null = null) => ({ fromMs, untilMs });
const memory = (fromMs: number, untilMs?: number) => ({
  state: 'memory' as const,
  ...during(fromMs, untilMs),
});
const onDisk = (state: 'written' | 'durable', file: string, fromMs: number, untilMs?: number) => ({
  state,
  file,
  ...during(fromMs, untilMs),
});
const lane = (node: string, rest: Partial<Copies['lanes'][number]> = {}) => ({
  node,
  held: [],
  leader: [],
  down: [],
  ...rest,
});
const stored = (file: string, atMs: number) => [
  memory(atMs),
  onDisk('written', file, atMs + 0.04),
  onDisk('durable', file, atMs + 2),
];
const write = { op: 4, write: '"write 17" on key 0' };

export const SAMPLE_COPIES = {
  unsynced: {
    ...write,
    fromMs: 501,
    untilMs: 1900,
    lanes: [
      lane('n1', { leader: [during(1200)] }),
      lane('n2', { held: [memory(503, 547), onDisk('written', 'wal', 504, 547)], down: [during(547, 1000)] }),
      lane('n3', {
        held: [memory(502, 547), onDisk('written', 'wal', 502.04, 547)],
        leader: [during(200, 547)],
        down: [during(547, 1000)],
      }),
    ],
    transfers: [
      { from: 'n3', to: 'n1', sentMs: 502.1, receivedMs: null },
      { from: 'n3', to: 'n2', sentMs: 502.11, receivedMs: 503 },
    ],
    marks: [
      { kind: 'acknowledged', node: 'n3', atMs: 505, text: 'acknowledged' },
      { kind: 'lost', node: 'n2', atMs: 547, text: 'lost in a power failure' },
      { kind: 'lost', node: 'n3', atMs: 547, text: 'lost in a power failure' },
      { kind: 'bad-read', node: 'n1', atMs: 1900, text: '"read" returned 3' },
    ],
    faults: [
      { name: 'partition', nodes: ['n1'], ...during(400, 900) },
      { name: 'power failure', nodes: ['n2', 'n3'], ...during(547, 1000) },
    ],
  },
  isolatedLeader: {
    ...write,
    fromMs: 8200,
    untilMs: 39_400,
    lanes: [
      lane('db-1', { held: stored('pg_wal/000000010000000000000003', 8201), leader: [during(0, 28_000)] }),
      lane('db-2', { leader: [during(38_500)] }),
      lane('db-3'),
    ],
    transfers: ['db-2', 'db-3'].map((to) => ({ from: 'db-1', to, sentMs: 8203.2, receivedMs: null })),
    marks: [
      { kind: 'acknowledged', node: 'db-1', atMs: 8203.3, text: 'acknowledged' },
      { kind: 'returned', node: 'db-1', atMs: 8400, text: '"read" returned 17' },
      { kind: 'bad-read', node: 'db-2', atMs: 39_400, text: '"read" returned 3' },
    ],
    faults: [{ name: 'partition', nodes: ['db-1'], ...during(8000) }],
  },
  staleFollower: {
    ...write,
    fromMs: 700,
    untilMs: 760,
    lanes: [
      lane('n1', { held: stored('log', 701), leader: [during(150)] }),
      lane('n2', { held: stored('log', 701.8) }),
      lane('n3', { held: stored('log', 702.1) }),
      lane('n4', { held: stored('log', 702.5) }),
      lane('n5', { held: stored('log', 755) }),
    ],
    transfers: [701.8, 702.1, 702.5, 755].map((receivedMs, i) => ({
      from: 'n1',
      to: `n${i + 2}`,
      sentMs: 701.1,
      receivedMs,
    })),
    marks: [
      { kind: 'acknowledged', node: 'n1', atMs: 705, text: 'acknowledged' },
      { kind: 'returned', node: 'n2', atMs: 712, text: '"read" returned 17' },
      { kind: 'bad-read', node: 'n5', atMs: 730, text: '"read" returned 3' },
    ],
    faults: [{ name: 'network delay', nodes: ['n5'], ...during(600) }],
  },
  ignoredFile: {
    ...write,
    fromMs: 300,
    untilMs: 2600,
    lanes: [
      lane('n1', {
        held: [memory(301, 900), onDisk('written', 'journal', 301.2, 304), onDisk('durable', 'journal', 304)],
        down: [during(900, 2000)],
      }),
    ],
    transfers: [],
    marks: [
      { kind: 'acknowledged', node: 'n1', atMs: 304.1, text: 'acknowledged' },
      { kind: 'bad-read', node: 'n1', atMs: 2600, text: '"read" returned null' },
    ],
    faults: [{ name: 'kill', nodes: ['n1'], ...during(900, 2000) }],
  },
} satisfies Record<string, Copies>;
