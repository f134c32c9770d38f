/** Failed attempts count towards the number of backups to retain. */
import type { Bug } from '../../../src/index.ts';
import { BackupSchedule } from '../backup/scheduled/schedule.ts';
import type { Message } from '../messages.ts';
import { RaftNode } from '../node.ts';

class CountsFailures extends BackupSchedule {
  protected override afterFailure(): void {
    this.prune(Math.max(0, this.plan.retained - this.failures));
    super.afterFailure();
  }
}

const bug: Bug<Message> = {
  name: 'retention-counts-failures',
  summary: 'Failed scheduled backups count towards retention, so an outage deletes the last good one.',
  incident:
    'Xen Orchestra, https://github.com/vatesfr/xen-orchestra/issues/2524 (2017): the empty files of failed ' +
    'backups were retained, and good backups deleted in their place.',
  caughtBy: 'assertions',
  seeds: 20,
  soak: { workload: 'backup', nemesis: 'partition', set: 'backupIntervalMs=1000' },
  program: (env) => new RaftNode(env, CountsFailures),
};

export default bug;
