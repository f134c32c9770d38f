/**
 * Client requests. The commands of a request run atomically on local state: reads see a causal cut, and
 * updates are replicated in one batch. The reply waits only for the local disk.
 *
 * A session carries a token, the version vector of everything it has seen, and a node serves it only once it
 * covers that token. A client that moves between nodes therefore has the session guarantees of Terry et al.
 * (1994), and its writes follow its reads.
 */
import { assert, type Env, type NodeId } from '../../../src/index.ts';
import { Outbox } from '../../shared/outbox.ts';
import { covers, NOTHING_SEEN } from '../../shared/version-vector.ts';
import type { Message } from '../messages.ts';
import type { Command, Reply, Request } from '../requests.ts';
import { type Author, BadUpdateError, type DataType, type Write } from '../types/data-type.ts';
import { NO_SLOTS, PrefixedSlots, type Slots } from '../types/slots.ts';
import { type Location, locationOf, TYPES } from '../types/types.ts';
import { checkCommand, checkRequestSize } from './check-command.ts';
import type { Membership } from './membership.ts';
import type { ReplicaContext } from './peers.ts';
import type { ReplicaState } from './state.ts';

/** How long a request waits for the node to catch up to its session token. */
const WAIT_MS = 300;

interface Waiting {
  readonly client: NodeId;
  readonly request: Request;
  readonly sinceMs: number;
}

export class RequestHandler {
  protected readonly state: ReplicaState;
  protected readonly env: Env<Message>;
  readonly #membership: Pick<Membership, 'isServing'>;
  readonly #author: Author;
  readonly #replies: Outbox<Reply>;
  #waiting: Waiting[] = [];

  constructor({ env, state }: ReplicaContext, membership: Pick<Membership, 'isServing'>) {
    this.state = state;
    this.env = env;
    this.#membership = membership;
    this.#author = {
      origin: state.me,
      nextSeq: () => state.seen[state.me]! + 1,
      stamp: () => state.clock.next(),
    };
    this.#replies = new Outbox((to, items) => env.send(to, { kind: 'replies', items }));
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  onRequests(client: NodeId, requests: readonly Request[]): void {
    for (const request of requests) {
      if (!this.#membership.isServing) this.#reject(client, { id: request.id, status: 'behind', values: [] });
      else if (this.coversSession(request)) this.#serve(client, request);
      else this.#waiting.push({ client, request, sinceMs: this.env.monotonic() });
    }
  }

  /** Whether this node's version vector covers the session token. */
  protected coversSession({ session }: Request): boolean {
    return session === null || covers(this.state.seen, session);
  }

  /** Sends the replies whose updates are durable. */
  flush(): void {
    this.#replies.flush(this.state.durable);
  }

  /** Serves the waiting requests whose session tokens are now covered, and rejects those that time out. */
  serveWaiting(): void {
    if (this.#waiting.length === 0) return;
    const expiredMs = this.#membership.isServing ? this.env.monotonic() - WAIT_MS : Number.POSITIVE_INFINITY;
    this.#waiting = this.#waiting.filter(({ client, request, sinceMs }) => {
      if (this.#membership.isServing && this.coversSession(request)) this.#serve(client, request);
      else if (sinceMs <= expiredMs) this.#reject(client, { id: request.id, status: 'behind', values: [] });
      else return true;
      return false;
    });
  }

  #serve(client: NodeId, { id, commands, session }: Request): void {
    assert(this.#membership.isServing, 'only a ready member may serve requests');
    const locations = commands.map(locationOf);
    try {
      checkRequestSize(commands);
      for (let i = 0; i < commands.length; i++) checkCommand(commands[i]!, this.#objectAt(locations[i]!));
    } catch (error) {
      if (!(error instanceof BadUpdateError)) throw error;
      this.#reject(client, { id, status: 'rejected', values: [error.message] });
      return;
    }
    const values = commands.map((command, i) => this.#execute(command, locations[i]!));
    const isPlainRead = session === null && commands.every(({ f }) => f === 'read');
    const position = isPlainRead ? this.#positionOf(locations) : this.state.position;
    const seen = session === null ? NOTHING_SEEN : this.state.seen.slice();
    this.#replies.add(client, { id, status: 'ok', values, seen }, position);
    this.state.sealIfFull();
  }

  #objectAt({ name, prefix }: Location): Slots {
    const object = this.state.store.get(name);
    if (object === undefined) return NO_SLOTS;
    return prefix === '' ? object : new PrefixedSlots(object, prefix);
  }

  #execute(command: Command, location: Location): unknown {
    const type = TYPES[command.type]!;
    const object = this.#objectAt(location);
    if (command.f === 'read') return this.readOf(type, object);
    for (const { slot, value, stamp } of this.writesOf(type, object, command))
      this.state.write(location.name, { slot: location.prefix + slot, value, stamp });
    return null;
  }

  protected readOf(type: DataType, object: Slots): unknown {
    return type.read(object);
  }

  protected writesOf(type: DataType, object: Slots, command: Command): readonly Write[] {
    return type.update(object, command, this.#author);
  }

  #reject(client: NodeId, reply: Omit<Reply, 'seen'>): void {
    this.#replies.add(client, { ...reply, seen: NOTHING_SEEN }, 0);
  }

  /** The journal position at which the current state of these objects is durable. */
  #positionOf(locations: readonly Location[]): number {
    return locations.reduce((last, { name }) => Math.max(last, this.state.store.get(name)?.position ?? 0), 0);
  }
}
