/**
 * Links between simulated machines. A link is one direction of a TCP-like connection: messages arrive in
 * order or not at all. Latency is keyed by link and time. A cut link either drops messages, or holds them and
 * delivers them after the heal, as TCP retransmission does; late messages find bugs that losses do not.
 */
import type { LinkShape } from '../core/cluster.ts';
import { NOTHING_SHAPED, type ShapeCounts } from '../core/faults/shape-counts.ts';
import { hashString, type Random } from '../core/random.ts';
import type { Conditions } from './conditions.ts';
import { type MessageOverride, NO_OVERRIDE } from './overrides.ts';
import type { Machine } from './process.ts';

/** A message in flight, with the size and digest of its encoding. */
export interface Envelope {
  readonly message: unknown;
  readonly digest: number;
  readonly bytes: number;
  /** Number of the turn in which it was sent. */
  readonly cause: number;
}

/**
 * A TCP segment or UDP datagram of a simulated Node program. Unlike a message, it is never held by a cut link
 * and may overtake other packets: its transport retransmits and orders it.
 */
export interface Packet {
  readonly digest: number;
  readonly bytes: number;
  /** When the previous packet of its connection arrives; 0 for a datagram. */
  readonly notBeforeNs: number;
  /** What observers see as `SentMessage.message`. */
  describe(): unknown;
  /** It carries nothing of the program's, like a bare TCP acknowledgement. */
  readonly isControl?: boolean;
  /** Its source and destination port. */
  readonly ports?: readonly number[];
  /** A fault of its connection makes it vanish. */
  readonly isDropped?: boolean;
}

const HELD_MAX = 256;
/** A message that would queue longer on a rate-limited link is dropped, as by a router with a full buffer. */
const QUEUE_NS_MAX = 1e9;
export const LOST = -1;

export class Link {
  readonly from: Machine;
  readonly to: Machine;
  readonly #random: Random;
  readonly #conditions: Conditions;
  #lastArrivalNs = 0;
  #holds = false;
  /** For all traffic. */
  cut = false;
  #cutPorts: number[] = [];
  /** Extra latency from the distance between the two ends. */
  distanceMs = 0;
  /** Set once a program has sent data over it. */
  hasCarriedData = false;
  /** Messages blocked since the link was cut. */
  stopped = 0;
  /** Messages held until the link is healed. */
  held: Envelope[] = [];
  #shape: LinkShape | null = null;
  #shapedPort: number | undefined;
  #counts = { ...NOTHING_SHAPED };
  /** When a rate-limited link finishes sending what is queued. */
  #freeAtNs = 0;

  constructor(from: Machine, to: Machine, world: { conditions: Conditions; random: Random }) {
    this.from = from;
    this.to = to;
    this.#conditions = world.conditions;
    this.#random = world.random;
  }

  /** Cuts the link; half of the cuts hold messages instead of dropping them. */
  sever(nowNs: number, port?: number): void {
    if (port !== undefined) this.#cutPorts.push(port);
    if (this.cut || port !== undefined) return;
    this.cut = true;
    this.#holds = (hashString(`${this.from.label}>${this.to.label}@${nowNs}`) & 1) === 1;
  }

  /** Heals the link and returns the held messages. */
  heal(): Envelope[] {
    const held = this.held;
    this.cut = false;
    this.#cutPorts = [];
    this.stopped = 0;
    this.held = [];
    return held;
  }

  /** Blocks a message. */
  stop(envelope: Envelope): void {
    this.stopped++;
    if (this.#holds && this.held.length < HELD_MAX) this.held.push(envelope);
  }

  /** Whether it is cut for a packet with these ports. */
  blocks(ports: Packet['ports']): boolean {
    return this.cut || this.#cutPorts.some((port) => ports?.includes(port));
  }

  shape(shape: LinkShape, port?: number): void {
    this.#shape = shape;
    this.#shapedPort = port;
  }

  #shapeFor(packet?: Packet): LinkShape | null {
    return this.#shapedPort === undefined || packet?.ports?.includes(this.#shapedPort) ? this.#shape : null;
  }

  unshape(): ShapeCounts {
    const counts = this.#counts;
    this.#shape = null;
    this.#counts = { ...NOTHING_SHAPED };
    this.#freeAtNs = 0;
    return counts;
  }

  /** The arrival time of a message sent now; LOST if the shape drops it. */
  arrivalNs(nowNs: number, bytes: number, override: MessageOverride = NO_OVERRIDE): number {
    const delayNs = this.#delayNs(nowNs, bytes, override, this.#shapeFor());
    if (delayNs === LOST) return LOST;
    this.#lastArrivalNs = Math.max(nowNs + delayNs, this.#lastArrivalNs);
    return this.#lastArrivalNs;
  }

  /** The arrival time of a packet sent now; LOST if the link is cut or its shape drops the packet. */
  packetArrivalNs(nowNs: number, packet: Packet, override: MessageOverride): number {
    if (this.blocks(packet.ports) && !override.isForced) {
      this.stopped++;
      return LOST;
    }
    const delayNs = this.#delayNs(nowNs, packet.bytes, override, this.#shapeFor(packet));
    return delayNs === LOST ? LOST : Math.max(nowNs + delayNs, packet.notBeforeNs);
  }

  #delayNs(
    nowNs: number,
    bytes: number,
    { isForced, lateMs }: MessageOverride,
    shape: LinkShape | null,
  ): number {
    const conditions = this.#conditions;
    const random = this.#random;
    let ms = lateMs + this.distanceMs + conditions.netBaseMs + random.exponential(conditions.netMeanMs);
    if (conditions.tailRatio > 0 && random.chance(conditions.tailRatio))
      ms += random.exponential(conditions.tailMs);
    if (shape !== null && !isForced) {
      const extraMs = this.#extraMs(shape, nowNs, bytes);
      if (extraMs === LOST) {
        this.#counts.lost++;
        return LOST;
      }
      if (extraMs > 0) this.#counts.delayed++;
      ms += extraMs;
    }
    return Math.ceil(ms * 1e6);
  }

  /** The extra delay of a message, in milliseconds. */
  #extraMs(
    { lossRatio, delayMs = 0, jitterMs = 0, bytesPerSecond }: LinkShape,
    nowNs: number,
    bytes: number,
  ) {
    const random = this.#random;
    if (lossRatio !== undefined && random.chance(lossRatio)) return LOST;
    const extraMs = delayMs + random.unit() * jitterMs;
    if (bytesPerSecond === undefined) return extraMs;
    const freeAtNs = Math.max(this.#freeAtNs, nowNs) + (bytes / bytesPerSecond) * 1e9;
    if (freeAtNs - nowNs > QUEUE_NS_MAX) return LOST;
    this.#freeAtNs = freeAtNs;
    return extraMs + (freeAtNs - nowNs) / 1e6;
  }

  /** Whether the shape duplicates this message. */
  doubles(packet?: Packet): boolean {
    const ratio = this.#shapeFor(packet)?.duplicateRatio;
    if (ratio === undefined || !this.#random.chance(ratio)) return false;
    this.#counts.doubled++;
    return true;
  }

  /** How long after the original a duplicate arrives. It does not hold up later messages. */
  duplicateDelayNs(): number {
    const delayMs = this.#shape?.duplicateDelayMs;
    return delayMs === undefined ? 0 : Math.ceil(this.#random.unit() * delayMs * 1e6);
  }
}
