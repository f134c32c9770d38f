/**
 * Reading from several replicas. The owner that was asked compares what the others have with what it has
 * itself, and merges what is new. Before it answers it makes sure that as many owners as were asked for have
 * all that it shows (*read repair*): else the next reader might ask others, and see less.
 */
import { covers, NOTHING_SEEN } from '../../shared/version-vector.ts';
import type { Request } from '../requests.ts';
import { PATIENCE_MS } from '../settings.ts';
import type { Asker } from './core.ts';
import { type KeyState, merged } from './key-state.ts';
import type { Ask, Mend, Mended, Told } from './messages.ts';
import { isEnough } from './quorum.ts';
import type { Group, RingState } from './ring.ts';
import { Writes } from './writes.ts';

export interface OpenRead {
  readonly asker: Asker;
  readonly request: Request;
  readonly groups: readonly Group[];
  readonly sinceMs: number;
  /** What each owner is known to have. */
  readonly told: Map<number, KeyState>;
  /** All of it together, once enough have answered. */
  shown: KeyState | null;
}

export abstract class Reads extends Writes {
  readonly #open = new Map<number, OpenRead>();

  protected onRead(asker: Asker, request: Request): void {
    const { key, copies } = request;
    if (copies === 1) {
      this.answer(asker, request, this.store.packedStateOf(key), this.store.positionOf(key));
      return;
    }
    const state = this.store.stateOf(key);
    const told = new Map([[this.me, state]]);
    const sinceMs = this.env.monotonic();
    const id = this.nextId();
    const partition = this.store.partitionOf(key);
    const groups = this.ring.groupsOf(partition);
    this.#open.set(id, { asker, request, groups, sinceMs, told, shown: null });
    const ask: Ask = { kind: 'ask', id, key, seen: state.seen };
    for (const owner of this.ring.ownersOf(partition)) if (owner !== this.me) this.say(owner, ask);
  }

  /** Only what the other one has not seen needs to travel. */
  protected onAsk(from: number, { id, key, seen }: Ask): void {
    const state = this.store.stateOf(key);
    const isNews = !covers(seen, state.seen);
    const told: Told = { kind: 'told', id, state: isNews ? state : { seen: state.seen, siblings: [] } };
    this.say(from, told, this.store.positionOf(key));
  }

  protected onTold(from: number, { id, state }: Told): void {
    const read = this.#open.get(id);
    if (read === undefined) return;
    const { groups, request, told, shown } = read;
    const { key, copies } = request;
    // What is new is kept at once: nothing may be under way that no node has (`graves.ts`).
    if (!covers(this.store.seenOf(key), state.seen)) this.takeRecords(this.recordOf(key, state));
    told.set(from, state);
    if (shown === null && isEnough(groups, copies, (node) => told.has(node))) this.#show(id, read);
  }

  /** Enough have answered: what others lack is sent to them. */
  #show(id: number, read: OpenRead): void {
    const shown = [...read.told.values()].reduce(merged);
    read.shown = shown;
    read.told.set(this.me, shown);
    if (this.isShared(read)) this.#finish(id, read);
    else this.#mend(id, read, shown);
  }

  /** They get what this node has by now, which is that or more. */
  #mend(id: number, { request: { key }, told }: OpenRead, shown: KeyState): void {
    const mend: Mend = { kind: 'mend', id, records: this.recordOf(key, this.store.stateOf(key)) };
    for (const [owner, state] of told) if (!covers(state.seen, shown.seen)) this.sayDurable(owner, mend);
  }

  protected onMend(from: number, { id, records }: Mend): void {
    this.takeRecords(records);
    this.sayDurable(from, { kind: 'mended', id });
  }

  protected onMended(from: number, { id }: Mended): void {
    const read = this.#open.get(id);
    if (read === undefined || read.shown === null) return;
    read.told.set(from, read.shown);
    if (this.isShared(read)) this.#finish(id, read);
  }

  /** Whether enough owners have all that is to be shown. */
  protected isShared({ groups, request, told, shown }: OpenRead): boolean {
    const hasAll = (node: number) => covers(told.get(node)?.seen ?? NOTHING_SEEN, shown!.seen);
    return isEnough(groups, request.copies, hasAll);
  }

  #finish(id: number, read: OpenRead): void {
    const { asker, request, shown } = read;
    this.#open.delete(id);
    this.onShown(read);
    this.answer(asker, request, shown!, this.store.positionOf(request.key));
  }

  /** As many owners have what is shown as the read was for. */
  protected onShown(_read: OpenRead): void {}

  protected override onBeat(): void {
    super.onBeat();
    this.#giveUpBefore(this.env.monotonic() - PATIENCE_MS);
  }

  /** Others may own the keys now. */
  protected override changeRing(state: RingState, position: number): void {
    super.changeRing(state, position);
    this.#giveUpBefore(Number.POSITIVE_INFINITY);
  }

  #giveUpBefore(lateMs: number): void {
    for (const [id, { asker, request, sinceMs }] of this.#open) {
      if (sinceMs > lateMs) return;
      this.#open.delete(id);
      this.refuse(asker, request, 'unavailable');
    }
  }
}
