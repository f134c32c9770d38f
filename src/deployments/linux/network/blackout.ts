/**
 * Makes a node as silent as a machine without power. The kernel that it runs on stays up, and would close the
 * node's connections and refuse new ones.
 */
import { runCommand } from '../agent/run-command.ts';
import { type Connection, keyOf } from './protocol.ts';
import { NO_RULES, type RuleOwner, RuleSet } from './rule-set.ts';
import { readSockets } from './sockets.ts';
import type { Traffic } from './traffic.ts';

/** `ss` compiles its filter into a program of limited size. */
const SOCKETS_PER_COMMAND = 100;

export class Blackout {
  readonly #traffic: Traffic;
  readonly #rules: RuleSet;
  readonly #ipv6Rules: RuleSet;
  /** Set during a blackout: the connections that were open when it began. */
  #connections: ReadonlySet<string> | undefined;

  constructor(traffic: Traffic, owner: RuleOwner) {
    this.#traffic = traffic;
    this.#rules = new RuleSet('power', owner);
    this.#ipv6Rules = new RuleSet('power', owner, 6);
  }

  /** Call it before the node is killed. */
  async begin(): Promise<void> {
    if (this.#connections !== undefined) return;
    const flows = this.#traffic.allFlows;
    const drops = flows.map((flow) => ({ flow, action: '-j DROP' }));
    // A machine without ip6tables must fail before it has any rule, because no `end` follows a failure.
    await this.#ipv6Rules.replace(this.#traffic.ipv6Rules(drops));
    await this.#rules.replace(this.#traffic.rules(drops));
    const own = (await readSockets()).sockets.filter((socket) =>
      flows.some((flow) => this.#traffic.includes(flow, socket, socket.isAccepted)),
    );
    this.#connections = new Set(own.map(keyOf));
  }

  /** A machine that has rebooted knows nothing of its connections, so it must not retransmit their FINs. */
  async end(): Promise<void> {
    const connections = this.#connections;
    if (connections === undefined) return;
    const { sockets } = await readSockets();
    const closed = sockets.filter((socket) => socket.state === 'closing' && connections.has(keyOf(socket)));
    while (closed.length > 0) await destroy(closed.splice(0, SOCKETS_PER_COMMAND));
    await Promise.all([this.#rules.replace(NO_RULES), this.#ipv6Rules.replace(NO_RULES)]);
    this.#connections = undefined;
  }

  async remove(): Promise<void> {
    await Promise.all([this.#rules.remove(), this.#ipv6Rules.remove()]);
  }
}

/** Without `ss` or CONFIG_INET_DIAG_DESTROY, the peers receive the FINs once the node is back. */
async function destroy(connections: readonly Connection[]): Promise<void> {
  const filters = connections.map(
    ({ local, remote }) => `( src ${local.address}:${local.port} and dst ${remote.address}:${remote.port} )`,
  );
  await runCommand(['ss', '--kill', '--tcp', '--numeric', 'state', 'connected', filters.join(' or ')]).catch(
    () => '',
  );
}
