/** Replies leave at once, while the term and vote that they rest on are still being synced. */
import type { Bug, NodeId } from '../../../src/index.ts';
import { RaftCore } from '../consensus/core.ts';
import type { PeerMessage } from '../consensus/messages.ts';
import type { Message } from '../messages.ts';
import { withComponents } from '../unchecked-group.ts';

class ReplyBeforeSync extends RaftCore {
  override sendWhenDurable(to: NodeId, message: PeerMessage): void {
    this.env.send(to, message);
  }
}

const bug: Bug<Message> = {
  name: 'reply-before-sync',
  summary: 'A node replies before its term and vote are synced, so a power failure lets it vote twice.',
  incident: 'Raft paper, figure 2: persistent state is updated on stable storage before responding to RPCs.',
  caughtBy: 'invariants',
  seeds: 100,
  program: withComponents({ RaftCore: ReplyBeforeSync }),
};

export default bug;
