/** The desired membership of a database. A change is recorded in the status first, then carried out. */
import { majorityOf } from '../../../src/index.ts';
import { rosterOf } from '../databases.ts';
import { type Member, memberName, slotOf, votersOf } from '../members.ts';
import { type NextStep, type Observed, statusUpdate } from './steps.ts';

/** Whether a majority of `voters` is ready. They default to the current voters. */
export function isMajorityReady(members: readonly Member[], voters = votersOf(members)): boolean {
  const ready = members.filter(({ name, isReady }) => isReady && voters.includes(name));
  return ready.length >= majorityOf(voters.length);
}

/** Until the database has bootstrapped, it keeps its bootstrap voters even if the spec has changed. */
export function rosterChange(seen: Observed): NextStep {
  const { spec, status = {} } = seen.cluster;
  const { isFounded, members = [] } = status;
  if (isFounded !== true) return null;
  if (members.length > spec!.size) return scaleDown(seen, members);
  return (members.length < spec!.size ? scaleUp(seen, members) : null) ?? replaceDead(seen, members);
}

/** Removes an unready member if there is one, otherwise the newest. */
function scaleDown(seen: Observed, desired: readonly string[]): NextStep {
  const unready = desired.findLast(
    (each) => !seen.members.some(({ name, isReady }) => name === each && isReady),
  );
  return without(seen, unready ?? desired.at(-1)!);
}

/** An address slot is free only once its pod is gone, which cannot be confirmed on a lost node. */
function scaleUp({ cluster, members, slots }: Observed, desired: readonly string[]): NextStep {
  const taken = [...rosterOf(cluster), ...members.map(({ name }) => name)].map((name) => slotOf(name, slots));
  const ordinals = Array.from({ length: slots }, (_, i) => cluster.status!.nextOrdinal! + i);
  const ordinal = ordinals.find((each) => !taken.includes(each % slots));
  if (ordinal === undefined) return null;
  return statusUpdate(cluster, {
    members: [...desired, memberName(cluster.metadata.name, ordinal)],
    nextOrdinal: ordinal + 1,
  });
}

/**
 * Replaces dead members one at a time. Skips those failing on a new version, as a replacement would fail too.
 */
function replaceDead(seen: Observed, desired: readonly string[]): NextStep {
  const { cluster, members, unhealthyMs } = seen;
  const { replaceAfterSeconds } = cluster.spec!;
  if (rosterOf(cluster).length > desired.length || !isMajorityReady(members)) return null;
  const dead = members.find(
    ({ name, version, isFailing }) =>
      desired.includes(name) &&
      (unhealthyMs.get(name) ?? 0) >= 1000 * replaceAfterSeconds &&
      (!isFailing || version === cluster.status!.version),
  );
  if (dead === undefined) return null;
  const message = `${dead.name} has not been ready for ${replaceAfterSeconds} s, and is replaced`;
  return { ...without(seen, dead.name), event: { reason: 'MemberDead', message, isWarning: true } };
}

function without({ cluster }: Observed, member: string): NonNullable<NextStep> {
  const { members = [], leaving = [] } = cluster.status!;
  return statusUpdate(cluster, {
    members: members.filter((each) => each !== member),
    leaving: [...leaving, member],
  });
}
