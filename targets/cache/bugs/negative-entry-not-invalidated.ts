/** The store does not track negative cache entries, so it never invalidates them. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { BackingStore } from '../store/backing-store.ts';
import type { Item } from '../store/records.ts';
import type { Session } from '../store/session.ts';

class UntrackedMisses extends BackingStore {
  protected override trackHolder(key: string, session: Session, item: Item | undefined): void {
    if (item !== undefined) super.trackHolder(key, session, item);
  }
}

const bug: Bug<Message> = {
  name: 'negative-entry-not-invalidated',
  formerName: 'absence-untracked',
  summary: 'Negative cache entries are not invalidated when the key is created.',
  incident:
    'AdGuard Home issue #4373: a name that was queried before it was created stayed NXDOMAIN for hours ' +
    '(negative caching, RFC 2308).',
  caughtBy: 'linearizable',
  seeds: 100,
  program: (env) => programOf(env, { store: (e) => new UntrackedMisses(e) }),
};

export default bug;
