/** Finds the step faults that hit a request which an operation of the anomaly had caused. */
import { isStepFault } from '../../core/faults/protocol-step.ts';
import { citedOperations } from '../../core/verdict/cited-operations.ts';
import { messagesOf } from '../steps/messages.ts';
import { suspicionOf, tracedHits } from '../steps/step-hits.ts';
import type { ConclusionInput, FaultFact } from './facts.ts';
import type { Scope } from './scope.ts';
import { operationText } from './wording/phrases.ts';

/** The facts of those faults, each dated at that hit. The most suspicious come first. */
export function ownHitFacts(
  facts: readonly FaultFact[],
  { history, faults, anomaly, actions, wire }: ConclusionInput,
  { untilMs }: Scope,
): FaultFact[] {
  if (actions === undefined || !faults.some(isStepFault)) return [];
  const ops = citedOperations(anomaly);
  const hits = tracedHits(history, faults, wire?.messages ?? messagesOf(actions))
    .filter(({ hit, operation }) => hit.atMs <= untilMs && ops.includes(operation ?? -1))
    .sort((a, b) => suspicionOf(b) - suspicionOf(a));
  return hits
    .filter((each) => each === hits.find(({ record }) => record === each.record))
    .flatMap((each) => {
      const fact = facts.find(({ record }) => record === each.record);
      const ownHit = { ...each, operationText: operationText(history, each.operation!) };
      return fact === undefined ? [] : { ...fact, atMs: each.hit.atMs, ownHit };
    });
}
