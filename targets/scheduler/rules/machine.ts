/**
 * The scheduler's replicated state machine. Any command may change the free capacity or the demand, so
 * placement runs after each one.
 */
import { type Capture, type Codec, Reader, Writer } from '../../../src/index.ts';
import type { StateMachine } from '../../raft/system.ts';
import { dominantShare, fits, plus, ZERO_SIZE } from '../state/resources.ts';
import { type Limits, newTenant, Tables } from '../state/tables.ts';
import { tenantRejection } from './admission.ts';
import { type Command, type CommandOf, command, rejections } from './commands.ts';
import { type JobEvents, Jobs, noEvents } from './jobs.ts';
import { Placement } from './placement.ts';
import { preempt } from './preemption.ts';
import { type Query, type QueryResult, queryCodec, result, type Share } from './queries.ts';
import { Schedules } from './schedules.ts';

/** Factories for the state machine's components. Planted bugs override them. */
export interface Rules {
  tables(limits: Limits): Tables;
  jobs(tables: Tables): Jobs;
  placement(tables: Tables, jobs: Jobs): Placement;
  schedules(tables: Tables, jobs: Jobs, limits: Limits): Schedules;
}

export const RULES: Rules = {
  tables: (limits) => new Tables(limits),
  jobs: (tables) => new Jobs(tables),
  placement: (tables, jobs) => new Placement(tables, jobs),
  schedules: (tables, jobs, limits) => new Schedules(tables, jobs, limits),
};

/** For invariants, which cannot tell a turn's commands apart by its result. It must change nothing. */
export interface MachineObserver {
  onApplied(request: Command, rejections: readonly string[], index: number): void;
  onQuery(request: Query, response: QueryResult): void;
}

const DONE: readonly string[] = [''];

export class Machine implements StateMachine {
  readonly tables: Tables;
  observer: MachineObserver | null = null;
  readonly #jobs: Jobs;
  readonly #placement: Placement;
  readonly #schedules: Schedules;

  constructor(limits: Limits, rules: Rules = RULES) {
    this.tables = rules.tables(limits);
    this.#jobs = rules.jobs(this.tables);
    this.#placement = rules.placement(this.tables, this.#jobs);
    this.#schedules = rules.schedules(this.tables, this.#jobs, limits);
  }

  /** Returns and clears the events since the last call. */
  takeEvents(): JobEvents {
    const { events } = this.#jobs;
    this.#jobs.events = noEvents();
    return events;
  }

  /** Tenants whose next job fits on no worker, lowest weighted share first. */
  blocked(): readonly string[] {
    return this.#placement.blocked();
  }

  /** Whether a `tick` command at this time would start a scheduled run. */
  hasDueRun(nowS: number): boolean {
    return this.#schedules.canStart(nowS);
  }

  apply(bytes: Uint8Array, index = 0): Uint8Array {
    const request = command.decode(new Reader(bytes));
    const results = this.#execute(request);
    this.#placement.run();
    this.observer?.onApplied(request, results, index);
    return encoded(rejections, results);
  }

  #execute(request: Command): readonly string[] {
    switch (request.kind) {
      case 'submit':
        return request.jobs.map((job) => this.#jobs.submit(job));
      case 'cancel':
        return [this.#jobs.cancel(request.job)];
      case 'retry':
        return [this.#jobs.retry(request.job)];
      case 'plan':
        return [this.#schedules.plan(request.schedule)];
      case 'unplan':
        return [this.#schedules.unplan(request.schedule)];
      case 'tenant':
        return [this.#define(request)];
      case 'drain':
        this.tables.drain(request.node, request.isDraining);
        return DONE;
      case 'join':
        this.#join(request);
        return DONE;
      case 'lost':
        this.#lose(request);
        return DONE;
      case 'silent':
        for (const worker of this.tables.workers.values())
          if (worker.registration === request.registration)
            this.tables.changeWorker({ ...worker, isSilent: request.isSilent });
        return DONE;
      case 'ended':
        for (const report of request.reports) this.#jobs.report(report);
        return DONE;
      case 'tick':
        this.#schedules.tick(request.nowS);
        return DONE;
      case 'wake':
        this.#jobs.wake(request.job, request.failures);
        return DONE;
      case 'preempt':
        for (const lease of preempt(this.tables, request.tenant)) this.#jobs.revoke(lease);
        return DONE;
    }
  }

  #define({ tenant }: CommandOf<'tenant'>): string {
    const rejection = tenantRejection(tenant);
    const known = this.tables.tenants.get(tenant.name) ?? newTenant(tenant);
    if (rejection === '') this.tables.putTenant({ ...known, ...tenant });
    return rejection;
  }

  /**
   * A restarted worker cannot register until its previous registration has expired: the old incarnation's
   * jobs may still be running, and its messages may arrive late.
   */
  #join({ node, nonce, capacity }: CommandOf<'join'>): void {
    if (this.tables.workers.has(node)) return;
    const registration = this.tables.next();
    this.tables.putWorker({ node, nonce, registration, capacity, used: ZERO_SIZE, isSilent: false });
  }

  #lose({ node, registration }: CommandOf<'lost'>): void {
    if (this.tables.workers.get(node)?.registration !== registration) return;
    for (const lease of this.tables.leases.values()) if (lease.node === node) this.#jobs.lose(lease);
    this.tables.dropWorker(node);
  }

  query(bytes: Uint8Array): Uint8Array {
    const request = queryCodec.decode(new Reader(bytes));
    const response = this.#respond(request);
    this.observer?.onQuery(request, response);
    return encoded(result, response);
  }

  #respond(request: Query): QueryResult {
    const { tables } = this;
    const { jobs, ended } = tables;
    switch (request.kind) {
      case 'job': {
        const job = jobs.get(request.job) ?? ended.get(request.job);
        return { kind: 'job', state: job?.state ?? 'unknown', token: job?.token ?? 0 };
      }
      case 'ledger':
        return {
          kind: 'ledger',
          open: jobs.size,
          jobs: [...jobs.values(), ...ended.values()].map(({ id, number, state }) => ({ id, number, state })),
          leases: [...tables.leases.values()],
          entries: [...tables.entries.values()],
          tenants: [...tables.tenants.values()],
        };
      case 'shares':
        return { kind: 'shares', open: jobs.size, shares: this.#shares() };
      case 'runs':
        return this.#runsOf(request.schedule);
      case 'worker': {
        const leases = [...tables.leases.values()].filter(({ node }) => node === request.node);
        return { kind: 'worker', leases: leases.length };
      }
    }
  }

  #shares(): Share[] {
    const { tables } = this;
    return [...tables.tenants.values()].map(({ name, weight, used, quota }) => {
      const size = tables.queueOf(name).first?.size;
      const isWaiting = size !== undefined && fits(quota, used, size);
      const share = dominantShare(used, tables.capacity);
      const next = isWaiting ? dominantShare(plus(used, size), tables.capacity) - share : 0;
      return { name, weight, share, next };
    });
  }

  /** The runs of a schedule whose jobs are still retained. */
  #runsOf(id: string): QueryResult {
    const { jobs, ended, schedules } = this.tables;
    const prefix = `${id}@`;
    const runs = [...ended.values(), ...jobs.values()].filter((job) => job.id.startsWith(prefix));
    return {
      kind: 'runs',
      dueS: schedules.get(id)?.dueS ?? 0,
      runs: runs.map((job) => ({ atS: Number.parseInt(job.id.slice(prefix.length), 10), state: job.state })),
    };
  }

  get sizeBytes(): number {
    return this.tables.sizeBytes;
  }

  capture(): Capture {
    return this.tables.capture();
  }

  clear(): void {
    this.tables.clear();
  }

  restore(part: Uint8Array): void {
    this.tables.restore(part);
  }
}

function encoded<T>(codec: Codec<T>, value: T): Uint8Array {
  const writer = new Writer(64);
  codec.encode(value, writer);
  return writer.bytesCopy();
}
