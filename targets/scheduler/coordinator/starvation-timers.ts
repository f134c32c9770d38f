/** Tracks how long each tenant has waited for its fair share, and triggers preemption after a timeout. */
export class StarvationTimers {
  readonly #timeoutMs: number;
  /** Per tenant: when it became blocked, or when it last triggered preemption. */
  #sinceMs = new Map<string, number>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#sinceMs.size;
  }

  /** Called when this node loses leadership. */
  reset(): void {
    this.#sinceMs.clear();
  }

  /** Returns the blocked tenants whose timeout has expired, and restarts their timeouts. */
  overdue(blocked: readonly string[], nowMs: number): readonly string[] {
    const sinceMs = new Map(blocked.map((name) => [name, this.#sinceMs.get(name) ?? nowMs]));
    this.#sinceMs = sinceMs;
    const overdue = blocked.filter((name) => nowMs - sinceMs.get(name)! >= this.#timeoutMs);
    for (const name of overdue) sinceMs.set(name, nowMs);
    return overdue;
  }
}
