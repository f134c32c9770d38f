/** Advances the version vector to an origin's latest update even if earlier ones are missing. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { CrdtNode } from '../node.ts';
import { Broadcast } from '../replica/broadcast.ts';

class IgnoresGaps extends Broadcast {
  protected override isDeliverable(): boolean {
    return true;
  }
}

const bug: Bug<Message> = {
  name: 'gap-ignored',
  formerName: 'gap-overlooked',
  summary: 'A batch is accepted although its predecessor is missing, and the gap is never repaired.',
  incident:
    'json-joy, https://github.com/streamich/json-joy/issues/685 (2024): a patch that could not be ' +
    'applied yet still advanced the vector clock, so the missing operations counted as received.',
  caughtBy: 'crdt',
  seeds: 50,
  soak: { workload: 'crdt', nemesis: 'partition' },
  program: (env) => new CrdtNode(env, { Broadcast: IgnoresGaps }),
};

export default bug;
