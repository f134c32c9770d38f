/** A step that failed is the last one. */
import type { Bug } from '../../../src/index.ts';
import { Operator } from '../controller/operator.ts';
import type { Message } from '../messages.ts';
import { OperatorNode } from '../node.ts';

/** That of controller-runtime. */
const RESYNC_MS = 36e6;

class GivesUp extends Operator {
  protected override pauseMs(failures: number): number {
    return failures === 0 ? super.pauseMs(failures) : RESYNC_MS;
  }
}

const bug: Bug<Message> = {
  name: 'not-tried-again',
  summary: 'After a step was refused nobody looks at the database again, and it stays half done.',
  incident:
    'VictoriaMetrics, https://github.com/VictoriaMetrics/operator/pull/2124: errors were not passed on, and resources stayed in "expanding" (2026).',
  caughtBy: 'rollout',
  seeds: 100,
  program: (env) => new OperatorNode(env, { operator: (options) => new GivesUp(options) }),
};

export default bug;
