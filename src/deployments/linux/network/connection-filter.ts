/**
 * Resets and drops single TCP connections, as a middlebox does: it sees their packets, discards them, and
 * sends resets with the right sequence numbers. Closing the socket (`ss -K`) would give its program
 * ECONNABORTED instead of ECONNRESET.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { PacketQueue, packetQueueError, type QueuedPacket, SKIP_OWN_PACKETS } from './packet-queue.ts';
import { ACK, RST, SYN, tcpPacket } from './packets.ts';
import { type Connection, type Flow, keyOf, type PeerConnection } from './protocol.ts';
import { type RuleOwner, RuleSet } from './rule-set.ts';
import { readSockets } from './sockets.ts';
import type { Traffic } from './traffic.ts';

/** Pauses between the probes of a reset. The kernel responds to one probe per socket in 500 ms. */
const PROBE_PAUSES_MS = [5, 20, 100, 500, 500, 1000];

interface Affected {
  readonly connection: Connection;
  /** `dead`: it was dropped, and the drop has ended. */
  state: 'resetting' | 'reset' | 'dropped' | 'dead';
}

export class ConnectionFilter {
  readonly #traffic: Traffic;
  readonly #rules: RuleSet;
  readonly #queue: PacketQueue;
  readonly #affected = new Map<string, Affected>();
  /** The flows whose responses are reset, the ports that responses come from, and the connections so far. */
  #responseFlows: Flow[] = [];
  readonly #listeningPorts = new Set<number>();
  readonly #resetResponses = new Set<string>();

  constructor(traffic: Traffic, owner: RuleOwner) {
    this.#traffic = traffic;
    this.#rules = new RuleSet('tcp', owner);
    this.#queue = new PacketQueue(owner.id + 1, (packet) => this.#onPacket(packet));
  }

  async prepare(): Promise<void> {
    try {
      await this.#queue.open();
      await this.#rules.probe({ in: [], out: [SKIP_OWN_PACKETS, this.#queue.action] });
    } catch (error) {
      throw packetQueueError('connection faults', error);
    }
  }

  /** Without those that have been dropped, which exist only at their ends. */
  async connections(flows: readonly Flow[]): Promise<PeerConnection[]> {
    return (await readSockets()).sockets
      .filter((socket) => socket.state === 'established' && !this.#affected.has(keyOf(socket)))
      .filter((socket) => flows.some((flow) => this.#traffic.includes(flow, socket, socket.isAccepted)))
      .map((socket) => ({ local: socket.local, remote: socket.remote, peer: this.#traffic.peerOf(socket) }));
  }

  /** An idle connection reveals its sequence numbers when it responds to a SYN with an ACK (RFC 5961). */
  async reset(connections: readonly Connection[]): Promise<Connection[]> {
    const all = await this.#add(connections, 'resetting');
    for (const pauseMs of PROBE_PAUSES_MS) {
      // A SYN for a connection that has ended would open a new one.
      const open = await openConnections();
      const left = all.filter(
        ({ connection, state }) => state === 'resetting' && open.has(keyOf(connection)),
      );
      if (left.length === 0) break;
      for (const { connection } of left)
        this.#queue.send(tcpPacket(connection.remote, connection.local, SYN, 0));
      await sleep(pauseMs);
    }
    for (const { connection } of all) this.#affected.delete(keyOf(connection));
    await this.#writeRules();
    return all.filter(({ state }) => state === 'reset').map(({ connection }) => connection);
  }

  async resetResponses(flows: readonly Flow[]): Promise<void> {
    await this.#queue.open();
    for (const port of (await readSockets()).listeningPorts) this.#listeningPorts.add(port);
    this.#responseFlows.push(...flows.map((flow): Flow => ({ ...flow, direction: 'out' })));
    await this.#writeRules();
  }

  async stopResets(): Promise<number> {
    if (this.#responseFlows.length === 0) return 0;
    this.#responseFlows = [];
    const { size } = this.#resetResponses;
    this.#resetResponses.clear();
    this.#listeningPorts.clear();
    await this.#writeRules();
    return size;
  }

  async drop(connections: readonly Connection[]): Promise<void> {
    await this.#add(connections, 'dropped');
  }

  /** The rules of a dead connection stay for as long as its socket does. */
  async stopDrops(): Promise<void> {
    if (this.#affected.size === 0) return;
    const open = await openConnections();
    for (const [key, affected] of this.#affected) {
      if (affected.state === 'dropped') affected.state = 'dead';
      if (!open.has(key)) this.#affected.delete(key);
    }
    await this.#writeRules();
  }

  /** Applies the resets of responses to the current peers. */
  async refresh(): Promise<void> {
    if (this.#responseFlows.length > 0) await this.#writeRules();
  }

  async remove(): Promise<void> {
    await Promise.all([this.#rules.remove(), this.#queue.close()]);
  }

  async #add(connections: readonly Connection[], state: Affected['state']): Promise<Affected[]> {
    await this.#queue.open();
    const all = connections.map((connection) => ({ connection, state }));
    for (const affected of all) this.#affected.set(keyOf(affected.connection), affected);
    await this.#writeRules();
    return all;
  }

  #writeRules(): Promise<void> {
    const { action } = this.#queue;
    const connections = [...this.#affected.values()].map(({ connection }) => connection);
    const rule = (from: Connection['local'], to: Connection['local']): string =>
      `-p tcp -s ${from.address} --sport ${from.port} -d ${to.address} --dport ${to.port} ${action}`;
    const skippingOwn = (rules: string[]) => (rules.length === 0 ? [] : [SKIP_OWN_PACKETS, ...rules]);
    const ofResponses = this.#traffic.rules(this.#responseFlows.map((flow) => ({ flow, action })));
    return this.#rules.replace({
      in: skippingOwn(connections.map(({ local, remote }) => rule(remote, local))),
      out: skippingOwn([...connections.map(({ local, remote }) => rule(local, remote)), ...ofResponses.out]),
    });
  }

  #onPacket(packet: QueuedPacket): void {
    const key = keyOf(packet.connection);
    // A new connection has reused the ports.
    if ((packet.flags & (SYN | ACK)) === SYN) this.#affected.delete(key);
    const affected = this.#affected.get(key);
    const hasNumbers = (packet.flags & (RST | ACK)) === ACK;
    if (affected?.state === 'dropped' || affected?.state === 'dead') {
      packet.drop();
      if (affected.state === 'dead' && hasNumbers) this.#resetSender(packet);
    } else if (affected !== undefined && packet.direction === 'out' && hasNumbers) {
      affected.state = 'reset';
      this.#resetBothEnds(packet);
    } else if (this.#isResponse(packet)) {
      this.#resetResponses.add(key);
      this.#resetBothEnds(packet);
    } else packet.accept();
  }

  #isResponse({ direction, connection, flags, payload }: QueuedPacket): boolean {
    if (direction === 'in' || (flags & (RST | ACK)) !== ACK) return false;
    // The node may have started to listen during the fault.
    if ((flags & SYN) !== 0) this.#listeningPorts.add(connection.local.port);
    if (payload.length === 0 || !this.#listeningPorts.has(connection.local.port)) return false;
    return this.#responseFlows.some((flow) => this.#traffic.includes(flow, connection, true));
  }

  /** With data in flight, one reset is off. Its receiver then sends an ACK, which the other end resets. */
  #resetBothEnds(packet: QueuedPacket): void {
    packet.drop();
    this.#resetSender(packet);
    this.#queue.send(tcpPacket(packet.source, packet.destination, RST, packet.sequence));
  }

  #resetSender({ source, destination, acknowledged }: QueuedPacket): void {
    this.#queue.send(tcpPacket(destination, source, RST, acknowledged));
  }
}

async function openConnections(): Promise<Set<string>> {
  return new Set((await readSockets()).sockets.map(keyOf));
}
