/** The speed of faultline itself: its commands, checkers, simulator and links. */
import { WEAKER_PROMISES } from '../../../src/index.ts';
import { grouped } from '../../../src/text/format.ts';
import type { Figure, Section } from '../figure.ts';

const SIZES: readonly number[] = [100_000, 1_000_000];
const ETCD_LOGS = "check of Porcupine's 102 etcd logs";
const COMMAND_COST = '{cpuS} s, {peakMb} MB';
const CHECK_COST = '{cpuMs} ms, {peakMb} MB';

/** Figures whose rows have names that can serve as labels. */
function rowFigures(rows: readonly string[], rest: Pick<Figure, 'text' | 'goals'>): Figure[] {
  return rows.map((row) => ({ label: row, row, ...rest }));
}

const commands: Section = {
  name: 'commands',
  title: 'Whole commands',
  method: 'The table gives the median CPU time of a command with its workers, and its peak memory.',
  steps: [
    {
      bench: 'speed',
      minutes: 4,
      figures: [
        ...rowFigures(
          [
            "the README's main command",
            "the README's main command, with an empty cache",
            'soak raft, 30 seeds',
            'check of a 7 kB etcd log',
            'check of 1 M list-append transactions in EDN',
          ],
          { text: COMMAND_COST },
        ),
        {
          label: ETCD_LOGS,
          row: ETCD_LOGS,
          text: COMMAND_COST,
          peer: { row: ETCD_LOGS, text: "Porcupine's tests: {peerCpuS} s" },
          goals: [{ text: "The peer's time", of: 'timesPeer', max: 1 }],
        },
      ],
    },
  ],
};

const checkers: Section = {
  name: 'checkers',
  title: 'Checkers',
  method:
    'The table gives the median CPU time of checking a valid history that is already in memory. ' +
    'Peak memory is that of the whole process, with the history.',
  steps: [
    {
      bench: 'linearizable',
      part: 'growth',
      minutes: 1,
      figures: SIZES.map((size) => ({
        label: `\`linearizable\`: ${grouped(size)} operations of 10 clients on one register`,
        row: `a register, ${size} ops, check`,
        text: CHECK_COST,
      })),
    },
    {
      bench: 'linearizable',
      part: 'recorded',
      minutes: 1,
      figures: [
        {
          label: "`linearizable`: Porcupine's key-value history of 50 clients",
          row: 'kv-c50-ok.txt',
          text: '{checkMs} ms',
          peer: { row: 'kv-c50-ok.txt', text: 'Plain Wing and Gong: {peerMs} ms' },
        },
      ],
    },
    {
      bench: 'list-append',
      minutes: 3,
      figures: SIZES.map((size) => ({
        label: `\`list-append\`: ${grouped(size)} transactions of 20 processes`,
        row: `${size} txns of 1-4 ops, 20 processes, 32 writes a key`,
        text: CHECK_COST,
      })),
    },
    {
      bench: 'rw-register',
      minutes: 3,
      figures: SIZES.map((size) => ({
        label: `\`rw-register\`: ${grouped(size)} transactions of 20 processes`,
        row: `${size} txns, 20 processes, 32 writes a key`,
        text: CHECK_COST,
      })),
    },
    {
      bench: 'log',
      minutes: 2,
      figures: [
        { label: '`log`: 100,000 operations on four keys', row: 'four keys', text: '{cpuMsOf100K} ms' },
        { label: '`log`: 1,000,000 operations on four keys', row: 'four keys', text: '{cpuMsOf1M} ms' },
      ],
    },
  ],
};

const resources: Section = {
  name: 'resources',
  title: 'Resources',
  method:
    'The table divides the cost of checking 100,000 operations on records by that of as many on registers. ' +
    'Each row after the first has one `accept` line.',
  steps: [
    {
      bench: 'resources',
      minutes: 1,
      figures: rowFigures(['resources', ...WEAKER_PROMISES.map((promise) => `resources, ${promise}`)], {
        text: 'Time {timeRatio} (first check {coldRatio}), memory {memoryRatio}',
        goals: [
          { text: 'Time 2', of: 'timeRatio', max: 2 },
          { text: 'memory 2', of: 'memoryRatio', max: 2 },
        ],
      }),
    },
  ],
};

const STORE_DEFECTS = {
  none: 'correct store',
  stale: 'one stale range',
  torn: 'ranges that are no snapshots',
};

const ranges: Section = {
  name: 'ranges',
  title: 'Range reads',
  method:
    'Each history has 10,000 `kv` operations of 10 clients, with 20 % ranges and 1 % timeouts. The table ' +
    'divides the CPU time of its check by that of the same history with gets for ranges (five seeds).\n' +
    'The defaults are 10 keys and ranges of width 3. "Mixed" adds deletes, compare-and-set and limits.',
  steps: [
    {
      bench: 'linearizable-ranges',
      minutes: 2,
      figures: ['puts', 'mixed', 'mixed, 100 keys, width 100'].flatMap((load) =>
        Object.entries(STORE_DEFECTS).map(([defect, description]) => ({
          label: `${load}: ${description}`,
          row: `${load}: ${defect}`,
          text: 'Median {times}, at most {timesMax}; {unknown} unknown',
        })),
      ),
    },
  ],
};

const node: Section = {
  name: 'node',
  title: 'Node programs in the simulator',
  method:
    'A three-node `node:http` service runs once with `fetch` clients. Times include start-up and checking.',
  steps: [
    {
      bench: 'node-simulation',
      minutes: 3,
      figures: [
        ...rowFigures(['sim, 100 ops/s, first run', 'sim, 100 ops/s', 'sim, 0.1 ops/s', 'local, 100 ops/s'], {
          text: '{runSPerWallS} times real time',
        }),
        ...rowFigures(['after 250 seeds with kills', 'after 1000 seeds with kills'], {
          text: '{heapMB} MB of heap',
        }),
      ],
    },
  ],
};

const NATIVE_SERVERS = {
  redis: 'Redis, `appendfsync always`',
  postgres: 'PostgreSQL, transactions of four requests',
  etcd: 'etcd, three members',
};

const native: Section = {
  name: 'native',
  title: 'Native programs in the simulator',
  method:
    'The table gives simulated seconds per CPU-second, in one run of 10 s after a warm-up. ' +
    'The CPU time is that of the simulator, a Node client and the servers.',
  steps: [
    {
      bench: 'native-simulation',
      minutes: 1,
      figures: Object.entries(NATIVE_SERVERS).map(([row, label]) => ({
        label,
        row,
        text: '{simSPerCpuS} at 100 operations/s, {idleSimSPerCpuS} without requests',
      })),
    },
  ],
};

const links: Section = {
  name: 'links',
  title: 'Intercepted links',
  method:
    'One link on `netns` is saturated with and without the interception that step faults need. Rates are ' +
    "medians of five rounds, and the agent's memory is that of the first and the last round.",
  steps: [
    {
      bench: 'links',
      minutes: 1,
      figures: rowFigures(
        [
          "Node's fetch to its HTTP server, 16 connections",
          'redis-benchmark, 16 connections',
          'redis-benchmark, 1 connection',
        ],
        {
          text: '{ratio} of the direct {directPerS}/s; {firstRoundAgentMb} and {lastRoundAgentMb} MB',
          goals: [{ text: '0.5', of: 'ratio', min: 0.5 }],
        },
      ),
    },
  ],
};

export const HARNESS_SECTIONS: readonly Section[] = [
  commands,
  checkers,
  resources,
  ranges,
  node,
  native,
  links,
];
