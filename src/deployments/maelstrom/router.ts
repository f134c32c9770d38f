/**
 * Carries messages between the endpoints of a real run, in this process, with the delays of the network
 * model.
 */
import type { NodeId } from '../../core/node.ts';
import { KeyedRandom, type Random } from '../../core/random.ts';
import type { Settings } from '../../core/setting.ts';
import type { Env, NodeProgram } from '../../env/env.ts';
import { NoDisk } from '../../env/no-disk.ts';
import { TimerQueue } from '../../env/real/timers.ts';
import { DROPPED, type Network } from '../../runtimes/maelstrom/network.ts';
import type { Traffic } from '../../runtimes/maelstrom/traffic.ts';
import type { Message } from '../../target/maelstrom/message.ts';

/** More messages in flight than this are a message storm. */
export const IN_FLIGHT_MAX = 1_000_000;

type Receiver = Pick<NodeProgram<Message>, 'onMessage'>;

export interface RouterOptions {
  readonly nodes: readonly NodeId[];
  readonly settings: Settings;
  readonly seed: number;
  readonly network: Network;
  readonly traffic: Traffic;
  /** The sender of the message that exceeded `IN_FLIGHT_MAX`. */
  onStorm(sender: NodeId): void;
  onError(error: unknown): void;
}

export class Router {
  readonly #options: RouterOptions;
  readonly #random: Random;
  readonly #timers: TimerQueue;
  readonly #receivers = new Map<NodeId, Receiver>();
  #inFlight = 0;
  #isClosed = false;

  constructor(options: RouterOptions) {
    this.#options = options;
    this.#random = new KeyedRandom(options.seed, 'network');
    this.#timers = new TimerQueue((fn) => {
      try {
        fn();
      } catch (error) {
        options.onError(error);
      }
    });
  }

  /** Creates the program at an address. Once it is detached, its sends and timers have no effect. */
  attach<P extends Receiver>(id: NodeId, create: (env: Env<Message>) => P): P {
    const { nodes, settings, seed, traffic } = this.#options;
    const isAttached = () => this.#receivers.get(id) === program;
    const after = (ms: number, fn: () => void) => this.#timers.after(ms, () => isAttached() && fn());
    const startMs = performance.now();
    const env: Env<Message> = {
      id,
      nodes,
      peers: nodes.filter((node) => node !== id),
      random: new KeyedRandom(seed, `machine ${id}`),
      settings,
      disk: new NoDisk((fn) => after(0, fn)),
      now: () => Date.now(),
      monotonic: () => performance.now() - startMs,
      send: (to, message) => isAttached() && this.#send(id, to, message),
      after,
      log() {},
    };
    const program: P = traffic.meter(env, create);
    if (!this.#isClosed) this.#receivers.set(id, program);
    return program;
  }

  /** Messages that arrive for this address are dropped from now on. */
  detach(id: NodeId): void {
    this.#receivers.delete(id);
  }

  close(): void {
    this.#isClosed = true;
    this.#receivers.clear();
    this.#timers.clear();
  }

  #send(from: NodeId, to: NodeId, message: Message): void {
    const { network, onStorm } = this.#options;
    const transmission = { from, to, bytes: message.bodyText.length, nowMs: performance.now() };
    const delayMs = network.delayMs(transmission, this.#random);
    if (delayMs === DROPPED) return;
    const deliver = () => {
      this.#inFlight--;
      this.#receivers.get(to)?.onMessage(from, message);
    };
    for (let copies = network.duplicates(transmission, this.#random) ? 2 : 1; copies > 0; copies--) {
      this.#inFlight++;
      this.#timers.after(delayMs, deliver);
    }
    if (this.#inFlight > IN_FLIGHT_MAX && this.#options.nodes.includes(from)) onStorm(from);
  }
}
