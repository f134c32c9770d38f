/**
 * Leader election with a Lease, which the leader keeps renewing. A candidate takes over only after seeing the
 * lease unchanged for its full duration on its own monotonic clock, so clock skew is irrelevant and
 * `renewTime` is only informational. A paused operator may still believe that it leads, so each write carries
 * a fencing token: see `Fence`.
 */
import type { Env } from '../../../src/index.ts';
import { Informer } from '../api/informer.ts';
import { timeOf } from '../api/objects.ts';
import type { Api, ApiResponse, Fence } from '../api/requests.ts';
import { KIND, type Lease } from '../databases.ts';

const LEASE = 'database-operator';
/** The renewal interval and the renewal deadline, as fractions of the lease duration. */
const RENEW_RATIO = 1 / 4;
const HOLD_RATIO = 2 / 3;

export interface ElectorOptions {
  readonly env: Pick<Env<never>, 'now' | 'monotonic' | 'after'>;
  readonly api: Api;
  readonly namespace: string;
  /** This candidate's identity. */
  readonly id: string;
  readonly leaseMs: number;
  /** Called on becoming leader. */
  onElected(): void;
}

export class Elector {
  protected readonly options: ElectorOptions;
  /** The last observed resource version of the lease, and when it was first seen. */
  #seen = '';
  #seenMs = 0;
  #isWriting = false;
  /** This operator's latest term as leader, or 0 if it has never led. */
  #transitions = 0;
  #heldUntilMs = 0;
  #renewedMs = 0;
  readonly #informer: Informer;

  constructor(options: ElectorOptions) {
    this.options = options;
    this.#informer = new Informer({ ...options, kinds: [KIND.lease], onChange: () => {} });
  }

  start(): void {
    this.#informer.start();
  }

  get isLeading(): boolean {
    return this.options.env.monotonic() < this.#heldUntilMs;
  }

  get fence(): Fence | null {
    return { lease: LEASE, holder: this.options.id, transitions: this.#transitions };
  }

  /** Must be called periodically. */
  tick(): void {
    const { env, leaseMs } = this.options;
    if (!this.#informer.isSynced || this.#isWriting) return;
    const lease = this.#informer.get<Lease>(KIND.lease, LEASE);
    const nowMs = env.monotonic();
    const version = lease?.metadata.resourceVersion ?? 'none';
    if (version !== this.#seen) {
      this.#seen = version;
      this.#seenMs = nowMs;
    }
    if (lease === undefined) this.#take(undefined);
    else if (this.isLeading && this.#holds(lease)) {
      if (nowMs - this.#renewedMs >= leaseMs * RENEW_RATIO) this.#write(lease, this.#transitions);
    } else if (this.isFree(lease, nowMs - this.#seenMs)) this.#take(lease);
  }

  /** The term must match too: after a lapse, writes from the previous term may still be in flight. */
  #holds({ spec }: Lease): boolean {
    return spec!.holderIdentity === this.options.id && spec!.leaseTransitions === this.#transitions;
  }

  /** `unchangedMs` is how long this candidate has seen the lease unchanged. */
  protected isFree({ spec }: Lease, unchangedMs: number): boolean {
    return unchangedMs >= this.options.leaseMs || spec!.holderIdentity === this.options.id;
  }

  #take(lease: Lease | undefined): void {
    this.#write(lease, (lease?.spec?.leaseTransitions ?? 0) + 1);
  }

  #write(lease: Lease | undefined, leaseTransitions: number): void {
    const { env, api, id, leaseMs, namespace, onElected } = this.options;
    const sentMs = env.monotonic();
    // Kubernetes requires microsecond precision.
    const spec = { holderIdentity: id, leaseTransitions, renewTime: timeOf(env.now()).replace('Z', '000Z') };
    const metadata = lease?.metadata ?? { name: LEASE, namespace };
    const object = { apiVersion: 'coordination.k8s.io/v1', kind: KIND.lease, metadata, spec };
    const done = (result: ApiResponse) => {
      this.#isWriting = false;
      if (result.kind !== 'object') {
        this.#informer.start();
        return;
      }
      const isNew = !this.isLeading || leaseTransitions !== this.#transitions;
      this.#informer.take({ type: 'MODIFIED', object: result.object });
      this.#transitions = leaseTransitions;
      this.#renewedMs = sentMs;
      this.#heldUntilMs = sentMs + leaseMs * HOLD_RATIO;
      if (isNew) onElected();
    };
    this.#isWriting = true;
    if (lease === undefined) api.change({ kind: 'create', object }, done);
    else api.change({ kind: 'replace', object, part: 'spec' }, done);
  }
}
