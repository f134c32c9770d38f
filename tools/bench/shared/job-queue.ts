/** The cost of a job in the scheduler's state machine, with few and with many jobs waiting. */

import { Writer } from '../../../src/index.ts';
import type { Command } from '../../../targets/scheduler/rules/commands.ts';
import { command } from '../../../targets/scheduler/rules/commands.ts';
import { Machine } from '../../../targets/scheduler/rules/machine.ts';
import type { JobSpec } from '../../../targets/scheduler/state/records.ts';
import { UNLIMITED } from '../../../targets/scheduler/state/resources.ts';
import { cpuMs, type Row } from '../main.ts';

const QUEUES = [
  { jobs: 1000, tenants: 10 },
  { jobs: 1_000_000, tenants: 10 },
  { jobs: 1_000_000, tenants: 10_000 },
] as const;
const MEASURED = 100_000;
const RETAINED = 100_000;
const BATCH = 100;
const SLOTS = 64;

class Queue {
  readonly #machine = new Machine({
    retainedJobs: RETAINED,
    retainedLedgerEntries: RETAINED,
    scheduledRunsPerTick: 1000,
  });
  readonly #tenants: number;
  #submitted = 0;

  constructor(tenants: number) {
    this.#tenants = tenants;
    for (let i = 0; i < tenants; i++) {
      const tenant = { name: `t${i}`, weight: 1, quota: UNLIMITED, jobsMax: Number.MAX_SAFE_INTEGER };
      this.#do({ kind: 'tenant', tenant });
    }
  }

  #do(wanted: Command): void {
    const writer = new Writer();
    command.encode(wanted, writer);
    this.#machine.apply(writer.bytesCopy());
  }

  submit(count: number): void {
    for (let left = count; left > 0; left -= BATCH) {
      const jobs = Array.from({ length: Math.min(BATCH, left) }, () => this.#job(this.#submitted++));
      this.#do({ kind: 'submit', jobs });
    }
  }

  #job(number: number): JobSpec {
    const size = { cpu: 100, memory: 16, slots: 1 };
    const tenant = `t${number % this.#tenants}`;
    const priority = number % 3;
    return { id: `j${number}`, tenant, task: 'work', input: '1', size, priority, after: [], attempts: 1 };
  }

  join(): void {
    const capacity = { cpu: 16_000, memory: 65_536, slots: SLOTS };
    for (let node = 1; node <= 3; node++) this.#do({ kind: 'join', node, nonce: node, capacity });
  }

  /** Jobs complete at the rate at which they are submitted, so the queue length is constant. */
  turnOver(count: number): void {
    for (let left = count; left > 0; left -= BATCH) {
      this.submit(BATCH);
      const running = [...this.#machine.tables.leases.keys()].slice(0, BATCH);
      const reports = running.map((token) => ({ token, ending: 'done', ranMs: 1 }) as const);
      this.#do({ kind: 'ended', reports });
      this.#machine.takeEvents();
    }
  }
}

export function queueCosts(): Row[] {
  return QUEUES.map(({ jobs, tenants }) => {
    const queue = new Queue(tenants);
    queue.submit(jobs);
    queue.join();
    // Warms up to the steady state, in which as many jobs are dropped as are added.
    queue.turnOver(RETAINED);
    const startMs = cpuMs();
    queue.turnOver(MEASURED);
    const usPerJob = ((cpuMs() - startMs) * 1000) / MEASURED;
    return { what: `${jobs} jobs of ${tenants} tenants wait`, figures: { usPerJob } };
  });
}
