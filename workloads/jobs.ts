/**
 * Jobs of three tenants for a scheduler: some wait for others, some fail once or always, some are cancelled,
 * some are submitted again, as a client does that got no answer. Quotas are small, so that they bind. One
 * worker is drained. At the end all jobs must have ended, and a ledger tells how.
 */
import { jobs as judge } from '../checkers/jobs/index.ts';
import {
  type Asked,
  askedThen,
  type Context,
  delay,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Invocation,
  limit,
  type Random,
  type Workload,
} from '../src/index.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

/** What each tenant may have at a time. */
const TENANTS = [
  { name: 'red', weight: 1, cpu: 3000, memory: 1024, slots: 4 },
  { name: 'green', weight: 2, cpu: 4000, memory: 512, slots: 5 },
  { name: 'blue', weight: 1, cpu: 2000, memory: 2048, slots: 3 },
] as const;
const ATTEMPTS = 3;
const PRIORITIES = 4;
const MS_MAX = 50;
/** One job of so many goes on for longer than leases do; every other of these is cancelled at once. */
const SLOW_EVERY = 40;
const SLOW_MS = 2000;

/** Part of the operations that are no new job, and what they are: a job is cancelled, a tenant defined … */
const OTHER_RATIO = 0.2;
const CANCEL_RATIO = 0.4;
const TENANT_RATIO = 0.15;
/** … or one is submitted again, which like a cancelled one is among so many of the latest. */
const LATEST_MAX = 20;

/** Quotas let no more through. */
const GAP_NS = 4e6;

/** The ledger is read once a second until all jobs have ended. */
const READ_GAP_NS = 1e9;
const READS_MAX = 60;

/** Asked for until it succeeds. A smaller cluster has no such worker, and none to spare. */
const DRAIN: Invocation = { f: 'drain', value: 5 };
const LEDGER: Invocation = { f: 'ledger', value: null };

function isSlow(number: number): boolean {
  return number % SLOW_EVERY === 7;
}

/** What job `number` is like: the same each time that it is submitted. */
function jobOf(number: number) {
  const waits = number % 6 === 5 ? [number - 1, number - 3] : [];
  const chained = number % 12 === 11 ? [number - 6] : [];
  return {
    id: `j${number}`,
    tenant: TENANTS[number % TENANTS.length]!.name,
    cpu: 250 * (1 + (number % 4)),
    memory: 64 * (1 + (number % 5)),
    priority: (number * 7) % PRIORITIES,
    after: [...waits, ...chained].map((other) => `j${other}`),
    attempts: ATTEMPTS,
    failing: number % 23 === 3 ? ATTEMPTS : number % 9 === 1 ? 1 : 0,
    ms: isSlow(number) ? SLOW_MS : (number * 11) % MS_MAX,
  };
}

class Load implements Generator {
  readonly #next: number;
  /** The job that was submitted last is to be cancelled. */
  readonly #cancels: boolean;
  readonly #isDrained: boolean;

  constructor(next: number, { cancels = false, isDrained = false } = {}) {
    this.#next = next;
    this.#cancels = cancels;
    this.#isDrained = isDrained;
  }

  op(context: Context): Asked {
    const [next, isDrained] = [this.#next, this.#isDrained];
    if (this.#cancels)
      return askedThen({ f: 'cancel', value: `j${next - 1}` }, context, new Load(next, { isDrained }));
    const isOther = next > 0 && context.random.chance(OTHER_RATIO);
    if (isOther) return askedThen(this.#other(context.random), context, this);
    const cancels = isSlow(next) && next % (2 * SLOW_EVERY) > SLOW_EVERY;
    return askedThen(
      { f: 'submit', value: jobOf(next) },
      context,
      new Load(next + 1, { cancels, isDrained }),
    );
  }

  #other(random: Random): Invocation {
    if (!this.#isDrained) return DRAIN;
    const number = this.#next - 1 - random.int(Math.min(this.#next, LATEST_MAX));
    if (random.chance(CANCEL_RATIO)) return { f: 'cancel', value: `j${number}` };
    if (random.chance(TENANT_RATIO)) return { f: 'tenant', value: random.pick(TENANTS) };
    return { f: 'submit', value: jobOf(number) };
  }

  update(_context: Context, { op }: GeneratorEvent): Generator {
    const isDrained = op.f === DRAIN.f && op.type === 'ok';
    return isDrained ? new Load(this.#next, { cancels: this.#cancels, isDrained }) : this;
  }
}

class UntilEnded implements Generator {
  op(context: Context): Asked {
    return askedThen(LEDGER, context, this);
  }

  update(_context: Context, { op }: GeneratorEvent): GeneratorLike {
    const isOver =
      op.f === 'ledger' && op.type === 'ok' && (op.value as { open?: number } | null)?.open === 0;
    return isOver ? null : this;
  }
}

const jobsWorkload: Workload = {
  name: 'jobs',
  summary: 'jobs of several tenants take effect once, in their order, within quotas',
  operations: [
    {
      f: 'tenant',
      takes: '{name, weight, cpu, memory, slots}: what it may have at a time, and its part of a full cluster',
      gives: 'the same',
      doc: 'Makes the tenant, or changes it.',
    },
    {
      f: 'submit',
      takes: '{id, tenant, cpu, memory, priority, after, attempts, failing, ms}',
      gives: 'the same',
      doc:
        'Takes in a job that runs for `ms` milliseconds, once those in `after` have succeeded; its first ' +
        '`failing` attempts fail. Where it is there already, succeeds. Fails with `precondition-failed` where ' +
        'the tenant is not there, or a job that it waits for is not or has ended in vain. Workers log `acts` ' +
        'with `job` and `token` when they work on it.',
    },
    {
      f: 'cancel',
      takes: 'the id of a job',
      gives: 'the same',
      doc: 'The job takes no effect any more. Fails with `precondition-failed` where it has ended otherwise.',
    },
    {
      f: 'drain',
      takes: 'the number of a worker, from 1 on',
      gives: 'the same',
      doc: 'The worker gets no more jobs; those that it has go on. Succeeds also where there is no such worker.',
    },
    {
      f: 'ledger',
      takes: 'null',
      gives: '{open, jobs: [{id, number, state}], leases: [{job, token, until, …}], charged}',
      doc:
        'What became of all jobs and leases; `open` have not ended. `checkers/jobs/ledger.ts` has all fields. ' +
        'Does not wait for anything.',
    },
  ],
  generator: () => [...TENANTS.map((value) => ({ f: 'tenant', value })), delay(GAP_NS, new Load(0))],
  finalGenerator: () => limit(READS_MAX, delay(READ_GAP_NS, new UntilEnded())),
  checkers: (options) => [judge(), ...usualCheckers(options)],
};

export default jobsWorkload;
