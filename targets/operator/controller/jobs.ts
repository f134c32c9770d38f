/**
 * Operations that the operator runs against a database. Each ends with a step that records its result, or
 * with null.
 */
import type { Settings } from '../../../src/index.ts';
import raft, { BackupOpener, storeClient } from '../../raft/system.ts';
import type {
  Backup,
  ClusterStatus,
  DatabaseCluster,
  Migration,
  MigrationProgress,
  Stored,
} from '../databases.ts';
import { Migrator } from '../schema/migrator.ts';
import { settingsOf } from '../settings.ts';
import type { Vault } from '../vault/vault.ts';
import { type Admin, type AdminTask, taskOf } from './admin.ts';
import { copying, read, restoring, verifier } from './backups.ts';
import { progressNote } from './migrations.ts';
import { type EventSpec, type Job, type NextStep, type Observed, statusUpdate } from './steps.ts';

export type Ended = (note: NextStep) => void;

export interface JobsOptions {
  readonly admin: Admin;
  readonly vault: Vault;
  readonly settings: Settings;
  /** The latest cached version of the same database. */
  latest(cluster: DatabaseCluster): DatabaseCluster;
}

export class Jobs {
  readonly #options: JobsOptions;

  constructor(options: JobsOptions) {
    this.#options = options;
  }

  begin(job: Job, seen: Observed, done: Ended): void {
    if (job.kind === 'back-up') this.backUp(job.object, seen, done);
    else if (job.kind === 'restore') this.#restore(seen, done);
    else this.#migrate(job.object, seen, done);
  }

  protected run<T>(seen: Observed, task: AdminTask<T>, done: (outcome?: T) => void): void {
    this.#options.admin.run(seen, task, done);
  }

  changeVote(
    seen: Observed,
    { f, member }: { f: 'join' | 'leave'; member: string },
    done: (isDone: boolean) => void,
  ): void {
    this.run(seen, taskOf(raft.membership!, { f, value: member }), (outcome) => done(outcome !== undefined));
  }

  protected backUp(backup: Backup, seen: Observed, done: Ended): void {
    const { vault } = this.#options;
    const failures = (backup.status?.failures ?? 0) + 1;
    const fail = (why: string) =>
      done(statusUpdate(backup, { phase: 'Waiting', failures, message: `${why}; it is tried again` }));
    const task = copying(backup, vault, settingsOf(this.#options).backupChunkBytes);
    this.run(seen, task, (stored = 'the database does not answer') => {
      if (typeof stored === 'string') fail(stored);
      else
        read({ ...stored, vault }, verifier(), ({ value, corruption = 'it cannot be read again' }) => {
          const event = { reason: 'BackedUp', message: `${backup.metadata.name} has ${stored.bytes} bytes` };
          if (value)
            done(
              statusUpdate(backup, { ...stored, phase: 'Complete', message: 'written and verified' }, event),
            );
          else fail(corruption);
        });
    });
  }

  /** Reads and verifies the whole backup before touching the database. */
  #restore(seen: Observed, done: Ended): void {
    const { vault, settings, latest } = this.#options;
    const { metadata, status } = seen.source!;
    const note = (change: ClusterStatus, event: EventSpec) =>
      done(statusUpdate(latest(seen.cluster), change, event));
    read({ ...(status as Stored), vault }, new BackupOpener(settings), ({ value, corruption }) => {
      if (corruption !== undefined)
        note(
          { restoreTrouble: corruption },
          { reason: 'RestoreFailed', message: `${metadata.name}: ${corruption}`, isWarning: true },
        );
      else if (value === undefined) done(null);
      else
        this.run(seen, restoring(value), (isDone) => {
          if (isDone)
            note(
              { isRestored: true },
              { reason: 'Restored', message: `it has the data of ${metadata.name}` },
            );
          else done(null);
        });
    });
  }

  #migrate(migration: Migration, seen: Observed, done: Ended): void {
    const client = storeClient(() => this.migratorOf(migration).advance());
    this.run(seen, taskOf<MigrationProgress>(client, { f: 'migrate', value: null }), (progress) =>
      done(progress === undefined ? null : progressNote(migration, seen.cluster, progress)),
    );
  }

  protected migratorOf({ spec }: Migration): Migrator {
    return new Migrator(spec!, settingsOf(this.#options).migrationBatchRows);
  }
}
