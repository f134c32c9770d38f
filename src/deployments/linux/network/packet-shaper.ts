/**
 * Packet faults for arbitrary traffic. iptables loses and duplicates packets. netem delays those of a whole
 * link between nodes; without netem, and for one port or the clients, they wait in the agent.
 *
 * Between nodes, the sender delays packets and the receiver loses them: a drop at the sender is reported to
 * the sending socket, unlike a loss. Between pods, the end that has accepted a TCP connection shapes both of
 * its directions, because the other end may see only a Service's address. The receiver shapes other packets.
 */
import { CLIENTS, type LinkShape } from '../../../core/cluster.ts';
import { messageOf } from '../../../core/errors.ts';
import { NOTHING_SHAPED, type ShapeCounts, sumOfCounts } from '../../../core/faults/shape-counts.ts';
import { Netem } from '../agent/netem.ts';
import { PacketQueue, type QueuedPacket, SKIP_OWN_PACKETS } from './packet-queue.ts';
import { TCP } from './packets.ts';
import type { Flow, ShapeOutcome, ShapeRequest } from './protocol.ts';
import { NO_RULES, type RuleOwner, RuleSet, type Rules } from './rule-set.ts';
import { SlowLink } from './slow-link.ts';
import { type FlowRule, PEER_ADDRESS, type Traffic } from './traffic.ts';

/** A raw socket does not fragment. The kernel has already segmented TCP. */
const UNFRAGMENTED_BYTES_MAX = 1280;

/** In a pod, these rules skip the packets that the other end shapes. */
const OF_OTHER_END: Rules = {
  in: ['-p tcp -m conntrack --ctdir REPLY -j RETURN'],
  out: ['! -p tcp -j RETURN', '-m conntrack --ctdir ORIGINAL -j RETURN'],
};
/** The copy of an incoming packet arrives through the loopback interface. */
const LOOPBACK = '127.0.0.1';

interface Shaped {
  readonly flow: Flow;
  /** The rules that lose and duplicate its packets. */
  readonly actions: readonly string[];
  /** Set if the agent delays its packets. */
  readonly link: SlowLink | undefined;
}

/** Collects a `ShapeOutcome`. */
type Outcome = Record<keyof ShapeOutcome, string[]>;

export class PacketShaper {
  readonly #traffic: Traffic;
  readonly #owner: RuleOwner;
  readonly #rules: RuleSet;
  readonly #queue: PacketQueue;
  /** The latest first, which takes precedence where flows overlap. */
  #shaped: Shaped[] = [];
  /** Its links are named by address, because a peer may have several. */
  #netem: Netem | undefined;
  /** Each resolves to the reason why the mechanism is not available, if it is not. */
  #queueProbe: Promise<string | undefined> | undefined;
  #duplicationProbe: Promise<string | undefined> | undefined;
  #counts = { ...NOTHING_SHAPED };

  constructor(traffic: Traffic, owner: RuleOwner) {
    this.#traffic = traffic;
    this.#owner = owner;
    this.#rules = new RuleSet('shape', owner);
    this.#queue = new PacketQueue(owner.id, (packet) => this.#delay(packet));
  }

  /** Fails if the machine has no iptables. Sets up netem if it has that. */
  async prepare(): Promise<void> {
    await this.#rules.probe({ in: [`${randomly(1)} -j DROP`], out: [] });
    const { peers, sparedPorts, isPod } = this.#traffic;
    // netem delays only at the sender, and only for fixed addresses.
    if (isPod) return;
    const hosts = new Map(Object.values(peers).flatMap((all) => all.map((each) => [each, each] as const)));
    const { id: port, willMake } = this.#owner;
    const netem = new Netem({ hosts, port, shapesAllTraffic: true, sparedPorts, willMake });
    if ((await failureOf(netem.prepare())) === undefined) this.#netem = netem;
    else await netem.remove();
  }

  async shape({ flows, shape }: ShapeRequest): Promise<ShapeOutcome> {
    const outcome: Outcome = { via: [], unsupported: [] };
    await this.#count();
    // A probe replaces the rules, which have just been counted and are written below.
    for (const flow of flows) {
      const link = await this.#slowDown(flow, shape, outcome);
      const actions = await this.#actionsFor(flow, shape, outcome);
      const replaced = this.#shaped.find((each) => isSame(each.flow, flow));
      replaced?.link?.flush();
      this.#shaped = [{ flow, actions, link }, ...this.#shaped.filter((each) => each !== replaced)];
    }
    await this.#writeRules();
    return outcome;
  }

  /** Applies the shapes to the current peers. */
  async refresh(): Promise<void> {
    if (this.#shaped.length === 0) return;
    await this.#count();
    await this.#writeRules();
  }

  #writeRules(): Promise<void> {
    const filtered = this.#shaped.flatMap(({ flow, actions }) => actions.map((action) => ({ flow, action })));
    const queued = this.#shaped.flatMap(({ flow, link }): FlowRule[] =>
      link === undefined ? [] : [{ flow, action: this.#queue.action }],
    );
    const rules = this.#traffic.rules([...filtered, ...queued]);
    // A delayed packet is sent again, and passes these rules a second time.
    const skipsOwn = queued.length > 0 && rules.out.length > 0;
    const skipped = this.#traffic.isPod ? OF_OTHER_END : NO_RULES;
    return this.#rules.replace({
      in: [...skipped.in, ...rules.in],
      out: [...(skipsOwn ? [SKIP_OWN_PACKETS] : []), ...skipped.out, ...rules.out],
    });
  }

  /** Packets that wait in the agent are delivered at once. */
  async unshape(): Promise<ShapeCounts> {
    if (this.#shaped.length === 0) return NOTHING_SHAPED;
    await this.#count();
    for (const { link } of this.#shaped.splice(0)) link?.flush();
    await this.#rules.replace(NO_RULES);
    const counts = this.#counts;
    this.#counts = { ...NOTHING_SHAPED };
    return sumOfCounts([counts, (await this.#netem?.unshape()) ?? NOTHING_SHAPED]);
  }

  async remove(): Promise<void> {
    for (const { link } of this.#shaped.splice(0)) link?.flush();
    await Promise.all([this.#rules.remove(), this.#netem?.remove(), this.#queue.close()]);
  }

  async #slowDown(flow: Flow, shape: LinkShape, outcome: Outcome): Promise<SlowLink | undefined> {
    if (flow.direction === 'in' && flow.peer !== CLIENTS && !this.#traffic.isPod) return undefined;
    const { lossRatio, duplicateRatio, ...slowness } = shape;
    const isSlow = (shape.delayMs ?? shape.jitterMs ?? shape.bytesPerSecond) !== undefined;
    if (this.#netem !== undefined && flow.peer !== CLIENTS && flow.port === undefined) {
      await this.#netem.shape(this.#traffic.peers[flow.peer]!, slowness);
      if (isSlow) outcome.via.push('netem');
      return undefined;
    }
    if (!isSlow) return undefined;
    this.#queueProbe ??= failureOf(
      this.#queue
        .open()
        .then(() => this.#rules.probe({ in: [], out: [SKIP_OWN_PACKETS, this.#queue.action] })),
    );
    const failure = (await this.#queueProbe) ?? (await failureOf(this.#queue.open()));
    if (failure === undefined) outcome.via.push('nfqueue');
    else outcome.unsupported.push(`delay and bandwidth (${failure})`);
    return failure === undefined ? new SlowLink(slowness) : undefined;
  }

  async #actionsFor({ peer, direction }: Flow, shape: LinkShape, outcome: Outcome): Promise<string[]> {
    const { lossRatio, duplicateRatio } = shape;
    const { isPod } = this.#traffic;
    const actions: string[] = [];
    if (lossRatio !== undefined && (direction === 'in' || peer === CLIENTS || isPod))
      actions.push(`${randomly(lossRatio)} -j DROP`);
    if (duplicateRatio !== undefined && peer === CLIENTS) outcome.unsupported.push('duplication for clients');
    else if (duplicateRatio !== undefined && (direction === 'out' || isPod)) {
      const gateway = direction === 'out' ? PEER_ADDRESS : LOOPBACK;
      this.#duplicationProbe ??= failureOf(
        this.#rules.probe({ in: [], out: [`-j TEE --gateway ${LOOPBACK}`] }),
      );
      if ((await this.#duplicationProbe) !== undefined)
        outcome.unsupported.push('duplication (the kernel has no xt_TEE)');
      else actions.push(`${randomly(duplicateRatio)} -j TEE --gateway ${gateway}`);
    }
    if (actions.length > 0) outcome.via.push('iptables');
    return actions;
  }

  #delay(packet: QueuedPacket): void {
    const { direction, connection, bytes, length, protocol } = packet;
    const { link } =
      this.#shaped.find(
        ({ flow, link }) =>
          link !== undefined &&
          flow.direction === direction &&
          this.#traffic.includes(flow, connection, true),
      ) ?? {};
    if (link === undefined) {
      packet.accept();
      return;
    }
    // The kernel would charge a waiting packet to its socket, which then holds back later writes.
    const isResent =
      direction === 'out' &&
      bytes.length === length &&
      (protocol === TCP || length <= UNFRAGMENTED_BYTES_MAX);
    const isTaken = link.push(length, isResent ? () => this.#queue.send(bytes) : packet.accept);
    if (isResent || !isTaken) packet.drop();
    this.#counts[isTaken ? 'delayed' : 'lost']++;
  }

  /** Adds the counters of the rules, which must be replaced afterwards. */
  async #count(): Promise<void> {
    const { DROP = 0, TEE = 0 } = await this.#rules.counters();
    this.#counts.lost += DROP;
    this.#counts.doubled += TEE;
  }
}

function isSame(a: Flow, b: Flow): boolean {
  return a.peer === b.peer && a.direction === b.direction && a.port === b.port;
}

function randomly(ratio: number): string {
  return `-m statistic --mode random --probability ${ratio.toFixed(6)}`;
}

function failureOf(attempt: Promise<unknown>): Promise<string | undefined> {
  return attempt.then(() => undefined, messageOf);
}
