/**
 * Scheduled backups. Every node keeps its own chains, so they need no coordination and outlive the disks of
 * the other nodes. Old chains are deleted only after a newer backup has been verified, and a scrub has
 * shown which of the others are still intact.
 */
import { type Env, type NodeId, scopedEnv, type Timer, unreachable } from '../../../../src/index.ts';
import type { Message, Reply } from '../../messages.ts';
import { type BackupPlan, backupPlanOf } from '../../settings.ts';
import type { Store } from '../../store/store.ts';
import { BackupClient } from '../backup-client.ts';
import { type Chain, expiredChains, fileOf, INCREMENTALS_MAX, isIntact, type StoredFile } from './archive.ts';
import { Attempt, type Failure } from './attempt.ts';
import type { Inventory } from './inventory.ts';

/** Bounds of the delay before a retry, and of an attempt's idle timeout. Between them it is the interval. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 30_000;
/** Damage is found this soon even if backups are rare, or fail. */
const SCRUB_INTERVAL_MS = 3_600_000;
const SESSIONS = 0x1_0000_0000_0000;

export class BackupSchedule {
  protected readonly plan: BackupPlan;
  /** Attempts that have failed in a row. */
  protected failures = 0;
  readonly #env: Env<Message>;
  readonly #store: Store;
  readonly #client: BackupClient;
  readonly #retryMs: number;
  readonly #inventory: Inventory;
  /** Between attempts: the timer of the next one, and the backup that makes it unnecessary until then. */
  #rest: { readonly timer: Timer; readonly dueMs: number; readonly file: string | undefined } | null = null;
  /** The first scrub has ended, or failed. */
  #hasStarted = false;

  constructor(env: Env<Message>, store: Store, inventory: Inventory) {
    this.plan = backupPlanOf(env.settings);
    this.#env = env;
    this.#store = store;
    this.#inventory = inventory;
    inventory.onUpdate = () => this.#onUpdate();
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
    this.#read('scrub', () => {
      const isCurrent = this.#lastGood !== undefined && this.#lastGood === this.#backups.at(-1);
      const delayMs = isCurrent ? this.plan.intervalMs - this.#ageMs() : 0;
      this.#restFor(Math.max(delayMs, offsetMs), this.#lastGood?.file);
    });
    this.#scrubLater();
  }

  #scrubLater(): void {
    this.#env.after(SCRUB_INTERVAL_MS, () => this.#inventory.scrub(() => this.#scrubLater()));
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#client.onReply(from, reply);
  }

  #read(how: 'scan' | 'scrub', next: () => void): void {
    this.#inventory[how]((error) => {
      this.#hasStarted = true;
      if (error === null) next();
      else this.#onFailed({ reason: `the backups cannot be listed (${error})` });
    });
  }

  get #chains(): readonly Chain[] {
    return this.#inventory.chains ?? [];
  }

  get #backups(): StoredFile[] {
    return this.#chains.flatMap(({ backups }) => backups);
  }

  get #lastGood(): StoredFile | undefined {
    return this.#backups.findLast(({ damage }) => damage === null);
  }

  #restFor(delayMs: number, file: string | undefined): void {
    this.#rest?.timer.cancel();
    this.#rest = { timer: this.#env.after(delayMs, this.#run), dueMs: this.#env.monotonic() + delayMs, file };
    this.#onUpdate();
  }

  /** A lost last backup is replaced soon, but not in a tight loop if the disk keeps losing it. */
  #onUpdate(): void {
    const rest = this.#rest;
    if (rest?.file === undefined || rest.file === this.#lastGood?.file) return;
    this.#restFor(Math.max(0, Math.min(this.#retryMs, rest.dueMs - this.#env.monotonic())), undefined);
  }

  readonly #run = (): void => {
    this.#rest = null;
    this.#read('scan', () => {
      const last = this.#chains.at(-1);
      const incrementals = Math.min(this.plan.incrementals, INCREMENTALS_MAX);
      const isExtended = last !== undefined && isIntact(last) && last.backups.length <= incrementals;
      this.#attempt(isExtended ? last : null);
    });
  };

  /** Extends the chain, or starts a new one. */
  #attempt(chain: Chain | null): void {
    const startMs = this.#env.monotonic();
    const number = chain?.number ?? (this.#chains.at(-1)?.number ?? 0) + 1;
    const file = fileOf(number, chain?.backups.length ?? 0);
    const done = (failure: Failure | null) => {
      if (failure === null) this.#onVerified(file, startMs);
      else if (chain === null || failure.chain === undefined) this.#onFailed(failure);
      else {
        this.#env.log({ name: 'backup-chain-ended', file, reason: failure.reason });
        if (failure.chain === 'damaged') this.#read('scrub', () => this.#attempt(null));
        else this.#attempt(null);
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

  #onVerified(file: string, startMs: number): void {
    this.failures = 0;
    this.#env.log({ name: 'backup-taken', file });
    this.#read('scrub', () => {
      if (this.#lastGood?.file === file) this.prune(this.plan.retained);
      this.#restFor(Math.max(0, startMs + this.plan.intervalMs - this.#env.monotonic()), file);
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
    const last = this.#chains.findLast(isIntact);
    if (last === undefined) return;
    const { disk } = this.#env;
    const { group } = last.backups[0]!.extent!;
    const isOwn = ({ backups }: Chain) => backups.some(({ extent }) => extent?.group === group);
    const expired = expiredChains(this.#chains.filter(isOwn), retained);
    if (expired.length === 0) return;
    // Newest file first, so that a crash leaves a shorter chain instead of a broken one.
    for (const { backups } of expired) for (const { file } of backups.toReversed()) disk.remove(file);
    this.#inventory.scan(() => {});
    disk.list((error, files) => {
      const lost = last.backups.find(({ file }) => !files.includes(file));
      if (error === null && lost !== undefined) unreachable('the last good backup is deleted', lost);
    });
  }

  /** Without a backup, the time since the node started. */
  #ageMs(): number {
    const extent = this.#lastGood?.extent;
    return extent ? Math.max(0, this.#env.now() - extent.timeMs) : this.#env.monotonic();
  }

  get status(): Readonly<Record<string, number>> {
    if (!this.#hasStarted) return {};
    return {
      backupAgeSeconds: Math.round(this.#ageMs()) / 1000,
      backupIntervalSeconds: this.plan.intervalMs / 1000,
      backupFailures: this.failures,
      backupsDamaged: this.#backups.filter(({ damage }) => damage !== null).length,
    };
  }
}
