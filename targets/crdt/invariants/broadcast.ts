/**
 * Batches take the planned route and are delivered at once. Pulls repair any gap, and so hide faults in that.
 */

import { after as afterCall } from '../../shared/invariants/calls.ts';
import { covers } from '../../shared/version-vector.ts';
import type { PeerItem, Pull } from '../messages.ts';
import type { Batch } from '../replica/batch.ts';
import { isMember } from '../replica/members.ts';
import { FAILURE_TIMEOUT_MS, settingsOf } from '../settings.ts';
import type { ObservedReplica, ReplicaCheck } from './observed-replica.ts';

/** Well below the number of batches that a replica buffers. */
const TRACKED_MAX = 200;

export class BroadcastCheck implements ReplicaCheck {
  readonly #replica: ObservedReplica;
  readonly #timeoutMs: number;
  readonly #heartbeatMs: number[];
  /** By origin. */
  readonly #pulledMs: number[];
  /** By origin, the updates that heartbeats have reported and the replica lacks, oldest first. */
  readonly #gaps: { readonly upTo: number; readonly sinceMs: number }[][];
  /** By origin, since when heartbeats have found the replica stuck at one sequence number. */
  readonly #stalls = new Map<number, { readonly seq: number; readonly sinceMs: number }>();
  readonly #backlogs: { start: number; bytes: number }[];
  /** By peer, the origins whose batches it has pulled. */
  readonly #pulledBy: Set<number>[];
  /** Received, but not applied yet. */
  #waiting: Batch[] = [];
  #hasOverflowed = false;
  #heartbeatFrom = -1;
  #isPeerTurn = false;
  #hasMerged = false;

  constructor(replica: ObservedReplica) {
    const { env } = replica.parts;
    this.#replica = replica;
    this.#timeoutMs = FAILURE_TIMEOUT_MS + 2 * settingsOf(env).wanMs;
    this.#heartbeatMs = env.nodes.map(() => Number.NEGATIVE_INFINITY);
    this.#pulledMs = env.nodes.map(() => Number.NEGATIVE_INFINITY);
    this.#backlogs = env.nodes.map(() => ({ start: Number.POSITIVE_INFINITY, bytes: 0 }));
    this.#pulledBy = env.nodes.map(() => new Set());
    this.#gaps = env.nodes.map(() => []);
    afterCall(replica.parts.broadcast, 'tick', () => {
      for (const origin of env.nodes.keys())
        if (replica.parts.broadcast.backlogOf(origin).bytes > settingsOf(env).backlogBytes)
          this.#fail(`keeps a backlog of ${replica.nameOf(origin)} beyond its limit`);
    });
  }

  #noteGaps(reported: readonly number[]): void {
    const { seen } = this.#replica.parts.state;
    for (let origin = 0; origin < reported.length; origin++) {
      const [gaps, upTo] = [this.#gaps[origin]!, reported[origin]!];
      if (upTo <= seen[origin]!) continue;
      while (gaps.length > 0 && gaps[0]!.upTo <= seen[origin]!) gaps.shift();
      if (upTo > (gaps.at(-1)?.upTo ?? 0)) gaps.push({ upTo, sinceMs: this.#replica.nowMs });
    }
  }

  onLog(name: string): void {
    this.#hasMerged ||= name === 'caught-up';
    if (name === 'batch-refused') this.#fail('refused a batch as malformed');
  }

  onItem(from: number, item: PeerItem): void {
    this.#isPeerTurn = true;
    if (item.kind === 'batch') this.#onBatch(from, item);
    else if (item.kind === 'pull') this.#onPull(from, item);
    else if (item.kind === 'part') this.#hasMerged = true;
    else if (item.kind === 'heartbeat') {
      this.#heartbeatMs[from] = this.#replica.nowMs;
      this.#heartbeatFrom = from;
      this.#noteGaps(item.seen);
    }
  }

  #onBatch(from: number, batch: Batch): void {
    const { state, peers } = this.#replica.parts;
    const { origin, to } = batch;
    if (origin === state.me || to <= state.seen[origin]!) return;
    if (this.#waiting.some((each) => each.origin === origin && each.from === batch.from)) return;
    this.#hasOverflowed ||= this.#waiting.length >= TRACKED_MAX;
    if (this.#hasOverflowed) return;
    this.#waiting.push(batch);
    const region = peers.regions.of(state.me);
    if (peers.regions.of(from) === region || this.#hasMerged) return;
    for (const node of peers.regions.members[region]!)
      if (node !== state.me && node !== origin) this.#expectBatch(node, batch);
  }

  #expectBatch(node: number, { origin, to }: Batch): void {
    this.#replica.expect(
      node,
      `the batch up to ${origin}:${to}`,
      (sent) => sent.kind === 'batch' && sent.origin === origin && sent.to === to,
    );
  }

  #onPull(from: number, { origin, after }: Pull): void {
    const { state, broadcast } = this.#replica.parts;
    this.#pulledBy[from]!.add(origin);
    if (state.seen[origin]! <= after || this.#hasMerged) return;
    const isRetained = broadcast.backlogOf(origin).start <= after;
    const isReply = (sent: PeerItem) =>
      isRetained
        ? sent.kind === 'batch' && sent.origin === origin && sent.from <= after && sent.to > after
        : sent.kind === 'truncated';
    this.#replica.expect(from, `a reply to its pull after ${origin}:${after}`, isReply);
  }

  onSendItem(to: number, item: PeerItem): void {
    const replica = this.#replica;
    const { state, peers } = replica.parts;
    if (item.kind === 'pull') this.#checkPull(to, item);
    if (item.kind !== 'batch' || this.#pulledBy[to]!.has(item.origin)) return;
    const isLocal = peers.regions.of(to) === peers.regions.of(state.me);
    if (to === item.origin || (!isLocal && item.origin !== state.me))
      this.#fail(`relayed a batch of ${replica.nameOf(item.origin)} to ${replica.nameOf(to)}`);
  }

  #checkPull(peer: number, { origin, after }: Pull): void {
    const { nowMs, last, parts } = this.#replica;
    if (nowMs - this.#pulledMs[origin]! < this.#timeoutMs - 1)
      this.#fail('repeated a pull before its timeout');
    const isOwn = origin === parts.state.me && last.members.isReady;
    if (isOwn || after < last.seen[origin]! || after >= (this.#replica.reported[peer]![origin] ?? 0))
      this.#fail(`pulled the updates after ${origin}:${after} from ${this.#replica.nameOf(peer)} needlessly`);
    const sinceMs = this.#gaps[origin]!.find(({ upTo }) => upTo > after)?.sinceMs ?? nowMs;
    if (peer !== origin && nowMs - sinceMs < this.#timeoutMs - 1)
      this.#fail(`pulled the updates after ${origin}:${after} from a third node while they may be in flight`);
    this.#pulledMs[origin] = nowMs;
  }

  afterTurn(): void {
    const { state } = this.#replica.parts;
    if (this.#waiting.length > 0 && this.#isPeerTurn) this.#checkDelivered();
    if (this.#heartbeatFrom >= 0) {
      this.#checkGap(this.#heartbeatFrom);
      this.#checkStalls(this.#heartbeatFrom);
    }
    if (state.seen[state.me] !== this.#replica.last.seen[state.me] && state.members.isReady)
      this.#expectBroadcast();
    this.#checkBacklogs();
    this.#heartbeatFrom = -1;
    this.#isPeerTurn = false;
    this.#hasMerged = false;
  }

  #checkDelivered(): void {
    const { seen } = this.#replica.parts.state;
    const isCausal = this.#replica.truth.cluster.settings.delivery === 'causal';
    this.#waiting = this.#waiting.filter(({ origin, to }) => to > seen[origin]!);
    const ready = this.#waiting.find(
      ({ origin, from, after }) => from <= seen[origin]! && (!isCausal || covers(seen, after)),
    );
    if (ready !== undefined)
      this.#fail(`holds back the batch up to ${ready.origin}:${ready.to}, although it has its dependencies`);
  }

  /** Links are FIFO, so a gap that the origin itself reports is pulled at once. */
  #checkGap(origin: number): void {
    const { nowMs, reported, parts } = this.#replica;
    if (
      this.#hasOverflowed ||
      reported[origin]![origin]! <= parts.state.seen[origin]! ||
      this.#waiting.some((each) => each.origin === origin)
    )
      return;
    if (nowMs - this.#pulledMs[origin]! > this.#timeoutMs + 1)
      this.#fail(`does not pull the updates of ${this.#replica.nameOf(origin)} that it lacks`);
  }

  /** Updates spread while their origin is unreachable: after a timeout, any peer that has them will do. */
  #checkStalls(peer: number): void {
    const { nowMs, reported, last, parts } = this.#replica;
    const { seen, me } = parts.state;
    for (let origin = 0; origin < seen.length && !this.#hasOverflowed; origin++) {
      const seq = seen[origin]!;
      if (origin === me || (reported[peer]![origin] ?? 0) <= seq || seq !== last.seen[origin]) continue;
      if (this.#waiting.some((each) => each.origin === origin)) continue;
      const stall = this.#stalls.get(origin);
      if (stall?.seq !== seq) this.#stalls.set(origin, { seq, sinceMs: nowMs });
      else if (nowMs - Math.max(stall.sinceMs, this.#pulledMs[origin]!) > this.#timeoutMs + 1)
        this.#fail(`does not pull the updates after ${origin}:${seq} from ${this.#replica.nameOf(peer)}`);
    }
  }

  #expectBroadcast(): void {
    const { nowMs, last, parts } = this.#replica;
    const { me } = parts.state;
    const batches = parts.broadcast.backlogOf(me).after(last.seen[me]!, Number.POSITIVE_INFINITY) ?? [];
    // A heartbeat in the same turn may have changed the relay.
    if (this.#heartbeatFrom >= 0) return;
    for (const nodes of parts.peers.regions.members) {
      const relay = nodes.find((node) => nowMs - this.#heartbeatMs[node]! <= FAILURE_TIMEOUT_MS) ?? nodes[0]!;
      for (const node of nodes.includes(me) ? nodes : [relay])
        if (node !== me) for (const batch of batches) this.#expectBatch(node, batch);
    }
  }

  /** A backlog ends at the version vector, and loses a batch only when all members have it or it is full. */
  #checkBacklogs(): void {
    const { reported, parts } = this.#replica;
    const { state, broadcast, peers, env } = parts;
    const { backlogBytes } = settingsOf(env);
    for (let origin = 0; origin < this.#backlogs.length; origin++) {
      const { start, end, bytes } = broadcast.backlogOf(origin);
      const known = this.#backlogs[origin]!;
      if (end !== state.seen[origin] || (bytes === 0) !== (start === end))
        this.#fail(`retains ${bytes} bytes for (${start}, ${end}] of ${origin}, at [${state.seen}]`);
      if (start > known.start && !this.#hasMerged) {
        const isNeeded = peers.all.some(
          (peer) => isMember(state.members, peer) && (reported[peer]![origin] ?? 0) < start,
        );
        if (isNeeded && known.bytes <= backlogBytes)
          this.#fail(`dropped the batches up to ${origin}:${start}, which a member lacks`);
      }
      known.start = start;
      known.bytes = bytes;
    }
  }

  #fail(what: string): void {
    this.#replica.fail('broadcast', what);
  }
}
