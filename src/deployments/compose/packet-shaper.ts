/**
 * Packet faults for arbitrary traffic. iptables loses and duplicates packets, and its counters are the proof.
 * Delay and jitter need netem. Without netem, a rate limit drops the excess instead of queueing it.
 *
 * Packets are dropped at the receiver: a drop at the sender is reported to the sending socket, unlike a loss.
 */
import type { LinkShape } from '../../core/cluster.ts';
import { NOTHING_SHAPED, type ShapeCounts, sumOfCounts } from '../../core/faults/shape-counts.ts';
import type { NodeId } from '../../core/node.ts';
import { Netem } from '../linux/agent/netem.ts';
import { runCommand } from '../linux/agent/run-command.ts';
import type { Peers, ShapeOutcome, ShapeRequest } from './sidecar-protocol.ts';

const IN = 'FAULTLINE-IN';
const OUT = 'FAULTLINE-OUT';
/** Names the netem queue. */
const HANDLE = 0xfa17;

export class PacketShaper {
  readonly #peers: Peers;
  readonly #incoming = new Map<NodeId, LinkShape>();
  readonly #outgoing = new Map<NodeId, LinkShape>();
  /** Its links are named by address, because a peer may have several. */
  #netem: Netem | null = null;
  #canDuplicate = false;
  #counts = NOTHING_SHAPED;
  /** hashlimit keeps the rate of a table for as long as its name is in use. */
  #tableCount = 0;

  constructor(peers: Peers) {
    this.#peers = peers;
  }

  async prepare(): Promise<void> {
    await restore([`-N ${IN}`, `-N ${OUT}`, `-A INPUT -j ${IN}`, `-A OUTPUT -j ${OUT}`]);
    this.#canDuplicate = await succeeds(restore([`-A ${OUT} -d 127.0.0.1 -j TEE --gateway 127.0.0.1`]));
    await restore([`-F ${OUT}`]);
    const hosts = new Map(
      Object.values(this.#peers).flatMap((all) => all.map((each) => [each, each] as const)),
    );
    const netem = new Netem({ hosts, port: HANDLE, shapesAllTraffic: true, willMake: () => {} });
    if (await succeeds(netem.prepare())) this.#netem = netem;
    else await netem.remove();
  }

  async shape({ from, to, shape }: ShapeRequest): Promise<ShapeOutcome> {
    for (const peer of from) this.#incoming.set(peer, shape);
    for (const peer of to) this.#outgoing.set(peer, shape);
    await this.#writeRules();
    const { lossRatio, duplicateRatio, ...queued } = shape;
    await this.#netem?.shape(
      to.flatMap((peer) => this.#peers[peer]!),
      queued,
    );
    const hasNetem = this.#netem !== null;
    const isDelayed = (shape.delayMs ?? shape.jitterMs) !== undefined;
    const isLimited = shape.bytesPerSecond !== undefined;
    const isDuplicated = duplicateRatio !== undefined;
    const isFiltered =
      lossRatio !== undefined || (isDuplicated && this.#canDuplicate) || (isLimited && !hasNetem);
    return {
      via: [...(isFiltered ? ['iptables'] : []), ...(hasNetem && (isDelayed || isLimited) ? ['netem'] : [])],
      unsupported: [
        ...(isDelayed && !hasNetem ? ['delay (the kernel has no netem)'] : []),
        ...(isDuplicated && !this.#canDuplicate ? ['duplication (the kernel has no xt_TEE)'] : []),
      ],
    };
  }

  async unshape(): Promise<ShapeCounts> {
    if (this.#incoming.size + this.#outgoing.size === 0) return NOTHING_SHAPED;
    this.#incoming.clear();
    this.#outgoing.clear();
    await this.#writeRules();
    const counts = this.#counts;
    this.#counts = NOTHING_SHAPED;
    return sumOfCounts([counts, (await this.#netem?.unshape()) ?? NOTHING_SHAPED]);
  }

  /** Replaces all rules, after adding up the counters of the old ones. */
  async #writeRules(): Promise<void> {
    const listing = await runCommand(['iptables', '-w', '10', '-t', 'mangle', '-L', '-v', '-x', '-n']);
    const counted = { delayed: 0, lost: packets(listing, 'DROP'), doubled: packets(listing, 'TEE') };
    this.#counts = sumOfCounts([this.#counts, counted]);
    const rules = [`-F ${IN}`, `-F ${OUT}`];
    for (const [peer, { lossRatio, bytesPerSecond }] of this.#incoming)
      for (const address of this.#peers[peer]!) {
        if (lossRatio !== undefined) rules.push(`-A ${IN} -s ${address} ${randomly(lossRatio)} -j DROP`);
        if (bytesPerSecond !== undefined && this.#netem === null)
          rules.push(`-A ${IN} -s ${address} ${this.#above(bytesPerSecond)} -j DROP`);
      }
    for (const [peer, { duplicateRatio }] of this.#outgoing)
      if (duplicateRatio !== undefined && this.#canDuplicate)
        for (const address of this.#peers[peer]!)
          rules.push(`-A ${OUT} -d ${address} ${randomly(duplicateRatio)} -j TEE --gateway ${address}`);
    await restore(rules);
  }

  #above(bytesPerSecond: number): string {
    const rate = `${Math.max(1, Math.round(bytesPerSecond / 1024))}kb/s`;
    return `-m hashlimit --hashlimit-above ${rate} --hashlimit-name rate${this.#tableCount++}`;
  }
}

function randomly(ratio: number): string {
  return `-m statistic --mode random --probability ${ratio.toFixed(6)}`;
}

function restore(rules: readonly string[]): Promise<string> {
  const input = `*mangle\n${rules.join('\n')}\nCOMMIT\n`;
  return runCommand(['iptables-restore', '-w', '10', '--noflush'], { input });
}

/** Each rule is listed as `PACKETS BYTES TARGET …`. */
function packets(listing: string, target: string): number {
  const rules = listing.split('\n').map((line) => line.trim().split(/\s+/));
  return rules.reduce((sum, [count, , own]) => (own === target ? sum + Number(count) : sum), 0);
}

function succeeds(attempt: Promise<unknown>): Promise<boolean> {
  return attempt.then(
    () => true,
    () => false,
  );
}
