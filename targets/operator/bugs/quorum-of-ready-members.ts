/** Computes the quorum size from the ready members only. */
import { type Bug, majorityOf } from '../../../src/index.ts';
import { Planner } from '../controller/planner.ts';
import type { NextStep, Observed } from '../controller/steps.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class QuorumOfReady extends Planner {
  protected override readyMin({ members }: Observed): number {
    const others = members.filter(({ isReady }) => isReady).length - 1;
    return others > 0 ? majorityOf(others) : 0;
  }

  protected override upgrade(seen: Observed): NextStep {
    return super.upgrade({ ...seen, members: seen.members.map((each) => ({ ...each, isReady: true })) });
  }
}

const bug: Bug<Message> = {
  name: 'quorum-of-ready-members',
  formerName: 'majority-of-the-living',
  summary: 'The quorum check ignores members that are not ready, so a restart can break the majority.',
  incident:
    'Typesense, https://github.com/akyriako/typesense-operator/issues/278 (2026): the quorum size was ' +
    'computed from the remaining members.',
  caughtBy: 'rollout',
  seeds: 100,
  soak: { nemesis: 'kill' },
  program: (env) => new OperatorNode(env, { planner: new QuorumOfReady() }),
};

export default bug;
