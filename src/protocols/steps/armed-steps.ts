/** Decides which step fault affects a message, and states the effects. Every deployment uses these rules. */
import type { Effect } from '../../core/cluster.ts';
import {
  ANY_STEP,
  type ProtocolStep,
  type StepFault,
  type StepHit,
  UNDECODED_STEP,
} from '../../core/faults/protocol-step.ts';
import { matchesPattern } from './step-pattern.ts';
import type { StepEvent, WatchedEnd } from './step-watcher.ts';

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

export interface FaultHits {
  readonly fault: StepFault;
  /** The injector adds a hit for each message that the fault affects. */
  readonly hits: StepHit[];
}

interface Armed extends FaultHits {
  readonly sinceNs: number;
  /** The number of matching messages that each end has sent. */
  readonly matchCounts: WeakMap<WatchedEnd, number>;
}

export class ArmedSteps {
  readonly #seenSteps: () => readonly ProtocolStep[];
  readonly #armed: Armed[] = [];

  constructor(seenSteps: () => readonly ProtocolStep[]) {
    this.#seenSteps = seenSteps;
  }

  arm(fault: StepFault, nowNs: number): void {
    this.#armed.push({ fault, sinceNs: nowNs, hits: [], matchCounts: new WeakMap() });
  }

  /** Returns the faults in the order in which they were armed. */
  disarm(): FaultHits[] {
    return this.#armed.splice(0);
  }

  /** Counts the message, and returns the first fault that is due and that its connection allows. */
  match(event: StepEvent, isPossible: (fault: StepFault) => boolean): FaultHits | undefined {
    const { sender } = event;
    const waiting = this.#armed.filter(
      (each) => isWaitingFor(each, event) && this.#matchesName(each.fault, event),
    );
    for (const { matchCounts } of waiting) matchCounts.set(sender, (matchCounts.get(sender) ?? 0) + 1);
    return waiting.find(
      ({ fault, matchCounts }) =>
        matchCounts.get(sender)! > (fault.skip ?? 0) && canAffect(fault, event) && isPossible(fault),
    );
  }

  /** Another case, or a name of release 0.3.0, counts only if no step of the node has the exact name. */
  #matchesName({ step: prefix }: StepFault, { step, formerName }: StepEvent): boolean {
    if (prefix === ANY_STEP || step.name.startsWith(prefix) || matchesPattern(prefix, step.name)) return true;
    if (!startsInAnyCase(step.name, prefix) && !formerName?.startsWith(prefix)) return false;
    return !this.#seenSteps().some(({ node, name }) => node === step.node && name.startsWith(prefix));
  }
}

/** The effect of the heal that ends these faults. */
export function healEffect(faults: readonly FaultHits[], seen: readonly ProtocolStep[]): Effect {
  const effects = faults.map((each) => effectOf(each, seen));
  return { count: effects.reduce((sum, { count }) => sum + count, 0), evidence: { byFault: effects } };
}

export function isSpent({ fault, hits }: FaultHits): boolean {
  return hits.length >= (fault.times ?? 1);
}

function isWaitingFor({ fault, hits, sinceNs }: Armed, { step, at, sender }: StepEvent): boolean {
  if (isSpent({ fault, hits }) || fault.at !== at || !fault.nodes.includes(step.node)) return false;
  if (fault.phase === undefined) return !step.isHandshake || fault.step !== ANY_STEP;
  if (step.isFromClient) return false;
  if (fault.phase === 'handshake') return step.isHandshake === true;
  return (sender.isActiveOpen ? sender : sender.peer!).reconnectedNs >= sinceNs;
}

/**
 * Half a reply to a client would test only that client. If the reply has no declared length, the client would
 * also record a value that the system never returned.
 */
function canAffect({ action, endsPool }: StepFault, { step, at, data, offset }: StepEvent): boolean {
  if (endsPool && step.isFromClient) return false;
  return action !== 'cut' || (at === 'reply' && !step.isFromClient && data.length - offset > 1);
}

/** At least one byte arrives, and at least one is lost. */
export function keptBytes({ keepRatio = 0.5 }: StepFault, { data, offset }: StepEvent): number {
  const bytes = data.length - offset;
  return Math.max(1, Math.min(bytes - 1, Math.floor(bytes * keepRatio)));
}

function startsInAnyCase(name: string, prefix: string): boolean {
  return name.toLowerCase().startsWith(prefix.toLowerCase());
}

/** If the fault's nodes never had its step, the reason tells the user what to aim at instead. */
function missReason({ step, nodes, phase }: StepFault, seen: readonly ProtocolStep[]): string {
  const reason = `no ${phase === undefined ? 'request' : AWAITED[phase]} matched in time`;
  const active = new Set(seen.map(({ node }) => node));
  if (step === ANY_STEP && active.size > 0 && !nodes.some((node) => active.has(node)))
    return (
      `${reason}; steps occurred only on ${[...active].join(', ')}, because a step belongs to ` +
      'the node that sends the request, or that a client calls'
    );
  const owners = new Set(seen.filter(({ name }) => startsInAnyCase(name, step)).map(({ node }) => node));
  if (
    step === ANY_STEP ||
    step === UNDECODED_STEP ||
    seen.length === 0 ||
    nodes.some((node) => owners.has(node))
  )
    return reason;
  if (owners.size > 0) return `${reason}; that step occurred only on ${[...owners].join(', ')}`;
  const names = [...new Set(seen.map(({ name }) => JSON.stringify(name)))];
  const rest = names.length > STEPS_SHOWN_MAX ? ` and ${names.length - STEPS_SHOWN_MAX} more` : '';
  return `${reason}; the steps so far were ${names.slice(0, STEPS_SHOWN_MAX).join(', ')}${rest}`;
}

function effectOf({ fault, hits }: FaultHits, seen: readonly ProtocolStep[]): Effect {
  const [first, ...laterHits] = hits;
  if (first === undefined) return { count: 0, evidence: { reason: missReason(fault, seen) } };
  const { action } = fault;
  const isOfNodes = action === 'pause' || action === 'kill';
  const evidence = { [EVIDENCE_OF[action]]: isOfNodes ? hits.map(({ node }) => node) : hits.length };
  const later = laterHits.length > 0 && { laterHits };
  return { count: hits.length, evidence: { ...evidence, firstHit: first, ...later } };
}
