/**
 * The server of the key-value store. On top of `RaftServer`, every node serves watches, and the leader
 * expires leases.
 */

import { type Env, hashBytes } from '../../src/index.ts';
import type { Backlog } from '../shared/drained.ts';
import type { Message } from './messages.ts';
import { RaftServer, type ServerOptions } from './server.ts';
import { storeConfigOf } from './settings.ts';
import { Lessor } from './store/lessor.ts';
import { reads, transaction } from './store/requests.ts';
import { readResponse } from './store/responses.ts';
import { Store } from './store/store.ts';
import { Watchers } from './store/watchers.ts';

export class StoreServer extends RaftServer {
  readonly store: Store;
  readonly #lessor: Lessor;
  readonly #watchers: Watchers;

  constructor(env: Env<Message>, options: Omit<ServerOptions, 'state'> = {}) {
    const store = new Store(storeConfigOf(env.settings));
    super(env, { ...options, state: store });
    this.store = store;
    this.#lessor = new Lessor(env, store.leases, (lease) => {
      // The lessor learns of a lost leadership only at the end of the turn.
      if (this.group.isLeader) this.propose(transaction({ do: [{ f: 'revoke', lease }] }));
    });
    this.#watchers = new Watchers(store, env, {
      hasLeader: () => this.group.leaderId !== '',
      isLoading: () => this.group.isLoadingSnapshot,
    });
  }

  protected override watch(query: Uint8Array, response: (body: Uint8Array | null) => void): void {
    this.#watchers.add(query, response);
  }

  override onTurnEnd(): void {
    this.#lessor.onTurnEnd(this.group.isLeader);
    this.#watchers.onTurnEnd();
    super.onTurnEnd();
  }

  override replicatedState(): Record<string, number> {
    const state = super.replicatedState();
    state.revision = this.store.revision;
    state.keys = this.store.size;
    return state;
  }

  /** The layout of a capture differs between nodes, so this hashes the keys with their versions. */
  override digest(): number {
    const response = this.#readAll();
    return hashBytes(response, 0, response.length);
  }

  /** As many keys as fit in one response. */
  #readAll(): Uint8Array {
    return this.store.query(reads([{ f: 'range' }]));
  }

  /** For invariants. A node outside the group keeps the state that it had when it left. */
  backlog(): Backlog {
    const watches = this.#watchers.count;
    if (!this.group.isLeader) return { watches };
    let leases = 0;
    this.store.leases.each(() => leases++);
    const { items } = readResponse(this.#readAll()).results[0]!;
    return { watches, leases, 'keys with a lease': items.filter(({ lease }) => lease !== 0).length };
  }

  override status(): ReturnType<RaftServer['status']> {
    return { ...super.status(), keys: this.store.size, watches: this.#watchers.count };
  }
}
