/** A database as the `rollout` workload observes it: its spec, its actual state and its reported status. */
import { type KubeObject, ofKind } from '../api/objects.ts';
import { type DatabaseCluster, databaseOf, KIND, type Migration, rosterOf } from '../databases.ts';
import { memberOf, memberOfClaim, type Pod } from '../members.ts';

export const OBSERVED_KINDS: readonly string[] = [KIND.cluster, KIND.pod, KIND.claim, KIND.migration];

export function observed(database: string, all: readonly KubeObject[]): object | null {
  const objects = all.filter((object) => databaseOf(object) === database);
  const [cluster] = ofKind<DatabaseCluster>(objects, KIND.cluster);
  if (cluster === undefined) return null;
  const { spec, status = {}, metadata } = cluster;
  const [ready] = status.conditions ?? [];
  return {
    wanted: { size: spec!.size, version: spec!.version },
    generation: metadata.generation,
    said: {
      isReady: ready?.status === 'True',
      generation: ready?.observedGeneration ?? 0,
      ...(ready?.reason === 'RolledBack' && { rolledBackTo: status.version }),
    },
    // A removed member whose pod is still terminating is omitted here, but its volume is still listed.
    members: ofKind<Pod>(objects, KIND.pod)
      .map(memberOf)
      .filter(({ name, isTerminating }) => !isTerminating || rosterOf(cluster).includes(name))
      .map(({ name, version, isReady }) => [name, version, isReady]),
    volumes: ofKind(objects, KIND.claim).map(memberOfClaim),
    migrations: ofKind<Migration>(objects, KIND.migration).map((each) => [
      each.spec!.version,
      each.status?.phase === 'Complete',
    ]),
  };
}
