/** A restart keeps only the entries known to be committed. */
import type { Bug } from '../../../src/index.ts';
import type { Entry } from '../consensus/entry.ts';
import { Recovery } from '../consensus/recovery.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class RestartTruncates extends Recovery {
  protected override entriesAfter(): readonly Entry[] {
    return [];
  }
}

const bug: Bug<Message> = {
  name: 'restart-truncates',
  summary: 'A restarted node truncates its log to its snapshot, discarding entries that it has acknowledged.',
  incident:
    'Kafka KIP-101 (2016): followers truncated their log to the high watermark on restart, and committed messages ' +
    'were lost when one of them became leader.',
  caughtBy: 'linearizable',
  seeds: 50,
  program: withComponents({ Recovery: RestartTruncates }),
};

export default bug;
