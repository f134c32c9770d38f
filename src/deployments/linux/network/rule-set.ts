/**
 * The iptables rules of one kind of fault: a chain for each direction, created when it first gets a rule and
 * replaced atomically. The packet counters prove the fault's effect.
 */
import { runCommand } from '../agent/run-command.ts';
import type { Resource } from '../cleanup/resources.ts';
import { PLACEMENTS } from './placements.ts';
import type { Direction } from './protocol.ts';

export type Rules = Readonly<Record<Direction, readonly string[]>>;

export const NO_RULES: Rules = { in: [], out: [] };

const DIRECTIONS: readonly Direction[] = ['in', 'out'];

export interface RuleOwner {
  readonly id: number;
  /** Called before a resource is created, so that it can be removed after a crash. */
  readonly willMake: (resource: Resource) => void;
}

export class RuleSet {
  readonly #purpose: keyof typeof PLACEMENTS;
  readonly #owner: RuleOwner;
  readonly #program: 'iptables' | 'ip6tables';
  readonly #created = new Set<Direction>();
  #isEmpty = true;

  constructor(purpose: keyof typeof PLACEMENTS, owner: RuleOwner, ipVersion: 4 | 6 = 4) {
    this.#program = ipVersion === 4 ? 'iptables' : 'ip6tables';
    this.#purpose = purpose;
    this.#owner = owner;
  }

  async replace(rules: Rules): Promise<void> {
    const isEmpty = rules.in.length + rules.out.length === 0;
    if (isEmpty && this.#isEmpty) return;
    const placement = PLACEMENTS[this.#purpose];
    const used = DIRECTIONS.filter((each) => this.#created.has(each) || rules[each].length > 0);
    const fresh = used.filter((each) => !this.#created.has(each));
    for (const each of fresh) this.#owner.willMake({ kind: 'firewall-chain', chain: this.#chain(each) });
    await this.#restore([
      // Declaring a chain creates it, or flushes it.
      ...used.map((each) => `:${this.#chain(each)} - [0:0]`),
      ...fresh.map((each) => `-I ${placement[each]} -j ${this.#chain(each)}`),
      ...used.flatMap((each) => rules[each].map((rule) => `-A ${this.#chain(each)} ${rule}`)),
    ]);
    for (const each of fresh) this.#created.add(each);
    this.#isEmpty = isEmpty;
  }

  /** Throws a `FaultlineError` if this machine does not support the rules. Leaves the chains empty. */
  async probe(rules: Rules): Promise<void> {
    const unreached = (all: readonly string[]) => (all.length === 0 ? [] : ['-j RETURN', ...all]);
    await this.replace({ in: unreached(rules.in), out: unreached(rules.out) });
    await this.replace(NO_RULES);
  }

  /** The packets that the current rules have sent to each target, such as `DROP`. */
  async counters(): Promise<Readonly<Record<string, number>>> {
    const counts: Record<string, number> = {};
    for (const direction of this.#isEmpty ? [] : this.#created) {
      const list = ['-t', PLACEMENTS[this.#purpose].table, '-L', this.#chain(direction), '-v', '-x', '-n'];
      const listing = await runCommand([this.#program, '-w', '10', ...list]);
      // Each rule is listed as `PACKETS BYTES TARGET …`.
      for (const [, packets, target] of listing.matchAll(/^\s*(\d+)\s+\d+\s+(\S+)/gm))
        counts[target!] = (counts[target!] ?? 0) + Number(packets);
    }
    return counts;
  }

  async remove(): Promise<void> {
    const placement = PLACEMENTS[this.#purpose];
    const commands = [...this.#created].flatMap((each) => {
      const chain = this.#chain(each);
      return [`-D ${placement[each]} -j ${chain}`, `-F ${chain}`, `-X ${chain}`];
    });
    this.#created.clear();
    this.#isEmpty = true;
    if (commands.length > 0) await this.#restore(commands);
  }

  #chain(direction: Direction): string {
    return `FAULTLINE-${this.#owner.id}-${this.#purpose}-${direction}`;
  }

  async #restore(lines: readonly string[]): Promise<void> {
    const input = `*${PLACEMENTS[this.#purpose].table}\n${lines.join('\n')}\nCOMMIT\n`;
    await runCommand([`${this.#program}-restore`, '-w', '10', '--noflush'], { input });
  }
}
