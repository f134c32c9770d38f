/** The periods in which a node's process was not running, whatever ended it. */
import type { NodeId } from './node.ts';
import type { NodeEvent } from './node-event.ts';

export interface NodeOutage {
  readonly node: NodeId;
  readonly fromMs: number;
  /** Null if the node was still down at the end of the run. */
  readonly untilMs: number | null;
}

/** Collects outages from the starts and ends of processes. */
export class OutageLog {
  readonly #ended: NodeOutage[] = [];
  readonly #open = new Map<NodeId, NodeOutage>();

  add({ kind, node, timeNs }: NodeEvent): void {
    const open = this.#open.get(node);
    if (open === undefined && (kind === 'killed' || kind === 'exited')) {
      this.#open.set(node, { node, fromMs: timeNs / 1e6, untilMs: null });
    } else if (open !== undefined && kind === 'started') {
      this.#ended.push({ ...open, untilMs: timeNs / 1e6 });
      this.#open.delete(node);
    }
  }

  /** The outages that began before the run's end, in time order. Later ones only tear the run down. */
  before(endMs: number): NodeOutage[] {
    return [...this.#ended, ...this.#open.values()]
      .filter(({ fromMs }) => fromMs < endMs)
      .sort((a, b) => a.fromMs - b.fromMs);
  }
}
