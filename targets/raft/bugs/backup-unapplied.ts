/** A backup claims to cover entries that the node has in its log but has not applied. */
import type { Bug } from '../../../src/index.ts';
import { RaftGroup } from '../consensus/group.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class BackupUnapplied extends RaftGroup {
  override get lastApplied(): number {
    return this.log.lastIndex;
  }
}

const bug: Bug<Message> = {
  name: 'backup-unapplied',
  summary: 'A backup from a lagging node omits writes that were acknowledged before it started.',
  incident:
    'cockroachdb/cockroach#15618 (2017): a restored backup had fewer rows, because its source did not ' +
    'yet reflect all writes.',
  caughtBy: 'backup',
  seeds: 100,
  soak: { workload: 'backup' },
  program: withComponents({}, BackupUnapplied),
};

export default bug;
