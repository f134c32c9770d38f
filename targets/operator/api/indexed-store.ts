/** An object store keyed by kind, namespace and name, with secondary indexes. */
import { type KubeObject, keyOf, type Ref, refOf } from './objects.ts';

export class IndexedStore {
  readonly #objects = new Map<string, KubeObject>();
  readonly #indexes = new Map<string, Map<string, KubeObject>>();
  readonly #indexKeysOf: (object: KubeObject) => readonly string[];

  /** `indexKeysOf` returns the index keys of an object. */
  constructor(indexKeysOf: (object: KubeObject) => readonly string[]) {
    this.#indexKeysOf = indexKeysOf;
  }

  get(ref: Ref): KubeObject | undefined {
    return this.#objects.get(keyOf(ref));
  }

  /** Ordered by last update, like `byIndex`. */
  all(): KubeObject[] {
    return [...this.#objects.values()];
  }

  byIndex<T extends KubeObject>(index: string): T[] {
    return [...(this.#indexes.get(index)?.values() ?? [])] as T[];
  }

  put(object: KubeObject): void {
    const key = keyOf(refOf(object));
    this.#remove(key);
    this.#objects.set(key, object);
    for (const name of this.#indexKeysOf(object))
      this.#indexes.set(name, (this.#indexes.get(name) ?? new Map()).set(key, object));
  }

  remove(object: KubeObject): void {
    this.#remove(keyOf(refOf(object)));
  }

  #remove(key: string): void {
    const old = this.#objects.get(key);
    if (old === undefined) return;
    this.#objects.delete(key);
    for (const name of this.#indexKeysOf(old)) {
      const index = this.#indexes.get(name);
      index?.delete(key);
      if (index?.size === 0) this.#indexes.delete(name);
    }
  }

  clear(): void {
    this.#objects.clear();
    this.#indexes.clear();
  }
}
