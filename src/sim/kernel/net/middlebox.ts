/** What a load balancer or a NAT does to the TCP connections of a world: it resets them, or forgets them. */
import type { Machine } from '../../process.ts';
import type { DeadEndProxy } from './dead-end-proxy.ts';
import type { Endpoint } from './tcp.ts';

/** The connections between two machines, whichever of them opened one. */
export interface ConnectionFilter {
  readonly machines: readonly [Machine, Machine];
  /** Only those that have this port at one end. */
  readonly port?: number | undefined;
}

function matches(filters: readonly ConnectionFilter[], endpoint: Endpoint): boolean {
  const { machine, peerMachine, local, remote } = endpoint;
  return filters.some(
    ({ machines, port }) =>
      endpoint.crossesNetwork &&
      machines.includes(machine) &&
      machines.includes(peerMachine) &&
      (port === undefined || port === local.port || port === remote.port),
  );
}

/** A reconnection may go to another machine, as after a failover, so only the port identifies the service. */
function callerAndPort({ machine, remote }: Endpoint): string {
  return `${machine.id} ${remote.port}`;
}

export class Middlebox {
  /** The ends that may still send or receive, in order of creation. */
  readonly endpoints = new Set<Endpoint>();
  /** Sees what a program writes before it is sent, and may hold it. */
  onWrite: ((sender: Endpoint, data: Uint8Array) => void) | null = null;
  readonly proxies: DeadEndProxy[] = [];
  /** By `callerAndPort`, the lost connections that no new one has replaced yet. */
  readonly #lostCounts = new Map<string, number>();
  #responseFilters: ConnectionFilter[] = [];
  #responsesReset = 0;
  #dropped: Endpoint[] = [];
  /** Those of a drop that found no connection. It takes the next one. */
  #waitingDrop: ConnectionFilter[] = [];
  #lateDrops = 0;

  /** The latest use of a connection whose opening end has not noticed that it is dead, or -1. */
  get lastHalfOpenUseNs(): number {
    let lastNs = -1;
    for (const each of this.endpoints)
      if (each.isActiveOpen && each.isHalfOpen) lastNs = Math.max(lastNs, each.lastUsedNs);
    return lastNs;
  }

  /** Returns the number of connections. */
  reset(filters: readonly ConnectionFilter[]): number {
    const found = this.#established(filters);
    for (const endpoint of found) endpoint.resetBothEnds();
    return found.length;
  }

  resetResponses(filters: readonly ConnectionFilter[]): void {
    this.#responseFilters.push(...filters);
  }

  /** Returns the number of connections that `resetResponses` has reset. */
  stopResets(): number {
    const count = this.#responsesReset;
    this.#responseFilters = [];
    this.#responsesReset = 0;
    return count;
  }

  /** Returns the number of connections. */
  drop(filters: readonly ConnectionFilter[]): number {
    const found = this.#established(filters);
    for (const endpoint of found) this.#drop(endpoint);
    if (found.length === 0) this.#waitingDrop.push(...filters);
    return found.length;
  }

  /** Returns the number of connections that were dropped after `drop` had returned. */
  stopDrops(): number {
    for (const endpoint of this.#dropped.splice(0)) endpoint.setPath('forgotten');
    const count = this.#lateDrops;
    this.#waitingDrop = [];
    this.#lateDrops = 0;
    return count;
  }

  /** The proxy that accepts this end instead of a program. */
  proxyFor(endpoint: Endpoint): DeadEndProxy | undefined {
    return this.proxies.find((proxy) => proxy.carries(endpoint));
  }

  /** The connection that this end opened has failed, was abandoned, or was closed by the other side first. */
  onLost(endpoint: Endpoint): void {
    const key = callerAndPort(endpoint);
    this.#lostCounts.set(key, (this.#lostCounts.get(key) ?? 0) + 1);
  }

  /** Whether the connection that this end has just opened takes the place of a lost one. */
  replacesLost(endpoint: Endpoint): boolean {
    const key = callerAndPort(endpoint);
    const count = this.#lostCounts.get(key) ?? 0;
    if (count > 0) this.#lostCounts.set(key, count - 1);
    return count > 0;
  }

  /** The end that opened a connection has completed its handshake. */
  onConnected(endpoint: Endpoint): void {
    if (!matches(this.#waitingDrop, endpoint)) return;
    this.#waitingDrop = [];
    this.#lateDrops++;
    this.#drop(endpoint);
  }

  /** Whether to reset the connection, whose accepting end is about to send data. */
  resetsResponse(endpoint: Endpoint): boolean {
    if (!matches(this.#responseFilters, endpoint)) return false;
    this.#responsesReset++;
    return true;
  }

  #drop(endpoint: Endpoint): void {
    endpoint.setPath('dropped');
    this.#dropped.push(endpoint);
  }

  /** One end of each. */
  #established(filters: readonly ConnectionFilter[]): Endpoint[] {
    const found = new Set<Endpoint>();
    for (const each of this.endpoints)
      if (each.isIntact && !found.has(each.peer!) && matches(filters, each)) found.add(each);
    return [...found];
  }
}
