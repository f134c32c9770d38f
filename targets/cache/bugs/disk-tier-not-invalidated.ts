/** An invalidation skips the disk tier, which then serves the stale entry. */
import type { Bug } from '../../../src/index.ts';
import { Entries } from '../caching/entries.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

class SkipsDiskTier extends Entries {
  protected override invalidateOnDisk(): void {}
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
  program: (env) => programOf(env, { Entries: SkipsDiskTier }),
};

export default bug;
