/** A simulated link that follows Maelstrom's network model instead of TCP's. */
import type { Random } from '../../core/random.ts';
import { DROPPED, type Network } from '../../runtimes/maelstrom/network.ts';
import { Link, LOST } from '../../sim/network.ts';
import { type MessageOverride, NO_OVERRIDE } from '../../sim/overrides.ts';
import type { Machine } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';

/** The time in pipes and in the router: a minimum, and the mean of a random addition. */
const OVERHEAD_MS = 0.1;

export class UnorderedLink extends Link {
  readonly #network: Network;
  readonly #random: Random;

  constructor(from: Machine, to: Machine, world: SimWorld, network: Network) {
    const random = world.noise(`link ${from.label}>${to.label}`);
    super(from, to, { conditions: world.conditions, random });
    this.#network = network;
    this.#random = random;
  }

  override arrivalNs(
    nowNs: number,
    bytes: number,
    { isForced, lateMs }: MessageOverride = NO_OVERRIDE,
  ): number {
    const transmission = { from: this.from.id, to: this.to.id, bytes, nowMs: nowNs / 1e6, isForced };
    const delayMs = this.#network.delayMs(transmission, this.#random);
    if (delayMs === DROPPED) return LOST;
    return nowNs + Math.ceil(1e6 * (delayMs + lateMs + OVERHEAD_MS + this.#random.exponential(OVERHEAD_MS)));
  }

  override doubles(): boolean {
    return this.#network.duplicates({ from: this.from.id, to: this.to.id }, this.#random);
  }
}
