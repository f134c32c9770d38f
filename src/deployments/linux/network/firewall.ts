/**
 * Partitions a node with iptables. Packets from a node are dropped at the receiver, because a drop at the
 * sender is reported to the sending socket, unlike a loss.
 *
 * A program on `Env` sends each message over a connection that the sender opened to the receiver's port, so
 * dropping packets to that port cuts exactly one direction. An external server may use any port and protocol.
 */
import { CLIENTS } from '../../../core/cluster.ts';
import type { Flow } from './protocol.ts';
import { NO_RULES, type RuleOwner, RuleSet } from './rule-set.ts';
import type { Traffic } from './traffic.ts';

export class Firewall {
  readonly #traffic: Traffic;
  readonly #rules: RuleSet;
  readonly #envPort: number | undefined;
  readonly #cut = new Map<string, Flow>();
  /** The packets that replaced rules have dropped. */
  #dropped = 0;

  constructor(traffic: Traffic, owner: RuleOwner, envPort: number | undefined) {
    this.#traffic = traffic;
    this.#rules = new RuleSet('cut', owner);
    this.#envPort = envPort;
  }

  /** Fails if the machine has no iptables, or does not permit it. */
  prepare(): Promise<void> {
    return this.#rules.replace({ in: ['-j RETURN'], out: [] });
  }

  async cut(flows: readonly Flow[]): Promise<void> {
    const { size } = this.#cut;
    for (const flow of flows)
      if (flow.direction === 'in' || flow.peer === CLIENTS) this.#cut.set(JSON.stringify(flow), flow);
    if (this.#cut.size === size) return;
    if (size > 0) await this.#count();
    const replies = this.#envPort === undefined ? [] : [`-p tcp --sport ${this.#envPort} -j RETURN`];
    const rules = this.#traffic.rules([...this.#cut.values()].map((flow) => ({ flow, action: '-j DROP' })));
    await this.#rules.replace({ ...rules, in: [...replies, ...rules.in] });
  }

  /** Heals all cuts. Resolves to the number of packets that were dropped. */
  async mend(): Promise<number> {
    if (this.#cut.size === 0) return 0;
    await this.#count();
    await this.#rules.replace(NO_RULES);
    this.#cut.clear();
    const dropped = this.#dropped;
    this.#dropped = 0;
    return dropped;
  }

  remove(): Promise<void> {
    return this.#rules.remove();
  }

  async #count(): Promise<void> {
    this.#dropped += (await this.#rules.counters()).DROP ?? 0;
  }
}
