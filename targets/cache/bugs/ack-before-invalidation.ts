/** A write is acknowledged while other caches can still serve the old value. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { Locks } from '../store/locks.ts';

class DoesNotWait extends Locks {
  protected override mustConfirm() {
    return [];
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-invalidation',
  formerName: 'write-does-not-wait',
  summary: 'A write is acknowledged when its invalidations are sent, before the caches confirm them.',
  incident:
    'Hazelcast issue #2065 (2014): a client that removed a key then read the old value from a near ' +
    'cache.',
  caughtBy: 'linearizable',
  seeds: 100,
  program: (env) => programOf(env, { Locks: DoesNotWait }),
};

export default bug;
