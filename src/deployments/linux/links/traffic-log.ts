/** The control process's part of recording: it collects the agents' events, and puts them on one clock. */
import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENTS } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import {
  type RecordedTraffic,
  TRAFFIC_BYTES_MAX,
  TRAFFIC_EVENTS_MAX,
  type TrafficAction,
} from '../../../core/traffic.ts';
import type { TrafficBatch, TrafficEvent } from './protocol.ts';
import { monotonicMs } from './traffic-recorder.ts';

const POLL_INTERVAL_MS = 250;
/** An agent that hangs must not hold up the end of the run. */
const LAST_POLL_MS_MAX = 3000;
const NO_STACK = [] as const;

/** The times of a source are on its agent's clock. */
interface Source {
  readonly node: NodeId;
  readonly events: TrafficEvent[];
  clock: string | undefined;
  cutOffMs: number | undefined;
  /** The agent has delivered its last batch. */
  isDrained: boolean;
}

/** Bounds on what must be added to an agent's time to get that of this process. */
interface Offset {
  readonly minMs: number;
  readonly maxMs: number;
}

/** Null if the agent has disappeared with its pod. */
type Take = (isLast: boolean) => Promise<TrafficBatch | null>;

export class TrafficLog {
  readonly #sources: Source[] = [];
  readonly #polls: Promise<void>[] = [];
  readonly #offsets = new Map<string | undefined, Offset>();
  readonly #ending = new AbortController();
  #eventCount = 0;
  #bytes = 0;
  #originMs = 0;

  /** A lost agent only leaves a gap here. Other code reports its loss. */
  follow(node: NodeId, take: Take): void {
    const source = { node, events: [], clock: undefined, cutOffMs: undefined, isDrained: false };
    this.#sources.push(source);
    this.#polls.push(this.#poll(source, take).catch(() => {}));
  }

  /** Collects the last events. `originMs` is the value of `monotonicMs()` at the run's time zero. */
  async finish(originMs: number): Promise<void> {
    this.#originMs = originMs;
    this.#ending.abort();
    await Promise.race([Promise.all(this.#polls), sleep(LAST_POLL_MS_MAX, undefined, { ref: false })]);
  }

  /** Only a failure needs this, after `finish`. */
  recorded(): RecordedTraffic {
    const cutOffNs = Math.min(...this.#sources.map((each) => this.#runNs(each, each.cutOffMs ?? Infinity)));
    const errorsMs = [...this.#offsets.values()].map((each) => estimate(each).errorMs);
    return {
      actions: this.#sources
        .flatMap((source, index) => this.#actions(source, index))
        .filter(({ timeNs }) => timeNs <= cutOffNs)
        .sort((a, b) => a.timeNs - b.timeNs),
      cutOffNs: cutOffNs === Infinity ? undefined : cutOffNs,
      clockErrorNs: Math.max(0, ...errorsMs) * 1e6,
      hasOneClock: this.#offsets.size <= 1,
      hasAllSends: this.#sources.every(
        ({ isDrained, events }) => isDrained && !events.some(isAcceptedFromNode),
      ),
    };
  }

  get #isFull(): boolean {
    return this.#eventCount >= TRAFFIC_EVENTS_MAX || this.#bytes >= TRAFFIC_BYTES_MAX;
  }

  async #poll(source: Source, take: Take): Promise<void> {
    const { signal } = this.#ending;
    while (!source.isDrained) {
      const isLast = signal.aborted || source.cutOffMs !== undefined;
      const askedMs = monotonicMs();
      const batch = await take(isLast);
      if (batch === null) return;
      const { events, clock, nowMs, cutOffMs } = batch;
      // The agent has read its clock between the request and the response.
      const { minMs = -Infinity, maxMs = Infinity } = this.#offsets.get(clock) ?? {};
      this.#offsets.set(clock, {
        minMs: Math.max(minMs, askedMs - nowMs),
        maxMs: Math.min(maxMs, monotonicMs() - nowMs),
      });
      source.cutOffMs ??= this.#keep(source, events) ?? cutOffMs;
      source.clock = clock;
      source.isDrained = isLast;
      await sleep(POLL_INTERVAL_MS, undefined, { signal, ref: false }).catch(() => {});
    }
  }

  /** Returns the time of the first event that does not fit, if any. */
  #keep(source: Source, events: readonly TrafficEvent[]): number | undefined {
    for (const event of events) {
      const [atMs, , , detail] = event;
      if (this.#isFull) return atMs;
      source.events.push(event);
      this.#eventCount++;
      if (detail.kind === 'send') this.#bytes += Buffer.byteLength(detail.base64, 'base64');
    }
    return undefined;
  }

  #runNs({ clock }: Source, atMs: number): number {
    const offset = this.#offsets.get(clock);
    return Math.round((atMs + (offset ? estimate(offset).offsetMs : 0) - this.#originMs) * 1e6);
  }

  #actions(source: Source, index: number): TrafficAction[] {
    const ends = new Map<number, readonly [NodeId, NodeId]>();
    return source.events.map(([atMs, id, isOpener, detail]): TrafficAction => {
      if (detail.kind === 'connect') {
        const peer = detail.peer === CLIENTS ? 'client' : detail.peer;
        ends.set(id, detail.isAccepted ? [peer, source.node] : [source.node, peer]);
      }
      const [opener, acceptor] = ends.get(id)!;
      const action = {
        node: isOpener ? opener : acceptor,
        timeNs: this.#runNs(source, atMs),
        connection: id * this.#sources.length + index,
        isOpener,
        stack: NO_STACK,
        operation: undefined,
      };
      if (detail.kind === 'send')
        return Object.assign(action, { kind: detail.kind, data: Buffer.from(detail.base64, 'base64') });
      return Object.assign(action, detail.kind === 'connect' ? { ...detail, peer: acceptor } : detail);
    });
  }
}

function isAcceptedFromNode([, , , detail]: TrafficEvent): boolean {
  return detail.kind === 'connect' && detail.isAccepted && detail.peer !== CLIENTS;
}

/** Clocks count from the boot, so only this kernel's can agree with ours. Drift makes the bounds cross. */
function estimate({ minMs, maxMs }: Offset): { readonly offsetMs: number; readonly errorMs: number } {
  if (minMs <= 0 && maxMs >= 0) return { offsetMs: 0, errorMs: 0 };
  return { offsetMs: (minMs + maxMs) / 2, errorMs: Math.abs(maxMs - minMs) / 2 };
}
