/**
 * Random jobs, tenants and schedules as a user writes them in JSON, each with what it means. A few ids and
 * sizes are drawn often, so that requests collide and limits are met exactly. Some are invalid.
 */
import type { Random } from '../../../src/index.ts';
import { parseZone, transitionsAround } from '../cron/zone.ts';
import type { JobSpec, ScheduleSpec, TenantSpec } from '../state/records.ts';

export interface Written<T> {
  readonly json: Readonly<Record<string, unknown>>;
  readonly spec: T;
}

const NO_LIMIT = Number.MAX_SAFE_INTEGER;
const TENANTS: readonly string[] = ['a', 'b', 'c'];
const JOB_DEFAULTS = {
  tenant: 'default',
  input: '-',
  cpu: 1000,
  memory: 256,
  slots: 1,
  priority: 0,
  attempts: 3,
} as const;
const TENANT_DEFAULTS = {
  weight: 1,
  cpu: NO_LIMIT,
  memory: NO_LIMIT,
  slots: NO_LIMIT,
  jobsMax: NO_LIMIT,
} as const;
const INVALID_RATIO = 0.03;

/** The valid and the invalid values of each field of a job. */
const JOB_FIELDS = {
  tenant: [TENANTS, ['unknown']],
  task: [['work', 'work', 'witnessed'], ['unknown']],
  input: [
    ['0', '0 1', '5', '20 1', '5 2', '10 9', '150', '400'],
    ['-', '-5', '5 -1'],
  ],
  cpu: [[0, 1000, 1000, 2000, 4000, 8000, 12_000], [16_000]],
  memory: [[0, 256, 256, 16_384, 32_768], [65_536]],
  slots: [[1], [0, 2]],
  priority: [[0, 0, 1, 5, 9], [10]],
  attempts: [[1, 1, 2, 3], [0]],
} as const;

const DATES = {
  day: [
    ['*', '*', '*', '*', '1', '13', '29', '31', '1-7', '*/2', '10-20/5'],
    ['0', '32', '1-2-3', ''],
  ],
  month: [
    ['*', '*', '*', '*', '1', '12', 'feb', 'JAN-mar', '4,10', '*/3', 'oct/2'],
    ['0', '13', 'sun', '1-x'],
  ],
  weekday: [
    ['*', '*', '*', '*', '0', '7', 'mon-fri', 'sat,sun', '3'],
    ['8', 'x-3'],
  ],
} as const;
const TIMES = [
  ['*', '*/20', '0', '23', '1-3', '3,1,20', '2-2', '5/7', '0-22/11'],
  ['60', '5-3', '*/0', '*/x', '*/2/2', '1.5'],
] as const;
const MACROS = [
  ['@hourly', '@daily', '@weekly', '@monthly', '@yearly', '0 0 29 2 *'],
  ['@never', '* * *', '0 0 30 2 *'],
] as const;
const ZONES = [
  ['UTC', 'JST-9', '<-0330>+3:30', 'EST5EDT', 'CET-1CEST', 'AAA-10:30BBB-11', 'AAA-1BBB0', 'AAA3BBB2:59:30'],
  ['Europe/Berlin', 'CET', 'A1'],
] as const;
/** The days of a transition in the first and in the second half of a year. */
const SPRING = [
  ['M1.2.1', 'M2.5.0', 'M3.5.0', 'M3.1.6', 'M4.4.3', 'J59', 'J60', 'J61', '59', '100'],
  ['M0.1.0', 'M3.0.0', 'X'],
] as const;
const AUTUMN = [
  ['M9.5.6', 'M10.5.0', 'M11.1.0', 'M12.1.2', 'J300', '280'],
  ['M13.1.0', 'M10.6.0', 'M10.1.7'],
] as const;
const TRANSITION_TIMES: readonly string[] = ['', '', '/0', '/3', '/1:30:15', '/-1', '/25'];
/** Distances from a transition, in seconds. */
const NEAR: readonly number[] = [
  -86_400, -3601, -3600, -1800, -60, -30, -2, -1, -1, 0, 0, 1, 29, 30, 1799, 1800, 3599, 3600,
];

export class RandomRequests {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  #draw<T>([valid, invalid]: readonly [readonly T[], readonly T[]]): T {
    return this.#random.pick(this.#random.chance(INVALID_RATIO) ? invalid : valid);
  }

  /** Omits most of the fields that have their default. */
  #jsonOf(fields: object, defaults: Readonly<Record<string, unknown>>): Record<string, unknown> {
    const isGiven = ([name, value]: [string, unknown]) =>
      value !== defaults[name] || this.#random.chance(0.2);
    return Object.fromEntries(Object.entries(fields).filter(isGiven));
  }

  /** The ids move on with time, so recent jobs are in all states. */
  jobId(nowS: number): string {
    return `a${nowS - this.#random.int(2)}-${this.#random.int(10)}`;
  }

  scheduleId(): string {
    return `a${this.#random.int(4)}`;
  }

  #template(id: string): Written<Omit<JobSpec, 'after'>> {
    const fields = Object.entries(JOB_FIELDS).map(([name, values]) => [name, this.#draw<unknown>(values)]);
    const flat = { id, ...Object.fromEntries(fields) };
    const { cpu, memory, slots, ...rest } = flat;
    return { json: this.#jsonOf(flat, JOB_DEFAULTS), spec: { ...rest, size: { cpu, memory, slots } } };
  }

  job(nowS: number): Written<JobSpec> {
    const { json, spec } = this.#template(this.jobId(nowS));
    const after = Array.from({ length: this.#random.pick([0, 0, 0, 1, 1, 2]) }, () => this.jobId(nowS));
    return { json: after.length === 0 ? json : { ...json, after }, spec: { ...spec, after } };
  }

  /** The same job again, or one that differs in a single field. */
  variantOf(job: JobSpec, nowS: number): JobSpec {
    const other = this.job(nowS).spec;
    const name = this.#random.pick([...Object.keys(JOB_FIELDS), 'after', 'none']);
    if (name in job.size) return { ...job, size: { ...job.size, [name]: other.size[name as 'cpu'] } };
    return name === 'none' ? job : { ...job, [name]: other[name as keyof JobSpec] };
  }

  tenant(): Written<TenantSpec> {
    const random = this.#random;
    const [name, weight] = [random.pick(TENANTS), this.#draw([[1, 1, 2, 3], [0]])];
    const quota = {
      cpu: random.pick([NO_LIMIT, NO_LIMIT, NO_LIMIT, 8000, 12_000]),
      memory: random.pick([NO_LIMIT, NO_LIMIT, NO_LIMIT, 32_768]),
      slots: this.#draw([[NO_LIMIT, NO_LIMIT, 1, 3], [0]]),
    };
    const jobsMax = random.pick([NO_LIMIT, 20, 20, 2]);
    const json = this.#jsonOf({ name, weight, ...quota, jobsMax }, TENANT_DEFAULTS);
    return { json, spec: { name, weight, quota, jobsMax } };
  }

  /** Most schedules start near a transition in the far future: they never run, but have a due time. */
  schedule(nowS: number): Written<ScheduleSpec> {
    const random = this.#random;
    const { json, spec } = this.#template(this.scheduleId());
    const soon = { line: '*/2 * * * * *', zone: 'UTC', fromS: nowS - random.pick([0, 5]) };
    const times = {
      ...(random.chance(0.1) ? soon : this.#farTimes()),
      missed: random.pick(['once', 'all'] as const),
    };
    const defaults = { zone: 'UTC', fromS: nowS, missed: 'once' };
    return { json: { ...json, ...this.#jsonOf(times, defaults) }, spec: { ...spec, ...times } };
  }

  #farTimes(): Pick<ScheduleSpec, 'line' | 'zone' | 'fromS'> {
    const random = this.#random;
    const name = this.#draw<string>(ZONES);
    const days = random.shuffle([this.#draw<string>(SPRING), this.#draw<string>(AUTUMN)]);
    const rules = days.map((day) => day + random.pick(TRANSITION_TIMES));
    const hasRules = /\d[A-Z]{3}/.test(name) && random.chance(0.9);
    const zone = hasRules ? [name, ...rules].join() : name;
    const midyearS = Date.UTC(2060 + random.int(30), 6) / 1000;
    const parsed = parseZone(zone);
    const { atS, beforeS, afterS } = random.pick(
      (typeof parsed === 'string' ? null : transitionsAround(parsed, midyearS)) ?? [
        {
          atS: Date.UTC(2060, 0) / 1000,
          beforeS: 0,
          afterS: typeof parsed === 'string' ? 0 : parsed.standardS,
        },
      ],
    );
    const local = new Date(1000 * (atS + random.pick([beforeS, afterS]) + random.pick(NEAR)));
    const exact = [local.getUTCSeconds(), local.getUTCMinutes(), local.getUTCHours()];
    const time = exact.map((value) => (random.chance(0.75) ? value : this.#draw<string>(TIMES)));
    const date = Object.values(DATES).map((values) =>
      random.chance(0.4) ? '*' : this.#draw<string>(values),
    );
    const fields = [...time.slice(random.chance(0.2) ? 1 : 0), ...date];
    const line = random.chance(0.05) ? this.#draw<string>(MACROS) : fields.join(' ');
    return { line, zone, fromS: atS + random.pick(NEAR) };
  }

  /** The same JSON with a mistake that the client must report. */
  malformed(json: object): unknown {
    const name = this.#random.pick(Object.keys(json));
    const wrong = this.#random.pick(['', -1, 1.5, true, [1], ['a', 1], {}]);
    const mistakes = [
      { ...json, [name]: wrong },
      { ...json, [name]: wrong },
      { ...json, colour: 'red' },
    ];
    return this.#random.pick([...mistakes, this.#random.pick([null, 'text', [json], {}])]);
  }
}
