/**
 * The local store of one key group: a materialized view of its changelog partition, with the offset that it
 * has reached. It holds only committed records, so it needs no rollback and outlives attempts. Whatever it
 * lacks is replayed. The exception is a spill, which marks the store as unusable until it is confirmed.
 */
import { type DurableEnv, LsmStore, type LsmStoreOptions } from '../../../src/index.ts';
import { type BrokerClient, Consumer, type Isolation, type LogRecord } from '../../log/system.ts';
import { textOf, UNKNOWN_COUNT } from '../runtime/topics.ts';

export interface CatchUp {
  readonly link: BrokerClient;
  readonly partition: number;
  readonly isolation: Isolation;
  /** Called before each step. False abandons the catch-up, but keeps what it has stored. */
  proceeds(): boolean;
}

export interface ChangelogStoreOptions extends LsmStoreOptions {
  /** Stored with the offset, because another cluster has the same partition numbers and offsets. */
  readonly diskId: number;
}

/** Follows the partition, the offset and the disk id in the position of a store. */
const UNCONFIRMED = 1;

export class ChangelogStore {
  readonly #env: DurableEnv;
  readonly #options: ChangelogStoreOptions;
  #store!: LsmStore;
  #phase: 'opening' | 'open' | 'discarded' = 'opening';
  /** Only the latest attempt waits. */
  #onOpen = (): void => {};
  /** The difference that the last `checkCount` has found, if any. */
  #mismatch = '';

  /** `onDamage` is not called for what is found while opening, because the store then simply starts empty. */
  constructor(env: DurableEnv, options: ChangelogStoreOptions) {
    this.#env = env;
    this.#options = options;
    this.#start('open');
  }

  get store(): LsmStore {
    return this.#store;
  }

  #start(how: 'open' | 'create'): void {
    const onDamage = (why: string): void => {
      const isUnused = how === 'open' && this.#phase === 'opening';
      this.discard(why);
      if (isUnused) this.#start('create');
      else this.#options.onDamage(why);
    };
    this.#phase = 'opening';
    this.#store = new LsmStore(this.#env, { ...this.#options, onDamage });
    this.#store[how](() => {
      this.#phase = 'open';
      this.#onOpen();
    });
  }

  /** The next catch-up starts from an empty store. */
  discard(why: string): void {
    this.#env.log({ name: 'state-discarded', store: this.#options.name, why });
    this.#store.close();
    this.#phase = 'discarded';
  }

  /**
   * Discards a resumed store whose number of keys is not the recorded one, and returns why. If a full replay
   * shows the same difference, the record is stale instead, and stays so until the next checkpoint.
   */
  checkCount(found: number, recorded: unknown, isResumed: boolean): string | null {
    const previous = this.#mismatch;
    this.#mismatch = '';
    if (recorded === undefined || recorded === found) return null;
    const expected = recorded === UNKNOWN_COUNT ? 'been written by the memory backend' : recorded;
    const why = `a local store has ${found} keys, but its changelog has ${expected}`;
    const isSuspect = isResumed && why !== previous;
    this.#mismatch = why;
    if (isSuspect) this.discard(why);
    return isSuspect ? why : null;
  }

  #whenOpen(done: () => void): void {
    this.#onOpen = done;
    if (this.#phase === 'open') done();
    else if (this.#phase === 'discarded') this.#start('create');
  }

  /** Replays the partition to its end. `from` is the offset at which the local files have let it start. */
  catchUp({ link, partition, isolation, proceeds }: CatchUp, done: (from: number) => void): void {
    let from = 0;
    const onReset = (): void => {
      from = 0;
      if (proceeds()) this.discard('the changelog no longer continues from its offset');
    };
    const consumer = new Consumer(link, { waitMs: 0, isolation, onReset });
    const whenOpen = (then: () => void): void => {
      if (proceeds()) this.#whenOpen(() => this.#store.awaitRoom(() => proceeds() && then()));
    };
    const poll = (offset: number): void =>
      consumer.poll([{ partition, offset }], ([polled]) =>
        whenOpen(() => {
          if (polled === undefined) done(from);
          else {
            this.apply(polled.records, partition, polled.next);
            poll(polled.next);
          }
        }),
      );
    const begin = (): void => {
      const { position } = this.#store;
      const why = position.length === 0 ? null : this.#unfitnessFor(partition);
      if (why === null) {
        from = position[1] ?? 0;
        poll(from);
      } else {
        this.discard(why);
        whenOpen(begin);
      }
    };
    whenOpen(begin);
  }

  #unfitnessFor(partition: number): string | null {
    const [stored, , diskId, mark] = this.#store.position;
    if (diskId !== this.#options.diskId) return 'it belongs to another data directory';
    if (stored !== partition) return 'it holds another topic';
    return mark === UNCONFIRMED ? 'it holds a part of a checkpoint that may not have committed' : null;
  }

  /** Adds committed records. `next` is the offset after them. */
  apply(records: readonly LogRecord[], partition: number, next: number): void {
    this.#add(records, [partition, next, this.#options.diskId]);
  }

  /** Adds records of an open transaction. Call `confirm` once it has committed. */
  spill(records: readonly LogRecord[], partition: number, next: number): void {
    this.#add(records, [partition, next, this.#options.diskId, UNCONFIRMED]);
  }

  /** Flushes, or the files of an idle job would keep the mark. */
  confirm(): void {
    this.#add([], this.#store.position.slice(0, 3));
    this.#store.flush();
  }

  #add(records: readonly LogRecord[], position: readonly number[]): void {
    for (const { key, value } of records) this.#store.put(textOf(key), value);
    this.#store.commit(position);
  }
}
