/** Injects step faults: each waits for its request or reply, and then acts on that connection or its node. */
import type { Effect, StepFaults } from '../../../core/cluster.ts';
import { ANY_STEP, type StepFault, type StepHit } from '../../../core/faults/protocol-step.ts';
import type { NodeId } from '../../../core/node.ts';
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { Network } from '../../../sim/kernel/net/stack.ts';
import { type StepEvent, StepWatcher } from '../../../sim/kernel/steps/step-watcher.ts';
import type { Machine } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** A reply to a client can take several writes, and its node is killed after the last. */
const REPLY_MS = 0.5;
const EVIDENCE_OF = {
  reset: 'connectionsReset',
  hold: 'messagesHeld',
  pause: 'paused',
  kill: 'killed',
} as const satisfies Record<StepFault['action'], string>;

interface Armed {
  readonly fault: StepFault;
  readonly hits: StepHit[];
}

export class SimStepFaults implements StepFaults {
  readonly watcher = new StepWatcher((event) => this.#onStep(event));
  readonly #world: SimWorld;
  readonly #network: Network;
  readonly #restart: (node: NodeId) => void;
  /** In the order in which they were armed, since the last heal. */
  #armed: Armed[] = [];
  /** What the faults have yet to do, such as to release a message. A heal does it at once. */
  readonly #pending = new Map<SimEvent, () => void>();

  /** `restart` starts a node that is down, unless it has exited by itself. */
  constructor(world: SimWorld, network: Network, restart: (node: NodeId) => void) {
    this.#world = world;
    this.#network = network;
    this.#restart = restart;
    network.middlebox.onWrite = (sender, data) => this.watcher.onWrite(sender, data);
  }

  arm(fault: StepFault): Effect {
    this.#armed.push({ fault, hits: [] });
    return { count: 0, evidence: {} };
  }

  heal(): Effect {
    const effects = this.#armed.splice(0).map(effectOf);
    for (const [event, task] of this.#pending) {
      event.cancel();
      this.#pending.delete(event);
      task();
    }
    return { count: effects.reduce((sum, { count }) => sum + count, 0), evidence: { byFault: effects } };
  }

  #onStep(event: StepEvent): void {
    if (event.sender.isHeld) return;
    const armed = this.#armed.find((each) => isWaitingFor(each, event));
    const machine = this.#world.machine(event.step.node);
    // A reply may be written to a node that has died since its request.
    if (armed === undefined || machine.process === null) return;
    const { node, name, isFromClient } = event.step;
    armed.hits.push({ node, step: name, isFromClient, atMs: this.#world.nowNs / 1e6 });
    this.#inject(armed.fault, event, machine);
  }

  /** The sender is in the middle of a system call, so all but a hold takes place in an event of its own. */
  #inject({ action, durationMs = 0 }: StepFault, { step, at, sender }: StepEvent, machine: Machine): void {
    if (action === 'pause') this.#after(0, machine, () => this.#pause(machine, durationMs));
    else if (action === 'kill' && step.isFromClient && at === 'reply')
      this.#after(REPLY_MS, machine, () => this.#kill(machine, durationMs));
    else {
      sender.hold();
      this.#after(action === 'hold' ? durationMs : 0, machine, () => {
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

function isWaitingFor({ fault, hits }: Armed, { step, at }: StepEvent): boolean {
  if (hits.length >= (fault.times ?? 1) || fault.at !== at || !fault.nodes.includes(step.node)) return false;
  return fault.step === ANY_STEP || step.name.startsWith(fault.step);
}

function effectOf({ fault: { action }, hits }: Armed): Effect {
  const [first, ...laterHits] = hits;
  if (first === undefined) return { count: 0, evidence: { reason: 'no request matched in time' } };
  const isOfNodes = action === 'pause' || action === 'kill';
  const evidence = { [EVIDENCE_OF[action]]: isOfNodes ? hits.map(({ node }) => node) : hits.length };
  const later = laterHits.length > 0 && { laterHits };
  return { count: hits.length, evidence: { ...evidence, firstHit: first, ...later } };
}
