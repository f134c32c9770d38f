/**
 * Scheduled backups. Every node keeps its own chains, so they need no coordination and outlive the disks of
 * the other nodes. Old chains are deleted only after a newer backup has been verified.
 */
import { type Env, type NodeId, scopedEnv, unreachable } from '../../../../src/index.ts';
import type { Message, Reply } from '../../messages.ts';
import { type BackupPlan, backupPlanOf } from '../../settings.ts';
import type { Store } from '../../store/store.ts';
import { BackupClient } from '../backup-client.ts';
import { type Chain, fileOf, INCREMENTALS_MAX, isComplete, scan } from './archive.ts';
import { Attempt, type Failure } from './attempt.ts';

/** Bounds of the delay before a retry, and of an attempt's idle timeout. Between them it is the interval. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 30_000;
const SESSIONS = 0x1_0000_0000_0000;

export class BackupSchedule {
  protected readonly plan: BackupPlan;
  /** Attempts that have failed in a row. */
  protected failures = 0;
  readonly #env: Env<Message>;
  readonly #store: Store;
  readonly #client: BackupClient;
  readonly #retryMs: number;
  /** As of the last scan; null before the first. */
  #chains: readonly Chain[] | null = null;
  /** The numbers of the chains that have failed to restore. */
  readonly #damaged = new Set<number>();

  constructor(env: Env<Message>, store: Store) {
    this.plan = backupPlanOf(env.settings);
    this.#env = env;
    this.#store = store;
    // The group remembers sessions from before a restart. Replies go to the name before the first dot.
    const id = `${env.id}.backup-${env.random.int(SESSIONS).toString(36)}`;
    const own = scopedEnv(env, { files: '', wrap: (message: Message) => message });
    this.#client = new BackupClient({ ...own, id }, env.id);
    this.#retryMs = Math.min(Math.max(this.plan.intervalMs, RETRY_MS_MIN), RETRY_MS_MAX);
  }

  /** A restart does not postpone a backup. Nodes that are all due start one after another. */
  start(): void {
    const { id, nodes } = this.#env;
    const offsetMs = (this.#retryMs * nodes.indexOf(id)) / nodes.length;
    this.#scan(() => {
      const dueMs = this.#good.length === 0 ? 0 : this.plan.intervalMs - this.#ageMs();
      this.#env.after(Math.max(dueMs, offsetMs), this.#run);
    });
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#client.onReply(from, reply);
  }

  #scan(next: () => void): void {
    scan(this.#env.disk, (error, chains) => {
      if (error === null) {
        this.#chains = chains;
        next();
        return;
      }
      this.#chains ??= [];
      this.#onFailed({ reason: `the backups cannot be listed (${error})` });
    });
  }

  /** The chains that are not known to be damaged, oldest first. */
  get #good(): Chain[] {
    return this.#chains!.filter((chain) => isComplete(chain) && !this.#damaged.has(chain.number));
  }

  readonly #run = (): void =>
    this.#scan(() => {
      const last = this.#good.at(-1);
      const incrementals = Math.min(this.plan.incrementals, INCREMENTALS_MAX);
      const isExtended = last !== undefined && last.backups.length <= incrementals;
      this.#attempt(isExtended && last === this.#chains!.at(-1) ? last : null);
    });

  /** Extends the chain, or starts a new one. */
  #attempt(chain: Chain | null): void {
    const startMs = this.#env.monotonic();
    const number = chain?.number ?? (this.#chains!.at(-1)?.number ?? 0) + 1;
    const file = fileOf(number, chain?.backups.length ?? 0);
    const done = (failure: Failure | null) => {
      if (failure === null) this.#onVerified({ file, number, startMs });
      else if (chain === null || failure.chain === undefined) this.#onFailed(failure);
      else {
        if (failure.chain === 'damaged') this.#damaged.add(number);
        this.#env.log({ name: 'backup-chain-ended', file, reason: failure.reason });
        this.#attempt(null);
      }
    };
    new Attempt(this.#env, {
      client: this.#client,
      file,
      since: chain?.backups.at(-1)?.extent ?? undefined,
      minRevision: this.#store.revision,
      idleTimeoutMs: this.#retryMs,
      done,
    }).start();
  }

  #onVerified({ file, number, startMs }: { file: string; number: number; startMs: number }): void {
    this.failures = 0;
    this.#damaged.delete(number);
    this.#env.log({ name: 'backup-taken', file });
    this.#scan(() => {
      if (this.#good.at(-1)?.number === number) this.prune(this.plan.retained);
      this.#env.after(Math.max(0, startMs + this.plan.intervalMs - this.#env.monotonic()), this.#run);
    });
  }

  #onFailed({ reason }: Failure): void {
    this.failures++;
    this.#env.log({ name: 'backup-failed', reason });
    this.afterFailure();
  }

  protected afterFailure(): void {
    this.#env.after(this.#retryMs, this.#run);
  }

  /**
   * Deletes all but the newest good chains. Those of another group stay: after the loss of all data, backups
   * of the empty store must not displace them.
   */
  protected prune(retained: number): void {
    const last = this.#good.at(-1);
    if (last === undefined) return;
    const { disk } = this.#env;
    const { group } = last.backups[0]!.extent!;
    const isOwn = ({ backups }: Chain) => backups.some(({ extent }) => extent?.group === group);
    const kept = this.#good.filter(isOwn).reverse().slice(0, retained);
    const expired = this.#chains!.filter((chain) => isOwn(chain) && !kept.includes(chain));
    if (expired.length === 0) return;
    // Newest file first, so that a crash leaves a shorter chain instead of a broken one.
    for (const { backups } of expired) for (const { file } of backups.toReversed()) disk.remove(file);
    disk.list((error, files) => {
      const lost = last.backups.find(({ file }) => !files.includes(file));
      if (error === null && lost !== undefined) unreachable('the last good backup is deleted', lost);
    });
  }

  /** Without a backup, the time since the node started. */
  #ageMs(): number {
    const extent = this.#good.at(-1)?.backups.at(-1)?.extent;
    return extent ? Math.max(0, this.#env.now() - extent.timeMs) : this.#env.monotonic();
  }

  get status(): Readonly<Record<string, number>> {
    if (this.#chains === null) return {};
    return {
      backupAgeSeconds: Math.round(this.#ageMs()) / 1000,
      backupIntervalSeconds: this.plan.intervalMs / 1000,
      backupFailures: this.failures,
    };
  }
}
