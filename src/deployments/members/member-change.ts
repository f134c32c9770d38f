/**
 * One member's way out of a declared cluster and back. The `Operator` repeats `leave` and `join` until they
 * succeed, and each attempt continues where the last one failed.
 */
import { stepList } from '../../clients/cluster-step.ts';
import type { NodeId } from '../../core/node.ts';
import type { StepFailure } from '../server/declared-cluster.ts';
import { sleep } from '../server/timeout.ts';
import { type OperatorHost, RETRY_MS, runSteps } from './operator-host.ts';

/** A step that waits for a paused or partitioned node is tried again, perhaps on another one. */
const STEPS_TIMEOUT_MS = 15_000;
/** How long `isMember` may lag behind a change that has succeeded. */
const CONFIRM_MS = 3000;
const RECHECK_MS = 1000;
const READY_POLL_MS = 50;

/** `announced`: `beforeJoin` has succeeded. `joined`: so has `join`, but the node may not be ready yet. */
type Stage = 'member' | 'leaving' | 'removed' | 'announced' | 'started' | 'joined';
type Field = 'leave' | 'beforeJoin' | 'join';

export interface ChangeSurroundings {
  readonly host: OperatorHost;
  readonly closed: AbortSignal;
  /** The nodes whose removal is confirmed, and which have not been announced again. */
  absent(): readonly NodeId[];
}

export class MemberChange {
  stage: Stage = 'member';
  /** The disk is wiped before the node joins, and so only after its removal is confirmed. */
  wantsEmptyDisk = false;
  /** The number of files that the latest wipe has removed, until that is reported. */
  filesRemoved: number | undefined;
  /** How long the system worked on the latest attempt at each change. */
  readonly tookMs = { leave: 0, join: 0 };
  readonly #node: NodeId;
  readonly #host: OperatorHost;
  readonly #surroundings: ChangeSurroundings;
  readonly #saved = new Map<string, unknown>();
  /** The field whose latest attempt has failed, and may have taken effect regardless. */
  #uncertain: Field | undefined;

  constructor(node: NodeId, surroundings: ChangeSurroundings) {
    this.#node = node;
    this.#host = surroundings.host;
    this.#surroundings = surroundings;
  }

  /** Rejects with what has failed. */
  async leave(): Promise<void> {
    if (this.stage === 'removed') return;
    const { supervisor, withProcesses } = this.#host;
    this.stage = 'leaving';
    await supervisor.setMembership(this.#node, 'changing');
    await this.#perform('leave', false);
    this.stage = 'removed';
    await supervisor.setMembership(this.#node, 'removed');
    // Outside the cluster it promises nothing, so no client may reach it.
    await withProcesses((process) => process.kill([this.#node]));
  }

  /** Rejects with what has failed. */
  async join(): Promise<void> {
    const { cluster, clock, supervisor, versions, withProcesses } = this.#host;
    const { beforeJoin, join, rejoinWith } = cluster.declaration;
    const node = this.#node;
    const startMs = clock.monotonicMs();
    if (this.stage === 'removed') {
      if (beforeJoin !== undefined) await this.#perform('beforeJoin', true);
      this.stage = 'announced';
    }
    if (this.stage === 'announced') {
      if (this.wantsEmptyDisk || rejoinWith === 'empty-disk')
        this.filesRemoved = (await withProcesses((process) => process.wipe([node]))).count;
      versions.onRejoin(node, { absent: this.#surroundings.absent() });
      await supervisor.setMembership(node, 'changing');
      this.stage = 'started';
      await withProcesses((process) => process.start([node]));
    }
    if (this.stage === 'started') {
      // After `beforeJoin` the node may be a member already, so that says nothing about `join`.
      if (join !== undefined) await this.#perform('join', beforeJoin === undefined ? true : undefined);
      this.stage = 'joined';
    }
    if (this.stage === 'joined') {
      await this.#untilReady();
      this.tookMs.join = clock.monotonicMs() - startMs;
      await this.#confirm(true);
      await supervisor.setMembership(node, 'member');
    }
    this.stage = 'member';
    this.wantsEmptyDisk = false;
  }

  /** `outcome`: whether the node is a member once the steps have taken effect. */
  async #perform(field: Field, outcome: boolean | undefined): Promise<void> {
    // If only the response was lost, each repetition would fail with "no such member" or "already a member".
    const mayBeDone = this.#uncertain === field && outcome !== undefined;
    if (!mayBeDone || (await this.#membershipProblem(outcome)) !== undefined) {
      this.#uncertain = field;
      if (field === 'join') await this.#untilReady();
      else this.#restartIfFailed();
      const failure = await this.#run(field);
      if (failure !== undefined) throw new Error(failure.message);
      // A node that is cut off may report that it has left, although no other node has noticed.
      // `beforeJoin` makes the node a member in some systems, and only clears its way in others.
      if (outcome !== undefined && field !== 'beforeJoin') await this.#confirm(outcome);
    }
    this.#uncertain = undefined;
  }

  async #confirm(isMember: boolean): Promise<void> {
    const { clock, cluster } = this.#host;
    if (cluster.declaration.isMember === undefined) return;
    const endMs = clock.monotonicMs() + CONFIRM_MS;
    for (;;) {
      const problem = await this.#membershipProblem(isMember);
      if (problem === undefined) return;
      if (clock.monotonicMs() >= endMs) throw new Error(problem);
      await sleep(RETRY_MS, clock);
    }
  }

  /** Undefined if `isMember` proves the expected state. A step that fails proves neither state. */
  async #membershipProblem(isExpected: boolean): Promise<string | undefined> {
    if (this.#host.cluster.declaration.isMember === undefined) return 'there is no isMember';
    if (isExpected) return (await this.#run('isMember'))?.message;
    // A leader that is cut off may show a removal that never commits. It steps down before the second check.
    return (
      (await this.#removalProblem()) ?? sleep(RECHECK_MS, this.#host.clock).then(() => this.#removalProblem())
    );
  }

  async #removalProblem(): Promise<string | undefined> {
    const failure = await this.#run('isMember', [this.#node]);
    if (failure === undefined) return `leave has succeeded, but isMember still holds for ${this.#node}`;
    return failure.isUnmet ? this.#leaderProblem() : failure.message;
  }

  /** A deposed leader that does not step down keeps showing a removal that the new leader does not have. */
  #leaderProblem(): string | undefined {
    const { cluster } = this.#host;
    const leaders = cluster.leaders();
    const asksLeader = stepList(cluster.declaration.isMember).some(({ on }) => on === 'leader');
    if (!asksLeader || leaders.length < 2) return undefined;
    return `isMember cannot prove the removal while several members claim to lead: ${leaders.join(', ')}`;
  }

  /** No step runs on the `excluded` nodes. */
  async #run(field: Field | 'isMember', excluded: readonly NodeId[] = []): Promise<StepFailure | undefined> {
    const { cluster, clock, limitMs } = this.#host;
    const { closed, absent } = this.#surroundings;
    const timeoutMs = Math.max(STEPS_TIMEOUT_MS, limitMs / 2);
    const options = { timeoutMs, closed, absent: [...absent(), ...excluded], saved: this.#saved };
    const startMs = clock.monotonicMs();
    const failure = await runSteps(this.#host, [field, cluster.declaration[field]], this.#node, options);
    if (field === 'leave') this.tookMs.leave = clock.monotonicMs() - startMs;
    return failure;
  }

  /** A node may exit when it leaves, or cannot join. One that a fault has killed waits for its heal. */
  #restartIfFailed(): void {
    const { supervisor } = this.#host;
    if (supervisor.errorOf(this.#node) !== undefined) supervisor.start([this.#node]);
  }

  async #untilReady(): Promise<void> {
    const { supervisor, clock } = this.#host;
    const node = this.#node;
    this.#restartIfFailed();
    while (supervisor.viewOf(node).isStarting && supervisor.errorOf(node) === undefined)
      await sleep(READY_POLL_MS, clock);
    if (!supervisor.isReady(node)) throw new Error(supervisor.errorOf(node) ?? `node ${node} is down`);
  }
}
