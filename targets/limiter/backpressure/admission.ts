/**
 * Admission control for a system that can be overloaded. It admits what the system can serve in time and
 * sheds the rest immediately, lowest priority first. There is no queue: a rejected client can go elsewhere or
 * retry later.
 */
import { AimdLimit } from './aimd-limit.ts';

/** Priority 0 is the highest. Each lower level may use `SHARE_PER_PRIORITY` less of the limit. */
export const PRIORITIES = 3;
const SHARE_PER_PRIORITY = 0.25;
/** Fraction of the caller's timeout that a response may take. A slower response signals overload. */
const IN_TIME_RATIO = 0.5;
const BUSY_RATIO = 0.5;

/** After this multiple of the caller's timeout, a request is presumed lost and no longer in progress. */
const LOST_RATIO = 10;

interface Admitted {
  readonly sinceMs: number;
  readonly timeoutMs: number;
  /** Already reported to the limit as late. */
  isLate: boolean;
}

export class Admission {
  protected readonly limit = new AimdLimit();
  readonly #inFlight = new Map<number, Admitted>();
  #shed = 0;

  /** Returns whether the request is admitted. If it is, call `end` when it completes. */
  admit(
    id: number,
    { priority, timeoutMs }: { priority: number; timeoutMs: number },
    nowMs: number,
  ): boolean {
    const isAdmitted = this.#inFlight.size < this.limitFor(priority);
    if (isAdmitted) this.#inFlight.set(id, { sinceMs: nowMs, timeoutMs, isLate: false });
    else this.#shed++;
    return isAdmitted;
  }

  protected limitFor(priority: number): number {
    return this.limit.current * (1 - SHARE_PER_PRIORITY * Math.min(priority, PRIORITIES - 1));
  }

  /** Records the response to a request and frees its slot. */
  end(id: number, nowMs: number): void {
    const request = this.#inFlight.get(id);
    if (request === undefined) return;
    this.#reportLatency(request, nowMs);
    this.#inFlight.delete(id);
  }

  #reportLatency(request: Admitted, nowMs: number): void {
    if (request.isLate) return;
    const { sinceMs, timeoutMs } = request;
    const wasBusy = this.#inFlight.size >= BUSY_RATIO * this.limit.current;
    request.isLate = nowMs - sinceMs > IN_TIME_RATIO * timeoutMs;
    this.limit.onEnd({ sinceMs, nowMs, isLate: request.isLate, wasBusy });
  }

  /**
   * Timed-out requests still load the system, so they keep their slots until they are presumed lost. Returns
   * the ids of those.
   */
  expire(nowMs: number): readonly number[] {
    const lost: number[] = [];
    for (const [id, request] of this.#inFlight) {
      const ageMs = nowMs - request.sinceMs;
      if (ageMs > request.timeoutMs) this.#reportLatency(request, nowMs);
      if (this.isLost(ageMs / request.timeoutMs)) lost.push(id);
    }
    for (const id of lost) this.#inFlight.delete(id);
    return lost;
  }

  protected isLost(ageRatio: number): boolean {
    return ageRatio > LOST_RATIO;
  }

  get status(): { readonly admitted: number; readonly admissionLimit: number; readonly shed: number } {
    return {
      admitted: this.#inFlight.size,
      admissionLimit: Math.round(this.limit.current),
      shed: this.#shed,
    };
  }
}

/** Disables admission control: admits everything. */
export class NoAdmission extends Admission {
  protected override limitFor(): number {
    return Number.POSITIVE_INFINITY;
  }
}
