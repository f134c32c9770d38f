/** A point-in-time snapshot of a cluster, as returned by `observe`. */
import type { Mismatch } from '../../src/index.ts';
import { inWords, unequal } from '../lib/mismatch.ts';
import { counted } from '../lib/wording.ts';

/** A member's name, version and readiness. */
export type SeenMember = readonly [member: string, version: string, isReady: boolean];

export interface Observation {
  readonly wanted: { readonly size: number; readonly version: string };
  /** Incremented on each change of the desired state. */
  readonly generation: number;
  /**
   * The operator's status: whether that generation is fully reconciled, or reconciled except for the version.
   */
  readonly said: { readonly isReady: boolean; readonly generation: number; readonly rolledBackTo?: string };
  readonly members: readonly SeenMember[];
  /** Members that have a data volume. */
  readonly volumes: readonly string[];
  readonly migrations?: readonly (readonly [version: number, isComplete: boolean])[];
}

/** A version with this suffix fails to start and must be rolled back. */
export const BROKEN = '-broken';

/** Whether the operator reports that it has finished reconciling. */
export function claimsDone({ said: status, generation }: Observation): boolean {
  return (status.isReady || status.rolledBackTo !== undefined) && status.generation === generation;
}

/** Undefined if the value is not an observation. */
export function observationOf(value: unknown): Observation | undefined {
  const { wanted, said: status, members, volumes, migrations = [] } = (value ?? {}) as Partial<Observation>;
  const isOne =
    typeof wanted?.size === 'number' &&
    typeof status?.isReady === 'boolean' &&
    Array.isArray(members) &&
    members.every((member) => Array.isArray(member)) &&
    Array.isArray(volumes) &&
    Array.isArray(migrations) &&
    migrations.every(Array.isArray);
  return isOne ? (value as Observation) : undefined;
}

/** Describes the first deviation from the desired state; undefined if there is none. */
export function gapOf(seen: Observation): string | undefined {
  const { wanted, members, volumes, migrations = [] } = seen;
  const other = memberGapOf(seen);
  if (other !== undefined) return other;
  const unready = members.find(([, , isReady]) => !isReady);
  if (unready !== undefined) return `${unready[0]} is not ready`;
  if (volumes.length !== wanted.size)
    return `the cluster has ${counted(volumes.length, 'volume')} for ${counted(wanted.size, 'member')}`;
  const open = migrations.find(([, isComplete]) => !isComplete);
  if (open !== undefined) return `the migration to version ${open[0]} is not complete`;
  if (!claimsDone(seen)) return 'the status does not report the cluster as reconciled';
  return undefined;
}

/** Describes a false claim in the operator's status; undefined if there is none. */
export function falseClaimOf(seen: Observation): string | undefined {
  if (!claimsDone(seen)) return undefined;
  const { wanted, said: status } = seen;
  if (status.rolledBackTo === wanted.version)
    return `version ${wanted.version} is reported both as rolled back and as running`;
  const gap = memberGapOf(seen);
  return gap === undefined ? undefined : `the cluster is reported as reconciled, but ${gap}`;
}

/** The version that every member must run. */
function dueVersion({ wanted, said: status }: Observation): string {
  return (String(wanted.version).endsWith(BROKEN) && status.rolledBackTo) || wanted.version;
}

/** Every deviation from the desired state, because the first one may be the least telling. */
export function gapMismatch(seen: Observation): Mismatch {
  const { wanted, members, volumes, migrations = [] } = seen;
  const due = dueVersion(seen);
  // Until the operator reports its rollback, the version to return to is not known.
  const isRollbackDue = String(due).endsWith(BROKEN) && !claimsDone(seen);
  const facts: (readonly [name: string, expected: unknown, observed: unknown])[] = [
    ['members', wanted.size, members.length],
    ['ready', wanted.size, members.filter(([, , isReady]) => isReady).length],
    [
      `at version ${due}`,
      isRollbackDue ? 0 : wanted.size,
      members.filter(([, version]) => version === due).length,
    ],
    ['volumes', wanted.size, volumes.length],
    ['listed twice', 0, members.length - new Set(members.map(([member]) => member)).size],
    ['incomplete migrations', 0, migrations.filter(([, isComplete]) => !isComplete).length],
    ['reported as reconciled', true, claimsDone(seen)],
  ];
  const shown = facts.filter(([, expected, observed], i) => i === 0 || expected !== observed);
  const side = (column: 1 | 2): object => Object.fromEntries(shown.map((fact) => [fact[0], fact[column]]));
  return unequal('the state of the cluster', side(1), side(2));
}

export function falseClaimMismatch(seen: Observation): Mismatch {
  const { wanted, said: status } = seen;
  if (status.rolledBackTo !== wanted.version)
    return { ...gapMismatch(seen), subject: 'the cluster that is reported as reconciled' };
  return inWords(
    'the target of the rollback',
    `a version other than ${wanted.version}`,
    `version ${wanted.version}`,
  );
}

/** The part of `gapOf` that covers membership and versions. */
function memberGapOf(seen: Observation): string | undefined {
  const { wanted, members } = seen;
  if (new Set(members.map(([member]) => member)).size < members.length) return 'a member is listed twice';
  if (members.length !== wanted.size)
    return `the cluster has ${counted(members.length, 'member')} instead of ${wanted.size}`;
  const due = dueVersion(seen);
  const old = members.find(([, version]) => version !== due);
  return old === undefined ? undefined : `${old[0]} has version ${old[1]} instead of ${due}`;
}
