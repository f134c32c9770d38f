/**
 * The leader's view of one member, like etcd's `Progress`. In `replicate` mode appends are pipelined: `next`
 * advances on send and `match` on acknowledgement. After a rejection or an election, `probe` mode sends one
 * append at a time until one is accepted. The leader also tracks itself, so that quorums are computed
 * uniformly.
 */
import type { CheckpointSource, NodeId } from '../../../src/index.ts';

export type ProgressMode = 'probe' | 'replicate' | 'snapshot';

export class Progress {
  readonly id: NodeId;
  mode: ProgressMode = 'probe';
  /** The paper's `nextIndex`: the next entry to send. */
  next = 1;
  /** The paper's `matchIndex`: the last entry known to be durable on the member. */
  match = 0;
  /** In probe mode, the `prevIndex` of the append in flight, or -1 if there is none. */
  probing = -1;
  /** The last index of each append in flight, oldest first. */
  readonly inflight: number[] = [];
  /** The latest heartbeat round that the member confirmed. */
  round = 0;
  /** Replies to earlier rounds are ignored: they may predate the loss of the member's disk. */
  minRound = 0;
  /** The nonce of its latest admission request, or 0 if it has sent none. */
  admissionNonce = 0;
  /** False for a removed node that has yet to learn of its removal. */
  isMember = true;
  /** When it last replied in this term. */
  lastContactMs = 0;
  /**
   * The snapshot being sent, the acknowledged and sent offsets, and whether it advanced since the last
   * heartbeat.
   */
  source: CheckpointSource | null = null;
  offset = 0;
  sent = 0;
  hasProgressed = false;

  constructor(id: NodeId) {
    this.id = id;
  }

  /** Resets the state for a new term or a new member. */
  reset(next: number, nowMs: number): void {
    this.match = 0;
    this.round = 0;
    this.lastContactMs = nowMs;
    this.probeFrom(next);
  }

  probeFrom(next: number): void {
    this.mode = 'probe';
    this.next = next;
    this.probing = -1;
    this.inflight.length = 0;
    this.closeSnapshot();
  }

  /** The match index, or the index of the snapshot being sent. */
  get effectiveMatch(): number {
    return this.source?.checkpoint.number ?? this.match;
  }

  closeSnapshot(): void {
    this.source?.close();
    this.source = null;
  }

  /** Records an acknowledgement up to `index`. Returns true if `match` advanced. */
  accepted(index: number): boolean {
    const inflight = this.inflight;
    while (inflight.length > 0 && inflight[0]! <= index) inflight.shift();
    if (this.mode === 'probe') {
      this.mode = 'replicate';
      this.probing = -1;
    }
    this.next = Math.max(this.next, index + 1);
    if (index <= this.match) return false;
    this.match = index;
    return true;
  }

  /** False for a stale rejection, which refers to an append that has been superseded. */
  isCurrentRejection(rejectedIndex: number): boolean {
    if (this.mode === 'snapshot') return false;
    return this.mode === 'probe' ? this.probing === rejectedIndex : rejectedIndex > this.match;
  }

  becomeSnapshot(source: CheckpointSource): void {
    this.mode = 'snapshot';
    this.source = source;
    this.offset = 0;
    this.sent = 0;
    this.hasProgressed = true;
    this.inflight.length = 0;
  }
}

/** The fields over which quorums are computed. */
export type ProgressField = 'match' | 'round' | 'lastContactMs';

/** The highest value that a majority has reached. Groups are small, so a quadratic scan replaces sorting. */
export function majorityValue(of: readonly Progress[], field: ProgressField): number {
  let best = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < of.length; i++) {
    const value = fieldOf(of[i]!, field);
    if (value > best && 2 * countOf(of, field, value) > of.length) best = value;
  }
  return best;
}

function countOf(of: readonly Progress[], field: ProgressField, min: number): number {
  let count = 0;
  for (let i = 0; i < of.length; i++) if (fieldOf(of[i]!, field) >= min) count++;
  return count;
}

/** `progress[field]` would be a megamorphic lookup. */
function fieldOf(progress: Progress, field: ProgressField): number {
  if (field === 'match') return progress.match;
  return field === 'round' ? progress.round : progress.lastContactMs;
}
