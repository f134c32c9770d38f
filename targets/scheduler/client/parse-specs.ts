/** Parses and validates user-written JSON for jobs, tenants and schedules, and applies defaults. */
import { BadInputError } from '../../../src/index.ts';
import type { JobSpec, Missed, ScheduleSpec, TenantSpec } from '../state/records.ts';
import { type Resources, UNLIMITED } from '../state/resources.ts';
import { DEFAULT_TENANT } from '../state/tables.ts';

/** Reads the fields of one object. `end` rejects any field that was not read. */
class Fields {
  readonly #subject: string;
  readonly #rest: Map<string, unknown>;

  constructor(subject: string, value: unknown) {
    this.#subject = subject;
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      throw invalid(`${subject} must be an object, not ${JSON.stringify(value)}`);
    this.#rest = new Map(Object.entries(value));
  }

  #take(name: string): unknown {
    const value = this.#rest.get(name);
    this.#rest.delete(name);
    return value;
  }

  string(name: string, fallback?: string): string {
    const value = this.#take(name) ?? fallback;
    if (typeof value === 'string' && value !== '') return value;
    throw invalid(
      `${this.#subject}: ${name} must be a non-empty string, not ${JSON.stringify(value) ?? 'omitted'}`,
    );
  }

  integer(name: string, fallback: number): number {
    const value = this.#take(name) ?? fallback;
    if (Number.isSafeInteger(value) && Number(value) >= 0) return Number(value);
    throw invalid(`${this.#subject}: ${name} must be a non-negative integer, not ${JSON.stringify(value)}`);
  }

  strings(name: string): readonly string[] {
    const value = this.#take(name) ?? [];
    if (Array.isArray(value) && value.every((each) => typeof each === 'string')) return value;
    throw invalid(`${this.#subject}: ${name} must be a list of strings, not ${JSON.stringify(value)}`);
  }

  end(): void {
    const [name] = this.#rest.keys();
    if (name !== undefined) throw invalid(`${this.#subject} has no field "${name}"`);
  }
}

function invalid(message: string): BadInputError {
  return new BadInputError('bad-argument', message);
}

function sizeOf(fields: Fields, defaults: Resources): Resources {
  return {
    cpu: fields.integer('cpu', defaults.cpu),
    memory: fields.integer('memory', defaults.memory),
    slots: fields.integer('slots', defaults.slots),
  };
}

const JOB_SIZE: Resources = { cpu: 1000, memory: 256, slots: 1 };

function jobTemplateOf(fields: Fields): Omit<JobSpec, 'after'> {
  return {
    id: fields.string('id'),
    tenant: fields.string('tenant', DEFAULT_TENANT),
    task: fields.string('task'),
    input: fields.string('input', '-'),
    size: sizeOf(fields, JOB_SIZE),
    priority: fields.integer('priority', 0),
    attempts: fields.integer('attempts', 3),
  };
}

/** `{"id": "report-7", "task": "work", "input": "20", "after": ["load-7"]}` */
export function parseJob(value: unknown): JobSpec {
  const fields = new Fields('a job', value);
  const job = { ...jobTemplateOf(fields), after: fields.strings('after') };
  fields.end();
  return job;
}

/** `{"id": "nightly", "task": "work", "line": "0 2 * * *", "zone": "CET-1CEST,M3.5.0,M10.5.0/3"}` */
export function parseSchedule(value: unknown, nowMs: number): ScheduleSpec {
  const fields = new Fields('a schedule', value);
  const job = jobTemplateOf(fields);
  const times = { line: fields.string('line'), zone: fields.string('zone', 'UTC') };
  const fromS = fields.integer('fromS', Math.floor(nowMs / 1000));
  const missed = fields.string('missed', 'once');
  fields.end();
  if (missed === 'all' || missed === 'once')
    return { ...job, ...times, fromS, missed: missed satisfies Missed };
  throw invalid(`a schedule: missed must be all or once, not ${JSON.stringify(missed)}`);
}

/** `{"name": "research", "weight": 2, "slots": 40}`; an omitted limit is unlimited. */
export function parseTenant(value: unknown): TenantSpec {
  const fields = new Fields('a tenant', value);
  const tenant = {
    name: fields.string('name'),
    weight: fields.integer('weight', 1),
    quota: sizeOf(fields, UNLIMITED),
    jobsMax: fields.integer('jobsMax', Number.MAX_SAFE_INTEGER),
  };
  fields.end();
  return tenant;
}
