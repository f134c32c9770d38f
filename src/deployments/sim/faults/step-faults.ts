/** Injects step faults: each waits for its request or reply, and then acts on that connection or its node. */
import type { Effect, StepFaults } from '../../../core/cluster.ts';
import type { StepFault } from '../../../core/faults/protocol-step.ts';
import type { NodeId } from '../../../core/node.ts';
import { ArmedSteps, healEffect, keptBytes } from '../../../protocols/steps/armed-steps.ts';
import {
  type StepOwner,
  StepWatcher,
  type StepEvent as WatchedStep,
} from '../../../protocols/steps/step-watcher.ts';
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { Network } from '../../../sim/kernel/net/stack.ts';
import type { Endpoint } from '../../../sim/kernel/net/tcp.ts';
import type { Machine } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** A reply to a client can take several writes, and its node is killed after the last. */
const REPLY_MS = 0.5;
/** The time from the end of a caller's connect until a server's greeting can reach it. */
const GREETING_MS = 1;

type StepEvent = WatchedStep<Endpoint>;

export class SimStepFaults implements StepFaults {
  readonly watcher: StepWatcher<Endpoint> = new StepWatcher(stepOwner, (event) => this.#onStep(event));
  readonly #world: SimWorld;
  readonly #network: Network;
  readonly #restart: (node: NodeId) => void;
  readonly #armed = new ArmedSteps(() => this.watcher.allSteps);
  /** What the faults have yet to do, such as to release a message. A heal does it at once. */
  readonly #pending = new Map<SimEvent, () => void>();

  /** `restart` starts a node that is down, unless it has exited by itself. */
  constructor(world: SimWorld, network: Network, restart: (node: NodeId) => void) {
    this.#world = world;
    this.#network = network;
    this.#restart = restart;
    network.middlebox.onWrite = (sender, data) => {
      if (sender.crossesNetwork)
        world.selfCheck.guard('the injection of step faults', () => this.watcher.onWrite(sender, data));
    };
  }

  arm(fault: StepFault): Effect {
    this.#armed.arm(fault, this.#world.nowNs);
    return { count: 0, evidence: {} };
  }

  heal(): Effect {
    const effect = healEffect(this.#armed.disarm(), this.watcher.allSteps);
    for (const [event, task] of this.#pending) {
      event.cancel();
      this.#pending.delete(event);
      task();
    }
    return effect;
  }

  #onStep(event: StepEvent): void {
    const { sender } = event;
    if (sender.isHeld || serverEnd(event)?.isIntercepted) return;
    const armed = this.#armed.match(event, (fault) => isPossible(fault, serverEnd(event)));
    const machine = this.#world.machine(event.step.node);
    // A reply may be written to a node that has died since its request.
    if (armed === undefined || machine.process === null) return;
    const { node, name, isFromClient } = event.step;
    const { fault, hits } = armed;
    const hit = { node, step: name, isFromClient, atMs: this.#world.nowNs / 1e6 };
    const others = fault.endsPool ? this.#restOfPool(serverEnd(event)!) : [];
    if (fault.action === 'cut') hits.push({ ...hit, keptBytes: keptBytes(fault, event) });
    else hits.push(others.length > 0 ? { ...hit, othersEnded: others.length } : hit);
    for (const other of others) other.cut(fault.action === 'reset' ? 'reset' : 'close');
    if (fault.action === 'cut' || fault.action === 'close') this.#cut(fault, event, machine);
    else this.#inject(fault, event, machine);
  }

  #cut(fault: StepFault, event: StepEvent, machine: Machine): void {
    const { sender, at, offset } = event;
    if (fault.action === 'cut') sender.cut(fault.ending ?? 'close', offset + keptBytes(fault, event));
    else serverEnd(event)!.cut('close', at === 'reply' ? offset : 0);
    const waitMs = connectWaitMs(sender);
    if (waitMs === 0) return;
    sender.hold();
    this.#after(waitMs, machine, () => sender.release());
  }

  /** The server's ends of the caller's other connections to the same port. */
  #restOfPool(end: Endpoint): Endpoint[] {
    const isAlike = ({ machine, peerMachine, local }: Endpoint): boolean =>
      machine === end.machine && peerMachine === end.peerMachine && local.port === end.local.port;
    return [...this.#network.middlebox.endpoints].filter(
      (each) => each !== end && each.canBeCut && isAlike(each),
    );
  }

  /** The sender is in the middle of a system call, so all but a hold takes place in an event of its own. */
  #inject({ action, durationMs = 0 }: StepFault, { step, at, sender }: StepEvent, machine: Machine): void {
    if (action === 'pause') this.#after(0, machine, () => this.#pause(machine, durationMs));
    else if (action === 'kill' && step.isFromClient && at === 'reply')
      this.#after(REPLY_MS, machine, () => this.#kill(machine, durationMs));
    else {
      sender.hold();
      this.#after(action === 'hold' ? durationMs : connectWaitMs(sender), machine, () => {
        // The other end of a connection exists only after the handshake.
        if (action !== 'hold' && sender.peer !== null) sender.resetBothEnds();
        if (action === 'kill') this.#kill(machine, durationMs);
        sender.release();
      });
    }
  }

  #pause(machine: Machine, durationMs: number): void {
    this.#world.pause(machine);
    this.#after(durationMs, machine, () => this.#world.resume(machine));
  }

  #kill(machine: Machine, durationMs: number): void {
    if (machine.process === null) return;
    this.#world.kill(machine);
    this.#after(durationMs, machine, () => {
      if (machine.process === null && machine.power === 'on') this.#restart(machine.id);
    });
  }

  #after(delayMs: number, machine: Machine, task: () => void): void {
    const event = this.#network.stackOf(machine).after(delayMs, () => {
      this.#pending.delete(event);
      task();
    });
    this.#pending.set(event, task);
  }
}

/** Null until the server's kernel has seen the connection. */
function serverEnd({ sender }: StepEvent): Endpoint | null {
  return sender.isActiveOpen ? sender.peer : sender;
}

/**
 * A simulated server can greet while its SYN-ACK is in flight, whereas Linux waits for the caller's ACK. A
 * fault at the greeting must let the connect succeed first.
 */
function connectWaitMs(sender: Endpoint): number {
  return sender.isActiveOpen || sender.peer!.isEstablished ? 0 : sender.inFlightMs + GREETING_MS;
}

function stepOwner({ machine, peerMachine }: Endpoint): StepOwner {
  const isFromClient = machine.storage === null;
  return { node: (isFromClient ? peerMachine : machine).id, isFromClient };
}

function isPossible({ action, endsPool }: StepFault, server: Endpoint | null): boolean {
  if (endsPool && server === null) return false;
  return (action !== 'close' && action !== 'cut') || server?.canBeCut === true;
}
