/** Replays the committed commands on a model of the sessions, the store and the expiry of its leases. */
import { type ObservedCluster, Reader } from '../../../../src/index.ts';
import { kindOf } from '../../backup/replaceable.ts';
import { readRequest } from '../../session-machine.ts';
import type { SessionRequest } from '../../sessions.ts';
import { sessionsMaxOf, storeConfigOf } from '../../settings.ts';
import { REQUEST, type StoreResponse, type Transaction } from '../../store/protocol.ts';
import { splitBatch } from '../../store/responses.ts';
import { readTransaction } from './decode.ts';
import { ReferenceStore } from './reference-store.ts';

/** Below this many changes, no operation reaches the store's limit on deleted keys. */
const CHANGES_MAX = 5000;
/** No node's clock measures an interval as longer than this factor of virtual time. */
const FAST_CLOCK = 1.02;

export interface Command {
  readonly index: number;
  readonly data: Uint8Array;
  /** When a node first applied it. */
  readonly timeMs: number;
}

interface Session {
  readonly request: SessionRequest;
  /** One for each request of a batch. Null if the command was not for the store. */
  readonly responses: readonly StoreResponse[] | null;
}

export class Replay {
  readonly store: ReferenceStore;
  readonly sessions = new Map<string, Session>();
  /** When each lease was granted. */
  readonly grantedMs = new Map<number, number>();
  readonly #cluster: ObservedCluster<unknown>;
  readonly #reader = new Reader(new Uint8Array(0));

  constructor(cluster: ObservedCluster<unknown>) {
    this.#cluster = cluster;
    this.store = new ReferenceStore(storeConfigOf(cluster.settings).retainedRevisions);
  }

  /** Returns false where the model ends: at a restore, an eviction of a session, or a large store. */
  apply({ data, timeMs }: Command): boolean {
    const request = readRequest(this.#reader.reset(data));
    const body = data.subarray(this.#reader.offset);
    const last = this.sessions.get(request.session)?.request;
    if (last !== undefined && (request.startIndex - last.startIndex || request.sequence - last.sequence) <= 0)
      return true;
    const kind = kindOf(body);
    if (kind === 'replace') return false;
    if (request.session.endsWith('.own')) this.#checkExpired(body, timeMs);
    const responses = kind === 'inner' ? this.respond(body, timeMs) : null;
    this.sessions.set(request.session, { request, responses });
    return (
      this.sessions.size <= sessionsMaxOf(this.#cluster.settings) && this.store.changeCount <= CHANGES_MAX
    );
  }

  /** Executes a command or a query, which may be a batch. */
  respond(body: Uint8Array, timeMs: number): StoreResponse[] {
    const requests = body[0] === REQUEST.batch ? splitBatch(body.subarray(1)) : [body];
    return requests.map((request) => {
      const reader = this.#reader.reset(request, 1);
      if (request[0] === REQUEST.transaction) return this.#transact(readTransaction(reader), timeMs);
      if (request[0] !== REQUEST.compact)
        throw new Error(`the model of the store lacks request ${request[0]}`);
      this.store.compact(reader.varint());
      return { status: 'ok', revision: this.store.revision, succeeded: true, results: [] };
    });
  }

  #transact(transaction: Transaction, timeMs: number): StoreResponse {
    const response = this.store.apply(transaction);
    const branch = response.succeeded ? transaction.do : transaction.else!;
    if (response.status === 'ok' && branch.some(({ f }) => f === 'grant'))
      this.grantedMs.set(response.revision, timeMs);
    return response;
  }

  /** A leader revokes a lease only once its TTL has passed on every clock. */
  #checkExpired(body: Uint8Array, timeMs: number): void {
    for (const operation of readTransaction(this.#reader.reset(body, 1)).do) {
      if (operation.f !== 'revoke') continue;
      const { lease } = operation;
      const ttlMs = this.store.ttlMsOf(lease);
      const ageMs = timeMs - this.grantedMs.get(lease)!;
      if (ttlMs === null || ageMs >= FAST_CLOCK * ttlMs) continue;
      const message =
        `the leader revoked lease ${lease} only ${Math.round(ageMs)} ms after its grant, ` +
        `before its TTL of ${ttlMs} ms had passed on every clock`;
      this.#cluster.fail({ invariant: 'lease-expiry', message, nodes: [] });
    }
  }
}
