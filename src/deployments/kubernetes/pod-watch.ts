/** The current state of all pods in a namespace, kept up to date by a watch. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApi } from './api.ts';
import type { ObjectList, Pod } from './objects.ts';
import { pathIn } from './resources.ts';

/** The API server ends a watch after this time, so a dead connection cannot go unnoticed for much longer. */
const WATCH_S = 60;
const RETRY_MS = 500;

/** `isDeleted`: the pod no longer exists, and `pod` is its last known state. */
export type PodListener = (pod: Pod, isDeleted: boolean) => void;

export interface PodWatchOptions {
  readonly signal: AbortSignal;
  /** The pods can no longer be listed. */
  readonly onFailure: (error: unknown) => void;
}

export class PodWatch {
  readonly #api: KubeApi;
  readonly #path: string;
  readonly #options: PodWatchOptions;
  /** By uid, because a StatefulSet gives a new pod the name of the old one. */
  readonly #pods = new Map<string, Pod>();
  readonly #listeners = new Set<PodListener>();

  constructor(api: KubeApi, namespace: string, options: PodWatchOptions) {
    this.#api = api;
    this.#path = pathIn(namespace, 'Pod');
    this.#options = options;
  }

  get all(): Pod[] {
    return [...this.#pods.values()];
  }

  /** Calls the listener after each change, until the returned function is called. */
  onChange(listener: PodListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async start(): Promise<void> {
    const { signal, onFailure } = this.#options;
    this.#follow(await this.#list()).catch((error: unknown) => {
      if (!signal.aborted) onFailure(error);
    });
  }

  /** However a watch ends, a new list makes up for what it has missed. */
  async #follow(firstVersion: string): Promise<void> {
    const { signal } = this.#options;
    for (let version = firstVersion; !signal.aborted; version = await this.#list()) {
      for await (const { type, object } of this.#changesSince(version))
        this.#update(object, type === 'DELETED');
      await sleep(RETRY_MS, undefined, { signal });
    }
  }

  async *#changesSince(version: string): AsyncGenerator<{ type: string; object: Pod }> {
    const signal = AbortSignal.any([this.#options.signal, AbortSignal.timeout(2 * WATCH_S * 1000)]);
    const path = `${this.#path}?watch=true&resourceVersion=${version}&timeoutSeconds=${WATCH_S}`;
    try {
      for await (const line of createInterface({ input: await this.#api.stream(path, signal) })) {
        const change = JSON.parse(line) as { type: string; object: Pod };
        if (change.type === 'ERROR') return;
        yield change;
      }
    } catch {
      // If the cause persists, the next list reports it.
    }
  }

  async #list(): Promise<string> {
    const { items, metadata } = await this.#api.get<ObjectList<Pod>>(this.#path);
    const listed = new Set(items.map((pod) => pod.metadata.uid));
    for (const [uid, pod] of this.#pods) if (!listed.has(uid)) this.#update(pod, true);
    for (const pod of items) this.#update(pod, false);
    return metadata.resourceVersion;
  }

  #update(pod: Pod, isDeleted: boolean): void {
    const { uid = '', resourceVersion } = pod.metadata;
    if (!isDeleted && this.#pods.get(uid)?.metadata.resourceVersion === resourceVersion) return;
    if (isDeleted) this.#pods.delete(uid);
    else this.#pods.set(uid, pod);
    for (const listener of this.#listeners) listener(pod, isDeleted);
  }
}
