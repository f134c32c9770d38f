/**
 * Follows one TCP connection by its packets. The connection still runs between the kernels of its two
 * programs, so refusals, resets, half-closes and backpressure need no imitation. Only a fault makes the agent
 * send packets of its own, in the name of either end.
 */
import { ABANDONED_AFTER_NS } from '../../../core/faults/protocol-step.ts';
import type { ConnectionEnding } from '../../../core/faults/proxy-outage.ts';
import type { QueuedPacket } from '../network/packet-queue.ts';
import { ACK, FIN, RST, SYN, tcpPacket } from '../network/packets.ts';
import type { Flow } from '../network/protocol.ts';
import { ConnectionEnd } from './connection-end.ts';

/** A raw socket does not fragment. */
const SEGMENT_BYTES_MAX = 1200;
/** A gap with more behind it than a sender can have in flight will never be filled. */
const EARLY_BYTES_MAX = 16 * 1024 * 1024;

export type End = ConnectionEnd<InterceptedConnection>;

export interface ConnectionHost {
  send(packet: Buffer): void;
  onEstablished(connection: InterceptedConnection): void;
  /** Receives each byte once and in order, before the peer does. It may hold the sender. */
  onData(sender: End, data: Buffer): void;
  /** The connection has failed, was abandoned, or was closed by the server first. */
  onLost(connection: InterceptedConnection): void;
}

export class InterceptedConnection {
  readonly caller: End;
  readonly server: End;
  /** The direction is that of the first packet, and the port is the server's. */
  readonly flow: Flow;
  /**
   * In `silent` and `closed`, the agent stands in for the server. `closed` and `reset` follow a fault.
   * In `ended`, the agent no longer follows the connection.
   */
  state: 'connecting' | 'open' | 'silent' | 'closed' | 'reset' | 'ended' = 'connecting';
  /** False while some of the server's latest bytes have passed out of order, and cannot be taken back. */
  canBeCut = true;
  /** The sweeps since the last packet that have found no socket for the connection. */
  missedSweeps = 0;
  readonly #host: ConnectionHost;
  /** The time of the connect, or of the first request since the last reply. Infinity if a reply came last. */
  #unansweredSinceMs = performance.now();
  #hasOutcome = false;

  constructor(syn: QueuedPacket, flow: Flow, host: ConnectionHost) {
    this.flow = flow;
    this.#host = host;
    this.caller = new ConnectionEnd(this, syn.source, true);
    this.server = new ConnectionEnd(this, syn.destination, false);
    this.caller.peer = this.server;
    this.server.peer = this.caller;
    this.caller.initialSequence = syn.sequence;
  }

  onPacket(packet: QueuedPacket): void {
    const sender = packet.direction === this.flow.direction ? this.caller : this.server;
    this.missedSweeps = 0;
    if (this.state === 'connecting') this.#onHandshake(sender, packet);
    else if (this.state === 'open') this.#follow(sender, packet);
    else if (this.state === 'ended') sender.forward(packet);
    else if (this.state === 'reset') this.#repeatReset(sender, packet);
    else this.#standIn(sender, packet);
  }

  /** The agent accepts the connection itself when it next gets the SYN, and discards the caller's data. */
  acceptSilently(): void {
    this.state = 'silent';
    this.#host.onEstablished(this);
  }

  /** The caller receives `lastData` and then the ending, and the server a reset. Held packets are lost. */
  end(ending: ConnectionEnding, lastData: Uint8Array = Buffer.alloc(0)): void {
    if (this.state !== 'open' && this.state !== 'silent') return;
    const { caller, server } = this;
    caller.dropHeld();
    server.dropHeld();
    if (this.state === 'open') this.#sendAs(caller, RST);
    for (let at = 0; at < lastData.length; at += SEGMENT_BYTES_MAX) {
      const segment = lastData.subarray(at, at + SEGMENT_BYTES_MAX);
      this.#sendAs(server, ACK, segment);
      server.passedBytes += segment.length;
    }
    this.#sendAs(server, ending === 'close' ? FIN | ACK : RST);
    this.state = ending === 'close' ? 'closed' : 'reset';
    this.#settle(true);
  }

  /** Resets both ends and loses the held packets, even if the kernel of a killed end has reset it first. */
  abort(): void {
    if (this.state === 'ended') this.state = 'open';
    this.end('reset');
  }

  #onHandshake(sender: End, packet: QueuedPacket): void {
    packet.accept();
    const isAnswer = sender === this.server && packet.acknowledged === this.caller.sequenceAt(0);
    if (isAnswer && (packet.flags & RST) !== 0) {
      this.state = 'ended';
      this.#settle(true);
    } else if (isAnswer && (packet.flags & SYN) !== 0) {
      this.server.initialSequence = packet.sequence;
      this.state = 'open';
      this.#host.onEstablished(this);
    }
  }

  #follow(sender: End, packet: QueuedPacket): void {
    if ((packet.flags & RST) !== 0) {
      this.state = 'ended';
      this.#settle(true);
    } else if (packet.bytes.length < packet.length || sender.earlyBytes > EARLY_BYTES_MAX)
      this.state = 'ended';
    else if ((packet.flags & SYN) === 0) {
      this.canBeCut = this.server.earlyBytes === 0;
      const data = sender.reassemble(packet);
      if (data.length > 0) {
        this.#unansweredSinceMs =
          sender === this.caller ? Math.min(this.#unansweredSinceMs, performance.now()) : Infinity;
        this.#host.onData(sender, data);
      }
      if (sender.hasFinished) this.#settle(sender === this.server || this.#hasWaited());
      if (sender.hasFinished && sender.peer.hasFinished && !sender.isHeld) this.state = 'ended';
    }
    sender.forward(packet);
  }

  /** A packet that was in flight must not deliver what the fault has lost, and a reset can be lost too. */
  #repeatReset(sender: End, packet: QueuedPacket): void {
    if ((packet.flags & RST) !== 0) packet.accept();
    else {
      packet.drop();
      this.#host.send(tcpPacket(sender.peer.endpoint, sender.endpoint, RST, packet.acknowledged));
    }
  }

  #standIn(sender: End, packet: QueuedPacket): void {
    const { caller, server } = this;
    const isReset = (packet.flags & RST) !== 0;
    if (sender === caller && isReset) packet.accept();
    else if (sender === server && !isReset) this.#repeatReset(sender, packet);
    else if (sender === server) {
      // The caller's bare ACKs bypass the agent, and the server's kernel resets them. One may be a keepalive.
      packet.drop();
      if (this.state === 'silent') this.#sendAs(server, ACK);
    } else {
      packet.drop();
      this.#answerCaller(packet);
    }
  }

  /** As after any orderly close, only data that the caller sends later gets a reset. */
  #answerCaller(packet: QueuedPacket): void {
    const { caller, server } = this;
    if ((packet.flags & SYN) !== 0) {
      const { endpoint, initialSequence } = server;
      this.#host.send(tcpPacket(endpoint, caller.endpoint, SYN | ACK, initialSequence, caller.sequenceAt(0)));
      return;
    }
    const hasNewData = caller.reassemble(packet).length > 0;
    const afterFin = server.sequenceAt(server.passedBytes + 1);
    if (packet.payload.length === 0 && (packet.flags & FIN) === 0) return;
    if (this.state === 'silent') this.#sendAs(server, ACK);
    else if (packet.acknowledged !== afterFin) this.#sendAs(server, FIN | ACK);
    else {
      if (hasNewData) this.state = 'reset';
      const acknowledged = caller.sequenceAt(caller.sentBytes);
      this.#host.send(
        tcpPacket(server.endpoint, caller.endpoint, hasNewData ? RST : ACK, afterFin, acknowledged),
      );
    }
  }

  #sendAs(sender: End, flags: number, data?: Uint8Array): void {
    const { endpoint, peer, passedBytes } = sender;
    const acknowledged = peer.sequenceAt(peer.sentBytes);
    this.#host.send(
      tcpPacket(endpoint, peer.endpoint, flags, sender.sequenceAt(passedBytes), acknowledged, data),
    );
  }

  #hasWaited(): boolean {
    return (performance.now() - this.#unansweredSinceMs) * 1e6 >= ABANDONED_AFTER_NS;
  }

  /** The first end to close decides whether the connection counts as lost. */
  #settle(isLost: boolean): void {
    if (isLost && !this.#hasOutcome) this.#host.onLost(this);
    this.#hasOutcome = true;
  }
}
