/** A follower as its leader must see it, derived from the messages between them alone. */
import type { NodeId } from '../../../../src/index.ts';
import type { Append, AppendReply, SnapshotChunk, SnapshotReply } from '../../consensus/messages.ts';
import type { Turn } from './turn.ts';

export class Peer {
  readonly id: NodeId;
  /** The highest index and round that it has acknowledged. */
  acked = 0;
  round = 0;
  /** When the leader last heard from it, and last sent it an append. */
  heardMs: number;
  sentMs: number;
  /**
   * The leader counts all its replies: it has been a member since the election, and has needed neither a
   * snapshot nor admission.
   */
  isSteady: boolean;
  readonly #turn: Turn;
  #mode: 'first-probe' | 'pipelined' | 'unknown';
  #sentIndex: number;
  /** The last index of each append that is certainly still in flight. */
  readonly #inflight: number[] = [];
  /** A rejection in this turn that the leader has yet to act on. */
  #rejection: AppendReply | null = null;
  #snapshotOffset = 0;

  constructor(turn: Turn, id: NodeId, isSteady: boolean) {
    this.#turn = turn;
    this.id = id;
    this.isSteady = isSteady;
    this.#mode = isSteady ? 'first-probe' : 'unknown';
    this.#sentIndex = turn.group.log.lastIndex;
    this.heardMs = turn.cluster.timeMs;
    this.sentMs = this.heardMs;
  }

  /** The leader may discard what it knew of this follower. */
  reset(): void {
    this.isSteady = false;
    this.#mode = 'unknown';
    this.#inflight.length = 0;
  }

  onReply(reply: AppendReply): void {
    if (reply.round > this.round) this.round = reply.round;
    if (reply.ok) {
      if (reply.index > this.acked) this.acked = reply.index;
      while (this.#inflight.length > 0 && this.#inflight[0]! <= reply.index) this.#inflight.shift();
      if (this.#mode === 'first-probe') this.#mode = 'pipelined';
    } else if (this.#mode !== 'pipelined' || reply.index > this.acked) {
      if (this.#mode === 'pipelined') this.#rejection = reply;
      this.#mode = 'unknown';
      this.#inflight.length = 0;
    }
  }

  onAppend({ prevIndex, entries }: Append): void {
    const { config, cluster } = this.#turn;
    this.sentMs = cluster.timeMs;
    if (this.#rejection !== null) this.#onBacktracked(this.#rejection, prevIndex);
    if (this.#mode !== 'unknown' && prevIndex !== this.#sentIndex)
      this.#fail(`continued after entry ${prevIndex}, but had sent ${this.id} all up to ${this.#sentIndex}`);
    if (entries.length === 0) return;
    const last = prevIndex + entries.length;
    let bytes = 0;
    if (entries.length > 1) for (const { data } of entries) bytes += data.length;
    if (entries.length > config.batchEntries || bytes > config.batchBytes)
      this.#fail(`sent ${this.id} a batch of ${entries.length} entries and ${bytes} bytes`);
    const isFullBatch = entries.length === config.batchEntries && last - this.acked <= config.inflightEntries;
    const window = this.#mode === 'first-probe' ? 1 : isFullBatch ? Infinity : config.inflightAppends;
    if (this.#inflight.push(last) > window)
      this.#fail(`has ${this.#inflight.length} appends in flight to ${this.id}`);
    this.#sentIndex = last;
  }

  #onBacktracked({ index, hintIndex, hintTerm }: AppendReply, prevIndex: number): void {
    this.#rejection = null;
    if (prevIndex >= index || (prevIndex < hintIndex && this.#turn.hasEntry(hintIndex, hintTerm)))
      this.#fail(
        `went back to entry ${prevIndex} when ${this.id} rejected ${index} with the hint ${hintIndex}`,
      );
  }

  onSnapshotStarted(): void {
    const { baseIndex } = this.#turn.group.log;
    const hint = this.#rejection;
    const isNeedless =
      hint === null
        ? this.#mode !== 'unknown' && this.#sentIndex >= baseIndex
        : this.#turn.hasEntry(hint.hintIndex, hint.hintTerm);
    if (isNeedless) this.#fail(`sent ${this.id} a snapshot although it has the entries that are needed`);
    this.#rejection = null;
    this.#snapshotOffset = 0;
    this.reset();
  }

  onSnapshotReply({ offset }: SnapshotReply): void {
    this.heardMs = this.#turn.cluster.timeMs;
    this.#snapshotOffset = Math.max(this.#snapshotOffset, offset);
  }

  onChunk({ offset, data }: SnapshotChunk): void {
    const { chunkBytes, inflightChunks } = this.#turn.config;
    if (data.length > chunkBytes || offset >= this.#snapshotOffset + inflightChunks * chunkBytes)
      this.#fail(`sent ${this.id} ${data.length} snapshot bytes at ${offset}, outside the window`);
  }

  /** At the end of a turn, nothing that the window has room for is left unsent. */
  checkSent(lastIndex: number): void {
    if (this.#rejection !== null) this.#fail(`did not go back when ${this.id} rejected an append`);
    this.#rejection = null;
    if (this.#mode === 'unknown' || this.#sentIndex === lastIndex) return;
    if (this.#inflight.length < (this.#mode === 'pipelined' ? this.#turn.config.inflightAppends : 1))
      this.#fail(`withholds the entries after ${this.#sentIndex} from ${this.id}`);
  }

  #fail(deed: string): void {
    this.#turn.fail('flow-control', deed);
  }
}
