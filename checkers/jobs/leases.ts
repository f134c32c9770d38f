/**
 * Cross-checks the leases in a ledger: a job has one lease at a time, and none before its dependencies have
 * succeeded; a tenant's highest-priority job starts first; no tenant ever exceeds its quota; and all usage is
 * charged to a tenant. Lease starts and ends share one sequence, so no clocks are involved.
 */
import type { Mismatch } from '../../src/index.ts';
import type { Findings } from '../lib/findings.ts';
import { inWords, outOfRange, unequal } from '../lib/mismatch.ts';
import type { LeaseRow, Ledger } from './ledger.ts';
import type { Quota, Requests } from './requests.ts';

export interface LeasesInput {
  readonly requests: Requests;
  readonly read: { readonly op: number; readonly ledger: Ledger };
  readonly findings: Findings;
}

/** `lease`: the one that breaks the rule. */
type Add = (
  type: string,
  lease: LeaseRow | undefined,
  message: string,
  mismatch: Mismatch,
  steps?: readonly string[],
) => void;

export function checkLeases({ requests, read, findings }: LeasesInput): void {
  const add: Add = (type, lease, message, mismatch, steps = []) =>
    findings.add(type, () => {
      const submit = lease && requests.submissions.get(lease.job)?.any;
      const ops = submit === undefined ? [read.op] : [submit, read.op].sort((a, b) => a - b);
      return {
        message,
        mismatch,
        steps,
        ops,
        ...(lease && { detail: { job: lease.job, token: lease.token } }),
      };
    });
  const leases = [...read.ledger.leases].sort((a, b) => a.token - b.token);
  overlaps(leases, add);
  order(leases, requests, add);
  priorities(leases, { ledger: read.ledger, requests }, add);
  quotas(leases, requests.quotas, add);
  accounts(read.ledger, add);
}

/** The number of a lease is that of the ledger's event with which it began. */
function describeLease({ job, token, node, until, ending }: LeaseRow): string {
  const end = until === null ? 'has not ended' : `ended as ${ending} at event ${until}`;
  return `Lease ${token}, of job ${job} on worker ${node}, began at event ${token} of the ledger and ${end}.`;
}

/** A job's next lease must not start before the previous one has ended. */
function overlaps(leases: readonly LeaseRow[], add: Add): void {
  const before = new Map<string, LeaseRow>();
  for (const lease of leases) {
    const other = before.get(lease.job);
    before.set(lease.job, lease);
    if (other === undefined || (other.until !== null && other.until < lease.token)) continue;
    const mismatch = inWords(
      `the leases of job ${lease.job}`,
      'one at a time',
      `lease ${other.token} on worker ${other.node} and lease ${lease.token} on worker ${lease.node} at once`,
    );
    add('two-leases', lease, `job ${lease.job} had two leases at a time`, mismatch, [
      describeLease(other),
      describeLease(lease),
    ]);
  }
}

function order(leases: readonly LeaseRow[], { submissions }: Requests, add: Add): void {
  const doneAt = new Map<string, number>();
  for (const { job, ending, until } of leases)
    if (ending === 'done') doneAt.set(job, Math.min(until!, doneAt.get(job) ?? Infinity));
  for (const lease of leases) {
    const after = submissions.get(lease.job)?.spec.after ?? [];
    const early = after.find((id) => !((doneAt.get(id) ?? Infinity) < lease.token));
    if (early === undefined) continue;
    const message = `job ${lease.job} started before its dependency ${early} had succeeded`;
    const since = doneAt.get(early);
    const other =
      since === undefined ? `Job ${early} never succeeded.` : `Job ${early} succeeded at event ${since}.`;
    const mismatch = {
      ...inWords(
        `the order of jobs ${early} and ${lease.job}, as the scheduler's own ledger records it`,
        `${early} succeeds, and only then ${lease.job} starts`,
        `${lease.job} started, and ${early} ${since === undefined ? 'never succeeded' : 'succeeded only later'}`,
      ),
      reason: `a client submitted ${lease.job} with a dependency on ${early}`,
    };
    add('dependency-ignored', lease, message, mismatch, [describeLease(lease), other]);
  }
}

interface Known {
  readonly ledger: Ledger;
  readonly requests: Requests;
}

/**
 * Of a tenant's runnable jobs, the highest-priority one must start first. Only jobs that are runnable from
 * admission until they start are checked: those with no dependencies and no cancellation.
 */
function priorities(leases: readonly LeaseRow[], { ledger, requests }: Known, add: Add): void {
  const specOf = (id: string) => requests.submissions.get(id)?.spec;
  const waitable = ledger.jobs.filter(
    ({ id }) => specOf(id)?.after.length === 0 && !requests.cancels.has(id),
  );
  const arrivals = waitable.sort((a, b) => a.number - b.number);
  /** Waiting jobs, by tenant and priority. */
  const waiting = new Map<string, Map<number, Set<string>>>();
  const started = new Set<string>();
  let next = 0;
  for (const lease of leases) {
    for (; next < arrivals.length && arrivals[next]!.number < lease.token; next++) {
      const { id, tenant, priority } = specOf(arrivals[next]!.id)!;
      if (started.has(id)) continue;
      const queues = waiting.get(tenant) ?? new Map<number, Set<string>>();
      waiting.set(tenant, queues);
      queues.set(priority, (queues.get(priority) ?? new Set()).add(id));
    }
    started.add(lease.job);
    const spec = specOf(lease.job);
    if (spec === undefined) continue;
    const queues = waiting.get(spec.tenant) ?? new Map<number, Set<string>>();
    queues.get(spec.priority)?.delete(spec.id);
    for (const [priority, ids] of queues) {
      const [passed] = ids;
      if (priority <= spec.priority || passed === undefined) continue;
      const message = `job ${spec.id} began before ${passed}, which has the same tenant and a higher priority`;
      const subject = `the priority of the job that got lease ${lease.token} while job ${passed} waited`;
      add('priority-ignored', lease, message, outOfRange(subject, { min: priority }, spec.priority), [
        describeLease(lease),
        `Job ${passed} had priority ${priority}.`,
      ]);
      ids.delete(passed);
      break;
    }
  }
}

/** Sums each tenant's allocation between consecutive lease starts and ends. */
function quotas(leases: readonly LeaseRow[], known: ReadonlyMap<string, Quota>, add: Add): void {
  const events = leases.flatMap((lease) => [
    { at: lease.token, sign: 1, lease },
    ...(lease.until === null ? [] : [{ at: lease.until, sign: -1, lease }]),
  ]);
  events.sort((a, b) => a.at - b.at);
  const used = new Map<string, { cpu: number; memory: number; slots: number }>();
  for (const { sign, lease } of events) {
    const { tenant, cpu, memory } = lease;
    const sum = used.get(tenant) ?? { cpu: 0, memory: 0, slots: 0 };
    used.set(tenant, sum);
    sum.cpu += sign * cpu;
    sum.memory += sign * memory;
    sum.slots += sign;
    const quota = known.get(tenant);
    if (sign < 0 || quota === undefined) continue;
    const over = (['cpu', 'memory', 'slots'] as const).find((part) => sum[part] > quota[part]);
    if (over === undefined) continue;
    const message = `tenant ${tenant} exceeded its ${over} quota of ${quota[over]}, using ${sum[over]}`;
    const mismatch = outOfRange(`the ${over} in use by tenant ${tenant}`, { max: quota[over] }, sum[over]);
    add('over-quota', lease, message, mismatch, [describeLease(lease)]);
  }
}

function accounts({ leases, charged }: Ledger, add: Add): void {
  const sums = new Map<string, { cpuMs: number; memoryMs: number }>();
  for (const { tenant, cpu, memory, ranMs } of leases) {
    const sum = sums.get(tenant) ?? { cpuMs: 0, memoryMs: 0 };
    sums.set(tenant, { cpuMs: sum.cpuMs + cpu * ranMs, memoryMs: sum.memoryMs + memory * ranMs });
  }
  for (const name of new Set([...sums.keys(), ...Object.keys(charged)])) {
    const sum = sums.get(name) ?? { cpuMs: 0, memoryMs: 0 };
    const charge = charged[name] ?? { cpuMs: 0, memoryMs: 0 };
    const wrong = (['cpuMs', 'memoryMs'] as const).find((part) => sum[part] !== charge[part]);
    if (wrong === undefined) continue;
    const message = `tenant ${name} was charged ${charge[wrong]} ${wrong}, but its jobs used ${sum[wrong]}`;
    add(
      'wrong-account',
      undefined,
      message,
      unequal(`the charge to tenant ${name}`, sum[wrong], charge[wrong], wrong),
    );
  }
}
