/** The store invalidates only the key's owner on the ring. */
import type { Bug, Env } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { programOf } from '../node.ts';
import { Ring } from '../ring/ring.ts';
import { rolesOf } from '../settings.ts';
import { Directory } from '../store/directory.ts';
import type { Session } from '../store/session.ts';

function ownerOnlyDirectory(env: Env<Message>): typeof Directory {
  const ring = new Ring(rolesOf(env).caches, env.nodes);
  return class extends Directory {
    override take(key: string): readonly Session[] {
      const [owner] = ring.nodesFor(key);
      return super.take(key).filter(({ cache }) => cache === owner);
    }
  };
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
  program: (env) => programOf(env, { Directory: ownerOnlyDirectory(env) }),
};

export default bug;
