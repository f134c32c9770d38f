/**
 * The client for the `backup` workload. It opens each backup in memory, and keeps the last one to restore.
 */
import {
  BadInputError,
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
} from '../../../src/index.ts';
import { type BackupSink, memorySink } from '../backup/backup-client.ts';
import type { Extent } from '../backup/backup-file.ts';
import { BackupOpener, type OpenedBackup, Operator } from '../backup/operator.ts';
import type { Message } from '../messages.ts';
import { reads } from '../store/requests.ts';
import { readResponse } from '../store/responses.ts';
import { ALL_ITEMS, revisionStep, stateOf } from './revisions.ts';
import { PRECONDITION_FAILED, storeClient } from './store-client.ts';

const otherOperations = storeClient(revisionStep);
/** With varied requests, each full backup is followed by two incremental ones. */
const CHAIN_LENGTH = 3;

type Done = (completion: Completion) => void;

export class BackupWorkloadClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #operator: Operator;
  readonly #others: ClientProgram<Message>;
  /** The pieces of the last full backup, and of each incremental one after it. */
  #chain: (readonly Uint8Array[])[] = [];

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#operator = new Operator(env, node);
    this.#others = otherOperations(env, node);
  }

  invoke(op: Invocation, done: Done): void {
    if (op.f === 'backup') this.#backUp(done);
    else if (op.f === 'restore') this.#restore(done);
    else this.#others.invoke(op, done);
  }

  #backUp(done: Done, since?: Extent): void {
    const sink = memorySink((pieces) => {
      this.#chain = since === undefined ? [pieces] : [...this.#chain, pieces];
      const opened = this.#open();
      const isExtended = this.#env.settings.requests === 'varied' && this.#chain.length < CHAIN_LENGTH;
      if (isExtended) this.#backUp(done, opened.extent);
      else this.#report(done, opened);
    });
    const end: BackupSink['end'] = (outcome) => {
      // The log has been compacted since then.
      if (outcome instanceof BadInputError && outcome.code === 'backup-too-old') this.#report(done);
      else sink.end(outcome);
    };
    this.#operator.backUp({ ...sink, end }, since);
  }

  #report(done: Done, { store } = this.#open()): void {
    done(stateOf(readResponse(store.query(reads([ALL_ITEMS])))));
  }

  #open(): OpenedBackup {
    const opener = new BackupOpener(this.#env.settings);
    const opened = this.#chain.map((pieces) => {
      for (const piece of pieces) opener.push(piece);
      return opener.end();
    });
    return opened.at(-1)!;
  }

  #restore(done: Done): void {
    if (this.#chain.length === 0) done(PRECONDITION_FAILED);
    else
      this.#operator.restore(this.#open(), { force: false }, (error) => {
        if (error === null) this.#others.invoke({ f: 'read' }, done);
        else done({ type: 'info', error: error.code });
      });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'reply') this.#operator.onReply(from, message);
    this.#others.onMessage(from, message);
  }

  close(): void {
    this.#operator.cancel();
    this.#others.close();
  }
}
