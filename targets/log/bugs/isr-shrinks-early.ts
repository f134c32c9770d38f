/** The high watermark is computed from the leader's own view of the ISR, not the committed one. */
import type { Bug } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { Leader } from '../replication/leader.ts';
import { ROLES } from '../replication/replica.ts';
import { UncheckedNode } from '../unchecked-node.ts';

class LocalIsrLeader extends Leader {
  /** Excludes a lagging follower immediately, before the controller has removed it from the ISR. */
  protected override committableOffset(): number {
    const caughtUp = this.replica.state.isr.filter((node) => this.isKeepingUp(node));
    return Math.min(this.syncedAt(this.replica.brokerId), ...caughtUp.map((node) => this.syncedAt(node)));
  }
}

const bug: Bug<Message> = {
  name: 'isr-shrinks-early',
  formerName: 'asked-replicas-ignored',
  summary:
    'The leader stops waiting for a lagging follower before the controller has removed it from the ' + 'ISR.',
  incident:
    'Kafka, KIP-497 (2019): leaders changed the ISR themselves, so the controller could have a ' +
    'different one.',
  caughtBy: 'log',
  seeds: 100,
  program: (env) =>
    new UncheckedNode(env, { roles: { ...ROLES, leader: (replica) => new LocalIsrLeader(replica) } }),
};

export default bug;
