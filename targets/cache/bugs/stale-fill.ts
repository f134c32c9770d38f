/** A fill is cached even if an invalidation overtook it. */
import type { Bug } from '../../../src/index.ts';
import { Loads } from '../caching/loads.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

class KeepsStaleFill extends Loads {
  protected override isOvertaken(): boolean {
    return false;
  }
}

const bug: Bug<Message> = {
  name: 'stale-fill',
  formerName: 'fill-overtaken',
  summary: 'A fill that was read before a write arrives after it, and the stale value is cached.',
  incident:
    'Nishtala et al., "Scaling Memcache at Facebook" (NSDI 2013), section 3.2.1: stale sets, which ' +
    'leases were introduced to prevent.',
  caughtBy: 'linearizable',
  seeds: 100,
  program: (env) => programOf(env, { Loads: KeepsStaleFill }),
};

export default bug;
