/** Reads do not wait for a new leader to commit an entry in its own term. */
import type { Bug } from '../../../src/index.ts';
import { Replication } from '../consensus/replication.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class ReadAtCommit extends Replication {
  override hasCommittedInTerm(): boolean {
    return this.core.state === 'leader';
  }
}

const bug: Bug<Message> = {
  name: 'read-at-commit',
  summary: 'A new leader serves reads at its old commit index, before committing an entry in its own term.',
  incident:
    'Ongaro, dissertation (2014), section 6.4, first step of ReadIndex; Raft paper (extended version), section 8: ' +
    'the no-op is there for this.',
  caughtBy: 'linearizable',
  seeds: 50,
  program: withComponents({ Replication: ReadAtCommit }),
};

export default bug;
