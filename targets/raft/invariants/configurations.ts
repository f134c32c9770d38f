/** Each member uses the latest configuration in its log, through truncations, snapshots and restarts. */
import { Reader } from '../../../src/index.ts';
import { ENTRY } from '../consensus/entry.ts';
import type { MemberState } from '../consensus/group.ts';
import { type Members, readMembers } from '../consensus/members.ts';
import type { GroupView } from './group-view.ts';

export class Configurations {
  readonly #view: GroupView;
  /** The committed changes, oldest first. */
  readonly #committed: { readonly index: number; readonly members: Members }[] = [];
  /** The configuration before the first change, as the first member reported it. */
  #initial: Members | undefined;
  #commitIndex = 0;

  constructor(view: GroupView) {
    this.#view = view;
  }

  /** `before` is null in the turn that ends recovery. */
  afterTurn(member: MemberState, before: MemberState | null): void {
    if (member.commitIndex > this.#commitIndex) this.#onCommit(member);
    const mayHaveChanged =
      before === null ||
      member.members !== before.members ||
      member.term !== before.term ||
      member.snapshotIndex !== before.snapshotIndex ||
      // An append may have overwritten an uncommitted configuration.
      (before.membersIndex > before.commitIndex && !member.isLeader);
    if (mayHaveChanged) this.#check(member);
  }

  #onCommit({ commitIndex, membersIndex, group: { log } }: MemberState): void {
    const last = Math.min(commitIndex, membersIndex, log.lastIndex);
    for (let index = Math.max(this.#commitIndex, log.baseIndex) + 1; index <= last; index++) {
      const { kind, data } = log.at(index);
      if (kind === ENTRY.members) this.#committed.push({ index, members: readMembers(new Reader(data)) });
    }
    this.#commitIndex = commitIndex;
  }

  #check({ id, members, membersIndex, commitIndex, group: { log } }: MemberState): void {
    // A node that joins later may start without any configuration.
    if (membersIndex === 0 && members.voters.length === 0) return;
    this.#initial ??= members;
    let index = log.lastIndex;
    const floor = Math.max(commitIndex, log.baseIndex);
    while (index > floor && log.at(index).kind !== ENTRY.members) index--;
    const latest =
      index > floor
        ? readMembers(new Reader(log.at(index).data))
        : (this.#committed.findLast((each) => each.index <= floor)?.members ?? this.#initial);
    if (members === latest || format(members) === format(latest)) return;
    const message = `${id} uses the configuration (${format(members)}), but the latest one in its log is (${format(latest)})`;
    this.#view.fail({ invariant: 'membership', message });
  }
}

function format({ voters, outgoing, learners }: Members): string {
  const roles = Object.entries({ voters, 'outgoing voters': outgoing, learners });
  return roles.flatMap(([role, ids]) => (ids.length > 0 ? `${role} ${ids.join(' ')}` : [])).join(', ');
}
