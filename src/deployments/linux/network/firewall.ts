/**
 * Partitions a node with iptables. Packets from a node are dropped at the receiver, because a drop at the
 * sender is reported to the sending socket, unlike a loss.
 *
 * A program on `Env` sends each message over a connection that the sender opened to the receiver's port, so
 * dropping packets to that port cuts exactly one direction. An external server may use any port and protocol.
 *
 * In a pod the sender drops them too, because its replies may reach the receiver from a Service's address.
 */
import { CLIENTS } from '../../../core/cluster.ts';
import type { Flow } from './protocol.ts';
import { NO_RULES, type RuleOwner, RuleSet } from './rule-set.ts';
import type { Traffic } from './traffic.ts';

/** The kernel discards the packets of a queue that no process reads, and does not tell their sender. */
const SILENT_DROP = '-j NFQUEUE --queue-num 65535';

export class Firewall {
  readonly #traffic: Traffic;
  readonly #rules: RuleSet;
  readonly #ipv6Rules: RuleSet;
  readonly #envPort: number | undefined;
  readonly #cut = new Map<string, Flow>();
  /** The packets that replaced rules have dropped. */
  #dropped = 0;
  #outgoingDrop = '-j DROP';

  constructor(traffic: Traffic, owner: RuleOwner, envPort: number | undefined) {
    this.#traffic = traffic;
    this.#rules = new RuleSet('cut', owner);
    this.#ipv6Rules = new RuleSet('cut', owner, 6);
    this.#envPort = envPort;
  }

  /** Fails if the machine has no iptables, or does not permit it. */
  async prepare(): Promise<void> {
    await this.#rules.replace({ in: ['-j RETURN'], out: [] });
    const drops = this.#traffic.allFlows.map((flow) => ({ flow, action: '-j DROP' }));
    await this.#ipv6Rules.probe(this.#traffic.ipv6Rules(drops));
    if (!this.#traffic.isPod) return;
    this.#outgoingDrop = await this.#rules.probe({ in: [], out: [SILENT_DROP] }).then(
      () => SILENT_DROP,
      () => this.#outgoingDrop,
    );
  }

  async cut(flows: readonly Flow[]): Promise<void> {
    const { size } = this.#cut;
    this.#add(flows);
    if (this.#cut.size === size) return;
    if (size > 0) await this.#count();
    await this.#writeRules();
  }

  /** Applies the cuts to the current peers. `flows` replace the cuts, with no gap for those that remain. */
  async refresh(flows: readonly Flow[] = [...this.#cut.values()]): Promise<void> {
    if (this.#cut.size + flows.length === 0) return;
    await this.#count();
    this.#cut.clear();
    this.#add(flows);
    await this.#writeRules();
  }

  /** Heals all cuts. Resolves to the number of packets that were dropped. */
  async mend(): Promise<number> {
    if (this.#cut.size > 0) {
      await this.#count();
      await Promise.all([this.#rules.replace(NO_RULES), this.#ipv6Rules.replace(NO_RULES)]);
      this.#cut.clear();
    }
    const dropped = this.#dropped;
    this.#dropped = 0;
    return dropped;
  }

  async remove(): Promise<void> {
    await Promise.all([this.#rules.remove(), this.#ipv6Rules.remove()]);
  }

  #add(flows: readonly Flow[]): void {
    for (const flow of flows)
      if (flow.direction === 'in' || flow.peer === CLIENTS || this.#traffic.isPod)
        this.#cut.set(JSON.stringify(flow), flow);
  }

  async #writeRules(): Promise<void> {
    const replies = this.#envPort === undefined ? [] : [`-p tcp --sport ${this.#envPort} -j RETURN`];
    const actions = { in: '-j DROP', out: this.#outgoingDrop };
    const drops = [...this.#cut.values()].map((flow) => ({ flow, action: actions[flow.direction] }));
    const rules = this.#traffic.rules(drops);
    await Promise.all([
      this.#rules.replace({ ...rules, in: [...replies, ...rules.in] }),
      this.#ipv6Rules.replace(this.#traffic.ipv6Rules(drops)),
    ]);
  }

  async #count(): Promise<void> {
    const counters = await Promise.all([this.#rules.counters(), this.#ipv6Rules.counters()]);
    for (const { DROP = 0, NFQUEUE = 0 } of counters) this.#dropped += DROP + NFQUEUE;
  }
}
