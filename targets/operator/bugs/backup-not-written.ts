/** Marks a backup as complete as soon as it starts. */
import type { Bug } from '../../../src/index.ts';
import { type Ended, Jobs } from '../controller/jobs.ts';
import { type Observed, statusUpdate } from '../controller/steps.ts';
import type { Backup } from '../databases.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';
import { locationFor } from '../vault/vault.ts';

class CompletesEarly extends Jobs {
  protected override backUp(backup: Backup, seen: Observed, done: Ended): void {
    done(statusUpdate(backup, { phase: 'Complete', location: locationFor(backup, 0), pieces: 1, bytes: 0 }));
    super.backUp(backup, seen, () => {});
  }
}

const bug: Bug<Message> = {
  name: 'backup-not-written',
  summary: 'A backup is reported as complete before its data is written, and cannot be restored.',
  incident:
    'Velero, https://github.com/velero-io/velero/pull/250 (2017): a backup looked complete once its ' +
    'metadata was stored, although its data was not.',
  caughtBy: 'rollout',
  seeds: 20,
  program: (env) => new OperatorNode(env, { jobs: (options) => new CompletesEarly(options) }),
};

export default bug;
