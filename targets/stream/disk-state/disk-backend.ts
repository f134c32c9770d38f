/**
 * The disk backend of one worker in one attempt: a cache, a timer queue and an inbox for each stage, over a
 * local store for each key group. The changelog is the same as with the memory backend.
 */
import { Reader, readValue } from '../../../src/index.ts';
import { type Isolation, recordsOf } from '../../log/system.ts';
import type { StreamMessage } from '../messages.ts';
import type { Assignment } from '../runtime/assignment.ts';
import { type KeyChange, migrated, StateVersionError, type StoredKey } from '../runtime/keyed-state.ts';
import type { StagePart } from '../runtime/stage-part.ts';
import { together } from '../runtime/together.ts';
import { KEY_COUNT, readStateKey, readStateValue, WATERMARK } from '../runtime/topics.ts';
import type { TransactionWriter, WrittenBatch } from '../runtime/transaction-writer.ts';
import { Backpressure } from './backpressure.ts';
import { CachedState } from './cached-state.ts';
import type { ChangelogStore } from './changelog-store.ts';
import { type LocalStores, SHARES } from './local-stores.ts';
import { QueueLimit } from './queue-limit.ts';
import { StageInbox, type StageInboxOwner } from './stage-inbox.ts';
import { TimerQueue } from './timer-queue.ts';

export interface DiskBackendOptions extends Assignment {
  readonly stores: LocalStores;
  /** Applied to each key that is read from a store. */
  restored(stored: StoredKey): StoredKey | null;
  onKeyRestored(stage: number, key: string, stored: StoredKey): void;
  onWatermarkRestored(stage: number, timeMs: number): void;
  /** The worker must stop. The backend reports it to the manager. */
  onFailed(): void;
  send(to: number, message: StreamMessage): void;
  notifyManager(message: StreamMessage): void;
}

/** Writes some keys, and calls back when it can take more. */
export type PageWriter = (keys: readonly KeyChange[], next: () => void) => void;

interface Group {
  readonly changelog: ChangelogStore;
  /** The number of its keys in all stages, and the last number written to the changelog. */
  count: number;
  writtenCount: number | null;
  /** The uncommitted checkpoint that its store holds a part of. */
  spilledIn: number | null;
}

/** What a scan of a group does with each record, and between its steps. */
interface Scan {
  readonly from?: string;
  /** Returning false ends the scan. */
  visit(name: string, value: Uint8Array): boolean;
  pace(next: () => void): void;
}

const PAGE_KEYS = 1024;

export class DiskBackend {
  /** By stage. */
  readonly keys: readonly CachedState[];
  readonly backpressure: Backpressure;
  readonly #options: DiskBackendOptions;
  readonly #timers: readonly TimerQueue[];
  readonly #inboxes: StageInbox[] = [];
  readonly #queueLimit = new QueueLimit();
  readonly #groups = new Map<number, Group>();
  /** The changelog batches that wait for their commit, in order. */
  readonly #uncommitted: { readonly checkpoint: number; readonly written: WrittenBatch }[] = [];
  readonly #reader = new Reader(new Uint8Array(0));
  /** Scans between two steps. They keep files from being removed. */
  readonly #pausedScans = new Set<{ close(): void }>();
  #stageCacheBytes = 0;
  #steps = 0;
  #reportedSteps = 0;
  /** The last commit, until the next is requested. The manager repeats it, which renews a lost request. */
  #committed: number | null = null;
  #failure: string | null = null;
  #isStopped = false;

  constructor(options: DiskBackendOptions) {
    const { attempt, job, partitions, stores, send } = options;
    this.#options = options;
    this.backpressure = new Backpressure(options, (to, isOn) =>
      send(to, { kind: 'backpressure', attempt, isOn }),
    );
    const memoryBytes = (stores.memoryBytes * SHARES.timers) / job.stages.length;
    this.#timers = job.stages.map((_, stage) => {
      const name = `timers-${partitions.checkpoints}-${stage}`;
      return new TimerQueue(stores.env, { name, memoryBytes, onDamage: (why) => this.#fail(why) });
    });
    this.keys = job.stages.map((_, stage) => this.#newCache(stage));
    this.#sizeCaches();
  }

  #newCache(stage: number): CachedState {
    const { job, placement } = this.#options;
    const groupOf = (key: string) => this.#groups.get(placement.groupOf(key));
    const decode = (key: string, value: Uint8Array | null) => value && this.#decode(stage, key, value);
    return new CachedState({
      version: job.stages[stage]!.version ?? 1,
      timers: this.#timers[stage]!,
      bytesMax: () => this.#stageCacheBytes,
      peek: (key) => {
        const group = groupOf(key);
        const value = group === undefined ? null : group.changelog.store.peek(`${stage}/${key}`);
        return value === undefined ? undefined : decode(key, value);
      },
      read: (key, done) =>
        groupOf(key)!.changelog.store.get(`${stage}/${key}`, (value) => {
          if (!this.#isStopped) done(decode(key, value));
        }),
      onCountChange: (key, change) => {
        const group = groupOf(key);
        if (group !== undefined) group.count += change;
      },
    });
  }

  #decode(stage: number, key: string, value: Uint8Array): StoredKey | null {
    const stored = this.#options.restored(readStateValue(readValue(this.#reader.reset(value))));
    const operator = this.#options.job.stages[stage]!;
    return stored && { ...stored, version: operator.version ?? 1, state: migrated(operator, key, stored) };
  }

  #sizeCaches(): void {
    const { job, stores } = this.#options;
    const share = stores.memoryBytes * SHARES.cache;
    let indexBytes = 0;
    for (const { changelog } of this.#groups.values()) indexBytes += changelog.store.indexBytes;
    for (const { store } of this.#timers) indexBytes += store.indexBytes;
    this.#stageCacheBytes = Math.max(share / 4, share - indexBytes) / job.stages.length;
  }

  /** Call once for each stage, in order. */
  newInbox(part: StagePart, owner: StageInboxOwner): StageInbox {
    const inbox = new StageInbox(part, this.keys[this.#inboxes.length]!, owner);
    this.#inboxes.push(inbox);
    return inbox;
  }

  // ---- restoring --------------------------------------------------------------------------------

  /** `from` has the partitions to restore from, by key group. */
  restore(groups: readonly number[], from: readonly number[], isolation: Isolation, done: () => void): void {
    if (this.#isStopped) return;
    const { link, partitions, stores } = this.#options;
    const own = groups.map((group) => partitions.state[group]!);
    const changelogs = stores.assign(own, (why) => this.#fail(why));
    // It fails the attempt only at the end, so that one restart rebuilds all such groups.
    let mismatch: string | null = null;
    const restoreGroup = (number: number, i: number) => (next: () => void) => {
      const group: Group = { changelog: changelogs[i]!, count: 0, writtenCount: null, spilledIn: null };
      const partition = from[number]!;
      this.#groups.set(number, group);
      group.changelog.catchUp({ link, partition, isolation, proceeds: () => this.#proceeds() }, (offset) => {
        stores.env.log({ name: 'state-replayed', partition, from: offset });
        this.#index(group, offset > 0, (why) => {
          mismatch ??= why;
          next();
        });
      });
    };
    const openTimers = this.#timers.map((timers) => (next: () => void) => timers.store.create(next));
    together(openTimers, () =>
      together(groups.map(restoreGroup), () => {
        if (mismatch !== null) {
          this.#fail(mismatch);
          return;
        }
        this.#sizeCaches();
        done();
        for (const inbox of this.#inboxes) inbox.resume();
      }),
    );
  }

  #proceeds(): boolean {
    this.#steps++;
    return !this.#isStopped;
  }

  /**
   * Reads a group once, to index its timers, to reject unreadable state early, and to count its keys. A
   * broker cannot always tell that a resumed reader has missed a purged tombstone, but the count shows it.
   */
  #index(group: Group, isResumed: boolean, done: (mismatch: string | null) => void): void {
    let expected: unknown;
    const visit = (name: string, value: Uint8Array): boolean => {
      if (name === KEY_COUNT) expected = readValue(new Reader(value));
      else this.#restoreKey(group, ...readStateKey(name), value);
      return !this.#isStopped;
    };
    const pace = (next: () => void): void => {
      for (const timers of this.#timers) timers.trim();
      together(
        this.#timers.map(({ store }) => store.awaitRoom.bind(store)),
        next,
      );
    };
    this.#scan(group, { visit, pace }, () =>
      done(group.changelog.checkCount(group.count, expected, isResumed)),
    );
  }

  #restoreKey(group: Group, stage: number, key: string, value: Uint8Array): void {
    const timers = this.#timers[stage];
    if (timers === undefined) return;
    if (key === WATERMARK) {
      this.#options.onWatermarkRestored(stage, Number(readValue(new Reader(value))));
      return;
    }
    try {
      const stored = this.#decode(stage, key, value);
      if (stored === null) return;
      group.count++;
      for (const timeMs of stored.timers) timers.add(timeMs, key);
      this.#options.onKeyRestored(stage, key, stored);
    } catch (error) {
      if (!(error instanceof StateVersionError)) throw error;
      this.#fail(error.message);
    }
  }

  /** Does not call back once the attempt has stopped. */
  #scan({ changelog }: Group, { from, visit, pace }: Scan, done: () => void): void {
    let isWanted = true;
    const scan = changelog.store.scan(from);
    const onEntry = (name: string, value: Uint8Array | null): void => {
      if (isWanted && value !== null && !this.#isStopped) isWanted = visit(name, value);
    };
    const onStep = (isEnd: boolean): void => {
      const isLast = isEnd || !isWanted;
      this.#pausedScans.add(scan);
      if (isLast || this.#isStopped) scan.close();
      if (!this.#proceeds()) return;
      pace(() => {
        if (this.#isStopped) return;
        this.#pausedScans.delete(scan);
        if (isLast) done();
        else scan.step(onEntry, onStep);
      });
    };
    scan.step(onEntry, onStep);
  }

  // ---- checkpoints ------------------------------------------------------------------------------

  /** Writes all keys of a stage, at least one page. The stage must be waiting at a barrier. */
  copy(stage: number, write: PageWriter, done: () => void): void {
    const keys = this.keys[stage]!;
    const from = `${stage}/`;
    const page: KeyChange[] = [];
    const visit = (name: string, value: Uint8Array): boolean => {
      if (!name.startsWith(from)) return false;
      const key = name.slice(from.length);
      const stored = key === WATERMARK || keys.isResident(key) ? null : this.#decode(stage, key, value);
      if (stored !== null) page.push({ key, stored });
      return true;
    };
    const pace = (next: () => void) => write(page.splice(0), next);
    const groups = [...this.#groups.values()];
    const copyStored = (): void => {
      const group = groups.pop();
      if (group === undefined) done();
      else this.#scan(group, { from, visit, pace }, copyStored);
    };
    const resident = keys.resident();
    const copyResident = (): void => {
      while (page.length < PAGE_KEYS) {
        const next = resident.next();
        if (next.done) break;
        page.push(next.value);
      }
      const then = page.length < PAGE_KEYS ? copyStored : copyResident;
      pace(() => this.#options.stores.env.after(0, () => this.#proceeds() && then()));
    };
    copyResident();
  }

  /** Call when a barrier has passed all stages. */
  writeCounts(writes: TransactionWriter): void {
    for (const [number, group] of this.#groups) {
      if (group.count !== group.writtenCount)
        writes.add(this.#options.partitions.state[number]!, KEY_COUNT, group.count);
      group.writtenCount = group.count;
    }
  }

  /** Retains a batch of the changelog, and ignores others. */
  onWritten(checkpoint: number, written: WrittenBatch): void {
    if (this.#groupAt(written.partition) !== undefined) this.#uncommitted.push({ checkpoint, written });
  }

  #groupAt(partition: number): Group | undefined {
    return this.#groups.get(this.#options.partitions.state.indexOf(partition));
  }

  /** Stores what the open checkpoint has written, which must be all changes of the stage, and unpins them. */
  spill(stage: number, checkpoint: number, done: () => void): void {
    for (const { written } of this.#uncommitted.splice(0)) {
      const group = this.#groupAt(written.partition)!;
      group.changelog.spill(recordsOf(written.batch), written.partition, written.next);
      group.spilledIn = checkpoint;
    }
    this.keys[stage]!.onCommitted(checkpoint);
    this.#queueLimit.onSpilled();
    this.#sizeCaches();
    this.#options.stores.env.log({ name: 'state-spilled', checkpoint, stage });
    together(
      [...this.#groups.values()].map(({ changelog: { store } }) => store.awaitRoom.bind(store)),
      done,
    );
  }

  /** Covers the earlier checkpoints too. */
  onCommitted(checkpoint: number): void {
    if (this.#isStopped) return;
    this.#committed = checkpoint;
    this.#queueLimit.onCommitted(checkpoint);
    while (this.#uncommitted[0] !== undefined && this.#uncommitted[0].checkpoint <= checkpoint) {
      const { partition, batch, next } = this.#uncommitted.shift()!.written;
      this.#groupAt(partition)!.changelog.apply(recordsOf(batch), partition, next);
    }
    for (const group of this.#groups.values())
      if (group.spilledIn !== null && group.spilledIn <= checkpoint) {
        group.changelog.confirm();
        group.spilledIn = null;
      }
    for (const keys of this.keys) keys.onCommitted(checkpoint);
    this.#sizeCaches();
    for (const inbox of this.#inboxes) inbox.retry();
  }

  // ---- turns and ticks --------------------------------------------------------------------------

  /** The source must pause. */
  get isFull(): boolean {
    return this.backpressure.isOn || this.#isOverBudget;
  }

  get #isOverBudget(): boolean {
    for (const { changelog } of this.#groups.values()) if (changelog.store.isFull) return true;
    if (this.#inboxes.some(({ length }) => this.#queueLimit.isExceededBy(length))) return true;
    return this.keys.some(({ isFull }) => isFull);
  }

  endTurn(): void {
    for (const inbox of this.#inboxes) inbox.endTurn();
    this.backpressure.update(this.#isOverBudget);
    this.#requestCheckpoint();
  }

  /** Waiting for the regular one would limit the job to one cache of changes per interval. */
  #requestCheckpoint(): void {
    if (this.#committed === null || !this.keys.some(({ needsCommit }) => needsCommit)) return;
    const { attempt, notifyManager } = this.#options;
    const checkpoint = this.#committed;
    this.#committed = null;
    notifyManager({ kind: 'full', attempt, checkpoint });
  }

  /** Repeats a failure, and reports progress: restoring or copying a large state outlasts a timeout. */
  tick(): void {
    const { attempt, notifyManager } = this.#options;
    if (this.#failure !== null) notifyManager({ kind: 'failed', attempt, why: this.#failure });
    if (this.#isStopped) return;
    this.backpressure.tick();
    const steps = this.#inboxes.reduce((sum, { progress }) => sum + progress, this.#steps);
    if (steps > this.#reportedSteps) notifyManager({ kind: 'progress', attempt });
    this.#reportedSteps = steps;
  }

  #fail(why: string): void {
    if (this.#isStopped) return;
    this.#failure = why;
    this.#options.onFailed();
  }

  stop(): void {
    this.#isStopped = true;
    for (const inbox of this.#inboxes) inbox.stop();
    for (const { store } of this.#timers) store.close();
    for (const scan of this.#pausedScans) scan.close();
  }
}
