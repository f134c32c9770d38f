/** The maintenance tasks of a declared cluster, on any deployment. */
import type { Effect, MaintenanceFaults } from '../../core/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import type { Eventual } from '../../core/eventual.ts';
import type { NodeId } from '../../core/node.ts';
import { sleep } from '../server/timeout.ts';
import { type OperatorHost, RETRY_MS, rehearsalError, rehearsalNodes, runSteps } from './operator-host.ts';

/** A task has more to do under load than in its rehearsal. Other faults wait for it, so it needs a limit. */
const TIMEOUT = { msMin: 10_000, rehearsals: 10 } as const;

interface Outcome {
  readonly node: NodeId;
  readonly tookMs: number;
  readonly problem: string | undefined;
}

export class Maintenance implements MaintenanceFaults {
  readonly #host: OperatorHost;
  readonly #closed: AbortSignal;
  readonly #rehearsedMs = new Map<string, number>();
  /** The tasks that `finish` has not reported. */
  #started: { readonly node: NodeId; readonly outcome: Promise<Outcome> }[] = [];

  constructor(host: OperatorHost, closed: AbortSignal) {
    this.#host = host;
    this.#closed = closed;
  }

  start(nodes: readonly NodeId[], task: string, progress: number): Eventual<Effect> {
    return this.#host.eventually(async () => {
      const rehearsedMs = this.#rehearsedMs.get(task) ?? 0;
      const timeoutMs = Math.max(TIMEOUT.msMin, TIMEOUT.rehearsals * rehearsedMs);
      for (const node of nodes) this.#started.push({ node, outcome: this.#run(task, node, timeoutMs) });
      if (progress > 0) await sleep(progress * rehearsedMs, this.#host.clock);
      return { count: 0, evidence: { task } };
    });
  }

  finish(nodes: readonly NodeId[]): Eventual<Effect> {
    return this.#host.eventually(async () => {
      const due = this.#started.filter(({ node }) => nodes.includes(node));
      this.#started = this.#started.filter((each) => !due.includes(each));
      const outcomes = await Promise.all(due.map(({ outcome }) => outcome));
      const done = outcomes.filter(({ problem }) => problem === undefined);
      const reason = outcomes.find(({ problem }) => problem !== undefined)?.problem;
      const tookMs = Math.round(Math.max(...done.map((each) => each.tookMs)));
      const success = done.length > 0 && { completed: done.map(({ node }) => node), tookMs };
      return { count: done.length, evidence: { ...success, ...(reason && { reason }) } };
    });
  }

  /** Each task must succeed on some member: it may suit only the leader, or only a follower. */
  async rehearse(): Promise<void> {
    const { cluster, clock, limitMs } = this.#host;
    const nodes = rehearsalNodes(this.#host);
    for (const task of nodes.length === 0 ? [] : Object.keys(cluster.declaration.maintenance!)) {
      const endMs = clock.monotonicMs() + limitMs;
      for (let turn = 0; !this.#rehearsedMs.has(task) && !this.#closed.aborted; turn++) {
        const { problem, tookMs } = await this.#run(task, nodes[turn % nodes.length]!, limitMs);
        if (problem === undefined) this.#rehearsedMs.set(task, tookMs);
        else if (clock.monotonicMs() < endMs) await sleep(RETRY_MS, clock);
        else throw rehearsalError(this.#host, `the task "${task}"`, problem);
      }
    }
  }

  async #run(task: string, node: NodeId, timeoutMs: number): Promise<Outcome> {
    const { cluster, clock, supervisor } = this.#host;
    const absent = cluster.members.filter((id) => supervisor.isRemoved(id));
    if (!cluster.members.includes(node) || absent.includes(node))
      return { node, tookMs: 0, problem: `${node} is not a member` };
    const startMs = clock.monotonicMs();
    const field = [`maintenance.${task}`, cluster.declaration.maintenance![task]] as const;
    const onEnd = this.#host.onWork?.(task);
    const problem = await runSteps(this.#host, field, node, { timeoutMs, closed: this.#closed, absent }).then(
      (failure) => failure?.message,
      messageOf,
    );
    onEnd?.();
    return { node, tookMs: clock.monotonicMs() - startMs, problem };
  }
}
