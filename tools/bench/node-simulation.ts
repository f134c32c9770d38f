/** A three-node `node:http` service in the simulator, beside the same target as real processes. */
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Catalog } from '../../src/catalog.ts';
import { ROOT } from '../../src/deployments/linux/paths.ts';
import { SimTime } from '../../src/deployments/sim/time.ts';
import { resolveScenario, type ScenarioInput } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { NodeRuntime } from '../../src/runtimes/node/runtime.ts';
import { REAL_DISK } from '../../src/runtimes/real-disk.ts';
import { Kernel } from '../../src/sim/kernel/kernel.ts';
import { SimWorld } from '../../src/sim/world.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';

const TARGET = path.join(ROOT, 'test/fixtures/node-frameworks/target.ts');
const SMALL_PROGRAM = path.join(ROOT, 'test/fixtures/http-kv/server.mjs');
const RESTARTS = 100;
const SEEDS = 1000;
const catalog = new Catalog();

async function runOnce(input: Omit<ScenarioInput, 'target'>): ReturnType<typeof run> {
  return run({ scenario: await resolveScenario({ target: TARGET, ...input }, catalog), catalog });
}

async function speed(what: string, input: Omit<ScenarioInput, 'target'>): Promise<Row> {
  const [startedMs, startedCpuMs] = [performance.now(), cpuMs()];
  const { valid, reasons, durationMs, counts } = await runOnce({ seed: 1, ...input });
  if (valid !== true) throw new Error(`${what} is not valid: ${reasons.join('; ')}`);
  const wallMs = performance.now() - startedMs;
  // The nodes of a real deployment are other processes, whose CPU time is not ours.
  const perCpu = input.on === 'sim' ? { runSPerCpuS: durationMs / (cpuMs() - startedCpuMs) } : {};
  return {
    what,
    figures: { operations: counts.ok + counts.fail, runSPerWallS: durationMs / wallMs, ...perCpu },
  };
}

/** From the start of a program until it listens. */
async function restart(): Promise<Row> {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const runtime = new NodeRuntime(new Kernel(world, REAL_DISK));
  const time = new SimTime(world, runtime.turns);
  const machine = world.machine('n1');
  const samples: number[] = [];
  for (let i = 0; i < RESTARTS; i++) {
    const startedMs = performance.now();
    runtime.start(world.spawn(machine), {
      command: { script: SMALL_PROGRAM, args: ['0.0.0.0', '80'], execArgv: [], preload: [] },
      environment: {},
      cwd: '/',
      onStdout: () => {},
      onStderr: (text) => console.error(text),
      onExit: () => {},
    });
    await time.runUntil(() => runtime.kernel.network.isListening(machine, 80));
    samples.push(performance.now() - startedMs);
    world.kill(machine);
  }
  return { what: 'restart', figures: { medianMs: median(samples) } };
}

async function memory(): Promise<Row[]> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const rows: Row[] = [];
  for (let seed = 1; seed <= SEEDS; seed++) {
    await runOnce({
      on: 'sim',
      seed,
      rate: 20,
      timeLimitS: 1,
      recoveryS: 0.5,
      nemeses: ['kill'],
      nemesisIntervalS: 0.25,
    });
    if (seed % (SEEDS / 4) !== 0) continue;
    collect();
    const { heapUsed, rss } = process.memoryUsage();
    rows.push({
      what: `after ${seed} seeds with kills`,
      figures: { heapMB: heapUsed / 1e6, residentMB: rss / 1e6 },
    });
  }
  return rows;
}

const bench: Bench = {
  about: 'A three-node node:http service with fetch clients; whole runs, with start-up and checking.',
  measure: async () => [
    await speed('sim, 100 ops/s, first run', { on: 'sim', rate: 100, timeLimitS: 60 }),
    await speed('sim, 100 ops/s', { on: 'sim', rate: 100, timeLimitS: 60 }),
    await speed('sim, 0.1 ops/s', { on: 'sim', rate: 0.1, timeLimitS: 3600 }),
    await speed('local, 100 ops/s', { on: 'local', rate: 100, timeLimitS: 20 }),
    await restart(),
    ...(await memory()),
  ],
};

export default bench;
