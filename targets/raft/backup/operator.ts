/** The high-level backup API of the store: take a backup, open it, and restore a group from it. */
import { BadInputError, type Env, type NodeId, type Settings } from '../../../src/index.ts';
import { Caller } from '../caller.ts';
import type { Message, Reply } from '../messages.ts';
import { PARTS } from '../server.ts';
import { sessionsMaxOf, storeConfigOf } from '../settings.ts';
import { reads } from '../store/requests.ts';
import { readResponse } from '../store/responses.ts';
import { Store } from '../store/store.ts';
import { BackupClient, type BackupSink, LANES } from './backup-client.ts';
import type { Extent } from './backup-file.ts';
import { Recovery, type RestorePoint } from './recovery.ts';
import { Replaceable } from './replaceable.ts';
import { NO_INDEX, restore } from './restore-client.ts';

/** The revision gap left by a restore, because the group may accept writes while it is in progress. */
const SKIPPED_REVISIONS = 1_000_000;

/** A store rebuilt from backups. */
export interface OpenedBackup {
  readonly extent: Extent;
  readonly store: Store;
}

/** Loads a full backup, and any incremental ones after it, into memory. */
export class BackupOpener {
  readonly #store: Store;
  readonly #recovery: Recovery;

  constructor(settings: Settings, until?: RestorePoint) {
    this.#store = new Store(storeConfigOf(settings));
    this.#recovery = new Recovery(
      PARTS.machine(new Replaceable(this.#store), sessionsMaxOf(settings)),
      until,
    );
  }

  /** Throws `BadInputError`; see `Recovery`. */
  push(piece: Uint8Array): void {
    this.#recovery.push(piece);
  }

  /** Call at the end of each backup. */
  end(): OpenedBackup {
    return { extent: this.#recovery.end(), store: this.#store };
  }

  /** Call after the last backup, if there is a restore point. */
  finish(): void {
    this.#recovery.finish();
  }
}

/** Runs a step of opening one of several backups, and names that backup in its error. */
export function inBackup<T>(name: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw error instanceof BadInputError ? new BadInputError(error.code, `${name}: ${error.message}`) : error;
  }
}

export class Operator {
  readonly #env: Env<Message>;
  readonly #backups: BackupClient;
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#backups = new BackupClient(env, node);
    this.#caller = new Caller(env, node, LANES.restore);
  }

  /** With `since`, an earlier backup, takes an incremental backup. */
  backUp(sink: BackupSink, since?: Extent): void {
    this.#backups.take(sink, since);
  }

  /**
   * Replaces the group's entire state. `force` allows overwriting the data of a different group. The opened
   * backup cannot be reused.
   */
  restore(
    { extent, store }: OpenedBackup,
    { force }: { readonly force: boolean },
    done: (error: BadInputError | null) => void,
  ): void {
    this.#backups.identify((identity) =>
      this.#caller.query(reads([]), (response) => {
        store.skipTo(readResponse(response!).revision + SKIPPED_REVISIONS);
        const name = `${this.#env.id} ${identity.index}`;
        const capture = store.capture(NO_INDEX, 0);
        restore(this.#caller, { capture, group: extent.group, force, identity, name }, done);
      }),
    );
  }

  onReply(from: NodeId, reply: Reply): void {
    this.#backups.onReply(from, reply);
    this.#caller.onReply(from, reply);
  }

  cancel(): void {
    this.#backups.cancel();
    this.#caller.cancel();
  }
}
