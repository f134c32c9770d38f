/** Selects the next backup step: run a requested backup, create a scheduled one, or prune an old one. */
import { isTerminating, revisionOf } from '../api/objects.ts';
import { DOMAIN, GROUP, KIND } from '../databases.ts';
import type { NextStep, Observed } from './steps.ts';

const SCHEDULED = `${DOMAIN}/scheduled`;

export function nextBackup(seen: Observed): NextStep {
  const open = seen.backups.filter((each) => each.status?.phase !== 'Complete' && !isTerminating(each));
  if (open.length === 0) return scheduled(seen);
  return open.some(({ metadata }) => seen.busy.has(metadata.uid))
    ? null
    : { kind: 'back-up', object: open[0]! };
}

/**
 * A scheduled backup is named after its period, so it is created once. Age is by resource version, not by
 * clock.
 */
function scheduled({ cluster, backups, nowMs }: Observed): NextStep {
  const { backups: plan } = cluster.spec!;
  if (plan === undefined) return null;
  const { name: database, namespace } = cluster.metadata;
  const name = `${database}-${Math.floor(nowMs / 1000 / plan.everySeconds) * plan.everySeconds}`;
  const own = backups.filter((each) => each.metadata.labels?.[SCHEDULED] === 'true' && !isTerminating(each));
  const old = own.sort((a, b) => revisionOf(b) - revisionOf(a))[plan.keep];
  if (old !== undefined) return { kind: 'delete', object: old };
  if (backups.some(({ metadata }) => metadata.name === name)) return null;
  const metadata = { name, namespace, labels: { [SCHEDULED]: 'true' } };
  return { kind: 'create', object: { apiVersion: GROUP, kind: KIND.backup, metadata, spec: { database } } };
}
