/**
 * Decides what the copies of a write say about a failure. For example, n3 acknowledges a write while it is
 * the only holder, n1 becomes the leader without a copy, and a read at n1 misses the write: that is a
 * `failover`. A finding has only nodes and moments of the recorded run, so each of its claims is observed.
 */
import type { NodeSpan } from '../../views/node-spans.ts';
import type { Evidence } from './evidence.ts';
import { Leaders } from './leaders.ts';
import { noticeTo } from './notice.ts';
import type { ReadPath } from './read-path.ts';
import { sideLossOf } from './side-loss.ts';
import type { StoredCopy } from './stored-copies.ts';
import { overlappingWrite } from './suspects.ts';
import { type Downtime, isByCrash, isHeld, isLoss } from './trail.ts';
import { NEVER, type Transfer } from './transfers.ts';

export type Mechanism =
  /** No node had the write any more. */
  | { readonly kind: 'lost' }
  /** A node that lacked the write became the leader. */
  | { readonly kind: 'failover'; readonly election: NodeSpan }
  /** The leader that had acknowledged the write lost it in a crash, and then began another term. */
  | { readonly kind: 'restarted-leader'; readonly election: NodeSpan }
  /** A node still acted as the leader after this election, and accepted the write or answered the read. */
  | {
      readonly kind: 'former-leader-write' | 'former-leader-read';
      readonly election: NodeSpan;
      readonly node: string;
    }
  /** The same, but the two nodes have declared the same term, so neither is the former leader. */
  | { readonly kind: 'shared-term'; readonly election: NodeSpan; readonly node: string }
  /** A former leader took up its role again beside its successor, and one of the two lacked the write. */
  | {
      readonly kind: 'comeback';
      readonly election: NodeSpan;
      readonly successor: NodeSpan;
      readonly lacking: string;
    }
  /** The read used only nodes that lacked the write, and this one had lost it in a crash. */
  | { readonly kind: 'forgotten'; readonly node: string }
  /** The read used only nodes that lacked the write. */
  | { readonly kind: 'stale' }
  /** Those nodes had never received the write, and a later read without faults lacked it too. */
  | { readonly kind: 'unreplicated' }
  /** The read's node had the write, and then this message brought the older value on its way. */
  | { readonly kind: 'overwritten'; readonly node: string; readonly origin: Transfer }
  /** The read's node had the write in a file, and had restarted since. */
  | { readonly kind: 'not-recovered'; readonly node: string; readonly downtime: Downtime }
  /** The read's node had received the write, and showed it only to a later read. */
  | { readonly kind: 'applied-late'; readonly node: string }
  /** The read's node had received the write, and nothing shows why it did not use the write. */
  | { readonly kind: 'not-applied'; readonly node: string }
  /** The same, and shrinking has shown that the failure needs this overlapping write, but no fault. */
  | { readonly kind: 'concurrent'; readonly node: string; readonly rival: number }
  /** Reads fail only for written keys, and a crash took this write or other data from its nodes. */
  | { readonly kind: 'unreadable' }
  /** The write was reported as failed, and a read returned it. */
  | { readonly kind: 'rejected' }
  /** The write took effect twice. This message brought it on its way again, and the node stored it again. */
  | {
      readonly kind: 'repeated';
      readonly node: string;
      readonly copies: readonly [StoredCopy, StoredCopy];
      readonly origin: Transfer;
    }
  | { readonly kind: 'unknown' };

interface Facts extends Evidence {
  readonly path: ReadPath | undefined;
  readonly leaders: Leaders;
}

export type Finding = Facts & Mechanism;
export type KnownFinding = Exclude<Finding, { readonly kind: 'unknown' }>;

export function findingOf(
  evidence: Evidence,
  path: ReadPath | undefined,
  terms: readonly NodeSpan[],
): Finding {
  const at = Math.min(evidence.at, path?.response.sent ?? NEVER);
  const facts = { ...evidence, at, path, leaders: new Leaders(terms, evidence.trail) };
  return { ...facts, ...(mechanismOf(facts) ?? { kind: 'unknown' }) };
}

function mechanismOf(facts: Facts): Mechanism | undefined {
  switch (facts.suspect.symptom) {
    case 'missing':
      return loss(facts) ?? badRead(facts);
    case 'extra':
      return surplus(facts);
    case 'unreadable':
      return damage(facts);
  }
}

/**
 * Many writes overlap by chance, but each write of a minimal run matters. With a fault, the other write may
 * only provide the timing that the fault needs, so nothing points to a race between the two.
 */
export function inMinimalRunWithoutFaults(finding: KnownFinding): KnownFinding {
  if (finding.kind !== 'not-applied') return finding;
  const rival = overlappingWrite(finding.trail.differences.history, finding.suspect);
  return rival === undefined ? finding : { ...finding, kind: 'concurrent', rival };
}

/** What took the write from the system as a whole. */
function loss(facts: Facts): Mechanism | undefined {
  const { trail, at } = facts;
  const losses = trail.nodes.map((node) => trail.holding(node, at)).filter(isLoss);
  // A node that discards the write may only be following a leader that lacks it.
  if (trail.isGone(at) && losses.every(isByCrash)) return { kind: 'lost' };
  return lackingLeader(facts) ?? (trail.isGone(at) ? { kind: 'lost' } : undefined);
}

function lackingLeader({ trail, leaders, path, exposure, at }: Facts): Mechanism | undefined {
  const { differences } = trail;
  const lacked = ({ node, fromMs }: NodeSpan): boolean => {
    const holding = trail.holding(node, at);
    return isLoss(holding) ? differences.msAt(holding.at) <= fromMs : !isHeld(holding);
  };
  // The leader of a system with shards need not be a replica of this data.
  const isReplica = ({ node }: NodeSpan): boolean =>
    (path?.sources ?? [path?.response.from]).includes(node) ||
    trail.carriers.some(({ to }) => to === node) ||
    (path?.returned?.trail.filesOf(node).length ?? 0) > 0;
  const { sent } = exposure.response;
  const former = leaders.at(sent).find(({ node }) => trail.memoryOf(node).some(({ from }) => from <= sent));
  const election = leaders
    .begunBy(at, path?.sources)
    .find(
      (term) => term.fromMs > (former?.fromMs ?? differences.msAt(sent)) && lacked(term) && isReplica(term),
    );
  if (election === undefined) {
    const rival = former && leaders.rivalOf(former);
    return rival && lacked(rival) && isReplica(rival) ? comeback(leaders, former, rival, rival) : undefined;
  }
  const holding = trail.holding(election.node, at);
  if (election.node === former?.node && isLoss(holding) && isByCrash(holding))
    return { kind: 'restarted-leader', election };
  const resumed = former && comeback(leaders, election, former, election);
  if (resumed !== undefined) return resumed;
  return former === undefined || election.fromMs > differences.msAt(sent)
    ? { kind: 'failover', election }
    : twoLeaders('former-leader-write', former, election);
}

function comeback(
  leaders: Leaders,
  election: NodeSpan,
  successor: NodeSpan,
  lacking: NodeSpan,
): Mechanism | undefined {
  return leaders.isComeback(election, successor)
    ? { kind: 'comeback', election, successor, lacking: lacking.node }
    : undefined;
}

function twoLeaders(
  kind: 'former-leader-write' | 'former-leader-read',
  { node, term }: NodeSpan,
  election: NodeSpan,
): Mechanism {
  return { kind: term !== undefined && term === election.term ? 'shared-term' : kind, election, node };
}

/** Why the nodes that answered the read did not show a write that still existed. */
function badRead(facts: Facts): Mechanism | undefined {
  const { trail, leaders, path, at } = facts;
  if (path?.sources === undefined) return undefined;
  const [source, ...others] = path.sources;
  const own = others.length === 0 ? leaders.at(at).find(({ node }) => node === source) : undefined;
  const election = own && leaders.successorOf(own, at);
  if (election !== undefined)
    return comeback(leaders, election, own!, own!) ?? twoLeaders('former-leader-read', own!, election);
  const node = path.sources.find((each) => isHeld(trail.holding(each, at)));
  if (node === undefined) {
    const crashed = path.sources.find((each) => [trail.holding(each, at)].filter(isLoss).some(isByCrash));
    if (crashed !== undefined) return { kind: 'forgotten', node: crashed };
    const isUnreached = path.sources.every(
      (each) => trail.holding(each, at).state === 'never' && noticeTo(each, facts) === undefined,
    );
    return { kind: isUnreached && path.later?.isHealed && !path.later.hasWrite ? 'unreplicated' : 'stale' };
  }
  const origin = returnOfOldValue(facts, node);
  if (origin !== undefined) return { kind: 'overwritten', node, origin };
  const downtime = trail.downtimesOf(node).findLast(({ until }) => until < at);
  const isUnrecovered =
    downtime !== undefined &&
    isHeld(trail.holding(node, downtime.until)) &&
    isFirstUse(facts, downtime.until);
  if (isUnrecovered) return { kind: 'not-recovered', node, downtime };
  return { kind: path.later?.hasWrite ? 'applied-late' : 'not-applied', node };
}

/** A restart explains a read only if nothing else has happened to the key since then. */
function isFirstUse({ trail, suspect: { key, observer } }: Facts, since: number): boolean {
  const { differences } = trail;
  const { history } = differences;
  for (let op = 0; op < observer!; op++) {
    if (history.typeAt(op) !== 'invoke' || !history.isClient(op) || history.outcomeOf(op) !== 'ok') continue;
    const isBetween = differences.invokedAt(op) > since && history.pairOf(op) < observer!;
    if (isBetween && (history.keyAt(op) ?? key) === key) return false;
  }
  return true;
}

function returnOfOldValue({ trail, suspect, path, at }: Facts, node: string): Transfer | undefined {
  const { history } = trail.differences;
  const { op, trail: old } = path?.returned ?? {};
  if (op === undefined || old === undefined) return undefined;
  // Of two concurrent writes, the system may have ordered either one first.
  if (history.outcomeOf(op) !== 'ok' || history.pairOf(op) > suspect.op) return undefined;
  // In a collection or a total, one value does not replace another.
  const result = history.valueAt(history.pairOf(suspect.observer!));
  if (![history.valueAt(op)].flat().includes(result)) return undefined;
  const last = old.receiptsOf(node, path!.request.received).at(-1);
  // A message with both values is a log or a snapshot, which has them in an order that is not known.
  if (last === undefined || trail.receiptsOf(node, at).some(({ received }) => received >= last.received))
    return undefined;
  return old.originOf(last, (each) => trail.memoryOf(each)[0]?.from ?? NEVER);
}

/** A process that only had the write in memory, such as a proxy, loses nothing that a read needs. */
function damage(facts: Facts): Mechanism | undefined {
  const { trail, at } = facts;
  const isDamaged = (node: string): boolean => {
    const holding = trail.holding(node, at);
    return holding.state === 'removed' ? isByCrash(holding) : sideLossOf(facts, node) !== undefined;
  };
  return trail.nodes.some(isDamaged) ? { kind: 'unreadable' } : undefined;
}

function surplus({ trail, suspect, at }: Facts): Mechanism | undefined {
  const { differences } = trail;
  if (differences.history.outcomeOf(suspect.op) === 'fail') return { kind: 'rejected' };
  const repeats = trail.nodes.flatMap((node): Extract<Mechanism, { kind: 'repeated' }>[] => {
    const [first, ...later] = trail
      .filesOf(node)
      .filter(({ written, isMapped }) => written < at && !isMapped);
    const receiptOf = ({ written }: StoredCopy) => trail.receiptsOf(node, written).at(-1);
    const second = later.find(
      (copy) =>
        copy.file === first!.file &&
        first!.removed > copy.written &&
        (receiptOf(copy)?.received ?? -1) > first!.written &&
        differences.differAlike(first!.written, copy.written),
    );
    if (second === undefined) return [];
    // The messages that are closer in time to the first copy have only replicated that one.
    const between = differences.momentAt(
      (differences.msAt(first!.written) + differences.msAt(second.written)) / 2,
    );
    const origin = trail.originOf(receiptOf(second)!, () => between);
    return [{ kind: 'repeated', node, copies: [first!, second], origin }];
  });
  return repeats.sort((a, b) => a.copies[1].written - b.copies[1].written)[0];
}
