/** The store does not track negative cache entries, so it never invalidates them. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { Directory } from '../store/directory.ts';
import type { Session } from '../store/session.ts';

class IgnoresMisses extends Directory {
  override addReader(key: string, session: Session, exists: boolean): void {
    if (exists) super.addReader(key, session, exists);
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
  program: (env) => programOf(env, { Directory: IgnoresMisses }),
};

export default bug;
