/**
 * The reconcile loop for one leadership term: observe, take one step, repeat. The response to a write updates
 * the cache immediately. A failed step is not retried as is: the operator relists, backs off, and plans
 * again.
 */
import { assert, type Env } from '../../../src/index.ts';
import type { Informer, InformerOptions } from '../api/informer.ts';
import { refOf } from '../api/objects.ts';
import {
  type Api,
  type ApiResponse,
  type Change,
  type Fence,
  isRejected,
  type OnResponse,
} from '../api/requests.ts';
import { type DatabaseCluster, databaseOf, KIND } from '../databases.ts';
import type { Vault } from '../vault/vault.ts';
import { Admin, type AdminOptions } from './admin.ts';
import type { Jobs, JobsOptions } from './jobs.ts';
import { eventFor } from './manifests.ts';
import type { Planner } from './planner.ts';
import { type EventSpec, type Job, type Observed, type Plan, type Step, statusUpdate } from './steps.ts';
import { View } from './view.ts';
import { WorkQueue } from './work-queue.ts';

const BACKOFF_MS = 50;
/** Caps the exponential backoff after failures. */
const DOUBLINGS_MAX = 5;
/** Delay before another job starts for the same object. */
const JOB_BACKOFF_MS = 200;
/** Periodic requeue interval, since time alone can make a step due. */
const REQUEUE_MS = 500;
const ID_RANGE = 0x1_0000_0000_0000;

/** `unseen`: the step succeeded, but the objects do not reflect it yet. */
type Done = (outcome: 'done' | 'unseen' | 'failed') => void;

export interface OperatorOptions extends AdminOptions, Pick<Observed, 'slots' | 'image'> {
  /** Its timers stop firing when the term ends. */
  readonly env: Env<never>;
  readonly api: Api;
  readonly fence: Fence | null;
  readonly namespace: string;
  readonly vault: Vault;
  readonly resyncMs: number;
  newKey(): string;
  readonly planner: Planner;
  informer(options: InformerOptions): Informer;
  jobs(options: JobsOptions): Jobs;
}

export class Operator {
  readonly admin: Admin;
  /** The latest plan for each database, for invariants. */
  readonly plans: Map<string, Plan> = new Map();
  protected readonly options: OperatorOptions;
  readonly #view: View;
  readonly #jobs: Jobs;
  readonly #queue: WorkQueue;
  readonly #busy = new Set<string>();
  /** Consecutive failed steps, by database. */
  readonly #failures = new Map<string, number>();
  /** Databases whose reconcile is deferred until the caches have synced. */
  readonly #deferred = new Set<string>();

  constructor(options: OperatorOptions) {
    const { env, vault } = options;
    this.options = options;
    this.admin = new Admin(options);
    this.#queue = new WorkQueue(env, (database, done) => this.#reconcile(database, done));
    const onChange: InformerOptions['onChange'] = (object) => {
      for (const database of object === undefined ? this.#deferred : [databaseOf(object)])
        this.#queue.add(database);
    };
    this.#view = new View(env, (kind) => options.informer({ ...options, kinds: [kind], onChange }));
    this.#jobs = options.jobs({
      admin: this.admin,
      vault,
      settings: env.settings,
      latest: (cluster) => this.#latest(cluster),
    });
  }

  /** The initial lists reflect all writes of previous leaders. */
  start(): void {
    for (const informer of this.#view.informers.values()) {
      informer.start();
      this.#every(this.options.resyncMs, () => informer.resync());
    }
    this.#every(REQUEUE_MS, () => {
      for (const { metadata } of this.#view.list(KIND.cluster)) this.#queue.add(metadata.name);
    });
  }

  stop(): void {
    for (const informer of this.#view.informers.values()) informer.stop();
  }

  #every(ms: number, fn: () => void): void {
    this.options.env.after(ms, () => {
      fn();
      this.#every(ms, fn);
    });
  }

  #latest(cluster: DatabaseCluster): DatabaseCluster {
    const found = this.#view.get<DatabaseCluster>(KIND.cluster, cluster.metadata.name);
    return found?.metadata.uid === cluster.metadata.uid ? found : cluster;
  }

  #reconcile(database: string, done: (backoffMs: number) => void): boolean {
    this.#deferred.add(database);
    if (!this.#view.isSynced) return false;
    this.#deferred.delete(database);
    const { planner, slots, image, newKey } = this.options;
    const objects = this.#view.observe(database);
    this.plans.delete(database);
    if (objects === undefined) return this.#reportOrphans(database, done);
    const seen = { ...objects, busy: new Set(this.#busy), slots, image, newKey: newKey() };
    const step = planner.next(seen);
    this.plans.set(database, { seen, step });
    if (step === null) return false;
    this.#execute(step, seen, (outcome) => {
      if (outcome === 'failed') this.#failures.set(database, (this.#failures.get(database) ?? 0) + 1);
      else this.#failures.delete(database);
      done(outcome === 'done' ? 0 : this.backoffMs(this.#failures.get(database) ?? 0));
    });
    return true;
  }

  /** Explains in their status why the backups and migrations of a missing database are stalled. */
  #reportOrphans(database: string, done: (backoffMs: number) => void): boolean {
    const requests = [KIND.backup, KIND.migration].flatMap((kind) => this.#view.list(kind, database));
    const orphan = requests.find(({ status }) => status === undefined);
    if (orphan === undefined) return false;
    const status = {
      phase: 'Waiting',
      message: `there is no database ${database}: make it, or change spec.database`,
    };
    this.change({ kind: 'replace', part: 'status', object: { ...orphan, status } }, () => done(REQUEUE_MS));
    return true;
  }

  /** The backoff before the next reconcile, after this many consecutive failures. */
  protected backoffMs(failures: number): number {
    return BACKOFF_MS << Math.min(failures, DOUBLINGS_MAX);
  }

  // ---- steps ------------------------------------------------------------------------------------

  #execute(step: Step, seen: Observed, done: Done): void {
    const settle = (result: ApiResponse) => {
      this.#emitEvent(seen, result.kind === 'rejection' ? this.#warningFor(result, seen) : step.event);
      done(result.kind === 'rejection' ? 'failed' : 'done');
    };
    switch (step.kind) {
      case 'create':
      case 'replace':
        this.change(step, settle);
        return;
      case 'evict':
      case 'delete': {
        const { kind, object } = step;
        this.change(
          { kind, ref: refOf(object), uid: object.metadata.uid, resourceVersion: '', now: false },
          settle,
        );
        return;
      }
      case 'join':
        this.#jobs.changeVote(seen, { f: 'join', member: step.member }, (isDone) =>
          done(isDone ? 'unseen' : 'failed'),
        );
        return;
      case 'retire':
        this.#retire(step.member, seen, done);
        return;
      default:
        this.#beginJob(step, seen);
        done('done');
    }
  }

  #retire(member: string, seen: Observed, done: Done): void {
    this.#jobs.changeVote(seen, { f: 'leave', member }, (isDone) => {
      const cluster = this.#latest(seen.cluster);
      const { leaving = [] } = cluster.status!;
      if (isDone && leaving.includes(member))
        this.#execute(
          statusUpdate(cluster, { leaving: leaving.filter((each) => each !== member) }),
          seen,
          done,
        );
      else done(isDone ? 'unseen' : 'failed');
    });
  }

  #beginJob(job: Job, seen: Observed): void {
    const { uid } = job.object.metadata;
    const failures = job.kind === 'back-up' ? (job.object.status?.failures ?? 0) : 0;
    const end = () =>
      this.options.env.after(JOB_BACKOFF_MS << Math.min(failures, DOUBLINGS_MAX), () => {
        this.#busy.delete(uid);
        this.#queue.add(seen.cluster.metadata.name);
      });
    assert(!this.#busy.has(uid), 'an object has one job at a time');
    this.#busy.add(uid);
    this.#jobs.begin(job, seen, (note) => (note === null ? end() : this.#execute(note, seen, end)));
  }

  protected change(change: Change, done: OnResponse): void {
    const { api, fence, isLeading } = this.options;
    const onResponse = (result: ApiResponse) => {
      if (!isLeading()) return;
      this.learn(change, result);
      done(result);
    };
    if (isLeading()) api.change(change, onResponse, fence);
  }

  /** Read-your-writes: caches the response or relists, so that the next plan sees the write's outcome. */
  protected learn(change: Change, result: ApiResponse): void {
    const informer = this.#view.informers.get('object' in change ? change.object.kind : change.ref.kind);
    if ('object' in change && result.kind === 'object')
      informer?.take({ type: 'MODIFIED', object: result.object });
    else informer?.start();
  }

  /** Most rejections are transient. A persistent one is reported once, as a warning event. */
  #warningFor(result: ApiResponse & { kind: 'rejection' }, { cluster }: Observed): EventSpec | undefined {
    const isPersistent =
      this.#failures.get(cluster.metadata.name) === DOUBLINGS_MAX && !isRejected(result, 'Lost');
    return isPersistent ? { reason: 'StepRefused', message: result.message, isWarning: true } : undefined;
  }

  /** Events are best-effort, and are never emitted before what they report is true. */
  #emitEvent(seen: Observed, event: EventSpec | undefined): void {
    const { env } = this.options;
    if (event === undefined) return;
    env.log({ name: 'event', database: seen.cluster.metadata.name, ...event });
    const object = eventFor({ ...seen, nowMs: env.now() }, event, env.random.int(ID_RANGE).toString(16));
    this.change({ kind: 'create', object }, () => {});
  }
}
