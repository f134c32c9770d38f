/** The agent's part of recording: it notes its connections' events until the control process asks. */
import { readFileSync } from 'node:fs';
import { TRAFFIC_BYTES_MAX, TRAFFIC_EVENTS_MAX } from '../../../core/traffic.ts';
import type { End, InterceptedConnection } from './intercepted-connection.ts';
import type { TrafficBatch, TrafficEvent, TrafficEventDetail } from './protocol.ts';

/** What has been recorded of one end. */
interface Progress {
  readonly connection: number;
  sentBytes: number;
  passedBytes: number;
  isClosed: boolean;
}

/** Unlike `performance.now`, this clock is the same for all processes of a kernel. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export class TrafficRecorder {
  readonly #clock: string;
  readonly #ends = new WeakMap<End, Progress>();
  readonly #events: TrafficEvent[] = [];
  #bytes = 0;
  #connectionCount = 0;
  #cutOffMs: number | undefined;

  constructor(clock: string = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8')) {
    this.#clock = clock;
  }

  /** A retransmitted SYN repeats this call. */
  follow({ caller, server, flow }: InterceptedConnection): void {
    if (this.#ends.has(caller)) return;
    const connection = this.#connectionCount++;
    for (const end of [caller, server]) {
      this.#ends.set(end, { connection, sentBytes: 0, passedBytes: 0, isClosed: false });
      end.observer = { onSent: (data) => this.#onSent(end, data), onPassed: () => this.#notePassed(end) };
    }
    this.#add(caller, {
      kind: 'connect',
      peer: flow.peer,
      port: server.endpoint.port,
      isAccepted: flow.direction === 'in',
    });
  }

  /** Follows each packet, and each fault that ends a connection. `error` is set if the packet is a reset. */
  noteEnding({ caller, server, state }: InterceptedConnection, error?: string): void {
    if (!this.#ends.has(caller)) return;
    // A fault may have delivered a part of a reply.
    this.#notePassed(server);
    if (state === 'closed') this.#close(server);
    for (const end of [caller, server]) {
      if (end.hasFinished) this.#close(end);
      else if (state === 'reset') this.#close(end, 'ECONNRESET');
      else if (state === 'ended' && error !== undefined) this.#close(end, error);
      // The agent has lost track of a connection that continues.
      else if (state === 'ended' && !this.#ends.get(end)!.isClosed) this.#cutOffMs ??= monotonicMs();
    }
  }

  take(isLast: boolean): TrafficBatch {
    const nowMs = monotonicMs();
    const batch = { events: this.#events.splice(0), clock: this.#clock, nowMs, cutOffMs: this.#cutOffMs };
    this.#bytes = 0;
    if (isLast) this.#cutOffMs ??= nowMs;
    return batch;
  }

  #onSent(end: End, data: Buffer): void {
    if (this.#cutOffMs !== undefined || data.length === 0) return;
    this.#ends.get(end)!.sentBytes += data.length;
    this.#bytes += data.length;
    this.#add(end, { kind: 'send', base64: data.toString('base64') });
  }

  #notePassed(end: End): void {
    const progress = this.#ends.get(end)!;
    // The end also counts its FIN.
    const bytes = Math.min(end.passedBytes, progress.sentBytes) - progress.passedBytes;
    progress.passedBytes += bytes;
    if (bytes > 0) this.#add(end.peer, { kind: 'receive', bytes });
  }

  #close(end: End, error?: string): void {
    const progress = this.#ends.get(end)!;
    if (progress.isClosed) return;
    progress.isClosed = true;
    if (error !== undefined) this.#add(end, { kind: 'close', error });
    else this.#add(end, { kind: 'close', ...(this.#ends.get(end.peer)!.isClosed && { followsPeer: true }) });
  }

  #add(end: End, detail: TrafficEventDetail): void {
    if (this.#cutOffMs !== undefined) return;
    const atMs = monotonicMs();
    if (this.#events.length >= TRAFFIC_EVENTS_MAX || this.#bytes > TRAFFIC_BYTES_MAX) this.#cutOffMs = atMs;
    else this.#events.push([atMs, this.#ends.get(end)!.connection, end.isActiveOpen, detail]);
  }
}
