/** The leader acknowledges after its own fsync, as in asynchronous primary-backup replication. */
import type { Bug } from '../../../src/index.ts';
import { ProgressTracker } from '../consensus/tracker.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class AckBeforeMajority extends ProgressTracker {
  override quorumIndex(): number {
    return this.core.wal.durableIndex;
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-majority',
  summary: 'The leader commits and acknowledges an entry that only its own disk holds.',
  incident:
    'Jepsen, "Call me maybe: MongoDB" (2013): writes acknowledged by the primary alone are rolled back after a failover.',
  caughtBy: 'linearizable',
  seeds: 50,
  program: withComponents({ ProgressTracker: AckBeforeMajority }),
};

export default bug;
