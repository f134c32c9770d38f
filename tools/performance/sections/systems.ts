/** The throughput and latency of the bundled systems, with their design goals. */
import { grouped } from '../../../src/text/format.ts';
import type { Goal, Section } from '../figure.ts';

const LATENCY = 'median {p50Ms} ms, p99 {p99Ms} ms';
const PACE = `{opsPerS}/s, ${LATENCY}`;

function rateGoal(min: number, of = 'opsPerS'): Goal {
  return { text: `${grouped(min)}/s`, of, min };
}

/** A case with a fixed rate has only this goal, because it always ends just below the offered rate. */
function p99Goal(max: number): Goal {
  return { text: `p99 ${max} ms`, of: 'p99Ms', max };
}

const systems: Section = {
  name: 'systems',
  title: 'Bundled systems',
  method:
    'All nodes and the load generator share the machine, and each peer runs in the same benchmark. The ' +
    '*window* is the number of requests in flight, and latencies include the wait behind them.\n' +
    '*Durable* means `fdatasync` before the acknowledgement. The design goals were set on a machine whose ' +
    'yardstick gave 2,400,000 reads/s.',
  steps: [
    {
      bench: 'raft',
      part: 'open-loop',
      minutes: 3,
      figures: [
        {
          label: 'Yardstick: `redis-benchmark -t get -P 100 -d 100`',
          row: /^yardstick:/,
          text: '{opsPerS}/s',
        },
        {
          label: '`raft`: 10,000 durable writes/s on three nodes, batched',
          row: 'raft in batches, 10000 writes due each second',
          text: PACE,
          goals: [p99Goal(10)],
        },
        {
          label: '`raft`: the same with one request for each write',
          row: 'raft, 10000 writes due each second',
          text: PACE,
          peer: { row: /^(?<name>etcd \S+), 10000 writes due each second$/, text: '{name}: {opsPerS}/s' },
        },
      ],
    },
    {
      bench: 'kv',
      minutes: 2,
      figures: Object.entries({ strong: 50_000, eventual: 200_000 }).map(([consistency, goalPerS]) => ({
        label: `\`kv\`: ${consistency} consistency on three nodes, half durable writes, window 4096`,
        row: `${consistency}, window 4096`,
        text: PACE,
        goals: [rateGoal(goalPerS)],
      })),
    },
    {
      bench: 'commit-log',
      part: 'page-cache',
      minutes: 1,
      figures: [
        {
          label: '`log`: messages to the page cache of one node, window of 5 batches of 4000',
          row: 'one node, page cache, large batches: 5 in batches of 4000 in flight',
          text: `{messagesPerS}/s, ${LATENCY}`,
          peer: {
            row: /^(?<name>NATS JetStream \S+), page cache: 1000 in flight$/,
            text: '{name}, window 1000: {messagesPerS}/s',
          },
          goals: [rateGoal(1_000_000, 'messagesPerS')],
        },
      ],
    },
    {
      bench: 'commit-log',
      part: 'latency',
      minutes: 1,
      figures: [
        {
          label: '`log`: a batch of 100 each millisecond',
          row: 'one node, page cache: a batch of 100 each millisecond',
          text: `{messagesPerS}/s, ${LATENCY}`,
          goals: [p99Goal(1)],
        },
      ],
    },
    {
      bench: 'stream',
      part: 'in-process',
      minutes: 1,
      figures: [
        {
          label: '`stream`: events of a keyed count in one process',
          row: 'within one process, a checkpoint every 200000 events',
          text: '{eventsPerS}/s',
          goals: [rateGoal(1_000_000, 'eventsPerS')],
        },
        {
          label: '`stream`: the same at a fixed rate',
          row: 'the same at a fixed rate, until an event is counted',
          text: `{eventsPerS}/s, ${LATENCY}`,
          goals: [p99Goal(10)],
        },
      ],
    },
    {
      bench: 'crdt',
      minutes: 2,
      figures: [
        {
          label: '`crdt`: three nodes, half durable updates, window 4096',
          row: 'reads and increments, window 4096',
          text: PACE,
          goals: [rateGoal(100_000)],
        },
        {
          label: '`crdt`: the same, window 1',
          row: 'reads and increments, window 1',
          text: PACE,
          goals: [p99Goal(1)],
        },
        {
          label: '`crdt`, simulated: convergence with 200 ms between regions and 5 % loss',
          row: 'simulated: six nodes in three regions, 200 ms apart, 5 % of the messages lost',
          text: 'At most {convergedMsMax} ms',
          goals: [{ text: '5 s', of: 'convergedMsMax', max: 5000 }],
        },
      ],
    },
    {
      bench: 'cache',
      part: 'reads',
      minutes: 2,
      figures: [
        {
          label: '`cache`: reads in groups of 100, window 4000',
          row: 'cache in groups of 100, window 4000',
          text: PACE,
          peer: { row: 'redis in groups of 100, window 4000', text: 'Redis: {opsPerS}/s' },
          goals: [rateGoal(1_000_000)],
        },
        {
          label: '`cache`: single reads, window 16',
          row: 'cache, window 16',
          text: PACE,
          peer: { row: 'redis, window 16', text: 'Redis: {opsPerS}/s' },
          goals: [p99Goal(1)],
        },
      ],
    },
    {
      bench: 'scheduler',
      minutes: 1,
      figures: [
        {
          label: '`scheduler`: 100,000 durable jobs a minute, until they start',
          row: '1667 jobs due each second, until they start',
          text: PACE,
          goals: [p99Goal(100)],
        },
      ],
    },
    {
      bench: 'limiter',
      part: 'decisions',
      minutes: 2,
      figures: [
        {
          label: '`limiter`: hot keys, decided by the client from leased tokens',
          row: 'hot keys, decided by the client',
          text: PACE,
          goals: [rateGoal(1_000_000), p99Goal(1)],
        },
        {
          label: '`limiter`: hot keys, decided by three nodes, window 4096',
          row: 'hot keys, decided by three nodes',
          text: PACE,
          peer: { row: 'Redis, hot keys', text: 'Redis with GCRA: {opsPerS}/s' },
        },
      ],
    },
    {
      bench: 'operator',
      minutes: 1,
      figures: [
        {
          label: '`operator`, simulated: rolling upgrade of five members, with 5 s per pod start',
          row: 'simulated: five members upgraded under load, 5 s to start a pod',
          text: '{seconds} s; {failed} of {writes} writes fail',
          goals: [
            { text: '5 minutes', of: 'seconds', max: 300 },
            { text: '99.99 % succeed', of: 'okRatio', min: 0.9999 },
          ],
        },
      ],
    },
  ],
};

const streamState: Section = {
  name: 'stream-state',
  title: '`stream` with state on disk',
  method:
    'A job runs once on one node, from the log to the log. The large states have values of 1000 bytes with ' +
    'a timer each, a budget of 32 MB, and a `cacheBytes` of 1 MiB.',
  steps: [
    {
      bench: 'stream',
      part: 'backends',
      minutes: 1,
      figures: ['memory', 'disk'].map((backend) => ({
        label: `Counting events of 10,000 keys with the backend \`${backend}\``,
        row: `the ${backend} backend, from the log to the log on one node, once`,
        text: '{eventsPerS}/s',
      })),
    },
    {
      bench: 'stream',
      part: 'large-state',
      minutes: 4,
      figures: [
        ...[32, 160, 320].map((stateMb) => ({
          label: `Changing and checkpointing 999 keys of ${stateMb} MB of state`,
          row: `${stateMb} MB of state on disk, of which 999 keys change`,
          text: '{nodeCpuMs} ms of CPU time, peak memory {peakMemoryMb} MB',
        })),
        {
          label: 'One watermark fires the timers of all 320,000 keys',
          row: 'one watermark fires the timers of all 320000 keys',
          text: '{tookMs} ms, peak memory {peakMemoryMb} MB',
        },
      ],
    },
  ],
};

export const SYSTEM_SECTIONS: readonly Section[] = [systems, streamState];
