/** Deletes members without removing them from the Raft configuration. */
import type { Bug } from '../../../src/index.ts';
import { Jobs } from '../controller/jobs.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class KeepsVoters extends Jobs {
  override changeVote(...[seen, change, done]: Parameters<Jobs['changeVote']>): void {
    if (change.f === 'leave') done(true);
    else super.changeVote(seen, change, done);
  }
}

const bug: Bug<Message> = {
  name: 'voters-left-behind',
  summary: 'Scaling down leaves the removed members as voters, so the rest have no majority.',
  incident:
    'Pravega, https://github.com/pravega/zookeeper-operator/issues/575 (2023): no member was ready after ' +
    'an ensemble was scaled down.',
  caughtBy: 'rollout',
  seeds: 50,
  program: (env) => new OperatorNode(env, { jobs: (options) => new KeepsVoters(options) }),
};

export default bug;
