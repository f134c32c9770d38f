/** The complete replica: dispatches each message to the layer that handles it. */
import type { NodeId } from '../../../src/index.ts';
import type { PeerItem } from '../messages.ts';
import { Serving } from './requests.ts';

export class Replica extends Serving {
  onPeerItems(from: NodeId, items: readonly PeerItem[]): void {
    const peer = this.env.nodes.indexOf(from);
    if (!this.isRunning || peer < 0) return;
    for (const item of items) this.#onItem(peer, item);
  }

  #onItem(from: number, item: PeerItem): void {
    switch (item.kind) {
      case 'batch':
        this.onBatch(from, item);
        return;
      case 'heartbeat':
        this.onPeerBeat(from, item);
        return;
      case 'pull':
        this.onPull(from, item);
        return;
      case 'truncated':
        this.onGone(from);
        return;
      case 'compare':
        this.onCompare(from, item);
        return;
      case 'part':
        this.onPart(from, item);
        return;
      case 'more':
        this.onMore(from, item);
        return;
    }
  }

  role(): string {
    return this.standingName;
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { size, entries } = this.store;
    const historyBytes = this.histories.reduce((sum, { bytes }) => sum + bytes, 0);
    const missing = this.seen.map((seq, origin) =>
      Math.max(0, ...this.known.map((has) => (has[origin] ?? 0) - seq)),
    );
    return {
      running: this.isRunning,
      serving: this.isServing,
      objects: size,
      entries,
      updates: this.seen[this.me]!,
      missingUpdates: missing.reduce((sum, count) => sum + count, 0),
      historyBytes,
      tombstones: this.store.tombstones.size + this.early.size,
      clockTooFarAheadMs: this.clock.tooFarAheadMs,
    };
  }
}
