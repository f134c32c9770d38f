/** An invalidation skips the disk tier, which then serves the stale entry. */
import type { Bug } from '../../../src/index.ts';
import { Cache } from '../caching/cache.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

class ForgetsTheDisk extends Cache {
  protected override dropFromDisk(): void {}
}

const bug: Bug<Message> = {
  name: 'disk-tier-not-invalidated',
  formerName: 'disk-not-told',
  summary:
    'An invalidation removes the entry from memory but not from the disk tier, which serves the next read.',
  incident:
    'Nebulex issue #179 (2022): an update did not reach every level of a multi-level cache, and one ' +
    'level kept serving the old value.',
  caughtBy: 'linearizable',
  seeds: 100,
  soak: { set: 'diskBytes=1048576' },
  program: (env) => programOf(env, { cache: (e) => new ForgetsTheDisk(e) }),
};

export default bug;
