/**
 * Forgetting deleted keys. A deleted key is kept, as somebody may still have what it was: an owner that was
 * away, a message that is held up. Time proves nothing here. A node may forget a key when nobody has
 * anything of it any more, and nothing of it is on its way:
 *
 * 1. It tells all members which keys it would like to forget. Who has nothing that they do not cover says
 *    so in all its beats from then on, and objects if anything of them turns up later.
 * 2. Who has heard that from all others has had all that they had sent before, as messages of one link
 *    come in order. It agrees, and when all have agreed the keys are forgotten.
 *
 * Each node forgets for itself. Who gets a deleted key again from one that still has it forgets it again.
 */
import { Reader, Writer } from '../../../src/index.ts';
import { covers, type VersionVector } from '../../shared/version-vector.ts';
import { PATIENCE_MS } from '../settings.ts';
import { Comparisons } from './comparisons.ts';
import { RECORD } from './durable.ts';
import type { KeyState } from './key-state.ts';
import type { Beat, Farewell, Funeral } from './messages.ts';
import { eachRecord, type RecordView, writeRecord } from './records.ts';
import type { RingState } from './ring.ts';

/** Keys that are forgotten together. */
const KEYS_MAX = 256;

type Grave = readonly [key: string, state: KeyState];

/** One that this node holds. */
interface OwnFuneral {
  readonly number: number;
  readonly sinceMs: number;
  readonly graves: readonly Grave[];
  /** Members that have agreed. */
  readonly agreed: Set<number>;
}

/** One of another node. */
interface Attended {
  readonly number: number;
  readonly keys: ReadonlySet<string>;
  hasAnswered: boolean;
}

export abstract class Graves extends Comparisons {
  #own: OwnFuneral | null = null;
  /** By the node that holds it. */
  readonly #attended = new Map<number, Attended>();
  /** By node: what its beats say of funerals. */
  readonly #heard = new Map<number, readonly number[]>();

  // ---- own --------------------------------------------------------------------------------------

  protected override onBeat(): void {
    const nowMs = this.env.monotonic();
    if (this.#own === null || nowMs - this.#own.sinceMs > PATIENCE_MS) this.#hold(nowMs);
    super.onBeat();
  }

  #hold(sinceMs: number): void {
    this.#own = null;
    const { members } = this.ring.state;
    if (this.store.graves.size === 0 || members.some(({ phase }) => phase !== 'member')) return;
    const graves = this.#graves();
    if (graves.length === 0) return;
    const number = this.nextId();
    this.#own = { number, sinceMs, graves, agreed: new Set() };
    const writer = new Writer();
    for (const [key, state] of graves) writeRecord(key, state, writer);
    const records = writer.bytesCopy();
    for (const { node } of members)
      if (node !== this.me) this.sayDurable(node, { kind: 'funeral', number, records });
    if (members.length === 1) this.#end(this.#own);
  }

  /** Some that no stream of this node brings to anybody as they were before. */
  #graves(): Grave[] {
    const graves: Grave[] = [];
    for (const [key, state] of this.store.graves) {
      if (this.#hasLeft(state)) graves.push([key, state]);
      if (graves.length === KEYS_MAX) break;
    }
    return graves;
  }

  /** Whether all that this node has written to the key is confirmed, and will not be sent again. */
  #hasLeft({ seen }: KeyState): boolean {
    const last = seen[this.number] ?? 0;
    return this.others.every((peer) => !this.streams[peer]!.brings(last));
  }

  protected onFarewell(from: number, { number, isAgreed }: Farewell): void {
    const own = this.#own;
    if (own?.number !== number) return;
    if (!isAgreed) this.#own = null;
    else if (own.agreed.add(from).size === this.ring.state.members.length - 1) this.#end(own);
  }

  /** Forgets all that are still as they were. */
  #end({ graves }: OwnFuneral): void {
    this.#own = null;
    this.forget(graves.flatMap(([key, state]) => (this.store.graves.get(key) === state ? key : [])));
  }

  protected forget(keys: readonly string[]): void {
    const record = this.journal.record().u8(RECORD.forgotten);
    for (const key of keys) {
      record.string(key);
      this.store.remove(key, this.journal.position);
    }
  }

  protected override recoverRecord(kind: number, from: Reader, position: number): void {
    if (kind !== RECORD.forgotten) super.recoverRecord(kind, from, position);
    else while (from.remaining > 0) this.store.remove(from.string(), position);
  }

  // ---- those of others --------------------------------------------------------------------------

  protected onFuneral(from: number, { number, records }: Funeral): void {
    const keys = new Set<string>();
    let isFree = true;
    eachRecord(new Reader(records), (key, { seen }) => {
      keys.add(key);
      if (!this.#isCovered(key, seen)) isFree = false;
    });
    if (!isFree) this.#object(from, number);
    else {
      this.#attended.set(from, { number, keys, hasAnswered: false });
      this.funerals[from] = number;
    }
  }

  /** Whether this node has nothing of the key that a funeral does not cover. */
  #isCovered(key: string, seen: VersionVector): boolean {
    const own = this.store.stateOf(key);
    return own.siblings.length === 0 && covers(seen, own.seen) && this.#hasLeft(own);
  }

  #object(to: number, number: number): void {
    this.#attended.delete(to);
    this.sayDurable(to, { kind: 'farewell', number, isAgreed: false });
  }

  /** What comes from others may be what some funeral is for. */
  protected override take(record: RecordView, position: number): boolean {
    const isNew = super.take(record, position);
    if (isNew && !record.isDeleted && this.#attended.size > 0) {
      const key = record.key();
      for (const [holder, { number, keys }] of this.#attended)
        if (keys.has(key)) this.#object(holder, number);
    }
    return isNew;
  }

  protected override onPeerBeat(from: number, beat: Beat): void {
    super.onPeerBeat(from, beat);
    this.#heard.set(from, beat.funerals);
    for (const [holder, attended] of this.#attended) {
      if (attended.hasAnswered || !this.#haveAllSeenNothing(holder, attended.number)) continue;
      attended.hasAnswered = true;
      this.sayDurable(holder, { kind: 'farewell', number: attended.number, isAgreed: true });
    }
  }

  #haveAllSeenNothing(holder: number, number: number): boolean {
    const others = this.ring.state.members.filter(({ node }) => node !== this.me && node !== holder);
    return others.every(({ node }) => this.#heard.get(node)?.[holder] === number);
  }

  protected override changeRing(state: RingState, position: number): void {
    super.changeRing(state, position);
    this.#own = null;
    this.#attended.clear();
    this.#heard.clear();
  }
}
