/** The log in a backup starts one entry too late. */
import type { Bug } from '../../../src/index.ts';
import type { Applied } from '../consensus/apply.ts';
import { Applier } from '../consensus/apply.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class BackupGap extends Applier {
  override appliedSince(index: number): readonly Applied[] | null {
    return super.appliedSince(index + 1);
  }
}

const bug: Bug<Message> = {
  name: 'backup-gap',
  summary: 'A backup omits the first log entry after its snapshot.',
  incident:
    'cockroachdb/cockroach#63121 (2021): incremental backups missed data between the time spans of ' +
    'two backups.',
  caughtBy: 'backup',
  seeds: 50,
  soak: { workload: 'backup' },
  program: withComponents({ Applier: BackupGap }),
};

export default bug;
