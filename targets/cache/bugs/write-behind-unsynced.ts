/** Write-behind updates count as durable before fsync. */
import type { Bug } from '../../../src/index.ts';
import { WriteBehind } from '../caching/write-behind.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';

class AcksUnsynced extends WriteBehind {
  protected override safePosition(): number {
    return Number.POSITIVE_INFINITY;
  }
}

const bug: Bug<Message> = {
  name: 'write-behind-unsynced',
  formerName: 'behind-in-memory',
  summary: 'A write-behind update is acknowledged before fsync, so a cache crash loses it.',
  incident:
    'Hazelcast issue #1317 (2013): entries in the write-behind queue were lost when a member crashed.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { set: 'writes=behind', nemesis: 'power,crash-point' },
  program: (env) => programOf(env, { WriteBehind: AcksUnsynced }),
};

export default bug;
