/** Deadlock: the finalizer waits for volume claims that are garbage collected only after it is removed. */
import type { Bug } from '../../../src/index.ts';
import { Planner } from '../controller/planner.ts';
import type { NextStep, Observed } from '../controller/steps.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

class WaitsForClaims extends Planner {
  protected override finalize(seen: Observed): NextStep {
    return seen.members.length === 0 && seen.claims.length > 0 ? null : super.finalize(seen);
  }
}

const bug: Bug<Message> = {
  name: 'finalizer-deadlock',
  formerName: 'finalizer-stays',
  summary:
    'A deleted database waits for its volumes, which are deleted only after it, so it stays terminating.',
  incident:
    'db-operator, https://github.com/db-operator/db-operator/issues/352 (2026): the finalizer was never ' +
    'removed, and the database was stuck terminating.',
  caughtBy: 'rollout',
  seeds: 100,
  program: (env) => new OperatorNode(env, { planner: new WaitsForClaims() }),
};

export default bug;
