/** A voter with a replaced disk skips admission and resumes as if it had lost nothing. */
import type { Bug } from '../../../src/index.ts';
import { Admission } from '../consensus/admission.ts';
import { Elections } from '../consensus/election.ts';
import type { VoteRequest } from '../consensus/messages.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class DiskReplaced extends Admission {
  protected override needsAdmissionBy(): boolean {
    return false;
  }
}

class VotesWithEmptyLog extends Elections {
  protected override isUpToDate(request: VoteRequest): boolean {
    return super.isUpToDate({ ...request, bootstrap: true });
  }
}

const bug: Bug<Message> = {
  name: 'disk-replaced',
  summary:
    'A node that lost its disk votes and acknowledges immediately, and helps elect a leader that ' +
    'lacks committed entries.',
  incident:
    'Kafka KIP-853, "Disk failure recovery": voters are identified by their disk, because a voter ' +
    'with a replaced disk has lost its log and its votes.',
  caughtBy: 'linearizable',
  seeds: 100,
  soak: { nemesis: 'lost-disk,kill,partition', nodes: 3, 'nemesis-interval': 0.5 },
  program: withComponents({ Admission: DiskReplaced, Elections: VotesWithEmptyLog }),
};

export default bug;
