/**
 * The program of a backing store: keeps the data, and knows who has what of them. Besides copies it gives
 * away whole keys: a cache that owns one changes it without asking, and writes behind (`copies/behind.ts`).
 * Nobody else can have the key until its owner has given it back, with all that was changed; and the owner is
 * written down before he knows that he is it.
 *
 * A store that begins anew knows the owners, but not who has copies. It is silent until every session of its
 * former life is over.
 */
import type { ToCache, ToStore } from '../messages.ts';
import { Keys } from './keys.ts';
import type { Owner } from './records.ts';

type Flush = Extract<ToStore, { kind: 'flush' }>;

/** To be said when the journal is durable up to the position. */
interface Confirmation {
  readonly position: number;
  readonly cache: number;
  readonly item: ToCache;
}

export class BackingStore extends Keys {
  /** Keys that somebody else wants, with their owners. */
  readonly #recalled = new Map<string, Owner>();
  #confirmations: Confirmation[] = [];
  /**
   * It says nothing until its disk shows that it was there: even an empty store gives leases, on what is
   * absent.
   */
  #isNew = false;

  start(): void {
    this.records.recover(() => {
      this.#isNew = this.records.position === 0;
      this.env.log({ name: 'recovered', keys: this.records.size });
      if (this.#isNew) this.records.markUsed();
      this.env.after(this.#isNew ? 0 : this.silenceMs(), () => this.begin());
    });
  }

  /** By then no cache uses copies any more that it had of a former life. */
  protected silenceMs(): number {
    return this.settings.leaseMs;
  }

  protected override onItem(cache: number, session: number, item: Exclude<ToStore, { kind: 'renew' }>): void {
    switch (item.kind) {
      case 'load':
        this.whenOpenOnce(item.key, { cache, id: item.id }, () => this.onLoad(cache, session, item));
        return;
      case 'change':
        this.whenOpen(item.change.key, () => this.onChange(cache, item.id, item.change));
        return;
      case 'own':
        this.whenOpenOnce(item.key, { cache, id: item.id }, () => this.#give(cache, item.id, item.key));
        return;
      case 'flush':
        this.#onFlush(cache, item);
        return;
      case 'dropped':
        this.onDropped(cache, item.key, item.version);
    }
  }

  #give(cache: number, id: number, key: string): void {
    const epoch = this.records.give(key, cache);
    const value = this.records.get(key)?.value ?? null;
    this.lock(key, epoch, () => this.say(cache, { kind: 'owned', id, key, epoch, value }));
  }

  /** Whoever wants the key waits until its owner has given it back. */
  protected override whenHere(key: string, then: () => void): void {
    const owner = this.records.ownerOf(key);
    if (owner === undefined) {
      then();
      return;
    }
    const position = Number.POSITIVE_INFINITY;
    this.locks.set(key, { position, waitsFor: new Set(), acknowledge: () => {}, queue: [then] });
    this.#recalled.set(key, owner);
    this.#recall(key, owner);
  }

  #recall(key: string, { cache, epoch }: Owner): void {
    this.say(cache, { kind: 'recall', key, epoch });
  }

  protected override onBeat(): void {
    super.onBeat();
    for (const [key, owner] of this.#recalled) this.#recall(key, owner);
  }

  /** What comes from an owner of old is known already: he has given the key back with it. */
  #onFlush(cache: number, { key, epoch, count, isLast, isChanged, value }: Flush): void {
    if (this.isOwner(key, { cache, epoch })) {
      if (isChanged) this.records.set(key, value);
      if (isLast) this.#takeBack(key);
    }
    const { position } = this.records;
    this.#confirmations.push({ position, cache, item: { kind: 'flushed', key, epoch, count } });
    this.#confirm();
  }

  protected isOwner(key: string, { cache, epoch }: Owner): boolean {
    const owner = this.records.ownerOf(key);
    return owner?.cache === cache && owner.epoch === epoch;
  }

  #takeBack(key: string): void {
    this.records.takeBack(key);
    if (this.#recalled.delete(key)) this.locks.get(key)!.position = this.records.position;
  }

  override endTurn(): void {
    if (this.#isNew) this.records.flush();
    else super.endTurn();
  }

  override onDurable(): void {
    this.#isNew = false;
    this.#confirm();
    super.onDurable();
  }

  #confirm(): void {
    const safe = this.safePosition();
    const isDue = ({ position }: Confirmation) => position <= safe;
    for (const { cache, item } of this.#confirmations.filter(isDue)) this.say(cache, item);
    this.#confirmations = this.#confirmations.filter((confirmation) => !isDue(confirmation));
  }

  /** What was written down up to there survives a crash. */
  protected safePosition(): number {
    return this.records.durable;
  }
}
