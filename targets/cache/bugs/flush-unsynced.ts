/** The store acknowledges a write-behind flush before fsync. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { Ownership } from '../store/ownership.ts';

class AcksUnsynced extends Ownership {
  protected override safePosition(): number {
    return Number.POSITIVE_INFINITY;
  }
}

const bug: Bug<Message> = {
  name: 'flush-unsynced',
  summary: 'The store acknowledges a write-behind flush before fsync, and the cache discards its own copy.',
  incident:
    'Before nfs-utils 1.0.1, Linux NFS servers reported unwritten data as stable ' +
    '(https://nfs.sourceforge.net/, "async").',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { set: 'writes=behind,stores=1', nemesis: 'power,crash-point' },
  program: (env) => programOf(env, { Ownership: AcksUnsynced }),
};

export default bug;
