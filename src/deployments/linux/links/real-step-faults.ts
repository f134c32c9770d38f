/** The control process's part of step faults: it decides each match, and pauses, kills and restores nodes. */
import type { Cluster, Effect, StepFaults } from '../../../core/cluster.ts';
import type { ProtocolStep, StepFault } from '../../../core/faults/protocol-step.ts';
import type { NodeId } from '../../../core/node.ts';
import { type FaultHits, healEffect, isSpent } from '../../../protocols/steps/armed-steps.ts';
import type { AgentClient } from '../agent-client.ts';
import type { HostIdentity, Hosts } from '../agent-net.ts';
import type { LinkCalls, StepDecision, StepMatch } from './protocol.ts';

export interface LinkHost extends HostIdentity {
  readonly agent: Pick<AgentClient<LinkCalls>, 'call'>;
}

export interface RealStepParts {
  readonly hosts: Hosts<LinkHost>;
  readonly cluster: Pick<Cluster, 'faults' | 'view' | 'time'>;
  readonly seenSteps: () => readonly ProtocolStep[];
  readonly onFailure: (error: unknown) => void;
}

interface Armed extends FaultHits {
  /** The matches of one fault are decided in turn, so that several nodes cannot exceed its `times`. */
  decided: Promise<void>;
  /** A fault stays `unsent` if a quiet period has withheld it. */
  state: 'unsent' | 'sent' | 'lifted';
}

export class RealStepFaults implements StepFaults {
  readonly #parts: RealStepParts;
  readonly #armed = new Map<number, Armed>();
  /** The resumes and restarts that are not due yet. A heal performs them at once. */
  readonly #pending = new Map<NodeJS.Timeout, () => Promise<unknown>>();
  readonly #restoring = new Set<Promise<unknown>>();
  /** Resolves when the agents have got the latest lift, which must not end a later fault. */
  #disarmed: Promise<unknown> = Promise.resolve();
  #faultCount = 0;
  #isClosed = false;

  constructor(parts: RealStepParts) {
    this.#parts = parts;
  }

  async arm(fault: StepFault): Promise<Effect> {
    const { hosts } = this.#parts;
    const faultId = this.#faultCount++;
    const armed: Armed = { fault, hits: [], decided: Promise.resolve(), state: 'unsent' };
    this.#armed.set(faultId, armed);
    await hosts.inject(async () => {
      await this.#disarmed;
      if (isLifted(armed)) return;
      armed.state = 'sent';
      // In pods, the steps of a node pass through the agents of its servers.
      await Promise.all(hosts.all.map(({ agent }) => agent.call('armStep', { faultId, fault })));
    });
    return { count: 0, evidence: {} };
  }

  /** Gives a new host the faults that the others have. */
  async armHost({ agent }: LinkHost): Promise<void> {
    const sent = [...this.#armed].filter(([, { state }]) => state === 'sent');
    await Promise.all(sent.map(([faultId, { fault }]) => agent.call('armStep', { faultId, fault })));
  }

  async heal(): Promise<Effect> {
    const [all, lifted] = [[...this.#armed.values()], this.lift()];
    this.#armed.clear();
    await lifted;
    return healEffect(all, this.#parts.seenSteps());
  }

  /** Ends the faults, and retains their hits for `heal`. */
  async lift(): Promise<void> {
    const all = [...this.#armed.values()];
    for (const armed of all) armed.state = 'lifted';
    for (const timer of this.#pending.keys()) this.#restore(timer);
    this.#disarmed = Promise.all([this.#disarmed, ...all.map(({ decided }) => decided)]).then(() =>
      Promise.all(this.#parts.hosts.all.map(({ agent }) => agent.call('disarmSteps', undefined))),
    );
    await this.#disarmed;
    await Promise.all(this.#restoring);
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#pending.keys()) clearTimeout(timer);
  }

  /** The match of a lifted fault needs no decision, because `disarmSteps` releases its message. */
  onMatch(host: LinkHost, match: StepMatch): void {
    const armed = this.#armed.get(match.faultId);
    if (armed?.state !== 'sent') return;
    armed.decided = armed.decided.then(() => this.#decide(host, match, armed)).catch(this.#parts.onFailure);
  }

  async #decide({ agent }: LinkHost, { matchId, hit }: StepMatch, armed: Armed): Promise<void> {
    if (isLifted(armed)) return;
    const { action, durationMs = 0 } = armed.fault;
    const { time, faults } = this.#parts.cluster;
    const atMs = time.nowNs() / 1e6;
    const verdict = isSpent(armed) ? 'spent' : await this.#actOnNode(action, hit.node);
    const actedMs = time.nowNs() / 1e6;
    const outcome = await agent.call('decideStep', { matchId, verdict });
    const hasHitNode = verdict === 'inject' && (action === 'pause' || action === 'kill');
    const confirmedMs = hasHitNode ? actedMs : time.nowNs() / 1e6;
    if (hasHitNode || outcome !== null) armed.hits.push({ ...hit, atMs, confirmedMs, ...outcome });
    if (!hasHitNode || this.#isClosed) return;
    const timer = setTimeout(() => this.#restore(timer), durationMs);
    this.#pending.set(timer, async () =>
      action === 'pause'
        ? faults.process!.resume!([hit.node])
        : faults.process!.start([hit.node], { skipsExited: true }),
    );
    if (isLifted(armed)) this.#restore(timer);
  }

  async #actOnNode(action: StepFault['action'], node: NodeId): Promise<StepDecision['verdict']> {
    const { view, faults } = this.#parts.cluster;
    if (action !== 'pause' && action !== 'kill') return 'inject';
    // A node that has died, or is still starting, belongs to the fault or the supervisor that restarts it.
    if (view.nodes.find(({ id }) => id === node)?.state === 'down') return 'skip';
    return (await faults.process![action]!([node])).count > 0 ? 'inject' : 'skip';
  }

  #restore(timer: NodeJS.Timeout): void {
    const restored: Promise<unknown> = this.#pending.get(timer)!()
      .catch(this.#parts.onFailure)
      .finally(() => this.#restoring.delete(restored));
    clearTimeout(timer);
    this.#pending.delete(timer);
    this.#restoring.add(restored);
  }
}

function isLifted({ state }: Armed): boolean {
  return state === 'lifted';
}
