/** A failed step is not requeued. */
import type { Bug } from '../../../src/index.ts';
import { Operator } from '../controller/operator.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

/** The default resync period of controller-runtime. */
const RESYNC_MS = 36e6;

class GivesUp extends Operator {
  protected override backoffMs(failures: number): number {
    return failures === 0 ? super.backoffMs(failures) : RESYNC_MS;
  }
}

const bug: Bug<Message> = {
  name: 'no-requeue',
  formerName: 'not-tried-again',
  summary: 'A failed step is not requeued, so the database stays half reconciled.',
  incident:
    'VictoriaMetrics, https://github.com/VictoriaMetrics/operator/pull/2124 (2026): errors were not ' +
    'propagated, and resources were stuck in "expanding".',
  caughtBy: 'rollout',
  seeds: 100,
  program: (env) => new OperatorNode(env, { operator: (options) => new GivesUp(options) }),
};

export default bug;
