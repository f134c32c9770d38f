/** The node program: a backing store or a cache, depending on the node's index. */
import type { Env, NodeId, NodeProgram } from '../../src/index.ts';
import { Cache } from './caching/cache.ts';
import type { Message } from './messages.ts';
import { rolesOf } from './settings.ts';
import { BackingStore } from './store/backing-store.ts';

/** Factories for the two roles. Planted bugs substitute their own. */
export interface Parts {
  readonly store?: (env: Env<Message>) => BackingStore;
  readonly cache?: (env: Env<Message>) => Cache;
}

class StoreNode implements NodeProgram<Message> {
  readonly #store: BackingStore;

  constructor(store: BackingStore) {
    this.#store = store;
  }

  onStart(): void {
    this.#store.start();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'to-store') this.#store.onFrame(from, message);
  }

  onTurnEnd(): void {
    this.#store.endTurn();
  }

  role(): string {
    return 'store';
  }

  status() {
    return this.#store.status();
  }
}

class CacheNode implements NodeProgram<Message> {
  readonly #cache: Cache;

  constructor(cache: Cache) {
    this.#cache = cache;
  }

  onStart(): void {
    this.#cache.start();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'requests') this.#cache.onRequests(from, message);
    else if (message.kind === 'to-cache') this.#cache.onFrame(from, message);
    else if (message.kind === 'gossip') this.#cache.onGossip(message.members);
  }

  onTurnEnd(): void {
    this.#cache.endTurn();
  }

  role(): string {
    return 'cache';
  }

  status() {
    return this.#cache.status();
  }
}

export function programOf(env: Env<Message>, parts: Parts = {}): NodeProgram<Message> {
  const { store = (e) => new BackingStore(e), cache = (e) => new Cache(e) } = parts;
  const isStore = rolesOf(env).stores.includes(env.nodes.indexOf(env.id));
  return isStore ? new StoreNode(store(env)) : new CacheNode(cache(env));
}
