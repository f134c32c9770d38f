/** One end of an intercepted connection. It reassembles the bytes that the end sends, and can hold them. */
import type { WatchedEnd } from '../../../protocols/steps/step-watcher.ts';
import type { QueuedPacket } from '../network/packet-queue.ts';
import { FIN, type Packet } from '../network/packets.ts';
import type { Endpoint } from '../network/protocol.ts';

const NO_BYTES = Buffer.alloc(0);

export class ConnectionEnd<Connection = unknown> implements WatchedEnd {
  readonly connection: Connection;
  readonly endpoint: Endpoint;
  readonly isActiveOpen: boolean;
  peer: ConnectionEnd<Connection> = this;
  reconnectedNs = -1;
  /** The sequence number of this end's SYN. */
  initialSequence = 0;
  /** The length of the stream up to its first gap. A FIN counts as one byte, as in TCP. */
  sentBytes = 0;
  /** The part of `sentBytes` that has been passed on to the peer. */
  passedBytes = 0;
  hasFinished = false;
  /** Set while the traffic is recorded. */
  observer: { onSent(data: Buffer): void; onPassed(): void } | undefined;
  /** The size of the packets that have arrived behind a gap. */
  earlyBytes = 0;
  /** Those packets, in the order of the stream. */
  readonly #early: Packet[] = [];
  #held: QueuedPacket[] | undefined;

  constructor(connection: Connection, endpoint: Endpoint, isActiveOpen: boolean) {
    this.connection = connection;
    this.endpoint = endpoint;
    this.isActiveOpen = isActiveOpen;
  }

  get readByteCount(): number {
    return this.peer.passedBytes;
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  sequenceAt(offset: number): number {
    return (this.initialSequence + 1 + offset) >>> 0;
  }

  /**
   * Returns the bytes that the packet adds to the stream. A packet behind a gap adds none yet, and may pass:
   * the peer's kernel keeps it from the program until the packet that fills the gap has passed too.
   */
  reassemble(packet: Packet): Buffer {
    const gapBytes = this.#gapBefore(packet);
    if (gapBytes > 0) {
      if (packet.payload.length === 0 && (packet.flags & FIN) === 0) return NO_BYTES;
      const before = this.#early.findLastIndex((each) => this.#gapBefore(each) <= gapBytes);
      this.#early.splice(before + 1, 0, packet);
      this.earlyBytes += packet.length;
      return NO_BYTES;
    }
    const parts = [this.#append(packet)];
    while (this.#early.length > 0 && this.#gapBefore(this.#early[0]!) <= 0) {
      this.earlyBytes -= this.#early[0]!.length;
      parts.push(this.#append(this.#early.shift()!));
    }
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  }

  /** Passes the packet on, unless this end is held. */
  forward(packet: QueuedPacket): void {
    if (this.#held !== undefined) this.#held.push(packet);
    else {
      packet.accept();
      this.passedBytes = this.sentBytes;
      this.observer?.onPassed();
    }
  }

  /** Nothing acknowledges held packets, so the sender's congestion window bounds their number. */
  hold(): void {
    this.#held ??= [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const packet of held) this.forward(packet);
  }

  dropHeld(): void {
    for (const packet of this.#held ?? []) packet.drop();
    this.#held = undefined;
  }

  /** Negative for a retransmission. Sequence numbers wrap around at 32 bits. */
  #gapBefore({ sequence }: Packet): number {
    return (sequence - this.sequenceAt(this.sentBytes)) | 0;
  }

  #append(packet: Packet): Buffer {
    const knownBytes = -this.#gapBefore(packet);
    if (this.hasFinished || knownBytes > packet.payload.length) return NO_BYTES;
    const data = knownBytes === 0 ? packet.payload : packet.payload.subarray(knownBytes);
    this.hasFinished = (packet.flags & FIN) !== 0;
    this.sentBytes += data.length + Number(this.hasFinished);
    this.observer?.onSent(data);
    return data;
  }
}
