/** What the clients have seen of the system so far, from the history of the run in progress and the logs. */
import { isFromState, isUnsent, responseKind } from '../../core/errors.ts';
import type { Trigger } from '../../core/faults/trigger.ts';
import type { History } from '../../core/history/history.ts';
import { logEventName } from '../../core/log-event-name.ts';
import type { LogLine } from '../../core/log-line.ts';
import type { NodeId } from '../../core/node.ts';
import type { TimeSpan } from '../../core/verdict/verdict.ts';

/** A shorter wait for an update is latency. So is one below this multiple of the recent latencies. */
const OUTAGE = { nsMin: 500e6, latencies: 3 } as const;
const LATENCY_SAMPLES = 256;
/** A line that a program logs more often than this says nothing about a change of its state. */
const ROUTINE_NS = 300e6;
/** Bounds the table if a program puts values into its log lines. */
const LOG_NAMES_MAX = 256;
/** The nodes of about one in this many network faults are muted. */
const MUTE_EVERY = 3;

/** A node that clients connect to. */
export interface Endpoint {
  readonly node: NodeId;
  /** Its latest operation succeeded, or was rejected because of the system's state. */
  isServing: boolean;
  /** The invocation time of its latest successful update. */
  updatedNs: number;
  /** The latest event after which its operations are most likely to expose a bug. */
  eventNs: number;
  /** It gets no operations until the rest of the system has made progress, or the faults change. */
  isMuted: boolean;
}

export class Activity {
  readonly endpoints: readonly Endpoint[];
  /** The completion times of the successful updates that were invoked after the latest nemesis operation. */
  progressNs: number[] = [];
  /** When the latest nemesis operation completed. */
  faultNs = 0;
  /** When the latest update was sent to a serving node, and when the latest one succeeded. */
  sentNs = -Infinity;
  acknowledgedNs = -Infinity;
  /** How long that one took. */
  latencyNs = 0;
  /** Updates have been failing or waiting since this time. Each served update resets it to infinity. */
  unservedSinceNs = Infinity;
  /** The past periods of `downSinceNs` that `isOutage` has accepted. */
  readonly outages: TimeSpan[] = [];
  /** The longest time from a fault or a heal, or from the start of the load, to the end of an outage. */
  recoveryNsMax = 0;
  /** The latest line that its node had not logged for a while. */
  rareLine: Trigger | null = null;
  /** Called when a log line makes operations due. */
  onEvent: () => void = () => {};
  readonly #history: History;
  readonly #concurrency: number;
  /** In a workload without updates, the reads have to show the system's progress. */
  #hasOnlyReads: boolean;
  readonly #loggedNs = new Map<string, number>();
  /** Like `unservedSinceNs`, for operations of any kind. */
  #silentSinceNs = Infinity;
  /** A ring of the latest successful updates' latencies. */
  readonly #latenciesNs = new Float64Array(LATENCY_SAMPLES);
  #latencyCount = 0;
  #outageNsMin: number | undefined;
  #next = 0;

  constructor(history: History, nodes: readonly NodeId[], concurrency: number) {
    this.#history = history;
    this.#concurrency = concurrency;
    const declared = Object.values(history.accesses);
    this.#hasOnlyReads = declared.length > 0 && declared.every((access) => access === 'read');
    this.endpoints = nodes
      .slice(0, concurrency)
      .map((node) => ({ node, isServing: true, updatedNs: -Infinity, eventNs: -Infinity, isMuted: false }));
  }

  /** Reads what the history has gained since the last call. */
  refresh(): this {
    for (; this.#next < this.#history.length; this.#next++) this.#read(this.#next);
    return this;
  }

  onLog({ node, text, timeNs }: LogLine): void {
    const event = `log:${logEventName(text)}`;
    const name = `${node} ${event}`;
    const previousNs = this.#loggedNs.get(name);
    if (previousNs === undefined && this.#loggedNs.size >= LOG_NAMES_MAX) return;
    this.#loggedNs.set(name, timeNs);
    if (timeNs - (previousNs ?? -Infinity) < ROUTINE_NS) return;
    this.rareLine = { event, timeNs, node, peer: null };
    for (const each of this.endpoints) if (each.node === node) each.eventNs = timeNs;
    this.onEvent();
  }

  /** Reads count too, because clients whose reads hang send no update that could show the outage. */
  get downSinceNs(): number {
    return Math.min(this.unservedSinceNs, this.#silentSinceNs);
  }

  /**
   * Whether such a time without service is an outage. A system that responds in batches, as at its
   * checkpoints, always has gaps. The operations that an outage has held up can be most of the latest ones,
   * so the lower quartile stands for the normal latency.
   */
  isOutage(durationNs: number): boolean {
    if (durationNs <= OUTAGE.nsMin) return false;
    this.#outageNsMin ??= OUTAGE.latencies * this.#latenciesNs.toSorted()[LATENCY_SAMPLES / 4]!;
    return durationNs > this.#outageNsMin;
  }

  /** The node that accepted the latest update, if others refuse them: a leader, whatever it is called. */
  get leader(): NodeId | undefined {
    const serving = this.endpoints.filter(({ isServing }) => isServing);
    if (serving.length === 0 || serving.length === this.endpoints.length) return undefined;
    return serving.reduce((a, b) => (b.updatedNs > a.updatedNs ? b : a)).node;
  }

  #read(index: number): void {
    const history = this.#history;
    const [type, timeNs, process] = [
      history.typeAt(index),
      history.timeNsAt(index),
      history.processAt(index),
    ];
    if (process === 'nemesis') {
      this.faultNs = timeNs;
      this.progressNs = [];
      if (type === 'invoke') this.#mute(history.valueAt(index), index);
      return;
    }
    const endpoint = this.endpoints[(process % this.#concurrency) % this.endpoints.length]!;
    const isRead = history.accessAt(index) === 'read';
    // A user's workload may declare its reads and nothing else.
    this.#hasOnlyReads &&= isRead;
    // A deposed leader may go on serving reads.
    const isUpdate = !isRead || this.#hasOnlyReads;
    if (type === 'invoke') {
      this.#silentSinceNs = Math.min(this.#silentSinceNs, timeNs);
      if (isUpdate && endpoint.isServing) this.sentNs = timeNs;
      if (isUpdate) this.unservedSinceNs = Math.min(this.unservedSinceNs, timeNs);
      return;
    }
    const invokedNs = history.timeNsAt(history.pairOf(index));
    const error = history.errorAt(index);
    if (isUnsent(error)) return;
    const isServed = isFromState(responseKind(type, error));
    if (isServed) this.#onServed(timeNs, isUpdate);
    // An operation that times out is older than what the node has served since.
    if (isServed || invokedNs > endpoint.updatedNs) this.#setServing(endpoint, isServed, timeNs);
    if (type !== 'ok' || !isUpdate) return;
    endpoint.updatedNs = Math.max(endpoint.updatedNs, invokedNs);
    this.acknowledgedNs = timeNs;
    this.latencyNs = timeNs - invokedNs;
    this.#latenciesNs[this.#latencyCount++ % LATENCY_SAMPLES] = this.latencyNs;
    this.#outageNsMin = undefined;
    if (invokedNs <= this.faultNs || this.progressNs.push(timeNs) > 1) return;
    // The first update after a fault makes what the other nodes know stale.
    for (const each of this.endpoints) {
      each.isMuted = false;
      if (each.isServing) each.eventNs = timeNs;
    }
  }

  #onServed(timeNs: number, isUpdate: boolean): void {
    const fromNs = this.downSinceNs;
    this.#silentSinceNs = Infinity;
    if (isUpdate) this.unservedSinceNs = Infinity;
    // After a read, the outage continues from the first update that is still unserved.
    const untilNs = Math.min(timeNs, this.downSinceNs);
    if (untilNs <= fromNs || !this.isOutage(timeNs - fromNs)) return;
    this.outages.push({ fromNs, untilNs });
    this.recoveryNsMax = Math.max(this.recoveryNsMax, untilNs - Math.max(fromNs, this.faultNs));
  }

  /** A failed operation tells a node that it is cut off. Without one, it keeps its stale beliefs. */
  #mute(fault: unknown, index: number): void {
    const { nodes = [], links } = (fault ?? {}) as { readonly nodes?: NodeId[]; readonly links?: unknown };
    const mutes = links !== undefined && nodes.length < this.endpoints.length && index % MUTE_EVERY === 0;
    for (const each of this.endpoints) each.isMuted = mutes && nodes.includes(each.node);
  }

  #setServing(endpoint: Endpoint, isServing: boolean, timeNs: number): void {
    if (isServing && !endpoint.isServing) endpoint.eventNs = timeNs;
    endpoint.isServing = isServing;
  }
}
