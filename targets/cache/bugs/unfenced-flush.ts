/** The store accepts a flush from a cache that no longer owns the key. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { Ownership } from '../store/ownership.ts';

class AcceptsAnyFlush extends Ownership {
  protected override isOwner(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'unfenced-flush',
  formerName: 'owner-of-old',
  summary: "A delayed write-behind flush from a key's previous owner overwrites newer writes.",
  incident:
    'Hazelcast issue #2096 (2014): when an entry migrated to another member, an older update was stored ' +
    'after a newer one.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { set: 'writes=behind', nemesis: 'kill,partition,pause' },
  program: (env) => programOf(env, { Ownership: AcceptsAnyFlush }),
};

export default bug;
