/**
 * A backing store node: its components, and the reads and writes that it serves. A restarted store knows the
 * owners of keys but not the cached entries, so it stays silent until all its earlier leases have expired.
 */

import { assert, type DiskError, type Env, type NodeId, type NodeProgram } from '../../../src/index.ts';
import type { Backlog } from '../../shared/drained.ts';
import type { Change, Message, ToCache, ToStore } from '../messages.ts';
import { isSameValue } from '../same-value.ts';
import { type CacheSettings, rolesOf, settingsOf, TICK_MS } from '../settings.ts';
import { CacheLinks } from './cache-links.ts';
import { Directory } from './directory.ts';
import { Locks } from './locks.ts';
import { Ownership } from './ownership.ts';
import { Records } from './records.ts';
import { Sessions } from './sessions.ts';

type Load = Extract<ToStore, { kind: 'load' }>;

/** The components that planted bugs replace. */
const PARTS = {
  Directory,
  Locks,
  Ownership,
  /** The time after a restart until all earlier leases have expired. */
  gracePeriodMs: ({ leaseMs }: CacheSettings): number => leaseMs,
} as const;
export type StoreParts = typeof PARTS;

export class BackingStore implements NodeProgram<Message> {
  readonly #env: Env<Message>;
  readonly #settings: CacheSettings;
  readonly #gracePeriodMs: number;
  readonly #links: CacheLinks;
  readonly #sessions: Sessions;
  readonly #records: Records;
  readonly #directory: Directory;
  readonly #locks: Locks;
  readonly #ownership: Ownership;
  #isRunning = false;
  /**
   * A new store is silent until its first record is durable, because even an empty store leases negative
   * entries.
   */
  #isNew = false;

  constructor(env: Env<Message>, overrides: Partial<StoreParts> = {}) {
    const parts = { ...PARTS, ...overrides };
    this.#env = env;
    this.#settings = settingsOf(env);
    this.#gracePeriodMs = parts.gracePeriodMs(this.#settings);
    this.#links = new CacheLinks(env);
    this.#sessions = new Sessions(env, this.#links, (key, session) =>
      this.#locks.onInvalidated(key, session),
    );
    this.#records = new Records(env, {
      onDurable: () => this.#onDurable(),
      onDiskError: (operation, error) => this.#onDiskError(operation, error),
    });
    this.#directory = new parts.Directory();
    this.#locks = new parts.Locks({
      records: this.#records,
      directory: this.#directory,
      sessions: this.#sessions,
      recall: (key, owner) => this.#ownership.recall(key, owner),
    });
    this.#ownership = new parts.Ownership(this.#records, this.#locks, this.#links);
  }

  onStart(): void {
    this.#records.recover(() => {
      this.#isNew = this.#records.position === 0;
      this.#env.log({ name: 'recovered', keys: this.#records.size });
      if (this.#isNew) this.#records.markUsed();
      this.#env.after(this.#isNew ? 0 : this.#gracePeriodMs, () => {
        this.#isRunning = true;
        this.#tick();
      });
    });
  }

  readonly #tick = (): void => {
    if (!this.#isRunning) return;
    this.#sessions.tick();
    this.#ownership.tick();
    this.#env.after(TICK_MS, this.#tick);
  };

  onMessage(from: NodeId, message: Message): void {
    const cache = this.#env.nodes.indexOf(from);
    if (message.kind !== 'to-store' || !this.#isRunning || cache < 0) return;
    // A restarted cache has no valid entries, so its session can end immediately.
    if (this.#links.hasRestarted(cache, message.incarnation)) this.#sessions.end(cache);
    if (!this.#links.accept(cache, message.number)) return;
    for (const item of message.items) this.#onItem(cache, message.session, item);
  }

  #onItem(cache: number, session: number, item: ToStore): void {
    const locks = this.#locks;
    switch (item.kind) {
      case 'renew':
        this.#sessions.renew(cache, item.stampMs);
        return;
      case 'load':
        locks.whenUnlockedOnce(item.key, { cache, id: item.id }, () => this.#load(cache, session, item));
        return;
      case 'change':
        locks.whenUnlocked(item.change.key, () => this.#write(cache, item.id, item.change));
        return;
      case 'own':
        locks.whenUnlockedOnce(item.key, { cache, id: item.id }, () =>
          this.#ownership.grant(cache, item.id, item.key),
        );
        return;
      case 'flush':
        this.#ownership.onFlush(cache, item);
        return;
      case 'dropped':
        this.#sessions.onConfirmed(cache, item.key, item.version);
    }
  }

  /** The value is read now, even if `lookupMs` delays the reply. */
  #load(cache: number, sessionId: number, { id, key, known, leased }: Load): void {
    assert(this.#records.ownerOf(key) === undefined, 'a store must not serve a key that a cache owns');
    const session = leased ? this.#sessions.live(cache, sessionId) : null;
    const item = this.#records.get(key);
    if (session !== null) this.#directory.addReader(key, session, item !== undefined);
    const version = item?.version ?? 0;
    const isSame = version === known && version > 0;
    const value = isSame ? null : (item?.value ?? null);
    const result = { id, key, version, asOf: this.#records.latest, isSame, value };
    const reply: ToCache = { kind: 'loaded', ...result, session: session?.number ?? 0 };
    const { lookupMs } = this.#settings;
    if (lookupMs === 0) this.#links.send(cache, reply);
    else this.#env.after(lookupMs, () => this.#links.send(cache, reply));
  }

  #write(cache: number, id: number, { key, value, expected }: Change): void {
    assert(this.#records.ownerOf(key) === undefined, 'a store must not write a key that a cache owns');
    if (expected !== null && !isSameValue(this.#records.get(key)?.value, expected)) {
      this.#links.send(cache, { kind: 'changed', id, version: 0, session: 0 });
      return;
    }
    const version = this.#records.set(key, value);
    this.#locks.lock(key, version, () => {
      // The writing cache may keep the new value, so it becomes a holder.
      const session = this.#sessions.current(cache);
      if (session !== null) this.#directory.add(key, session);
      this.#links.send(cache, { kind: 'changed', id, version, session: session?.number ?? 0 });
    });
  }

  #onDurable(): void {
    this.#isNew = false;
    this.#ownership.sendDurableAcks();
    this.#locks.onDurable();
  }

  /** Fail-stop: a restart recovers whatever reached the disk. */
  #onDiskError(operation: string, error: DiskError): void {
    this.#env.log({ name: 'disk-failed', operation, error });
    this.#isRunning = false;
  }

  onTurnEnd(): void {
    this.#records.flush();
    if (this.isServing) this.#links.flush();
  }

  get isServing(): boolean {
    return this.#isRunning && !this.#isNew;
  }

  /** For invariants. */
  get records(): Pick<Records, 'latest' | 'position' | 'durable' | 'get' | 'ownerOf'> {
    return this.#records;
  }

  /** For invariants. */
  incarnationOf(cache: number): number {
    return this.#links.incarnationOf(cache);
  }

  /** For invariants: the id of the cache's current session, if any. */
  sessionOf(cache: number): number | undefined {
    return this.#sessions.current(cache)?.number;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** For invariants. */
  backlog(): Backlog {
    return {
      'locked keys': this.#locks.size,
      'waiting requests': this.#locks.waitingCount,
      'caches without a session': rolesOf(this.#env).caches.length - this.#sessions.size,
    };
  }

  role(): string {
    return 'store';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { size: keys, latest } = this.#records;
    return { sessions: this.#sessions.size, keys, latest, locked: this.#locks.size };
  }
}
