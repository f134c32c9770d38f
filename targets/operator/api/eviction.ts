/** Pod disruption budgets: a pod is evicted only if at least `minAvailable` other pods are ready. */
import { type Budget, KIND } from '../databases.ts';
import { isReadyPod, type Pod } from '../members.ts';
import { type KubeObject, ofKind } from './objects.ts';

/** The reason to deny the eviction, or null to allow it. */
export function evictionDenial(pod: KubeObject, objects: readonly KubeObject[]): string | null {
  const budgets = ofKind<Budget>(objects, KIND.budget);
  const pods = ofKind<Pod>(objects, KIND.pod);
  for (const { metadata, spec } of budgets) {
    const labels = Object.entries(spec?.selector?.matchLabels ?? {});
    const matches = (each: KubeObject) =>
      each.metadata.namespace === metadata.namespace &&
      labels.every(([name, value]) => each.metadata.labels?.[name] === value);
    if (!matches(pod)) continue;
    const others = pods.filter((each) => matches(each) && each.metadata.uid !== pod.metadata.uid);
    const ready = others.filter(isReadyPod).length;
    const { minAvailable = 0 } = spec!;
    if (ready < minAvailable)
      return `${ready} of the others are ready, and the budget ${metadata.name} demands ${minAvailable}`;
  }
  return null;
}
