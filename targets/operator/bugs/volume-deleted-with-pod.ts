/** Treats the volume of any terminating pod as unused. */
import type { Bug } from '../../../src/index.ts';
import { Planner } from '../controller/planner.ts';
import type { NextStep, Observed } from '../controller/steps.ts';
import { memberOfClaim } from '../members.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class DeletesVolumes extends Planner {
  override next(seen: Observed): NextStep {
    const terminating = seen.members.filter(({ isTerminating }) => isTerminating).map(({ name }) => name);
    const object = seen.claims.find((claim) => terminating.includes(memberOfClaim(claim)));
    return object === undefined ? super.next(seen) : { kind: 'delete', object };
  }
}

const bug: Bug<Message> = {
  name: 'volume-deleted-with-pod',
  formerName: 'volume-with-pod',
  summary: 'Restarting a pod for an upgrade deletes its volume, as if the member had been removed.',
  incident:
    'Instaclustr, https://github.com/instaclustr/cassandra-operator/issues/407 (2021): the operator ' +
    'deleted the volume of a pod that it believed was being removed.',
  caughtBy: 'rollout',
  seeds: 20,
  program: (env) => new OperatorNode(env, { planner: new DeletesVolumes() }),
};

export default bug;
