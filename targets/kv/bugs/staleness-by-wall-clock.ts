/** Staleness is computed as the difference between two nodes' wall clocks. */
import type { Bug } from '../../../src/index.ts';
import { BoundedStaleness } from '../eventual/bounded-staleness.ts';
import type { Heartbeat } from '../eventual/messages.ts';
import { Replica } from '../eventual/replica.ts';
import { Streams } from '../eventual/streams.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';

class WallClockStamps extends Streams {
  override stamp(): number {
    return Math.floor(this.core.env.now());
  }
}

class StalenessByWallClock extends BoundedStaleness {
  /** For each peer, its wall-clock time when this node last had all of its writes. */
  readonly #peerTimeMs = new Map<number, number>();

  override onHeartbeat(from: number, heartbeat: Heartbeat): void {
    super.onHeartbeat(from, heartbeat);
    if (this.streams.inbound[from]!.watermark >= heartbeat.latest)
      this.#peerTimeMs.set(from, heartbeat.stamp);
  }

  override freshMs(owner: number): number {
    const ageMs = this.core.env.now() - (this.#peerTimeMs.get(owner) ?? Number.NEGATIVE_INFINITY);
    return this.core.env.monotonic() - ageMs;
  }
}

const bug: Bug<Message> = {
  name: 'staleness-by-wall-clock',
  summary:
    'Staleness is measured across wall clocks, so a partitioned node with a slow clock serves stale ' +
    'data as fresh.',
  incident:
    'YugabyteDB, https://github.com/yugabyte/yugabyte-db/issues/24314 (2024): reads are stale when ' +
    'undetected clock skew between two nodes is too large.',
  caughtBy: 'staleness',
  seeds: 50,
  soak: { workload: 'staleness', nemesis: 'clock,partition' },
  program: (env) =>
    new KvNode(
      env,
      (part) => new Replica(part, { BoundedStaleness: StalenessByWallClock, Streams: WallClockStamps }),
    ),
};

export default bug;
