/**
 * The sender of InstallSnapshot (paper, section 7): sends a snapshot to a follower whose next entry has been
 * compacted. Chunks stream from disk to disk, and only the chunks in flight are held in memory. Each reply
 * carries the offset that the receiver expects, so a transfer starts over by itself if either side restarts.
 */
import type { NodeId } from '../../../src/index.ts';
import type { Applier } from './apply.ts';
import type { RaftCore } from './core.ts';
import type { SnapshotReply } from './messages.ts';
import type { Progress } from './progress.ts';
import type { ProgressTracker } from './tracker.ts';

export class SnapshotSender {
  readonly #core: RaftCore;
  readonly #tracker: ProgressTracker;
  readonly #applier: Applier;

  constructor(core: RaftCore, tracker: ProgressTracker, applier: Applier) {
    this.#core = core;
    this.#tracker = tracker;
    this.#applier = applier;
  }

  start(to: Progress): void {
    this.#core.assert(to.next <= this.#applier.snapshot.index, 'a snapshot replaces compacted entries');
    this.#core.env.log({ name: 'snapshot-sent', to: to.id, index: this.#applier.snapshot.index });
    to.becomeSnapshot(this.#applier.checkpoints.open());
    this.#sendChunks(to);
  }

  /** Pipelines chunks, to avoid one round trip per chunk. */
  #sendChunks(to: Progress): void {
    const { chunkBytes, inflightChunks } = this.#core.config;
    const end = Math.min(to.offset + inflightChunks * chunkBytes, to.source!.checkpoint.bytes);
    for (; to.sent < end; to.sent += chunkBytes) this.#sendChunk(to, to.sent);
  }

  #sendChunk(to: Progress, offset: number): void {
    const { term } = this.#core;
    const { source } = to;
    source!.read(offset, this.#core.config.chunkBytes, (error, data) => {
      if (error !== null) this.#core.onDiskError('snapshot', error);
      else if (this.#core.state === 'leader' && this.#core.term === term && to.source === source)
        this.#core.env.send(to.id, {
          kind: 'snapshot-chunk',
          term,
          checkpoint: source!.checkpoint,
          offset,
          data,
        });
    });
  }

  onReply(from: NodeId, reply: SnapshotReply): void {
    if (this.#core.state !== 'leader' || reply.term !== this.#core.term) return;
    const to = this.#tracker.followerOf(from);
    if (to === undefined) return;
    to.lastContactMs = this.#core.env.monotonic();
    const checkpoint = to.source?.checkpoint;
    if (checkpoint === undefined || reply.index !== checkpoint.number || reply.offset > checkpoint.bytes)
      return;
    // Ignore duplicate replies. Sending a chunk for each would multiply the traffic without bound.
    if (reply.offset === to.offset) return;
    // A lower offset means that the receiver has started over.
    if (reply.offset < to.offset) to.sent = reply.offset;
    to.offset = reply.offset;
    to.hasProgressed = true;
    this.#sendChunks(to);
  }

  /** Retransmits if a transfer has stalled. After the last byte, an empty chunk polls for completion. */
  onHeartbeatTimer(): void {
    if (this.#core.state !== 'leader') return;
    for (const each of this.#tracker.followers) {
      if (each.mode === 'snapshot' && !each.hasProgressed) this.#retransmit(each);
      each.hasProgressed = false;
    }
  }

  #retransmit(to: Progress): void {
    this.#sendChunk(to, to.offset);
    to.sent = to.offset + this.#core.config.chunkBytes;
  }

  onLeadershipLost(): void {
    for (const each of this.#tracker.followers) each.closeSnapshot();
  }
}
