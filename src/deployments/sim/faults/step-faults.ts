/** Injects step faults: each waits for its request or reply, and then acts on that connection or its node. */
import type { Effect, StepFaults } from '../../../core/cluster.ts';
import {
  ANY_STEP,
  type ProtocolStep,
  type StepFault,
  type StepHit,
} from '../../../core/faults/protocol-step.ts';
import type { NodeId } from '../../../core/node.ts';
import type { SimEvent } from '../../../sim/event-queue.ts';
import type { Network } from '../../../sim/kernel/net/stack.ts';
import type { Endpoint } from '../../../sim/kernel/net/tcp.ts';
import { type StepEvent, StepWatcher } from '../../../sim/kernel/steps/step-watcher.ts';
import type { Machine } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';

/** A reply to a client can take several writes, and its node is killed after the last. */
const REPLY_MS = 0.5;
/** The time from the end of a caller's connect until a server's greeting can reach it. */
const GREETING_MS = 1;
const EVIDENCE_OF = {
  reset: 'connectionsReset',
  hold: 'messagesHeld',
  pause: 'paused',
  kill: 'killed',
  close: 'connectionsClosed',
  cut: 'repliesCut',
} as const satisfies Record<StepFault['action'], string>;
const AWAITED = { handshake: 'handshake', recovery: 'reconnection' } as const;
const STEPS_SHOWN_MAX = 12;

interface Armed {
  readonly fault: StepFault;
  readonly sinceNs: number;
  readonly hits: StepHit[];
  /** The number of matching messages that each end has sent. */
  readonly matchCounts: WeakMap<Endpoint, number>;
}

export class SimStepFaults implements StepFaults {
  readonly watcher = new StepWatcher(
    (event) => this.#onStep(event),
    (event) => this.#onStep(event),
  );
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
    network.middlebox.onWrite = (sender, data) =>
      world.selfCheck.guard('the injection of step faults', () => this.watcher.onWrite(sender, data));
  }

  arm(fault: StepFault): Effect {
    this.#armed.push({ fault, sinceNs: this.#world.nowNs, hits: [], matchCounts: new WeakMap() });
    return { count: 0, evidence: {} };
  }

  heal(): Effect {
    const effects = this.#armed.splice(0).map((armed) => effectOf(armed, this.#seenSteps));
    for (const [event, task] of this.#pending) {
      event.cancel();
      this.#pending.delete(event);
      task();
    }
    return { count: effects.reduce((sum, { count }) => sum + count, 0), evidence: { byFault: effects } };
  }

  #onStep(event: StepEvent): void {
    const { sender } = event;
    if (sender.isHeld || serverEnd(event)?.isIntercepted) return;
    const waiting = this.#armed.filter(
      (each) => isWaitingFor(each, event) && this.#matchesName(each.fault, event),
    );
    for (const { matchCounts } of waiting) matchCounts.set(sender, (matchCounts.get(sender) ?? 0) + 1);
    const armed = waiting.find(
      ({ fault, matchCounts }) => matchCounts.get(sender)! > (fault.skip ?? 0) && canAffect(fault, event),
    );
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

  get #seenSteps(): ProtocolStep[] {
    return [...this.watcher.steps, ...this.watcher.handshakeSteps];
  }

  /** Another case, or a name of release 0.3.0, counts only if no step of the node has the exact name. */
  #matchesName({ step: prefix }: StepFault, { step, formerName }: StepEvent): boolean {
    if (prefix === ANY_STEP || step.name.startsWith(prefix)) return true;
    if (!startsInAnyCase(step.name, prefix) && !formerName?.startsWith(prefix)) return false;
    return !this.#seenSteps.some(({ node, name }) => node === step.node && name.startsWith(prefix));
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

function isWaitingFor({ fault, hits, sinceNs }: Armed, { step, at, sender }: StepEvent): boolean {
  if (hits.length >= (fault.times ?? 1) || fault.at !== at || !fault.nodes.includes(step.node)) return false;
  if (fault.phase === undefined) return !step.isHandshake || fault.step !== ANY_STEP;
  if (step.isFromClient) return false;
  if (fault.phase === 'handshake') return step.isHandshake === true;
  return (sender.isActiveOpen ? sender : sender.peer!).reconnectedNs >= sinceNs;
}

/**
 * Half a reply to a client would test only that client. If the reply has no declared length, the client would
 * also record a value that the system never returned.
 */
function canAffect({ action, endsPool }: StepFault, event: StepEvent): boolean {
  if (endsPool && (event.step.isFromClient || serverEnd(event) === null)) return false;
  if (action !== 'close' && action !== 'cut') return true;
  if (!serverEnd(event)?.canBeCut) return false;
  const { step, at, data, offset } = event;
  return action === 'close' || (at === 'reply' && !step.isFromClient && data.length - offset > 1);
}

/** At least one byte arrives, and at least one is lost. */
function keptBytes({ keepRatio = 0.5 }: StepFault, { data, offset }: StepEvent): number {
  const bytes = data.length - offset;
  return Math.max(1, Math.min(bytes - 1, Math.floor(bytes * keepRatio)));
}

function startsInAnyCase(name: string, prefix: string): boolean {
  return name.toLowerCase().startsWith(prefix.toLowerCase());
}

/** If the fault's nodes never had its step, the reason tells the user what to aim at instead. */
function missReason({ step, nodes, phase }: StepFault, seen: readonly ProtocolStep[]): string {
  const reason = `no ${phase === undefined ? 'request' : AWAITED[phase]} matched in time`;
  const owners = new Set(seen.filter(({ name }) => startsInAnyCase(name, step)).map(({ node }) => node));
  if (step === ANY_STEP || seen.length === 0 || nodes.some((node) => owners.has(node))) return reason;
  if (owners.size > 0) return `${reason}; that step occurred only on ${[...owners].join(', ')}`;
  const names = [...new Set(seen.map(({ name }) => JSON.stringify(name)))];
  const rest = names.length > STEPS_SHOWN_MAX ? ` and ${names.length - STEPS_SHOWN_MAX} more` : '';
  return `${reason}; the steps so far were ${names.slice(0, STEPS_SHOWN_MAX).join(', ')}${rest}`;
}

function effectOf({ fault, hits }: Armed, seen: readonly ProtocolStep[]): Effect {
  const [first, ...laterHits] = hits;
  if (first === undefined) return { count: 0, evidence: { reason: missReason(fault, seen) } };
  const { action } = fault;
  const isOfNodes = action === 'pause' || action === 'kill';
  const evidence = { [EVIDENCE_OF[action]]: isOfNodes ? hits.map(({ node }) => node) : hits.length };
  const later = laterHits.length > 0 && { laterHits };
  return { count: hits.length, evidence: { ...evidence, firstHit: first, ...later } };
}
