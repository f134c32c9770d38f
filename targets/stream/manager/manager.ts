/**
 * The job manager: deploys the workers and coordinates checkpoints. A checkpoint is a log transaction, so
 * changed state, output and source offsets commit atomically. The manager owns the transactional id, which
 * fences earlier managers and their workers.
 */
import { assert } from '../../../src/index.ts';
import { type BrokerClient, Consumer, type NewTopic, Producer, readAll } from '../../log/system.ts';
import { type Job, versionOf } from '../api/job.ts';
import type { SourceOffset, StreamMessage } from '../messages.ts';
import {
  type CheckpointRecord,
  type JobPartitions,
  jsonRecord,
  savepointTopic,
  stateTopic,
} from '../runtime/topics.ts';
import { settingsOf } from '../settings.ts';
import { findSavepoint, type NewSavepoint, Savepoints } from './savepoints.ts';

/** How long a worker may take to deploy or to write a checkpoint. */
const TIMEOUT_MS = 5000;

export interface ManagerOptions {
  readonly job: Job;
  readonly link: BrokerClient;
  readonly topics: NewTopic;
  readonly partitions: JobPartitions;
  readonly checkpointMs: number;
  readonly keyGroups: number;
  /** The checkpoint at which the job is upgraded; 0 starts it in its latest version. */
  readonly upgradeAfter: number;
  /** The job is rescaled once additional workers have been available for this long; 0 for never. */
  readonly rebalanceMs: number;
  /** The live nodes by number, with their incarnations. */
  alive(): ReadonlyMap<number, number>;
  send(to: number, message: StreamMessage): void;
}

type Phase = 'claiming' | 'loading' | 'deploying' | 'running' | 'writing' | 'ending' | 'stopped';

export class Manager {
  readonly #options: ManagerOptions;
  readonly #producer: Producer;
  #phase: Phase = 'claiming';
  #attempt = 0;
  #workers: ReadonlyMap<number, number> = new Map();
  #last: CheckpointRecord = { checkpoint: 0, sources: [], version: 1 };
  /** The topic that holds the state as of the last checkpoint. */
  #state: string;
  readonly #savepoints: Savepoints;
  #savepoint: NewSavepoint | null = null;
  /** The workers that have replied in the current phase, with their source offsets. */
  readonly #replies = new Map<number, readonly SourceOffset[]>();
  #sinceMs = 0;
  #checkpointSinceMs = 0;
  #moreSinceMs = Number.POSITIVE_INFINITY;

  constructor(options: ManagerOptions) {
    this.#options = options;
    const { job, keyGroups, link, topics } = options;
    this.#producer = new Producer(link, { name: `job ${job.name}`, topics });
    this.#state = stateTopic(job.name);
    this.#savepoints = new Savepoints({ link, job: job.name, topics, keyGroups });
    this.#startAttempt();
  }

  get #nowMs(): number {
    return this.#options.link.env.monotonic();
  }

  #enter(phase: Phase): void {
    assert(this.#phase !== 'stopped', 'a stopped manager stays stopped');
    this.#phase = phase;
    this.#sinceMs = this.#nowMs;
    this.#replies.clear();
  }

  /** Starts a new attempt from the last checkpoint. This ends the previous attempt's transaction. */
  #startAttempt(): void {
    this.#enter('claiming');
    this.#producer.start(() => {
      if (this.#phase === 'stopped') return;
      this.#attempt = this.#producer.identity.epoch;
      this.#enter('loading');
      this.#load();
    });
  }

  #restart(why: string): void {
    const waitsFor = this.awaited.join(' ');
    this.#options.link.env.log({
      name: 'attempt-ended',
      attempt: this.#attempt,
      phase: this.#phase,
      why: this.#isOverdue ? `${why}; the checkpoint took longer than transactionMs` : why,
      waitsFor,
    });
    this.#startAttempt();
  }

  /** The log does not say why it has aborted a transaction. */
  get #isOverdue(): boolean {
    if (this.#phase !== 'writing' && this.#phase !== 'ending') return false;
    return this.#nowMs - this.#checkpointSinceMs >= Number(this.#options.link.env.settings.transactionMs);
  }

  #load(): void {
    const { job, link, partitions } = this.#options;
    const { checkpoints: partition } = partitions;
    readAll(new Consumer(link, { waitMs: 0 }), [{ partition, offset: 0 }], (records) => {
      if (this.#phase !== 'loading') return;
      const last = this.latestOf(records as readonly CheckpointRecord[]);
      if (last === undefined) this.#loadFirst();
      else {
        this.#state = stateTopic(job.name);
        this.#last = last;
        this.#deploy();
      }
    });
  }

  /** The job has no checkpoint yet, so it starts empty or from another job's savepoint. */
  #loadFirst(): void {
    const { job, partitions, upgradeAfter } = this.#options;
    const version = upgradeAfter === 0 ? versionOf(job) : 1;
    const { from } = job;
    if (from === undefined) {
      const all = [...partitions.sources.values()].flat();
      const sources = all.map((each) => ({
        partition: each,
        offset: 0,
        watermarkMs: Number.MIN_SAFE_INTEGER,
      }));
      this.#last = { checkpoint: 0, sources, version };
      this.#deploy();
      return;
    }
    findSavepoint(this.#options, from, (found) => {
      if (this.#phase !== 'loading') return;
      if (found === null) {
        this.#restart(`there is no savepoint "${from.name}" of the job ${from.job}`);
        return;
      }
      this.#state = savepointTopic(from.job, from.name);
      // An earlier version than the savepoint's could not read its state.
      const resumed = Math.min(versionOf(job), Math.max(version, found.version));
      this.#last = { ...found, checkpoint: 0, version: resumed };
      this.#deploy();
    });
  }

  /** The last committed checkpoint according to the log, not to this manager's memory. */
  protected latestOf(written: readonly CheckpointRecord[]): CheckpointRecord | undefined {
    return written.at(-1);
  }

  #deploy(): void {
    assert(this.#phase === 'loading', 'an attempt is deployed once, from the checkpoint that it has loaded');
    this.#workers = new Map(this.#options.alive());
    this.#moreSinceMs = Number.POSITIVE_INFINITY;
    this.#enter('deploying');
    this.#options.link.env.log({ name: 'deploys', attempt: this.#attempt, workers: this.#workers.size });
  }

  // ---- retries and timeouts ---------------------------------------------------------------------

  /** Restarts the job if a worker has failed, and otherwise resends the current phase's request. */
  tick(): void {
    const { alive } = this.#options;
    if (this.#phase === 'claiming' || this.#phase === 'loading' || this.#phase === 'stopped') return;
    const now = alive();
    const isGone = [...this.#workers].some(([worker, incarnation]) => now.get(worker) !== incarnation);
    const isLate = this.#phase !== 'running' && this.#nowMs - this.#sinceMs > TIMEOUT_MS;
    if (isGone || isLate) {
      if (this.#phase !== 'ending') this.#restart(isGone ? 'a worker has left' : 'a worker has timed out');
      return;
    }
    if (this.#phase === 'deploying') this.#sendToPending(this.#deployment());
    else if (this.#phase === 'writing') this.#sendToPending(this.#checkpointRequest());
    else if (this.#phase === 'running') this.#run();
  }

  #sendToPending(message: StreamMessage): void {
    for (const worker of this.#workers.keys())
      if (!this.#replies.has(worker)) this.#options.send(worker, message);
  }

  #deployment(): StreamMessage {
    const workers = [...this.#workers.keys()].sort((a, b) => a - b);
    const { sources, version } = this.#last;
    return { kind: 'deploy', attempt: this.#attempt, version, workers, sources, state: this.#state };
  }

  #checkpointRequest(): StreamMessage {
    const { epoch, id } = this.#producer.identity;
    const checkpoint = this.#last.checkpoint + 1;
    const savepoint =
      this.#savepoint === null ? '' : savepointTopic(this.#options.job.name, this.#savepoint.name);
    return { kind: 'checkpoint', attempt: this.#attempt, checkpoint, producer: id, epoch, savepoint };
  }

  #run(): void {
    const { alive, rebalanceMs } = this.#options;
    this.#announceCommit();
    for (const worker of this.#workers.keys())
      this.#options.send(worker, { kind: 'start', attempt: this.#attempt });
    if (rebalanceMs === 0 || alive().size <= this.#workers.size) this.#moreSinceMs = Number.POSITIVE_INFINITY;
    else this.#moreSinceMs = Math.min(this.#moreSinceMs, this.#nowMs);
    if (this.#nowMs - this.#moreSinceMs > rebalanceMs) this.#restart('workers have joined');
  }

  /** The disk backend stores a checkpoint locally only after this. */
  #announceCommit(): void {
    const { link, send } = this.#options;
    if (settingsOf(link.env).stateBackend !== 'disk') return;
    const { checkpoint } = this.#last;
    for (const [worker, incarnation] of this.#workers)
      send(worker, { kind: 'committed', attempt: this.#attempt, checkpoint, incarnation });
  }

  /** Lets events flow, and schedules the next checkpoint. */
  #resume(): void {
    this.#enter('running');
    const { checkpointMs, link } = this.#options;
    const current = { attempt: this.#attempt, checkpoint: this.#last.checkpoint };
    link.env.after(checkpointMs, () => this.#writeAfter(current));
    this.#run();
  }

  /** Starts the checkpoint after this one, unless it has started already. */
  #writeAfter({ attempt, checkpoint }: { readonly attempt: number; readonly checkpoint: number }): void {
    if (this.#phase === 'running' && attempt === this.#attempt && checkpoint === this.#last.checkpoint)
      this.#write();
  }

  // ---- checkpoints ------------------------------------------------------------------------------

  /** True if an upgrade is due, which first needs a savepoint for rollback. */
  get #isUpgrade(): boolean {
    const { checkpoint, version } = this.#last;
    return version < versionOf(this.#options.job) && checkpoint >= this.#options.upgradeAfter;
  }

  #write(): void {
    const { checkpoints, output, state } = this.#options.partitions;
    this.#enter('ending');
    this.#checkpointSinceMs = this.#nowMs;
    if (this.#isUpgrade) this.#savepoints.want(beforeUpgradeOf(this.#last.version));
    this.#savepoints.next((savepoint) => {
      if (this.#phase === 'stopped') return;
      this.#savepoint = savepoint;
      const savepointPartitions = savepoint === null ? [] : [savepoint.list, ...savepoint.state];
      this.#producer.enlist([checkpoints, ...state, ...output, ...savepointPartitions], (isEnlisted) => {
        if (this.#phase === 'stopped') return;
        if (!isEnlisted) this.#restart('its transaction has ended');
        else {
          this.#enter('writing');
          this.#sendToPending(this.#checkpointRequest());
        }
      });
    });
  }

  /** Requests a savepoint, which is written with one of the next checkpoints. */
  savepoint(name: string): void {
    this.#savepoints.want(name);
  }

  onMessage(from: number, message: StreamMessage): void {
    if (!this.#workers.has(from)) return;
    if (message.kind === 'failed' && message.attempt === this.#attempt) {
      if (this.#phase !== 'ending' && this.#phase !== 'claiming') this.#restart(message.why);
    } else if (message.kind === 'deployed' && this.#phase === 'deploying') this.#onDeployed(from, message);
    else if (message.kind === 'written' && this.#phase === 'writing') this.#onWritten(from, message);
    else if (message.kind === 'full') this.#writeAfter(message);
    else if (message.kind === 'progress' && message.attempt === this.#attempt && !this.#replies.has(from))
      this.#sinceMs = this.#nowMs;
  }

  #onDeployed(from: number, { attempt }: Extract<StreamMessage, { kind: 'deployed' }>): void {
    if (attempt !== this.#attempt) return;
    this.#replies.set(from, []);
    if (this.#replies.size < this.#workers.size) return;
    this.#resume();
  }

  #onWritten(
    from: number,
    { attempt, checkpoint, sources }: Extract<StreamMessage, { kind: 'written' }>,
  ): void {
    if (attempt !== this.#attempt || checkpoint !== this.#last.checkpoint + 1) return;
    this.#replies.set(from, sources);
    if (this.#replies.size === this.#workers.size)
      this.#commit(checkpoint, [...this.#replies.values()].flat());
  }

  #commit(checkpoint: number, sources: readonly SourceOffset[]): void {
    assert(this.awaited.length === 0, 'a checkpoint commits only after every worker has written it');
    const { version } = this.#last;
    const savepoint = this.#savepoint;
    const isUpgrade = this.#isUpgrade && savepoint?.name === beforeUpgradeOf(version);
    const next = { checkpoint, sources, version: isUpgrade ? version + 1 : version };
    this.#enter('ending');
    this.onWritten(next);
    const { checkpoints } = this.#options.partitions;
    const end = (outcome: unknown): void => {
      if (this.#phase === 'stopped') return;
      if (typeof outcome !== 'number') this.#restart('its transaction has ended');
      else this.#producer.end(true, (ended) => this.#onEnded(ended === 'ended' ? next : null));
    };
    this.#producer.send(checkpoints, jsonRecord('last', next), (outcome) => {
      if (savepoint === null || typeof outcome !== 'number') end(outcome);
      else this.#producer.send(savepoint.list, jsonRecord(savepoint.name, { ...next, version }), end);
    });
  }

  /** Null means that the checkpoint's transaction did not commit. */
  #onEnded(next: CheckpointRecord | null): void {
    if (this.#phase === 'stopped') return;
    assert(this.#phase === 'ending', 'no attempt starts while a commit is in flight');
    if (next === null) {
      this.#restart('its transaction was aborted');
      return;
    }
    const tookMs = Math.round(this.#nowMs - this.#checkpointSinceMs);
    this.#options.link.env.log({ name: 'checkpointed', checkpoint: next.checkpoint, tookMs });
    const isUpgraded = next.version !== this.#last.version;
    this.#last = next;
    if (isUpgraded) this.#restart(`the job was upgraded to version ${next.version}`);
    else this.#resume();
  }

  /** Hook: the checkpoint is written but not yet committed. */
  protected onWritten(_next: CheckpointRecord): void {}

  /** Called when another node has become the manager. */
  stop(): void {
    this.#phase = 'stopped';
  }

  /** The workers that have not replied in the current phase. */
  get awaited(): readonly number[] {
    return [...this.#workers.keys()].filter((worker) => !this.#replies.has(worker));
  }

  get status(): { readonly attempt: number; readonly checkpoint: number; readonly workers: number } {
    return { attempt: this.#attempt, checkpoint: this.#last.checkpoint, workers: this.#workers.size };
  }
}

/** The name of the savepoint taken before upgrading from this version. */
function beforeUpgradeOf(version: number): string {
  return `version ${version}`;
}
