/** The session token is applied to reads but not to writes. */
import type { Bug } from '../../../src/index.ts';
import { Replica } from '../eventual/replica.ts';
import { Writes } from '../eventual/writes.ts';
import type { Message } from '../messages.ts';
import { KvNode } from '../node.ts';
import type { Request } from '../requests.ts';

class WritesWithoutToken extends Writes {
  protected override write(request: Request): number {
    return super.write({ ...request, session: null });
  }
}

const bug: Bug<Message> = {
  name: 'writes-without-token',
  summary:
    'Writes ignore the session token, so a write can be ordered before values that its session has read.',
  incident:
    'MongoDB, DRIVERS-3274 (https://github.com/mongodb/specifications/pull/1930, 2026): drivers sent ' +
    'afterClusterTime with the reads of a causally consistent session, and not with its writes.',
  caughtBy: 'causal',
  seeds: 50,
  soak: { workload: 'causal' },
  program: (env) => new KvNode(env, (part) => new Replica(part, { Writes: WritesWithoutToken })),
};

export default bug;
