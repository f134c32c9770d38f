/**
 * Secret rotation in three phases: all members accept the new key, all present it, all drop the old one. A
 * phase starts only when every member has reported the previous one, so no member ever rejects another's key.
 */
import { isUnrestored, rosterOf } from '../databases.ts';
import { dataOf, type Keys, keysIn } from '../keys.ts';
import { secretFor } from './manifests.ts';
import type { NextStep, Observed } from './steps.ts';

export function keyChange(seen: Observed): NextStep {
  const { cluster, secret, newKey } = seen;
  const keys = keysIn(secret);
  const first = {
    stage: 1,
    revision: cluster.spec!.secretRevision,
    shown: newKey,
    accepted: [newKey],
    isOpen: !isUnrestored(cluster),
  };
  if (secret === undefined) return { kind: 'create', object: secretFor(cluster, first) };
  if (keys === undefined) return { kind: 'delete', object: secret };
  const change = nextStage(seen, keys);
  if (change === null) return null;
  const object = { ...secret, data: dataOf({ ...keys, ...change, stage: keys.stage + 1 }) };
  const event = { reason: 'SecretRotated', message: `all members show the key of revision ${keys.revision}` };
  return { kind: 'replace', part: 'spec', object, event: change.accepted?.length === 1 ? event : undefined };
}

function nextStage(seen: Observed, keys: Keys): Partial<Keys> | null {
  const { secretRevision: revision } = seen.cluster.spec!;
  const newest = keys.accepted.at(-1)!;
  if (!keys.isOpen && !isUnrestored(seen.cluster)) return { isOpen: true };
  if (!isKnownToAll(seen, keys)) return null;
  if (keys.shown !== newest) return { shown: newest };
  if (keys.accepted.length > 1) return { accepted: [newest] };
  return revision === keys.revision ? null : { revision, accepted: [newest, seen.newKey] };
}

function isKnownToAll({ cluster, members }: Observed, { stage }: Keys): boolean {
  return rosterOf(cluster).every((name) =>
    members.some((each) => each.name === name && each.stage === stage),
  );
}

/** Whether every member has exactly the desired keys. */
export function areKeysSettled(seen: Observed): boolean {
  const keys = keysIn(seen.secret);
  return keys !== undefined && isKnownToAll(seen, keys) && nextStage(seen, keys) === null;
}
