/** When a manager may deploy, checkpoint, upgrade and restart. A restart would hide most of its mistakes. */
import type { Env, ObservedCluster } from '../../../src/index.ts';
import { versionOf } from '../api/job.ts';
import { HEARTBEAT_TIMEOUT_MS, type JobRunner } from '../job-runner.ts';
import { type Manager, TIMEOUT_MS } from '../manager/manager.ts';
import type { StreamMessage } from '../messages.ts';
import { savepointTopic } from '../runtime/topics.ts';
import { settingsOf } from '../settings.ts';
import type { JobModel } from './job-model.ts';

/** For this long after a change of managers, the former one's requests may still fence the new one. */
const HANDOVER_MS = 3000;
const ROUNDING_MS = 0.01;

export interface RunnerContext {
  readonly cluster: ObservedCluster<unknown>;
  readonly model: JobModel;
  readonly runner: JobRunner;
  /** Only for its clock and node names. */
  readonly env: Env<never>;
}

export class ManagerDuties {
  readonly #context: RunnerContext;
  readonly #heartbeats = new Map<number, { readonly incarnation: number; readonly ms: number }>();
  #manager: Manager | null = null;
  /** The workers of its attempt, with their incarnations. */
  #workers: ReadonlyMap<number, number> = new Map();
  #version = 0;
  /** The request in progress: 0 to deploy, or else a checkpoint. */
  #request = 0;
  #requestedMs = 0;
  readonly #replied = new Set<number>();
  /** The workers that it has sent something to in this tick. */
  readonly #addressed = new Set<number>();
  #deployedMs = 0;
  /** The last checkpoint after which it has let events flow, and when. */
  #resumed = -1;
  #resumedMs = 0;
  /** Whether a worker of this attempt has reported a failure. */
  #hasFailure = false;

  constructor(context: RunnerContext) {
    this.#context = context;
  }

  get #nowMs(): number {
    return this.#context.env.monotonic();
  }

  #fail(what: string): void {
    const { cluster, runner } = this.#context;
    cluster.fail({ invariant: 'job-coordination', message: `the manager of ${runner.jobName} ${what}` });
  }

  onHeartbeat(from: number, incarnation: number): void {
    this.#heartbeats.set(from, { incarnation, ms: this.#nowMs });
  }

  /** The nodes that should be workers now. */
  #eligible(): Map<number, number> {
    const { cluster } = this.#context;
    const eligible = new Map<number, number>();
    const nowMs = this.#nowMs;
    for (
      let node = 1;
      node <= cluster.nodes.length && eligible.size < settingsOf(cluster).keyGroups;
      node++
    ) {
      const last = this.#heartbeats.get(node);
      if (last !== undefined && nowMs - last.ms <= HEARTBEAT_TIMEOUT_MS) eligible.set(node, last.incarnation);
    }
    return eligible;
  }

  #hasLostWorker(): boolean {
    const eligible = this.#eligible();
    return [...this.#workers].some(([node, incarnation]) => eligible.get(node) !== incarnation);
  }

  onDeploy(workers: readonly number[]): void {
    const { model, runner } = this.#context;
    if (runner.manager?.phase !== 'deploying') {
      this.#fail('deploys after it was stopped');
      return;
    }
    const { attempt, checkpoint } = runner.manager.status;
    model.onDeploy(attempt, checkpoint);
    this.#workers = this.#eligible();
    if (workers.join() !== [...this.#workers.keys()].join())
      this.#fail(`deploys on [${workers}], but [${[...this.#workers.keys()]}] are alive`);
    this.#deployedMs = this.#nowMs;
    this.#resumed = -1;
    this.#hasFailure = false;
    this.#begin(0);
  }

  #begin(request: number): void {
    this.#request = request;
    this.#requestedMs = this.#nowMs;
    this.#replied.clear();
  }

  onReply(from: number, message: Extract<StreamMessage, { kind: 'deployed' | 'written' | 'failed' }>): void {
    if (message.attempt !== this.#context.runner.manager?.status.attempt) return;
    if (message.kind === 'failed') this.#hasFailure = true;
    else if ((message.kind === 'written' ? message.checkpoint : 0) === this.#request) this.#replied.add(from);
  }

  onRequest(to: number, message: Extract<StreamMessage, { kind: 'deploy' | 'start' | 'checkpoint' }>): void {
    const { cluster, model, runner } = this.#context;
    if (runner.manager?.status.attempt !== message.attempt) {
      this.#fail(`sends ${message.kind} for an attempt that it has given up`);
      return;
    }
    const { checkpoint } = runner.manager.status;
    this.#addressed.add(to);
    if (message.kind === 'start') {
      this.#onResumed(checkpoint);
      return;
    }
    if (message.kind === 'deploy') this.#version = message.version;
    else if (message.checkpoint !== this.#request) {
      if (this.#nowMs - this.#resumedMs < settingsOf(cluster).checkpointMs - ROUNDING_MS)
        this.#fail(`starts checkpoint ${message.checkpoint} early`);
      this.#begin(message.checkpoint);
      const cut =
        message.savepoint === '' ? undefined : model.attempt(message.attempt)?.cut(message.checkpoint);
      if (cut !== undefined) cut.savepoint = { topic: message.savepoint, version: this.#version };
    }
    if (this.#replied.has(to)) this.#fail(`repeats ${message.kind} to worker ${to}, which has replied`);
    if (model.references !== undefined)
      this.#checkUpgrade(checkpoint, message.kind === 'checkpoint' ? message.savepoint : undefined);
  }

  /** `savepoint` is the topic that the next checkpoint names. No bundled job has more than two versions. */
  #checkUpgrade(checkpoint: number, savepoint: string | undefined): void {
    const { cluster, model } = this.#context;
    const { upgradeAfter } = settingsOf(cluster);
    const latest = versionOf(model.job);
    const rollback = savepointTopic(model.job.name, 'version 1');
    const isUpgraded = checkpoint >= (model.savepoints.get(rollback)?.checkpoint ?? Number.POSITIVE_INFINITY);
    const version = upgradeAfter === 0 || isUpgraded ? latest : (model.origin?.version ?? 1);
    if (this.#version !== version) this.#fail(`runs version ${this.#version} after checkpoint ${checkpoint}`);
    // A requested savepoint may go first.
    if (savepoint === undefined || model.requested.has(savepoint)) return;
    const expected = version < latest && checkpoint >= upgradeAfter ? rollback : '';
    if (savepoint !== expected)
      this.#fail(`takes the savepoint "${savepoint}" after checkpoint ${checkpoint}, not "${expected}"`);
  }

  #onResumed(checkpoint: number): void {
    if (checkpoint === this.#resumed) return;
    if (this.#replied.size < this.#workers.size) this.#fail('proceeds before all workers have replied');
    this.#resumed = checkpoint;
    this.#resumedMs = this.#nowMs;
    this.#context.model.onCommitted(checkpoint);
  }

  onRestart(why: string): void {
    if (!this.#isJustified(why)) this.#fail(`restarts it without cause: "${why}"`);
  }

  #isJustified(why: string): boolean {
    const { cluster, model, runner } = this.#context;
    const { rebalanceMs, upgradeAfter } = settingsOf(cluster);
    const nowMs = this.#nowMs + ROUNDING_MS;
    if (runner.manager === null) return false;
    if (why === 'a worker has left') return this.#hasLostWorker();
    if (why === 'a worker has timed out')
      return nowMs - this.#requestedMs > TIMEOUT_MS && this.#replied.size < this.#workers.size;
    if (why === 'workers have joined')
      return (
        rebalanceMs > 0 &&
        nowMs - this.#deployedMs > rebalanceMs &&
        this.#eligible().size > this.#workers.size
      );
    if (why.startsWith('the job was upgraded'))
      return upgradeAfter > 0 && this.#version < versionOf(model.job);
    // The transaction has failed. It began after the interval, or later.
    const ageMs = nowMs - this.#resumedMs - settingsOf(cluster).checkpointMs;
    return (
      !cluster.isFaultFree ||
      model.references === undefined ||
      cluster.timeMs - model.managerChangedMs < HANDOVER_MS ||
      ageMs > 0.8 * Number(cluster.settings.transactionMs)
    );
  }

  aroundTick(tick: () => void): void {
    const { cluster, model, runner } = this.#context;
    const before = runner.manager?.phase;
    this.#addressed.clear();
    tick();
    if (runner.manager !== this.#manager) model.managerChangedMs = cluster.timeMs;
    this.#manager = runner.manager;
    const phase = runner.manager?.phase;
    if (phase !== before || (phase !== 'deploying' && phase !== 'running' && phase !== 'writing')) return;
    if (this.#hasLostWorker()) this.#fail('keeps a worker that has left');
    if (phase !== 'running' && this.#nowMs - this.#requestedMs > TIMEOUT_MS + ROUNDING_MS)
      this.#fail('waits for a worker beyond its timeout');
    for (const worker of this.#workers.keys())
      if (!this.#addressed.has(worker) && (phase === 'running' || !this.#replied.has(worker)))
        this.#fail(`does not repeat its request to worker ${worker}`);
  }

  aroundReply(handle: () => void): void {
    const { manager } = this.#context.runner;
    const before = manager?.phase;
    handle();
    const phase = manager?.phase;
    if (before === 'writing' && phase === 'ending' && this.#replied.size < this.#workers.size)
      this.#fail('commits before all workers have replied');
    if (phase === 'deploying' || phase === 'writing') {
      if (this.#replied.size === this.#workers.size) this.#fail('waits, although all workers have replied');
      if (manager!.awaited.length < this.#workers.size - this.#replied.size)
        this.#fail('counts a reply to an earlier request');
      if (this.#hasFailure) this.#fail('ignores the failure of a worker');
    }
    this.#hasFailure = false;
  }
}
