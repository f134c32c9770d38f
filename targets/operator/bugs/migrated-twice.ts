/** Trusts the migration's status to say whether it has run, although the status is written afterwards. */
import type { Bug } from '../../../src/index.ts';
import { Jobs } from '../controller/jobs.ts';
import type { Migration } from '../databases.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';
import { type MigrationState, Migrator } from '../schema/migrator.ts';

class Forgetful extends Migrator {
  protected override resume(state: MigrationState, applied: unknown): ReturnType<Migrator['resume']> {
    return state.schema.change === undefined ? this.expand(state) : super.resume(state, applied);
  }
}

class ByStatus extends Jobs {
  protected override migratorOf(migration: Migration): Migrator {
    return migration.status?.phase === 'Complete'
      ? super.migratorOf(migration)
      : new Forgetful(migration.spec!);
  }
}

const bug: Bug<Message> = {
  name: 'migrated-twice',
  summary: 'A migration whose completion was not recorded runs again, after its source column was dropped.',
  incident:
    'goodboy, https://github.com/akhayam99/goodboy/issues/923 (2026): a migration that ran again after a ' +
    'crash destroyed the rows that it had already moved.',
  caughtBy: 'migration',
  seeds: 100,
  soak: { workload: 'migration', nemesis: 'api,kill' },
  program: (env) => new OperatorNode(env, { jobs: (options) => new ByStatus(options) }),
};

export default bug;
