/** The store invalidates only the key's owner on the ring. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { Ring } from '../ring/ring.ts';
import { rolesOf } from '../settings.ts';
import { BackingStore } from '../store/backing-store.ts';
import type { Session } from '../store/session.ts';

class InvalidatesOwnerOnly extends BackingStore {
  protected override holdersOf(key: string): readonly Session[] {
    const [owner] = new Ring(rolesOf(this.env).caches, this.env.nodes).nodesFor(key);
    return super.holdersOf(key).filter(({ cache }) => cache === owner);
  }
}

const bug: Bug<Message> = {
  name: 'invalidates-owner-only',
  formerName: 'owner-only',
  summary:
    "Only a key's owner on the ring is invalidated, although clients with another ring read other caches.",
  incident:
    'twemproxy issue #134 (2013): clients that could reach different servers had different rings, so ' +
    'some servers kept stale values.',
  caughtBy: 'linearizable',
  seeds: 200,
  soak: { nemesis: 'partition,kill' },
  program: (env) => programOf(env, { store: (e) => new InvalidatesOwnerOnly(e) }),
};

export default bug;
