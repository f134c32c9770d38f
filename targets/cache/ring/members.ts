/**
 * Gossip-based failure detection (van Renesse, Minsky and Hayden, "A gossip-style failure detection service",
 * Middleware 1998). Each member increments a heartbeat counter and gossips the highest counters that it
 * knows. A member whose counter stops increasing is considered down. A cache that cannot reach its stores
 * stops incrementing.
 */
import { type Codec, wire } from '../../../src/index.ts';

const { record, uint } = wire;

export interface MemberInfo {
  /** The cache's index in `env.nodes`. */
  readonly node: number;
  /** The incarnation, which increases after a restart. */
  readonly incarnation: number;
  readonly heartbeat: number;
}

export const memberInfo: Codec<MemberInfo> = record({ node: uint, incarnation: uint, heartbeat: uint });

/** A member whose counter has not increased for this long is down. */
const FAILURE_TIMEOUT_MS = 1000;

interface Known {
  info: MemberInfo;
  /** When its counter last increased. */
  lastIncreaseMs: number;
}

export class Members {
  readonly #self: number;
  readonly #known: Map<number, Known>;

  /** All members are initially considered alive. */
  constructor(me: number, caches: readonly number[]) {
    this.#self = me;
    this.#known = new Map(
      caches.map((node) => [node, { info: { node, incarnation: 0, heartbeat: 0 }, lastIncreaseMs: 0 }]),
    );
  }

  /** Increments this cache's heartbeat counter. */
  heartbeat(nowMs: number): void {
    const own = this.#known.get(this.#self)!;
    own.info = { ...own.info, heartbeat: own.info.heartbeat + 1 };
    own.lastIncreaseMs = nowMs;
  }

  /** Merges a peer's view. */
  merge(infos: readonly MemberInfo[], nowMs: number): void {
    for (const info of infos) {
      const known = this.#known.get(info.node);
      if (known === undefined || !isNewer(info, known.info)) continue;
      // Peers still have an earlier incarnation of this cache, so supersede it.
      if (info.node === this.#self) known.info = { ...info, incarnation: info.incarnation + 1, heartbeat: 0 };
      else {
        known.info = info;
        known.lastIncreaseMs = nowMs;
      }
    }
  }

  infos(): MemberInfo[] {
    return [...this.#known.values()].map(({ info }) => info);
  }

  /** The live members, in ascending order. */
  alive(nowMs: number): number[] {
    return [...this.#known]
      .filter(([, { lastIncreaseMs }]) => nowMs - lastIncreaseMs <= FAILURE_TIMEOUT_MS)
      .map(([node]) => node);
  }
}

function isNewer(a: MemberInfo, b: MemberInfo): boolean {
  return a.incarnation > b.incarnation || (a.incarnation === b.incarnation && a.heartbeat > b.heartbeat);
}
