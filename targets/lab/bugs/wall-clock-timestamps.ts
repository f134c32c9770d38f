/** Events are timestamped with a wall clock, which jumps backwards. */
import type { Bug, NewOp } from '../../../src/index.ts';
import { Harness } from '../harness.ts';
import type { Message } from '../messages.ts';
import { withHarness } from '../with-harness.ts';

const BEFORE_JUMP = 10;
const JUMP_NS = 5_000_000;

class WallClockTimestamps extends Harness {
  #count = 0;

  protected override onRecord(op: NewOp): NewOp {
    const isLate = ++this.#count > BEFORE_JUMP;
    return isLate ? { ...op, timeNs: Math.max(0, op.timeNs - JUMP_NS) } : op;
  }
}

const bug: Bug<Message> = {
  name: 'wall-clock-timestamps',
  formerName: 'clock-of-the-wall',
  summary: 'Timestamps come from a wall clock that jumps backwards during the run.',
  incident:
    'etcd-io/etcd, https://github.com/etcd-io/etcd/pull/15323 (2023): operations were timestamped with the wall clock, and some returned before they were called.',
  caughtBy: 'testimony',
  seeds: 5,
  program: withHarness(WallClockTimestamps),
};

export default bug;
