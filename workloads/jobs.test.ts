import { expect, it } from 'vitest';
import { type Completion, clients, type Invocation, play } from '../src/index.ts';
import jobs from './jobs.ts';
import { checkHistory, OPTIONS, runAgainst } from './testing/run-workload.ts';

interface JobValue {
  readonly id: string;
  readonly tenant: string;
  readonly cpu: number;
  readonly memory: number;
  readonly after: readonly string[];
  readonly attempts: number;
  readonly failing: number;
}

const REFUSED: Completion = { type: 'fail', error: 'precondition-failed' };

/** A scheduler that runs each job immediately, and optionally runs some twice. */
class Schedule {
  readonly #doubles: number;
  readonly #rows = new Map<string, { id: string; number: number; state: string }>();
  readonly #leases: object[] = [];
  #sequence = 0;

  constructor(doubles = 0) {
    this.#doubles = doubles;
  }

  readonly respond = ({ f, value }: Invocation): Completion => {
    if (f === 'submit') return this.#submit(value as JobValue);
    if (f === 'cancel') return REFUSED;
    if (f !== 'ledger') return { type: 'ok', value };
    const ledger = { open: 0, jobs: [...this.#rows.values()], leases: this.#leases.slice(), charged: {} };
    return { type: 'ok', value: ledger };
  };

  #submit(job: JobValue): Completion {
    const { id, after, failing, attempts } = job;
    if (this.#rows.has(id)) return { type: 'ok', value: job };
    if (after.some((other) => this.#rows.get(other)?.state !== 'done')) return REFUSED;
    const isDone = failing < attempts;
    this.#rows.set(id, { id, number: ++this.#sequence, state: isDone ? 'done' : 'dead' });
    const times = this.#doubles > 0 && this.#rows.size % this.#doubles === 0 ? 2 : 1;
    for (let i = 0; i < times; i++) this.#run(job, isDone);
    return { type: 'ok', value: job };
  }

  #run({ id: job, tenant, cpu, memory }: JobValue, isDone: boolean): void {
    const token = ++this.#sequence;
    const until = ++this.#sequence;
    const ending = isDone ? 'done' : 'failed';
    this.#leases.push({ job, tenant, node: 1, token, until, ending, cpu, memory, ranMs: 0 });
  }
}

it('passes a scheduler that runs each job once', () => {
  const { results } = checkHistory(jobs, runAgainst(jobs, new Schedule().respond));
  expect(results.jobs).toMatchObject({ valid: true });
  expect(results.jobs!.summary).toMatch(/^1\d\d\d jobs acknowledged/);
});

it('finds jobs that run twice', () => {
  const { results } = checkHistory(jobs, runAgainst(jobs, new Schedule(50).respond));
  expect(results.jobs!.valid).toBe(false);
  expect(results.jobs!.anomalies[0]!.type).toBe('double-effect');
});

it.each([
  ['until a long backlog is gone', (read: number) => 100 - read, 100],
  ['for a minute if no job finishes', () => 100, 60],
  ['beyond the bound of the checker after the last progress', (read: number) => Math.max(20, 100 - read), 95],
])('reads the ledger %s', (_, openAt, expected) => {
  let reads = 0;
  play(clients(jobs.finalGenerator!(OPTIONS)), {
    concurrency: 1,
    end: () => ({ type: 'ok', value: { open: openAt(++reads) }, latencyNs: 1e6 }),
  });
  expect(reads).toBe(expected);
});

it('creates a tenant again until it exists, but does not repeat a later update', () => {
  const created: string[] = [];
  const schedule = new Schedule();
  runAgainst(jobs, (op) => {
    if (op.f !== 'tenant') return schedule.respond(op);
    const { name } = op.value as { name: string };
    created.push(name);
    const isThird = created.filter((each) => each === name).length === 3;
    return name !== 'blue' || isThird ? { type: 'ok', value: op.value } : { type: 'info', error: 'timeout' };
  });
  expect(created.slice(2, 5)).toEqual(['blue', 'blue', 'blue']);
  expect(created.length).toBeLessThan(100);
});
