/**
 * One API server replica. Objects are replicated with Raft. The leader serves reads and writes, and every
 * replica serves watches.
 */
import { type Env, type NodeId, scopedEnv } from '../../../src/index.ts';
import { CONFIG, type GroupOwner, type PeerMessage, RaftGroup } from '../../raft/system.ts';
import { type Applied, commandBytes, RegistryMachine } from './machine.ts';
import type { ApiMessage } from './messages.ts';
import { Registry } from './registry.ts';
import { type ApiResponse, type Call, type Query, rejection, type WatchEvent } from './requests.ts';

/** Long-poll timeout of a watch. */
export const WATCH_MS = 1000;

interface Watch {
  readonly from: NodeId;
  readonly id: number;
  readonly kinds: readonly string[];
  /** The watch has no undelivered events up to this revision. */
  since: number;
  readonly untilMs: number;
}

export interface ApiSettings {
  /** Number of events retained for watches. */
  readonly watchCacheSize: number;
  /** Maximum events per response. */
  readonly watchBatchEvents: number;
  /** Number of log entries between snapshots. */
  readonly snapshotEntries: number;
}

export class ApiServer implements GroupOwner {
  readonly #env: Env<ApiMessage>;
  readonly #machine: RegistryMachine;
  readonly #group: RaftGroup;
  readonly #batchEvents: number;
  #watches: Watch[] = [];
  /** The revision at which watches were last checked. 0 forces a check. */
  #notifiedRevision = 0;

  constructor(env: Env<ApiMessage>, { watchCacheSize, watchBatchEvents, snapshotEntries }: ApiSettings) {
    this.#batchEvents = watchBatchEvents;
    this.#env = env;
    this.#machine = new RegistryMachine(new Registry(watchCacheSize, env.nodes));
    const wrap = (message: PeerMessage): ApiMessage => ({ kind: 'raft', message });
    this.#group = new RaftGroup(scopedEnv(env, { files: '', wrap }), {
      machine: this.#machine,
      config: { ...CONFIG, snapshotEntries, trailingEntries: snapshotEntries },
      owner: this,
    });
  }

  start(): void {
    this.#group.onStart();
  }

  onMessage(from: NodeId, message: ApiMessage): void {
    if (message.kind === 'raft') {
      if (this.#env.peers.includes(from)) this.#group.onMessage(from, message.message);
    } else if (message.kind === 'call' && this.#group.isRunning) this.#serve(from, message.id, message.call);
  }

  #serve(from: NodeId, id: number, call: Call): void {
    const isWatch = call.kind === 'query' && call.query.kind === 'watch';
    const { leaderId } = this.#group;
    if (isWatch ? leaderId === '' : !this.#group.isLeader)
      this.#respond(from, id, rejection('ServiceUnavailable', 'this API server does not lead', leaderId));
    else if (call.kind === 'query') this.#query(from, id, call.query);
    else this.#group.propose(commandBytes({ from, id, nowMs: this.#env.now(), call }));
  }

  #respond(to: NodeId, id: number, result: ApiResponse): void {
    this.#env.send(to, { kind: 'result', id, result });
  }

  // ---- reads ---------------------------------------------------------------------------------------

  #query(from: NodeId, id: number, query: Query): void {
    if (query.kind === 'watch') {
      const { kinds, from: since } = query;
      this.#watches.push({ from, id, kinds, since, untilMs: this.#env.monotonic() + WATCH_MS });
      if (since < this.#notifiedRevision) this.#notifiedRevision = 0;
      return;
    }
    this.#group.read((isReadable) => {
      const lost = rejection('ServiceUnavailable', 'this API server does not lead any more');
      this.#respond(from, id, isReadable ? this.#read(query) : lost);
    });
  }

  #read(query: Exclude<Query, { kind: 'watch' }>): ApiResponse {
    const { registry } = this.#machine;
    if (query.kind === 'get') return registry.get(query.ref);
    if (query.kind === 'trail') return { kind: 'trail', steps: registry.trail.steps };
    return { kind: 'objects', revision: registry.revision, objects: registry.list(query.kinds) };
  }

  // ---- watches ----------------------------------------------------------------------------------

  /** Called at the end of each turn. */
  endTurn(): void {
    const { revision } = this.#machine.registry;
    const [oldest] = this.#watches;
    if (
      revision !== this.#notifiedRevision ||
      (oldest !== undefined && this.#env.monotonic() >= oldest.untilMs)
    )
      this.#watches = this.#watches.filter((watch) => !this.#notify(watch));
    this.#notifiedRevision = revision;
    this.#group.flush();
  }

  /** Responds and returns true if the watch has events, has expired or has timed out. */
  #notify(watch: Watch): boolean {
    const { registry } = this.#machine;
    const isOver = this.#env.monotonic() >= watch.untilMs;
    // This replica may lag behind the one that the client used before.
    if (registry.revision <= watch.since && !isOver) return false;
    const all = registry.watchCache.since(watch.since);
    if (all === null) {
      this.#respond(watch.from, watch.id, rejection('Expired', `changes since ${watch.since} are forgotten`));
      return true;
    }
    const { kinds } = watch;
    const matching = kinds.length === 0 ? all : all.filter(({ object }) => kinds.includes(object.kind));
    watch.since = Math.max(registry.revision, watch.since);
    if (matching.length === 0 && !isOver) return false;
    const events = matching.slice(0, this.#batchEvents);
    const next = events.length < matching.length ? lastOf(events) : watch.since;
    this.#respond(watch.from, watch.id, { kind: 'events', next, events });
    return true;
  }

  // ---- writes --------------------------------------------------------------------------------------

  onApplied(): void {
    const { latest } = this.#machine;
    if (latest === null || !this.#group.isLeader) return;
    this.#respond(latest.command.from, latest.command.id, latest.result);
  }

  /** Pending writes get no response. Their clients time out and must re-read to learn the outcome. */
  onLeadershipLost(): void {}

  get group(): RaftGroup {
    return this.#group;
  }

  get registry(): Registry {
    return this.#machine.registry;
  }

  get latestWrite(): Applied | null {
    return this.#machine.latest;
  }

  get isLeader(): boolean {
    return this.#group.isLeader;
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { term, leader, commitIndex } = this.#group.status();
    const { revision } = this.#machine.registry;
    return {
      term: term!,
      leader: leader!,
      commitIndex: commitIndex!,
      revision,
      watches: this.#watches.length,
    };
  }
}

function lastOf(events: readonly WatchEvent[]): number {
  return Number(events.at(-1)!.object.metadata.resourceVersion);
}
