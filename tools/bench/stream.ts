/**
 * Throughput of `stream` when counting events by key, within a process and from log to log. Also its latency,
 * the cost of checkpointing a large state, and the recovery time after a node dies, and the disk backend
 * beside the memory backend.
 */
import { Reader } from '../../src/index.ts';
import { counter } from '../../targets/stream/jobs/counter.ts';
import { Gate } from '../../targets/stream/runtime/gate.ts';
import { OutputBuffer } from '../../targets/stream/runtime/output-buffer.ts';
import { StagePart } from '../../targets/stream/runtime/stage-part.ts';
import { contentOf, outputValue, recordOf, stateValue } from '../../targets/stream/runtime/topics.ts';
import { TransactionWriter } from '../../targets/stream/runtime/transaction-writer.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';
import { amountOf, countingJob, runningJob } from './shared/job-load.ts';
import { latestValue, TIMER_MS } from './shared/latest-value.ts';
import { steady } from './shared/open-loop.ts';
import { cpuMsOf } from './shared/process-cpu.ts';
import { measureParts } from './shared/system-bench.ts';

const REPEATS = 3;
const KEYS = 10_000;
const EVENTS = 1_000_000;
const STEADY = { perS: 100_000, inFlightMax: 1, seconds: 4 };
/** Events between two checkpoints within one process. */
const BETWEEN = 200_000;
const MANY_KEYS = 1_000_000;
/** The memory budget of the large state. */
const BUDGET_MB = Number(process.env.BENCH_BUDGET_MB ?? 32);
const VALUE_BYTES = 1000;
const CHANGED_KEYS = 999;
const IDLE = { intervalMs: 3000, cpuMsMax: 200, intervalsMax: 200 };

/** From stored messages to output batches. Returns a function that processes message `number`. */
function pipeline(): (number: number) => void {
  const messages = Array.from({ length: KEYS }, (_, i) => recordOf('', amountOf(i, KEYS)));
  const reader = new Reader(new Uint8Array(0));
  const output = new OutputBuffer(counter);
  const part = new StagePart(counter.stages[0]!, { onEmit: (event, hint) => output.add(event, hint) });
  const gate = new Gate([1], {
    onEvent: (event) => part.onEvent(event),
    onWatermark: (timeMs) => part.onWatermark(timeMs),
    onBarrier: (checkpoint) => {
      const writes = new TransactionWriter();
      for (const event of output.take()) writes.add(0, event.key, outputValue(event, checkpoint));
      for (const { key, stored } of part.keys.takeChanges(checkpoint)) writes.add(1, key, stateValue(stored));
    },
  });
  return (number) => {
    for (const event of counter.sources[0]!.read(contentOf(messages[number % KEYS]!, reader)))
      gate.acceptEvent(1, event);
    if ((number + 1) % BETWEEN === 0) gate.accept(1, [{ kind: 'barrier', checkpoint: number }]);
  };
}

/** The median of several runs, after a warm-up. */
async function tookMs(act: () => unknown, repeats = REPEATS): Promise<number> {
  const all: number[] = [];
  for (let i = 0; i <= repeats; i++) {
    const startMs = performance.now();
    await act();
    all.push(performance.now() - startMs);
  }
  return median(all.slice(1));
}

async function inProcess(): Promise<Row[]> {
  const take = pipeline();
  const ms = await tookMs(() => {
    for (let i = 0; i < EVENTS; i++) take(i);
  });
  const issue = (number: number, done: () => void) => {
    take(number);
    done();
  };
  const { opsPerS, p50Ms, p99Ms } = await steady({ ...STEADY, issue, cpuMs });
  return [
    {
      what: `within one process, a checkpoint every ${BETWEEN} events`,
      figures: { eventsPerS: (EVENTS * 1000) / ms },
    },
    {
      what: 'the same at a fixed rate, until an event is counted',
      figures: { eventsPerS: opsPerS, p50Ms, p99Ms },
    },
  ];
}

async function overLog(count: number): Promise<Row> {
  const { nodes, put } = await countingJob(count, {});
  try {
    const startCpuMs = nodes.cpuMs();
    const eventsPerS = (EVENTS * 1000) / (await tookMs(() => put(EVENTS, KEYS)));
    const eventsPerCpuS = ((REPEATS + 1) * EVENTS * 1000) / (nodes.cpuMs() - startCpuMs);
    return {
      what: `from the log to the log: ${count === 1 ? 'one node' : `${count} nodes`}`,
      figures: { eventsPerS, eventsPerCpuS },
    };
  } finally {
    await nodes.close();
  }
}

async function untilCommitted(): Promise<Row> {
  const { nodes, put } = await countingJob(1, { checkpointMs: 1 });
  try {
    const what = '100 events until their output is committed; one node, checkpoints without a pause';
    return { what, figures: { p50Ms: await tookMs(() => put(100, KEYS), 300) } };
  } finally {
    await nodes.close();
  }
}

/** From the manager's decision to the commit, with the output of the keys; most were encoded before. */
async function checkpoints(): Promise<Row[]> {
  const took = new Map<number, number>();
  const { nodes, put } = await countingJob(1, { checkpointMs: 15_000 }, (line) => {
    const event = JSON.parse(line) as { name: string; checkpoint: number; tookMs: number };
    if (event.name === 'checkpointed') took.set(event.checkpoint, event.tookMs);
  });
  try {
    const before = await put(KEYS, KEYS);
    const whole = await put(MANY_KEYS, MANY_KEYS);
    if (whole.checkpoint !== before.checkpoint + 1)
      throw new Error('the keys did not get into one checkpoint');
    const next = await put(KEYS, KEYS);
    while (!took.has(next.checkpoint)) await new Promise((resolve) => setTimeout(resolve, 10));
    return [
      { what: `a checkpoint of ${MANY_KEYS} keys, once`, figures: { tookMs: took.get(whole.checkpoint)! } },
      { what: `the next one, when ${KEYS} have changed`, figures: { tookMs: took.get(next.checkpoint)! } },
    ];
  } finally {
    await nodes.close();
  }
}

async function recovery(role: string): Promise<Row> {
  const { nodes, put } = await countingJob(3, {});
  try {
    await put(KEYS, KEYS);
    await nodes.of(await nodes.withRole(role)).kill();
    const startMs = performance.now();
    await put(100, KEYS);
    return {
      what: `a ${role} of three killed, until new output is committed, once`,
      figures: { tookMs: performance.now() - startMs },
    };
  } finally {
    await nodes.close();
  }
}

/** Hot keys with each backend. The node's own CPU time excludes the load, which would hide a difference. */
async function backends(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const stateBackend of ['memory', 'disk']) {
    const { nodes, put } = await countingJob(1, { stateBackend });
    try {
      await put(EVENTS / 4, KEYS);
      const nodeCpuMs = () => cpuMsOf([nodes.of('n1').pid!]);
      const [startMs, startCpuMs] = [performance.now(), nodeCpuMs()];
      await put(EVENTS, KEYS);
      const figures = {
        eventsPerS: (EVENTS * 1000) / (performance.now() - startMs),
        eventsPerNodeCpuS: (EVENTS * 1000) / (nodeCpuMs() - startCpuMs),
      };
      rows.push({ what: `the ${stateBackend} backend, from the log to the log on one node, once`, figures });
    } finally {
      await nodes.close();
    }
  }
  return rows;
}

/** Waits out the compactions that a bulk load leaves behind, which are not the next checkpoint's cost. */
async function untilIdle(nodeCpuMs: () => number): Promise<void> {
  for (let i = 0; i < IDLE.intervalsMax; i++) {
    const startCpuMs = nodeCpuMs();
    await new Promise((resolve) => setTimeout(resolve, IDLE.intervalMs));
    if (nodeCpuMs() - startCpuMs <= IDLE.cpuMsMax) return;
  }
  throw new Error('the node has not become idle after the load');
}

/** Grows the state to ten times the budget. At each size, some checkpoints change the same number of keys. */
async function largeState(): Promise<Row[]> {
  const took = new Map<number, number>();
  const settings = { stateBackend: 'disk', stateMemoryBytes: BUDGET_MB * 1e6, cacheBytes: 1 << 20 };
  const targetPath = 'dist/tools/bench/shared/latest-value.js';
  const { nodes, send } = await runningJob(latestValue, targetPath, 1, settings, (line) => {
    const event = JSON.parse(line) as { name: string; checkpoint: number; tookMs: number };
    if (event.name === 'checkpointed') took.set(event.checkpoint, event.tookMs);
  });
  const write = (count: number, keyOf: (number: number) => number) =>
    send(count, (number) => [`key ${keyOf(number)}`, `${number} `.padEnd(VALUE_BYTES, 'x'), 0]);
  const nodeCpuMs = () => cpuMsOf([nodes.of('n1').pid!]);
  const rows: Row[] = [];
  let keys = 0;
  try {
    for (const times of [1, 5, 10]) {
      const [first, stateMb] = [keys, times * BUDGET_MB];
      keys = (stateMb * 1e6) / VALUE_BYTES;
      await write(keys - first, (number) => first + number);
      await untilIdle(nodeCpuMs);
      const [numbers, startCpuMs] = [[] as number[], nodeCpuMs()];
      for (let i = 0; i < 5; i++)
        numbers.push(
          (await write(CHANGED_KEYS, (n) => i + Math.floor((n * keys) / CHANGED_KEYS))).checkpoint,
        );
      const figures = {
        peakMemoryMb: nodes.peakMemoryMb('n1'),
        checkpointMs: median(numbers.flatMap((number) => took.get(number) ?? [])),
        nodeCpuMs: (nodeCpuMs() - startCpuMs) / numbers.length,
      };
      rows.push({
        what: `${stateMb} MB of state on disk, of which ${CHANGED_KEYS} keys change`,
        figures,
      });
    }
    const startMs = performance.now();
    await send(CHANGED_KEYS, () => ['clock', '', TIMER_MS]);
    const figures = { peakMemoryMb: nodes.peakMemoryMb('n1'), tookMs: performance.now() - startMs };
    return [...rows, { what: `one watermark fires the timers of all ${keys} keys`, figures }];
  } finally {
    await nodes.close();
  }
}

const bench: Bench = {
  about: `${EVENTS} events of ${KEYS} keys, counted by key, the log in the page cache; medians of ${REPEATS}, the load included.`,
  measure: () =>
    measureParts({
      'in-process': inProcess,
      'log-to-log': async () => [await overLog(1), await overLog(3), await untilCommitted()],
      checkpoints,
      backends,
      'large-state': largeState,
      recovery: async () => [await recovery('worker'), await recovery('manager')],
    }),
};

export default bench;
