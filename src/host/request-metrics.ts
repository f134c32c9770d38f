/** Measures a node's responses to its clients, as far as its target's `requestsIn` identifies them. */
import type { NodeId } from '../core/node.ts';
import { LatencyHistogram, type Metric } from '../env/real/metrics.ts';
import type { MessageObserver } from '../env/real/real-env.ts';
import type { Target } from '../target/target.ts';

/** A node does not respond to every request, so the older of two generations of this size is dropped. */
const GENERATION_SIZE = 50_000;

export class RequestMetrics<M> implements MessageObserver<M> {
  readonly #target: Pick<Target<M>, 'requestsIn'>;
  readonly #nodes: ReadonlySet<NodeId>;
  readonly #latencies = new LatencyHistogram();
  #errorCount = 0;
  /** The arrival times of the pending requests, by client and id. */
  #arrivalsMs = new Map<string, number>();
  #olderArrivalsMs = new Map<string, number>();

  constructor(target: Pick<Target<M>, 'requestsIn'>, nodes: readonly NodeId[]) {
    this.#target = target;
    this.#nodes = new Set(nodes);
  }

  onReceive(from: NodeId, message: M, nowMs: number): void {
    for (const { id } of this.#requestsOf(from, message)) {
      if (this.#arrivalsMs.size === GENERATION_SIZE)
        [this.#olderArrivalsMs, this.#arrivalsMs] = [this.#arrivalsMs, new Map()];
      this.#arrivalsMs.set(`${from} ${id}`, nowMs);
    }
  }

  onSend(to: NodeId, message: M, nowMs: number): void {
    for (const { id, isError } of this.#requestsOf(to, message)) {
      const key = `${to} ${id}`;
      const arrivalMs = this.#arrivalsMs.get(key) ?? this.#olderArrivalsMs.get(key);
      if (arrivalMs === undefined) continue;
      this.#arrivalsMs.delete(key);
      this.#olderArrivalsMs.delete(key);
      this.#latencies.add((nowMs - arrivalMs) / 1000);
      if (isError) this.#errorCount++;
    }
  }

  metrics(): Metric[] {
    return [
      this.#latencies.metric(
        'faultline_request_duration_seconds',
        "time from the arrival of a client's request to its response, including the wait of a long poll",
      ),
      {
        name: 'faultline_request_errors_total',
        help: 'responses that reject a request, name another leader, or leave the outcome unknown',
        type: 'counter',
        samples: [{ value: this.#errorCount }],
      },
    ];
  }

  #requestsOf(other: NodeId, message: M): ReturnType<NonNullable<Target<M>['requestsIn']>> {
    if (this.#nodes.has(other)) return [];
    try {
      return this.#target.requestsIn?.(message) ?? [];
    } catch {
      // A packed body can be malformed. The program handles that, and a metric must not crash the node.
      return [];
    }
  }
}
