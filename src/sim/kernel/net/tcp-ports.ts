/** Which TCP ports of a machine are in use: by bound sockets, by connections, and in TIME_WAIT. */
import { covers, type SocketAddress } from './addresses.ts';

/** Linux's length of TIME_WAIT, and of FIN_WAIT2 after a close. */
const WAIT_NS = 60e9;
const FIRST_SWEEP_SIZE = 64;

/** Whether a socket has `SO_REUSEADDR` and `SO_REUSEPORT`. */
export interface Reuse {
  address: boolean;
  port: boolean;
}

export interface PortClaim extends SocketAddress {
  readonly reuse: Reuse;
  isListening: boolean;
}

export class TcpPorts {
  readonly #nowNs: () => number;
  /** By port, the time at which each claim ends. No event ends one, so TIME_WAIT keeps no run alive. */
  readonly #claims = new Map<number, Map<PortClaim, number>>();
  #addsUntilSweep = FIRST_SWEEP_SIZE;

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  /** Two sockets share an address only with the same option, and with a listener only by `SO_REUSEPORT`. */
  isBlocked(claim: PortClaim): boolean {
    const { address, port, reuse } = claim;
    for (const [other, endNs] of this.#claims.get(port) ?? []) {
      if (other === claim || endNs <= this.#nowNs()) continue;
      if (!covers(other.address, address) && !covers(address, other.address)) continue;
      if (reuse.port && other.reuse.port) continue;
      if (other.isListening || !reuse.address || !other.reuse.address) return true;
    }
    return false;
  }

  has(port: number): boolean {
    return this.#claims.has(port);
  }

  add(claim: PortClaim): void {
    if (--this.#addsUntilSweep === 0) this.#sweep();
    const claims = this.#claims.get(claim.port) ?? new Map<PortClaim, number>();
    this.#claims.set(claim.port, claims.set(claim, Infinity));
  }

  remove(claim: PortClaim): void {
    const claims = this.#claims.get(claim.port);
    claims?.delete(claim);
    if (claims?.size === 0) this.#claims.delete(claim.port);
  }

  /** The claim ends in a minute, unless it has ended already. */
  startWait(claim: PortClaim): void {
    const claims = this.#claims.get(claim.port);
    if ((claims?.get(claim) ?? 0) > this.#nowNs()) claims!.set(claim, this.#nowNs() + WAIT_NS);
  }

  clear(): void {
    this.#claims.clear();
  }

  #sweep(): void {
    this.#addsUntilSweep = FIRST_SWEEP_SIZE;
    for (const claims of this.#claims.values())
      for (const [claim, endNs] of claims)
        if (endNs <= this.#nowNs()) this.remove(claim);
        else this.#addsUntilSweep++;
  }
}
