/** What the protocol rules see of one process: its state before the turn, and the message that it handles. */
import type { NodeId, ObservedCluster } from '../../../../src/index.ts';
import type { RaftConfig } from '../../consensus/config.ts';
import type { MemberState, RaftGroup } from '../../consensus/group.ts';
import type { Message } from '../../messages.ts';

/** A node's clock measures an interval to within these factors of virtual time. */
export const SLOW_CLOCK = 0.98;
export const FAST_CLOCK = 1.02;

export class Turn {
  readonly cluster: ObservedCluster<unknown>;
  readonly config: RaftConfig;
  readonly id: NodeId;
  readonly group: RaftGroup;
  before: MemberState;
  from: NodeId = '';
  /** Null in the turn of a timer or a disk completion. */
  message: Message | null = null;

  constructor(cluster: ObservedCluster<unknown>, config: RaftConfig, recovered: MemberState) {
    this.cluster = cluster;
    this.config = config;
    this.id = recovered.id;
    this.group = recovered.group;
    this.before = recovered;
  }

  /** Whether the log holds an entry of this term at this index. */
  hasEntry(index: number, term: number): boolean {
    const { log } = this.group;
    return log.has(index) && log.termAt(index) === term;
  }

  /** `deed` continues a sentence that starts with the node's id. */
  fail(invariant: string, deed: string): void {
    this.cluster.fail({ invariant, message: `${this.id} ${deed}` });
  }
}
