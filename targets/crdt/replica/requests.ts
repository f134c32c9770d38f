/**
 * Client requests. The commands of a request run atomically on local state: reads see a causal cut, and
 * updates are replicated in one batch. The reply waits only for the local disk.
 *
 * A session carries a token, the version vector of everything it has seen, and a node serves it only once it
 * covers that token. A client that moves between nodes therefore has the session guarantees of Terry et al.
 * (1994), and its writes follow its reads.
 */
import type { NodeId } from '../../../src/index.ts';
import { covers, NOTHING_SEEN } from '../../shared/version-vector.ts';
import type { Command, Reply, Request } from '../requests.ts';
import { type Author, BadUpdateError, type DataType, type Write } from '../types/data-type.ts';
import { NO_SLOTS, PrefixedSlots, type Slots } from '../types/slots.ts';
import { type Location, locationOf, TYPES } from '../types/types.ts';
import { checkCommand } from './check-command.ts';
import { Burials } from './tombstone-gc.ts';

/** How long a request waits for the node to catch up to its session token. */
const WAIT_MS = 300;

interface Waiting {
  readonly client: NodeId;
  readonly request: Request;
  readonly sinceMs: number;
}

export abstract class Serving extends Burials {
  #waiting: Waiting[] = [];
  readonly #author: Author = {
    origin: this.me,
    nextSeq: () => this.seen[this.me]! + 1,
    stamp: () => this.clock.next(),
  };

  onRequests(client: NodeId, requests: readonly Request[]): void {
    for (const request of requests) {
      if (!this.isServing) this.#refuse(client, { id: request.id, status: 'behind', values: [] });
      else if (this.isReadyFor(request)) this.#serve(client, request);
      else this.#waiting.push({ client, request, sinceMs: this.env.monotonic() });
    }
  }

  /** Whether this node's version vector covers the session token. */
  protected isReadyFor({ session }: Request): boolean {
    return session === null || covers(this.seen, session);
  }

  override endTurn(): void {
    if (this.#waiting.length > 0) this.#serveWaiting();
    super.endTurn();
  }

  #serveWaiting(): void {
    const lateMs = this.isServing ? this.env.monotonic() - WAIT_MS : Number.POSITIVE_INFINITY;
    this.#waiting = this.#waiting.filter(({ client, request, sinceMs }) => {
      if (this.isServing && this.isReadyFor(request)) this.#serve(client, request);
      else if (sinceMs <= lateMs) this.#refuse(client, { id: request.id, status: 'behind', values: [] });
      else return true;
      return false;
    });
  }

  #serve(client: NodeId, { id, commands, session }: Request): void {
    const locations = commands.map(locationOf);
    try {
      for (let i = 0; i < commands.length; i++) checkCommand(commands[i]!, this.#objectAt(locations[i]!));
    } catch (error) {
      if (!(error instanceof BadUpdateError)) throw error;
      this.#refuse(client, { id, status: 'rejected', values: [error.message] });
      return;
    }
    const values = commands.map((command, i) => this.#do(command, locations[i]!));
    const isPlainRead = session === null && commands.every(({ f }) => f === 'read');
    const position = isPlainRead ? this.#positionOf(locations) : this.position;
    const seen = session === null ? NOTHING_SEEN : this.seen.slice();
    this.replies.add(client, { id, status: 'ok', values, seen }, position);
  }

  #objectAt({ name, prefix }: Location): Slots {
    const object = this.store.get(name);
    if (object === undefined) return NO_SLOTS;
    return prefix === '' ? object : new PrefixedSlots(object, prefix);
  }

  #do(command: Command, location: Location): unknown {
    const type = TYPES[command.type]!;
    const object = this.#objectAt(location);
    if (command.f === 'read') return this.readOf(type, object);
    for (const { slot, value, stamp } of this.writesOf(type, object, command))
      this.write(location.name, { slot: location.prefix + slot, value, stamp });
    return null;
  }

  protected readOf(type: DataType, object: Slots): unknown {
    return type.read(object);
  }

  protected writesOf(type: DataType, object: Slots, command: Command): readonly Write[] {
    return type.update(object, command, this.#author);
  }

  #refuse(client: NodeId, reply: Omit<Reply, 'seen'>): void {
    this.replies.add(client, { ...reply, seen: NOTHING_SEEN }, 0);
  }

  /** The journal position at which the current state of these objects is durable. */
  #positionOf(locations: readonly Location[]): number {
    return locations.reduce((last, { name }) => Math.max(last, this.store.get(name)?.position ?? 0), 0);
  }
}
