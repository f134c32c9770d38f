/** A node acknowledges only durable files, and however far its informer lags, deletes none that is needed. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { before, checkOf, perProcess } from '../../shared/invariants/calls.ts';
import { type Backup, KIND } from '../databases.ts';
import type { Message } from '../messages.ts';
import type { OperatorNode } from '../node.ts';
import type { Changes } from './changes.ts';
import { FUTURE_BACKUP } from './conformance/vault.ts';

export function backupFiles(
  cluster: ObservedCluster<OperatorNode>,
  changes: Changes,
): InvariantMonitor<OperatorNode, Message> {
  const ownerOf = (file: string) => changes.ofKind<Backup>(KIND.backup).find((each) => needs(each, file));
  return perProcess(cluster, (node) => {
    const { id, program } = node;
    const check = checkOf(cluster, 'backup-retention', id);
    before(program.disk, 'remove', (file) => {
      if (!file.startsWith('backup-')) return;
      check(!file.startsWith(FUTURE_BACKUP), `${id} deleted ${file}, which is newer than its cache`);
      const owner = ownerOf(file);
      check(owner === undefined, () => `${id} deleted ${file}, which ${owner?.metadata.name} needs`);
    });
    let reads = 0;
    const onMessage = (_from: string, { kind }: Message) => {
      if (kind === 'get-file') reads++;
    };
    const eventually = () => check(reads === 0 || !cluster.isFaultFree, `${id} ignored a read of a file`);
    const onSend = (_to: string, message: Message) => {
      if (message.kind === 'file') reads--;
      // A file of a stale attempt may be swept while it is being written.
      if (message.kind !== 'file-put' || ownerOf(message.file) === undefined) return;
      const isDurable = node.durableSize(message.file) === node.files().get(message.file);
      check(isDurable, `${id} acknowledged ${message.file} before it was durable`);
    };
    return [{ onMessage, onSend, eventually }];
  });
}

/** The file is part of the backup, or of an attempt that can still complete it. */
function needs({ metadata: { uid, resourceVersion }, status }: Backup, file: string): boolean {
  return file.startsWith(`${status?.location}-`) || file.startsWith(`backup-${uid}-${resourceVersion}-`);
}
