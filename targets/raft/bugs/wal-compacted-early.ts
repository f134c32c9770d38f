/** The WAL is compacted when a snapshot starts, instead of when it is durable. */
import type { Bug } from '../../../src/index.ts';
import { Applier } from '../consensus/apply.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class LogCutEarly extends Applier {
  protected override takeSnapshot(index: number): void {
    super.takeSnapshot(index);
    this.core.wal.dropUpTo(index);
  }
}

const bug: Bug<Message> = {
  name: 'wal-compacted-early',
  formerName: 'log-cut-early',
  summary: 'The WAL is compacted before the snapshot is durable, so a crash in between loses both.',
  incident:
    'etcd-io/etcd#12691 (2021): the WAL referred to a snapshot that was not yet on disk, and a crash ' +
    'in between lost entries.',
  caughtBy: 'node-exits',
  seeds: 200,
  soak: { set: 'snapshotEntries=16,segmentBytes=300', nemesis: 'kill,power,disk-slow' },
  program: withComponents({ Applier: LogCutEarly }),
};

export default bug;
