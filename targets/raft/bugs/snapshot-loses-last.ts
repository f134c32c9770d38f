/** The snapshot is taken just before its last entry is applied. */
import type { Bug } from '../../../src/index.ts';
import { Applier } from '../consensus/apply.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class SnapshotLosesLast extends Applier {
  protected override applyNext(): void {
    const index = this.appliedIndex + 1;
    if (this.isSnapshotDue(index)) this.takeSnapshot(index);
    super.applyNext();
  }
}

const bug: Bug<Message> = {
  name: 'snapshot-loses-last',
  summary: 'A snapshot claims to cover an entry that it does not contain, so restoring it loses that entry.',
  incident:
    'etcd 3.5 data inconsistency (etcd-io/etcd#13766, 2022): a restart after a crash skipped an entry, because ' +
    'the applied index became durable before the entry did.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { set: 'snapshotEntries=64,trailingEntries=0', nemesis: 'kill,power,partition' },
  program: withComponents({ Applier: SnapshotLosesLast }),
};

export default bug;
