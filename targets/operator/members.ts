/**
 * Members of a database, and what their pods say of them. No name is given twice: who came back under an old
 * one with an empty volume would read in the log that he is a voter, perhaps the only one. Addresses are used
 * again: there are so many *places*, and a member's number says which one it has.
 */
import { isGoing, type KubeObject } from './api/objects.ts';
import { type Condition, DOMAIN } from './databases.ts';

/** The condition of a pod whose message is a `Report`. */
const REPORT = `${DOMAIN}/report`;
const CLAIM_PREFIX = 'data-';
/** Why a container waits that is not going to run. */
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

/** The arguments of its container are the member, and the founders. */
export type Pod = KubeObject<
  {
    readonly nodeName?: string;
    readonly containers?: readonly { readonly image?: string; readonly args?: readonly string[] }[];
  },
  PodStatus
>;

/** What a member says of itself. Only who leads speaks for the database: the others have no term. */
export interface Report {
  /** Of the keys that it has. */
  readonly stage: number;
  readonly term: number;
  readonly voters: readonly string[];
}

export interface Member extends Report {
  readonly name: string;
  readonly founders: readonly string[];
  readonly pod: Pod;
  readonly version: string;
  readonly isGoing: boolean;
  readonly isReady: boolean;
  /** Its program has begun. */
  readonly hasReported: boolean;
  /** Its program does not start. */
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
    isGoing: isGoing(pod),
    isReady: isReadyPod(pod),
    hasReported: report !== undefined,
    isFailing: FAILURES.includes(waiting?.reason ?? ''),
    stage: Number(stage),
    term: Number(term),
    voters,
  };
}

export function isReadyPod(pod: Pod): boolean {
  return !isGoing(pod) && pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

export function reportCondition({ stage, term, voters }: Report): Condition {
  const reason = term > 0 ? 'Leader' : 'Follower';
  return { type: REPORT, status: 'True', reason, message: [stage, term, ...voters].join(' ') };
}

/** The latest one that has said so. */
export function leaderOf(members: readonly Member[]): Member | undefined {
  let leader: Member | undefined;
  for (const member of members) if (member.term > (leader?.term ?? 0)) leader = member;
  return leader;
}

/** Empty where no leader has told. */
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

/** Which of so many places it has. */
export function placeOf(member: string, places: number): number {
  return Number(member.slice(member.lastIndexOf('-') + 1)) % places;
}

export function claimName(member: string): string {
  return CLAIM_PREFIX + member;
}

export function memberOfClaim({ metadata }: KubeObject): string {
  return metadata.name.slice(CLAIM_PREFIX.length);
}
