/** However far its informer lags, a node deletes no file that a backup needs. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { before, checkOf, perProcess } from '../../shared/invariants/calls.ts';
import { type Backup, KIND } from '../databases.ts';
import type { OperatorNode } from '../node.ts';
import type { Changes } from './changes.ts';

export function backupFiles(
  cluster: ObservedCluster<OperatorNode>,
  changes: Changes,
): InvariantMonitor<OperatorNode> {
  return perProcess(cluster, ({ id, program }) => {
    const check = checkOf(cluster, 'backup-retention', id);
    before(program.disk, 'remove', (file) => {
      if (!file.startsWith('backup-')) return;
      const owner = changes.ofKind<Backup>(KIND.backup).find((backup) => needs(backup, file));
      check(owner === undefined, () => `${id} deleted ${file}, which ${owner?.metadata.name} needs`);
    });
    return [];
  });
}

/** The file is part of the backup, or of an attempt that can still complete it. */
function needs({ metadata: { uid, resourceVersion }, status }: Backup, file: string): boolean {
  return file.startsWith(`${status?.location}-`) || file.startsWith(`backup-${uid}-${resourceVersion}-`);
}
