/** Liveness: a healed group elects a leader, finishes its membership change, and catches up. */
import { majorityOf, type NodeId } from '../../../src/index.ts';
import type { RaftGroup } from '../consensus/group.ts';
import type { GroupView } from './group-view.ts';

export class Convergence {
  readonly #view: GroupView;
  readonly #digestOf: (id: NodeId) => number | undefined;
  /** The end of the leader's log at the first poll. The log may never stop growing. */
  #goal = { term: -1, index: 0 };

  constructor(view: GroupView, digestOf: (id: NodeId) => number | undefined) {
    this.#view = view;
    this.#digestOf = digestOf;
  }

  check(): void {
    const running = this.#view.nodes.filter((id) => this.#view.member(id) !== undefined);
    const leader = running.find((id) => this.#view.member(id)!.isLeader);
    if (leader !== undefined) this.#checkFollowers(leader, this.#view.member(leader)!);
    // Without a majority, the nodes that are down are the finding.
    else if (running.length >= majorityOf(this.#view.nodes.length))
      this.#fail('no leader has been elected, although a majority is running', running);
  }

  #checkFollowers(id: NodeId, leader: RaftGroup): void {
    if (this.#goal.term !== leader.currentTerm)
      this.#goal = { term: leader.currentTerm, index: leader.log.lastIndex };
    const { voters, learners } = leader.membership;
    const members = [...voters, ...learners].filter((each) => this.#view.member(each) !== undefined);
    const appliedOn = (each: NodeId) => this.#view.member(each)!.inspect().appliedIndex ?? 0;
    const behind = members.find((each) => appliedOn(each) < this.#goal.index);
    if (behind !== undefined)
      this.#fail(
        `${behind} has applied the log only up to index ${appliedOn(behind)}, ` +
          `but that of the leader ${id} reaches index ${this.#goal.index}`,
        [behind, id],
      );
    else if (leader.stableMembers() === null)
      this.#fail(`the leader ${id} has not finished a membership change`, [id]);
    else this.#checkDigests(members.filter((each) => appliedOn(each) === appliedOn(members[0]!)));
  }

  #checkDigests([first, ...others]: readonly NodeId[]): void {
    const expected = first === undefined ? undefined : this.#digestOf(first);
    const other = others.find((each) => this.#digestOf(each) !== expected);
    if (other === undefined) return;
    const message = `${first} and ${other} have applied the log up to the same index, but their state machines differ`;
    this.#view.fail({ invariant: 'replica-agreement', message, nodes: [first!, other] });
  }

  #fail(message: string, nodes: readonly NodeId[]): void {
    this.#view.fail({ invariant: 'replica-convergence', message, nodes });
  }
}
