/** Membership changes of a declared cluster, on any deployment. */
import type { Client } from '../../core/client.ts';
import type { Effect, MemberFaults, NodeHealth } from '../../core/cluster.ts';
import { messageOf } from '../../core/errors.ts';
import type { Eventual } from '../../core/eventual.ts';
import { MEMBERSHIP_WORK } from '../../core/faults/thread-stall.ts';
import { majorityOf } from '../../core/faults/victims.ts';
import type { NodeId } from '../../core/node.ts';
import { MemberChange } from './member-change.ts';
import { Operator, type Wish } from './operator.ts';
import { type OperatorHost, RETRY_MS, rehearsalError, rehearsalNodes } from './operator-host.ts';

export class ServerMembers implements MemberFaults {
  readonly rehearsedMs = { leave: 0, join: 0 };
  readonly #host: OperatorHost;
  readonly #operator: Operator;
  readonly #changes: ReadonlyMap<NodeId, MemberChange>;
  /** Why the change in flight has failed so far. */
  #failures: string[] = [];

  constructor(host: OperatorHost, closed: AbortSignal) {
    const { cluster, clock, onLog } = host;
    const absent = (): NodeId[] => cluster.members.filter((id) => this.#changes.get(id)!.stage === 'removed');
    this.#host = host;
    this.#changes = new Map(
      cluster.members.map((id) => [id, new MemberChange(id, { host, closed, absent })]),
    );
    this.#operator = new Operator(
      {
        nodes: cluster.members,
        monotonic: () => clock.monotonicMs(),
        after: (delayMs, fn) => ({ cancel: clock.after(delayMs, fn) }),
        log: (event) => onLog(JSON.stringify({ t: clock.wallMs(), ...event })),
      },
      // An attempt may be wiping or starting its node, so it must not be abandoned. Its steps have timeouts.
      { open: () => this.#attempt(), pauseMs: RETRY_MS },
    );
    closed.addEventListener('abort', () => this.#operator.close());
  }

  get away(): readonly NodeId[] {
    return this.#operator.away;
  }

  leave(nodes: readonly NodeId[], waitMs: number): Eventual<Effect> {
    return this.#host.eventually(async () => {
      // A schedule or a shrunk plan may name any nodes.
      const allowed = this.#removable(nodes);
      const effect = await this.#request('leave', allowed, waitMs);
      const others = nodes.filter((id) => !allowed.includes(id));
      if (others.length === 0) return effect;
      const reason = `${others.join(', ')} stayed: only members are removed, and a majority of them must stay`;
      return { ...effect, evidence: { ...effect.evidence, reason } };
    });
  }

  wipe(nodes: readonly NodeId[]): Effect {
    if (this.#host.cluster.declaration.rejoinWith === 'old-disk')
      return { count: 0, evidence: { reason: 'the target declares rejoinWith: old-disk' } };
    const leaving = nodes.filter((id) => this.#operator.unsettled.includes(id));
    for (const id of leaving) this.#changes.get(id)!.wantsEmptyDisk = true;
    return { count: 0, evidence: leaving.length > 0 ? {} : { reason: 'only a removed node is wiped' } };
  }

  join(nodes: readonly NodeId[], waitMs: number): Eventual<Effect> {
    return this.#host.eventually(() => this.#join(nodes, waitMs));
  }

  /** Whether the node runs, but its `join` has not succeeded. It may then act as a cluster of its own. */
  isOutside(node: NodeId): boolean {
    return this.#changes.get(node)?.stage === 'started';
  }

  /** Removes one member and adds it back. Throws `BadInputError` if the declaration cannot do that. */
  async rehearse(): Promise<void> {
    const { limitMs, cluster } = this.#host;
    const [node] = this.#removable(rehearsalNodes(this.#host));
    if (node === undefined) return;
    for (const wish of ['leave', 'join'] as const) {
      await this.#request(wish, [node], limitMs);
      this.rehearsedMs[wish] = this.#changes.get(node)!.tookMs[wish];
      if (this.#changes.get(node)!.stage === (wish === 'leave' ? 'removed' : 'member')) continue;
      const hasStarted = ['started', 'joined'].includes(this.#changes.get(node)!.stage);
      const mayNeedWipe = hasStarted && (cluster.declaration.rejoinWith ?? 'either') === 'either';
      const advice = mayNeedWipe ? '; if it cannot keep its old disk, declare rejoinWith: empty-disk' : '';
      const what = wish === 'leave' ? `the removal of ${node}` : `the return of ${node} to the cluster`;
      throw rehearsalError(this.#host, what, this.#problem + advice);
    }
    this.#changes.get(node)!.filesRemoved = undefined;
  }

  /** Probes the nodes once all are members again. If one is not, the declared steps may be to blame. */
  async health(): Promise<NodeHealth[]> {
    const { supervisor, limitMs } = this.#host;
    if (this.#operator.unsettled.length > 0) await this.#request('join', this.#operator.unsettled, limitMs);
    const [stuck, problem] = [this.#operator.unsettled, this.#problem];
    if (stuck.length === 0) return supervisor.health();
    return this.#host.cluster.members.map((node) => ({
      node,
      probe: 'process',
      ...(stuck.includes(node) && { inconclusive: `did not complete its membership change: ${problem}` }),
    }));
  }

  /** The first failure often explains the later ones, as a lost response does "no such member". */
  get #problem(): string {
    const [first, last] = [this.#failures[0], this.#failures.at(-1)];
    if (first === undefined) return 'its first attempt was still in flight';
    return first === last ? first : `${last}; at first: ${first}`;
  }

  /** As many of these nodes as leave a majority of the members. */
  #removable(nodes: readonly NodeId[]): NodeId[] {
    const { members } = this.#host.cluster;
    const gone = this.#operator.unsettled;
    const spare = members.length - majorityOf(members.length) - gone.length;
    const fresh = nodes.filter((id) => members.includes(id) && !gone.includes(id));
    return [...nodes.filter((id) => gone.includes(id)), ...fresh.slice(0, spare)];
  }

  async #join(nodes: readonly NodeId[], waitMs: number): Promise<Effect> {
    const effect = await this.#request('join', nodes, waitMs);
    if (effect.error !== undefined)
      return { ...effect, evidence: { ...effect.evidence, reason: this.#problem } };
    const wiped = nodes.filter((id) => this.#changes.get(id)?.filesRemoved !== undefined);
    if (wiped.length === 0) return effect;
    let filesRemoved = 0;
    for (const change of wiped.map((id) => this.#changes.get(id)!)) {
      filesRemoved += change.filesRemoved!;
      change.filesRemoved = undefined;
    }
    const count = Math.max(effect.count, Math.min(wiped.length, filesRemoved));
    return { count, evidence: { ...effect.evidence, wiped, filesRemoved } };
  }

  #request(f: Wish, nodes: readonly NodeId[], waitMs: number): Promise<Effect> {
    const onEnd = this.#host.onWork?.(MEMBERSHIP_WORK);
    return new Promise((resolve) =>
      this.#operator.invoke({ f, value: { nodes, waitMs } }, ({ value }) => {
        onEnd?.();
        resolve(value as Effect);
      }),
    );
  }

  #attempt(): Client {
    return {
      invoke: ({ f, value }, done) => {
        const change = this.#changes.get(value as NodeId)!;
        change[f as Wish]().then(
          () => {
            this.#failures = [];
            done({ type: 'ok' });
          },
          (thrown: unknown) => {
            this.#failures = [this.#failures[0] ?? messageOf(thrown), messageOf(thrown)];
            done({ type: 'fail', error: messageOf(thrown) });
          },
        );
      },
      close: () => {},
    };
  }
}
