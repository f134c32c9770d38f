/**
 * Database members, as their pods describe them. Names are never reused: a member that came back under an old
 * name with an empty volume would learn from the log that it is a voter, possibly the only one. Addresses are
 * reused: there is a fixed number of address slots (`slots`), and a member's ordinal selects its slot.
 */
import { isTerminating, type KubeObject } from './api/objects.ts';
import { type Condition, DOMAIN } from './databases.ts';

/** The type of the pod condition whose message is a `Report`. */
const REPORT = `${DOMAIN}/report`;
const CLAIM_PREFIX = 'data-';
/** Waiting reasons that mean a container is not going to start. */
const FAILURES: readonly string[] = [
  'CrashLoopBackOff',
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
];

export type PodStatus = {
  readonly phase?: 'Pending' | 'Running' | 'Failed' | 'Succeeded';
  readonly conditions?: readonly Condition[];
  readonly containerStatuses?: readonly {
    readonly state?: { readonly waiting?: { readonly reason: string } };
  }[];
};

/** The container's arguments are the member's name followed by the bootstrap voters. */
export type Pod = KubeObject<
  {
    readonly nodeName?: string;
    readonly containers?: readonly { readonly image?: string; readonly args?: readonly string[] }[];
  },
  PodStatus
>;

/** A member's self-reported state. Only the leader reports a term and voters; the others report term 0. */
export interface Report {
  /** The stage of the keys that it has loaded. */
  readonly stage: number;
  readonly term: number;
  readonly voters: readonly string[];
}

export interface Member extends Report {
  readonly name: string;
  readonly founders: readonly string[];
  readonly pod: Pod;
  readonly version: string;
  readonly isTerminating: boolean;
  readonly isReady: boolean;
  /** Its program has started. */
  readonly hasReported: boolean;
  /** Its program fails to start. */
  readonly isFailing: boolean;
}

export function memberOf(pod: Pod): Member {
  const { image = '', args: [name = '', ...founders] = [] } = pod.spec?.containers?.[0] ?? {};
  const report = pod.status?.conditions?.find(({ type }) => type === REPORT)?.message;
  const [stage = '0', term = '0', ...voters] = report?.split(' ') ?? [];
  const waiting = pod.status?.containerStatuses?.[0]?.state?.waiting;
  return {
    name,
    founders,
    pod,
    version: image.slice(image.lastIndexOf(':') + 1),
    isTerminating: isTerminating(pod),
    isReady: isReadyPod(pod),
    hasReported: report !== undefined,
    isFailing: FAILURES.includes(waiting?.reason ?? ''),
    stage: Number(stage),
    term: Number(term),
    voters,
  };
}

export function isReadyPod(pod: Pod): boolean {
  return (
    !isTerminating(pod) && pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True'
  );
}

export function reportCondition({ stage, term, voters }: Report): Condition {
  const reason = term > 0 ? 'Leader' : 'Follower';
  return { type: REPORT, status: 'True', reason, message: [stage, term, ...voters].join(' ') };
}

/** The member that reports being leader in the highest term. */
export function leaderOf(members: readonly Member[]): Member | undefined {
  let leader: Member | undefined;
  for (const member of members) if (member.term > (leader?.term ?? 0)) leader = member;
  return leader;
}

/** Empty if no leader has reported. */
export function votersOf(members: readonly Member[]): readonly string[] {
  return leaderOf(members)?.voters ?? [];
}

export function memberName(database: string, ordinal: number): string {
  return `${database}-${ordinal}`;
}

export function memberNames(database: string, size: number): string[] {
  return Array.from({ length: size }, (_, ordinal) => memberName(database, ordinal));
}

export function isMemberName(name: string): boolean {
  return /-\d+$/.test(name);
}

export function databaseOfMember(member: string): string {
  return member.slice(0, member.lastIndexOf('-'));
}

/** The member's address slot, out of `slots`. */
export function slotOf(member: string, slots: number): number {
  return Number(member.slice(member.lastIndexOf('-') + 1)) % slots;
}

export function claimName(member: string): string {
  return CLAIM_PREFIX + member;
}

export function memberOfClaim({ metadata }: KubeObject): string {
  return metadata.name.slice(CLAIM_PREFIX.length);
}
