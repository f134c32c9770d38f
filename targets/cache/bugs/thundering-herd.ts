/** Each miss starts its own load. */
import type { Bug } from '../../../src/index.ts';
import { Loads } from '../caching/loads.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

class NeverCoalesces extends Loads {
  protected override joinable(): undefined {
    return undefined;
  }
}

const bug: Bug<Message> = {
  name: 'thundering-herd',
  formerName: 'double-load',
  summary: 'Concurrent misses are not coalesced, so an invalidation causes a thundering herd on the store.',
  incident:
    'Shopify identity_cache #373 (2018): after an invalidation, every reader queried the database until ' +
    'one had filled the cache.',
  caughtBy: 'shared-loads',
  seeds: 100,
  soak: { workload: 'hot-reads', set: 'lookupMs=30,writes=through' },
  program: (env) => programOf(env, { Loads: NeverCoalesces }),
};

export default bug;
