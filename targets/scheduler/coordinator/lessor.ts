/**
 * Lease expiry on the leader. A worker whose lease was not renewed for a full lease period has stopped by
 * itself. A new leader does not know which leases its predecessor renewed, so it grants every worker a full
 * period.
 */
import type { WorkerRecord } from '../state/records.ts';

/** Assumed bound on the relative drift between any two monotonic clocks. */
const CLOCK_DRIFT_RATIO = 0.1;

export interface LessorOptions {
  readonly leaseMs: number;
  monotonic(): number;
}

export class Lessor {
  readonly #options: LessorOptions;
  /** Time of the last renewal, by registration. */
  readonly #renewedMs = new Map<number, number>();
  /** Registrations whose expiry has been proposed. */
  readonly #expiring = new Set<number>();

  constructor(options: LessorOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#renewedMs.size + this.#expiring.size;
  }

  /** Called when this node loses leadership. */
  reset(): void {
    this.#renewedMs.clear();
    this.#expiring.clear();
  }

  /** Renews the lease. Returns false once its expiry has been proposed, since its jobs may be reassigned. */
  extend({ registration }: WorkerRecord): boolean {
    if (this.#expiring.has(registration)) return false;
    this.#renewedMs.set(registration, this.#options.monotonic());
    return true;
  }

  /** True after half a lease period without a heartbeat. New jobs should then go to other workers. */
  isSilent({ registration }: WorkerRecord): boolean {
    const renewedMs = this.#renewedMs.get(registration);
    return renewedMs !== undefined && this.#options.monotonic() - renewedMs > this.#options.leaseMs / 2;
  }

  protected hasRenewed({ registration }: WorkerRecord): boolean {
    return this.#renewedMs.has(registration);
  }

  /** Yields each worker whose lease has newly expired. */
  *overdue(workers: Iterable<WorkerRecord>): Generator<WorkerRecord> {
    const nowMs = this.#options.monotonic();
    for (const worker of workers) {
      const { registration } = worker;
      const renewedMs = this.#renewedMs.get(registration);
      if (renewedMs === undefined) this.#renewedMs.set(registration, nowMs);
      else if (nowMs - renewedMs > this.expiryMs() && !this.#expiring.has(registration)) {
        this.#expiring.add(registration);
        yield worker;
      }
    }
  }

  protected expiryMs(): number {
    return this.#options.leaseMs * (1 + 2 * CLOCK_DRIFT_RATIO);
  }
}
