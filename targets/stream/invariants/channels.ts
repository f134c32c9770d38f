/** The sending side of one worker's channels. Retransmission would hide a wrong window, timer or ack. */
import type { StreamMessage } from '../messages.ts';
import { TIMEOUT_MS, WINDOW } from '../runtime/output-channel.ts';

type Of<Kind> = Extract<StreamMessage, { kind: Kind }>;

const ROUNDING_MS = 0.01;

interface Channel {
  sent: number;
  acked: number;
  /** When its timeout began. */
  sinceMs: number;
}

export class Channels {
  readonly #nowMs: () => number;
  readonly #fail: (message: string) => void;
  /** By stage and worker. */
  readonly #channels = new Map<string, Channel>();
  readonly #resent = new Map<Channel, number>();

  constructor(nowMs: () => number, fail: (message: string) => void) {
    this.#nowMs = nowMs;
    this.#fail = fail;
  }

  onItems(to: number, { stage, number, items }: Of<'items'>): void {
    const name = `stage ${stage} of worker ${to}`;
    const channel = this.#channels.get(name) ?? { sent: 0, acked: 0, sinceMs: 0 };
    this.#channels.set(name, channel);
    const fail = (why: string) => this.#fail(`message ${number} to ${name} ${why}`);
    if (items.length === 0) fail('is empty');
    if (number <= channel.acked) fail('is already acknowledged');
    if (number > Math.min(channel.sent + 1, channel.acked + WINDOW)) fail('is outside the window');
    if (number > channel.sent) {
      if (channel.sent === channel.acked) channel.sinceMs = this.#nowMs();
      channel.sent = number;
    } else if (this.#nowMs() - channel.sinceMs < TIMEOUT_MS - ROUNDING_MS) fail('is retransmitted early');
    else this.#resent.set(channel, (this.#resent.get(channel) ?? 0) + 1);
  }

  onAck(from: number, { stage, number }: Of<'items-ack'>): void {
    const channel = this.#channels.get(`stage ${stage} of worker ${from}`);
    if (channel === undefined) return;
    // A node that has restarted may get an acknowledgement of what it sent before.
    channel.acked = Math.max(channel.acked, Math.min(number, channel.sent));
    channel.sinceMs = this.#nowMs();
  }

  afterTick(): void {
    const nowMs = this.#nowMs();
    for (const [name, channel] of this.#channels) {
      const resent = this.#resent.get(channel) ?? 0;
      const inFlight = channel.sent - channel.acked;
      if (nowMs - channel.sinceMs > TIMEOUT_MS + ROUNDING_MS && resent !== inFlight)
        this.#fail(`${resent} of ${inFlight} overdue messages to ${name} are retransmitted`);
      if (resent > 0) channel.sinceMs = nowMs;
    }
    this.#resent.clear();
  }
}
