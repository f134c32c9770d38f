/** The nemesis reports a fault that it did not inject. */
import type { Bug } from '../../../src/index.ts';
import { Harness } from '../harness.ts';
import type { Message } from '../messages.ts';
import { withHarness } from '../with-harness.ts';

class FaultNotInjected extends Harness {
  protected override partition(): void {}

  protected override heal(): number {
    return 1;
  }
}

const bug: Bug<Message> = {
  name: 'fault-not-injected',
  formerName: 'fault-that-never-was',
  summary: 'A fault that was never injected is reported as effective.',
  incident:
    'etcd-io/etcd, https://github.com/etcd-io/etcd/pull/16859 (2023): a failure to set up a failpoint was only logged, and the test continued without it.',
  caughtBy: 'testimony',
  seeds: 5,
  program: withHarness(FaultNotInjected),
};

export default bug;
