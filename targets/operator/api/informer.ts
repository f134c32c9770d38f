/**
 * An informer: lists objects, then watches them to keep a local cache. An object never regresses to an older
 * resource version, whatever the event order, so a writer can add its response to the cache without waiting
 * for the watch.
 */
import type { Env } from '../../../src/index.ts';
import { databaseOf } from '../databases.ts';
import { IndexedStore } from './indexed-store.ts';
import { type KubeObject, keyOf, refOf, revisionOf } from './objects.ts';
import { type Api, type ApiResponse, isRejected, type WatchEvent } from './requests.ts';

/** Delay before retrying a failed list or watch. */
const PAUSE_MS = 200;
/** Maximum tombstones. Exceeding it triggers a relist, which clears them. */
const DELETED_MAX = 10_000;

export interface InformerOptions {
  readonly env: Pick<Env<never>, 'after'>;
  readonly api: Api;
  readonly namespace: string;
  /** Only the bundled server accepts more than one: Kubernetes watches each kind separately. */
  readonly kinds: readonly string[];
  /** Called with each added, modified or deleted object, and with no argument after a relist. */
  onChange(object?: KubeObject): void;
}

export class Informer {
  readonly #options: InformerOptions;
  readonly #objects = new IndexedStore((object) => [object.kind, `${object.kind}/${databaseOf(object)}`]);
  /** Tombstones: the revision of each deletion, by key, since stale events may still arrive. */
  readonly #deleted = new Map<string, number>();
  /** Revision of the last list. */
  #listed = 0;
  /** Incremented to invalidate the lists and watches in flight. */
  #round = 0;
  #isListing = false;
  /** The revision that the watch has reached. */
  revision = 0;
  isSynced = false;

  constructor(options: InformerOptions) {
    this.#options = options;
  }

  /** Relists. The cache is marked as not synced until the list completes. */
  start(): void {
    this.isSynced = false;
    this.#list(++this.#round);
  }

  /** Relists but keeps the cache synced, in case the watch has dropped an event. */
  resync(): void {
    if (!this.#isListing) this.#list(++this.#round);
  }

  stop(): void {
    this.isSynced = false;
    this.#round++;
  }

  #list(round: number): void {
    const { api, env, kinds, onChange } = this.#options;
    if (round !== this.#round) return;
    this.#isListing = true;
    api.query({ kind: 'list', kinds }, (result) => {
      if (result.kind !== 'objects') env.after(PAUSE_MS, () => this.#list(round));
      else if (round === this.#round) {
        this.fill(result.objects, result.revision);
        this.revision = result.revision;
        this.isSynced = true;
        this.#isListing = false;
        onChange();
        this.#watch(round);
      }
    });
  }

  /** Replaces the cache with a list taken at `revision`, keeping any newer changes. */
  protected fill(objects: readonly KubeObject[], revision: number): void {
    const uids = new Set(objects.map(({ metadata }) => metadata.uid));
    for (const known of this.#objects.all()) {
      if (uids.has(known.metadata.uid) || revisionOf(known) > revision) continue;
      this.#objects.remove(known);
      this.#options.onChange(known);
    }
    this.#deleted.clear();
    for (const object of objects) this.take({ type: 'MODIFIED', object });
    this.#listed = revision;
  }

  #watch(round: number): void {
    const { api, kinds } = this.#options;
    if (round !== this.#round) return;
    api.query({ kind: 'watch', kinds, from: this.revision }, (result) => {
      if (round === this.#round) this.#onResponse(result, round);
    });
  }

  #onResponse(result: ApiResponse, round: number): void {
    if (result.kind === 'events') {
      for (const event of result.events) this.take(event);
      this.revision = result.next;
      if (this.#deleted.size > DELETED_MAX) this.resync();
      this.#watch(round);
    } else if (isRejected(result, 'Expired')) this.start();
    else this.#options.env.after(PAUSE_MS, () => this.#watch(round));
  }

  take({ type, object }: WatchEvent): void {
    const ref = refOf(object);
    const known = this.#objects.get(ref);
    const knownAt = known === undefined ? (this.#deleted.get(keyOf(ref)) ?? this.#listed) : revisionOf(known);
    if (ref.namespace !== this.#options.namespace || revisionOf(object) <= knownAt) return;
    if (type === 'DELETED') {
      this.#objects.remove(object);
      this.#deleted.set(keyOf(ref), revisionOf(object));
    } else this.#objects.put(object);
    this.#options.onChange(object);
  }

  get<T extends KubeObject>(kind: string, name: string): T | undefined {
    return this.#objects.get({ kind, namespace: this.#options.namespace, name }) as T | undefined;
  }

  /** All objects of a kind, optionally only those of one database. */
  list<T extends KubeObject>(kind: string, database?: string): T[] {
    return this.#objects.byIndex<T>(database === undefined ? kind : `${kind}/${database}`);
  }
}
