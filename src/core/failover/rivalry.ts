/**
 * Finds the periods in which two nodes claimed to lead, and both acknowledged updates. A claim alone shows
 * little, because an isolated leader of a correct system keeps its role for a while, but commits nothing.
 */
import type { History } from '../history/history.ts';
import { recipientOf } from '../history/recipient.ts';
import type { NodeId } from '../node.ts';
import { NS_PER_MS } from '../time.ts';
import { moment } from '../wording.ts';
import { isAcknowledgedUpdate, type LedRun } from './failovers.ts';
import type { LeaderPeriod } from './leadership.ts';

export type Claim = Omit<LeaderPeriod, 'group'> & { readonly group?: string | undefined };

export interface Rivalry {
  /** The node with the earlier claim comes first. */
  readonly nodes: readonly [NodeId, NodeId];
  /** How many updates each node has received and acknowledged while both claims lasted. */
  readonly updateCounts: readonly [number, number];
  /** The start of the later claim, and the last of those acknowledgements. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Neither claim has ended. */
  readonly isOpen: boolean;
}

export interface ReportedRivalry extends Rivalry {
  /** Repeats the run with a longer recovery period. */
  readonly command: string;
  /** The further nodes that were one of two such leaders at some time. */
  readonly otherNodes?: readonly NodeId[];
}

/** A cluster that has several leaders before its first fault has shards, and those leaders are no rivals. */
export function rivalriesAfterFault({ leaderships, faults: [fault], history }: LedRun): Rivalry[] {
  if (fault === undefined) return [];
  const first = leaderships.filter(
    ({ fromMs, untilMs }) => fromMs <= fault.atMs && fault.atMs <= (untilMs ?? Infinity),
  );
  return first.length > 1 ? [] : rivalriesOf(leaderships, history);
}

/** `leaderships` are in the order of their starts. The rivalry with the most updates comes first. */
export function rivalriesOf(leaderships: readonly Claim[], history: History): Rivalry[] {
  const total = ({ updateCounts }: Rivalry): number => updateCounts[0] + updateCounts[1];
  return leaderships
    .flatMap((later, i) => leaderships.slice(0, i).flatMap((each) => rivalryOf(each, later, history) ?? []))
    .sort((a, b) => total(b) - total(a));
}

function rivalryOf(earlier: Claim, later: Claim, history: History): Rivalry | undefined {
  const { fromMs } = later;
  const endMs = Math.min(claimedUntilMs(earlier), claimedUntilMs(later));
  if (earlier.node === later.node || earlier.group !== later.group || endMs <= fromMs) return undefined;
  const nodes = [earlier.node, later.node] as const;
  const updateCounts: [number, number] = [0, 0];
  const msAt = (index: number): number => history.timeNsAt(index) / NS_PER_MS;
  let untilMs = fromMs;
  for (let i = 0; i < history.length && msAt(i) <= endMs; i++) {
    if (!isAcknowledgedUpdate(history, i) || msAt(history.pairOf(i)) < fromMs) continue;
    const side = nodes.indexOf(recipientOf(history, history.pairOf(i))!);
    if (side < 0) continue;
    updateCounts[side]!++;
    untilMs = msAt(i);
  }
  if (updateCounts.includes(0)) return undefined;
  return { nodes, updateCounts, fromMs, untilMs, isOpen: endMs === Infinity };
}

/** After the last poll that saw its claim, a node may have followed, and passed its updates on. */
export function claimedUntilMs({ lastSeenMs, untilMs }: Claim): number {
  return Math.min(lastSeenMs ?? Infinity, untilMs ?? Infinity);
}

export function rivalryText({ nodes, updateCounts, fromMs, untilMs }: Rivalry): string {
  const [from, until] = [fromMs, untilMs].map(moment);
  return (
    `the nodes ${nodes.join(' and ')} both claimed to lead, at least from ${from} to ${until}, and both ` +
    `acknowledged updates in that time (${updateCounts[0]} on ${nodes[0]}, ${updateCounts[1]} on ${nodes[1]})`
  );
}

export function unsettledText({ nodes, command }: ReportedRivalry): string {
  return (
    `the run ended before ${nodes.join(' or ')} had stepped down, so an update that its last reads lack may ` +
    `still survive; to see which updates are lost in the end, run: ${command}`
  );
}

export function reportedRivalryText(rivalry: ReportedRivalry): string {
  const { isOpen, otherNodes = [] } = rivalry;
  return [
    rivalryText(rivalry),
    ...otherNodes.map((node) => `${node} also acknowledged updates beside another leader`),
    ...(isOpen ? [unsettledText(rivalry)] : []),
  ].join('; ');
}
