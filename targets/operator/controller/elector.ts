/**
 * One operator acts at a time: it holds a lease, and renews it. Whoever wants to take over has watched the
 * lease for its whole duration by his own steady clock, without a change: what the time is does not matter,
 * and the time that stands in the lease is for people. An operator that was held up may still believe that it
 * leads, so each of its changes names the lease under which it is made: see `Fence`.
 */
import type { Env } from '../../../src/index.ts';
import { Informer } from '../api/informer.ts';
import { timeOf } from '../api/objects.ts';
import type { Answer, Api, Fence } from '../api/requests.ts';
import { KIND, type Lease } from '../databases.ts';

const LEASE = 'database-operator';
/** Of the lease's duration: when it is renewed, and when its holder gives up. */
const RENEW_RATIO = 1 / 4;
const HOLD_RATIO = 2 / 3;

export interface ElectorOptions {
  readonly env: Pick<Env<never>, 'now' | 'monotonic' | 'after'>;
  readonly api: Api;
  readonly namespace: string;
  /** Who wants to lead. */
  readonly id: string;
  readonly leaseMs: number;
  /** It leads, and did not a moment ago. */
  onElected(): void;
}

export class Elector {
  protected readonly options: ElectorOptions;
  /** The lease as it was last seen, and since when. */
  #seen = '';
  #seenMs = 0;
  #isAsking = false;
  /** The term in which this operator leads; 0: it never did. */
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

  /** To be called all the time. */
  beat(): void {
    const { env, leaseMs } = this.options;
    if (!this.#informer.isSynced || this.#isAsking) return;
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

  /** In this term: after a break nobody knows what is still on its way from the last one. */
  #holds({ spec }: Lease): boolean {
    return spec!.holderIdentity === this.options.id && spec!.leaseTransitions === this.#transitions;
  }

  /** `unchangedMs`: so long it has looked the same from here. */
  protected isFree({ spec }: Lease, unchangedMs: number): boolean {
    return unchangedMs >= this.options.leaseMs || spec!.holderIdentity === this.options.id;
  }

  #take(lease: Lease | undefined): void {
    this.#write(lease, (lease?.spec?.leaseTransitions ?? 0) + 1);
  }

  #write(lease: Lease | undefined, leaseTransitions: number): void {
    const { env, api, id, leaseMs, namespace, onElected } = this.options;
    const sentMs = env.monotonic();
    // Kubernetes insists on microseconds.
    const spec = { holderIdentity: id, leaseTransitions, renewTime: timeOf(env.now()).replace('Z', '000Z') };
    const metadata = lease?.metadata ?? { name: LEASE, namespace };
    const object = { apiVersion: 'coordination.k8s.io/v1', kind: KIND.lease, metadata, spec };
    const done = (answer: Answer) => {
      this.#isAsking = false;
      if (answer.kind !== 'object') {
        this.#informer.start();
        return;
      }
      const isNew = !this.isLeading || leaseTransitions !== this.#transitions;
      this.#informer.take({ type: 'MODIFIED', object: answer.object });
      this.#transitions = leaseTransitions;
      this.#renewedMs = sentMs;
      this.#heldUntilMs = sentMs + leaseMs * HOLD_RATIO;
      if (isNew) onElected();
    };
    this.#isAsking = true;
    if (lease === undefined) api.change({ kind: 'create', object }, done);
    else api.change({ kind: 'replace', object, part: 'spec' }, done);
  }
}
