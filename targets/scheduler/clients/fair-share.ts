/**
 * Client for the `fair-share` workload: tenants without quotas, equal-sized jobs, and reads of their shares.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { type Rejections, RpcClient } from '../client/rpc-client.ts';
import type { Message } from '../messages.ts';
import type { JobSpec, TenantSpec } from '../state/records.ts';
import { UNLIMITED } from '../state/resources.ts';
import { completionOf } from './jobs.ts';

type Done = (completion: Completion) => void;

interface JobValue {
  readonly id: string;
  readonly tenant: string;
  readonly ms: number;
}

export class FairShareClient implements ClientProgram<Message> {
  readonly #rpc: RpcClient;

  constructor(env: Env<Message>, node: NodeId) {
    this.#rpc = new RpcClient(env, node);
  }

  invoke({ f, value }: Invocation, done: Done): void {
    const settle = (rejections: Rejections) => done(completionOf(rejections));
    if (f === 'submit') this.#rpc.command({ kind: 'submit', jobs: [jobOf(value as JobValue)] }, settle);
    else if (f === 'tenant') {
      const tenant = { ...(value as TenantSpec), quota: UNLIMITED, jobsMax: Number.MAX_SAFE_INTEGER };
      this.#rpc.command({ kind: 'tenant', tenant }, settle);
    } else if (f === 'shares') this.#read(done);
    else done({ type: 'fail', error: 'not-supported' });
  }

  #read(done: Done): void {
    this.#rpc.query({ kind: 'shares' }, (result) => {
      if (result?.kind === 'shares') done({ type: 'ok', value: result.shares });
      else done({ type: 'fail', error: 'unavailable' });
    });
  }

  onMessage(from: NodeId, message: Message): void {
    this.#rpc.onMessage(from, message);
  }

  close(): void {
    this.#rpc.close();
  }
}

function jobOf({ id, tenant, ms }: JobValue): JobSpec {
  const size = { cpu: 1000, memory: 128, slots: 1 };
  return { id, tenant, task: 'work', input: String(ms), size, priority: 0, after: [], attempts: 1 };
}
