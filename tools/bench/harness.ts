/**
 * The overhead of the harness: no-op operations are generated, invoked, completed, recorded and written to
 * disk as in any run. The second case adds one round trip to an idle process.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleWhole } from '../../src/catalog/module.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import local from '../../src/deployments/local.ts';
import netns from '../../src/deployments/netns.ts';
import { clients, History, Interpreter, nodeIds, repeat, timeLimit } from '../../src/index.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { RunWriter } from '../../src/store/run-writer.ts';
import { withKind } from '../../src/target/kinds.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';
import noop from './shared/noop.ts';

const REPEATS = 3;
const SECONDS = 4;
const THREADS = 100;
const FLUSH_MS = 100;

const MODULE = fileURLToPath(new URL('./shared/noop.js', import.meta.url));

interface Sample {
  readonly opsPerS: number;
  readonly cpuUsPerOp: number;
}

async function once(deployment: Deployment, workload: string): Promise<Sample> {
  const runsDir = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  const scenario = await resolveScenario({ target: 'raft', on: deployment.name });
  const writer = RunWriter.create({ scenario, runsDir, startedAt: new Date() });
  const cluster = await deployment.start({
    target: withKind('env', noop),
    targetPath: MODULE,
    bundle: bundleWhole,
    settings: {},
    workload,
    nodes: nodeIds(noop.nodeCount),
    concurrency: THREADS,
    seed: 1,
    needs: [],
    runDir: writer.dir,
    onLog: (line) => writer.log(line),
  });
  const flushing = setInterval(() => writer.flush(), FLUSH_MS);
  try {
    await cluster.ready();
    const history = new History();
    const interpreter = new Interpreter({
      generator: clients(timeLimit(SECONDS * 1e9, repeat({ f: 'read', value: null }))),
      concurrency: THREADS,
      cluster,
      nemeses: [],
      seed: 1,
      opTimeoutMs: 5000,
      record(op) {
        const index = history.append(op);
        writer.op({ ...op, index });
        return index;
      },
    });
    const startedCpuMs = cpuMs();
    interpreter.start();
    await cluster.time.runUntil(() => interpreter.finished);
    const ops = history.length / 2;
    return { opsPerS: ops / SECONDS, cpuUsPerOp: ((cpuMs() - startedCpuMs) * 1000) / ops };
  } finally {
    clearInterval(flushing);
    await cluster.close();
    writer.close();
    rmSync(runsDir, { recursive: true, force: true });
  }
}

async function row(what: string, deployment: Deployment, workload: string): Promise<Row> {
  const samples: Sample[] = [];
  for (let i = 0; i < REPEATS; i++) samples.push(await once(deployment, workload));
  const figure = (of: (sample: Sample) => number) => median(samples.map(of));
  return { what, figures: { opsPerS: figure((s) => s.opsPerS), cpuUsPerOp: figure((s) => s.cpuUsPerOp) } };
}

const harness: Bench = {
  about: `Operations without effect, ${THREADS} threads, recorded and stored, ${SECONDS} s, medians of ${REPEATS}; CPU of control.`,
  async measure() {
    const rows = [
      await row('no client work', local, 'nothing'),
      await row('local, one round trip', local, 'round-trip'),
    ];
    const { available } = await netns.available();
    if (available) rows.push(await row('netns, one round trip', netns, 'round-trip'));
    return rows;
  },
};

export default harness;
