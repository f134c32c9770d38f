/** Client for the `jobs` workload: jobs of several tenants, and the ledger of their outcomes. */
import {
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
  unreachable,
} from '../../../src/index.ts';
import { type Rejections, RpcClient } from '../client/rpc-client.ts';
import type { Message } from '../messages.ts';
import type { JobSpec, Lease, LedgerEntry } from '../state/records.ts';
import { type Ledger, readLedger } from './ledger.ts';

type Done = (completion: Completion) => void;

/** The values of the workload's operations. */
interface TenantValue {
  readonly name: string;
  readonly weight: number;
  readonly cpu: number;
  readonly memory: number;
  readonly slots: number;
}

interface JobValue extends Omit<JobSpec, 'task' | 'input' | 'size'> {
  readonly cpu: number;
  readonly memory: number;
  readonly failing: number;
  readonly ms: number;
}

export class JobsClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #rpc: RpcClient;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#rpc = new RpcClient(env, node);
  }

  invoke({ f, value }: Invocation, done: Done): void {
    const settle = (rejections: Rejections) => done(completionOf(rejections));
    if (f === 'submit') this.#rpc.command({ kind: 'submit', jobs: [jobOf(value as JobValue)] }, settle);
    else if (f === 'cancel') this.#rpc.command({ kind: 'cancel', job: value as string }, settle);
    else if (f === 'tenant') this.#define(value as TenantValue, done);
    else if (f === 'drain')
      this.#rpc.command({ kind: 'drain', node: value as number, isDraining: true }, settle);
    else if (f === 'ledger') readLedger({ env: this.#env, rpc: this.#rpc }, ledgerOf, done);
    else done({ type: 'fail', error: 'not-supported' });
  }

  #define({ name, weight, ...quota }: TenantValue, done: Done): void {
    const tenant = { name, weight, quota, jobsMax: Number.MAX_SAFE_INTEGER };
    this.#rpc.command({ kind: 'tenant', tenant }, (rejections) => done(completionOfValid(rejections)));
  }

  onMessage(from: NodeId, message: Message): void {
    this.#rpc.onMessage(from, message);
  }

  close(): void {
    this.#rpc.close();
  }
}

/** The completion of a single-item request. */
export function completionOf(rejections: Rejections): Completion {
  if (rejections === null) return { type: 'info', error: 'session-expired' };
  return rejections[0] === '' ? { type: 'ok' } : { type: 'fail', error: 'precondition-failed' };
}

/** The same for a request that is valid in every state. A checker would accept its rejection. */
export function completionOfValid(rejections: Rejections): Completion {
  if (rejections?.[0]) unreachable('a valid request is rejected', { reason: rejections[0] });
  return completionOf(rejections);
}

function jobOf({ id, tenant, cpu, memory, priority, after, attempts, failing, ms }: JobValue): JobSpec {
  const size = { cpu, memory, slots: 1 };
  return { id, tenant, priority, after, attempts, size, task: 'witnessed', input: `${ms} ${failing}` };
}

function ledgerOf({ open, jobs, leases, entries, tenants }: Ledger) {
  const charged = tenants.map(({ name, cpuMs, memoryMs }) => [name, { cpuMs, memoryMs }]);
  const rows = [...entries.map(endedRow), ...leases.map(openRow)];
  return { open, jobs, leases: rows, charged: Object.fromEntries(charged) };
}

function endedRow({ job, tenant, node, token, number: until, ending, size, ranMs }: LedgerEntry) {
  return { job, tenant, node, token, until, ending, cpu: size.cpu, memory: size.memory, ranMs };
}

function openRow({ job, tenant, node, token, size }: Lease) {
  const { cpu, memory } = size;
  return { job, tenant, node, token, until: null, ending: null, cpu, memory, ranMs: 0 };
}
