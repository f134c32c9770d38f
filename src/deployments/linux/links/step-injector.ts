/**
 * The agent's part of step faults. It holds a matching message until the control process has decided, because
 * only that process can count the hits of all nodes, and can pause or kill any kind of node.
 */
import { CLIENTS, type Link } from '../../../core/cluster.ts';
import { ANY_STEP, type StepFault, type StepHit } from '../../../core/faults/protocol-step.ts';
import type { NodeId } from '../../../core/node.ts';
import { ArmedSteps, type FaultHits, keptBytes } from '../../../protocols/steps/armed-steps.ts';
import { type StepEvent, type StepOwner, StepWatcher } from '../../../protocols/steps/step-watcher.ts';
import type { Flow } from '../network/protocol.ts';
import type { End, InterceptedConnection } from './intercepted-connection.ts';
import type { LinkReport, StepDecision, StepMatch } from './protocol.ts';

/** The nemesis learns of a new step after at most this time. */
const REPORT_INTERVAL_MS = 100;

export class StepInjector {
  readonly watcher: StepWatcher<End>;
  /** The agent's own node. */
  node: NodeId;
  readonly #armed = new ArmedSteps(() => this.watcher.allSteps);
  readonly #faultIds = new WeakMap<StepFault, number>();
  readonly #openConnections: () => InterceptedConnection[];
  readonly #undecided = new Map<number, { readonly armed: FaultHits; readonly event: StepEvent<End> }>();
  readonly #unreported: StepMatch[] = [];
  readonly #holds = new Map<End, NodeJS.Timeout>();
  readonly #undecoded = new Map<string, Required<Link>>();
  #matchCount = 0;
  #onMatch = (): void => {};

  constructor(node: NodeId, openConnections: () => InterceptedConnection[]) {
    this.node = node;
    this.#openConnections = openConnections;
    this.watcher = new StepWatcher<End>(
      ({ connection }) => stepOwner(this.#link(connection.flow)),
      (event) => this.#onStep(event),
    );
  }

  arm(faultId: number, fault: StepFault): void {
    this.#faultIds.set(fault, faultId);
    this.#armed.arm(fault, performance.now() * 1e6);
  }

  /** Also releases every held message. */
  disarm(): void {
    this.#armed.disarm();
    this.#unreported.length = 0;
    for (const matchId of this.#undecided.keys()) this.decide({ matchId, verdict: 'skip' });
    for (const sender of this.#holds.keys()) this.#release(sender);
  }

  async report(): Promise<LinkReport> {
    if (this.#unreported.length === 0)
      await new Promise<void>((resolve) => {
        this.#onMatch = resolve;
        setTimeout(resolve, REPORT_INTERVAL_MS);
      });
    // Former names can contain values, so they stay in the agent.
    const steps = this.watcher.allSteps.flatMap(({ formerNames, ...step }) => (step.protocol ? step : []));
    return { matches: this.#unreported.splice(0), steps, undecoded: [...this.#undecoded.values()] };
  }

  decide({ matchId, verdict }: StepDecision): Pick<StepHit, 'othersEnded'> | null {
    const match = this.#undecided.get(matchId);
    if (match === undefined) return null;
    this.#undecided.delete(matchId);
    const { armed, event } = match;
    const { connection } = event.sender;
    // A kill has already happened, and may itself have ended the connection.
    if (verdict !== 'inject' || (connection.state !== 'open' && armed.fault.action !== 'kill')) {
      if (verdict !== 'spent') armed.hits.pop();
      event.sender.release();
      return null;
    }
    const others = armed.fault.endsPool ? this.#restOfPool(connection) : [];
    for (const other of others) other.end(armed.fault.action === 'reset' ? 'reset' : 'close');
    this.#inject(armed.fault, event);
    return others.length > 0 ? { othersEnded: others.length } : {};
  }

  #onStep(event: StepEvent<End>): void {
    const { sender, step } = event;
    const link = step.protocol === undefined && this.#link(sender.connection.flow);
    if (link) this.#undecoded.set(`${link.from} ${link.to} ${link.port}`, link);
    if (sender.isHeld) return;
    const armed = this.#armed.match(event, (fault) => isPossible(fault, event));
    if (armed === undefined) return;
    const { fault, hits } = armed;
    const kept = fault.action === 'cut' && { keptBytes: keptBytes(fault, event) };
    const hit = {
      node: step.node,
      step: step.name,
      isFromClient: step.isFromClient,
      atMs: 0,
      ...kept,
      ...(link && { undecodedLink: link }),
    };
    const matchId = this.#matchCount++;
    hits.push(hit);
    sender.hold();
    this.#undecided.set(matchId, { armed, event });
    this.#unreported.push({ matchId, faultId: this.#faultIds.get(fault)!, hit });
    this.#onMatch();
  }

  /** For a pause or a kill, the control process has already acted on the node. */
  #inject(fault: StepFault, event: StepEvent<End>): void {
    const { action, durationMs = 0, ending = 'close' } = fault;
    const { sender, step, at, data, offset } = event;
    const { connection } = sender;
    if (action === 'hold')
      this.#holds.set(
        sender,
        setTimeout(() => this.#release(sender), durationMs),
      );
    else if (action === 'cut') connection.end(ending, data.subarray(0, offset + keptBytes(fault, event)));
    else if (action === 'close') connection.end('close', data.subarray(0, at === 'reply' ? offset : 0));
    else if (action === 'pause' || (action === 'kill' && step.isFromClient && at === 'reply'))
      sender.release();
    else connection.abort();
  }

  #link({ peer, direction, port = 0 }: Flow): Required<Link> {
    return direction === 'in' ? { from: peer, to: this.node, port } : { from: this.node, to: peer, port };
  }

  #release(sender: End): void {
    clearTimeout(this.#holds.get(sender));
    this.#holds.delete(sender);
    sender.release();
  }

  #restOfPool(connection: InterceptedConnection): InterceptedConnection[] {
    const { peer, port } = connection.flow;
    return this.#openConnections().filter(
      (each) => each !== connection && each.flow.peer === peer && each.flow.port === port,
    );
  }
}

function stepOwner({ from, to }: Link): StepOwner {
  return { node: from === CLIENTS ? to : from, isFromClient: from === CLIENTS };
}

/** Traffic that cannot be decoded passes unchanged, unless a fault asks for it by name. */
function isPossible({ action, step: name }: StepFault, { step, sender }: StepEvent<End>): boolean {
  if (step.protocol === undefined && name === ANY_STEP) return false;
  return (action !== 'close' && action !== 'cut') || sender.connection.canBeCut;
}
