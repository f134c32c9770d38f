/** Graceful stops of simulated servers: the signal, the grace period and the kill. */
import type { NodeId } from '../../core/node.ts';
import { NS_PER_MS } from '../../core/time.ts';
import type { NodeProgram } from '../../runtimes/node/program.ts';
import type { Turns } from '../../runtimes/node/turns.ts';
import type { ProgramExit } from '../../runtimes/program-runtime.ts';
import { addressOf } from '../../sim/kernel/net/addresses.ts';
import { StreamSocket } from '../../sim/kernel/net/stream-socket.ts';
import { type NodeStop, statusOf } from '../deploys/stops.ts';
import type { SimNode } from './node-set.ts';

export class ServerStops {
  /** It has the clients' sockets, and no fault keeps its timers from firing. */
  readonly #control: NodeProgram;
  readonly #turns: Turns;
  /** Called when the node has ended, which another fault may bring about too. */
  readonly #onEnd = new Map<NodeId, () => void>();

  constructor(control: NodeProgram, turns: Turns) {
    this.#control = control;
    this.#turns = turns;
    control.world.observers.push({
      afterTurn: () => {},
      onHappening: ({ id }, { kind }) => kind === 'killed' && this.#onEnd.get(id)?.(),
    });
  }

  stop(
    node: NodeId,
    server: SimNode,
    { signal, graceMs }: { signal: string; graceMs: number },
    done: (stop: NodeStop) => void,
  ): void {
    const control = this.#control;
    const { world } = control;
    const machine = world.machine(node);
    const startNs = world.nowNs;
    const unread = this.#unreadRequests(addressOf(machine));
    let exit: ProgramExit = { code: null, signal: 'SIGKILL' };
    let isOverdue = false;
    server.requestStop(signal, (own) => {
      exit = own;
    });
    const timer = control.later(Math.round(graceMs * NS_PER_MS), () => {
      isOverdue = machine.process !== null;
      this.#turns.outside(() => world.kill(machine, { how: 'overdue' }));
    });
    this.#onEnd.set(node, () => {
      this.#onEnd.delete(node);
      timer.cancel();
      const tookMs = (world.nowNs - startNs) / NS_PER_MS;
      const stop = { signal, status: statusOf(exit), tookMs, isOverdue, unread };
      control.later(0, () => this.#turns.outside(() => done(stop)));
    });
  }

  #unreadRequests(address: string): number {
    return this.#control.task.descriptors.descriptions.filter(
      (each) => each instanceof StreamSocket && each.remote?.address === address && each.hasUnreadOutput,
    ).length;
  }
}
