/**
 * Proves clock faults on external servers. libfaketime has no effect on a program that bypasses libc, as Go
 * programs do, so the evidence is the time that the server itself reports through the target's `readClock`.
 */
import type { ClockFaults, Effect, Faults, Strobe } from '../../../core/cluster.ts';
import { messageOf } from '../../../core/errors.ts';
import type { MaybePromise } from '../../../core/maybe-promise.ts';
import type { NodeId } from '../../../core/node.ts';
import { isServer, type LoadedTarget } from '../../../target/kinds.ts';
import type { ServerNode } from '../../../target/server-target.ts';
import { withTimeout } from '../../server/timeout.ts';
import { effectOfMoves, type Move, type Offset } from '../agent-clock.ts';
import type { NodeBackend } from '../backend.ts';

/** A slow response is still proof, because it widens the measurement error. */
const READ_TIMEOUT_MS = 5000;

/** A server's clock relative to ours, or why it could not be read. */
type Reading = Offset | { readonly failure: string };

export interface ServerClockOptions {
  /** Changes the clocks, without proof. */
  readonly injector: ClockFaults;
  /** The nodes that can respond at the moment. */
  readonly runningNodes: () => readonly ServerNode[];
  readonly readClock: (node: ServerNode) => Promise<number>;
}

/** Replaces the backend's clock faults if the target is an external server. */
export function provenClockFaults(target: LoadedTarget, backend: NodeBackend): Pick<Faults, 'clock'> {
  const injector = backend.faults.clock;
  if (!isServer(target) || target.readClock === undefined || injector === undefined) return {};
  const runningNodes = () => backend.servers!.filter(({ id }) => backend.nodes.get(id)!.view.state === 'up');
  return {
    clock: new ServerClockFaults({ injector, runningNodes, readClock: (node) => target.readClock!(node) }),
  };
}

export class ServerClockFaults implements ClockFaults {
  readonly #options: ServerClockOptions;
  /** Nodes whose clocks were changed since the last reset. */
  readonly #skewed = new Set<NodeId>();

  constructor(options: ServerClockOptions) {
    this.#options = options;
  }

  bump(nodes: readonly NodeId[], offsetMs: number): Promise<Effect> {
    return this.#skew(nodes, () => this.#options.injector.bump(nodes, offsetMs));
  }

  /** A drift takes time to show, so its proof comes with the reset. */
  async drift(nodes: readonly NodeId[], ratio: number): Promise<Effect> {
    for (const id of nodes) this.#skewed.add(id);
    return this.#options.injector.drift(nodes, ratio);
  }

  strobe(nodes: readonly NodeId[], strobe: Strobe): Promise<Effect> {
    return this.#skew(nodes, () => this.#options.injector.strobe(nodes, strobe));
  }

  reset(): Promise<Effect> {
    const nodes = [...this.#skewed];
    this.#skewed.clear();
    return this.#measure(nodes, () => this.#options.injector.reset());
  }

  #skew(nodes: readonly NodeId[], change: () => MaybePromise<Effect>): Promise<Effect> {
    for (const id of nodes) this.#skewed.add(id);
    return this.#measure(nodes, change);
  }

  async #measure(ids: readonly NodeId[], change: () => MaybePromise<Effect>): Promise<Effect> {
    const nodes = this.#options.runningNodes().filter(({ id }) => ids.includes(id));
    const readAll = () => Promise.all(nodes.map((node) => this.#read(node)));
    const readingsBefore = await readAll();
    await change();
    const readingsAfter = await readAll();
    const moves: [NodeId, Move][] = [];
    const failures: string[] = [];
    for (const [i, { id }] of nodes.entries()) {
      const [before, after] = [readingsBefore[i]!, readingsAfter[i]!];
      if ('failure' in before) failures.push(`${id}: ${before.failure}`);
      else if ('failure' in after) failures.push(`${id}: ${after.failure}`);
      else moves.push([id, { before, after }]);
    }
    return effectOfMoves(moves, failures.length === 0 ? {} : { readClockFailed: failures });
  }

  async #read(node: ServerNode): Promise<Reading> {
    try {
      const sentMs = Date.now();
      const serverMs = Number(await withTimeout(READ_TIMEOUT_MS, () => this.#options.readClock(node)));
      const receivedMs = Date.now();
      if (!Number.isFinite(serverMs)) return { failure: 'it did not return a number' };
      // A whole second may come from a clock with that resolution, such as the Date header of HTTP.
      const resolutionMs = serverMs % 1000 === 0 ? 1000 : 2;
      const errorMs = (receivedMs - sentMs) / 2 + resolutionMs;
      return { offsetMs: serverMs - (sentMs + receivedMs) / 2, errorMs };
    } catch (error) {
      return { failure: messageOf(error) };
    }
  }
}
