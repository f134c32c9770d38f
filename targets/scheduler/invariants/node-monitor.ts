/** Routes what one run of a node's program does to the checks of its components. */
import type { InvariantMonitor, NodeId, ObservedCluster } from '../../../src/index.ts';
import type { CoordinatorObserver } from '../coordinator/coordinator.ts';
import type { Message } from '../messages.ts';
import type { SchedulerNode } from '../node.ts';
import type { Command } from '../rules/commands.ts';
import type { Query, QueryResult } from '../rules/queries.ts';
import { settingsOf } from '../settings.ts';
import { Conformance } from './conformance.ts';
import { Deadlines } from './deadlines.ts';
import { backoffMsOf, LeaderDuties } from './leader-duties.ts';
import { LongPolls } from './long-polls.ts';
import { WorkerDuties } from './worker-duties.ts';

type Cluster = ObservedCluster<SchedulerNode>;

/** A timer on a fast clock fires this much earlier, at most. */
const DRIFT_RATIO = 0.1;

interface Shared {
  readonly conformance: Conformance;
  /** By number of failures and job: the virtual time at which that backoff first began. */
  readonly failedMs: Map<string, number>;
}

export function componentInvariants(cluster: Cluster): InvariantMonitor<SchedulerNode, Message> {
  const shared: Shared = { conformance: new Conformance(cluster), failedMs: new Map() };
  const monitors = new WeakMap<SchedulerNode, NodeMonitor>();
  const monitorOf = (program: SchedulerNode): NodeMonitor => {
    let monitor = monitors.get(program);
    if (monitor === undefined) {
      monitor = new NodeMonitor(cluster, program, shared);
      monitors.set(program, monitor);
      // A node applies nothing in its first turn, because it has yet to read its log.
      program.server.observe(monitor);
    }
    return monitor;
  };
  return {
    onMessage: ({ program }, _from, message) => monitorOf(program).onMessage(message),
    onSend: ({ program }, to, message) => monitorOf(program).onSend(to, message),
    onLog({ program }, { name, token }) {
      if (name === 'acts') monitorOf(program).worker.onAct(token as number);
      else if (name === 'became-leader') monitorOf(program).onElected();
    },
    afterTurn: ({ program }) => monitorOf(program).afterTurn(),
    atEnd() {
      const current = cluster.nodes.find(({ program }) => program !== null && monitorOf(program).isCurrent);
      if (current !== undefined) shared.conformance.compareAll(current.program!.server.tables);
    },
  };
}

class NodeMonitor implements CoordinatorObserver {
  readonly worker: WorkerDuties;
  readonly #cluster: Cluster;
  readonly #node: SchedulerNode;
  readonly #shared: Shared;
  readonly #polls: LongPolls;
  readonly #deadlines = new Deadlines();
  #lastTerm: LeaderDuties | null = null;
  /** The log index of its last command. */
  #index = -1;

  constructor(cluster: Cluster, node: SchedulerNode, shared: Shared) {
    this.#cluster = cluster;
    this.#node = node;
    this.#shared = shared;
    this.worker = new WorkerDuties(cluster, node);
    this.#polls = new LongPolls(cluster, node);
  }

  get isCurrent(): boolean {
    return this.#shared.conformance.isAt(this.#index);
  }

  get #leader(): LeaderDuties | null {
    return this.#node.server.group.isLeader ? this.#lastTerm : null;
  }

  readonly #starved = () => (this.isCurrent ? this.#shared.conformance.model.starved() : undefined);

  onElected(): void {
    this.#lastTerm = new LeaderDuties(this.#cluster, this.#node);
  }

  onApplied(command: Command, rejections: readonly string[], index: number): void {
    const { conformance, failedMs } = this.#shared;
    conformance.onApplied(this.#node.server.tables, { command, rejections, index });
    this.#index = index;
    this.#polls.onApplied();
    const leader = this.#leader;
    const isFailure = command.kind === 'ended' && command.reports.some(({ ending }) => ending === 'failed');
    const resting =
      isFailure && this.isCurrent ? conformance.model.changed.filter(({ state }) => state === 'resting') : [];
    for (const { id, failures } of resting)
      if (!failedMs.has(`${failures} ${id}`)) failedMs.set(`${failures} ${id}`, this.#cluster.timeMs);
    leader?.onApplied(resting.map(({ id }) => id));
    leader?.keepStarved(this.#starved);
  }

  onRestored(): void {
    this.#polls.onRestored();
  }

  onQuery(query: Query, response: QueryResult): void {
    if (this.isCurrent) this.#shared.conformance.onQuery(query, response);
  }

  onProposed(command: Command): void {
    const why = this.#objectionTo(command);
    if (!why) this.#leader?.onProposed(command, this.#starved);
    else {
      const message = `the node proposes ${JSON.stringify(command)}, but ${why}`;
      this.#cluster.fail({ invariant: 'justified-commands', message });
    }
  }

  #objectionTo(command: Command): string | false {
    const { conformance, failedMs } = this.#shared;
    if (!this.#node.server.group.isLeader) return 'it is not the leader';
    if (command.kind === 'tick')
      return this.isCurrent && conformance.model.firstDue(command.nowS) === undefined && 'no run is due';
    if (command.kind !== 'wake') return false;
    const waitedMs = this.#cluster.timeMs - (failedMs.get(`${command.failures} ${command.job}`) ?? 0);
    const backoffMs = backoffMsOf(settingsOf(this.#cluster), command.failures);
    return waitedMs < backoffMs * (1 - DRIFT_RATIO) && `the backoff of ${backoffMs} ms is not over`;
  }

  onMessage(message: Message): void {
    if (message.kind === 'instructions') this.worker.onInstructions(message);
    else if (message.kind === 'heartbeat') this.#leader?.onHeartbeat(message);
    else if (message.kind === 'reports') this.#leader?.onReports(message.reports);
    else if (message.message.kind === 'request') this.#polls.onRequest(message.message);
  }

  onSend(to: NodeId, message: Message): void {
    if (message.kind === 'instructions') this.#leader?.onInstructions(to, message);
    else if (message.kind === 'heartbeat') this.worker.onHeartbeat(message);
    else if (message.kind === 'reports') this.worker.onReports(message.reports);
    else if (message.message.kind === 'reply') this.#polls.onReply(message.message);
  }

  afterTurn(): void {
    this.worker.afterTurn();
    this.#polls.afterTurn();
    this.#leader?.afterTurn();
    if (this.#lastTerm !== null && this.#leader === null) this.#onDeposed();
    const missed = this.#deadlines.missed(this.#node.clock.monotonic(), this.#outstanding);
    if (missed !== undefined)
      this.#cluster.fail({ invariant: 'timely-action', message: `the node fails to ${missed}` });
  }

  /** Leftovers would do harm only if the same node led again, which few runs reach in time. */
  #onDeposed(): void {
    this.#lastTerm = null;
    for (const [what, count] of Object.entries(this.#node.server.termState()))
      if (count > 0)
        this.#cluster.fail({ invariant: 'term-state', message: `a deposed leader retains ${count} ${what}` });
  }

  readonly #outstanding = (): string[] => [
    ...this.worker.outstanding(),
    ...this.#polls.outstanding(),
    ...(this.#leader?.outstanding(this.#starved() ?? []) ?? []),
  ];
}
