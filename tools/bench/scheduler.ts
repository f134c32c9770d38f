/**
 * Measures `scheduler`: the latency from submitting a job to its start, the failover time when the
 * coordinator dies, and the cost of a job as the backlog grows. The first two use three node processes, and a
 * job has started when its worker reports it. The last uses only the state machine.
 */
import scheduler, { type JobSpec, type SchedulerMessage, Submitter } from '../../targets/scheduler/index.ts';
import { type Bench, median, type Row } from './main.ts';
import type { Issue } from './shared/closed-loop.ts';
import { queueCosts } from './shared/job-queue.ts';
import { Nodes } from './shared/nodes.ts';
import { steady } from './shared/open-loop.ts';

/** 100 000 a minute. */
const PER_S = 1667;
const SECONDS = 6;
const UNDER_WAY_MAX = 4096;
const KILLS = 8;
const SETTLE_MS = 1500;
const BEGUN = /"name":"acts","job":"([^"]+)"/;

function jobOf(id: string): JobSpec {
  const size = { cpu: 100, memory: 16, slots: 1 };
  return {
    id,
    tenant: 'default',
    task: 'witnessed',
    input: '1',
    size,
    priority: 0,
    after: [],
    attempts: 1,
  };
}

/** A cluster, and the callbacks waiting for jobs to start. */
class Cluster {
  readonly #begun = new Map<string, () => void>();
  #nodes!: Nodes<SchedulerMessage>;
  #submitter!: Submitter;

  static async start(): Promise<Cluster> {
    const cluster = new Cluster();
    const onLog = (_: string, line: string) => cluster.#onLine(line);
    const targetPath = 'dist/targets/scheduler/index.js';
    cluster.#nodes = await Nodes.start({ target: scheduler, targetPath, onLog });
    const leader = await cluster.#nodes.withRole('leader');
    cluster.#submitter = cluster.#nodes.client((env) => new Submitter(env, leader));
    return cluster;
  }

  #onLine(line: string): void {
    const id = BEGUN.exec(line)?.[1];
    if (id === undefined) return;
    this.#begun.get(id)?.();
    this.#begun.delete(id);
  }

  /** `done` is called when the job has started. */
  readonly run: Issue = (number, done) => {
    const id = `b${number}`;
    this.#begun.set(id, done);
    this.#submitter.submit(jobOf(id), (refusal) => {
      if (refusal !== '') throw new Error(refusal ?? 'the outcome of a job is unknown');
    });
  };

  get cpuMs(): () => number {
    return this.#nodes.cpuMs;
  }

  /** The time from the coordinator's death until a job submitted afterwards starts. */
  async failoverMs(number: number): Promise<number> {
    const leader = this.#nodes.of(await this.#nodes.withRole('leader'));
    const killed = leader.kill();
    const startMs = performance.now();
    await new Promise<void>((resolve) => this.run(number, resolve));
    const awayMs = performance.now() - startMs;
    await killed;
    await leader.start();
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    return awayMs;
  }

  close(): Promise<void> {
    return this.#nodes.close();
  }
}

async function clusterRows(): Promise<Row[]> {
  const cluster = await Cluster.start();
  try {
    const load = { issue: cluster.run, cpuMs: cluster.cpuMs, inFlightMax: UNDER_WAY_MAX, seconds: SECONDS };
    const figures = await steady({ ...load, perS: PER_S });
    const away: number[] = [];
    for (let i = 0; i < KILLS; i++) away.push(await cluster.failoverMs(1e9 + i));
    return [
      { what: `${PER_S} jobs due each second, until they start`, figures },
      {
        what: `coordinator killed, ${KILLS} times`,
        figures: { medianMs: median(away), maxMs: Math.max(...away) },
      },
    ];
  } finally {
    await cluster.close();
  }
}

const bench: Bench = {
  about:
    'Jobs of 1 ms on three nodes, on the disks of a majority before they start, client included; then the CPU time ' +
    'of one node for one job, from its submission to its end, while others wait.',
  measure: async () => [...(await clusterRows()), ...queueCosts()],
};

export default bench;
