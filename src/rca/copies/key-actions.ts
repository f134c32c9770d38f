/** The actions that carried, stored and lost a followed value. The steps of the run emphasize them. */
import type { Evidence, StepReference } from '../steps/key-steps.ts';
import { withoutNativeReads } from '../steps/native.ts';
import type { KnownFinding } from './finding.ts';
import { isLoss } from './trail.ts';

export function keyActionsOf(finding: KnownFinding): Evidence {
  const { trail, exposure, suspect, at } = finding;
  const { differences, nodes } = trail;
  // A crash has a step of its own, which is always shown.
  const discards = nodes
    .map((node) => trail.holding(node, at))
    .filter(isLoss)
    .map((loss) => loss.at)
    .filter((moment) => differences.actions[moment]!.kind === 'file');
  const arrivals = nodes.flatMap((node) => {
    const [message] = trail.carriers.filter(({ to }) => to === node);
    const [copy] = trail.filesOf(node);
    return [message?.sent, copy?.written, copy?.synced].filter((moment) => (moment ?? at) < at);
  });
  const results = [exposure.op, suspect.observer ?? exposure.op].map((op) => differences.completedAt(op));
  // A moment counts all actions, whereas a step counts only those that can be shown.
  const shown = withoutNativeReads(differences.actions);
  const references = (moments: readonly (number | undefined)[]): StepReference[] =>
    moments
      .map((moment) => (moment === undefined ? -1 : shown.indexOf(differences.actions[moment]!)))
      .flatMap((index) => (index < 0 ? [] : { at: index, resource: '' }));
  const rivalStart = finding.kind === 'concurrent' ? differences.invokedAt(finding.rival) : undefined;
  return {
    cited: references([...results, ...discards, rivalStart]),
    main: references(discards)[0],
    related: references(arrivals),
    isComplete: true,
  };
}
