/**
 * Passes the TCP packets of a node through its agent. An agent follows the connections that its node opens to
 * other nodes, and those that clients open to it, so exactly one agent follows each connection. No packet is
 * redirected: without the agent, the kernel lets all of them pass.
 *
 * In a pod, the agent follows the connections that the pod accepts instead. The caller of a Service sees
 * neither the node nor the port that it has reached.
 */
import { CLIENTS } from '../../../core/cluster.ts';
import { assert } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { PacketQueue, type QueuedPacket, SKIP_OWN_PACKETS } from '../network/packet-queue.ts';
import { ACK, RST, SYN } from '../network/packets.ts';
import { type Connection, type Direction, keyOf } from '../network/protocol.ts';
import { type RuleOwner, RuleSet } from '../network/rule-set.ts';
import { readSockets } from '../network/sockets.ts';
import type { Traffic } from '../network/traffic.ts';
import type { Handlers } from '../protocol.ts';
import { type ConnectionHost, InterceptedConnection } from './intercepted-connection.ts';
import type { LinkCalls } from './protocol.ts';
import { ProxyOutages } from './proxy-outages.ts';
import { StepInjector } from './step-injector.ts';
import { TrafficRecorder } from './traffic-recorder.ts';

const SWEEP_INTERVAL_MS = 10_000;
/** The headers of IP and TCP, with the timestamp option. */
const BARE_ACK_BYTES = 52;
/** The bit in the kernel's connection mark that keeps a connection's packets from this agent. */
const NOT_FOLLOWED = '0x40000/0x40000';

export class Interceptor {
  readonly outages = new ProxyOutages();
  readonly #traffic: Traffic;
  readonly #rules: RuleSet;
  readonly #queue: PacketQueue;
  readonly #connections = new Map<string, InterceptedConnection>();
  /** By `poolKey`, the lost connections that no new one has replaced yet. */
  readonly #lostCounts = new Map<string, number>();
  #steps: StepInjector | undefined;
  #recorder: TrafficRecorder | undefined;
  #started: Promise<void> | undefined;
  #sweeps: NodeJS.Timeout | undefined;

  readonly #host: ConnectionHost = {
    send: (packet) => this.#queue.send(packet),
    onData: (sender, data) => this.#steps?.watcher.onWrite(sender, data),
    onLost: (connection) => {
      if (connection.state === 'closed' || connection.state === 'reset')
        this.#recorder?.noteEnding(connection);
      const key = poolKey(connection);
      this.#lostCounts.set(key, (this.#lostCounts.get(key) ?? 0) + 1);
    },
    onEstablished: (connection) => {
      const lostCount = this.#lostCounts.get(poolKey(connection)) ?? 0;
      if (lostCount > 0) {
        this.#lostCounts.set(poolKey(connection), lostCount - 1);
        connection.caller.reconnectedNs = performance.now() * 1e6;
      }
      // An outage may have begun during the handshake.
      if (connection.state === 'open') this.outages.endIfCovered(connection);
    },
  };

  constructor(traffic: Traffic, owner: RuleOwner) {
    this.#traffic = traffic;
    this.#rules = new RuleSet('link', owner);
    this.#queue = new PacketQueue(owner.id + 3, (packet) => this.#onPacket(packet), { isUnsegmented: true });
  }

  get steps(): StepInjector {
    assert(this.#steps !== undefined, 'the run has not asked for step faults');
    return this.#steps;
  }

  get recorder(): TrafficRecorder {
    assert(this.#recorder !== undefined, 'the run has not asked for a recording');
    return this.#recorder;
  }

  get openConnections(): InterceptedConnection[] {
    return [...this.#connections.values()].filter(({ state }) => state === 'open');
  }

  /** See `LinkCalls.intercept`. */
  start(node: NodeId, decodes: boolean, records = false): Promise<void> {
    this.heal();
    // The recording for the pod's former node ends here.
    this.#recorder?.take(true);
    if (records) this.#recorder = new TrafficRecorder();
    if (this.#steps !== undefined) this.#steps.node = node;
    else if (decodes) this.#steps = new StepInjector(node, () => this.openConnections);
    this.#started ??= this.#queuePackets();
    return this.#started;
  }

  async #queuePackets(): Promise<void> {
    await this.#queue.open();
    await this.#rules.replace({ in: this.#chainRules('in'), out: this.#chainRules('out') });
    this.#sweeps = setInterval(() => void this.#sweep(), SWEEP_INTERVAL_MS).unref();
  }

  /** A held packet is already past the rules that drop its connection, so its release would deliver it. */
  dropHeld(connections: readonly Connection[]): void {
    for (const each of connections) {
      const connection = this.#connections.get(keyOf(each));
      connection?.caller.dropHeld();
      connection?.server.dropHeld();
    }
  }

  /** From then on, every new packet of an intact connection passes at once. */
  heal(): void {
    this.#steps?.disarm();
    this.outages.heal();
  }

  async remove(): Promise<void> {
    this.heal();
    clearInterval(this.#sweeps);
    await Promise.all([this.#rules.remove(), this.#queue.close()]);
  }

  #chainRules(direction: Direction): string[] {
    const { action } = this.#queue;
    const peers = this.#traffic.isPod ? [] : Object.values(this.#traffic.peers).flat();
    const exempt = `-p tcp --syn -j CONNMARK --set-xmark ${NOT_FOLLOWED}`;
    // A queued packet skips the egress filter, which must see every SYN to an outside address.
    const ofSyns =
      direction === 'in'
        ? peers.map((address) => `-s ${address} ${exempt}`)
        : [
            ...peers.map((address) => `-d ${address} -p tcp --syn ${action}`),
            exempt,
            '-p tcp --syn -j RETURN',
          ];
    return [
      '! -p tcp -j RETURN',
      // The resets that other faults send end a connection too.
      `-p tcp --tcp-flags RST RST ${action}`,
      SKIP_OWN_PACKETS,
      `${direction === 'in' ? '-i' : '-o'} lo -j RETURN`,
      `-p tcp --tcp-flags SYN,FIN,PSH NONE -m length --length ${BARE_ACK_BYTES} -j RETURN`,
      ...ofSyns,
      `-m connmark --mark ${NOT_FOLLOWED} -j RETURN`,
      action,
    ];
  }

  #onPacket(packet: QueuedPacket): void {
    const key = keyOf(packet.connection);
    if ((packet.flags & (SYN | ACK)) === SYN) this.#onSyn(key, packet);
    const connection = this.#connections.get(key);
    if (connection === undefined) packet.accept();
    else {
      const error = connection.state === 'connecting' ? 'ECONNREFUSED' : 'ECONNRESET';
      connection.onPacket(packet);
      this.#recorder?.noteEnding(connection, (packet.flags & RST) === 0 ? undefined : error);
    }
    if (connection?.state === 'ended' && !isHeld(connection)) this.#connections.delete(key);
  }

  #onSyn(key: string, syn: QueuedPacket): void {
    const { direction, destination, sequence } = syn;
    const flow = { peer: this.#traffic.peerOf(syn.connection), direction, port: destination.port };
    const isOwn = (direction === 'in') === (this.#traffic.isPod || flow.peer === CLIENTS);
    if (!isOwn || !this.#traffic.includes(flow, syn.connection, true)) return;
    // With another sequence number, the SYN is no retransmission: a new connection has reused the ports.
    if (this.#connections.get(key)?.caller.initialSequence !== sequence)
      this.#connections.set(key, new InterceptedConnection(syn, flow, this.#host));
    const connection = this.#connections.get(key)!;
    this.#recorder?.follow(connection);
    if (connection.state === 'connecting') this.outages.acceptIfCovered(connection);
  }

  /** Forgets the connections that have timed out or that a fault has ended. One listing can miss a socket. */
  async #sweep(): Promise<void> {
    const sockets = new Set((await readSockets()).sockets.map(keyOf));
    for (const [key, connection] of this.#connections) {
      if (sockets.has(key) || connection.state === 'silent' || isHeld(connection))
        connection.missedSweeps = 0;
      else if (++connection.missedSweeps > 1) this.#connections.delete(key);
    }
  }
}

function isHeld({ caller, server }: InterceptedConnection): boolean {
  return caller.isHeld || server.isHeld;
}

function poolKey({ flow }: InterceptedConnection): string {
  return `${flow.peer} ${flow.port}`;
}

export function linkHandlers(interceptor: () => Interceptor): Handlers<LinkCalls> {
  const change = (act: (steps: StepInjector) => void): null => {
    act(interceptor().steps);
    return null;
  };
  return {
    async intercept({ node, decodes, records }) {
      await interceptor().start(node, decodes, records);
      return null;
    },
    linkReport: () => interceptor().steps.report(),
    takeTraffic: ({ isLast }) => interceptor().recorder.take(isLast),
    clearSteps: () => change((steps) => steps.watcher.clear()),
    armStep: ({ faultId, fault }) => change((steps) => steps.arm(faultId, fault)),
    decideStep: (decision) => interceptor().steps.decide(decision),
    disarmSteps: () => change((steps) => steps.disarm()),
    failProxy({ flows, outage }) {
      const { outages, openConnections } = interceptor();
      outages.begin(flows, outage);
      return openConnections.filter((connection) => outages.endIfCovered(connection)).length;
    },
    healProxy() {
      interceptor().outages.heal();
      return interceptor().outages.takeCount();
    },
  };
}
