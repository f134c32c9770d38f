/** A TCP proxy that has no backend. It accepts the connections to a machine, and no program gets them. */
import type { ConnectionEnding, ProxyOutage } from '../../../core/faults/proxy-outage.ts';
import type { Machine } from '../../process.ts';
import type { NetworkStack } from './stack.ts';
import type { Acceptor, Endpoint } from './tcp.ts';

export class DeadEndProxy implements Acceptor {
  readonly isDualStack = false;
  acceptedCount = 0;
  readonly #stack: NetworkStack;
  readonly #caller: Machine;
  readonly #port: number | undefined;
  readonly #outage: ProxyOutage;
  readonly #open = new Set<Endpoint>();

  /** The proxy takes the connections from `caller` to the machine of `stack`, on one port or on all. */
  constructor(stack: NetworkStack, caller: Machine, port: number | undefined, outage: ProxyOutage) {
    this.#stack = stack;
    this.#caller = caller;
    this.#port = port;
    this.#outage = outage;
  }

  get #ending(): ConnectionEnding {
    return this.#outage.mode === 'reset' ? 'reset' : 'close';
  }

  /** Whether this is the accepting end of a connection that passes the proxy. */
  carries({ machine, peerMachine, local, isActiveOpen, crossesNetwork }: Endpoint): boolean {
    if (isActiveOpen || !crossesNetwork || (this.#port ?? local.port) !== local.port) return false;
    return machine === this.#stack.machine && peerMachine === this.#caller;
  }

  /** Ends the connections that were established before the outage, and returns their number. */
  start(): number {
    const found = [...this.#stack.middlebox.endpoints].filter((each) => this.carries(each) && each.canBeCut);
    for (const endpoint of found) endpoint.cut(this.#ending);
    return found.length;
  }

  accept(endpoint: Endpoint): void {
    const { mode, closeAfterMs = 0 } = this.#outage;
    this.acceptedCount++;
    endpoint.intercept();
    this.#open.add(endpoint);
    if (mode !== 'silent') this.#stack.after(closeAfterMs, () => this.#end(endpoint));
  }

  /** A real proxy times its silent connections out, so a program that only waits is not stuck for good. */
  stop(): void {
    for (const endpoint of this.#open) this.#end(endpoint);
  }

  #end(endpoint: Endpoint): void {
    if (this.#open.delete(endpoint) && endpoint.error === null) endpoint.cut(this.#ending);
  }
}
