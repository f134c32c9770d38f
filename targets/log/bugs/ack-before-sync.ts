/** Replicas report unsynced records as durable. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { Follower } from '../replication/follower.ts';
import { Leader } from '../replication/leader.ts';
import { ROLES } from '../replication/replica.ts';
import { UncheckedNode } from '../unchecked-node.ts';

class FollowerInMemory extends Follower {
  protected override get durableEnd(): number {
    return this.replica.log.end;
  }
}

class LeaderInMemory extends Leader {
  protected override syncedAt(node: number): number {
    return node === this.replica.brokerId ? this.replica.log.end : super.syncedAt(node);
  }
}

const bug: Bug<Message> = {
  name: 'ack-before-sync',
  formerName: 'counts-unsynced',
  summary: 'Records are acknowledged before any replica has synced them, so a power failure loses them.',
  incident:
    'Kafka acknowledges before fsync; KIP-966 (2023) describes how the last in-sync replica then ' +
    'loses committed records.',
  caughtBy: 'log',
  seeds: 100,
  soak: { nemesis: 'power' },
  program: (env) =>
    new UncheckedNode(env, {
      roles: {
        ...ROLES,
        follower: (replica) => new FollowerInMemory(replica),
        leader: (replica) => new LeaderInMemory(replica),
      },
    }),
};

export default bug;
