/**
 * Maelstrom's network model, for real processes and the simulator alike: every message draws its own delay,
 * so messages overtake each other, and a partition drops them. Clients are never delayed, and neither clients
 * nor services are affected by faults.
 */
import type { Effect, Link, LinkShape, NetFaults } from '../../core/cluster.ts';
import { NOTHING_SHAPED } from '../../core/faults/shape-counts.ts';
import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import type { Settings } from '../../core/setting.ts';
import { isClient } from '../../target/maelstrom/message.ts';
import { FaultProof } from './fault-proof.ts';

export const DROPPED = -1;
/** A message that would queue longer on a rate-limited link is dropped. */
const QUEUE_MS_MAX = 1000;

/** A message that is about to be sent. */
export interface Transmission extends Link {
  readonly bytes: number;
  readonly nowMs: number;
  /** A counterfactual exempts it from faults. */
  readonly isForced?: boolean;
}

interface Shaping {
  readonly shape: LinkShape;
  /** When a rate-limited link finishes sending what is queued. */
  freeAtMs: number;
}

function keyOf({ from, to }: Link): string {
  return `${from}>${to}`;
}

export class Network implements NetFaults {
  readonly #nodes: ReadonlySet<NodeId>;
  readonly #settings: Settings;
  readonly #cut = new Set<string>();
  readonly #shaped = new Map<string, Shaping>();
  readonly #proofs = { partition: new FaultProof(), packet: new FaultProof() };
  #isSilent = true;
  #stopped = 0;
  #counts = { ...NOTHING_SHAPED };

  constructor(nodes: readonly NodeId[], settings: Settings) {
    this.#nodes = new Set(nodes);
    this.#settings = settings;
  }

  /** The delay in milliseconds, or `DROPPED`. */
  delayMs(transmission: Transmission, random: Random): number {
    if (isClient(transmission.from) || isClient(transmission.to)) return 0;
    const latencyMs = this.#latencyMs(random);
    if (!this.#isBetweenNodes(transmission)) return latencyMs;
    this.#isSilent = false;
    if (transmission.isForced === true) return latencyMs;
    if (this.#cut.size > 0 && this.#cut.has(keyOf(transmission))) {
      this.#stopped++;
      return DROPPED;
    }
    if (happens(this.#settings.loss, random)) return DROPPED;
    const shaping = this.#shapingOf(transmission);
    const extraMs = shaping === undefined ? 0 : shapedMs(shaping, transmission, random);
    if (extraMs === DROPPED) this.#counts.lost++;
    else if (extraMs > 0) this.#counts.delayed++;
    return extraMs === DROPPED ? DROPPED : latencyMs + extraMs;
  }

  /** Whether a message that is not dropped is delivered twice. */
  duplicates(link: Link, random: Random): boolean {
    if (!this.#isBetweenNodes(link)) return false;
    if (!happens(this.#shapingOf(link)?.shape.duplicateRatio, random))
      return happens(this.#settings.duplication, random);
    this.#counts.doubled++;
    return true;
  }

  cut(links: readonly Link[]): Effect {
    for (const link of links) this.#cut.add(keyOf(link));
    return this.#proofs.partition.begin(links.length);
  }

  heal(): Effect {
    const messagesStopped = this.#stopped;
    this.#cut.clear();
    this.#stopped = 0;
    return {
      count: this.#proofs.partition.end(messagesStopped, this.#isSilent),
      evidence: { messagesStopped },
    };
  }

  /** @deprecated Use `heal`. */
  mend(): Effect {
    return this.heal();
  }

  shape(links: readonly Link[], shape: LinkShape): Effect {
    for (const link of links) this.#shaped.set(keyOf(link), { shape, freeAtMs: 0 });
    return this.#proofs.packet.begin(links.length);
  }

  unshape(): Effect {
    const counts = this.#counts;
    this.#shaped.clear();
    this.#counts = { ...NOTHING_SHAPED };
    const affected = counts.delayed + counts.lost + counts.doubled;
    return { count: this.#proofs.packet.end(affected, this.#isSilent), evidence: counts };
  }

  /** The nemeses that were credited for silent nodes, which later did send each other messages. */
  get untested(): readonly string[] {
    if (this.#isSilent) return [];
    return Object.entries(this.#proofs).flatMap(([name, proof]) => (proof.restsOnSilence ? [name] : []));
  }

  #latencyMs(random: Random): number {
    const meanMs = Number(this.#settings.latency);
    const distribution = this.#settings['latency-dist'];
    if (distribution === 'uniform') return 2 * meanMs * random.unit();
    return distribution === 'exponential' ? random.exponential(meanMs) : meanMs;
  }

  #isBetweenNodes({ from, to }: Link): boolean {
    return from !== to && this.#nodes.has(from) && this.#nodes.has(to);
  }

  #shapingOf(link: Link): Shaping | undefined {
    return this.#shaped.size === 0 ? undefined : this.#shaped.get(keyOf(link));
  }
}

function happens(ratio: unknown, random: Random): boolean {
  return typeof ratio === 'number' && ratio > 0 && random.chance(ratio);
}

function shapedMs(shaping: Shaping, { bytes, nowMs }: Transmission, random: Random): number {
  const { lossRatio, delayMs = 0, jitterMs = 0, bytesPerSecond } = shaping.shape;
  if (happens(lossRatio, random)) return DROPPED;
  const extraMs = delayMs + random.unit() * jitterMs;
  if (bytesPerSecond === undefined) return extraMs;
  const freeAtMs = Math.max(shaping.freeAtMs, nowMs) + (1000 * bytes) / bytesPerSecond;
  if (freeAtMs - nowMs > QUEUE_MS_MAX) return DROPPED;
  shaping.freeAtMs = freeAtMs;
  return extraMs + freeAtMs - nowMs;
}
