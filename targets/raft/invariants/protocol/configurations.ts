/** Membership: which configuration may follow which, and that each node uses the latest one in its log. */
import { type NodeId, Reader } from '../../../../src/index.ts';
import { readChange, readOutcome } from '../../admin.ts';
import { ENTRY } from '../../consensus/entry.ts';
import type { MemberState } from '../../consensus/group.ts';
import { allMembers, isJoint, type Members, readMembers } from '../../consensus/members.ts';
import type { Reply, Request } from '../../messages.ts';
import type { LeaderRules } from './leader.ts';
import type { Turn } from './turn.ts';

/** One instance serves the whole group. */
export class Configurations {
  /** The committed ones, oldest first. */
  readonly #committed: { readonly index: number; readonly members: Members }[];
  #commitIndex = 0;
  /** By session, the latest request to join or leave. */
  readonly #requests = new Map<string, Request>();

  constructor(voters: readonly NodeId[]) {
    this.#committed = [{ index: 0, members: { voters, outgoing: [], learners: [] } }];
  }

  /** The highest commit index of any node. */
  get commitIndex(): number {
    return this.#commitIndex;
  }

  onCommit({ commitIndex, membersIndex, group: { log } }: MemberState): void {
    const last = Math.min(commitIndex, membersIndex, log.lastIndex);
    for (let index = Math.max(this.#commitIndex, log.baseIndex) + 1; index <= last; index++) {
      const { kind, data } = log.at(index);
      if (kind === ENTRY.members) this.#committed.push({ index, members: readMembers(new Reader(data)) });
    }
    this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
  }

  checkLatest(turn: Turn, { members, commitIndex, group: { log } }: MemberState): void {
    let index = log.lastIndex;
    const floor = Math.max(commitIndex, log.baseIndex);
    while (index > floor && log.at(index).kind !== ENTRY.members) index--;
    const latest =
      index > floor
        ? readMembers(new Reader(log.at(index).data))
        : this.#committed.findLast((each) => each.index <= floor)!.members;
    if (!isSame(members, latest))
      turn.fail('membership', `uses the configuration ${format(members)} instead of ${format(latest)}`);
  }

  /** The leader has appended a configuration in this turn. */
  onProposed(turn: Turn, leader: LeaderRules, after: MemberState): void {
    const { members: old, membersIndex } = turn.before;
    const { members, commitIndex } = after;
    const change = `changed the configuration from ${format(old)} to ${format(members)}`;
    const promoted = members.voters.find((node) => !old.voters.includes(node));
    if (commitIndex < Math.max(membersIndex, leader.firstIndex))
      turn.fail('membership', `${change} before committing the former and an entry of its own term`);
    else if (!isSuccessor(old, members)) turn.fail('membership', change);
    else if (promoted !== undefined) {
      const { acked } = leader.peer(promoted);
      if (acked === 0 || acked < commitIndex - turn.config.batchEntries)
        turn.fail('membership', `${change} before ${promoted} had caught up`);
    }
  }

  onRequest(request: Request): void {
    if (request.sequence >= (this.#requests.get(request.session)?.sequence ?? 0))
      this.#requests.set(request.session, request);
  }

  onReply(turn: Turn, { session, sequence, status, body }: Reply): void {
    const request = this.#requests.size === 0 ? undefined : this.#requests.get(session);
    if (request?.sequence !== sequence || status !== 'ok') return;
    const { node, since } = readChange(request.body);
    const { members, membersIndex, commitIndex } = turn.group.inspect();
    const isSettled = membersIndex <= commitIndex && !isJoint(members);
    const outcome = readOutcome(body);
    const isTrue = {
      done: isSettled && (request.f === 'join' ? members.voters.includes(node) : !isMember(members, node)),
      outdated: since !== membersIndex,
      impossible:
        !turn.group.isAllowedMember(node) || (request.f === 'leave' && members.voters.join() === node),
    }[outcome];
    if (!isTrue)
      turn.fail('membership', `answered ${request.f} ${node} with ${outcome} in ${format(members)}`);
  }
}

/** Voters change only by way of a joint configuration, and nobody is both a voter and a learner. */
function isSuccessor(old: Members, next: Members): boolean {
  const listed = [...next.voters, ...next.learners];
  if (next.voters.length === 0 || new Set(listed).size < listed.length) return false;
  if (isJoint(old)) return isSame(next, { ...old, outgoing: [] });
  const changed = new Set(
    [...allMembers(old), ...listed].filter((node) => roleOf(old, node) !== roleOf(next, node)),
  );
  if (changed.size > 1 || next.voters.some((node) => !isMember(old, node))) return false;
  return (isJoint(next) ? next.outgoing : next.voters).join() === old.voters.join();
}

function roleOf({ voters, learners }: Members, node: NodeId): string {
  return voters.includes(node) ? 'voter' : learners.includes(node) ? 'learner' : 'none';
}

function isMember(members: Members, node: NodeId): boolean {
  return allMembers(members).includes(node);
}

function isSame(a: Members, b: Members): boolean {
  return (
    isSameList(a.voters, b.voters) && isSameList(a.outgoing, b.outgoing) && isSameList(a.learners, b.learners)
  );
}

function isSameList(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((node, i) => node === b[i]);
}

function format({ voters, outgoing, learners }: Members): string {
  return `[${voters}/${outgoing}/${learners}]`;
}
