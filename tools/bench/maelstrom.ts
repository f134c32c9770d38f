/**
 * How many messages does the router of Maelstrom nodes carry, and how exact are its delays? Runs are stored.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { maelstromTargetName } from '../../src/core/maelstrom-command.ts';
import { compiledPath } from '../../src/deployments/linux/paths.ts';
import { quietContext } from '../../src/engine/context.ts';
import { recordedRun } from '../../src/engine/recorded-run.ts';
import { resolveScenario, type ScenarioInput } from '../../src/run/resolve.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { type Bench, cpuMs, type Row } from './main.ts';

const RELAY = compiledPath(fileURLToPath(new URL('./shared/relay-node.ts', import.meta.url)));
const EXAMPLE = fileURLToPath(new URL('../../../examples/maelstrom/js/broadcast.mjs', import.meta.url));
const LATENCY_MS = 100;
const BROADCAST = { workload: 'broadcast', nodes: 25, rate: 100, timeLimitS: 20 } as const;

async function measured(program: string, input: Omit<ScenarioInput, 'target'>) {
  const runsDir = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  try {
    const scenario = await resolveScenario({ target: maelstromTargetName({ program, args: [] }), ...input });
    const startCpuMs = cpuMs();
    const { dir, result } = await recordedRun({ scenario, runsDir, report: false }, quietContext());
    const usedCpuMs = cpuMs() - startCpuMs;
    if (result.valid !== true) throw new Error(`the run is not valid: ${result.reasons.join('; ')}`);
    const { all } = result.results.find(({ checker }) => checker === 'net')!.stats as {
      all: { received: number };
    };
    return { result, usedCpuMs, messages: all.received, logs: readRun(dir).logs };
  } finally {
    rmSync(runsDir, { recursive: true, force: true });
  }
}

async function throughput(): Promise<Row> {
  const input = { workload: 'echo', on: 'local', nodes: 5, rate: 100, timeLimitS: 5 };
  const { result, usedCpuMs, messages } = await measured(RELAY, input);
  return {
    what: 'router: 1000 tokens in a ring of 5 nodes',
    figures: {
      messagesPerS: (1000 * messages) / result.durationMs,
      messagesPerCpuS: (1000 * messages) / usedCpuMs,
    },
  };
}

/**
 * From one node's print to the other's read, so it includes both pipes and the scheduling of 26 processes.
 */
async function delays(distribution: string): Promise<Row> {
  const settings = { latency: LATENCY_MS, 'latency-dist': distribution, 'init-timeout': 60 };
  const { logs } = await measured(RELAY, { ...BROADCAST, on: 'local', settings });
  const delaysMs = Float64Array.from(logs.flatMap(({ text }) => JSON.parse(text) as number[])).sort();
  const quantile = (ratio: number) => delaysMs[Math.floor(ratio * delaysMs.length)]!;
  return {
    what: `broadcast, 25 nodes, ${distribution} latency of ${LATENCY_MS} ms`,
    figures: {
      messages: delaysMs.length,
      meanMs: delaysMs.reduce((sum, ms) => sum + ms, 0) / delaysMs.length,
      medianMs: quantile(0.5),
      p99Ms: quantile(0.99),
    },
  };
}

/** The example node, which sends batches, and one that sends each message on its own. */
async function simulated(what: string, program: string): Promise<Row> {
  const { result, usedCpuMs, messages } = await measured(program, {
    ...BROADCAST,
    on: 'sim',
    settings: { latency: LATENCY_MS },
  });
  return {
    what: `simulated broadcast, 25 nodes, ${what}`,
    figures: {
      messages,
      timesRealTime: result.durationMs / result.wallMs,
      perCpuTime: result.durationMs / usedCpuMs,
    },
  };
}

const maelstrom: Bench = {
  about:
    'Maelstrom nodes: throughput of the router, with the CPU time of faultline; delays as the nodes see them; simulation speed.',
  async measure() {
    return [
      await throughput(),
      await delays('constant'),
      await delays('exponential'),
      await simulated('batches', EXAMPLE),
      await simulated('single messages', RELAY),
    ];
  },
};

export default maelstrom;
