/**
 * Causal broadcast. A batch is sent to all nodes in the local region and to one relay in each other region,
 * so it crosses each WAN link once. It is sent only once it is durable locally. Otherwise a peer could see an
 * update that a crash then loses, and its dot would be reused for a different update.
 *
 * Batches are not acknowledged individually. Heartbeats carry version vectors, and a node that finds a gap
 * pulls the missing updates: from their origin immediately, because each link is FIFO, or from another peer
 * after a timeout.
 */
import { type Env, MalformedError } from '../../../src/index.ts';
import { Outbox } from '../../shared/outbox.ts';
import { covers, hasSeen, joined, type VersionVector } from '../../shared/version-vector.ts';
import type { Change } from '../data/entry.ts';
import type { Heartbeat, Message, PeerItem, Pull } from '../messages.ts';
import { Regions } from '../regions.ts';
import type { Reply } from '../requests.ts';
import { FAILURE_TIMEOUT_MS, HEARTBEAT_MS } from '../settings.ts';
import { Backlog } from './backlog.ts';
import { type Batch, checkedChangesOf } from './batch.ts';
import { isMember } from './members.ts';
import { State } from './state.ts';

const PULL_BYTES = 1 << 20;
/** Maximum number of batches per origin buffered for their dependencies. The excess is pulled later. */
const HELD_MAX = 1000;

interface HeldBatch {
  readonly batch: Batch;
  readonly changes: readonly Change[];
}

export abstract class Broadcast extends State {
  readonly #regions: Regions;
  /** Indexes of all other nodes. */
  protected readonly others: readonly number[];
  protected readonly peers: Outbox<PeerItem>;
  protected readonly replies: Outbox<Reply>;
  /** Retransmission backlog, by origin. */
  protected readonly histories: Backlog[];
  /** The version vector that each node last reported. */
  protected readonly known: VersionVector[];
  readonly #heardMs: number[];
  /** By origin: batches that arrived before their dependencies, keyed by `from`. */
  readonly #held: Map<number, HeldBatch>[];
  /** By origin: time of the last pull. */
  readonly #pulledMs: number[];
  /** By origin: where a gap that a peer can fill starts, and when it was detected. */
  readonly #lacking: ({ readonly after: number; readonly sinceMs: number } | undefined)[];

  constructor(env: Env<Message>) {
    super(env);
    const { nodes, peers } = env;
    this.#regions = new Regions(nodes.length, this.settings.regions);
    this.others = peers.map((peer) => nodes.indexOf(peer));
    this.peers = new Outbox((to, items) => env.send(to, { kind: 'peer', items }));
    this.replies = new Outbox((to, items) => env.send(to, { kind: 'replies', items }));
    this.histories = nodes.map(() => new Backlog(0));
    this.known = nodes.map(() => []);
    this.#heardMs = nodes.map(() => Number.NEGATIVE_INFINITY);
    this.#held = nodes.map(() => new Map());
    this.#pulledMs = nodes.map(() => Number.NEGATIVE_INFINITY);
    this.#lacking = nodes.map(() => undefined);
  }

  protected override onRecovered(): void {
    this.passGaps();
    this.#beat();
  }

  /**
   * Restarts backlogs that lag the version vector: updates from a checkpoint or anti-entropy have no batches.
   */
  protected passGaps(): void {
    this.histories.forEach((history, origin) => {
      if (history.end < this.seen[origin]!) history.restart(this.seen[origin]!);
    });
  }

  readonly #beat = (): void => {
    if (!this.isRunning) return;
    this.onBeat();
    this.env.after(HEARTBEAT_MS, this.#beat);
  };

  protected onBeat(): void {
    const partners = this.partners;
    this.histories.forEach((history, origin) => {
      const all = Math.min(...partners.map((peer) => this.known[peer]![origin] ?? 0));
      history.discardUpTo(all, this.settings.backlogBytes);
    });
    this.seal();
    const beat: Heartbeat = {
      kind: 'heartbeat',
      seen: this.seen.slice(),
      members: this.members,
      nowMs: Math.max(0, Math.floor(this.env.now())),
    };
    for (const peer of this.others) this.sayDurable(peer, beat);
  }

  /** The other current members. */
  protected get partners(): readonly number[] {
    return this.others.filter((node) => isMember(this.members, node));
  }

  override endTurn(): void {
    super.endTurn();
    if (!this.isRunning) return;
    this.peers.flush(this.journal.durable);
    this.replies.flush(this.journal.durable);
  }

  /** Sends the item once everything journaled so far is durable. */
  protected sayDurable(to: number, item: PeerItem): void {
    this.peers.add(this.env.nodes[to]!, item, this.journal.position);
  }

  protected say(to: number, item: PeerItem): void {
    this.peers.add(this.env.nodes[to]!, item, 0);
  }

  // ---- sending ----------------------------------------------------------------------------------

  protected override onBatchMade(batch: Batch): void {
    this.histories[this.me]!.add(batch);
    for (const [region, members] of this.#regions.members.entries()) {
      if (region === this.#regions.of(this.me)) this.#tellRegion(batch);
      else this.sayDurable(this.#relayOf(members), { kind: 'batch', ...batch });
    }
  }

  #tellRegion(batch: Batch): void {
    const { me } = this;
    const region = this.#regions.of(me);
    for (const node of this.#regions.members[region]!)
      if (node !== me && node !== batch.origin) this.sayDurable(node, { kind: 'batch', ...batch });
  }

  /** The relay for a remote region: its first node that appears to be alive. */
  #relayOf(members: readonly number[]): number {
    return members.find((node) => this.isHeard(node)) ?? members[0]!;
  }

  /** Whether other regions are likely to use this node as their relay. */
  protected get isRelay(): boolean {
    const members = this.#regions.members[this.#regions.of(this.me)]!;
    return members.find((node) => node === this.me || this.isHeard(node)) === this.me;
  }

  protected isHeard(node: number): boolean {
    return this.env.monotonic() - this.#heardMs[node]! <= FAILURE_TIMEOUT_MS;
  }

  protected onPull(from: number, { origin, after }: Pull): void {
    const batches = this.histories[origin]?.after(after, PULL_BYTES);
    if (batches === null) this.say(from, { kind: 'truncated' });
    else for (const batch of batches ?? []) this.sayDurable(from, { kind: 'batch', ...batch });
  }

  // ---- receiving --------------------------------------------------------------------------------

  protected onBatch(from: number, batch: Batch): void {
    const { origin } = batch;
    const isKnown = hasSeen(this.seen, origin, batch.to) || this.#held[origin]?.has(batch.from);
    if (isKnown || !this.isStrange(origin)) return;
    const changes = this.#changesOf(from, batch);
    if (changes === null) return;
    if (this.#regions.of(from) !== this.#regions.of(this.me)) this.#tellRegion(batch);
    if (this.isNext(batch)) {
      this.#takeNext({ batch, changes });
      this.takeHeld();
    } else if (this.#held[origin]!.size < HELD_MAX) this.#held[origin]!.set(batch.from, { batch, changes });
  }

  /** Rejects a malformed batch as a whole. It is pulled again later, possibly from another peer. */
  #changesOf(from: number, batch: Batch): readonly Change[] | null {
    try {
      return checkedChangesOf(batch, this.seen.length);
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      const { origin, to } = batch;
      const sender = this.env.nodes[from]!;
      this.env.log({ name: 'batch-refused', sender, origin, to, reason: error.message });
      return null;
    }
  }

  /**
   * Whether peers may have updates of this origin that this node lacks. For its own, only after disk loss.
   */
  protected isStrange(origin: number): boolean {
    return origin !== this.me || !this.members.isReady;
  }

  /** Whether the batch is deliverable. Dependencies on other origins count only with causal delivery. */
  protected isNext({ origin, from, after }: Batch): boolean {
    if (from > this.seen[origin]!) return false;
    return this.settings.delivery === 'arrival' || covers(this.seen, after);
  }

  #takeNext({ batch, changes }: HeldBatch): void {
    this.take(batch, changes);
    this.histories[batch.origin]!.add(batch);
  }

  /** Applies all buffered batches that have become deliverable. */
  protected takeHeld(): void {
    for (let hasTaken = true; hasTaken; ) {
      hasTaken = false;
      this.#held.forEach((held, origin) => {
        for (const [from, each] of held) {
          const isNew = each.batch.to > this.seen[origin]!;
          if (isNew && !this.isNext(each.batch)) continue;
          held.delete(from);
          if (!isNew) continue;
          this.#takeNext(each);
          hasTaken = true;
        }
      });
    }
  }

  protected override onBatchRecovered(batch: Batch): void {
    this.histories[batch.origin]!.add(batch);
  }

  protected onPeerBeat(from: number, { seen, members, nowMs }: Heartbeat): void {
    this.#heardMs[from] = this.env.monotonic();
    this.known[from] = seen;
    this.clock.recordPeerTime(from, nowMs);
    const epochs = joined(this.members.epochs, members.epochs);
    if (!covers(this.members.epochs, epochs)) this.changeMembers({ ...this.members, epochs });
    for (let origin = 0; origin < this.seen.length; origin++)
      if (this.isStrange(origin) && (seen[origin] ?? 0) > this.#reachOf(origin)) this.#lacks(origin, from);
  }

  /** The highest contiguous sequence number received from an origin, including buffered batches. */
  #reachOf(origin: number): number {
    let reach = this.seen[origin]!;
    for (let next = this.#held[origin]!.get(reach); next !== undefined; ) {
      reach = next.batch.to;
      next = this.#held[origin]!.get(reach);
    }
    return reach;
  }

  /** Called when `node` has updates of `origin` that are missing here. Pulls them when due. */
  #lacks(origin: number, node: number): void {
    const nowMs = this.env.monotonic();
    const after = this.#reachOf(origin);
    const patienceMs = FAILURE_TIMEOUT_MS + 2 * this.settings.wanMs;
    if (this.#lacking[origin]?.after !== after) this.#lacking[origin] = { after, sinceMs: nowMs };
    const isLate = nowMs - this.#lacking[origin]!.sinceMs > patienceMs;
    if ((node !== origin && !isLate) || nowMs - this.#pulledMs[origin]! < patienceMs) return;
    this.#pulledMs[origin] = nowMs;
    this.say(node, { kind: 'pull', origin, after });
  }
}
