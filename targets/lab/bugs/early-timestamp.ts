/** A completion is timestamped between the invocation and the response. */
import type { Bug, NewOp } from '../../../src/index.ts';
import { Harness } from '../harness.ts';
import type { Message } from '../messages.ts';
import { withHarness } from '../with-harness.ts';

class StampedEarly extends Harness {
  #invokedNs = new Map<unknown, number>();

  protected override onRecord(op: NewOp): NewOp {
    if (op.type === 'invoke') this.#invokedNs.set(op.process, op.timeNs);
    if (op.type !== 'ok') return op;
    return { ...op, timeNs: (op.timeNs + this.#invokedNs.get(op.process)!) / 2 };
  }
}

const bug: Bug<Message> = {
  name: 'early-timestamp',
  formerName: 'stamped-early',
  summary: 'A completion is timestamped before the response arrives.',
  incident:
    'FalkorDB/benchmark, https://github.com/FalkorDB/benchmark/issues/179 (2026): the clock was read at the wrong moment, so waiting time was missing from the measurements.',
  caughtBy: 'testimony',
  seeds: 5,
  program: withHarness(StampedEarly),
};

export default bug;
