/** A node acknowledges only durable files, and however far its informer lags, deletes none that is needed. */
import type {
  InvariantMonitor,
  NodeId,
  ObservedCluster,
  ObservedNode,
  RunningNode,
} from '../../../src/index.ts';
import type { WatchEvent } from '../api/requests.ts';
import { FUTURE_BACKUP } from '../clients/background/vault.ts';
import { type Backup, KIND } from '../databases.ts';
import type { Message } from '../messages.ts';
import type { OperatorNode } from '../node.ts';
import type { ChangeListener, Changes } from './changes.ts';

interface Copy {
  readonly node: ObservedNode<OperatorNode>;
  readonly diskLosses: number;
  readonly file: string;
}

export class BackupFiles implements InvariantMonitor<OperatorNode, Message>, ChangeListener {
  readonly #cluster: ObservedCluster<OperatorNode>;
  readonly #changes: Changes;
  #acknowledged: Copy[] = [];
  #pendingReads = 0;

  constructor(cluster: ObservedCluster<OperatorNode>, changes: Changes) {
    this.#cluster = cluster;
    this.#changes = changes;
  }

  onMessage(_node: unknown, _from: NodeId, { kind }: Message): void {
    if (kind === 'get-file') this.#pendingReads++;
  }

  onSend(node: RunningNode<OperatorNode>, _to: NodeId, message: Message): void {
    if (message.kind === 'file') this.#pendingReads--;
    // A file of a stale attempt may be swept while it is being written.
    if (message.kind !== 'file-put' || !this.#isNeeded(message.file)) return;
    const { file } = message;
    if (node.durableSize(file) === node.files().get(file))
      this.#acknowledged.push({ node, diskLosses: node.diskLosses, file });
    else
      this.#fail(`${node.id} acknowledged the backup file ${file} before it was synced to disk`, [node.id]);
  }

  /** Only a change of its backup can release a file, so it must still exist just before that. */
  onEvent({ object }: WatchEvent): void {
    if (object.kind === KIND.backup) this.#checkRetained();
  }

  eventually(): void {
    if (this.#pendingReads > 0 && this.#cluster.isFaultFree)
      this.#fail('a request to read a backup file has no reply', []);
  }

  atEnd(): void {
    this.#checkRetained();
  }

  #checkRetained(): void {
    this.#acknowledged = this.#acknowledged.filter(
      ({ node, diskLosses, file }) => node.diskLosses === diskLosses && this.#isNeeded(file),
    );
    for (const { node, file } of this.#acknowledged)
      if (node.durableSize(file) === null)
        this.#fail(`${node.id} deleted the file ${file}, which a backup still needs`, [node.id]);
  }

  #isNeeded(file: string): boolean {
    if (file.startsWith(FUTURE_BACKUP)) return true;
    return this.#changes.ofKind<Backup>(KIND.backup).some((each) => needs(each, file));
  }

  #fail(message: string, nodes: readonly NodeId[]): void {
    this.#cluster.fail({ invariant: 'backup-retention', message, nodes });
  }
}

/** The file is part of the backup, or of an attempt that can still complete it. */
function needs({ metadata: { uid, resourceVersion }, status }: Backup, file: string): boolean {
  return file.startsWith(`${status?.location}-`) || file.startsWith(`backup-${uid}-${resourceVersion}-`);
}
