/**
 * Cron schedules. The last and next due times are replicated state, and a run's job id is derived from its
 * scheduled time, so neither a failover nor a clock jump can duplicate or drop a run.
 */
import { type CronExpression, parseExpression } from '../cron/expression.ts';
import { nextAfter } from '../cron/next.ts';
import { parseZone, type Zone } from '../cron/zone.ts';
import type { Schedule, ScheduleSpec } from '../state/records.ts';
import type { Limits, Tables } from '../state/tables.ts';
import { jobRejection } from './admission.ts';
import type { Jobs } from './jobs.ts';

export interface Times {
  readonly line: CronExpression;
  readonly zone: Zone;
}

export class Schedules {
  protected readonly tables: Tables;
  readonly #jobs: Jobs;
  readonly #runsPerTick: number;

  constructor(tables: Tables, jobs: Jobs, { scheduledRunsPerTick }: Limits) {
    this.tables = tables;
    this.#jobs = jobs;
    this.#runsPerTick = scheduledRunsPerTick;
  }

  /** Creates or updates a schedule. Returns the rejection reason, or an empty string. */
  plan(spec: ScheduleSpec): string {
    const times = timesOf(spec);
    if (typeof times === 'string') return `schedule ${spec.id}: ${times}`;
    const rejection = jobRejection(this.tables, { ...spec, after: [] });
    if (rejection !== '') return `schedule of ${rejection}`;
    const lastS = this.tables.schedules.get(spec.id)?.lastS ?? 0;
    const dueS = this.nextAfter(times, this.beginOf(spec, lastS)) ?? 0;
    this.tables.putSchedule({ ...spec, lastS, dueS });
    return '';
  }

  /** Starts after the last run, so that an update never repeats one. */
  protected beginOf({ fromS }: ScheduleSpec, lastS: number): number {
    return Math.max(fromS, lastS);
  }

  protected nextAfter({ line, zone }: Times, afterS: number): number | null {
    return nextAfter(line, zone, afterS);
  }

  unplan(id: string): string {
    return this.tables.schedules.delete(id) ? '' : `there is no schedule ${id}`;
  }

  /** Starts the runs that are due at `nowS`. */
  tick(nowS: number): void {
    let count = 0;
    for (const schedule of this.#startable(nowS)) {
      this.run(schedule, nowS);
      if (++count >= this.#runsPerTick) return;
    }
  }

  /** Whether `tick` would start a run. */
  canStart(nowS: number): boolean {
    const [first] = this.#startable(nowS);
    return first !== undefined;
  }

  /**
   * Yields the earliest due schedule for as long as there is one. A run whose tenant is at `jobsMax` stays
   * due, and does not hold up the runs of other tenants.
   */
  *#startable(nowS: number): Generator<Schedule> {
    const { due, tenants } = this.tables;
    const deferred: Schedule[] = [];
    try {
      for (let next = due.first; next !== undefined && next.dueS <= nowS; next = due.first) {
        const { jobs, jobsMax } = tenants.get(next.tenant)!;
        if (jobs < jobsMax) yield next;
        else {
          deferred.push(next);
          due.pop();
        }
      }
    } finally {
      for (const schedule of deferred) due.push(schedule);
    }
  }

  protected run(schedule: Schedule, nowS: number): void {
    const { dueS, missed } = schedule;
    const id = this.runId(schedule);
    // A schedule that was deleted and created again has forgotten its last run.
    const hasRun = this.tables.jobs.has(id) || this.tables.ended.has(id);
    if (!hasRun) this.#jobs.enqueue({ ...schedule, id, after: [] });
    const nextS = this.nextAfter(timesOf(schedule) as Times, missed === 'all' ? dueS : nowS);
    this.tables.putSchedule({ ...schedule, lastS: dueS, dueS: nextS ?? 0 });
  }

  protected runId({ id, dueS }: Schedule): string {
    return `${id}@${dueS}`;
  }
}

function timesOf(spec: ScheduleSpec): Times | string {
  const [line, zone] = [parseExpression(spec.line), parseZone(spec.zone)];
  if (typeof line === 'string') return line;
  return typeof zone === 'string' ? zone : { line, zone };
}
