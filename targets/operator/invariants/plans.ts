/** Checks each decision of the planner against the state that it was given. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Plan } from '../controller/steps.ts';
import type { OperatorNode } from '../node.ts';
import { brokenPromise } from './facts.ts';
import { statusPromises } from './status.ts';
import { stepPromises } from './steps.ts';

export function plans(cluster: ObservedCluster<OperatorNode>): InvariantMonitor<OperatorNode> {
  const checked = new WeakSet<Plan>();
  const check = ({ seen, step }: Plan) => {
    const { name, resourceVersion } = seen.cluster.metadata;
    const report = (invariant: string, what: string, broken: string | undefined) => {
      if (broken === undefined) return;
      const message = `${what} of ${name} at revision ${resourceVersion} breaks a rule: ${broken}`;
      cluster.fail({ invariant, message });
    };
    report('justified-step', `the step (${step?.kind ?? 'none'})`, brokenPromise(stepPromises(seen, step)));
    report('accurate-status', 'the status', brokenPromise(statusPromises(seen)));
  };
  return {
    afterTurn({ program }) {
      const { operator } = program;
      if (operator === null) return;
      for (const plan of operator.plans.values()) {
        if (!checked.has(plan)) check(plan);
        checked.add(plan);
      }
    },
  };
}
