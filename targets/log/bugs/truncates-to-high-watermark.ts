/** A new follower truncates its log to its high watermark. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { Follower } from '../replication/follower.ts';
import { ROLES } from '../replication/replica.ts';
import type { ReplicaContext } from '../replication/replica-context.ts';
import { UncheckedNode } from '../unchecked-node.ts';

function truncateAndFollow(replica: ReplicaContext): Follower {
  const { committed, log } = replica;
  if (committed < log.end) log.truncate(committed);
  return new Follower(replica);
}

const bug: Bug<Message> = {
  name: 'truncates-to-high-watermark',
  formerName: 'truncates-to-committed',
  summary:
    'A follower truncates to its high watermark, and can be elected before it has refetched the ' +
    'records.',
  incident: 'Kafka before 0.11, KAFKA-1211: fixed by KIP-101, which compares leader epochs instead.',
  caughtBy: 'log',
  seeds: 100,
  program: (env) => new UncheckedNode(env, { roles: { ...ROLES, follower: truncateAndFollow } }),
};

export default bug;
