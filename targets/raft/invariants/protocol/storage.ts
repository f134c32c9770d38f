/** The order of a node's indexes, the pace of applying, and how much of its log it retains. */
import type { RunningNode } from '../../../../src/index.ts';
import type { MemberState } from '../../consensus/group.ts';
import type { Turn } from './turn.ts';

/** The WAL is dropped in steps of a few hundred records, each at a snapshot. */
const WAL_SLACK_ENTRIES = 1024;
/** No workload writes a larger command. */
const ENTRY_BYTES_MAX = 16 << 20;
const SEGMENT = /^log-(\d+)/;

export class StorageRules {
  readonly #turn: Turn;
  /** The newest WAL segment when the log ended at `index`, and how many snapshots have left it far behind. */
  #walMark = { segment: 0, index: 0, snapshots: 0 };

  constructor(turn: Turn) {
    this.#turn = turn;
  }

  afterTurn(after: MemberState): void {
    const { before, group } = this.#turn;
    const { snapshotIndex, commitIndex, lastIndex, appliedIndex } = after;
    const applied = appliedIndex ?? commitIndex;
    const isOrdered =
      group.log.baseIndex <= snapshotIndex &&
      snapshotIndex <= applied &&
      applied <= commitIndex &&
      Math.max(commitIndex, after.matchIndex, after.durableIndex) <= lastIndex;
    if (!isOrdered) this.#fail(`has its indexes out of order: ${JSON.stringify(group.status())}`);
    else if (commitIndex < before.commitIndex || snapshotIndex < before.snapshotIndex)
      this.#fail('moved its commit index or its snapshot back');
    else if (commitIndex > 0 && !after.isBootstrapped)
      this.#fail('has committed entries but is not bootstrapped');
    else if (lastIndex < before.lastIndex && this.#turn.message?.kind !== 'append' && !before.isInstalling)
      this.#fail(`lost the entries after ${lastIndex}`);
    else if (appliedIndex !== null && before.appliedIndex !== null)
      this.#checkApplied(appliedIndex - before.appliedIndex, after);
  }

  #checkApplied(count: number, { commitIndex }: MemberState): void {
    const { before, config } = this.#turn;
    const isIdle = before.appliedIndex === before.commitIndex;
    const due = isIdle ? Math.min(commitIndex - before.commitIndex, config.applyEntries) : 0;
    if (count < due || count > Math.ceil(config.applyEntries))
      this.#fail(`applied ${count} entries in one turn`);
  }

  /** `slowestAck` is the least that a follower may have acknowledged; infinite unless this node leads. */
  onSnapshotTaken(node: RunningNode<unknown>, after: MemberState, slowestAck: number): void {
    const { config, group, before } = this.#turn;
    const { baseIndex } = group.log;
    const trailing = after.snapshotIndex - config.trailingEntries;
    const lagging = Math.max(slowestAck, after.snapshotIndex - config.laggingEntries);
    if (baseIndex < Math.min(trailing, lagging))
      this.#fail(`retains the entries after ${baseIndex} beside a snapshot at ${after.snapshotIndex}`);
    else if (baseIndex > Math.max(before.baseIndex, trailing) && !this.#isNearByteLimit())
      this.#fail(`kept only the entries after ${baseIndex} beside a snapshot at ${after.snapshotIndex}`);
    this.#checkWal(node, after);
  }

  /** Whether one more entry might have exceeded `trailingBytes`. */
  #isNearByteLimit(): boolean {
    const { config, group } = this.#turn;
    let bytes = ENTRY_BYTES_MAX;
    for (let index = group.log.baseIndex + 1; index <= group.log.lastIndex; index++)
      bytes += group.log.at(index).data.length;
    return bytes > config.trailingBytes;
  }

  #checkWal(node: RunningNode<unknown>, { snapshotIndex, lastIndex }: MemberState): void {
    const mark = this.#walMark;
    if (!this.#turn.cluster.isFaultFree || snapshotIndex < mark.index + WAL_SLACK_ENTRIES) return;
    if (mark.segment > 0 && ++mark.snapshots < 2) return;
    const segments = [...node.files().keys()].flatMap((name) => SEGMENT.exec(name)?.[1] ?? []).map(Number);
    if (Math.min(...segments) < mark.segment)
      this.#fail(
        `still has WAL segments from before entry ${mark.index}, with a snapshot at ${snapshotIndex}`,
      );
    this.#walMark = { segment: Math.max(...segments), index: lastIndex, snapshots: 0 };
  }

  #fail(deed: string): void {
    this.#turn.fail('log-bounds', deed);
  }
}
