/**
 * Keeps a copy of objects: reads all of them, and then follows the changes. No object ever goes back to an
 * older version, in whatever order news comes; so whoever has changed one puts the answer in here, and need
 * not wait for the watch.
 */
import type { Env } from '../../../src/index.ts';
import { databaseOf } from '../databases.ts';
import { type KubeObject, keyOf, refOf, revisionOf } from './objects.ts';
import { type Answer, type Api, isRefused, type WatchEvent } from './requests.ts';
import { Shelves } from './shelves.ts';

/** Before an API server is asked again that has refused. */
const PAUSE_MS = 200;
/** So many deletions are remembered; then everything is read anew. */
const DELETED_MAX = 10_000;

export interface InformerOptions {
  readonly env: Pick<Env<never>, 'after'>;
  readonly api: Api;
  readonly namespace: string;
  /** More than one only with the bundled server: Kubernetes watches each kind by itself. */
  readonly kinds: readonly string[];
  /** It has come, changed or gone. Without one: everything was read anew. */
  onChange(object?: KubeObject): void;
}

export class Informer {
  readonly #options: InformerOptions;
  readonly #objects = new Shelves((object) => [object.kind, `${object.kind}/${databaseOf(object)}`]);
  /** When they went, by key: news of them may still come. */
  readonly #deleted = new Map<string, number>();
  /** When everything was read. */
  #listed = 0;
  /** Lists and watches of an earlier round are over. */
  #round = 0;
  #isListing = false;
  /** The watch has come so far. */
  revision = 0;
  isSynced = false;

  constructor(options: InformerOptions) {
    this.#options = options;
  }

  /** Reads everything anew. Until that is done the copy is not to be trusted. */
  start(): void {
    this.isSynced = false;
    this.#list(++this.#round);
  }

  /** The same without a doubt: just in case that a watch has left something out. */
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
    api.ask({ kind: 'list', kinds }, (answer) => {
      if (answer.kind !== 'objects') env.after(PAUSE_MS, () => this.#list(round));
      else if (round === this.#round) {
        this.fill(answer.objects, answer.revision);
        this.revision = answer.revision;
        this.isSynced = true;
        this.#isListing = false;
        onChange();
        this.#watch(round);
      }
    });
  }

  /** All that there was at this revision; what is known of later changes stays. */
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
    api.ask({ kind: 'watch', kinds, from: this.revision }, (answer) => {
      if (round === this.#round) this.#onAnswer(answer, round);
    });
  }

  #onAnswer(answer: Answer, round: number): void {
    if (answer.kind === 'events') {
      for (const event of answer.events) this.take(event);
      this.revision = answer.next;
      if (this.#deleted.size > DELETED_MAX) this.resync();
      this.#watch(round);
    } else if (isRefused(answer, 'Expired')) this.start();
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

  /** All of a kind, or those of one database. */
  list<T extends KubeObject>(kind: string, database?: string): T[] {
    return this.#objects.on<T>(database === undefined ? kind : `${kind}/${database}`);
  }
}
