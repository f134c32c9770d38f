/** Decides lease expiry by comparing the lease's `renewTime` with the local wall clock. */
import type { Bug } from '../../../src/index.ts';
import type { Fence } from '../api/requests.ts';
import { Elector } from '../controller/elector.ts';
import type { Lease } from '../databases.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class ByWallClock extends Elector {
  protected override isFree({ spec }: Lease): boolean {
    return this.options.env.now() - new Date(spec!.renewTime).getTime() >= this.options.leaseMs;
  }

  /** Real Kubernetes has no fencing, so nothing stops a deposed leader. */
  override get fence(): Fence | null {
    return null;
  }
}

const bug: Bug<Message> = {
  name: 'lease-by-wall-clock',
  summary: 'An operator whose clock is ahead takes a lease that is still held, so there are two leaders.',
  incident:
    'Kubernetes, https://github.com/kubernetes/client-go/issues/448 (2018): a proposal to expire leases ' +
    'by their own timestamps was rejected because of clock skew.',
  caughtBy: 'rollout',
  seeds: 100,
  soak: { nemesis: 'clock' },
  program: (env) => new OperatorNode(env, { elector: (options) => new ByWallClock(options) }),
};

export default bug;
